/*
 * Pictures from results: that they are those which the run drew, what they say of a few operations
 * counted by hand, how results are compared, and what is refused.
 */
#include "tests/tests.h"

#include "tests/cli/shell.h"

/* ---- A folder by hand: four successes and one failure within 4 s, a fault from 2 s to 3 s --- */

static const char verdict[] =
	"{\"scenario\": \"hand\", \"scenario_hash\": \"00ff\", \"seed\": 7, \"bugs\": [\"p.b\"],\n"
	"\"faults\": [{\"fault\": \"loss\", \"what\": \"loss 30% n1 -> all\", \"began\": "
	"2000000000,"
	" \"ended\": 3000000000},\n"
	"{\"fault\": \"crash\", \"what\": \"crash\", \"began\": null, \"ended\": null},\n"
	"{\"fault\": \"pause\", \"what\": \"pause n1\", \"began\": 2500000000, \"ended\": "
	"2750000000}],\n"
	"\"metrics\": {\"availability\": 0.8, \"deadline\": 500000000, \"latency_p99\": "
	"500000000},\n"
	"\"warmup\": 0, \"healed\": 4000000000, \"ended\": 5000000000}\n";
#define INVOKE(process, time)                                                                      \
	"{\"process\":" #process ",\"type\":\"invoke\",\"f\":\"get\",\"time\":" #time "}\n"
#define END(process, type, time)                                                                   \
	"{\"process\":" #process ",\"type\":\"" #type "\",\"f\":\"get\",\"time\":" #time "}\n"
static const char history[] = INVOKE(1, 100000000) END(1, ok, 110000000) INVOKE(2, 200000000)
	INVOKE(1, 210000000) END(2, ok, 220000000)
		END(1, ok, 250000000) "{\"process\":\"nemesis\",\"type\":\"info\",\"f\":\"loss\","
				      "\"value\":[],\"time\":2000000000}\n" INVOKE(1, 2100000000)
					      INVOKE(2, 2200000000) END(2, info, 2700000000)
						      END(1, ok, 2130000000);
static const char metrics[] = "from_ns,invoked,ok,p50_ns,p99_ns,under_fault_ns,avoidable_ns\n"
			      "0,3,3,20000000,40000000,0,0\n"
			      "1000000000,0,0,,,0,0\n"
			      "2000000000,2,1,30000000,30000000,1000000000,0\n"
			      "3000000000,0,0,,,0,0\n";
static const char series[] = "time_ns,process,status,role,term,cut\n"
			     "0,n1,down,follower,0,\n"
			     "0,n1,up,leader,1,\n"
			     "0,n2,up,follower,1,\n"
			     "2000000000,n1,up,leader,1,cut\n";

static void by_hand(void)
{
	shell_begin();
	EQUAL(shell("mkdir hand"), 0);
	shell_file("hand/verdict.json", verdict);
	shell_file("hand/history.jsonl", history);
	shell_file("hand/metrics.csv", metrics);
	shell_file("hand/series.csv", series);
}

/* The lines of a block of data, without its heading. */
static const char *block(const char *file, const char *name)
{
	char line[300];

	snprintf(line, sizeof(line),
		 "awk '/^# %s$/ {getline; on = 1; next} /^$/ {if (on && !seen++) next; on = 0} "
		 "on && !/^NaN/ {print}' hand/%s > block",
		 name, file);
	EQUAL(shell(line), 0);
	return shell_text("block");
}

static void figures_by_hand(void)
{
	by_hand();
	EQUAL(shell("$ORDEAL report hand"), 0);
	/* The timeout stays in the tail until its deadline. */
	CU_ASSERT_STRING_EQUAL(block("cdf.dat", "all"), "10.000000 20.000000 1\n"
							"20.000000 40.000000 0.8\n"
							"30.000000 60.000000 0.6\n"
							"40.000000 80.000000 0.4\n"
							"500.000000 80.000000 0.2\n");
	CU_ASSERT_STRING_EQUAL(block("cdf.dat", "all-timeout"), "500.000000 80.000000 0.2\n");
	CU_ASSERT_STRING_EQUAL(block("cdf.dat", "calm"), "10.000000 33.333333 1\n"
							 "20.000000 66.666667 0.666666667\n"
							 "40.000000 100.000000 0.333333333\n");
	CU_ASSERT_STRING_EQUAL(block("cdf.dat", "faulty"),
			       "30.000000 50.000000 1\n500.000000 50.000000 0.5\n");
	CONTAINS(shell_text("hand/cdf.txt"),
		 "all: 4 of 5 operations succeeded; median 30.000 ms, p95 over 500.000 ms");
	CONTAINS(shell_text("hand/ribbon.gp"), "sentence = 'too few operations");
	CONTAINS(shell_text("hand/ribbon.txt"), "up to 5 in a window, and a value needs 20");
	CU_ASSERT_STRING_EQUAL(block("latency.dat", "unknown"), "2.200000 500.000000\n");
	CU_ASSERT_STRING_EQUAL(block("leaders.dat", "cut"), "0 2.000000 4.160000\n");
	CU_ASSERT_STRING_EQUAL(block("leaders.dat", "odd"), "0 0.000000 4.160000\n");
	/* A refusal is in no distribution. */
	EQUAL(shell("sed -i '/2700000000/{s/info/fail/; s/:270/:221/}' hand/history.jsonl && "
		    "$ORDEAL report hand --plots latency,cdf"),
	      0);
	CU_ASSERT_STRING_EQUAL(block("latency.dat", "fail"), "2.200000 10.000000\n");
	CU_ASSERT_STRING_EQUAL(block("cdf.dat", "faulty"), "30.000000 100.000000 1\n");
	CONTAINS(shell_text("hand/cdf.txt"), "omits 1 refused");
	shell_end();
}

