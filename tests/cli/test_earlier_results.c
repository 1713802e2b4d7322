/* A command keeps the results of other experiments, edits, and its own input. */
#include <stdio.h>

#include "tests/cli/shell.h"
#include "tests/samples.h"
#include "tests/tests.h"

#define QUICK   " --no-plots --jobs 1 "
#define COMPARE "$ORDEAL compare raft paxos --duration 400ms --jobs 1 --plot-formats svg --dir p "

static void begin_with_two_files(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL show raft --duration 400ms --loss 5% --seeds 1..5 >a.yaml && "
		    "$ORDEAL show raft --duration 400ms --seeds 1..2 >b.yaml"),
	      0);
}

static void random_sequences_lose_nothing(void)
{
	char line[200];

	for (unsigned i = 0; i < samples_count(1, 3, 60); i++) {
		shell_begin();
		snprintf(line, sizeof(line),
			 "python3 $HERE/tests/cli/result_sequences.py $ORDEAL %u %d",
			 samples_seed(i), (int)by_level(12, 40, 60));
		const int status = shell(line);

		if (status)
			printf("\n%s%s", shell_out(), shell_err());
		EQUAL(status, 0);
		shell_end();
	}
}

/* A passing run after the first has only a row, so it does not replace a folder. */
static void more_seeds_keep_the_folder_of_one(void)
{
	begin_with_two_files();
	for (unsigned i = 0; i < 2; i++) {
		EQUAL(shell("rm -rf first && $ORDEAL run a.yaml --seed 2" QUICK
			    "&& cp -r out/raft/seed-2 first && $ORDEAL run a.yaml" QUICK),
		      0);
		EQUAL(shell("diff -r first out/raft/seed-2-before && cd out && echo */seed-*"), 0);
		CU_ASSERT_STRING_EQUAL(shell_out(), "raft/seed-1 raft/seed-2-before\n");
	}
	shell_end();
}

static void another_file_keeps_a_usable_result(void)
{
	begin_with_two_files();
	EQUAL(shell("$ORDEAL run a.yaml" QUICK
		    "&& cp -r out/raft first && $ORDEAL run b.yaml" QUICK),
	      0);
	CONTAINS(shell_err(), "out/raft-before");
	EQUAL(shell("diff -r first out/raft-before && test $(wc -l <out/raft/runs.csv) = 3"), 0);
	EQUAL(shell("PATH=/nowhere $ORDEAL report out/raft-before out/raft --compare"), 0);
	shell_end();
}

static void an_edited_file_replaces_its_own_result(void)
{
	begin_with_two_files();
	EQUAL(shell("$ORDEAL run a.yaml" QUICK "&& cp out/raft/runs.csv first.csv && "
		    "cp b.yaml a.yaml && $ORDEAL run a.yaml --seeds 1..6" QUICK),
	      0);
	EQUAL(shell("! cmp -s first.csv out/raft/runs.csv && ! ls -d out/*before*"), 0);
	/* The same file from another working directory is the same source, but it has fewer seeds.
	 */
	EQUAL(shell("cd out && $ORDEAL run ../a.yaml --seeds 1..6 --out ." QUICK
		    "&& ! ls -d *before*"),
	      0);
	EQUAL(shell("$ORDEAL run a.yaml" QUICK "&& test $(wc -l <out/raft-before/runs.csv) = 7"),
	      0);
	shell_end();
}

static void view_writes_only_its_own_run(void)
{
	begin_with_two_files();
	EQUAL(shell("$ORDEAL run a.yaml" QUICK
		    "&& cp -r out/raft first && $ORDEAL view a.yaml" QUICK
		    "&& diff -r first out/raft && test \"$(ls out/raft+view)\" = seed-1"),
	      0);
	/* The limit is between the first seed's value and the worst one. */
	EQUAL(shell("python3 -c \"import csv; rows = list(csv.DictReader(open('first/runs.csv'))); "
		    "best = min(rows, key=lambda r: int(r['latency_max_ns'])); "
		    "print(best['seed'], int(best['latency_max_ns']))\" >best && read seed most "
		    "<best && "
		    "$ORDEAL view a.yaml --seeds $seed..9 --out o --set \"expect=[latency: {max: "
		    "${most}ns}]\"" QUICK "&& test $(ls o/raft*/ | wc -l) = 1 && grep -q "
		    "'\"verdict\": \"unmet\"' o/latest/verdict.json"),
	      0);
	shell_end();
}

