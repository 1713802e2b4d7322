/* Reference curves accept the layouts, numbers and units of all other tables. */
#include <stdlib.h>

#include "sim/results/sweep/stored_plots.h"
#include "sim/tables/log.h"
#include "tests/tests.h"

static bool is_stored; /* The text comes from a sweep that release 1.10.0 has saved. */

static bool parse(const char *text, struct plot_spec *spec, struct reference *reference,
		  char error[SWEEP_PLOT_ERROR_MAX])
{
	spec->reference = "r.csv";
	if (!is_stored)
		return reference_parse(&(struct reference_source){.text = text, .file = "r.csv"},
				       spec, reference, error);
	return stored_plot_reference(text, spec, reference, error);
}

/* Expects a first series with one point at 3 nodes with the value `y`, and the warning `message`;
 * or that error if `y` is 0. */
static void expect_series(const char *plot, const char *text, const char *name, double y,
			  const char *message)
{
	static const char *const values[] = {"3", "5"};
	static const struct sweep_plot_parameter nodes = {
		.key = "nodes", .values = values, .value_count = 2};
	static const struct metric_columns none;
	static struct plot_spec spec;
	char error[SWEEP_PLOT_ERROR_MAX] = "";
	struct reference reference;
	FILE *log = fmemopen(error, sizeof(error), "w");

	table_log_defer();
	CU_ASSERT(plot_spec_parse(plot, &nodes, 1, &none, &spec, error));
	const bool valid = parse(text, &spec, &reference, error);

	EQUAL(valid, y > 0);
	if (valid) {
		CU_ASSERT_STRING_EQUAL(reference.series->name, name);
		EQUAL(reference.series->points.count, 1);
		CU_ASSERT_DOUBLE_EQUAL(reference.series->points.list->x.value, 3, 0);
		CU_ASSERT_DOUBLE_EQUAL(reference.series->points.list->y.value, y, y * 1e-9);
		table_log_print(log, false);
		fflush(log);
	}
	CONTAINS(error, message);
	EQUAL(!*error, !*message);
	fclose(log);
	reference_free(&reference);
}

static void expect_point(const char *plot, const char *text, double y, const char *message)
{
	expect_series(plot, text, "a", y, message);
}

static void rates_have_the_unit_of_their_heading(void)
{
	static const char plot[] = "throughput vs nodes";

	expect_point(plot, "series,nodes,Throughput (Kops/sec)\na,3,12\n", 12000, "");
	expect_point(plot, "kops,Nodes,series\n12,3,a\n", 12000, "");
	expect_point(plot, "series,k,Mops\na,3,1.5\n", 1.5e6, "");
	expect_point(plot, "series,nodes,requests per minute\na,3,120\na,5,NA\n", 2, "");
	expect_point(plot, "series,nodes,kreq/s\na,3,1.2K req/s\n", 1200, "");
	expect_point(plot, "series,nodes,throughput\n,,kops/s\na,3,12\n", 12000, "");
	expect_point(plot, "series;nodes;ops/s\na;3;12.000\nb;3;2,5\n", 12000, "");
	expect_point(plot, "series,nodes,ops/s\na,3,1.250\n", 1.25, "");
	expect_point(plot, "series,nodes,MB/s\na,3,12\n", 12, "\"MB\"");
	expect_point(plot, "series,nodes,ops/s\na,3,12ms\n", 0, "r.csv:2: \"12ms\"");
}

static void similar_names_of_series_give_a_warning(void)
{
	expect_point("throughput vs nodes", "series,nodes,ops/s\na,3,12\nA.,5,7\n", 12, "\"A.\"");
}

static void durations_need_a_unit(void)
{
	static const char plot[] = "failover vs nodes";

	expect_point(plot, "series,nodes,latency (µs)\na,3,9 000\n", 9e6, "");
	expect_point(plot, "Figure 7,,\n\nSystem,Servers,Time (sec)\na,3,2\n", 2e9, "");
	expect_point(plot, ",nodes,time [min],series\n0,3,2,a\n", 120e9, "");
	expect_point(plot, "series,nodes,latency\na,3,9\n", 0, "has no unit");
	expect_point(plot, "a,3,9ms\na,5,9ms\n", 0, "expected a header");
	expect_point(plot, "", 0, "expected a header");
}

