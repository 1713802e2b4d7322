// The shell commands that the page offers. They name the folder from which the page was opened.

/** @param {string} word */
function shellWord(word) {
  return /^[\w%+,./:=@-]+$/.test(word) ? word : `'${word.replace(/'/g, "'\\''")}'`;
}

/** Returns "." for a page from a web server, and for a path that is not UTF-8. */
function runFolder() {
  if (location.protocol !== "file:") return ".";
  try {
    return decodeURIComponent(location.pathname).replace(/\/[^/]*$/, "");
  } catch (invalid) {
    return ".";
  }
}

/**
 * Returns the command that rewrites the page with full state for the 20,000 events from `from`.
 * @param {number} from
 */
export function windowCommand(from) {
  const first = Math.max(from, 0);
  return `ordeal report ${shellWord(runFolder())} --from ${first} --to ${first + 20000}`;
}

/**
 * Returns the command that repeats the run from its scenario, with the options that this lacks.
 * @param {Run} run
 */
export function viewCommand({ seed, description }, file = `${runFolder()}/scenario.yaml`) {
  const words = description.command.match(/(?:'[^']*'|\\.|\S)+/g) || [""];
  const options = words.flatMap((word, index) =>
    (["--until", "--plugin", "--base"].includes(word) ? [word, words[index + 1]] : []));
  return ["ordeal view", shellWord(file), "--seed", seed, ...options].join(" ");
}

/**
 * Returns the command that repeats the run with one more item in a list of its scenario.
 * @param {Run} run
 * @param {"faults" | "overrides"} list
 * @param {string} item In YAML.
 */
export function changeCommand(run, list, item) {
  const number = (run.description[list] || []).length + 1;
  return `${viewCommand(run)} --set ${shellWord(`${list}.${number}=${item}`)}`;
}