static void a_study_keeps_its_input_and_its_edits(void)
{
	shell_begin();
	EQUAL(shell(COMPARE
		    "--seeds 1..2 && echo '# mine' | tee -a p/availability.gp >>p/scenario.yaml && "
		    "cp p/scenario.yaml edited && cp p/sweep.csv first.csv && "
		    "$ORDEAL report p --plot-formats svg"),
	      0);
	EQUAL(shell("grep -q mine p/availability-before.gp && ! grep -q mine p/availability.gp"),
	      0);
	EQUAL(shell("$ORDEAL sweep p/scenario.yaml --seeds 1..3 --dir p" QUICK
		    "&& cmp edited p/scenario.yaml && cmp first.csv p-before/sweep.csv && "
		    "test -s p-before/scenario.yaml && grep -q '1\\.\\.3' p/scenario-as-run.yaml"),
	      0);
	EQUAL(shell("$ORDEAL sweep p/scenario.yaml --seeds 1..3 --dir p" QUICK
		    "&& cmp edited p/scenario.yaml && test ! -e p-before-2"),
	      0);
	shell_end();
}

static void an_unfinished_study_stays_for_resume(void)
{
	shell_begin();
	EQUAL(shell(COMPARE "--seeds 1..2 --no-plots && cp p/sweep.csv first.csv"), 0);
	EQUAL(shell("$ORDEAL sweep p/scenario.yaml --seeds 1..400 --dir p" QUICK
		    ">/dev/null 2>&1 & "
		    "until test -s p-before/sweep.csv -a -s p/sweep.db; do sleep 0.01; done; "
		    "kill -KILL $!; wait; cmp first.csv p-before/sweep.csv"),
	      0);
	CU_ASSERT(shell_until("$ORDEAL sweep p/scenario.yaml --seeds 1..400 --dir p --resume" QUICK
			      "2>&1 | grep -q 'in use'; test $? = 1"));
	EQUAL(shell("test $(wc -l <p/sweep.csv) = 801 && cmp first.csv p-before/sweep.csv"), 0);
	shell_end();
}

static void shards_and_merge_keep_another_study(void)
{
	shell_begin();
	shell_file("shards",
		   "for shard in 1 2; do $ORDEAL sweep raft --duration 400ms --nodes $1,7 "
		   "--seeds 1..2 --shard $shard/2 --dir $2" QUICK "|| exit; done");
	EQUAL(shell("sh shards 3 p && $ORDEAL merge p && sh shards 3 p && $ORDEAL merge p && "
		    "test ! -e p-before && cp p/sweep.csv first.csv"),
	      0);
	EQUAL(shell("$ORDEAL merge p/shard-1-of-2.db"), 3);
	EQUAL(shell("cmp first.csv p-before/sweep.csv && rm -r p-before && $ORDEAL merge p && "
		    "test ! -e p-before"),
	      0);
	EQUAL(shell("sh shards 5 q && $ORDEAL merge q --dir p && cmp first.csv p-before/sweep.csv"),
	      0);
	shell_end();
}

static void a_study_in_the_working_directory_moves_only_its_own_files(void)
{
	shell_begin();
	EQUAL(shell("mkdir -p w/runs && cd w && echo mine | tee runs/mine index.html >notes.txt && "
		    "for other in paxos zab; do $ORDEAL compare raft $other --duration 400ms "
		    "--seeds 1 "
		    "--dir ." QUICK "|| exit; done"),
	      0);
	EQUAL(shell("cd w && grep -q paxos results-before/sweep.csv && grep -q zab sweep.csv && "
		    "test $(cat runs/mine index.html notes.txt | grep -c '^mine$') = 3"),
	      0);
	shell_end();
}

static void concurrent_commands_lose_no_rows(void)
{
	begin_with_two_files();
	EQUAL(shell("for seed in 1 2 3 4; do $ORDEAL run a.yaml --seed $seed" QUICK "& done; wait; "
		    "test $(wc -l <out/raft/runs.csv) = 5 && ! ls -d out/*before*"),
	      0);
	EQUAL(shell("for file in a b; do $ORDEAL run $file.yaml --out o" QUICK "& done; wait; "
		    "test $(cat o/raft*/runs.csv | wc -l) = 9"),
	      0);
	shell_end();
}

static void only_the_temporary_files_of_ended_commands_are_deleted(void)
{
	begin_with_two_files();
	shell_file("script",
		   "$ORDEAL view b.yaml --duration 10h --seed 1 --no-plots >/dev/null 2>&1 &\n"
		   "until ls -d out/*/.ordeal-tmp-* >/dev/null 2>&1; do sleep 0.01; done\n"
		   "own=$(ls -d out/*/.ordeal-tmp-*)\n"
		   "other=$(echo $own | sed 's/tmp-./tmp-x/')\n"
		   "mkdir $other; $ORDEAL run a.yaml --no-plots; test -d $own; running=$?\n"
		   "kill -KILL $!; wait\n"
		   "$ORDEAL run a.yaml --no-plots\n"
		   "test $running = 0 -a ! -e $own -a -d $other\n");
	EQUAL(shell("sh script"), 0);
	shell_end();
}

