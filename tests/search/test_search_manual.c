/* Runs the commands in the manual's pages on fuzzing, output files and the zoo. */
#include "tests/tests.h"

#include "tests/cli/shell.h"
#include "tests/plugin/page.h"

static void output_files_page(void)
{
	follow_page("sim/docs/reference/output-files.md", 0, 1, 2);
	shell_end();
}

/* Also runs one shard of each Slurm script, with fewer runs and without Slurm. */
static void fuzzing_page(void)
{
	follow_page("sim/docs/fuzzing.md", 4, 4, 17);
	EQUAL(shell("sed 's/--runs [0-9]*/--runs 16/' fuzz.sbatch > job.sh && PATH=$T/build:$PATH "
		    "SLURM_ARRAY_TASK_ID=3 SLURM_CPUS_PER_TASK=1 sh job.sh"),
	      0);
	EQUAL(shell("$ORDEAL merge 3.db"), 3);
	CONTAINS(shell_out(), "\nINCONCLUSIVE: the search is incomplete; no findings in 2 runs\n");
	CONTAINS(shell_out(), "shard 2/8 has done 0 of 2 runs\nshard 4/8 ");
	shell_file("study.yaml", "{scenario: 1, name: study, run: {duration: 100ms},\n"
				 "cluster: {protocol: abd, nodes: 3, app: register},\n"
				 "sweep: {seeds: 1..8, vary: {cluster.nodes: [3, 5]}}}\n");
	EQUAL(shell("PATH=$T/build:$PATH SLURM_ARRAY_TASK_ID=3 SLURM_CPUS_PER_TASK=1 "
		    "sh sweep.sbatch"),
	      0);
	EQUAL(shell("$ORDEAL merge study/shard-*-of-8.db"), 3);
	CONTAINS(shell_out(), "\nINCONCLUSIVE: 2 of 16 runs (2 points, 8 seeds): 2 passed\n");
	shell_end();
}

static void zoo_page(void)
{
	follow_page("sim/docs/benchmarks.md", 0, 1, 2);
	shell_end();
}

CU_TestInfo search_manual_tests[] = {
	{"fuzzing.md shows what the commands print", fuzzing_page},
	{"output-files.md shows what the commands print", output_files_page},
	{"benchmarks.md shows what the commands print", zoo_page},
	CU_TEST_INFO_NULL,
};
