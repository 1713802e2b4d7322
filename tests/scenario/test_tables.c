/*
 * Writes known tables in random forms, as latency samples, rates and histories. A form that states
 * everything must give the known values without a warning. Any other form must give them, or a
 * warning, or an error.
 */
#include <math.h>
#include <stdint.h>

#include "sim/scenario/scenario.h"
#include "sim/tables/latencies.h"
#include "sim/tables/log.h"
#include "sim/tables/matrix.h"
#include "sim/tables/rates.h"
#include "tests/cli/shell.h"
#include "tests/tests.h"

#define COUNT(list) (sizeof(list) / sizeof((list)[0]))
#define PICK(list)  (list)[below(COUNT(list))]

enum { ROWS = 4, COLUMNS_MAX = 8, CELL_SIZE = 80 };

static uint64_t state;

static unsigned below(size_t bound)
{
	state = state * UINT64_C(6364136223846793005) + UINT64_C(1442695040888963407);
	return (unsigned)((state >> 33) % bound);
}

/* ---- Forms ----------------------------------------------------------------------------------- */

struct form {
	const char *delimiter, *decimal, *thousands;
	const char *format; /* Of a number. */
	bool is_clear;
	bool is_history; /* Only that may have a micro sign in Windows-1252. */
	unsigned width;
	char cells[COLUMNS_MAX][1 + ROWS][CELL_SIZE];
};

struct unit {
	const char *name;
	double size;
	bool is_unclear;
};

static const struct unit time_units[] = {
	{"ns", 1, false},        {"nanoseconds", 1, false},    {"us", 1e3, false},
	{"\u00b5s", 1e3, false}, {"\u03bcs", 1e3, false},      {"\xB5s", 1e3, false},
	{"usecs", 1e3, false},   {"microSeconds", 1e3, false}, {"ms", 1e6, false},
	{"MS", 1e6, false},      {"msecs", 1e6, false},        {"millis", 1e6, false},
	{"s", 1e9, false},       {"Seconds", 1e9, false},      {"sec", 1e9, false},
	{"?s", 1e3, true},       {"ticks", 1e7, true},         {"cs", 1e7, true},
	{"10ms", 1e7, true},     {"100 us", 1e5, true},        {"\u043c\u0441", 1e6, true},
};

static struct form begin_form(void)
{
	static const char *const delimiters[] = {",", ",", ", ", ";", "\t", "|"};
	static const char *const marks[][2] = {{".", ""},  {".", ""},  {".", ""},       {",", ""},
					       {".", ","}, {",", "."}, {",", "\u202f"}, {".", "'"}};
	static const char *const formats[] = {"%.12g", "%.12g", "%.6f", "%.18e"};
	const char *const *mark = PICK(marks);
	struct form form = {
		.delimiter = PICK(delimiters), .decimal = mark[0], .thousands = mark[1]};

	form.format = PICK(formats);
	form.is_clear = true;
	return form;
}

static void write_number(struct form *form, double value, const char *suffix, char *cell)
{
	char plain[CELL_SIZE];
	size_t size = 0;

	snprintf(plain, sizeof(plain), form->format, value);
	const size_t whole = strspn(plain, "0123456789");

	for (size_t i = 0; plain[i]; i++) {
		const char *mark = i && i < whole && (whole - i) % 3 == 0 ? form->thousands : "";

		size += (size_t)(plain[i] == '.' ? snprintf(cell + size, CELL_SIZE - size, "%s",
							    form->decimal)
						 : snprintf(cell + size, CELL_SIZE - size, "%s%c",
							    mark, plain[i]));
	}
	if (size >= 5 && size <= 7 && *cell != '0' && strchr(".,", cell[size - 4]))
		form->is_clear = false; /* 1,250 */
	snprintf(cell + size, CELL_SIZE - size, "%s", suffix);
}

/* The unit is in the heading, or else in each cell. */
static void add_times(struct form *form, const char *name, const double times[ROWS])
{
	static const char *const headings[] = {"%s_%s", "%s (%s)", "%s [%s]", "%s in %s",
					       "%s/%s", "%s",      "%s"};
	const struct unit *unit = &PICK(time_units);
	const char *heading = PICK(headings);
	char suffix[CELL_SIZE] = "";

	if (!strcmp(heading, "%s") && *unit->name != '1')
		snprintf(suffix, sizeof(suffix), "%s%s", below(2) ? " " : "", unit->name);
	snprintf(form->cells[form->width][0], CELL_SIZE,
		 *suffix || heading[2] ? heading : *headings, name, unit->name);
	for (unsigned row = 0; row < ROWS; row++)
		write_number(form, times[row] / unit->size, suffix,
			     form->cells[form->width][1 + row]);
	form->is_clear &= !unit->is_unclear && (form->is_history || *unit->name != '\xB5');
	if (strstr(form->cells[form->width][0], "fsync/") && unit->size == 1e9)
		form->is_clear = false; /* It may be a rate. */
	form->width++;
}

static void add_column(struct form *form, const char *const cells[1 + ROWS])
{
	for (unsigned row = 0; row <= ROWS; row++)
		snprintf(form->cells[form->width][row], CELL_SIZE, "%s", cells[row]);
	form->width++;
}

