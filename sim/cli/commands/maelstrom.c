/*
 * `ordeal maelstrom`: turns Maelstrom's command line into a scenario file, and passes that file to
 * `ordeal run` or `ordeal fuzz`.
 */
#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "sim/base/array.h"
#include "sim/base/memory.h"
#include "sim/cli/args/file.h"
#include "sim/cli/args/values.h"
#include "sim/cli/commands/commands.h"
#include "sim/cli/commands/maelstrom_scenario.h"
#include "sim/external/external.h"
#include "sim/results/io/folder.h"
#include "sim/scenario/directory.h"
#include "sim/transactions/levels.h"

enum { PASSED_MAX = 16, SECONDS_MAX = 3600000, INTERPRETER_MAX = 64 };

struct settings {
	struct maelstrom_options options;
	const char *out, *scenario;
	const char *jobs, *fuzz_time, *runs; /* These are passed on unchanged. */
	uint64_t seed;
	unsigned test_count;
	bool has_seed, log_stderr, trace, no_plots, json;
};

/* ---- Options --------------------------------------------------------------------------------- */

static bool find_name(const char *value, size_t length, const char *const *names, unsigned *index,
		      char complaint[COMPLAINT_MAX])
{
	size_t used = (size_t)snprintf(complaint, COMPLAINT_MAX, "expected one of:");

	for (*index = 0; names[*index]; ++*index) {
		if (strlen(names[*index]) == length && strncmp(names[*index], value, length) == 0)
			return true;
		assert(used < COMPLAINT_MAX);
		used += (size_t)snprintf(complaint + used, COMPLAINT_MAX - used, "%s %s",
					 *index ? "," : "", names[*index]);
	}
	return false;
}

static bool take_name(const char **target, const char *value, const char *const *names,
		      char complaint[COMPLAINT_MAX])
{
	unsigned index;

	*target = value;
	return find_name(value, strlen(value), names, &index, complaint);
}

static bool take_workload(void *target, const char *value, char complaint[COMPLAINT_MAX])
{
	return take_name(target, value, maelstrom_workload_names, complaint);
}

static bool take_topology(void *target, const char *value, char complaint[COMPLAINT_MAX])
{
	return take_name(target, value, maelstrom_topology_names, complaint);
}

static bool take_distribution(void *target, const char *value, char complaint[COMPLAINT_MAX])
{
	return take_name(target, value,
			 (const char *const[]){"constant", "uniform", "exponential", NULL},
			 complaint);
}

static bool take_faults(void *target, const char *value, char complaint[COMPLAINT_MAX])
{
	unsigned *faults = target, fault;

	*faults = 0;
	for (const char *at = value; *(at += strspn(at, ", ")); at += strcspn(at, ", ")) {
		if (!find_name(at, strcspn(at, ", "), maelstrom_fault_names, &fault, complaint))
			return false;
		*faults |= 1U << fault;
	}
	return true;
}

static bool take_levels(void *target, const char *value, char complaint[COMPLAINT_MAX])
{
	*(unsigned *)target = isolation_parse(value);
	snprintf(complaint, COMPLAINT_MAX,
		 "expected isolation levels such as read-uncommitted, read-committed, read-atomic, "
		 "snapshot-isolation, repeatable-read, serializable or strict-serializable");
	return *(unsigned *)target != 0;
}

static bool take_bounded(unsigned *target, const char *value, unsigned most,
			 char complaint[COMPLAINT_MAX])
{
	unsigned long long count = 0;

	snprintf(complaint, COMPLAINT_MAX, "expected a whole number from 1 to %u", most);
	bool valid = parse_count(value, most, &count) && count;

	*target = (unsigned)count;
	return valid;
}

static bool take_nodes(void *target, const char *value, char complaint[COMPLAINT_MAX])
{
	return take_bounded(target, value, PROCESSES_MAX, complaint);
}

static bool take_node_names(void *context, const char *value, char complaint[COMPLAINT_MAX])
{
	struct maelstrom_options *options = &((struct settings *)context)->options;
	char name[16];

	options->first_node = value[0] && value[1] == '1';
	options->named_nodes = 0;
	snprintf(complaint, COMPLAINT_MAX,
		 "expected up to %d consecutive names from n0 or n1, such as n1,n2,n3",
		 PROCESSES_MAX);
	for (const char *at = value; *(at += strspn(at, ", ")); at += strlen(name)) {
		snprintf(name, sizeof(name), "n%u", options->first_node + options->named_nodes++);
		if (strcspn(at, ", ") != strlen(name) || strncmp(at, name, strlen(name)) != 0)
			return false;
	}
	return options->named_nodes > 0 && options->named_nodes <= PROCESSES_MAX;
}