static void one_missed_limit_has_one_trace(void)
{
	begin_with_two_files();
	EQUAL(shell("$ORDEAL run a.yaml --set expect.latency.p50=1ms" QUICK), 1);
	CONTAINS(shell_out(), "seed 1");
	CONTAINS(shell_out(), "--seed 1");
	EQUAL(shell("ls -d out/raft*/seed-* | sed 's|.*/||'"), 0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "seed-1\n");
	shell_end();
}

static void a_shorter_repetition_keeps_the_rows(void)
{
	begin_with_two_files();
	EQUAL(shell("for early in '' --fail-fast; do $ORDEAL run a.yaml --set "
		    "expect.latency.p50=1ms" QUICK
		    "$early; done; test $(cat out/*-before/runs.csv | wc -l) = 6"),
	      0);
	shell_end();
}

static void identical_results_do_not_accumulate(void)
{
	begin_with_two_files();
	EQUAL(shell("for file in a b a b a b; do $ORDEAL run $file.yaml" QUICK "|| exit; done; "
		    "test $(cat out/raft-before*/runs.csv | wc -l) = 6"),
	      0);
	shell_end();
}

static void a_sweep_keeps_its_failures_and_added_plots(void)
{
	REQUIRE("viewer");
	begin_with_two_files();
	shell_file("sweep", "$ORDEAL sweep b.yaml --vary disk.sync=1ms,2ms --dir p" QUICK);
	EQUAL(shell("sh sweep && PATH= $ORDEAL report p --plot 'cdf ok name=mine' && sh sweep && "
		    "test -s p-before/mine.dat && rm -r p p-before"),
	      0);
	EQUAL(shell("for loss in 1 2; do $ORDEAL show raft --duration 400ms --loss $loss% --seeds "
		    "1 "
		    "--set expect.latency.p50=1ms >b.yaml; sh sweep; sh sweep; done; "
		    "ls p-before/runs/point-1/seed-1/verdict.json && test ! -e p-before-2"),
	      0);
	shell_end();
}

static void a_database_moves_with_its_result(void)
{
	shell_begin();
	shell_file("sweep", "$ORDEAL sweep raft --duration 400ms --seeds 1 --dir p" QUICK "\"$@\"");
	EQUAL(shell("sh sweep --nodes 3,5 && sh sweep --nodes 3,7 --db b.db && "
		    "test -s p-before/sweep.db -a ! -e p/sweep.db"),
	      0);
	shell_end();
}

static void explore_keeps_an_edited_finding(void)
{
	shell_begin();
	EQUAL(shell("for i in 1 2; do $ORDEAL explore raft --bug raft.quorum-too-small; "
		    "test $i = 2 || echo '# mine' >>$(ls found/*.yaml); done; grep mine "
		    "found/*.yaml"),
	      0);
	shell_end();
}

static void a_waiting_command_can_be_interrupted(void)
{
	begin_with_two_files();
	shell_file("script", "mkdir -p out/raft && exec 3<out/raft && flock 3\n"
			     "$ORDEAL run a.yaml 2>errors 3<&- &\n"
			     "until test -s errors; do sleep 0.01; done\n"
			     "kill $!; wait $!\n");
	EQUAL(shell("sh script"), 130);
	shell_end();
}

CU_TestInfo earlier_results_tests[] = {
	{"a shorter repetition keeps the rows", a_shorter_repetition_keeps_the_rows},
	{"identical results do not accumulate", identical_results_do_not_accumulate},
	{"a sweep keeps its failures and added plots", a_sweep_keeps_its_failures_and_added_plots},
	{"a database moves with its result", a_database_moves_with_its_result},
	{"explore keeps an edited finding", explore_keeps_an_edited_finding},
	{"a waiting command can be interrupted", a_waiting_command_can_be_interrupted},
	{"random sequences lose nothing", random_sequences_lose_nothing},
	{"more seeds keep the folder of one", more_seeds_keep_the_folder_of_one},
	{"another file keeps a usable result", another_file_keeps_a_usable_result},
	{"an edited file replaces its own result", an_edited_file_replaces_its_own_result},
	{"view writes only its own run", view_writes_only_its_own_run},
	{"a study keeps its input and its edits", a_study_keeps_its_input_and_its_edits},
	{"an unfinished study stays for --resume", an_unfinished_study_stays_for_resume},
	{"shards and merge keep another study", shards_and_merge_keep_another_study},
	{"a study in the working directory moves only its own files",
	 a_study_in_the_working_directory_moves_only_its_own_files},
	{"concurrent commands lose no rows", concurrent_commands_lose_no_rows},
	{"only the temporary files of ended commands are deleted",
	 only_the_temporary_files_of_ended_commands_are_deleted},
	{"one missed limit has one trace", one_missed_limit_has_one_trace},
	CU_TEST_INFO_NULL};