static void write_form(const struct form *form, const char *path)
{
	static const char *const titles[] = {"",
					     "",
					     "",
					     "Measured on Monday\n",
					     "# a comment, with a comma\n\n",
					     "\xEF\xBB\xBF",
					     "sep=;\n"};
	const char *end = below(3) ? "\n" : "\r\n";
	const unsigned first = below(form->width), quoting = below(4);
	FILE *out = fopen(path, "w");

	CU_ASSERT_FATAL(out != NULL);
	fputs(!quoting && !below(2) ? "# " : PICK(titles), out);
	for (unsigned row = 0; row <= ROWS; row++) {
		for (unsigned i = 0; i < form->width; i++) {
			const char *cell = form->cells[(first + i) % form->width][row];
			const char *quote = quoting == 1 || strchr(cell, *form->delimiter) ? "\""
											   : "";

			fprintf(out, "%s%s%s%s", i ? form->delimiter : "", quote, cell, quote);
		}
		fprintf(out, "%s%s%s", end, below(9) ? "" : end, !below(9) ? "# a gap\n" : "");
	}
	fclose(out);
}

/* ---- The oracle ------------------------------------------------------------------------------ */

struct totals {
	unsigned clear, warned, refused;
};

/* Returns the log's new messages. */
static const char *take_log(bool verbose)
{
	static char text[4000];
	FILE *out = fmemopen(text, sizeof(text), "w");

	*text = '\0';
	table_log_print(out, verbose);
	fclose(out);
	return text;
}

static void check_outcome(const struct form *form, const char *path, bool is_right,
			  const char *warning, const char *error, struct totals *totals)
{
	bool passes = form->is_clear ? is_right && !*warning : is_right || *warning || error;

	totals->clear += form->is_clear;
	totals->warned += *warning != '\0';
	totals->refused += error != NULL;
	CU_ASSERT(passes);
	if (!passes)
		printf("%s form:\n%s%s%s\n", form->is_clear ? "a clear" : "an unclear",
		       shell_text(strrchr(path, '/') + 1), warning, error ? error : "");
}

static void for_many_forms(void (*try_form)(const char *path, struct totals *), unsigned count)
{
	struct totals totals = {0};

	count *= by_level(1, 1, 8);
	shell_begin();
	table_log_defer();
	EQUAL(shell("printf %s \"$T\""), 0);
	char *folder = strdup(shell_out());

	state = 1;
	for (unsigned i = 0; i < count; i++) {
		char path[400];

		snprintf(path, sizeof(path), "%s/%u.csv", folder, i);
		try_form(path, &totals);
	}
	CU_ASSERT(totals.clear > count / 4 && totals.warned && totals.refused);
	free(folder);
	shell_end();
}

static void try_samples(const char *path, struct totals *totals)
{
	static const double known[ROWS] = {980e3, 1250e3, 12400e3, 2e6};
	static const char *const names[] = {"rtt", "Latency", "response time", "fsync",
					    "min_delay"};
	static const char *const others[][1 + ROWS] = {
		{"seq", "1", "2", "3", "4"},
		{"", "0", "1", "2", "3"},
		{"time_s", "0", "1", "2", "3"},
		{"timestamp (ms)", "1700000000000", "1700000001000", "1700000002000",
		 "1700000003000"},
		{"Date", "2024-05-01 12:00:00", "2024-05-01 12:00:01", "2024-05-01 12:00:02",
		 "2024-05-01 12:00:03"},
		{"req/s", "500", "510", "490", "505"},
		{"MB/sec", "5", "4", "6", "5"},
		{"timeout_ms", "100", "100", "100", "100"},
		{"us_east", "1", "0", "1", "1"},
		{"host", "10.0.0.1", "10.0.0.2", "db 1", "db,2"},
	};
	static struct table_latencies read;
	struct form form = begin_form();
	const unsigned other = below(COUNT(others));

	add_times(&form, PICK(names), known);
	for (unsigned i = 1 + below(3); i--;)
		add_column(&form, others[(other + 3 * i) % COUNT(others)]);
	for (unsigned i = 1; i < form.width; i++) /* Either column may be the one that is meant. */
		if (!strncmp(form.cells[0][0], "fsync", 5) &&
		    !strcmp(form.cells[i][0], "timeout_ms"))
			form.is_clear = false;
	write_form(&form, path);
	read = (struct table_latencies){.scale = 1};
	bool valid = table_read_latencies(path, &read), is_right = valid && read.count == ROWS;

	for (unsigned row = 0; is_right && row < ROWS; row++)
		is_right = read.values[row] == (int64_t)known[row];
	check_outcome(&form, path, is_right, take_log(false), valid ? NULL : read.table.error,
		      totals);
	free(read.values);
}

