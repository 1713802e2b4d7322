/* `ordeal init` in a Git repository, its workflow, and the manual's tutorial and recipes for CI. */
#include "tests/tests.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "sim/base/version.h"
#include "tests/cli/shell.h"
#include "tests/plugin/page.h"

#define COMMIT "git add -A && git -c user.name=t -c user.email=t commit -qm change"
/* Runs the main workflow of repo/ in a fresh clone, with $RUNS fuzzed runs. */
#define JOB                                                                                        \
	"(cd repo && echo >>README.md && " COMMIT                                                  \
	") && rm -rf job && git clone -q repo job && cd job && "                                   \
	"sed s/=1000000/=${RUNS:-5}/ $(ls .github/workflows/*.yml | grep -v nightly) >../job.yml " \
	"&& "                                                                                      \
	"/usr/bin/python3 $HERE/tests/cli/workflow.py ../job.yml ../cache 2>&1"
#define SET(name, value)                                                                           \
	"sed -i \"s|^  " name ":.*|  " name ": " value "|\" repo/.github/workflows/*.yml && "

static void begin_repository(void)
{
	shell_begin();
	setenv("GIT_CONFIG_GLOBAL", "/dev/null", 1);
	EQUAL(shell("git init -qb trunk repo && cd repo && echo mine >README.md && " COMMIT), 0);
}

static void pack_archive(void)
{
	EQUAL(shell("(cd $HERE/ && VERSION=1 sim/packaging/install.sh install '' $T/top $ORDEAL) "
		    "&& "
		    "tar -c top | gzip -1 >o.tar.gz"),
	      0);
}

static void init_joins_a_repository(void)
{
	begin_repository();
	EQUAL(shell("cd repo && mkdir -p .github/workflows && echo mine "
		    ">.github/workflows/ordeal-a-b.yml && " COMMIT " && $ORDEAL init ."),
	      0);
	CONTAINS(shell_out(), "make -C ./simulation test\n");
	CONTAINS(shell_out(), "/repo/.github/workflows/ordeal-simulation.yml\n");
	EQUAL(shell("$ORDEAL init repo"), 2);
	EQUAL(shell("$ORDEAL init repo/simulation"), 2);
	EQUAL(shell("$ORDEAL init 'repo/a b/' --server && ln -s repo link && PATH= $ORDEAL init "
		    "link/a/../a/b --language go"),
	      0);
	CONTAINS(shell_text("repo/.github/workflows/ordeal-a-b-2.yml"), "PROJECT: './a b'\n");
	CONTAINS(shell_text("repo/.github/workflows/ordeal-a-b-3.yml"), "PROJECT: './a/b'\n");
	CONTAINS(shell_text("repo/.github/workflows/ordeal-a-b-3.nightly.yml"),
		 "uses: ./.github/workflows/ordeal-a-b-3.yml\n");
	EQUAL(shell("cd repo && git diff --exit-code && find . -name .github"), 0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "./.github\n");
	shell_end();
}

static void the_workflow_follows_git(void)
{
	begin_repository();
	EQUAL(shell("git clone -q repo clone && git -C clone worktree add -q inner && $ORDEAL init "
		    "clone/inner/p"),
	      0);
	CONTAINS(shell_text("clone/inner/.github/workflows/ordeal-p.yml"), "[main, 'trunk']");
	EQUAL(shell("cd repo && echo /tmp/ >.gitignore && $ORDEAL init tmp/p && test ! -e .github"),
	      0);
	CONTAINS(shell_text("repo/tmp/p/.github/workflows/ci.yml"), "PROJECT: '.'\n");
	EQUAL(shell("cd repo && $ORDEAL init p && git branch master && $ORDEAL init q"), 0);
	CONTAINS(shell_text("repo/.github/workflows/ordeal-p.yml"), "[main, 'trunk']");
	CONTAINS(shell_text("repo/.github/workflows/ordeal-q.yml"), "[main, 'master']");
	CONTAINS(shell_text("repo/.github/workflows/ordeal-q.yml"), "\n  queue: max");
	/* These versions need Node 20, which the runners have deprecated. */
	EQUAL(shell("grep -E '@v[1-4]$|artifact@v5' repo/.github/workflows/*"), 1);
	shell_end();
}