/* Of a run without faults, the calm operations are all there are. */
static void a_curve_that_is_another_is_not_drawn(void)
{
	by_hand();
	EQUAL(shell("sed -i 's/\"faults\"/\"none\"/' hand/verdict.json && "
		    "$ORDEAL report hand --plots cdf"),
	      0);
	CONTAINS(shell_text("hand/cdf.gp"), "title_all = 'all: 4 of 5 succeeded'\n"
					    "title_calm = ''\ntitle_faulty = ''\n");
	CU_ASSERT_STRING_EQUAL(block("cdf.dat", "calm"), "");
	CU_ASSERT_STRING_EQUAL(block("cdf.dat", "calm-marks"), "");
	shell_end();
}

static void faults_are_shaded_once(void)
{
	by_hand();
	EQUAL(shell("$ORDEAL report hand --plots latency"), 0);
	CU_ASSERT_STRING_EQUAL(block("latency.dat", "shade"), "2.000000 3.000000\n");
	CU_ASSERT_STRING_EQUAL(block("latency.dat", "faults"),
			       "2.000000 3.000000 0\n2.500000 2.750000 1\n");
	CU_ASSERT_STRING_EQUAL(block("latency.dat", "right-of"),
			       "2.000000 0 \"loss 30% n1 -> all\"\n2.500000 1 \"pause n1\"\n");
	CONTAINS(shell_text("hand/latency.txt"), "Scenario hand with p.b (00ff), seed 7, n = 5");
	EQUAL(shell("test -e hand/cdf.dat"), 1);
	shell_end();
}

/* A legend that lists what is not there sends the eye on a search. */
static void legends_name_what_occurs(void)
{
	by_hand();
	EQUAL(shell("$ORDEAL report hand"), 0);
	CONTAINS(shell_text("hand/latency.gp"), "has_fail = 0\nhas_unknown = 1\n");
	CONTAINS(shell_text("hand/leaders.gp"), "has_candidate = 0\nhas_even = 0\nhas_odd = 1\n");
	CONTAINS(shell_text("hand/leaders.gp"), "has_down = 0\nhas_paused = 0\nhas_cut = 1\n");
	CONTAINS(shell_text("hand/availability.gp"), "has_avoidable = 0\nhas_failures = 1\n");
	shell_end();
}

/* To the right there is no room for the second name. The heal is a bar, but no shade. Where one
 * name has no room at all, or a column is too narrow, all are short, and the caption has the rest.
 */
static void names_of_faults_stay_in_the_picture(void)
{
	by_hand();
	EQUAL(shell("sed -i 's/loss 30% n1 -> all/bandwidth 90296B\\/s n1 n2 n4 n5 c1..c6 <-> n3/; "
		    "s/2500000000/4500000000/; s/2750000000/4600000000/; s/pause n1/pause n1 and a "
		    "name that goes on and on and has no place anywhere, and on, and on, and on/; "
		    "s/\"warmup\"/\"heal\": {\"what\": \"core n1 n2, n3 dead\", \"core\": [], "
		    "\"dead\": [\"n3\"], \"cut\": []}, \"warmup\"/' hand/verdict.json && "
		    "$ORDEAL report hand --plots latency"),
	      0);
	CU_ASSERT_STRING_EQUAL(block("latency.dat", "faults"),
			       "2.000000 3.000000 0\n4.500000 4.600000 1\n4.000000 4.680000 2\n");
	CU_ASSERT_STRING_EQUAL(block("latency.dat", "right-of"),
			       "2.000000 0 \"bandwidth 90296B/s n1 n2 n4 n5 c1..c6 <-> n3\"\n");
	CU_ASSERT_STRING_EQUAL(
		block("latency.dat", "left-of"),
		"4.500000 1 \"pause n1 and a name that goes on and on and has no place "
		"anywhere, and on, and on, and on\"\n4.000000 2 \"heal: core n1 n2, n3 dead\"\n");
	CU_ASSERT_STRING_EQUAL(block("latency.dat", "shade"),
			       "2.000000 3.000000\n4.500000 4.600000\n");
	CONTAINS(shell_text("hand/latency.txt"), "restored only a quorum: core n1 n2, n3 dead");
	EQUAL(shell("$ORDEAL report hand --plots latency --width column"), 0);
	CU_ASSERT_STRING_EQUAL(block("latency.dat", "right-of"), "2.000000 0 \"bandwidth\"\n");
	CU_ASSERT_STRING_EQUAL(block("latency.dat", "left-of"),
			       "4.500000 0 \"pause\"\n4.000000 1 \"heal: core n1 n2, n3 dead\"\n");
	CONTAINS(shell_text("hand/latency.txt"), "\n  1  bandwidth 90296B/s n1 n2 n4 n5 c1..c6 <-> "
						 "n3, 2.000 s to 3.000 s\n  2  pause n1 and");
	shell_end();
}

