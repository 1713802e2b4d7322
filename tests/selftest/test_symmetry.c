/*
 * Metrics do not depend on names, on the time outside the measured interval, on idle clients or on
 * an unreached timeout. Two variants of a scenario run with several seeds. Every metric of runs.csv
 * and of each period must agree within its noise. A new metric is therefore covered without an
 * edit.
 */
#include <math.h>
#include <stdlib.h>

#include "sim/base/text_buffer.h"
#include "sim/results/metrics/subset.h"
#include "tests/run/stage.h"
#include "tests/samples.h"

static constexpr int NODES = 3;
static constexpr int CLIENTS = 90;
static constexpr int SEEDS = 8;
static constexpr int COLUMNS_MAX = 600;

/* Each member changes the text of the scenario, but not its meaning. */
struct variant {
	bool alternates;   /* The clients of a site have every third name, and not a block. */
	unsigned rotation; /* Added to the number of each site's node. */
	bool reverses;     /* The sites are listed from the last to the first. */
	unsigned warmup_s, tail_s; /* Further time before and after the measured interval. */
	bool few_clients;          /* Each site has two clients, at the same total rate. */
	bool long_timeout;         /* The timeout is ten times as long. */
	bool long_patience; /* Retries follow that timeout. The oracle must detect this change. */
	bool without_snapshots; /* This applies to both sides of a comparison. */
};

/* The setting that tells the clients of three sites apart. */
enum difference { BY_REGION, BY_SERVER, BY_LINK, BY_PARTITION, BY_NOTHING };

struct subject {
	const char *protocol;
	enum difference difference;
	const char *load;
	const char *fault; /* A further fault, without its start; or NULL. */
};

struct columns {
	unsigned count;
	struct column {
		char name[CLASS_COLUMN_SIZE];
		struct moments {
			double count, sum, squares;
		} of[2];
	} list[COLUMNS_MAX];
};

static unsigned node_of(struct variant variant, unsigned site)
{
	return (site + variant.rotation) % NODES + 1;
}

static unsigned clients_of(struct variant variant)
{
	return variant.few_clients ? 2 * NODES : CLIENTS;
}

static unsigned site_of(struct variant variant, unsigned client)
{
	return variant.alternates ? client % NODES : client / (clients_of(variant) / NODES);
}

static void add_clients(struct text *text, struct variant variant, unsigned site)
{
	for (unsigned i = 0; i < clients_of(variant); i++)
		if (site_of(variant, i) == site)
			text_add(text, "c%u, ", i + 1);
}

static void add_site(struct text *text, struct variant variant, unsigned site)
{
	add_clients(text, variant, site);
	text_add(text, "n%u", node_of(variant, site));
}

static void add_servers(struct text *text, struct variant variant, enum difference difference)
{
	if (difference != BY_SERVER) {
		text_add(text, "%s", difference >= BY_PARTITION ? "any" : "nearest");
		return;
	}
	for (unsigned site = 0; site < NODES; site++) {
		text_add(text, "%sn%u: [", site ? "], " : "{", node_of(variant, site));
		add_clients(text, variant, site);
	}
	text_add(text, "]}");
}

static void add_network(struct text *text, struct variant variant, enum difference difference)
{
	text_add(text, "network:\n  default: {latency: \"uniform(10ms, 12ms)\"}\n");
	if (difference == BY_REGION) {
		text_add(text, "  rtt: {r0: {r0: 1ms, r1: 20ms, r2: 60ms}, r1: {r1: 1ms, r2: 45ms},"
			       " r2: {r2: 1ms}}\n  regions:\n");
		for (unsigned i = 0; i < NODES; i++) {
			const unsigned site = variant.reverses ? NODES - 1 - i : i;

			text_add(text, "    r%u: [", site);
			add_site(text, variant, site);
			text_add(text, "]\n");
		}
	} else if (difference == BY_LINK) {
		text_add(text, "  links:\n");
		for (unsigned i = 0; i < clients_of(variant); i++)
			text_add(text, "  - {from: c%u, to: n%u, latency: 1ms}\n", i + 1,
				 node_of(variant, site_of(variant, i)));
	}
}

/* Unlike parse(), this applies the defaults that a user's file gets. */
static void parse_unfitted(const char *cluster, const char *more)
{
	struct complaints complaints = {0};
	char *text = text_printf("scenario: 1\nname: test\ncluster: {%s}\n%s", cluster, more);

	scenario_free(scenario);
	scenario = scenario_parse("test", text, strlen(text), &complaints);
	if (!scenario)
		complaints_print(stdout, "test", text, &complaints);
	free(text);
	CU_ASSERT_PTR_NOT_NULL_FATAL(scenario);
}