static bool take_keys(void *target, const char *value, char complaint[COMPLAINT_MAX])
{
	return take_bounded(target, value, KEYS_MAX, complaint);
}

static bool take_length(void *target, const char *value, char complaint[COMPLAINT_MAX])
{
	return take_bounded(target, value, PARTS_MAX, complaint);
}

static bool take_count(void *target, const char *value, char complaint[COMPLAINT_MAX])
{
	return take_bounded(target, value, INT32_MAX, complaint);
}

static bool take_concurrency(void *context, const char *value, char complaint[COMPLAINT_MAX])
{
	struct maelstrom_options *options = &((struct settings *)context)->options;
	char *number = copy_text(value);
	size_t length = strlen(number);

	options->per_node = length && number[length - 1] == 'n';
	number[length - options->per_node] = '\0';
	bool valid = take_bounded(&options->concurrency, number, CLIENTS_MAX, complaint);

	snprintf(complaint, COMPLAINT_MAX,
		 "expected 1 to %d clients, or a multiple of the node count such as 2n",
		 CLIENTS_MAX);
	free(number);
	return valid;
}

static bool take_real(double *target, const char *value, double least, double most,
		      char complaint[COMPLAINT_MAX])
{
	char *end;

	*target = strtod(value, &end);
	snprintf(complaint, COMPLAINT_MAX, "expected a number from %g to %.0f, without a unit",
		 least, most);
	return end != value && !*end && *target >= least && *target <= most;
}

static bool take_seconds(void *target, const char *value, char complaint[COMPLAINT_MAX])
{
	return take_real(target, value, 0.001, SECONDS_MAX, complaint);
}

static bool take_interval(void *target, const char *value, char complaint[COMPLAINT_MAX])
{
	return take_real(target, value, 0.001, 1200, complaint);
}

static bool take_latency(void *target, const char *value, char complaint[COMPLAINT_MAX])
{
	return take_real(target, value, 0, 60000, complaint);
}

static bool take_rate(void *target, const char *value, char complaint[COMPLAINT_MAX])
{
	return take_real(target, value, 0, 1000000, complaint);
}

static bool take_availability(void *target, const char *value, char complaint[COMPLAINT_MAX])
{
	bool valid = take_real(target, strcmp(value, "total") != 0 ? value : "1", 0, 1, complaint);

	snprintf(complaint, COMPLAINT_MAX, "expected total, or a number from 0 to 1");
	return valid;
}

static bool take_seed(void *context, const char *value, char complaint[COMPLAINT_MAX])
{
	struct settings *settings = context;

	settings->has_seed = true;
	return parse_seed(value, &settings->seed, complaint);
}

#define NAME_OPTION(parser, member)  FLAG_PARSER(parser, const char *, options.member)
#define COUNT_OPTION(parser, member) FLAG_PARSER(parser, unsigned, options.member)
#define REAL_OPTION(parser, member)  FLAG_PARSER(parser, double, options.member)