static void names_stay_text(void)
{
	begin_repository();
	EQUAL(shell("$ORDEAL init 'repo/${{ a }}'"), 2);
	CONTAINS(shell_err(), "a workflow cannot name");
	EQUAL(shell("$ORDEAL init 'repo/\377'"), 2);
	EQUAL(shell("$ORDEAL init repo/p --source 'a\nb: c'"), 2);
	EQUAL(shell("LC_ALL=C ls -A repo"), 0);
	CU_ASSERT_STRING_EQUAL(shell_out(), ".git\nREADME.md\n");
	shell_end();
}

static void a_server_is_built_first(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL init p --server >log && mkdir p/build && "
		    "sed -i 's/^build:/&; echo built/' p/Makefile && for goal in run fuzz; do "
		    "MAKEFLAGS= make -sC p $goal ORDEAL=true; done"),
	      0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "built\nbuilt\n");
	shell_end();
}

static void green_means_fixed(void)
{
	REQUIRE("recipes");
	begin_repository();
	pack_archive();
	/* With one node, only the fuzzer can find the bug. */
	EQUAL(shell("mv o.tar.gz repo && $ORDEAL init \"repo/it's [a] #1\" --source o.tar.gz && cd "
		    "repo/it* && "
		    "sed -i 's/nodes: 3/nodes: 1/; /partition:/d; s/, seeds.*/}/' scenario.yaml && "
		    "sed -i.fixed 's/env_is_quorum(.*)/holders != 0/' protocol.c"),
	      0);
	EQUAL(shell(JOB), 1);
	CONTAINS(shell_out(), "success: Fetch or build");
	CONTAINS(shell_out(), "success: Run the scenario");
	CONTAINS(shell_out(), "FAIL: 1 finding in ");
	CU_ASSERT(!strstr(shell_out(), "still failing"));
	/* Now only the cached finding can. */
	EQUAL(shell("sed -i 's/--seed $SEED/& --set cluster.nodes=1 --set "
		    "run.waive=[never-asserted]/' repo/.github/workflows/* "
		    "&& " JOB),
	      1);
	CONTAINS(shell_out(), "skipped: Fetch or build");
	CONTAINS(shell_out(), "still failing");
	EQUAL(shell("(cd repo/it* && sed -n 's/^# Finding: //p' ../../job/it*/found/*.yaml "
		    ">known.txt) && " JOB),
	      0);
	EQUAL(shell("(cd repo/it* && rm known.txt && mv protocol.c.fixed protocol.c) && " JOB), 0);
	CONTAINS(shell_out(), "no longer reproduced");
	EQUAL(shell(JOB), 0);
	CU_ASSERT(!strstr(shell_out(), "no longer reproduced")); /* It has left the cache. */
	shell_end();
}

/* Runs the job for one more commit, in which sed has edited protocol.c. */
static int pull_request(const char *edit)
{
	shell_file("edit.sed", edit);
	return shell("sed -i -f edit.sed repo/p*/protocol.c && RUNS=100 && " JOB);
}

static void a_pull_request_meets_its_base(void)
{
	REQUIRE("recipes");
	begin_repository();
	pack_archive();
	EQUAL(shell("mv o.tar.gz repo && $ORDEAL init \"repo/p it's\" --source o.tar.gz && "
		    "sed -i 's/--seed $SEED/& --fail-fast --shrink-budget 100/' "
		    "repo/.github/workflows/*"),
	      0);
	EQUAL(pull_request(""), 0); /* The base has no project yet. */
	CONTAINS(shell_text("cache/summary.md"), "The base is missing");
	EQUAL(pull_request("s/on_resend/on_retry/\n"
			   "s/^\\t(void)boot;/&\\n\\tif (env_self(env) > 99)\\n\\t\\tenv_note(env, "
			   "\"dead\");/"),
	      0);
	EQUAL(shell("grep 'protocol.c:[0-9]*: ' cache/summary.md"), 0);
	CONTAINS(shell_out(), "dead");
	CU_ASSERT(!strstr(shell_out(), "> 99"));
	CONTAINS(shell_text("cache/summary.md"), "all runs are identical");
	CONTAINS(shell_text("cache/summary.md"), "100 of them with upgrades");
	/* The cell moves, and the text of the resulting finding tries to end the literal block. */
	EQUAL(pull_request(
		      "s/enum { CELL_TERM }/enum { CELL_TERM = 1 }/\n"
		      "s/^\\t(void)boot;/\\tif (env_cell_get(env, 0, \\&term, \\&size) == WHOLE)\\n"
		      "\\t\\tenv_failed(env, \"old\\\\r# <b>`cell`\\\\n## x\", \"f\", 1);/"),
	      1);
	CONTAINS(shell_text("cache/summary.md"), "<b>`cell`");
	CONTAINS(shell_text("cache/summary.md"), "--base .base/protocol.so");
	EQUAL(shell("tr '\\r' '\\n' <cache/summary.md | grep -v '^    ' | grep 'cell\\|# x'"), 1);
	EQUAL(shell("git -C repo reset -q --soft HEAD^ && " SET("UPGRADES", "'false'") JOB), 0);
	CONTAINS(shell_text("cache/summary.md"), "UPGRADES is false");
	CONTAINS(shell_text("cache/summary.md"), "the versions differ");
	CONTAINS(shell_text("cache/summary.md"), "excluded");
	shell_end();
}

