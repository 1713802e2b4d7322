/*
 * Metrics do not depend on names, or on the time outside the measured interval. Two variants of a
 * scenario run with several seeds, and every column of runs.csv that is a metric must agree within
 * its noise. A new metric is therefore covered without an edit.
 */
#include <math.h>
#include <stdlib.h>

#include "sim/base/text_buffer.h"
#include "sim/results/metrics/metrics.h"
#include "tests/run/stage.h"
#include "tests/samples.h"

enum { NODES = 3, CLIENTS = 90, SEEDS = 8, COLUMNS_MAX = 400 };

/* Each member changes the text of the scenario, but not its meaning. */
struct variant {
	bool alternates;   /* The clients of a site have every third name, and not a block. */
	unsigned rotation; /* Added to the number of each site's node. */
	bool reverses;     /* The sites are listed from the last to the first. */
	unsigned warmup_s, tail_s; /* Further time before and after the measured interval. */
};

/* The setting that tells the clients of three sites apart. */
enum difference { BY_REGION, BY_SERVER, BY_LINK, BY_PARTITION, DIFFERENCES };

struct subject {
	const char *protocol;
	enum difference difference;
	const char *load;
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

static unsigned site_of(struct variant variant, unsigned client)
{
	return variant.alternates ? client % NODES : client / (CLIENTS / NODES);
}

static void add_clients(struct text *text, struct variant variant, unsigned site)
{
	for (unsigned i = 0; i < CLIENTS; i++)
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
		text_add(text, "%s", difference == BY_PARTITION ? "any" : "nearest");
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
		for (unsigned i = 0; i < CLIENTS; i++)
			text_add(text, "  - {from: c%u, to: n%u, latency: 1ms}\n", i + 1,
				 node_of(variant, site_of(variant, i)));
	}
}

static void parse_variant(struct subject subject, struct variant variant)
{
	const unsigned warmup = 3 + variant.warmup_s, heal = warmup + 4;
	struct text text = {0};
	char cluster[100];

	add_network(&text, variant, subject.difference);
	text_add(&text, "run: {warmup: %us, heal: %us, duration: %us}\n", warmup, heal,
		 heal + variant.tail_s);
	if (subject.difference == BY_PARTITION) {
		text_add(&text, "faults: [{at: %us, for: 2s, partition: [[", warmup + 1);
		add_site(&text, variant, 0);
		text_add(&text, "], [");
		add_site(&text, variant, 1);
		text_add(&text, ", ");
		add_site(&text, variant, 2);
		text_add(&text, "]]}]\n");
	}
	text_add(&text,
		 "workload: {clients: %u, %s, keys: 1000, conflicts: 40%%, timeout: 600ms,"
		 " mix: {get: 30%%, put: 70%%}, server: ",
		 CLIENTS, subject.load);
	add_servers(&text, variant, subject.difference);
	text_add(&text, "}\n");
	snprintf(cluster, sizeof(cluster), "protocol: %s, nodes: %u, app: kv", subject.protocol,
		 NODES);
	parse(cluster, text.bytes);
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

static void add_run(struct columns *columns, unsigned side, uint64_t seed)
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
	for (unsigned i = 0; i < metrics.protocol.columns.count; i++)
		add_value(columns, side, metrics.protocol.columns.list[i].name,
			  metrics.protocol.values[i]);
	for (unsigned i = 0; i < breakdown->classes.count; i++)
		for (unsigned metric = 0; metric < CLASS_METRICS; metric++)
			add_value(columns, side,
				  class_column(&breakdown->classes.list[i], metric, name),
				  breakdown->values[i].of[metric]);
	metrics_free(&metrics);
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
	enum { STANDARD_ERRORS = 6 };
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
	unsigned changes = 0;

	memset(&columns, 0, sizeof(columns));
	for (unsigned side = 0; side < 2; side++) {
		parse_variant(subject, side ? variant : (struct variant){0});
		for (unsigned seed = 1; seed <= SEEDS; seed++)
			add_run(&columns, side, samples_seed(seed));
	}
	for (unsigned i = 0; i < columns.count; i++) {
		const struct column *column = &columns.list[i];

		if (agrees(column->of) || (only_measured && covers_whole_run(column->name)))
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
	static const char *const protocols[] = {"epaxos", "raft", "multipaxos", "zab"};
	static const char *const loads[] = {"arrival: poisson, rate: 80/s",
					    "arrival: constant, rate: 80/s",
					    "think: exponential(mean=1s)"};
	const unsigned step = samples_one_in(47, 7);
	unsigned number = 0;

	open_theatres();
	for (size_t i = 0; i < sizeof(protocols) / sizeof(protocols[0]); i++)
		for (enum difference difference = 0; difference < DIFFERENCES; difference++)
			for (size_t j = 0; j < sizeof(loads) / sizeof(loads[0]); j++) {
				const struct subject subject = {protocols[i], difference, loads[j]};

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
	expect_no_change((struct variant){.warmup_s = 4});
}

static void a_longer_tail_changes_nothing(void)
{
	expect_no_change((struct variant){.tail_s = 20});
}

static void the_oracle_detects_a_bias(void)
{
	struct subject subject = {"epaxos", 0, "arrival: poisson, rate: 80/s, shuffle: false"};

	open_theatres();
	for (; subject.difference < DIFFERENCES; subject.difference++)
		CU_ASSERT(count_changes(subject, (struct variant){.alternates = true}, false) > 0);
	subject.difference = BY_REGION;
	CU_ASSERT(count_changes(subject, (struct variant){.tail_s = 20}, false) > 0);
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
	CU_TEST_INFO_NULL,
};