static const struct flag flags[] = {
	{"bin", "FILE", "the program that each node runs",
	 .at = offsetof(struct settings, options.bin)},
	{"workload", "NAME", "the workload; -w is a short form (default: lin-kv)",
	 NAME_OPTION(take_workload, workload)},
	{"node-count", "N", "run the nodes n0 to n(N-1) (default: the five nodes n1 to n5)",
	 COUNT_OPTION(take_nodes, nodes)},
	{"nodes", "NAMES", "the nodes, such as n1,n2,n3; --node-count overrides this",
	 .parse = take_node_names},
	{"concurrency", "N", "the number of clients; 2n means two for each node (default: 1n)",
	 .parse = take_concurrency},
	{"time-limit", "SECONDS",
	 "the simulated time for which clients send requests (default: 60)",
	 REAL_OPTION(take_seconds, time_limit)},
	{"rate", "N", "requests per second, of all clients together (default: 5)",
	 REAL_OPTION(take_rate, rate)},
	{"latency", "MILLISECONDS",
	 "the mean delay of messages between nodes and to services; it is at least 0.5 (default: "
	 "0)",
	 REAL_OPTION(take_latency, latency)},
	{"latency-dist", "NAME", "constant, uniform or exponential (default: constant)",
	 NAME_OPTION(take_distribution, latency_distribution)},
	{"nemesis", "FAULTS",
	 "a comma-separated list of partition, kill, power-cut, pause, clock, loss and duplicate. "
	 "Maelstrom has only the first (default: none)",
	 COUNT_OPTION(take_faults, faults)},
	{"nemesis-interval", "SECONDS",
	 "the mean length of a fault, and of the time between two faults (default: 10)",
	 REAL_OPTION(take_interval, nemesis_interval)},
	{"topology", "NAME",
	 "the topology for `broadcast`: grid, line, total, tree, tree2, tree3 or tree4 (default: "
	 "grid)",
	 NAME_OPTION(take_topology, topology)},
	{"availability", "FRACTION", "the fraction of requests that must succeed, or total",
	 REAL_OPTION(take_availability, availability)},
	{"consistency-models", "NAMES",
	 "a comma-separated list of the isolation levels that transactions must meet (default: "
	 "strict-serializable)",
	 COUNT_OPTION(take_levels, levels)},
	{"key-count", "N", "the number of keys in use at a time", COUNT_OPTION(take_keys, keys)},
	{"max-txn-length", "N", "the most operations in a transaction (default: 4)",
	 COUNT_OPTION(take_length, transaction_length)},
	{"max-writes-per-key", "N", "transactions replace a key after N writes (default: 16)",
	 COUNT_OPTION(take_count, writes_per_key)},
	{"test-count", "N", "test N consecutive seeds, and stop at the first failure (default: 1)",
	 FLAG_PARSER(take_count, unsigned, test_count)},
	{"log-stderr", NULL, "print the nodes' stderr after the test; node-log.txt always has it",
	 .at = offsetof(struct settings, log_stderr)},
	{"log-net-send", NULL, "write every message to trace.txt and trace.jsonl",
	 .at = offsetof(struct settings, trace)},
	{"log-net-recv", NULL, "the same as --log-net-send",
	 .at = offsetof(struct settings, trace)},
	{"seed", "N", "the first seed; a seed reproduces a test exactly (default: 1)",
	 .parse = take_seed},
	{"for", "TIME", "fuzz for this wall-clock time (default: 10m)", PARSE_TEXT(fuzz_time)},
	{"runs", "N", "fuzz for this many runs", PARSE_TEXT(runs)},
	{"jobs", "N", "use N worker processes (default: one per available CPU)", PARSE_TEXT(jobs)},
	{"scenario", "FILE", "write the scenario to FILE (default: DIR/WORKLOAD.yaml)",
	 .at = offsetof(struct settings, scenario)},
	{"out", "DIR", "write the results into DIR (default: out)",
	 .at = offsetof(struct settings, out)},
	{"no-plots", NULL, "skip the plots of a test", .at = offsetof(struct settings, no_plots)},
	{"json", NULL, "print the result of a test as one JSON document, as `run` does",
	 .at = offsetof(struct settings, json)},
	{.name = NULL},
};

/* ---- Running --------------------------------------------------------------------------------- */

static int check_program(const char *path)
{
	struct stat status;

	if (!path)
		return complain_of("maelstrom needs --bin FILE; see: ordeal help maelstrom");
	if (stat(path, &status) != 0)
		return complain_of("--bin %s: %s", path, strerror(errno));
	if (!S_ISREG(status.st_mode) || access(path, X_OK) != 0)
		return complain_of("--bin %s: the file is not executable; accepted: a binary, or a "
				   "script with #! and execute permission",
				   path);
	return STATUS_GO_ON;
}

/* Finds the command that the script's first line passes to `env`. The supervisor reports a missing
 * interpreter in any other form, such as one with further options or quotes. */
static bool read_interpreter(const char *program, char name[INTERPRETER_MAX])
{
	char line[256] = "";
	FILE *file = fopen(program, "re");

	if (!file)
		return false;
	bool has_line = fgets(line, sizeof(line), file);

	fclose(file);
	return has_line &&
	       (sscanf(line, "#! /usr/bin/env -S %63s", name) == 1 ||
		sscanf(line, "#! /usr/bin/env %63s", name) == 1) &&
	       name[0] != '-' && !strpbrk(name, "/=$'\"\\");
}

/* A version manager's shim is a shell script that starts hundreds of processes for each boot. */
static int check_interpreter(const char *program)
{
	char name[INTERPRETER_MAX] = "";
	const char *at = getenv("PATH");
	bool found = !at || !read_interpreter(program, name);

	for (; !found && *(at += strspn(at, ":")); at += strcspn(at, ":")) {
		struct text path = {0};

		text_add(&path, "%.*s/%s", (int)strcspn(at, ":"), at, name);
		found = access(path.bytes, X_OK) == 0;
		if (found && strstr(path.bytes, "/shims/"))
			complain_of("note: %s is a wrapper script, which slows down every run; put "
				    "the interpreter's own directory first in PATH",
				    path.bytes);
		free(path.bytes);
	}
	return found ? STATUS_GO_ON
		     : complain_of("--bin %s: its interpreter \"%s\" is not in PATH", program,
				   name);
}