/* The queue has two commits. Only the first one makes the protocol slow. */
static void a_merge_queue_meets_its_base(void)
{
	REQUIRE("recipes");
	begin_repository();
	pack_archive();
	shell_file(".gitconfig", "[protocol \"file\"]\nallow = always\n");
	EQUAL(shell("git init -q library && cd library && echo '#define COST 1' >cost.h "
		    "&& " COMMIT),
	      0);
	EQUAL(shell("mv o.tar.gz repo && $ORDEAL init repo/p --source o.tar.gz && cd repo && "
		    "git -c protocol.file.allow=always submodule -q add $T/library library && "
		    "sed -i -e '1i #include \"../library/cost.h\"' "
		    "-e '/^static void on_request/,/^{/s/^{/{ env_charge_cpu(env, COST);/' "
		    "p/protocol.c && " COMMIT " && git tag queued && sed -i 's/COST)/COST * "
		    "9000000)/' p/protocol.c && " COMMIT),
	      0);
	shell("export HOME=$T EVENT=merge_group QUEUED_ON=queued && " JOB);
	EQUAL(shell("grep -q \"base is commit $(git -C repo rev-parse --short=7 queued)\" "
		    "cache/summary.md"),
	      0);
	EQUAL(shell("head -n 1 cache/summary.md"), 0);
	CONTAINS(shell_out(), "doubled");
	shell_end();
}

/* Each format reads the cell of the one before it, and fails on any other. */
#define USES_FORMAT(number)                                                                        \
	"s/enum { CELL_TERM[^}]*}/enum { CELL_TERM = " #number                                     \
	" }/; s/^\\t(void)boot;.*/\\t(void)boot; "                                                 \
	"for (uint32_t c = 0; c < 3; c++) if (env_cell_get(env, c, \\&term, \\&size) == WHOLE) { " \
	"ORDEAL_ASSERT(env, c <= CELL_TERM \\&\\& (c + 1 >= CELL_TERM)); memcpy(\\&node->term, "   \
	"term, 8); }/"

static void the_job_tests_the_release_and_rollbacks(void)
{
	REQUIRE("recipes");
	begin_repository();
	pack_archive();
	EQUAL(shell("mv o.tar.gz repo && $ORDEAL init repo/p --source o.tar.gz && "
		    "sed -i 's/--seed $SEED/& --fail-fast --shrink-budget 100/' "
		    "repo/.github/workflows/*"),
	      0);
	EQUAL(pull_request(USES_FORMAT(0)), 0);
	EQUAL(shell("git -C repo tag v1.0"), 0);
	EQUAL(pull_request(USES_FORMAT(1)), 0);
	CONTAINS(shell_text("cache/summary.md"), "## Ordeal: passed; a rollback failed");
	EQUAL(shell(SET("ROLLBACKS", "'true'") "RUNS=100 && " JOB), 1);
	CONTAINS(shell_out(), "failure: Roll back");
	EQUAL(shell(SET("ROLLBACKS", "'false'") "true"), 0);
	/* The base can be upgraded, but the release cannot. */
	EQUAL(pull_request(USES_FORMAT(2)), 1);
	CONTAINS(shell_out(), "success: Replay the saved");
	CONTAINS(shell_out(), "failure: Upgrade from the latest release");
	EQUAL(shell("grep -q \"checkout --detach $(git -C repo rev-parse HEAD)\" cache/summary.md"),
	      0);
	EQUAL(shell("export EVENT=push && " JOB), 1);
	EQUAL(shell("git -C repo tag v2.0 && export EVENT=push && " JOB), 0);
	shell_end();
}