static void try_rates(const char *path, struct totals *totals)
{
	static const double times[ROWS] = {0, 5e8, 125e7, 6e10},
			    rates[ROWS] = {500, 1250, 12500, 40};
	static const char *const names[] = {"time", "Time", "elapsed", "t"};
	/* The size is in operations per second. The first four can be in cells. */
	static const struct unit units[] = {
		{" req/s", 1, false},
		{"/min", 1 / 60., false},
		{"K ops/s", 1e3, false},
		{" rps", 1, false},
		{"rate", 1, false},
		{"QPS", 1, false},
		{"Requests/sec", 1, false},
		{"requestsPerMinute", 1 / 60., false},
		{"rate [1/h]", 1 / 3600., false},
		{"hourly_rate", 1 / 3600., false},
		{"kreq/s", 1e3, false},
		{"throughput (Mops/s)", 1e6, false},
		{"KIOPS", 1e3, false},
		{"rate (kHz)", 1e3, false},
		{"requests per 10 s", 0.1, false},
		{"ops/ms", 1e3, false},
		{"req/s (thousands)", 1e3, false},
		{"rate_weekly", 1 / 604800., true},
		{"rate_min", 1 / 60., true},
		{"requests", 0.1, true},
		{"req/s x100", 100, true},
		{"mreq/s", 1e6, true},
		{"rate_lakh", 1e5, true},
		{"Anfragen pro Minute", 1 / 60., true},
		{"rate (Tsd.)", 1e3, true},
	};
	static const char *const others[][1 + ROWS] = {
		{"", "0", "1", "2", "3"},           {"id", "7", "8", "9", "10"},
		{"error_rate", "0", "1", "0", "2"}, {"Failures/s", "0", "1", "0", "2"},
		{"latency_ms", "3", "4", "5", "6"}, {"User Count", "1", "5", "9", "9"},
	};
	static struct table_rates read;
	struct form form = begin_form();
	const struct unit *unit = &PICK(units);
	const bool in_cells = unit < units + 4;

	add_times(&form, PICK(names), times);
	snprintf(form.cells[1][0], CELL_SIZE, "%s", in_cells ? "rate" : unit->name);
	for (unsigned row = 0; row < ROWS; row++)
		write_number(&form, rates[row] / unit->size, in_cells ? unit->name : "",
			     form.cells[1][1 + row]);
	form.width++;
	form.is_clear &= !unit->is_unclear;
	if (below(2))
		add_column(&form, PICK(others));
	write_form(&form, path);
	read = (struct table_rates){.count_max = ROWS,
				    .at_max = INT64_MAX / 2,
				    .interval_min = 1,
				    .interval_max = INT64_MAX / 2};
	bool valid = table_read_rates(path, &read), is_right = valid && read.count == ROWS;

	for (unsigned row = 0; is_right && row < ROWS; row++)
		is_right = read.points[row].at == (int64_t)times[row] &&
			   fabs(1e9 / (double)read.points[row].interval / rates[row] - 1) < 1e-3;
	check_outcome(&form, path, is_right, take_log(false), valid ? NULL : read.table.error,
		      totals);
	free(read.points);
}

/* The read overlaps the second write unless it is `stale`, so each time affects the verdict. */
static void try_history(const char *path, struct totals *totals)
{
	static const char *const columns[][1 + ROWS] = {{"op", "write", "write", "read", "read"},
							{"value", "1", "2", "1", "2"},
							{"client", "a", "b", "c", "d"}};
	const bool stale = below(2);
	const double calls[ROWS] = {2e5, 98e4, stale ? 126e4 : 125e4, 124e5},
		     returns[ROWS] = {9e5, 125e4, 2e6, 2e9};
	struct form form = begin_form();
	char line[500];

	form.is_history = true;
	add_times(&form, "start", calls);
	add_times(&form, "end", returns);
	for (size_t i = 0; i < COUNT(columns); i++)
		add_column(&form, columns[i]);
	write_form(&form, path);
	snprintf(line, sizeof(line), "$ORDEAL check --json '%s'", path);
	const int status = shell(line);
	const char *warning = status != 2 && !strstr(shell_out(), "\"warnings\":[]") ? shell_out()
										     : "";

	check_outcome(&form, path, status == stale, warning, status == 2 ? shell_err() : NULL,
		      totals);
}

static void histories_are_never_misread_silently(void)
{
	for_many_forms(try_history, 150);
}

static void samples_are_never_misread_silently(void)
{
	for_many_forms(try_samples, 1500);
}

static void rates_are_never_misread_silently(void)
{
	for_many_forms(try_rates, 1500);
}

/* ---- Examples -------------------------------------------------------------------------------- */

struct example {
	const char *options;       /* Of samples(); NULL for a file of rates. */
	const char *file, *values; /* `values` is NULL for an error. */
	const char *message;       /* Part of the output of lint. It has no other warning. */
};

static void check_examples(const struct example *examples, size_t count)
{
	shell_begin();
	shell_file("s.yaml",
		   "scenario: 1\nname: s\ncluster: {protocol: single, nodes: 1, app: kv}\n"
		   "workload: {arrival: poisson, rate: 9/s}\nrun: {duration: 1ms}\nplots: []\n");
	for (const struct example *example = examples; example < examples + count; example++) {
		char set[200] = "--set workload.rate=f.csv", line[400];

		if (example->options)
			snprintf(set, sizeof(set), "--set 'disk.sync=samples(f.csv%s)'",
				 example->options);
		shell_file("f.csv", example->file);
		snprintf(line, sizeof(line),
			 "$ORDEAL lint s.yaml --verbose %s >log 2>&1; s=$?; tr -s '\\n ' ' ' <log; "
			 "exit $s",
			 set);
		EQUAL(shell(line), example->values ? 0 : 2);
		CONTAINS(shell_out(), example->message);
		EQUAL(strstr(shell_out(), ": warning: reading") != NULL,
		      strstr(example->message, "warning") != NULL);
		if (!example->values)
			continue;
		snprintf(line, sizeof(line),
			 "rm -rf out; $ORDEAL run s.yaml --jobs 1 %s >log; tr -s '\\n ' ' ' "
			 "<out/latest/scenario.yaml",
			 set);
		shell(line);
		CONTAINS(shell_out(), example->values);
		EQUAL(strstr(shell_err(), ": warning: reading") != NULL,
		      strstr(example->message, "warning") != NULL);
	}
	shell_end();
}

