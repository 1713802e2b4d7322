/* See maelstrom_scenario.h. The defaults are those of Maelstrom's core.clj and client.clj. */
#include "sim/cli/commands/maelstrom_scenario.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "sim/base/path.h"
#include "sim/results/io/file_kind.h"
#include "sim/scenario/yaml/tree_edit.h"
#include "sim/transactions/levels.h"

static constexpr int NODES = 5;
static constexpr int RATE = 5;
static constexpr int TIME_LIMIT = 60;
static constexpr int NEMESIS_INTERVAL = 10;
static constexpr int SECONDS_LONGEST = 3600; /* Between two operations. */

/* Without a delay, an operation would end before any other could begin. Maelstrom's pipes and
 * threads take some time too. */
#define LATENCY_LEAST_MS 0.5
#define KIND(name)       (UINT64_C(1) << FAULT_##name)

static unsigned node_count(const struct maelstrom_options *options)
{
	return options->nodes ? options->nodes : NODES;
}

static double time_limit(const struct maelstrom_options *options)
{
	return options->time_limit > 0 ? options->time_limit : TIME_LIMIT;
}

static bool samples_clients_with_nodes(const struct maelstrom_options *options)
{
	return options->fuzzing && options->per_node && !options->nodes;
}

/* Appends `before` and a duration, rounded to microseconds. */
static void add_seconds(struct text *out, const char *before, double seconds)
{
	text_add(out, "%s", before);
	write_duration((nanoseconds)(seconds * 1e6 + 0.5) * 1000, out);
}

/* ---- The program ----------------------------------------------------------------------------- */

static void add_command(const struct maelstrom_options *options, struct text *out)
{
	char *path = path_join("{{cwd}}", options->bin);

	text_add(out, "  command: [");
	tree_write_text(path, out);
	for (int i = 0; i < options->argument_count; i++) {
		text_add(out, ", ");
		tree_write_text(options->arguments[i], out);
	}
	text_add(out, "]\n");
	free(path);
}

/* Maelstrom passes on its whole environment. A scenario gets shared, so it has only the variables
 * with which interpreters are found and find their libraries, and those for Rust's logs. */
static void add_environment(struct text *out)
{
	static const char *const names[] = {"PATH",        "LD_LIBRARY_PATH", "PYTHONPATH",
					    "NODE_PATH",   "RUBYLIB",         "GEM_HOME",
					    "GEM_PATH",    "JAVA_HOME",       "CLASSPATH",
					    "DOTNET_ROOT", "RUST_LOG",        "RUST_BACKTRACE"};
	const char *heading = "  env:\n";

	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
		const char *value = getenv(names[i]);

		if (!value || !value[0])
			continue;
		text_add(out, "%s    %s: ", heading, names[i]);
		tree_write_text(value, out);
		text_add(out, "\n");
		heading = "";
	}
}

static void add_node_ids(const json_t *ids, struct text *out)
{
	for (size_t i = 0; i < json_array_size(ids); i++) {
		text_add(out, "%s", i ? ", " : "  node_ids: [");
		tree_write_text(json_string_value(json_array_get(ids, i)), out);
	}
	text_add(out, "%s", ids ? "]\n" : "");
}

static void add_program(const struct maelstrom_options *options, struct text *out)
{
	const char *separator = "  faults: [";

	text_add(out, "maelstrom:\n");
	add_command(options, out);
	text_add(out, "  workload: %s\n", options->workload);
	for (unsigned fault = 0; fault < MAELSTROM_FAULTS; fault++)
		if (options->faults >> fault & 1) {
			text_add(out, "%s%s", separator, maelstrom_fault_names[fault]);
			separator = ", ";
		}
	text_add(out, "%s", options->faults ? "]\n" : "");
	if (options->topology)
		text_add(out, "  topology: %s\n", options->topology);
	if (options->writes_per_key)
		text_add(out, "  writes_per_key: %u\n", options->writes_per_key);
	if (samples_clients_with_nodes(options))
		text_add(out, "  clients_per_node: %u\n", options->concurrency);
	if (!options->fuzzing)
		text_add(out, "  require_success: true\n");
	if (options->no_stalls)
		text_add(out, "  sample_stalls: false\n");
	if (options->first_node)
		text_add(out, "  first_node: 1\n");
	add_node_ids(options->node_ids, out);
	add_environment(out);
}