static void every_source_gives_the_pinned_version(void)
{
	REQUIRE("recipes");
	begin_repository();
	pack_archive();
	/* The tip of this source tree is a later version, which does not build. */
	EQUAL(shell("git init -q source && cd source && mkdir -p sim/base && cp "
		    "$HERE/sim/base/version.h sim/base && "
		    "echo \"dist:; install -D $T/o.tar.gz build/ordeal-x.tar.gz\" >Makefile "
		    "&& " COMMIT " && git tag good && "
		    "echo '\"99.0.0\"' >sim/base/version.h && rm Makefile && " COMMIT
		    " && git tag bad"),
	      0);
	EQUAL(shell("$ORDEAL init repo/p && echo 'run fuzz:; ordeal --version' >repo/p/Makefile "
		    "&& " JOB),
	      1);
	CONTAINS(shell_out(), "ORDEAL_SOURCE: set it in this workflow");
	EQUAL(shell(SET("ORDEAL_SOURCE", "file://$T/source") JOB), 0);
	CONTAINS(shell_out(), "\nordeal " ORDEAL_RELEASE ", build");
	CU_ASSERT(!strstr(shell_out(), "path to cache")); /* This job has no findings. */
	EQUAL(shell(SET("ORDEAL_SOURCE", "file://$T/source#bad") JOB), 1);
	CONTAINS(shell_out(), "failure: Fetch or build");
	EQUAL(shell(SET("ORDEAL_SOURCE", "file://$T/source#good") JOB), 0);
	EQUAL(shell("rm -rf source && " JOB), 0);
	EQUAL(shell(SET("ORDEAL_SOURCE", "file://$T/o.tar.gz") JOB), 0);
	EQUAL(shell(SET("ORDEAL_VERSION", "99.0.0") JOB), 1);
	CONTAINS(shell_out(), "failure: Install Ordeal");
	EQUAL(shell("ls cache | grep ordeal-99"), 1);
	shell_end();
}

/* The job prints the key before it fails to fetch Ordeal. */
#define GO_CACHE_KEY(file) JOB " | grep go-build: >../" file

static void the_go_cache_follows_the_sdk(void)
{
	REQUIRE("recipes");
	begin_repository();
	EQUAL(shell("$ORDEAL init repo/p --language go --blocking --source none && " GO_CACHE_KEY(
		      "first")),
	      0);
	EQUAL(shell("echo >>repo/p/node.go && " GO_CACHE_KEY("node")), 0);
	EQUAL(shell("echo >>repo/p/sdk/wire.go && " GO_CACHE_KEY("sdk")), 0);
	EQUAL(shell("echo >>repo/p/blocking/overlay/edits.go && " GO_CACHE_KEY("overlay")), 0);
	EQUAL(shell("cmp first node && ! cmp node sdk && ! cmp sdk overlay"), 0);
	shell_end();
}

/*
 * Edits the tutorial for follow_page(). Each block starts in the project's folder. Results that
 * depend on the sampler become "...": numbers, the message, the steps, and the names of files.
 */
static const char tutorial_edits[] =
	"s|^```diff |&simulation/|\n"
	"/^## 2/,$ s/^```console/&\\n$ cd simulation || exit; unset MAKEFLAGS MAKELEVEL/\n"
	"/^(```|\\$)/ b\n"
	"/^n[0-9]+ |^[> ] +[0-9.]+s / s/.*/.../\n"
	"s/^(  needs +|  saved +no longer reproduced: ).*/\\1.../\n"
	"s|^(  reproduce +)./ordeal|\\1...|\n"
	"s/([0-9]) findings /\\1 finding... /\n"
	"s/\\b[0-9]+\\b/.../g\n";

static void the_tutorial_works(void)
{
	char page[] = P_tmpdir "/ordeal-page-XXXXXX";

	REQUIRE("viewer");
	EQUAL(close(mkstemp(page)), 0);
	shell_begin();
	setenv("FILE", page, 1);
	shell_file("edits", tutorial_edits);
	EQUAL(shell("sed -Ef edits $HERE/sim/docs/ci.md >$FILE"), 0);
	setenv("FUZZ_FLAGS", "--jobs 1", 1);
	setenv("RUN_FLAGS", "--no-plots", 1);
	follow_page(page, 1, 6, 40);
	unsetenv("FUZZ_FLAGS");
	unsetenv("RUN_FLAGS");
	unlink(page);
	shell_end();
}

#define DEBIAN_TOOLS "export PATH=${ORDEAL%/*}:/usr/bin:$PATH; "
#define RECIPE       "cd 'a b' && PATH=${ORDEAL%/*}:$PATH MAKEFLAGS= sh ../command 2>&1"