static void samples_as_tools_write_them(void)
{
	static const char
		tabs[] = "seq\trtt_us\n1\t980\n2\t1,250\n",
		jmeter[] = "timeStamp,elapsed,Latency\n1700000000000,25,20\n1700000000100,35,30\n";
	static const struct example examples[] = {
		{"", "seq,RTT (\u00b5s)\n1,980\n2,NA\n", "sync: 980us",
		 "f.csv: samples from column \"RTT (\u00b5s)\", in us: 1 read, 1 missing"},
		{"", "time_s,rtt\n0,20ms\n1,21ms\n", "p0=20ms, p100=21ms",
		 "\"rtt\", in the units of its cells"},
		{"", "latency,req/s\n20ms,500\n21ms,510\n", "p0=20ms, p100=21ms", "\"latency\""},
		{"", "time_s,rtt\n0,20\n1,21\n", NULL,
		 "f.csv:2: \"20\" in column \"rtt\" has no known unit"},
		{"", tabs, NULL, "f.csv:3: \"1,250\" in column 2 is ambiguous"},
		{", decimal=point", tabs, "p100=1250us", "in us"},
		{"", "seq;rtt_us\n1;980\n2;1.250\n", NULL, "f.csv:3: \"1.250\""},
		{"", "seq;rtt_us\n1;1.250\n2;1.000.000\n", "p0=1250us, p100=1s", "in us"},
		{"", "rtt_ms\n20.412\n21\n", "p0=20412us", "in ms"},
		{", decimal=comma", "rtt_ms\n20,4\n", "sync: 20400us", "in ms"},
		{", decimal=comma", "rtt_ms\n20.4\n", NULL, "contradicts decimal=comma"},
		{"", "20,4ms\n", NULL, "decimal=comma"},
		{", decimal=comma", "20,4ms\n", "sync: 20400us", "column 1"},
		{"", "a_ms,b_usec\n7,2\n", NULL, "column=NAME"},
		{"", "percentile,latency_ms\n50,2\n99,9\n", "p0=2ms",
		 "warning: reading each row as one sample"},
		{"", jmeter, NULL, "the option unit=ms"},
		{", column=elapsed, unit=ms", jmeter, "p0=25ms, p100=35ms", "\"elapsed\", in ms"},
		{", column=2, unit=ns", "12, 98000, 0, 4096\n13, 99000, 0, 4096\n",
		 "p0=98us, p100=99us", "column 2"},
		{"", ",rtt\n0,0 days 00:00:00.020400\n", "sync: 20400us", "\"rtt\""},
		{", scale=0.1%", "repair_s\n5400\n", "sync: 5.39999", "\"repair_s\""},
		{", scale=90%", "repair_s\n5400\n", NULL, "out of range"},
		{", unit=weeks", "1\n", NULL, "invalid arguments"},
		{"", "seq,rtt (centi-seconds)\n1,2\n", NULL, "has no known unit"},
	};

	check_examples(examples, COUNT(examples));
}

static void rates_as_tools_write_them(void)
{
	static const struct example examples[] = {
		{NULL, "time_s (us),rps\n0,5\n", NULL, "f.csv:1: "},
		{NULL, "# time_s (us),rps\n0,5\n", NULL, "f.csv:1: "},
		{NULL, "time,rate,note\nt_ms,rps,ramp\n0,5,false\n", NULL, "f.csv:1: "},
		{NULL, "time;rate\n0;1,250\n", NULL, "f.csv:2: "},
		{NULL, "time_s,rate\n0,\"12,5\"\n1.250,20\n", NULL, "f.csv:3: "},
		{NULL, "# time_ms,rate\n0,5\n100,10\n", "at: 100ms",
		 "f.csv: times from column \"time_ms\", in ms"},
		{NULL, "# time_ms rate\n0e0 5e0\n1e2 1e1\n", "at: 100ms, rate: 10/s",
		 "\"rate\", per s"},
		{NULL, "time_msecs,rate\n0,5\n100,10\n", "at: 100ms", "in ms"},
		{NULL, "time,kreq/s\n0,1.5\n", "rate: 1500/s", "in thousands per s"},
		{NULL, "time,hourly_rate\n0,3600\n", "rate: 1/s", "per h"},
		{NULL, "time,daily_load\n0,7\n", "rate: 7/s",
		 "warning: reading column \"daily_load\" per s"},
		{NULL, "time_weeks,rate\n0,5\n", NULL,
		 "f.csv:1: the time's heading has an unknown unit"},
		{NULL, "time,requests\n0,5\n60,7\n", "rate: 7/s",
		 "warning: reading column \"requests\" per s, but it may be a count"},
		{NULL, "# times in ms\n0,5\n100,7\n", "at: 100s",
		 "f.csv:1: warning: reading column 1 in s"},
		{NULL, "# Measured, roughly\n0,1/1.5s\n1,1M/m\n",
		 "rate: 40/m} - {at: 1s, rate: 1M/m", "column 1"},
		{NULL, "# load (one day), requests per second\n0,5\n9,7\n", "at: 9s",
		 "warning: reading column 1 in s"},
		{NULL, "0,5;1.400\n", "at: 500ms, rate: 1400/s", "column 2"},
		{NULL,
		 "Timestamp,User "
		 "Count,Requests/s,Failures/s,50%\n1700000000,1,5,0,N/A\n1700000002,5,12,0,3\n",
		 "at: 2s, rate: 12/s", "counted from the first row"},
		{NULL,
		 "sep=,\n\"Time\",\"api\"\n2024-05-01 12:00:00,9 req/s\n2024-05-01 12:00:15,1.2K "
		 "req/s\n",
		 "at: 15s, rate: 1200/s", "\"api\""},
		{NULL, "time,rate(http_requests_total[5m])\n0,5\n", "rate: 5/s", "per s"},
		{NULL, "time,rate,ramp\nticks,frobs/s,\n0,2,\n", NULL, "unknown unit"},
		{NULL, "time,rate,ramp\ns since start,req/s,\n0,2,\n", NULL, "f.csv:2:"},
		{NULL, "time_ms,rate\nNA,NA\n100,2\n", NULL,
		 "f.csv:2: \"NA\" in column 1 is not a time"},
	};

	check_examples(examples, COUNT(examples));
}