/* The values are those that release 1.10.0 plots. */
static void an_ambiguous_file_is_an_error_unless_it_is_stored(void)
{
	static const char rate[] = "throughput vs nodes", p99[] = "latency_p99 vs nodes";
	static const struct {
		const char *plot, *text, *place, *name;
		double stored;
		const char *warning;
	} cases[] = {
		{rate, "series,nodes,ops/s\na,3,\"12,000\"\n", "r.csv:2: ", "a", 12000, "12,000"},
		{rate, "series;nodes;ops/s\na;3;13,000\n", "r.csv:2: ", "a", 13, "13,000"},
		{rate, "series,nodes,ops/s\na,3,12,000\n", "r.csv:2: ", "a", 12, "r.csv:2: "},
		{rate, "nodes,x,y\na,3,12\n", "r.csv:1: ", "a", 12, ""},
		{rate, "\nyear,load,rate\n2014,3,12\n2019,5,7\n", "r.csv:2: ", "2014", 12, ""},
		{p99, "series,nodes,old_ms,new_ms\na,3,1,2\n", "r.csv:1: ", "a", 1e6, "r.csv:1: "},
		{p99, "\nseries,nodes,p90_ms,p99_ms\na,3,1,slow\n", "r.csv:3: ", "a", 1e6,
		 "r.csv:2: "},
		{p99, "series,nodes,p99_ns (ms)\na,3,1\n", "r.csv:1: ", "a", 1e6, "r.csv:1: "},
	};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		expect_point(cases[i].plot, cases[i].text, 0, cases[i].place);
		is_stored = true;
		expect_series(cases[i].plot, cases[i].text, cases[i].name, cases[i].stored,
			      cases[i].warning);
		is_stored = false;
	}
}

static void a_stored_plot_keeps_its_protocol_metric(void)
{
	static struct metric_columns columns;

	metric_columns_add_header(&columns, "seed,protocol.recovered,protocol.throughput");
	char *spec = stored_plot_spec("recovered vs  throughput name=recovered and cdf recovered",
				      0, &columns);

	CU_ASSERT_STRING_EQUAL(
		spec,
		"protocol.recovered vs  throughput name=recovered and cdf protocol.recovered");
	free(spec);
}

static void the_layout_is_inferred_or_stated(void)
{
	static const char plot[] = "throughput vs nodes";

	expect_point("failover vs nodes", "nodes,a (ops/s),b (ops/s)\n3,12,9\n", 0, "r.csv:");
	expect_point(plot, "servers,a\n3,12\n", 0, "layout=wide");
	expect_point(plot, ",nodes,rate\na,3,12\n", 12, "");
	expect_point("throughput vs nodes reference=r layout=long", "nodes,x,y\na,3,12\n", 12, "");
}

static void wide_headings_have_names_and_units(void)
{
	static const char rate[] = "throughput vs nodes reference=r layout=wide";
	static const char time[] = "failover vs nodes reference=r layout=wide";

	expect_point(rate, "servers,a,b\n3,12,9\n5,,7\n", 12, "");
	expect_point(rate, ",nodes,a (kops/s)\n0,3,12\n", 12000, "");
	expect_point(rate, "nodes,a,a\n3,12,9\n", 0, "two columns");
	expect_point(time, "nodes;a_ms;b [s]\n3;1,5;2\n", 1.5e6, "");
	expect_point(time, "nodes,a,latency\n,ms,s\n3,4,2\n", 4e6, "");
	expect_point(time, "nodes,a,b\n3,4,2\n", 0, "has no unit");
}

static void columns_are_chosen_by_name(void)
{
	static const char p99[] = "latency_p99 vs nodes";
	static const char wide[] = "year,system,kops/s,nodes,median_ms,99th (ms),p99.9_ms,avg_ms\n"
				   "2020,a,7,3,1,2,4,5\nTotal,,7,,1,2,4,5\n";

	expect_point(p99, wide, 2e6, "skipping the row \"Total\"");
	expect_point(p99, "series,nodes,p99_ms\na,3,2\nSum,3,2\n", 2e6, "\"Sum\"");
	expect_point("latency_p50 vs nodes", wide, 1e6, "");
	expect_point("latency_p999 vs nodes", wide, 4e6, "");
	expect_point("latency_mean vs nodes", wide, 5e6, "");
	expect_point("failover vs nodes stat=p99", wide, 2e6, "");
	expect_point("throughput vs nodes", wide, 7000, "");
	expect_point("failover vs nodes reference=r columns=avg_ms", wide, 5e6, "");
	expect_series("failover vs nodes reference=r columns=year,4,7", wide, "2020", 4e6, "");
	expect_point("failover vs nodes reference=r columns=9", wide, 0, "no column \"9\"");
	expect_point("failover vs nodes reference=r columns=1,2,3,4", wide, 0, "too many");
	expect_point("throughput vs nodes reference=r layout=wide columns=n,a",
		     "note,n,b,a\nold,3,1,2\n", 2, "");
	expect_series(p99, "nodes,p50_ms,p99_ms\n3,1,2\n", "", 2e6, "");
	expect_series("latency_p99 vs throughput by nodes",
		      "n,throughput,p99_ms,source\n5,3,2,paper\n", "5", 2e6, "");
	expect_series(p99, "series,nodes,ms\nmean,3,2\n", "mean", 2e6, "");
}