static void parse_variant(struct subject subject, struct variant variant)
{
	const unsigned warmup = 3 + variant.warmup_s, heal = warmup + 4;
	/* With `conflicts`, a client's name selects its keys, and thus the participants of its
	 * transactions. */
	const char *conflicts = strcmp(subject.protocol, "twopc") ? "40%" : "none";
	/* With a further fault, few operations time out. */
	const unsigned timeout_ms = (subject.fault ? 3000U : 600U) *
				    (variant.long_timeout ? 10 : 1);
	struct text text = {0};
	char cluster[100];

	add_network(&text, variant, subject.difference);
	/* With `fit`, n1 would lead first, whatever its region. */
	text_add(&text, "run: {warmup: %us, heal: %us, duration: %us, fit: none}\n", warmup, heal,
		 heal + variant.tail_s);
	if (subject.difference == BY_PARTITION) {
		text_add(&text, "faults: [{at: %us, for: 2s, partition: [[", warmup + 1);
		add_site(&text, variant, 0);
		text_add(&text, "], [");
		add_site(&text, variant, 1);
		text_add(&text, ", ");
		add_site(&text, variant, 2);
		text_add(&text, "]]}]\n");
	} else if (subject.fault) {
		text_add(&text, "faults: [{at: %us, %s}]\n", warmup + 1, subject.fault);
	}
	text_add(&text,
		 "workload: {clients: %u, %s, keys: 1000, conflicts: %s, timeout: %ums,"
		 " mix: {get: 30%%, put: 70%%}, server: ",
		 clients_of(variant), subject.load, conflicts, timeout_ms);
	add_servers(&text, variant, subject.difference);
	if (variant.long_patience)
		text_add(&text, ", patience: \"uniform(%ums, %ums)\"", timeout_ms / 20,
			 timeout_ms / 10);
	text_add(&text, "}\n");
	/* After a fault, a node may need a snapshot, which has a session for each client. */
	const bool omits_snapshots = (subject.fault || variant.without_snapshots) &&
				     !strcmp(subject.protocol, "multipaxos");

	snprintf(cluster, sizeof(cluster), "protocol: %s, nodes: %u, app: kv%s", subject.protocol,
		 NODES, omits_snapshots ? ", options: {snapshot: 0}" : "");
	parse_unfitted(cluster, text.bytes);
	free(text.bytes);
}

static void add_value(struct columns *columns, unsigned side, const char *name, double value)
{
	struct column *column = columns->list;

	while (column < columns->list + columns->count && strcmp(column->name, name) != 0)
		column++;
	if (column == columns->list + columns->count) {
		CU_ASSERT_FATAL(++columns->count < COLUMNS_MAX);
		snprintf(column->name, sizeof(column->name), "%s", name);
	}
	if (!isfinite(value))
		return;
	column->of[side].count++;
	column->of[side].sum += value;
	column->of[side].squares += value * value;
}

/* Adds the values that a sweep stores for the periods before, during and after the faults. */
static void add_periods(struct columns *columns, unsigned side)
{
	struct measured run;
	char name[CLASS_COLUMN_SIZE];

	measured_init(&run, theatre_world(here), scenario, &result);
	struct subset *subset = subset_new(&run);

	for (unsigned kind = 0; kind < NAMED_PERIODS && run.faulty_count; kind++) {
		subset_set_period(subset, (struct period){.kind = kind});
		subset_select(subset, (struct selection){.region = -1, .operation = -1});
		json_t *values = subset_json(subset);

		CU_ASSERT(kind == PERIOD_AFTER || subset->invoked > 0);
		for (size_t i = 0; i < json_array_size(values); i++) {
			snprintf(name, sizeof(name), "%s[%zu]", period_names[kind], i);
			add_value(columns, side, name,
				  json_number_value(json_array_get(values, i)));
		}
		json_decref(values);
	}
	subset_free(subset);
	free(run.calls);
	free(run.faulty);
}

