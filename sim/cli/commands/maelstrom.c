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
#include "sim/cli/args/values.h"
#include "sim/cli/commands/commands.h"
#include "sim/cli/commands/maelstrom_nodes.h"
#include "sim/cli/commands/maelstrom_store.h"
#include "sim/cli/print/found.h"
#include "sim/external/external.h"
#include "sim/results/html/viewer_page.h"
#include "sim/results/io/folder.h"
#include "sim/scenario/directory.h"
#include "sim/scenario/schema.h"
#include "sim/transactions/levels.h"

enum { PASSED_MAX = 16, SECONDS_MAX = 3600000, INTERPRETER_MAX = 64 };

struct settings {
	struct maelstrom_options options;
	struct maelstrom_nodes nodes;
	const char *out, *store, *scenario;
	/* These are passed on unchanged. */
	const char *jobs, *fuzz_time, *runs, *known, *found;
	struct reports reports;
	uint64_t seed;
	unsigned test_count;
	bool has_seed, log_stderr, trace, no_plots, json, verbose;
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
	return take_name(target, value, key_named(IN_MAELSTROM, "workload")->choices, complaint);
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

static bool take_node(void *target, const char *value, char complaint[COMPLAINT_MAX])
{
	(void)complaint;
	text_add(target, "%s,", value);
	return true;
}

static bool take_nothing(void *target, const char *value, char complaint[COMPLAINT_MAX])
{
	(void)target, (void)value, (void)complaint;
	return true;
}

/* Maelstrom accepts any positive number, and a huge one means that there is no limit. */
static bool take_limit(void *target, const char *value, char complaint[COMPLAINT_MAX])
{
	bool digits = value[strspn(value, "0123456789")] == '\0';
	unsigned long long number = digits ? strtoull(value, NULL, 10) : 0;

	snprintf(complaint, COMPLAINT_MAX, "expected a whole number from 1");
	*(unsigned *)target = number < INT32_MAX ? (unsigned)number : INT32_MAX;
	return number > 0;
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
	/* Maelstrom reads Clojure's numbers, which include ratios such as 1/2. */
	if (end != value && *end == '/' && !end[1 + strspn(end + 1, "0123456789")]) {
		double divisor = strtod(end + 1, NULL);

		*target = divisor > 0 ? *target / divisor : least - 1;
		end += strlen(end);
	}
	snprintf(complaint, COMPLAINT_MAX, "expected a number from %g to %.0f, without a unit",
		 least, most);
	return end != value && !*end && *target >= least && *target <= most;
}

static bool take_seconds(void *target, const char *value, char complaint[COMPLAINT_MAX])
{
	return take_real(target, value, 0.001, SECONDS_MAX, complaint);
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
#define IGNORED(name, argument)                                                                    \
	{                                                                                          \
		name, argument, "ignored; it is an option of Jepsen", .parse = take_nothing        \
	}

static const struct flag flags[] = {
	{"bin", "FILE", "the program that each node runs",
	 .at = offsetof(struct settings, options.bin)},
	{"workload", "NAME", "the workload; -w is a short form (default: lin-kv)",
	 NAME_OPTION(take_workload, workload)},
	{"node-count", "N", "run the nodes n0 to n(N-1) (default: the five nodes n1 to n5)",
	 COUNT_OPTION(take_nodes, nodes)},
	{"nodes", "NAMES", "the nodes, such as n1,n2,n3; --node-count overrides this",
	 PARSE_TEXT(nodes.list)},
	{"node", "NAME", "add this node; -n is a short form",
	 FLAG_PARSER(take_node, struct text, nodes.singles)},
	{"nodes-file", "FILE", "add the nodes in FILE, one on each line",
	 .at = offsetof(struct settings, nodes.file)},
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
	 REAL_OPTION(take_seconds, nemesis_interval)},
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
	{"key-count", "N", "the number of keys in use at a time", COUNT_OPTION(take_limit, keys)},
	{"max-txn-length", "N", "the most operations in a transaction (default: 4)",
	 COUNT_OPTION(take_limit, transaction_length)},
	{"max-writes-per-key", "N",
	 "kafka and transactions replace a key after N writes (default: 16)",
	 COUNT_OPTION(take_limit, writes_per_key)},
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
	{"store", "DIR", "write a test's results.edn and node logs into DIR (default: store)",
	 .at = offsetof(struct settings, store)},
	{"no-stalls", NULL, "fuzz without thread stalls",
	 .at = offsetof(struct settings, options.no_stalls)},
	{"no-plots", NULL, "skip the plots of a test", .at = offsetof(struct settings, no_plots)},
	PLOT_FORMATS_FLAG,
	{"verbose", NULL, "print the details of the result, as `run` or `fuzz` does",
	 .at = offsetof(struct settings, verbose)},
	{"json", NULL, "print the result as one JSON document, as `run` or `fuzz` does",
	 .at = offsetof(struct settings, json)},
	{"found", "DIR", "save the finding of `fuzz` in DIR (default: the folder of --out)",
	 .at = offsetof(struct settings, found)},
	KNOWN_FLAG,
	REPORT_FLAGS,
	IGNORED("username", "NAME"),
	IGNORED("password", "TEXT"),
	IGNORED("ssh-private-key", "FILE"),
	IGNORED("strict-host-key-checking", NULL),
	IGNORED("no-ssh", NULL),
	IGNORED("leave-db-running", NULL),
	IGNORED("logging-json", NULL),
	{"host", "HOST", "ignored, like its short form -b; it belongs to Maelstrom's `serve`",
	 .parse = take_nothing},
	{"port", "N", "ignored, like its short form -p; it belongs to Maelstrom's `serve`",
	 .parse = take_nothing},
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
	if (mode && !strcmp(mode, "analyze"))
		return complain_of("to check a stored test, run: ordeal check store/latest");
	if (!mode || (strcmp(mode, "test") != 0 && strcmp(mode, "fuzz") != 0))
		return complain_of("maelstrom needs `test`, `fuzz` or `serve` as its first "
				   "argument; see: ordeal help maelstrom");
	if (!settings->options.fuzzing && (settings->fuzz_time || settings->runs))
		return complain_of(
			"--for and --runs apply to `maelstrom fuzz`; accepted for a test: "
			"--time-limit and --test-count");
	if (!settings->options.fuzzing && (settings->known || settings->found))
		return complain_of("--known and --found apply to `maelstrom fuzz`");
	if (settings->options.fuzzing && settings->options.nemesis_interval > 0)
		return complain_of("`maelstrom fuzz` samples the times of faults; remove "
				   "--nemesis-interval");
	return STATUS_GO_ON;
}

static void reduce(unsigned *value, unsigned most, const char *option)
{
	if (*value <= most)
		return;
	*value = most;
	complain_of("note: --%s is reduced to its limit of %u", option, most);
}

static void reduce_to_limits(struct maelstrom_options *options)
{
	constexpr int INTERVAL_MAX = 1200;

	reduce(&options->keys, KEYS_MAX, "key-count");
	reduce(&options->transaction_length, PARTS_MAX, "max-txn-length");
	if (options->nemesis_interval <= INTERVAL_MAX)
		return;
	options->nemesis_interval = INTERVAL_MAX;
	complain_of("note: --nemesis-interval is reduced to its limit of %d", INTERVAL_MAX);
}

/* Jepsen's generator for lin-kv gives each key two clients for each node. */
static void warn_of_concurrency(const struct maelstrom_options *options, unsigned nodes)
{
	unsigned clients = options->concurrency * (options->per_node ? nodes : 1);

	if (!options->fuzzing && !strcmp(options->workload, "lin-kv") &&
	    (!clients || clients % (2 * nodes)))
		complain_of("note: Maelstrom runs lin-kv only with --concurrency 2n, 4n and so on");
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
	FILE *file = result_file_begin(&folder, path);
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
	pass_option(&arguments, fuzzing ? "--found" : "--out",
		    settings->found ? settings->found : settings->out);
	pass_option(&arguments, "--known", settings->known);
	pass_option(&arguments, "--junit", settings->reports.path[REPORT_JUNIT]);
	pass_option(&arguments, "--tap", settings->reports.path[REPORT_TAP]);
	if (settings->reports.allow_unknown)
		pass(&arguments, "--allow-unknown");
	pass_option(&arguments, "--jobs", settings->jobs);
	pass_option(&arguments, "--runs", settings->runs);
	if (fuzzing) {
		pass_option(&arguments, "--for",
			    settings->fuzz_time || settings->runs ? settings->fuzz_time : "10m");
		pass_option(&arguments, "--seed", settings->has_seed ? seed : NULL);
	}
	pass(&arguments, "--fail-fast");
	if (settings->trace && !fuzzing)
		pass(&arguments, "--trace");
	if (settings->no_plots && !fuzzing)
		pass(&arguments, "--no-plots");
	if (settings->verbose)
		pass(&arguments, "--verbose");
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

static void print_scenario(const struct maelstrom_options *options, const char *path)
{
	printf("scenario: %s\n", path);
	if (options->node_ids)
		printf("Reports number the nodes in the given order: n1 is the program's %s.\n",
		       json_string_value(json_array_get(options->node_ids, 0)));
	putchar('\n');
}

static int run_and_store(const struct settings *settings, const char *path)
{
	struct maelstrom_store store = {.folder = settings->store,
					.out = settings->out,
					.workload = settings->options.workload,
					.node_ids = settings->nodes.ids,
					.first_node = settings->options.first_node};

	maelstrom_store_begin(&store);
	int status = delegate(settings, path);

	fflush(stdout);
	maelstrom_store_write(&store, gravest(status, external_error_status()));
	if (settings->log_stderr && status != STATUS_UNUSABLE)
		print_log(settings->out);
	return status;
}

static int test_program(struct settings *settings)
{
	struct maelstrom_options *options = &settings->options;
	struct text path = {0};

	reduce_to_limits(options);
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
	if (status == STATUS_GO_ON) {
		warn_of_concurrency(options, (unsigned)json_array_size(settings->nodes.ids));
		if (!settings->json && !reports_printed(&settings->reports))
			print_scenario(options, path.bytes);
		fflush(stdout);
		status = options->fuzzing ? delegate(settings, path.bytes)
					  : run_and_store(settings, path.bytes);
	}
	free(path.bytes);
	return status;
}

/* Maelstrom's `serve` starts a web server for the results. */
static int name_viewer(const char *out)
{
	struct text latest = {0}, page = {0};

	text_add(&latest, "%s/latest", out);
	text_add(&page, "%s/" VIEWER_FILE, latest.bytes);
	puts("Ordeal needs no web server, because the viewer of a test is one HTML file.");
	if (access(page.bytes, F_OK) != 0) {
		fputs("A failed test has one. Repeat any other test with --log-net-send, and then "
		      "run:\n  ",
		      stdout);
		shell_as_called(stdout, "ordeal report --viewer");
		shell_word(stdout, latest.bytes);
		putchar('\n');
	}
	printf("Open it in a browser: %s\n", page.bytes);
	free(latest.bytes);
	free(page.bytes);
	return STATUS_HELD;
}

static int run_mode(struct settings *settings, int argc, char **argv)
{
	int at = 0, status = command_read_options(&maelstrom_command, argc, argv, settings, &at);

	if (status != STATUS_GO_ON)
		return status;
	const char *mode = at < argc ? argv[at] : NULL;

	if (mode && !strcmp(mode, "serve"))
		return name_viewer(settings->out);
	settings->options.fuzzing = mode && strcmp(mode, "fuzz") == 0;
	status = check_mode(settings, mode);
	if (status == STATUS_GO_ON)
		status = maelstrom_nodes_resolve(&settings->nodes, &settings->options);
	if (status == STATUS_GO_ON)
		status = check_program(settings->options.bin);
	if (status == STATUS_GO_ON)
		status = check_interpreter(settings->options.bin);
	if (status != STATUS_GO_ON)
		return status;
	settings->options.arguments = argv + at + 1;
	settings->options.argument_count = argc - at - 1;
	warn_of_dashes(&settings->options);
	return test_program(settings);
}

/* Returns a new word, in which a short option such as -w or -wecho has its long form. */
static char *long_form(const char *word)
{
	static const char *const names[][2] = {
		{"-w", "--workload"}, {"-n", "--node"}, {"-b", "--host"}, {"-p", "--port"}};
	struct text text = {0};

	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++)
		if (!strncmp(word, names[i][0], 2)) {
			text_add(&text, "%s%s%s", names[i][1], word[2] ? "=" : "", word + 2);
			return text.bytes;
		}
	return copy_text(word);
}

static int run_maelstrom(int argc, char **argv)
{
	struct settings settings = {
		.options = {.workload = "lin-kv", .rate = -1, .latency = -1, .availability = -1},
		.out = "out",
		.store = "store",
		.seed = 1,
		.test_count = 1};
	char **words = (char **)array_new((size_t)argc + 1, sizeof(*words));
	bool is_option = true;

	for (int i = 0; i < argc; i++) {
		is_option &= strcmp(argv[i], "--") != 0;
		words[i] = is_option ? long_form(argv[i]) : copy_text(argv[i]);
	}
	int status = run_mode(&settings, argc, words);

	for (int i = 0; i < argc; i++)
		free(words[i]);
	free((void *)words);
	maelstrom_nodes_free(&settings.nodes);
	return status;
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
	.usage = "maelstrom test|fuzz|serve --bin FILE [OPTION...] [-- ARGUMENT...]",
	.summary = "test an unmodified program for Jepsen's Maelstrom",
	.what = "Runs a program that was written for Maelstrom, deterministically and in simulated "
		"time. The program gets each ARGUMENT.\n\n"
		"`test` accepts the options of `maelstrom test`. It writes the equivalent scenario "
		"and runs it. `ordeal run`, `fuzz`, `shrink` and `sweep` accept that file. Like "
		"Maelstrom, it also writes results.edn and node-logs into store/latest.\n\n"
		"`fuzz` keeps the options that you give, and samples the node count, concurrency, "
		"time limit, rate, latency, key count and the times of faults. It injects only "
		"brief thread stalls and the faults of --nemesis. It stops at the first failure, "
		"and minimizes it.\n\n"
		"`serve` starts no web server. It names the viewer of the latest test.\n\n"
		"The program runs with your permissions, so use only programs that you trust.\n",
	.examples = examples,
	.flags = flags,
	.statuses = statuses,
	.run = run_maelstrom,
	.named_code = NAMED_CODE_ALL,
};