/* From 10 to 500 ms, with room for 1, 2 and 5; over seven powers of ten there is none. */
static void logarithmic_axes_can_be_read(void)
{
	by_hand();
	EQUAL(shell("$ORDEAL report hand --plots latency,cdf"), 0);
	CONTAINS(shell_text("hand/latency.gp"),
		 "y_ticks = '\"\" 6 1, \"\" 7 1, \"\" 8 1, \"\" 9 "
		 "1, 10, 20, \"\" 30 1, \"\" 40 1, 50, "
		 "\"\" 60 1, \"\" 70 1, \"\" 80 1, \"\" 90 1, 100, 200, \"\" 300 1, \"\" 400 1, "
		 "500, \"\" 600 1, \"\" 700 1, \"\" 800 1'\n");
	CONTAINS(shell_text("hand/cdf.gp"), "y_ticks = '0.1, 0.2, \"\" 0.3 1, \"\" 0.4 1, 0.5, ");
	EQUAL(shell("sed -i 's/110000000/100000010/' hand/history.jsonl && "
		    "$ORDEAL report hand --plots latency"),
	      0);
	CONTAINS(shell_text("hand/latency.gp"), "0.001, \"\" 0.002 1, \"\" 0.003 1");
	shell_end();
}

static void nothing_to_see_is_said(void)
{
	by_hand();
	EQUAL(shell("sed -i 's/\"ok\"/\"info\"/' hand/history.jsonl && $ORDEAL report hand"), 0);
	CONTAINS(shell_text("hand/cdf.gp"), "sentence = 'no operation succeeded");
	CONTAINS(shell_text("hand/ribbon.gp"), "sentence = 'no operation succeeded");
	EQUAL(shell("grep -q sentence hand/latency.gp hand/availability.gp hand/leaders.gp"), 1);
	EQUAL(shell(": > hand/history.jsonl; $ORDEAL report hand"), 0);
	for (unsigned i = 0; i < 4; i++) {
		static const char *const plots[] = {"latency", "availability", "ribbon", "cdf"};
		char name[40];

		snprintf(name, sizeof(name), "hand/%s.gp", plots[i]);
		CONTAINS(shell_text(name), "sentence = 'no operation was invoked'");
		snprintf(name, sizeof(name), "test -s hand/%s.svg", plots[i]);
		EQUAL(shell("! command -v gnuplot") && shell(name), 0);
	}
	shell_end();
}

/* The first operation begins in the first second, the last is answered in the third: the fourth
 * would look like an outage. What probes ask after the heal does not go on. */
static void lines_end_where_clients_end(void)
{
	by_hand();
	EQUAL(shell("for i in $(seq 100); do for type in invoke ok; do "
		    "echo '{\"process\":3,\"type\":\"'$type'\",\"time\":'$((1000000000 + i * "
		    "1000000))'}'; "
		    "done; done > more && sed -i '6r more' hand/history.jsonl && "
		    "for type in invoke ok; do "
		    "echo '{\"process\":3,\"type\":\"'$type'\",\"time\":4500000000}'; "
		    "done >> hand/history.jsonl && "
		    "$ORDEAL report hand --plots availability"),
	      0);
	CU_ASSERT_STRING_EQUAL(block("availability.dat", "rates"),
			       "0.000000 3.0000 3.0000\n1.000000 100.0000 100.0000\n"
			       "2.000000 2.0000 1.0000\n3.000000 2.0000 1.0000\n");
	shell_end();
}