/* ---- Headings with remarks ------------------------------------------------------------------- */

/* Returns the path of a new file. The log prints a message only once, so each has its own name. */
static const char *new_file(const char *text)
{
	static char path[40];
	static unsigned count;

	snprintf(path, sizeof(path), "/tmp/ordeal-table-%u-XXXXXX", count++);
	FILE *out = fdopen(mkstemp(path), "w");

	CU_ASSERT_FATAL(out != NULL);
	fputs(text, out);
	fclose(out);
	table_log_defer();
	return path;
}

/* `warning` is a part of the expected one, or "" for none, or NULL if there may be one. */
static void check_reading(const char *text, bool is_right, const char *warning)
{
	char log[2000];
	size_t size = 0;

	for (const char *at = take_log(false); *at && size + 1 < sizeof(log); at++)
		if (*at != ' ' || (size && log[size - 1] != ' ')) /* Undoes the wrapping. */
			log[size++] = (char)(*at == '\n' ? ' ' : *at);
	log[size] = '\0';
	if (is_right && (!warning || (*warning ? strstr(log, warning) != NULL : !*log)))
		return;
	printf("\n%s%s", text, log);
	CU_FAIL("wrong values or a wrong warning");
}

/* `sum` is that of the samples in nanoseconds, or 0 for an error. */
static void expect_samples(const char *text, double sum, const char *warning)
{
	static struct table_latencies read;
	const char *path = new_file(text);
	int64_t found = 0;

	read = (struct table_latencies){.scale = 1};
	if (table_read_latencies(path, &read))
		for (size_t i = 0; i < read.count; i++)
			found += read.values[i];
	check_reading(text, found == (int64_t)sum, warning);
	free(read.values);
	remove(path);
}

/* Under the header, the last row is a ramp to the rate 1 at the time 1. */
static void expect_rates(const char *header, double at, double interval, const char *warning)
{
	static struct table_rates read;
	char text[200];

	snprintf(text, sizeof(text), "%s\n0,5,false\n1,1,true\n", header);
	const char *path = new_file(text);

	read = (struct table_rates){.count_max = 2, .at_max = INT64_MAX, .interval_max = INT64_MAX};
	check_reading(text,
		      table_read_rates(path, &read) && read.count == 2 &&
			      read.points[1].at == (int64_t)at &&
			      read.points[1].interval == (int64_t)interval && read.points[1].ramp,
		      warning);
	free(read.points);
	remove(path);
}

static void a_remark_never_changes_a_stated_unit(void)
{
	static const char *const remarks[] = {"us-east-1 to eu-west-1",
					      "US",
					      "US East",
					      "EU to US",
					      "us_west",
					      "1 s interval",
					      "every 5 ms",
					      "10 s buckets",
					      "1s steps",
					      "5-minute mean",
					      "24 h",
					      "day 2",
					      "second run",
					      "t3.micro",
					      "MS SQL",
					      "ns precision",
					      "k=3",
					      "k = 3",
					      "k: 3",
					      "s=2",
					      "top k",
					      "k-means",
					      "2 million keys"};
	static const char *const forms[] = {"%1$s_%2$s (%3$s)%4$s", "%1$s [%2$s] (%3$s)%4$s",
					    "%1$s in %2$s [%3$s]%4$s", "%1$s (%3$s) in %2$s%4$s"};
	static const struct unit units[] = {{"ns", 1, false},     {"us", 1e3, false},
					    {"ms", 1e6, false},   {"s", 1e9, false},
					    {"min", 6e10, false}, {"h", 36e11, false}};
	char text[150];

	for (size_t i = 0; i < COUNT(remarks) * COUNT(forms) * COUNT(units); i++) {
		const char *remark = remarks[i / COUNT(units) / COUNT(forms)];
		const size_t form = i / COUNT(units) % COUNT(forms);
		const struct unit *unit = &units[i % COUNT(units)];

		snprintf(text, sizeof(text), forms[form], "fsync", unit->name, remark, "\n1\n");
		if (unit->size <= 1e9)
			expect_samples(text, unit->size, NULL);
		snprintf(text, sizeof(text), forms[form], "time", unit->name, remark, ",rps,ramp");
		if (form < 3 || *remark != '1') /* A factor before the unit is refused. */
			expect_rates(text, unit->size, 1e9, NULL);
		snprintf(text, sizeof(text), "time,ops/%s (%s),ramp", unit->name, remark);
		if (!form && unit->size > 1)
			expect_rates(text, 1e9, unit->size, NULL);
	}
}