/* ---- The test -------------------------------------------------------------------------------- */

static void add_network(const struct maelstrom_options *options, struct text *out)
{
	const char *name = options->latency_distribution ? options->latency_distribution : "";
	double mean = (options->latency > LATENCY_LEAST_MS ? options->latency : LATENCY_LEAST_MS) /
		      1e3;
	bool uniform = !strcmp(name, "uniform"), exponential = !strcmp(name, "exponential");

	if (options->fuzzing && options->latency < 0 && !name[0])
		return;
	text_add(out, "network:\n  default:\n    latency: ");
	add_seconds(out,
		    uniform       ? "uniform(0s, "
		    : exponential ? "exponential(mean="
				  : "",
		    uniform ? 2 * mean : mean);
	text_add(out, "%s\n", uniform || exponential ? ")" : "");
}

static void add_isolation(uint32_t levels, struct text *out)
{
	const char *separator = "  isolation: [";

	for (unsigned level = 0; level < ISOLATION_LEVELS; level++)
		if (levels & ISOLATION_BIT(level)) {
			text_add(out, "%s%s", separator, isolation_levels[level].name);
			separator = ", ";
		}
	text_add(out, "]\n");
}

static void add_rate(double per_second, struct text *out)
{
	if (per_second > (unsigned)per_second)
		add_seconds(out, "  rate: 1/",
			    per_second * SECONDS_LONGEST > 1 ? 1 / per_second : SECONDS_LONGEST);
	else
		text_add(out, "  rate: %u/s", (unsigned)per_second);
	text_add(out, "\n  arrival: poisson\n");
}

static void add_workload(const struct maelstrom_options *options, struct text *out)
{
	const struct catalog_workload *workload = catalog_workload_named(options->workload);
	double rate = options->rate < 0 ? RATE : options->rate;
	unsigned clients = !options->concurrency ? node_count(options)
			   : options->per_node   ? options->concurrency * node_count(options)
						 : options->concurrency;
	double timeout = options->latency > 100 ? options->latency / 100 : 1;

	text_add(out, "workload:\n");
	if ((options->concurrency && !samples_clients_with_nodes(options)) || !options->fuzzing ||
	    rate <= 0)
		text_add(out, "  clients: %u\n", rate > 0 ? clients : 0);
	if (rate > 0 && (options->rate > 0 || !options->fuzzing))
		add_rate(rate, out);
	if (options->keys || !options->fuzzing || workload->keys <= 1)
		text_add(out, "  keys: %u\n",
			 options->keys    ? options->keys
			 : workload->keys ? workload->keys
					  : 1);
	if (workload->transactions)
		text_add(out, "  skew: zipf(1)\n");
	if (workload->transactions && options->transaction_length)
		text_add(out, "  parts: %u\n", options->transaction_length);
	if (workload->transactions && options->levels)
		add_isolation(options->levels, out);
	add_seconds(out, "  timeout: ", strcmp(workload->name, "lin-kv") == 0 ? timeout : 5);
	text_add(out, "\n");
}