/* Two gaps in a row are gaps, and no end; operations that took no time have a place on the axis. */
static void a_ribbon_goes_on_after_gaps(void)
{
	by_hand();
	EQUAL(shell("for i in $(seq 400); do for type in invoke ok; do "
		    "echo '{\"process\":3,\"type\":\"'$type'\",\"time\":'$((3000000000 + i * "
		    "1000000))'}'; done; done > more && sed -Ei '/[12],.*:2[12].{8}\\}/d' "
		    "hand/history.jsonl && cat more >> hand/history.jsonl && "
		    "$ORDEAL report hand --plots ribbon"),
	      0);
	CU_ASSERT_STRING_EQUAL(block("ribbon.dat", "ribbon"),
			       "0.000000 20.023769 40.045326 40.045326 3\n"
			       "1.000000 20.023769 40.045326 40.045326 3\n"
			       "1.000000 nan nan nan 0\n3.000000 nan nan nan 0\n"
			       "3.000000 0.000000 0.000000 0.000000 400\n"
			       "4.000000 0.000000 0.000000 0.000000 400\n");
	CONTAINS(shell_text("hand/ribbon.gp"), "y_min = 0.023");
	EQUAL(shell("grep -c '^$' hand/ribbon.dat | grep -qx 20"), 0);
	shell_end();
}

/* The last fault ends at 3 s, and nothing happens after it. Only roles continue until the heal. */
static void time_axis_ends_with_the_data(void)
{
	by_hand();
	EQUAL(shell("sed -i 's/\"warmup\": 0/\"warmup\": 150000000/' hand/verdict.json && "
		    "PATH=/nowhere $ORDEAL report hand"),
	      0);
	CONTAINS(shell_text("hand/latency.gp"), "x_max = 3.120000\n");
	CONTAINS(shell_text("hand/latency.gp"), "has_heal = 0\nhas_warmup = 1\n");
	CONTAINS(shell_text("hand/leaders.gp"), "x_max = 4.160000\n");
	CU_ASSERT_STRING_EQUAL(block("availability.dat", "warm-up"), "0.150000\n");
	/* With 20 times the operations, p95 has a value: the failed operations censor it. */
	EQUAL(shell("for i in $(seq 20); do sed 's/\"process\":\\([12]\\)/&'$i/ hand/history.jsonl; "
		    "done > more && mv more hand/history.jsonl && "
		    "PATH=/nowhere $ORDEAL report hand --window 4s"),
	      0);
	CU_ASSERT_STRING_EQUAL(block("ribbon.dat", "censored"), "0.000000 4.000000 0 1\n");
	CONTAINS(shell_text("hand/ribbon.gp"), "timeout = 500.000000\n");
	shell_end();
}

static void mostly_avoidable_is_drawn(void)
{
	by_hand();
	EQUAL(shell("sed -i 's/^1000000000,.*/1000000000,1,0,,,0,600000000/; "
		    "s/^3000000000,.*/3000000000,0,0,,,0,600000000/; "
		    "s/^2000000000,.*/2000000000,2,1,30,30,0,400000000/' hand/metrics.csv && "
		    "$ORDEAL report hand --plots availability"),
	      0);
	CU_ASSERT_STRING_EQUAL(block("availability.dat", "avoidable"), "1.000000 2.000000\n");
	CONTAINS(shell_text("hand/availability.gp"), "has_avoidable = 1\n");
	shell_end();
}

/* A candidate for 10 ms of 5 s is drawn as wide as a hair; a follower so short is not seen. */
static void moments_are_seen(void)
{
	by_hand();
	EQUAL(shell("{ echo '2500000000,n2,up,candidate,1,'; echo '2502000000,n2,up,leader,2,'; } "
		    ">> hand/series.csv && $ORDEAL report hand --plots leaders"),
	      0);
	CU_ASSERT_STRING_EQUAL(block("leaders.dat", "candidate"), "1 2.493896 2.502000\n");
	CONTAINS(shell_text("hand/leaders.gp"),
		 "has_follower = 1\nhas_candidate = 1\nhas_even = 1\n");
	EQUAL(shell("sed -i 's/^0,n2,up,follower,1/1000000,n2,up,leader,1/; "
		    "2s/down/up/; 3s/^0/1000000/' hand/series.csv && "
		    "$ORDEAL report hand --plots leaders"),
	      0);
	CU_ASSERT_STRING_EQUAL(block("leaders.dat", "follower"), "0 0.000000 0.001000\n");
	CONTAINS(shell_text("hand/leaders.gp"), "has_follower = 0\n");
	shell_end();
}

/* The line of the heal, at 4 s, would cross it. */
static void a_term_is_clear_of_lines(void)
{
	by_hand();
	EQUAL(shell("echo '3950000000,n1,up,leader,3,' >> hand/series.csv && "
		    "$ORDEAL report hand --plots leaders"),
	      0);
	CU_ASSERT_STRING_EQUAL(block("leaders.dat", "terms"), "0 0.000000 1 0\n0 4.000000 3 0\n");
	shell_end();
}