static void a_doubtful_column_is_read_with_a_warning(void)
{
	static const char p99[] = "latency_p99 vs nodes";

	expect_point(p99, "series,nodes,p50_ms\na,3,1\n", 1e6, "\"p50_ms\"");
	expect_point("throughput vs nodes", "series,nodes,y,offered/s\na,3,1,2\n", 2,
		     "\"offered/s\"");
}

/* Expects the sum of all y of a plot with `where nodes=3`, and the warning `message`. */
static void expect_rows(const char *text, double sum_ms, const char *message)
{
	static const char *const values[][2] = {{"raft", "zab"}, {"3", "5"}, {"1", "8"}};
	static const struct sweep_plot_parameter parameters[] = {
		{.key = "cluster.protocol", .values = values[0], .value_count = 2},
		{.key = "cluster.nodes", .values = values[1], .value_count = 2},
		{.key = "workload.clients", .values = values[2], .value_count = 2}};
	static const struct metric_columns none;
	static struct plot_spec spec;
	char error[SWEEP_PLOT_ERROR_MAX] = "";
	struct reference reference;
	FILE *log = fmemopen(error, sizeof(error), "w");
	double sum = 0;

	table_log_defer();
	CU_ASSERT(plot_spec_parse("latency_p50 vs clients by protocol where nodes=3", parameters, 3,
				  &none, &spec, error));
	CU_ASSERT(parse(text, &spec, &reference, error));
	for (size_t i = 0; i < reference.count; i++)
		for (size_t j = 0; j < reference.series[i].points.count; j++)
			sum += reference.series[i].points.list[j].y.value;
	EQUAL((int64_t)sum, (int64_t)(sum_ms * 1e6));
	table_log_print(log, false);
	fclose(log);
	CONTAINS(error, message);
	EQUAL(!*error, !*message);
	reference_free(&reference);
}

static void where_selects_rows(void)
{
	expect_rows(
		"protocol,nodes,clients,p50_ms\nraft,3,1,1\nraft,5,1,2\nraft,7,1,4\nzab,3.0,1,8\n",
		9, "");
	expect_rows("nodes,clients,p50_ms\n3,1,1\n3,8,2\n5,1,4\n", 3, "");
	expect_rows("protocol,nodes,clients,p50_ms\nraft,3,1,1\nraft,three,8,2\n", 1, "\"three\"");
	expect_rows("Nodes,clients,Raft (ms),Zab (ms)\n5,1,1,2\n3,1,4,8\n", 12, "");
	expect_rows("cluster.nodes,cluster.protocol,workload.clients,seed,accuracy,latency_p50_ns\n"
		    "3,raft,1,1,exact,1000000\n5,raft,1,1,exact,2000000\n",
		    1, "");
	expect_rows("protocol,nodes,clients,p50_ms\nraft,7,1,1\n", 1, "cluster.nodes=3");
	expect_rows("protocol,size,clients,p50_ms\nraft,3,1,1\nraft,3,8,2\nraft,5,1,4\n", 7,
		    "repeats");
}

CU_TestInfo reference_curves_tests[] = {
	{"rates have the unit of their heading", rates_have_the_unit_of_their_heading},
	{"similar names of series give a warning", similar_names_of_series_give_a_warning},
	{"durations need a unit", durations_need_a_unit},
	{"an ambiguous file is an error, unless it is stored",
	 an_ambiguous_file_is_an_error_unless_it_is_stored},
	{"a stored plot keeps its protocol metric", a_stored_plot_keeps_its_protocol_metric},
	{"the layout is inferred or stated", the_layout_is_inferred_or_stated},
	{"wide headings have names and units", wide_headings_have_names_and_units},
	{"columns are chosen by name", columns_are_chosen_by_name},
	{"a doubtful column is read with a warning", a_doubtful_column_is_read_with_a_warning},
	{"`where` selects rows, and a repeated x gives a warning", where_selects_rows},
	CU_TEST_INFO_NULL,
};
