/* Every metric that a release has stored can be plotted, under a name with its definition. */
#include "sim/base/text_buffer.h"
#include "sim/results/sweep/sweep_summary.h"
#include "tests/cli/shell.h"
#include "tests/compat/frozen.h"
#include "tests/tests.h"

#define EVERY_METRIC "/usr/bin/python3 -B $HERE/tests/compat/every_metric.py "

/* Runs a check of every_metric.py on each table of the release $R. */
static void check_tables(const char *check)
{
	expect_exit(0, "cd $R && { ! test -f comparison.tar.gz || tar -xzf comparison.tar.gz; }");
	expect_exit(0, "! test -d $R/subsets || { gzip -d $R/subsets/sweep.db.gz && PATH= $ORDEAL "
		       "merge $R/subsets/sweep.db --dir $R/merged; }");
	expect_exit(0,
		    "tables=$(find $R -name sweep.csv -o -name runs.csv) && test -n \"$tables\" && "
		    "for table in $tables; do " EVERY_METRIC
		    "%s $ORDEAL $(dirname $table) || exit; done",
		    check);
}

static void check_plotted_values(void)
{
	check_tables("values");
}

static void columns_can_be_plotted(void)
{
	frozen_for_each("results", check_plotted_values);
}

/* every_metric.py has replaced the former values in a folder's table with two markers. The JSON
 * has only current names, so it must have neither. */
static void check_json(const char *folder)
{
	char *path = text_printf("%s/%s", getenv("T"), folder);
	json_t *points = sweep_summary_points(path);
	char *text = json_dumps(points, JSON_REAL_PRECISION(9));

	CONTAINS(text, "\"availability\"");
	CU_ASSERT_PTR_NULL(strstr(text, "123456789"));
	CU_ASSERT_PTR_NULL(strstr(text, "0.654321"));
	free(text);
	json_decref(points);
	free(path);
}

static void check_definitions(void)
{
	check_tables("definitions");
	check_json("compared");
}

static void former_definitions_have_former_names(void)
{
	frozen_for_each("results", check_definitions);
}

static void names_of_1_10_work(void)
{
	frozen_begin(LATEST "/results/sweep");
	expect_exit(0, "$ORDEAL sweep sweep/scenario.yaml --dir new --no-plots --jobs 1 --plot "
		       "'throughput vs time'");
	expect_exit(0, EVERY_METRIC "names $ORDEAL new sweep");
	expect_exit(0, "tar -xzf " SAMPLES "/" LATEST "/comparison.tar.gz");
	expect_exit(0, EVERY_METRIC "names $ORDEAL comparison comparison");
	expect_exit(0, EVERY_METRIC "names $ORDEAL sweep sweep");
	shell_end();
}

static void check_points(void)
{
	expect_exit(0,
		    "tar -xzf $R/comparison.tar.gz && " EVERY_METRIC "points $ORDEAL comparison");
}

static void stored_plots_keep_their_points(void)
{
	frozen_for_each("comparison.tar.gz", check_points);
}

CU_TestInfo stored_metrics_tests[] = {
	{"each stored column can be plotted, with its cells", columns_can_be_plotted},
	{"a former definition never has a current name", former_definitions_have_former_names},
	{"the names of 1.10.0 work in old and new sweeps", names_of_1_10_work},
	{"stored plots keep their points", stored_plots_keep_their_points},
	CU_TEST_INFO_NULL,
};