static void add_run(struct columns *columns, unsigned side, uint64_t seed, bool has_same_probes)
{
	static struct metrics metrics;
	const struct breakdown *breakdown = &metrics.breakdown;
	char name[CLASS_COLUMN_SIZE];

	run_scenario(here, scenario, &(struct run_options){.seed = seed, .series = true}, &result);
	EQUAL(result.verdict, HOLDS);
	metrics_of(here, scenario, &result, &metrics);
	for (unsigned i = 0; i < RUN_FIGURES; i++)
		add_value(columns, side, run_figures[i].name,
			  figure_value(&metrics, &run_figures[i]));
	/* A protocol's own metrics include the probes after the heal. */
	for (unsigned i = 0; i < metrics.protocol.columns.count && has_same_probes; i++)
		add_value(columns, side, metrics.protocol.columns.list[i].name,
			  metrics.protocol.values[i]);
	for (unsigned i = 0; i < breakdown->classes.count; i++)
		for (unsigned metric = 0; metric < CLASS_METRICS; metric++)
			add_value(columns, side,
				  class_column(&breakdown->classes.list[i], metric, name),
				  breakdown->values[i].of[metric]);
	metrics_free(&metrics);
	add_periods(columns, side);
}

/* The manual defines these metrics over the whole run. */
static bool covers_whole_run(const char *name)
{
	static const unsigned figures[] = {
		FIGURE_MESSAGES, FIGURE_BYTES,     FIGURE_LINK_BYTES, FIGURE_EVENTS,
		FIGURE_FORCED,   FIGURE_ELECTIONS, FIGURE_BLOCKED,    FIGURE_BLOCKED_LONGEST};

	for (size_t i = 0; i < sizeof(figures) / sizeof(figures[0]); i++)
		if (!strcmp(run_figures[figures[i]].name, name))
			return true;
	return false;
}

/* Welch's test. The bound is wide, because the suite makes thousands of comparisons. */
static bool agrees(const struct moments of[2])
{
	constexpr int STANDARD_ERRORS = 6;
	double mean[2], variance = 0;

	if (2 * fmin(of[0].count, of[1].count) < SEEDS) /* A metric such as `failover` is rare. */
		return fabs(of[0].count - of[1].count) < SEEDS;
	for (unsigned i = 0; i < 2; i++) {
		mean[i] = of[i].sum / of[i].count;
		variance += fmax(0, of[i].squares / of[i].count - mean[i] * mean[i]) /
			    (of[i].count - 1);
	}
	return fabs(mean[0] - mean[1]) <= STANDARD_ERRORS * sqrt(variance) + 1e-9 * mean[0];
}

/* Prints the metrics that the variant changes, and returns their number. */
static unsigned count_changes(struct subject subject, struct variant variant, bool only_measured)
{
	static struct columns columns;
	const struct variant plain = {.without_snapshots = variant.without_snapshots};
	const bool has_same_probes = !variant.few_clients && !variant.long_timeout;
	unsigned changes = 0;

	memset(&columns, 0, sizeof(columns));
	for (unsigned side = 0; side < 2; side++) {
		parse_variant(subject, side ? variant : plain);
		for (unsigned seed = 1; seed <= SEEDS; seed++)
			add_run(&columns, side, samples_seed(seed), has_same_probes);
	}
	for (unsigned i = 0; i < columns.count; i++) {
		const struct column *column = &columns.list[i];
		/* Both timeouts give the same execution, so there is no noise. */
		const bool is_equal = variant.long_timeout ? column->of[0].sum == column->of[1].sum
							   : agrees(column->of);

		if (is_equal || (only_measured && covers_whole_run(column->name)))
			continue;
		printf("\n  %s, difference %u, %s: %s is %g and %g", subject.protocol,
		       subject.difference, subject.load, column->name,
		       column->of[0].sum / fmax(1, column->of[0].count),
		       column->of[1].sum / fmax(1, column->of[1].count));
		changes++;
	}
	return changes;
}

static void expect_no_change(struct variant variant)
{
	static const char *const protocols[] = {"epaxos", "raft", "multipaxos", "zab", "twopc"};
	static const char *const loads[] = {"arrival: poisson, rate: 80/s",
					    "arrival: constant, rate: 80/s",
					    "think: exponential(mean=1s)"};
	const unsigned step = samples_one_in(57, 7);
	unsigned number = 0;

	open_theatres();
	for (size_t i = 0; i < sizeof(protocols) / sizeof(protocols[0]); i++)
		for (enum difference difference = 0; difference < BY_NOTHING; difference++)
			for (size_t j = 0; j < sizeof(loads) / sizeof(loads[0]); j++) {
				const struct subject subject = {protocols[i], difference, loads[j],
								NULL};

				if (number++ % step == 0)
					EQUAL(count_changes(subject, variant,
							    variant.warmup_s || variant.tail_s),
					      0);
			}
	close_theatres();
}