static void only_a_doubtful_unit_gives_a_warning(void)
{
	expect_samples("RTT (us-east-1 to eu-west-1) in ms\n1\n", 1e6, "");
	expect_samples("rtt_ms (1 s interval)\n1\n", 1e6, "");
	expect_samples("RTT US (ms)\n1\n", 1e6, "");
	expect_samples("rtt_min (us)\n1\n", 1e3, "");
	expect_samples("RTT_US\n1\n", 1e3, "");
	expect_samples("us_east_1_ms\n1\n", 1e6, "");
	expect_samples("latency_ns_lookup_us\n1\n", 1e3, "");
	expect_samples("rtt_ns (ms)\n1\n", 0, "");
	expect_samples("rtt_ms_client (1 s interval)\n1\n", 1e6, "");
	expect_samples("RTT (MS SQL)\n1\n", 1e6, "in ms");
	expect_samples("RTT (US)\n1\n", 1e3, "in us");
	expect_samples("RTT (1 s interval)\n1\n", 1e9, "in s");
	expect_samples("RTT (us-east-1)\n1\n", 0, "");
	expect_samples("probe,avg_ms\n1,-1\n2,1\n", 1e6, "lost probe");
	expect_samples("host rtt\neast 1 ms\n", 1e6, "");
	expect_rates("time_s (US),ops/sec (k=3),ramp", 1e9, 1e9, "");
	expect_rates("time,rps (1000s run),ramp", 1e9, 1e9, "\"1000s\"");
	expect_rates("time,rps (over 1000s),ramp", 1e9, 1e9, "\"1000s\"");
	expect_rates("time,rps (in 1000s),ramp", 1e9, 1e6, "");
	expect_samples("rtt_ms\n1\n#DIV/0!\n#Note!\n", 1e6, "spreadsheet error");
	expect_samples("#N/A\n1ms\n", 1e6, "spreadsheet error");
	expect_samples("host,rtt_ms\n#N/A,2\na,1\n", 3e6, "");
	expect_rates("time,rps (k),ramp", 1e9, 1e6, "");
	expect_rates("time,rps (k=1000),ramp", 1e9, 1e6, "in thousands");
	expect_rates("time,rate (k logins/s),ramp", 1e9, 1e6, "\"k\"");
	expect_rates("time,rps (per minute),ramp", 1e9, 6e10, "\"rps\"");
}

static void a_row_of_units_completes_the_header(void)
{
	expect_rates("time,rate,ramp\ns,req/s,", 1e9, 1e9, "");
	expect_rates("time,rate,ramp\n\n[ms],[1/min],bool", 1e6, 6e10, "");
	expect_rates("Monday\ntime,rate,ramp\nmin,1/h,-", 6e10, 36e11, "");
	expect_rates("time,rate,ramp\n# ms,kreq/s", 1e6, 1e6, "");
	expect_rates("# time,rate,ramp\n# ms,rpm,", 1e6, 6e10, "");
	expect_rates("time,rate,ramp\n# day, cloudy", 1e9, 1e9, "");
	expect_rates("Request rate,,\nseconds,rps,ramp", 1e9, 1e9, "");
	expect_rates("time,rate,ramp\n,widgets/min,", 1e9, 6e10, "\"widgets\"");
	expect_samples("timeout,rtt\nms,us\n9,1\n9,2\n", 3e3, "");
}

/* stored.yaml embeds the table as a sweep of release 1.10.0 did. */
static void only_a_stored_matrix_may_be_ambiguous(void)
{
#define WITH_RTT(rtt)                                                                              \
	"scenario: 1\ncluster: {protocol: raft, nodes: 2, app: kv}\nworkload: {clients: 1}\n"      \
	"network: {regions: {a: [n1, c1], b: [n2]}, rtt: {within: 1ms, file: " rtt "}}\n"
	shell_begin();
	shell_file("rtt.csv", "rtt_ms;a;b\na;;1,250\n");
	shell_file("new.yaml", WITH_RTT("rtt.csv"));
	shell_file("stored.yaml",
		   "release: 1.10.0\n" WITH_RTT("\"rtt.csv\\nrtt_ms;a;b\\na;;1,250\\n\""));
	EQUAL(shell("$ORDEAL lint new.yaml"), 2);
	EQUAL(shell("$ORDEAL sweep new.yaml --vary disk.sync=1ms,2ms"), 2);
	CONTAINS(shell_err(), "rtt.csv:2: ");
	EQUAL(shell("$ORDEAL run stored.yaml --no-plots && grep 1250us out/latest/scenario.yaml"),
	      0);
	shell_end();
}