/* Of n2 three that overlap, one that takes their place, and three too short to be seen. */
static const char votes[] = "transaction,coordinator,process,voted_ns,made_ns,decided_ns,outcome\n"
			    "1,n2,n1,100000000,100500000,101000000,committed\n"
			    "2,n1,n2,1000000000,1000500000,1001000000,aborted\n"
			    "3,n1,n2,1002000000,1002000000,1003000000,committed\n"
			    "4,n1,n2,2000000000,3000000000,3500000000,committed\n"
			    "5,n1,n2,2100000000,2500000000,2600000000,aborted\n"
			    "6,,n2,2200000000,,,\n"
			    "7,n1,n2,2700000000,2900000000,3000000000,committed\n";

static void transactions_have_rows(void)
{
	by_hand();
	shell_file("hand/transactions.csv", votes);
	EQUAL(shell("$ORDEAL report hand --plots transactions"), 0);
	CU_ASSERT_STRING_EQUAL(block("transactions.dat", "short"), "0.2775 0.100000 0.101000\n"
								   "1.2775 1.000000 1.003000\n");
	CU_ASSERT_STRING_EQUAL(block("transactions.dat", "committed"),
			       "1.0925 2.000000 3.500000\n"
			       "0.9075 2.700000 3.000000\n");
	CU_ASSERT_STRING_EQUAL(block("transactions.dat", "aborted"), "0.9075 2.100000 2.600000\n");
	CU_ASSERT_STRING_EQUAL(block("transactions.dat", "undecided"),
			       "0.7225 2.200000 5.000000\n");
	CU_ASSERT_STRING_EQUAL(block("transactions.dat", "cut"), "0 2.000000 5.000000\n");
	CONTAINS(shell_text("hand/transactions.gp"),
		 "has_committed = 1\nhas_aborted = 1\nhas_undecided = 1\n");
	CONTAINS(shell_text("hand/transactions.txt"),
		 "Waits: 7. Longest: n2 waited 2.80 s, starting at 2.200 s");
	EQUAL(shell("sed -i '/aborted/d; /,,/d' hand/transactions.csv && "
		    "$ORDEAL report hand --plots transactions"),
	      0);
	CONTAINS(shell_text("hand/transactions.gp"),
		 "has_committed = 1\nhas_aborted = 0\nhas_undecided = 0\n");
	shell_end();
}

/* Behind the bar; before it, where the heal at 4 s or another bar is in the way; or nowhere. */
static void the_longest_wait_is_told(void)
{
	static const struct {
		const char *votes, *told;
	} cases[] = {
		{"1,n1,n2,1000000000,,2000000000,committed", "2.000000 0.8150 \"1.00 s for n1\"\n"},
		{"1,n1,n2,2000000000,,3900000000,committed", "1.442958 0.8150 \"1.90 s for n1\"\n"},
		{"1,n1,n2,2000000000,,3000000000,committed; echo "
		 "2,n1,n2,3100000000,,3200000000,aborted",
		 "1.542940 0.8150 \"1.00 s for n1\"\n"},
		{"1,n2,n2,1000000000,,2000000000,committed",
		 "2.000000 0.8150 \"1.00 s as coordinator\"\n"},
		{"1,n1,n2,100000000,,3900000000,committed", ""},
		{"1,n1,n2,1000000000,,1001000000,committed", ""},
	};
	char line[300];

	by_hand();
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		snprintf(line, sizeof(line),
			 "{ echo heading; echo %s; } > hand/transactions.csv; "
			 "$ORDEAL report hand --plots transactions",
			 cases[i].votes);
		EQUAL(shell(line), 0);
		CU_ASSERT_STRING_EQUAL(block("transactions.dat", "waits"), cases[i].told);
	}
	shell_end();
}

/* So many wait at once that they have no rows of their own: they stay in their lane. */
static void crowds_stay_in_their_lane(void)
{
	by_hand();
	EQUAL(shell("{ echo heading; for i in $(seq 300); do echo $i,,n1,1000000000,,,; done; } > "
		    "hand/transactions.csv && $ORDEAL report hand --plots transactions"),
	      0);
	block("transactions.dat", "undecided");
	EQUAL(shell("awk '$1 < -0.5 || $1 > 0.5 { out++ } END { exit out || NR != 300 }' block"),
	      0);
	shell_end();
}

/* A hundred thousand short waits are as little to draw as a hundred. */
static void short_waits_are_one_texture(void)
{
	by_hand();
	EQUAL(shell("awk 'BEGIN { print \"heading\"; for (i = 0; i < 100000; i++) "
		    "printf \"%d,n1,n2,%d0000,,%d5000,committed\\n\", i, i, i }' > "
		    "hand/transactions.csv && $ORDEAL report hand --plots transactions"),
	      0);
	CU_ASSERT_STRING_EQUAL(block("transactions.dat", "short"), "1.0000 0.000000 0.999995\n");
	shell_end();
}