/* A command that was copied from a web page may have a dash in place of a hyphen. */
static void warn_of_dashes(const struct maelstrom_options *options)
{
	for (int i = 0; i < options->argument_count; i++)
		if (strncmp(options->arguments[i], "\u2013", strlen("\u2013")) == 0)
			complain_of(
				"note: %s starts with a dash, so it is no option, but an argument "
				"of the program",
				options->arguments[i]);
}

static int check_mode(const struct settings *settings, const char *mode)
{
	if (!mode || (strcmp(mode, "test") != 0 && strcmp(mode, "fuzz") != 0))
		return complain_of("maelstrom needs `test` or `fuzz` as its first argument; see: "
				   "ordeal help maelstrom");
	if (!settings->options.fuzzing && (settings->fuzz_time || settings->runs))
		return complain_of(
			"--for and --runs apply to `maelstrom fuzz`; accepted for a test: "
			"--time-limit and --test-count");
	if (settings->options.fuzzing && settings->json)
		return complain_of("--json applies to `maelstrom test`");
	if (settings->options.fuzzing && settings->options.nemesis_interval > 0)
		return complain_of("`maelstrom fuzz` samples the times of faults; remove "
				   "--nemesis-interval");
	return STATUS_GO_ON;
}

/* A file for fuzzing lacks required keys, so this checks the scenario of a test. */
static int check_scenario(struct maelstrom_options options)
{
	static struct complaints complaints;

	options.fuzzing = false;
	char *text = maelstrom_scenario_text(&options);
	struct scenario *scenario = scenario_parse("options", text, strlen(text), &complaints);
	int status = scenario ? STATUS_GO_ON
			      : complain_of("the options give an invalid scenario: %s",
					    complaints.list[0].text);

	scenario_free(scenario);
	free(text);
	return status;
}

static int write_scenario(const struct maelstrom_options *options, const char *path)
{
	struct folder folder = {0};

	if (!folder_may_replace(&folder, path, FILE_KIND_MAELSTROM_SCENARIO))
		return complain_of("%s", folder.error);
	FILE *file = file_begin(&folder, path);
	char *text = maelstrom_scenario_text(options);

	if (file)
		scenario_text_save(file, text, NULL);
	free(text);
	return file && file_commit(&folder, file) ? STATUS_GO_ON : complain_of("%s", folder.error);
}

struct arguments {
	char *words[2 * PASSED_MAX + 1];
	int count;
};

static void pass(struct arguments *arguments, const char *word)
{
	assert(arguments->count < 2 * PASSED_MAX);
	arguments->words[arguments->count++] = (char *)(uintptr_t)word;
}

/* Does nothing if `value` is NULL. */
static void pass_option(struct arguments *arguments, const char *name, const char *value)
{
	if (!value)
		return;
	pass(arguments, name);
	pass(arguments, value);
}

static int delegate(const struct settings *settings, const char *path)
{
	bool fuzzing = settings->options.fuzzing;
	const struct command *command = fuzzing ? &fuzz_command : &run_command;
	struct arguments arguments = {0};
	char seed[24];

	snprintf(seed, sizeof(seed), "%" PRIu64, settings->seed);
	pass(&arguments, command->name);
	pass_option(&arguments, fuzzing ? "--found" : "--out", settings->out);
	pass_option(&arguments, "--jobs", settings->jobs);
	pass_option(&arguments, "--runs", settings->runs);
	if (fuzzing) {
		pass_option(&arguments, "--for",
			    settings->fuzz_time || settings->runs ? settings->fuzz_time : "10m");
		pass_option(&arguments, "--seed", settings->has_seed ? seed : NULL);
	}
	pass(&arguments, fuzzing ? "--fail-fast" : "--stop-on-violation");
	if (settings->trace && !fuzzing)
		pass(&arguments, "--trace");
	if (settings->no_plots && !fuzzing)
		pass(&arguments, "--no-plots");
	if (settings->json)
		pass(&arguments, "--json");
	pass_option(&arguments, "--", path);
	return command->run(arguments.count, arguments.words);
}

static void print_log(const char *out)
{
	struct text path = {0};
	char bytes[BUFSIZ];

	text_add(&path, "%s/latest/%s", out, EXTERNAL_LOG_FILE);
	FILE *log = fopen(path.bytes, "re");

	fflush(stdout);
	for (size_t size; log && (size = fread(bytes, 1, sizeof(bytes), log));)
		fwrite(bytes, 1, size, stderr);
	if (log)
		fclose(log);
	free(path.bytes);
}