static void names_of_clients_change_nothing(void)
{
	expect_no_change((struct variant){.alternates = true});
}

static void names_of_nodes_change_nothing(void)
{
	expect_no_change((struct variant){.rotation = 1, .reverses = true});
}

static void a_longer_warmup_changes_nothing(void)
{
	/* Earlier writes decide whether the interval has three periodic snapshots, or four. */
	expect_no_change((struct variant){.warmup_s = 4, .without_snapshots = true});
}

static void a_longer_tail_changes_nothing(void)
{
	expect_no_change((struct variant){.tail_s = 20});
}

#define OPEN_LOOP "arrival: poisson, rate: 60/s"
#define REMEDIES  OPEN_LOOP ", patience: auto, shared_routing: true"

static const struct subject failures[] = {
	{"raft", BY_NOTHING, REMEDIES, "crash: leader, for: 1500ms"},
	{"twopc", BY_NOTHING, REMEDIES, "pause: n1, for: 300ms"},
	{"multipaxos", BY_NOTHING, REMEDIES, "isolate: leader, for: 1500ms"},
	{"raft", BY_REGION, REMEDIES, "crash: leader, for: 1s"},
	{"multipaxos", BY_SERVER, REMEDIES, "crash: n1, for: 1s"},
	{"epaxos", BY_NOTHING, REMEDIES, "pause: n1, for: 500ms"},
};

static void expect_same_failures(struct variant variant)
{
	const unsigned all = sizeof(failures) / sizeof(failures[0]);

	open_theatres();
	for (size_t i = 0; i < by_level(2, all, all); i++)
		EQUAL(count_changes(failures[i], variant, true), 0);
	close_theatres();
}

static void idle_clients_change_nothing(void)
{
	const struct variant few = {.few_clients = true};

	expect_same_failures(few);
	open_theatres();
	EQUAL(count_changes((struct subject){"twopc", BY_NOTHING, REMEDIES, "crash: n1, for: 1s"},
			    few, true),
	      0);
	EQUAL(count_changes((struct subject){"raft", BY_PARTITION, REMEDIES, NULL}, few, true), 0);
	close_theatres();
}

static void an_unreached_timeout_changes_nothing(void)
{
	expect_same_failures((struct variant){.long_timeout = true});
}

static void the_oracle_detects_the_defaults_of_clients(void)
{
	struct subject subject = failures[0];

	open_theatres();
	subject.load = OPEN_LOOP ", shared_routing: false";
	CU_ASSERT(count_changes(subject, (struct variant){.few_clients = true}, true) > 0);
	subject.load = OPEN_LOOP;
	CU_ASSERT(count_changes(subject,
				(struct variant){.long_timeout = true, .long_patience = true},
				true) > 0);
	close_theatres();
}

static void the_oracle_detects_a_bias(void)
{
	struct subject subject = {"epaxos", 0, "arrival: poisson, rate: 80/s, shuffle: false",
				  NULL};

	open_theatres();
	for (; subject.difference < BY_NOTHING; subject.difference++)
		CU_ASSERT(count_changes(subject, (struct variant){.alternates = true}, false) > 0);
	/* Heartbeats make the counts of a whole run depend on its length. */
	subject.protocol = "raft";
	subject.difference = BY_REGION;
	CU_ASSERT(count_changes(subject, (struct variant){.tail_s = 20}, false) > 0);
	close_theatres();
}

/* Runs five nodes with shared routing. The targets are down from 1 s to 4 s. */
static struct world *run_crash(const char *protocol, const char *mix, const char *targets,
			       unsigned seed)
{
	char cluster[100], text[400];

	snprintf(cluster, sizeof(cluster), "protocol: %s, nodes: 5, app: kv", protocol);
	snprintf(text, sizeof(text),
		 "workload: {" REMEDIES ", keys: 1000, timeout: 5s, mix: {%s}}\n"
		 "faults: [{at: 1s, crash: [%s], for: 3s}]\nrun: {duration: 7s, heal: 7s}\n",
		 mix, targets);
	parse(cluster, text);
	run_scenario(here, scenario, &(struct run_options){.seed = seed}, &result);
	EQUAL(result.verdict, HOLDS);
	return theatre_world(here);
}