static void without_votes_there_is_no_picture_of_them(void)
{
	by_hand();
	EQUAL(shell("$ORDEAL report hand && test ! -e hand/transactions.gp"), 0);
	EQUAL(shell("$ORDEAL report hand --plots transactions"), 0);
	EQUAL(shell("test -e hand/transactions.gp"), 1);
	if (shell("command -v gnuplot") == 0) {
		EQUAL(shell("$ORDEAL report hand --plots transactions"), 0);
		CONTAINS(shell_out(), "hand: nothing to plot: no node voted for a transaction\n");
	}
	shell_file("hand/transactions.csv", votes);
	EQUAL(shell("$ORDEAL report hand && test -s hand/transactions.gp"), 0);
	shell_end();
}

/* ---- What a run drew ------------------------------------------------------------------------- */

static const char drawn[] = "scenario: 1\nname: drawn\n"
			    "cluster: {protocol: raft, nodes: 3, app: kv}\n"
			    "workload: {clients: 3, rate: 50/s, arrival: poisson, keys: 3}\n"
			    "run: {duration: 4s, heal: 3s, warmup: 500ms, seeds: 1}\n"
			    "faults: [{at: 1s, crash: leader, for: 1s}]\n"
			    "plots: [latency, availability, leaders, ribbon, cdf]\n";

static void the_same_pictures(void)
{
	shell_begin();
	shell_file("drawn.yaml", drawn);
	EQUAL(shell("$ORDEAL run drawn.yaml --seeds 1..2 && cp -r out first && "
		    "rm out/drawn/seed-1/*.dat out/drawn/seed-1/*.gp out/drawn/seed-1/*.txt && "
		    "rm -f out/drawn/seed-1/*.svg out/drawn/seed-1/*.png"),
	      0);
	EQUAL(shell("$ORDEAL report out/drawn && diff -r first out"), 0);
	CONTAINS(shell_out(),
		 "plots: out/drawn/seed-1/{latency,availability,leaders,ribbon,cdf}.svg\n");
	EQUAL(shell("$ORDEAL report out/latest/ out && diff -r first out"), 0);
	shell_end();
}

/* n1 asks n2 and n3, n3 in vain; n2 is down for a while, and a second client is never answered. */
static const char steps[] =
	"{\"event\":4,\"time\":1000000,\"from\":\"c1\",\"to\":\"n1\",\"sent\":0,"
	"\"what\":\"operation 1: read k0\"}\n"
	"{\"event\":4,\"time\":1000000,\"from\":\"n1\",\"to\":\"n3\",\"lost\":true,"
	"\"what\":\"Query LOST\"}\n"
	"{\"event\":5,\"time\":2000000,\"from\":\"n1\",\"to\":\"n2\",\"sent\":4,"
	"\"what\":\"Query\",\"led\":true}\n"
	"{\"event\":6,\"time\":2500000,\"from\":\"n2\",\"what\":\"CRASHED its log ends at 0\"}\n"
	"{\"event\":7,\"time\":3000000,\"what\":\"fault begins: crash n2\"}\n"
	"{\"event\":8,\"time\":4000000,\"from\":\"c2\",\"to\":\"n1\",\"sent\":6,"
	"\"what\":\"operation 2: read k0\"}\n"
	"{\"event\":9,\"time\":5000000,\"from\":\"n2\",\"what\":\"BOOTED restart\"}\n"
	"{\"event\":11,\"time\":6000000,\"from\":\"n1\",\"to\":\"c1\",\"sent\":10,"
	"\"what\":\"operation 1: null\"}\n";

static void who_told_whom_what(void)
{
	by_hand();
	shell_file("hand/messages.jsonl", steps);
	EQUAL(shell("$ORDEAL report hand --plots messages"), 0);
	/* Lines stand 1.15 cm apart: c1, c2, n1, n2, n3. */
	CU_ASSERT_STRING_EQUAL(block("messages.dat", "names"),
			       "2.875 n1\n4.025 n2\n5.175 n3\n0.575 c1\n1.725 c2\n");
	CU_ASSERT_STRING_EQUAL(block("messages.dat", "arrows"), "0.575 -0.5 2.300 0.5\n"
								"1.725 3.5 1.150 1.5\n"
								"2.875 6.5 -2.300 0.5\n");
	CU_ASSERT_STRING_EQUAL(block("messages.dat", "led"), "2.875 0.0 1.150 2.0\n");
	CU_ASSERT_STRING_EQUAL(block("messages.dat", "lost"), "2.875 1.0 0.690 0.0\n");
	CU_ASSERT_STRING_EQUAL(block("messages.dat", "calls"), "0.575 -0.5 7\n1.725 3.5 8\n");
	CU_ASSERT_STRING_EQUAL(block("messages.dat", "away"), "4.025 3.0 6\n");
	CU_ASSERT_STRING_EQUAL(block("messages.dat", "shade"), "4 8\n");
	EQUAL(shell("echo '{\"event\":12}' >> hand/messages.jsonl; $ORDEAL report hand"), 2);
	CONTAINS(shell_err(), "hand/messages.jsonl:9: invalid record");
	EQUAL(shell("rm hand/messages.jsonl; $ORDEAL report hand --plots messages"), 0);
	CONTAINS(shell_out(), "nothing to plot: the run has no trace");
	shell_end();
}