/* Appends the manual's block `file` to the project that `setup` creates, and runs `command`. */
static void follow_recipe(const char *file, bool searches, const char *setup, const char *command)
{
	shell_begin();
	setenv("FILE", file, 1);
	shell_file("setup", setup);
	shell_file("command", command);
	EQUAL(shell("mkdir -p 'a b/simulation/tests' && cd 'a b' && sh -e ../setup && "
		    "awk '/^```/ { on = $2 == ENVIRON[\"FILE\"]; next } on' "
		    "$HERE/sim/docs/reference/base.md >>$FILE"),
	      0);
	shell_file("a b/simulation/Makefile",
		   "fuzz:; test $(FUZZ_RUNS) -gt 0 && test ! -e broken\n");
	CU_ASSERT(shell(RECIPE) > 0);
	shell_file("a b/simulation/tests/good.yaml",
		   "scenario: 1\nname: good\ncluster: {protocol: single, nodes: 1, app: kv}\n"
		   "workload: {clients: 2, think: 20ms}\nrun: {duration: 1s, seeds: 1}\n");
	EQUAL(shell(RECIPE), 0);
	if (searches) {
		CU_ASSERT(shell("touch 'a b/simulation/broken' && " RECIPE) > 0);
		EQUAL(shell("rm 'a b/simulation/broken'"), 0);
	}
	EQUAL(shell("cd a*/simulation/tests && sed 's/good/bad/; $a expect: [{latency: {p50: "
		    "1ns}}]' good.yaml >bad.yaml"),
	      0);
	CU_ASSERT(shell(RECIPE) > 0);
	CONTAINS(shell_out(), "reproduce ");
	EQUAL(shell("test -e 'a b/out'"), 1); /* Git would not ignore it. */
	shell_end();
}

static void recipes_pass_and_fail(void)
{
	REQUIRE("recipes");
	follow_recipe("ordeal_test.go", true, DEBIAN_TOOLS "go mod init mine",
		      DEBIAN_TOOLS "go test -count=1");
	follow_recipe(
		"tests/ordeal.rs", true,
		"mkdir tests; printf '[package]\nname=\"mine\"\nversion=\"0.1.0\"\n' >Cargo.toml",
		DEBIAN_TOOLS "CARGO_HOME=$T/cargo cargo test --offline");
	follow_recipe("test_ordeal.py", true, "", DEBIAN_TOOLS "python3 -m pytest");
	follow_recipe(
		"CMakeLists.txt", false,
		"echo 'cmake_minimum_required(VERSION 4.4)\nproject(mine NONE)' >CMakeLists.txt",
		"cmake -B build && cd build && ctest --output-on-failure --no-tests=error");
}

static void the_junit_recipe_passes_and_fails(void)
{
	REQUIRE("java junit");
	follow_recipe("OrdealTest.java", false, "",
		      "export CLASSPATH=.:$(ls /usr/share/java/junit-jupiter-[ae]*[a-z].jar "
		      "/usr/share/java/junit-platform-[celr]*[a-z].jar /usr/share/java/picocli.jar "
		      "/usr/share/java/open*test*.jar /usr/share/java/apiguardian* | tr '\\n' :)\n"
		      "test -e OrdealTest.class || javac OrdealTest.java\n"
		      "java org.junit.platform.console.ConsoleLauncher -c OrdealTest");
}

CU_TestInfo ci_tests[] = {
	{"init joins a repository", init_joins_a_repository},
	{"the workflow follows work trees, ignored folders and branches", the_workflow_follows_git},
	{"names stay text in the workflow", names_stay_text},
	{"a server is built before it is tested", a_server_is_built_first},
	{"the workflow fails until a finding is fixed or known", green_means_fixed},
	{"a pull request is tested against its base", a_pull_request_meets_its_base},
	{"a merge queue builds its base with submodules", a_merge_queue_meets_its_base},
	{"the job tests the latest release, and rollbacks",
	 the_job_tests_the_release_and_rollbacks},
	{"every source gives the pinned version", every_source_gives_the_pinned_version},
	{"the key of the Go cache changes with the SDK", the_go_cache_follows_the_sdk},
	{"the tutorial prints what it shows", the_tutorial_works},
	{"the recipes for test frameworks pass and fail", recipes_pass_and_fail},
	{"the recipe for JUnit passes and fails", the_junit_recipe_passes_and_fails},
	CU_TEST_INFO_NULL,
};