/* Returns the fraction of a period's operations that start at n1 or n2. */
static double load_of_first_two(struct world *world, double from_s, double until_s)
{
	unsigned all = 0, theirs = 0;

	for (size_t i = 0; i < history_count(world); i++) {
		const struct history_record *record = history_at(world, i);
		const double time = (double)record->time / 1e9;

		if (record->type == HISTORY_INVOKE && time >= from_s && time < until_s) {
			all++;
			theirs += record->server < 2;
		}
	}
	return (double)theirs / all;
}

static void writes_leave_failed_servers_and_return(void)
{
	open_theatres();
	for (unsigned seed = 1; seed <= 3; seed++) {
		struct world *world = run_crash("twopc, options: {completions: 0}", "put: 100%",
						"n1, n2", seed);

		/* Two probes a second are 3% of the load. */
		CU_ASSERT(load_of_first_two(world, 1.5, 4) < 0.05);
		CU_ASSERT(fabs(load_of_first_two(world, 5.2, 7) - 0.4) < 0.02);
		/* Writes that can be retried probe four times as often. */
		world = run_crash("twopc", "put: 100%", "n1, n2", seed);
		CU_ASSERT(load_of_first_two(world, 1.5, 4) < 4 * 0.05);
		CU_ASSERT(fabs(load_of_first_two(world, 5.2, 7) - 0.4) < 0.02);
	}
	close_theatres();
}

/* After the first result of the new leader, an operation waits for at most one more retry. */
static void retries_go_to_the_new_leader(void)
{
	const nanoseconds ms = 1000000, longest_wait = 400 * ms, latency = 50 * ms;

	open_theatres();
	for (unsigned seed = 1; seed <= SEEDS; seed++) {
		struct world *world = run_crash("raft", "put: 100%", "leader, follower", seed);
		nanoseconds resumed = 0, drained = 0;

		for (size_t i = 0; i < history_count(world); i++) {
			const struct history_record *record = history_at(world, i);

			if (record->type != HISTORY_OK || record->time < 1000 * ms + latency)
				continue;
			resumed = resumed ? resumed : record->time;
			if (history_at(world, record->invocation)->time < resumed)
				drained = record->time;
		}
		CU_ASSERT(resumed && drained - resumed < longest_wait + latency);
	}
	close_theatres();
}

/* From shrinking.h, whose parse() conflicts with that of stage.h. */
void write_script(struct world *world, struct scenario *scenario);

/* The shrinker relies on this. */
static void a_script_repeats_shared_retries(void)
{
	nanoseconds sums[2] = {0};

	open_theatres();
	run_crash("raft", "put: 100%", "leader, follower", 1);
	for (unsigned side = 0; side < 2; side++) {
		if (side) {
			free(scenario->workload.script); /* write_script() replaces it. */
			write_script(theatre_world(here), scenario);
			run_scenario(here, scenario, &(struct run_options){.seed = 1}, &result);
		}
		for (size_t i = 0; i < history_count(theatre_world(here)); i++) {
			const nanoseconds time = history_at(theatre_world(here), i)->time;

			sums[side] += time < scenario->heal ? time : 0;
		}
	}
	EQUAL(sums[0], sums[1]);
	close_theatres();
}

CU_TestInfo symmetry_tests[] = {
	{"renaming the clients changes no metric", names_of_clients_change_nothing},
	{"renaming the nodes and reordering the regions changes no metric",
	 names_of_nodes_change_nothing},
	{"a longer warm-up changes no metric of the measured interval",
	 a_longer_warmup_changes_nothing},
	{"a longer idle tail changes no metric of the measured interval",
	 a_longer_tail_changes_nothing},
	{"the oracle detects turns by name, and costs of the whole run", the_oracle_detects_a_bias},
	{"with shared routing, idle clients change no metric", idle_clients_change_nothing},
	{"with patience: auto, an unreached timeout changes no metric",
	 an_unreached_timeout_changes_nothing},
	{"the oracle detects the absence of either remedy",
	 the_oracle_detects_the_defaults_of_clients},
	{"shared routing moves writes off failed servers, and back",
	 writes_leave_failed_servers_and_return},
	{"shared routing sends retries to the new leader", retries_go_to_the_new_leader},
	{"shared routing retries alike after a run is converted to a script",
	 a_script_repeats_shared_retries},
	CU_TEST_INFO_NULL,
};