static void without_gnuplot(void)
{
	by_hand();
	EQUAL(shell("PATH=/nowhere $ORDEAL report hand"), 0);
	CONTAINS(shell_out(), "plots skipped: gnuplot not found");
	EQUAL(shell("test -s hand/cdf.gp -a ! -e hand/cdf.svg"), 0);
	shell_end();
}

/* ---- Comparisons ----------------------------------------------------------------------------- */

/* n2 crashes every half a second, a hundred milliseconds each time, and n1 is in doubt; of two
 * transactions in the first crash, and for 270 ms in calm. */
static const char crashes[] =
	"{ grep -v n2 series.csv; for t in 5 10 15 20 25 30; do "
	"echo ${t}00000000,n2,down,,0,; echo $((t + 1))00000000,n2,up,,0,; done; } > s && "
	"mv s series.csv && { echo heading; for t in 5 5 10 15 20 25 30; do "
	"echo 1,n2,n1,$((t * 10 - 1))0000000,$((t * 10 + 11))0000000,$((t * 10 + 15))0000000,"
	"committed; done; echo 2,n2,n1,3500000000,3770000000,3780000000,committed; } > "
	"transactions.csv";

static void crashes_block(void)
{
	by_hand();
	EQUAL(shell("cp -r hand calm"), 0);
	shell_file("crash", crashes);
	EQUAL(shell("cd hand && sh ../crash && cd .. && cp -r hand again && "
		    "$ORDEAL report hand again --compare --out b && cp b/blocked.* hand"),
	      0);
	CU_ASSERT_STRING_EQUAL(block("blocked.dat", "blocked-A"),
			       "0.100000 0.175000 0.110742 0.256178 6\n");
	CONTAINS(shell_text("hand/blocked.gp"), "waiting = 0.100000\n");
	CONTAINS(shell_text("hand/blocked.txt"),
		 "L = 0.10 is the mean number of participants in hand");
	CONTAINS(shell_text("hand/blocked.txt"), ", 6 crashes\n");
	EQUAL(shell("! command -v gnuplot || test -s hand/blocked.svg -a -s hand/blocked.pdf"), 0);
	EQUAL(shell("$ORDEAL report hand calm --compare --out b && test ! -e b/blocked.gp"), 0);
	EQUAL(shell("sed -i '/30........,n2/d; /31........,n2/d' again/series.csv && "
		    "$ORDEAL report hand again --compare --out d && test ! -e d/blocked.gp"),
	      0);
	shell_end();
}

/* What is compared there differs by its cluster alone, and by the number of who coordinates. */
static void blocked_in_one_world(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL lint \"$HERE\"/reports/blocked/*.yaml"), 0);
	EQUAL(shell("for f in \"$HERE\"/reports/blocked/*.yaml; do "
		    "sed '/^name:/,/^network:/d; s/target: n[0-9]*/target/' \"$f\" | cksum; done | "
		    "sort -u | wc -l"),
	      0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "1\n");
	shell_end();
}

/* ---- Refusals -------------------------------------------------------------------------------- */

/* Each is a line behind a vote of n2 at 2 s, in a run of two processes that ended at 5 s. */
static void votes_that_cannot_be(void)
{
	static const char *const wrong[] = {
		"2,n1,n2,3000000000",
		"2,n1,n3,3000000000,,,",
		"2,n1,n0,3000000000,,,",
		"2,n1,c1,3000000000,,,",
		"2,n1,n99999999999999999999,3000000000,,,",
		"2,n1,n2,,,,",
		"2,n1,n2,1000000000,,,",
		"2,n1,n2,6000000000,,,",
		"2,n1,n2,3000000000,,6000000000,committed",
		"2,n1,n2,3000000000,,2500000000,committed",
		"2,n1,n2,3000000000,,4000000000,",
		"2,n1,n2,3000000000,,4000000000,perhaps",
		"2,n1,n2,3000000000,,,committed",
	};
	char line[200];

	by_hand();
	for (size_t i = 0; i < sizeof(wrong) / sizeof(wrong[0]); i++) {
		snprintf(line, sizeof(line),
			 "{ echo heading; echo 1,n1,n2,2000000000,,,; echo %s; } > "
			 "hand/transactions.csv; $ORDEAL report hand",
			 wrong[i]);
		EQUAL(shell(line), 2);
		CONTAINS(shell_err(), "hand/transactions.csv:3: invalid row");
	}
	EQUAL(shell("rm hand/transactions.csv; ln -s transactions.csv hand; $ORDEAL report hand"),
	      2);
	CONTAINS(shell_err(), "cannot read hand/transactions.csv: ");
	shell_end();
}