static void a_matrix_needs_a_clear_unit(void)
{
	static const struct {
		const char *text;
		int64_t us; /* Between the two regions, or 0 for an error. */
		const char *message;
	} cases[] = {
		{"rtt_ms,a,b-1\na,1,66\nb-1,67,1\n", 66500, ""},
		{"May\nFrom/To (µs);c;Ohio (US) b-1;A\nA;9;66,0;-\nOhio (US) b-1;9;;0\n", 66, ""},
		{",a (s),B 1 (s)\na\nB 1,0.5\n", 500000, ""},
		{",a,b1\na,0,2 ms\nb1,8ms,0\n", 5000, "latency in network.links"},
		{"one-way ms,a,b1\na,,2\n", 2000, "one-way"},
		{",a,b1\na,1,66\n", 0, "no known unit"},
		{"RTT (US),a,b1\na,1,66\n", 0, "no known unit"},
		{"rtt_ms,a,b1 (s)\na,1,66\n", 0, "no known unit"},
		{"rtt_ms,a,b1\na,1,66,5\n", 0, ":2: the row has 4 fields"},
		{"rtt_ms,a,b1\na,1,66\nA,1,9\n", 0, ":3: line 2 also"},
		{"rtt_ms,a,b\na,1,66\n", 0, "has rtt_ms, a, b"},
		{"region(s),a,b1\na,1,66\n", 0, "no known unit"},
		{",延迟（ms）,a,b1\n0,a,1,66\n", 66000, "no row names"},
		{"| Latency (ms) | A | B 1 |\n|---|:-:|---|\n| **A** | | 34 |\n| **B 1** | 36 | "
		 "|\n",
		 35000, ""},
		{"ms,a,b-1 (Ohio)\na,,7\nb-1 (Ohio),7,\n", 7000, ""},
		{"sending_region,receiving_region,milliseconds\nc,a,5\na,b1,66\nb1,a,67\n", 66500,
		 ""},
		{"May;;\nRTT (µs);Site 1;Site 2\n66,0;B 1;A\n", 66, ""},
		{",src,dst,timestamp_ms,min_ms,avg_ms,mdev_ms\n0,a,b1,9,1,2,3\n", 2000, ""},
		{"from,to,rtt\na,b1,1ms\na,b1,NA\na,b1,3ms\n", 2000, "the mean of the rows"},
		{"a,b1,4 ms\n", 4000, ""},
		{"a b1 4ms\na c 5ms\n", 4000, ""},
		{"a   c  5 ms\na  b1  4 us\n", 4, ""},
		{"Our sites\nfrom to RTT (ms)\na b1 4\n", 4000, ""},
		{"a b1 4\n", 0, "unit: ms"},
		{"from to tcp_ms icmp_ms\na b1 4 5\n", 0, "column: avg"},
		{"from,to,rtt_ms\na,b1,-1\na,b1,4\n", 4000, "lost probe"},
		{"rtt_ms,a,b1\na,1,-1.0\nb1,4,1\n", 4000, "lost probe"},
		{"from,to,rtt_ms\na,b1,-2\n", 0, "out of range"},
		{"from,to,one_way_ms\na,b1,4\n", 4000, "one-way"},
		{"from,to,rtt\na,b1,4\n", 0, "unit: ms"},
		{"from,to,tcp_ms,icmp_ms\na,b1,4,5\n", 0, "column: avg"},
		{"from,to,rtt_ms\na,b1,4,5\n", 0, ":2: the row has 4 fields"},
	};
	static const char *const names[] = {"a", "b-1"};
	static struct table_matrix read;

	for (size_t i = 0; i < COUNT(cases); i++) {
		const char *path = new_file(cases[i].text);

		read = (struct table_matrix){.names = names, .count = COUNT(names)};
		EQUAL(table_read_matrix(path, &read), cases[i].us != 0);
		if (cases[i].us)
			check_reading(cases[i].text, read.values[0][1] == cases[i].us * 1000,
				      cases[i].message);
		else
			CONTAINS(read.table.error, cases[i].message);
		remove(path);
	}
	shell_begin();
	shell_file("m.csv", cases[0].text);
	shell_file("s.yaml", "scenario: 1\nname: s\ncluster: {protocol: raft, nodes: 3, app: "
			     "kv}\nrun: {duration: 1s}\n"
			     "network: {rtt: m.csv, regions: {a: [n1, n2], b-1: [n3]}}\n");
	EQUAL(shell("mkdir x && cd x && $ORDEAL run ../s.yaml --no-plots"), 0);
	CONTAINS(shell_text("x/out/latest/scenario.yaml"), "b-1: 66500us");
	shell_file("m.tsv", "from\tto\tavg\tmax\nA\tB 1\t66\t70\n");
	EQUAL(shell("sed -i 's/m.csv/{file: m.tsv, unit: ms, within: 2ms, column: max}/' s.yaml && "
		    "$ORDEAL sweep s.yaml --vary disk.sync=1ms --dir x/s --no-plots && cd x && "
		    "$ORDEAL run s/scenario.yaml --set sweep=null --no-plots"),
	      0);
	CONTAINS(shell_text("x/out/latest/scenario.yaml"), "a: {a: 2ms, b-1: 70ms}");
	EQUAL(shell("$ORDEAL lint s.yaml --set 'network.rtt={file: m.csv, unit: us}'"), 2);
	CONTAINS(shell_err(), "says us");
	EQUAL(shell("$ORDEAL lint s.yaml --set network.rtt.within=soon"), 2);
	CONTAINS(shell_err(), "\"within\"");
	shell_end();
}

static void the_output_of_ping_gets_advice(void)
{
	static struct table_latencies read;
	const char *path = new_file("PING a (192.0.2.7) 56(84) bytes of data.\n"
				    "64 bytes from 192.0.2.7: icmp_seq=1 ttl=57 time=70.125 ms\n");

	CU_ASSERT_FALSE(table_read_latencies(path, &read));
	CONTAINS(read.table.error, "convert it with: grep");
	remove(path);
	expect_samples("70.125 ms\n2ms\n", 72125e3, "");
}

static void summary_rows_are_not_data(void)
{
	expect_samples("host,rtt_ms\na,1\nb,2\nTotal,3\nAverage:,1.5\n", 3e6, "\"Total\"");
	expect_samples("host,rtt_ms\nGrand Total,3\nmax-1,3\nEast Total,3\n", 3e6, "summary");
	expect_samples(",host,rtt_ms\n0,a,1\n1,Mean,1\n", 1e6, "\"Mean\"");
	expect_samples("phase,rtt_ms\ntotal,1\ntotal,2\n", 3e6, "");
	expect_samples("host,rtt_ms\nmax,3\nbob,\n", 3e6, "");
	expect_samples("rtt_ms\n1\n2\n4\n7\n", 14e6, "sum of the others");
	expect_rates("time,rate,ramp\nTotal,6,", 1e9, 1e9, "\"Total\"");
}