static int test_program(struct settings *settings)
{
	struct maelstrom_options *options = &settings->options;
	struct text path = {0};

	if (options->nodes || (options->fuzzing && !options->named_nodes))
		options->first_node = 0;
	else
		options->nodes = options->named_nodes;
	options->first_seed = settings->seed;
	options->last_seed = settings->seed + settings->test_count - 1;
	if (settings->scenario)
		text_add(&path, "%s", settings->scenario);
	else
		text_add(&path, "%s/%s%s.yaml", settings->out, options->workload,
			 options->fuzzing ? "-fuzz" : "");
	int status = check_scenario(*options);

	if (status == STATUS_GO_ON)
		status = write_scenario(options, path.bytes);
	if (status == STATUS_GO_ON && !settings->json)
		printf("scenario: %s\n%s\n", path.bytes,
		       options->first_node
			       ? ""
			       : "Reports count nodes from 1: n1 is the program's n0.\n");
	fflush(stdout);
	if (status == STATUS_GO_ON)
		status = delegate(settings, path.bytes);
	if (settings->log_stderr && !options->fuzzing && status != STATUS_UNUSABLE)
		print_log(settings->out);
	free(path.bytes);
	return status;
}

static int run_maelstrom(int argc, char **argv)
{
	static char long_form[] = "--workload";
	struct settings settings = {.options = {.workload = "lin-kv",
						.rate = -1,
						.latency = -1,
						.availability = -1,
						.first_node = 1},
				    .out = "out",
				    .seed = 1,
				    .test_count = 1};
	int at = 0;

	for (int i = 1; i < argc && strcmp(argv[i], "--") != 0; i++)
		if (strcmp(argv[i], "-w") == 0)
			argv[i] = long_form;
	int status = command_read_options(&maelstrom_command, argc, argv, &settings, &at);

	if (status != STATUS_GO_ON)
		return status;
	const char *mode = at < argc ? argv[at] : NULL;

	settings.options.fuzzing = mode && strcmp(mode, "fuzz") == 0;
	status = check_mode(&settings, mode);
	if (status == STATUS_GO_ON)
		status = check_program(settings.options.bin);
	if (status == STATUS_GO_ON)
		status = check_interpreter(settings.options.bin);
	if (status != STATUS_GO_ON)
		return status;
	settings.options.arguments = argv + at + 1;
	settings.options.argument_count = argc - at - 1;
	warn_of_dashes(&settings.options);
	return test_program(&settings);
}

static const char *const examples[] = {
	"ordeal maelstrom test -w lin-kv --bin ./node --node-count 3 --nemesis partition",
	"run a Maelstrom test in simulated time",
	"ordeal maelstrom test -w txn-list-append --bin ./node --test-count 50",
	"run 50 seeds",
	"ordeal maelstrom fuzz -w lin-kv --bin ./node --nemesis partition,kill",
	"search for a failure, and minimize it",
	NULL,
};
static const struct command_status statuses[] = {
	{STATUS_HELD, "every test passed"},
	{STATUS_VIOLATED, "a test failed, or the program crashed or sent a malformed message"},
	{STATUS_UNUSABLE, "the arguments are invalid, the program cannot start, or the results "
			  "cannot be written"},
	{STATUS_INCONCLUSIVE, "inconclusive: for example, a run reached a limit"},
	COMMAND_STATUS_DEFECT,
	{STATUS_INTERRUPTED, "interrupted; finished results are kept"},
	{0, NULL},
};
const struct command maelstrom_command = {
	.name = "maelstrom",
	.usage = "maelstrom test|fuzz --bin FILE [OPTION...] [-- ARGUMENT...]",
	.summary = "test an unmodified program for Jepsen's Maelstrom",
	.what = "Runs a program that was written for Maelstrom, deterministically and in simulated "
		"time. The program gets each ARGUMENT.\n\n"
		"`test` accepts the options of `maelstrom test`. It writes the equivalent scenario "
		"and runs it. `ordeal run`, `fuzz`, `shrink` and `sweep` accept that file.\n\n"
		"`fuzz` keeps the options that you give, and samples the node count, concurrency, "
		"time limit, rate, latency, key count and the times of faults. It injects only the "
		"faults of --nemesis. It stops at the first failure, and minimizes it.\n\n"
		"The program runs with your permissions, so use only programs that you trust.\n",
	.examples = examples,
	.flags = flags,
	.statuses = statuses,
	.run = run_maelstrom,
};