static void refusals(void)
{
	static const struct {
		const char *line, *says;
	} wrong[] = {
		{"$ORDEAL report", "needs a folder of results"},
		{"$ORDEAL report nowhere", "cannot read nowhere: No such file"},
		{"mkdir empty && $ORDEAL report empty", "empty contains no results"},
		{"$ORDEAL report hand --plots ribon", "did you mean ribbon?"},
		{"$ORDEAL report hand --compare", "1 result to compare; accepted: 2 to 7"},
		{"$ORDEAL report hand hand/series.csv --compare", "series.csv contains no results"},
		{"$ORDEAL report hand --out ''", "the path must not be empty"},
		{"cp -r hand h1; echo '{}' > h1/verdict.json; $ORDEAL report h1",
		 "h1/verdict.json is not a run's verdict"},
		{"cp -r hand h2; echo '{\"process\": 1}' >> h2/history.jsonl; $ORDEAL report h2",
		 "h2/history.jsonl:12: invalid record"},
		{"cp -r hand h3; echo '{\"process\": 99999999999, \"type\": \"ok\", \"time\": 1}' "
		 ">> "
		 "h3/history.jsonl; $ORDEAL report h3",
		 "h3/history.jsonl:12: invalid record"},
		{"cp -r hand h4; echo 7,n1 >> h4/series.csv; $ORDEAL report h4",
		 "h4/series.csv:6: invalid row"},
		{"cp -r hand h5; echo 7,n99,up,,1, >> h5/series.csv; $ORDEAL report h5",
		 "h5/series.csv:6: invalid row"},
		{"cp -r hand h6; echo 9000000000,1,1,1,1,1,1 >> h6/metrics.csv; $ORDEAL report h6",
		 "h6/metrics.csv:6: invalid row"},
		{"cp -r hand h7; rm h7/series.csv; $ORDEAL report h7", "cannot read h7/series.csv"},
		{"cp -r hand h8; sed -i 's/hand/foot/' h8/verdict.json; mkdir two; "
		 "cp -r hand h8 two; $ORDEAL report two hand --compare",
		 "results of several scenarios"},
	};

	by_hand();
	for (size_t i = 0; i < sizeof(wrong) / sizeof(wrong[0]); i++) {
		EQUAL(shell(wrong[i].line), 2);
		CONTAINS(shell_err(), wrong[i].says);
	}
	EQUAL(shell("test -e out"), 1);
	EQUAL(shell("rm -r h1; cp -r hand h1; mkdir h1/cdf.dat; $ORDEAL report h1"), 2);
	CONTAINS(shell_err(), "cannot write h1/cdf.dat");
	CU_ASSERT_STRING_EQUAL(shell_out(), ""); /* no pictures are promised */
	shell_end();
}

CU_TestInfo report_tests[] = {
	{"a picture's figures are those that are counted by hand", figures_by_hand},
	{"a curve that is another is not drawn", a_curve_that_is_another_is_not_drawn},
	{"faults are shaded once, and named with their amounts; the caption names the bug",
	 faults_are_shaded_once},
	{"a legend names what occurs", legends_name_what_occurs},
	{"names of faults stay in the picture, beside the tick of their bar",
	 names_of_faults_stay_in_the_picture},
	{"a logarithmic axis has numbers enough to be read", logarithmic_axes_can_be_read},
	{"a picture without anything to see says so", nothing_to_see_is_said},
	{"the lines of availability end where the clients end", lines_end_where_clients_end},
	{"the time axis marks the warm-up, and ends with the data", time_axis_ends_with_the_data},
	{"a ribbon goes on after gaps", a_ribbon_goes_on_after_gaps},
	{"buckets that were avoidable for the most part are drawn so", mostly_avoidable_is_drawn},
	{"moments are seen, and what cannot be seen is in no legend", moments_are_seen},
	{"a leader's term stands clear of the lines across its lane", a_term_is_clear_of_lines},
	{"transactions that wait at once lie above each other", transactions_have_rows},
	{"how long the longest waited, and for whom, stands where there is room",
	 the_longest_wait_is_told},
	{"however many wait, they stay in their lane", crowds_stay_in_their_lane},
	{"short waits are run together", short_waits_are_one_texture},
	{"messages are arrows from who sent them to who was told; what got lost is on its way",
	 who_told_whom_what},
	{"where nobody voted there is no picture of transactions",
	 without_votes_there_is_no_picture_of_them},
	{"a report draws the same pictures as the run", the_same_pictures},
	{"a report without gnuplot skips the plots", without_gnuplot},
	{"how long crashes of a coordinator block transactions", crashes_block},
	{"protocols are compared by it in one world", blocked_in_one_world},
	{"a report refuses what is no result", refusals},
	{"a report refuses votes that cannot be", votes_that_cannot_be},
	CU_TEST_INFO_NULL,
};