static void dates_have_their_common_forms(void)
{
	static const struct {
		const char *first, *second;
		int64_t ms; /* Between them, or 0 for an error. */
	} cases[] = {
		{"2024/05/21 12:00:00", "2024/05/21 12:00:01.5", 1500},
		{"2024-05-21", "2024-05-21 00:01 UTC", 60000},
		{"31.05.2024 23:59:59,75", "1.6.24", 250},
		{"5/12/2024 11:59 PM", "5/13/2024 12:00 AM", 60000},
		{"12/05/24 23:59", "13/05/24 00:00", 60000},
		{"01/02/2024 11:59:59 am", "01/02/2024 12:00:00 pm", 1000},
		{"21/May/2024:12:00:00 +0200", "May 21, 2024 @ 10:00:02.000", 2000},
		{"01/02/2024", "01/03/2024", 0},
		{"2024/02/28", "2024/02/30", 0},
	};
	static struct table_rates read;
	char text[200];

	for (size_t i = 0; i < COUNT(cases); i++) {
		snprintf(text, sizeof(text), "time,rps\n\"%s\",1\n\"%s\",2\n", cases[i].first,
			 cases[i].second);
		const char *path = new_file(text);

		read = (struct table_rates){
			.count_max = 2, .at_max = INT64_MAX, .interval_max = INT64_MAX};
		EQUAL(table_read_rates(path, &read) ? read.points[1].at : 0, cases[i].ms * 1000000);
		if (!cases[i].ms)
			CONTAINS(read.table.error, "2024-05-21 12:00:00");
		free(read.points);
		remove(path);
	}
}

static void delays_may_be_one_way_unnamed_or_numbered(void)
{
	static const char square[] = "0 5 66\n5 0 9\n66 9 0\n";
	/* A table, its options, and the error unless the regions are 66 ms apart. */
	static const char *const cases[][3] = {
		{"owd,a,b\na,0,30\nb,36,0\n", "one_way: true"},
		{"a,b\n0,66\n66,0\n", "one_way: false"},
		{square, "names: [b, c, a]"},
		{square, "names: {a: 1, b: 3}"},
		{"-,66\n66,-\n", "names: [a, b]"},
		{",0,1\n0,0,66\n1,66,0\n", "names: [a, b]"},
		{",0,1\n0,0,66\n1,66,0\n", "names: {a: 0, b: 1}"},
		{"0,1,2\n0,5,66\n5,0,9\n66,9,0\n", "names: {a: 0, b: 2}"},
		{"1 2 5\n1 3 66\n2 3 9\n", "names: {a: 1, b: 3}"},
		{"region_from,region_to,latency_ms\n1,2,66\n", "names: {a: 1, b: 2}"},
		{"rtt,here,there\n2,1,3\n66,1,2\n", "names: {a: 1, b: 2}"},
		{"run,Src DC,Dst DC,min,avg\n1,2,3,1,2\n2,1,2,1,66\n", "names: {a: 1, b: 2}"},
		{"from,to,zones,rtt\n1,2,2,66\n", "names: {a: 1, b: 2}"},
		{"from,to,rtt\n1.0,2.0,5\n10.0,2.0,66\n", "names: {a: 10, b: 2}"},
		{"node1,node2,rtt\n0,1,66\n", "names: {a: 0, b: 1}"},
		{",a,Ohio\na,0,66\nOhio,66,0\n", "names: {b: Ohio}"},
		{"x,a,b\n(a),0,66\n(b),66,0\n(c),3,3\n", ""},
		{"id,x,b,a\n1,a,66,0\n2,b,0,66\n3,c,4,4\n4,d,5,5\n", ""},
		{"66,a,b\n1,a,a\n1,b,b\n", ""},
		{"0ms,66ms\n66ms,NA\n", "names: {a: 1, b: 2}"},
		{"0,66,\n66,0,\n", "names: [a, b]"},
		{"0,66,7\n66,0,8\n", "names: [a, b]", "3 columns"},
		{square, "", "has no names"},
		{square, "names: [a, b]", "lists 2"},
		{square, "names: [a, b, a]", "2 times"},
		{square, "names: {a: 0, b: 1}", "from 1 to 3"},
		{",b,a\nb,0,66\na,66,0\n", "names: [a, b]", "its own names"},
	};
	char text[600];

	for (size_t i = 0; i < COUNT(cases); i++) {
		const char *path = new_file(cases[i][0]);
		struct complaints complaints = {0};

		snprintf(text, sizeof(text),
			 "scenario: 1\nname: s\ncluster: {protocol: raft, nodes: 3, app: kv}\n"
			 "run: {duration: 1s}\nnetwork:\n  regions: {a: [n1], b: [n2]}\n"
			 "  rtt: {file: %s, unit: ms, %s}\n",
			 path, cases[i][1]);
		struct scenario *scenario = scenario_parse("s", text, strlen(text), &complaints);

		if (cases[i][2])
			CONTAINS(complaints.list[0].text, cases[i][2]);
		else
			check_reading(cases[i][0],
				      scenario && scenario->regions.rtt[0][1] == 66000000, "");
		scenario_free(scenario);
		remove(path);
	}
}

CU_TestInfo tables_tests[] = {
	{"generated tables of samples are never misread silently",
	 samples_are_never_misread_silently},
	{"generated tables of rates are never misread silently", rates_are_never_misread_silently},
	{"generated histories are never misread silently", histories_are_never_misread_silently},
	{"samples are read as tools write them", samples_as_tools_write_them},
	{"rates are read as tools write them", rates_as_tools_write_them},
	{"a remark never changes a stated unit", a_remark_never_changes_a_stated_unit},
	{"only a doubtful unit gives a warning", only_a_doubtful_unit_gives_a_warning},
	{"a row of units completes the header", a_row_of_units_completes_the_header},
	{"the output of ping gets advice", the_output_of_ping_gets_advice},
	{"a matrix needs a clear unit", a_matrix_needs_a_clear_unit},
	{"summary rows are not data", summary_rows_are_not_data},
	{"dates have their common forms", dates_have_their_common_forms},
	{"delays may be one-way, unnamed or numbered", delays_may_be_one_way_unnamed_or_numbered},
	{"only a stored matrix may be ambiguous", only_a_stored_matrix_may_be_ambiguous},
	CU_TEST_INFO_NULL,
};