static void add_fault_choice(const struct maelstrom_options *options, uint64_t kinds,
			     double interval, struct text *out)
{
	const char *separator = "    choose: {";
	double longest = 2 * interval;

	/* The first crash is in the first half of the test, so its node restarts during the test.
	 */
	if (kinds & (KIND(CRASH) | KIND(POWER_CUT)) && longest > time_limit(options) / 2)
		longest = time_limit(options) / 2;
	add_seconds(out, "    for: uniform(0s, ", longest);
	text_add(out, ")\n    target: %s\n    swarm: false\n    weather: steady\n",
		 node_count(options) > 2 ? "random_minority" : "random");
	if (kinds & KIND(PARTITION))
		text_add(out, "    shapes: jepsen\n");
	for (unsigned kind = 0; kind < FAULT_KINDS; kind++)
		if (kinds >> kind & 1) {
			text_add(out, "%s%s: %d", separator, fault_name(kind),
				 kind == FAULT_PARTITION ? 3 : 1);
			separator = ", ";
		}
	text_add(out, "}\n");
}

/* Maelstrom's first partition starts with the first request, and never before `init`. Here it does
 * so in half of the runs. In the others, the cluster first works without a fault. */
static void add_first_time(const struct maelstrom_options *options, uint64_t kinds, double latest,
			   struct text *out)
{
	bool has_requests = options->rate < 0 || options->rate > 0;

	if (kinds == KIND(PARTITION) && has_requests && latest > 0.001) {
		add_seconds(out, "  - every: empirical(p0=1ms, p50=1ms, p100=", latest);
		text_add(out, ")\n    after: received request\n    limit: 1\n");
	} else {
		add_seconds(out, "  - every: uniform(0s, ", latest);
		text_add(out, ")\n    limit: 1\n");
	}
}

/* A fault and the pause after it each last one interval on average. The first fault has a nemesis
 * of its own, so that even a short test has one. */
static void add_nemeses(const struct maelstrom_options *options, struct text *out)
{
	double interval = options->nemesis_interval > 0 ? options->nemesis_interval
							: NEMESIS_INTERVAL;
	double first = interval < time_limit(options) / 2 ? interval : time_limit(options) / 2;
	uint64_t kinds = 0;

	for (unsigned fault = 0; fault < MAELSTROM_FAULTS; fault++)
		if (options->faults >> fault & 1)
			kinds |= maelstrom_fault_kinds(fault, node_count(options));
	kinds &= ~KIND(RING); /* It is one of the shapes of a partition. */
	if (!kinds)
		return;
	text_add(out, "nemesis:\n");
	add_first_time(options, kinds, first, out);
	add_fault_choice(options, kinds, interval, out);
	if (first / 2 + interval >= time_limit(options))
		return;
	add_seconds(out, "  - every: uniform(", interval);
	add_seconds(out, ", ", 3 * interval);
	add_seconds(out, ")\n    between: ", first / 2);
	add_seconds(out, "..", time_limit(options));
	text_add(out, "\n");
	add_fault_choice(options, kinds, interval, out);
}

static void add_run(const struct maelstrom_options *options, struct text *out)
{
	if (options->fuzzing && options->time_limit <= 0)
		return;
	add_seconds(out, "run:\n  duration: ", time_limit(options));
	text_add(out, "\n");
	if (!options->fuzzing)
		text_add(out, "  seeds: %" PRIu64 "..%" PRIu64 "\n", options->first_seed,
			 options->last_seed);
}

char *maelstrom_scenario_text(const struct maelstrom_options *options)
{
	struct text out = {0};

	text_add(&out, "%s\nscenario: 1\nrelease: " ORDEAL_RELEASE "\nname: %s\n",
		 FILE_MAELSTROM_SCENARIO_MARKER, options->workload);
	add_program(options, &out);
	if (options->nodes || !options->fuzzing)
		text_add(&out, "cluster:\n  nodes: %u\n", node_count(options));
	add_network(options, &out);
	add_workload(options, &out);
	add_run(options, &out);
	if (!options->fuzzing)
		add_nemeses(options, &out);
	if (options->availability >= 0)
		text_add(&out,
			 "expect:\n  - safe\n  - consistent\n  - holds: {of: usefulness}\n  - "
			 "availability: {min: %.6g%%}\n",
			 100 * options->availability);
	text_add(&out, "plots: [latency, availability]\n");
	return out.bytes;
}
