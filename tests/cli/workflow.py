"""Runs the job of a GitHub Actions workflow in the current folder, and exits with 1 if it fails.

Usage: workflow.py WORKFLOW CACHE_FOLDER

It supports only the expressions and actions that the workflow of `ordeal init` uses. As in a pull
request from a fork, there are no secrets or variables. The job's summary goes to summary.md in
CACHE_FOLDER. The variable EVENT names the trigger, which is a pull request by default. QUEUED_ON
names the base of a merge queue.
"""
import glob
import importlib
import os
import re
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any


class Job:
    def __init__(self, env: dict[str, str], cache: Path, temp: Path) -> None:
        self.cache, self.temp, self.failed = cache, temp, False
        self.env = {"PATH": os.environ["PATH"], "HOME": os.path.expanduser("~"),
                    "RUNNER_TEMP": str(temp), **env,
                    "GITHUB_OUTPUT": str(temp / "output"), "GITHUB_PATH": str(temp / "path"),
                    "GITHUB_STEP_SUMMARY": str(cache / "summary.md")}
        (cache / "summary.md").write_text("")
        self.context = {f"env.{name}": value for name, value in env.items()} | {
            "runner.temp": str(temp),
            "github.event.merge_group.base_sha": os.environ.get("QUEUED_ON", ""),
            "github.event_name": os.environ.get("EVENT", "pull_request"),
            "github.run_id": temp.name, "github.run_attempt": "1", "github.run_number": "1"}

    def evaluate(self, expression: str) -> Any:
        for word, python in ("always()", "1"), ("!cancelled()", "1"), ("&&", "and"), ("||", "or"):
            expression = expression.replace(word, python)
        return eval(re.sub(r"\w+\.[\w.-]+", lambda name: repr(self.context[name[0]]), expression))

    def expand(self, values: dict[str, str]) -> dict[str, str]:
        return {name: re.sub(r"\$\{\{(.*?)\}\}", lambda at: str(self.evaluate(at[1])), str(text))
                for name, text in values.items()}

    def shell(self, step: dict[str, Any]) -> bool:
        for name in "output", "path":
            (self.temp / name).write_text("")
        status = subprocess.call(["bash", "-eo", "pipefail", "-c", step["run"]],
                                 env=self.env | self.expand(step.get("env", {})))
        for line in (self.temp / "output").read_text().splitlines():
            name, value = line.split("=", 1)
            self.context[f"steps.{step['id']}.outputs.{name}"] = value
        for line in (self.temp / "path").read_text().splitlines():
            self.env["PATH"] = f"{line}:{self.env['PATH']}"
        return status == 0

    def action(self, step: dict[str, Any]) -> bool:
        inputs = self.expand(step.get("with", {}))
        if inputs.get("submodules"):
            subprocess.check_call(["git", "submodule", "update", "-q", "--init"], env=self.env)
        if step["uses"].startswith("actions/cache@"):
            print(f"key of {inputs['path']}: {inputs['key']}", flush=True)
        if not step["uses"].startswith("actions/cache/"):
            return True
        entry = self.cache / inputs["key"]
        base = self.temp if inputs["path"].startswith("/") else Path.cwd()
        if "/save@" in step["uses"]:
            if not glob.glob(inputs["path"]):
                print("warning: the path to cache does not exist", flush=True)
            for path in [] if entry.exists() else glob.glob(inputs["path"]):
                subprocess.check_call(["tar", "-cf", entry, os.path.relpath(path, base)], cwd=base)
            return True
        self.context[f"steps.{step['id']}.outputs.cache-hit"] = str(entry.exists()).lower()
        matches = self.cache.glob(inputs.get("restore-keys", entry.name) + "*")
        for newest in sorted(matches, key=os.path.getmtime)[-1:]:
            subprocess.check_call(["tar", "-xf", newest], cwd=base)
        return True

    def run(self, step: dict[str, Any]) -> None:
        condition, outcome = step.get("if", "1").strip("${} "), "skipped"
        # A condition without a status function implies success().
        if ("()" in condition or not self.failed) and self.evaluate(condition):
            passed = self.shell(step) if "run" in step else self.action(step)
            outcome = "success" if passed else "failure"
            self.failed |= not passed
        self.context[f"steps.{step.get('id')}.outcome"] = outcome
        print(f"{outcome}: {step.get('name') or step['uses']}", flush=True)


def main() -> int:
    workflow = importlib.import_module("yaml").safe_load(Path(sys.argv[1]).read_bytes())
    (description,) = workflow["jobs"].values()
    os.makedirs(sys.argv[2], exist_ok=True)
    with tempfile.TemporaryDirectory() as temp:
        job = Job(workflow["env"], Path(sys.argv[2]).resolve(), Path(temp))
        for step in description["steps"]:
            job.run(step)
    return int(job.failed)


if __name__ == "__main__":
    sys.exit(main())
