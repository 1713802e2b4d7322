/* The story of a violation: its subjects, results and steps, stuck nodes, and repeating messages.
 */
#include "sim/base/text_buffer.h"
#include "tests/cli/shell.h"
#include "tests/samples.h"
#include "tests/tests.h"

#define WITH_SDK  "PYTHONPATH=$HERE/protocols/external/python "
#define ZOO(name) "$ORDEAL run zoo/" name " --no-plots --jobs 1 --verbose"
#define RUN_POLLER(mistake)                                                                        \
	WITH_SDK "$ORDEAL run s.yaml --no-plots --exec 'python3 -B stories.py " mistake "' "

/* Runs a line. shell_out() then has its output with one line for each item of a story. A step or a
 * node's item starts with "|", or with ">" if it is marked, and has no time or event. */
static int report(const char *line)
{
	return shell_taking(
		text_printf("%s >log; status=$?; sed -E 's/^# ?//; s/^  story of/@&/; "
			    "s/^> +[0-9.]+s +[0-9]+ /@> /; s/^ +[0-9]+[.][0-9]{3}s +[0-9]+ /@| /; "
			    "s/^( {16}|  at the end +)n/@| n/' log | tr -s ' \\n' ' ' | "
			    "sed 's/ @ */\\n/g' | tee story; exit $status",
			    line));
}

/* Returns true if a line of the last report matches the regular expression. */
static bool has_line(const char *pattern)
{
	shell_file("pattern", pattern);
	return shell("grep -Eqf pattern story") == 0;
}

static void a_term_has_its_votes(void)
{
	shell_begin();
	EQUAL(report(ZOO("01-vote-not-persisted")), 0);
	CU_ASSERT(has_line("^story of term 1$"));
	CU_ASSERT(has_line("^. n3 .*voted for n. #[0-9]+, restarted #[0-9]+, voted for n. #"));
	CU_ASSERT(has_line("^> .*n3 received RequestVote term=1 .* => .*granted=yes"));
	shell_end();
}

static void entries_slots_and_transactions_are_subjects(void)
{
	shell_begin();
	EQUAL(report(ZOO("14-truncates-matching-suffix")), 0);
	CU_ASSERT(has_line("^story of entry [0-9]+$"));
	CU_ASSERT(has_line("^. n. appended .term [0-9]+. #.*, truncated #"));
	CU_ASSERT(has_line("^. n. appended .*, synced #.*, committed #"));
	EQUAL(report(ZOO("22-acks-before-durable")), 0);
	CU_ASSERT(has_line("^story of entry [0-9]+$"));
	EQUAL(report(ZOO("multipaxos-trusts-old-vote")), 0);
	CU_ASSERT(has_line("^story of slot [0-9]+$"));
	CU_ASSERT(has_line("^. n. .*accepted .ballot [0-9]+. #.*, chose "));
	EQUAL(report(ZOO("84-aborts-prepared")), 0);
	CU_ASSERT(has_line("^story of transaction [0-9]+$"));
	CU_ASSERT(has_line("^. n. .*voted yes #.*decided abort #"));
	CU_ASSERT(has_line("^> .*timer take part(.[0-9]+.)? => .*decided abort"));
	shell_end();
}

static void a_crash_loses_an_entry(void)
{
	shell_begin();
	shell_file("n.py", "from ordeal import Node, Protocol, serve\n"
			   "class Server(Node):\n"
			   "    def on_boot(self, boot): self.last = len(boot.log)\n"
			   "    def on_request(self, r):\n"
			   "        self.last += 1\n"
			   "        self.append(self.last, 1, r.data)\n"
			   "        self.apply(self.last, r.data)\n"
			   "serve(Protocol(name='lossy', timeout=10**8), Server)\n");
	shell_file("s.yaml", "scenario: 1\nname: s\n"
			     "cluster: {exec: python3 -B n.py, nodes: 1, app: register}\n"
			     "workload: {clients: 1, timeout: 50ms, mix: {write: 100%}}\n"
			     "disk: {sync: 10s}\nrun: {duration: 1s, warmup: 0s, seeds: 1..8}\n"
			     "faults: [{at: 20ms, crash: n1, for: 100ms}]\n");
	EQUAL(report(WITH_SDK "$ORDEAL run s.yaml --no-plots --jobs 1 --fail-fast --verbose"), 1);
	CU_ASSERT(has_line(
		"^. n1 appended .*, lost in a crash #[0-9]+, restarted #[0-9]+, appended"));
	shell_end();
}

static void a_wrong_response_has_its_result_and_source(void)
{
	static const char *const commands[] = {"run printer.yaml --no-plots --verbose",
					       "shrink printer.yaml --shrink-budget 1"};
	char line[300];

	shell_begin();
	for (size_t i = 0; i < sizeof(commands) / sizeof(commands[0]); i++) {
		snprintf(line, sizeof(line),
			 "cp $HERE/tests/external/printer.* . && " WITH_SDK
			 "$ORDEAL %s --jobs 1 --exec 'python3 -B printer.py no-op'",
			 commands[i]);
		report(line);
		CONTAINS(shell_out(),
			 "operation 3 (propose k0) returned null; it could have returned 1 ");
		CONTAINS(shell_out(), "came from entry 3, which does not hold operation 3");
		CONTAINS(shell_out(), "story of key k0\n| n1 applied operation 1 #");
	}
	shell_end();
}

static void a_refused_write_is_no_possible_result(void)
{
	shell_begin();
	shell_file("n.py", "from ordeal import Node, Protocol, serve\n"
			   "class Server(Node):\n"
			   "    last = 0\n"
			   "    def on_timer(self, name, key): self.refuse(key)\n"
			   "    def on_request(self, r):\n"
			   "        if r.read: return self.query(r)\n"
			   "        self.last += 1\n"
			   "        self.apply(self.last, r.data)\n"
			   "        self.set_timer('no', 10**8, key=r.id)\n"
			   "serve(Protocol(name='late', timeout=10**8, timers=['no']), Server)\n");
	shell_file("s.yaml", "scenario: 1\nname: s\nrun: {duration: 200ms, warmup: 0s, seeds: 1}\n"
			     "cluster: {exec: python3 -B n.py, nodes: 1, app: register}\n"
			     "workload: {clients: 6, keys: 1, patience: 0s}\n"
			     "stop_on: [linearizability]\n");
	EQUAL(report(WITH_SDK "$ORDEAL run s.yaml --no-plots"), 1);
	CONTAINS(shell_out(), "it could have returned null. ");
	CU_ASSERT(has_line("applied entry .*, on operation [0-9]+: write k0 = [0-9]+"));
	shell_end();
}

static void groups_and_layers_are_kept_apart(void)
{
	shell_begin();
	EQUAL(report(ZOO("dht-forgets-imported-keys")), 0);
	CU_ASSERT(has_line("^story of entry"));
	/* n3 and n5 have different logs, so no entry is in both. */
	EQUAL(shell("awk '/^story/ {n = 0} /^. n[35] appended/ && n++ {exit 1}' story"), 0);
	CU_ASSERT(!has_line("operator"));
	EQUAL(report(ZOO("blockstore-repairs-from-corrupt")), 0);
	CU_ASSERT(has_line("^story of request"));
	CU_ASSERT(!has_line("does not hold|operation [0-9]{6}"));
	shell_end();
}

static void a_finding_has_its_story(void)
{
	shell_begin();
	EQUAL(report("$ORDEAL fuzz --protocol raft --bug raft.acks-before-durable --runs 20 --jobs "
		     "1 --fail-fast --shrink-budget 20"),
	      1);
	CU_ASSERT(has_line("^> .*sent AppendEntriesReply.*, on AppendEntries"));
	EQUAL(shell("$ORDEAL run raft/calm --seed 1 --until 50 --trace --no-plots && ! grep "
		    "'\"story\"' out/latest/verdict.json"),
	      0);
	shell_end();
}

static void begin_poller(void)
{
	shell_begin();
	shell("cp $HERE/tests/external/stories.py .");
	shell_file("s.yaml", "scenario: 1\nname: s\n"
			     "cluster: {exec: python3 stories.py, nodes: 2, app: register}\n"
			     "network: {default: {latency: 300us}}\n"
			     "workload: {clients: 1, timeout: 100ms}\n"
			     "run: {duration: 20ms, heal: 10ms, warmup: 0s, seeds: 1, "
			     "max_events: 9000}\n");
}

static void a_stuck_node_has_its_wait(void)
{
	begin_poller();
	EQUAL(report(RUN_POLLER("deaf") "--verbose"), 1);
	CU_ASSERT(has_line("^. n1 up; waits for timer poll .*waits for n2: no reply to [0-9]+ "
			   "messages .Poll."));
	CU_ASSERT(has_line("^. n2 up; has no timer"));
	CU_ASSERT(has_line("n2 received Poll attempt=0 from n1 .*last of [0-9]+ similar]"));
	shell_end();
}

static void a_stuck_election_has_the_last_steps(void)
{
	begin_poller();
	shell_file("stories.py",
		   "from ordeal import Inspector, MessageType, Node, Protocol, serve\n"
		   "class Candidate(Node):\n"
		   "    def on_boot(self, boot):\n"
		   "        if self.id: self.append(1, 1, b'')\n"
		   "        for key in 7, 8, 9: self.set_timer('t', 100**(key - 4), key=key)\n"
		   "    def on_timer(self, name, key): self.send(1 - self.id, 'Vote', [])\n"
		   "    def on_message(self, message): pass\n"
		   "    def on_request(self, request): self.redirect(request.id, self.id)\n"
		   "serve(Protocol(name='e', timeout=10**7, timers=['t'],\n"
		   "    inspectors=[Inspector('role', ['candidate', 'leader'])],\n"
		   "    messages=[MessageType('Vote', [])]), Candidate)\n");
	EQUAL(report(RUN_POLLER("") "--verbose"), 1);
	CU_ASSERT(!has_line("story of entry"));
	CU_ASSERT(has_line("^. n1 up.* waits for timer t.9. "));
	CU_ASSERT(has_line("set timer t.7."));
	CU_ASSERT(has_line("n1 timer t.8. after 100ms => sent Vote"));
	CU_ASSERT(has_line("n2 received Vote from n1"));
	shell_end();
}

#define FUZZ_POLLER(mistake)                                                                       \
	WITH_SDK "$ORDEAL fuzz s.yaml --runs 1 --jobs 1 --set run.max_events=200 --set "           \
		 "nemesis=[] --set workload.clients=0 --set run.duration=1s --shrink-budget 1 "    \
		 "--exec 'python3 -B stories.py " mistake "'"

static void a_run_at_the_limit_is_checked_once(void)
{
	begin_poller();
	EQUAL(report("ORDEAL_LIBRARY=off " FUZZ_POLLER("logs-boots")), 3);
	CU_ASSERT(has_line("n1 received Reject .*last of [0-9]+ similar]"));
	CU_ASSERT(!has_line("withdrawn"));
	/* The search, the check and the trace. */
	EQUAL(shell("test $(grep -c 0 boots) = 3 && rm -r found"), 0);
	EQUAL(report(FUZZ_POLLER("shares")), 1);
	CONTAINS(shell_out(), "withdrawn in run 1: stories/unknown/limit-events");
	CONTAINS(shell_out(), "stories/not-deterministic");
	shell_end();
}

static void the_event_limit_counts_messages(void)
{
	begin_poller();
	EQUAL(report(RUN_POLLER("repeats") "--set run.max_events=400"), 3);
	CU_ASSERT(has_line("was reached; these repeat:.* Poll n1 -> n2 .[45][0-9]%[a-z ]*, "
			   "(19|20). in the run"));
	CU_ASSERT(has_line("n1 received Reject .* => sent Poll .*last of [0-9]+ similar]"));
	shell_end();
}

#define AS_SAMPLED "--set run.heal_events=5000"

static void only_a_hopeless_loop_ends_early(void)
{
	begin_poller();
	EQUAL(report(RUN_POLLER("repeats") AS_SAMPLED), 3);
	CONTAINS(shell_out(), "a growing loop of identical messages");
	CONTAINS(shell_out(), "finding stories/unknown/limit-events");
	/* Messages that differ may be making progress. */
	EQUAL(report(RUN_POLLER("counts") AS_SAMPLED), 3);
	CONTAINS(shell_out(), "the limit 'events' was reached");
	/* A pending timer may end the loop. */
	EQUAL(report(RUN_POLLER("waits") AS_SAMPLED), 3);
	CONTAINS(shell_out(), "the limit 'events' was reached");
	/* An ordinary scenario gets all of its events. */
	EQUAL(report(RUN_POLLER("repeats")), 3);
	CONTAINS(shell_out(), "the limit 'events' was reached");
	/* Without clients, the same busy cluster owes nothing. */
	EQUAL(report(RUN_POLLER("repeats") "--set workload.clients=0 --set run.duration=200ms "
					   "--set expect=[safe]"),
	      0);
	shell_end();
}

/* Runs a program of causes.py. `keys` are further lines of its scenario. */
static int run_cause(const char *program, const char *keys, const char *flags)
{
	char text[600];

	snprintf(text, sizeof(text),
		 "scenario: 1\nname: s\nnetwork: {default: {latency: 1ms}}\n"
		 "cluster: {exec: python3 -B causes.py %s, nodes: 3, app: register}\n%s",
		 program, keys);
	shell_file("s.yaml", text);
	snprintf(text, sizeof(text),
		 "cp $HERE/tests/data/story/causes.py . && " WITH_SDK
		 "$ORDEAL run s.yaml --no-plots --jobs 1 --fail-fast %s",
		 flags);
	return report(text);
}

/* The marked step also releases the locks of another transaction. */
static void a_marked_step_shows_its_fact(void)
{
	shell_begin();
	EQUAL(report("$ORDEAL run zoo/e3pc-forgets-locks --no-plots --jobs 1"), 0);
	EQUAL(shell("fact=$(grep -oE -m 1 ' locked k[0-9]+ for transaction [0-9]+' log) && "
		    "grep '^>' story | grep -F \"$fact\""),
	      0);
	shell_end();
}

static void the_short_report_omits_the_background(void)
{
	shell_begin();
	EQUAL(report("$ORDEAL run zoo/14-truncates-matching-suffix --no-plots --jobs 1"), 0);
	CU_ASSERT(has_line("truncated"));
	CU_ASSERT(!has_line("story of|write [0-9]+:"));
	EQUAL(shell("test $(wc -l <log) -le 20"), 0);
	CONTAINS(shell_text("out/latest/verdict.json"), "\"verb\"");
	shell_end();
}

#define NO_CLIENTS "workload: {clients: 0}\nrun: {duration: 500ms, seeds: 1..8}\nexpect: [safe]\n"

static void a_decision_has_its_replies_and_printed_lines(void)
{
	shell_begin();
	EQUAL(run_cause("Counter",
			NO_CLIENTS "faults: [{at: 1ms, cut: n2 -> n3, for: 1ms}]\n"
				   "overrides: [{choice: latency, of: Ack, from: n2, to: n1, nth: "
				   "1, is: 170ms}]\n",
			""),
	      1);
	CU_ASSERT(has_line("n1 received Ack round=1 from n2 .reordered, took 0.170 s."));
	CU_ASSERT(has_line("n1 received Ack round=8 from n2"));
	CU_ASSERT(has_line("^> n1 .*on Ack from n3 printed: 16 replies"));
	CU_ASSERT(!has_line("round=[2-7]"));
	CU_ASSERT(has_line("fault: cut n2 -> n3, for 1ms"));
	EQUAL(run_cause("Counter", NO_CLIENTS "faults: [{at: 40ms, pause: n3, for: 30ms}]\n",
			"--verbose"),
	      1);
	CU_ASSERT(has_line("n3 received Beat round=1 from n1 #[0-9]+ .took 0.020 s."));
	shell_end();
}

static void a_quorum_has_the_replies_that_counted(void)
{
	shell_begin();
	EQUAL(run_cause("Matcher", NO_CLIENTS, ""), 1);
	CONTAINS(shell_out(), "> marks the violation)");
	CU_ASSERT(has_line("^> n1 .*on Ack from n3"));
	CU_ASSERT(has_line("n1 .*Ack.* from n2"));
	CU_ASSERT(!has_line("Ack round=[2-8] from n2"));
	shell_end();
}

static void a_repeated_rejection_has_its_request(void)
{
	shell_begin();
	EQUAL(run_cause("Rejecter",
			"workload: {clients: 1, timeout: 200ms}\n"
			"run: {duration: 200ms, heal: 100ms, seeds: 1}\n"
			"faults: [{at: 0s, cut: n3 -> n2, for: 90ms}]\n",
			""),
	      1);
	CU_ASSERT(has_line("n1 received Nack from n2.*last of [0-9]+ similar"));
	CU_ASSERT(has_line("n2 sent Nack to n1, on Copy count=[0-9]+ from n1"));
	CU_ASSERT(has_line("n3 BOOTED.* sent Beat to n2 .lost."));
	CU_ASSERT(!has_line("were lost|marks the violation[)]"));
	EQUAL(report("$ORDEAL run zoo/53-candidate-rejects-snapshot --no-plots --jobs 1"), 0);
	CU_ASSERT(has_line("n3 ignored InstallSnapshot .*similar"));
	shell_end();
}

static void a_stuck_cluster_has_its_loop_marked(void)
{
	shell_begin();
	EQUAL(report("$ORDEAL run zoo/101-denial-resets-timer --no-plots --jobs 1"), 0);
	CU_ASSERT(has_line("^> n1 .*granted=no to n3.*postpones timer election"));
	EQUAL(shell("test $(grep -c '^>' story) = 1"), 0);
	CONTAINS(shell_text("out/latest/verdict.json"), "\"loops\": true");
	/* The heartbeats of a leader repeat too, but they are not why it is stuck. */
	EQUAL(report("$ORDEAL run zoo/69-skips-holes --no-plots --jobs 1"), 0);
	CU_ASSERT(has_line("similar") && !has_line("^>"));
	shell_end();
}

static void a_crash_has_its_handler(void)
{
	shell_begin();
	EQUAL(run_cause("LateReport",
			NO_CLIENTS
			"disk: {sync: 20ms}\nfaults: [{at: 95ms, crash: n1, for: 150ms}]\n",
			""),
	      1);
	CU_ASSERT(has_line("n1 handled timer tick; crashed in this step"));
	CU_ASSERT(has_line("hint n1 may have loaded a term that it never reported"));
	EQUAL(run_cause("Gap", NO_CLIENTS "faults: [{at: 95ms, crash: n1, for: 150ms}]\n", ""), 1);
	CU_ASSERT(has_line(
		"^> n1 BOOTED restart with a gap between its snapshot .1. and its log .4."));
	shell_end();
}

static void lost_replies_are_counted(void)
{
	shell_begin();
	EQUAL(run_cause("Counter",
			"workload: {clients: 2, timeout: 200ms}\nrun: {duration: 6s, seeds: 1}\n"
			"faults: [{at: 0s, cut: n2 + n3 -> n1}]\n",
			""),
	      1);
	CU_ASSERT(has_line(
		"waits for n2: sent [0-9]+ messages .Beat. since #[0-9]+, [0-9]{2} replies lost"));
	CU_ASSERT(has_line("hint n1 can send but not receive.* stalls_in_partial_partitions"));
	shell_end();
}

static void steps_and_faults_are_in_the_trace(void)
{
	char line[200];

	shell_begin();
	for (unsigned i = 0; i < samples_count(1, 2, 20); i++) {
		snprintf(line, sizeof(line),
			 "python3 $HERE/tests/results/story_in_trace.py $ORDEAL "
			 "$HERE/scenarios/zoo %u",
			 samples_seed(i));
		EQUAL(shell(line), 0);
	}
	shell_end();
}

/* Runs a textbook protocol after an edit by sed. */
static void run_textbook(const char *protocol, const char *edit, const char *faults)
{
	char text[500];

	snprintf(text, sizeof(text),
		 "scenario: 1\nname: s\ncluster: {exec: python3 -B p/node.py, nodes: 3, app: kv}\n"
		 "network: {default: {latency: 2ms}}\n"
		 "run: {duration: 1300ms, heal: 1200ms, warmup: 0s, seeds: 1}\n"
		 "workload: {clients: 2, rate: 16/s, arrival: constant, keys: 3, timeout: 600ms}\n"
		 "faults: [%s]\n",
		 faults);
	shell_file("s.yaml", text);
	snprintf(text, sizeof(text),
		 "rm -rf p && $ORDEAL init p --from %s --language python && sed -i '%s' p/node.py "
		 "&& "
		 "$ORDEAL run s.yaml --no-plots --jobs 1",
		 protocol, edit);
	EQUAL(report(text), 1);
	EQUAL(shell("test $(wc -w <log) -le 300"), 0);
}

static void a_failed_request_leads_to_its_blocker(void)
{
	shell_begin();
	run_textbook("2pc", "s/^        if commit:$/        if not commit: return\\n&/",
		     "{at: 500ms, drop: all -> all, type: 'Yes', for: 200ms}");
	CU_ASSERT(has_line("^. n. sent refusal"));
	CU_ASSERT(has_line("transaction [0-9]+ has held its lock on k"));
	CU_ASSERT(has_line("decided abort.*, on Abort from"));
	run_textbook("2pc",
		     "s/\"votes\", TIMEOUT/\"votes\", 200000/; s/^PREPARES = [0-9]*/PREPARES = 1/",
		     "");
	CU_ASSERT(has_line("decided abort.*, on timer votes.* after 200us"));
	CU_ASSERT(has_line("received Yes .*round trip .*after the timeout"));
	run_textbook("paxos", "s/self.send_accepts(slot)/pass/",
		     "{at: 600ms, drop: all -> all, type: Accept, for: 120ms}");
	CU_ASSERT(has_line("^. n. did not respond"));
	CU_ASSERT(has_line("role=leader, applied 9; .*stuck at slot 10"));
	CU_ASSERT(has_line("proposed .* slot 10 .*sent Accept .*lost"));
	CU_ASSERT(!has_line("waits for timer|n. timer heartbeat|no node has proposed"));
	run_textbook("paxos", "s/self.next_slot += 1/& + (self.next_slot == 5)/", "");
	CU_ASSERT(has_line("stuck at slot 6, which no node has proposed"));
	run_textbook("raft", "s/min(progress.next_index, next_index)/progress.next_index/",
		     "{at: 500ms, crash: n3, for: 400ms}");
	CU_ASSERT(has_line("received Rejected .* from n3 .*similar"));
	CONTAINS(shell_text("out/latest/verdict.json"), "\"suspect\": \"n3\"");
	EQUAL(shell("grep -q ' now role=candidate term=1$' out/latest/trace.txt"), 0);
	shell_end();
}

static void responses_stay_apart_and_faults_are_counted(void)
{
	begin_poller();
	shell_file("stories.py", "from ordeal import Node, Protocol, serve\n"
				 "class Busy(Node):\n"
				 "    def on_request(self, request): self.redirect(request.id, 0)\n"
				 "serve(Protocol(name='busy', timeout=10**7), Busy)\n");
	shell("echo faults: >>s.yaml; seq -f '- {at: %g00us, pause: n2, for: 1us}' 20 >>s.yaml");
	EQUAL(report(RUN_POLLER("")), 1);
	CU_ASSERT(has_line("^. n1 sent redirect operation [0-9]+ .retry later."));
	CU_ASSERT(has_line("^. n2 sent redirect operation [0-9]+ to n1"));
	CU_ASSERT(has_line("the trace has 16 more faults"));
	EQUAL(shell("test $(grep -c 'fault: pause n2' log) = 4"), 0);
	shell_end();
}

/* The heal restarts n1 in the event in which its sync fails. */
static void a_boot_after_a_failed_sync_has_its_own_messages(void)
{
	begin_poller();
	shell_file("stories.py",
		   "from ordeal import Node, Protocol, serve\n"
		   "class Mute(Node):\n"
		   "    def on_boot(self, boot):\n"
		   "        if boot.reason != 'first': self.send(1, 'Hello', [])\n"
		   "        elif not self.id: self.set_timer('t', 10**6)\n"
		   "    def on_timer(self, name, key): self.put(0, b'x'); self.sync()\n"
		   "    def on_message(self, message): pass\n"
		   "    def on_request(self, request): pass\n"
		   "serve(Protocol(name='mute', timeout=10**7, timers=['t'],\n"
		   "    messages=['Hello']), Mute)\n");
	shell("echo 'faults: [{at: 0s, full_disk: n1}]' >>s.yaml");
	EQUAL(report(RUN_POLLER("") "--set disk.sync=9ms --verbose"), 1);
	CU_ASSERT(has_line("n1 DISK FAILED"));
	CU_ASSERT(has_line("n1 BOOTED restart => sent Hello"));
	CU_ASSERT(!has_line("disk synced"));
	shell_end();
}

static void a_stuck_cluster_has_its_heal_and_a_request_that_was_sent(void)
{
	begin_poller();
	shell_file("stories.py", "from ordeal import Node, Protocol, serve\n"
				 "class Busy(Node):\n"
				 "    def on_request(self, request): self.redirect(request.id)\n"
				 "serve(Protocol(name='busy', timeout=10**8), Busy)\n");
	EQUAL(report(RUN_POLLER("") "--set cluster.nodes=3 --set run.heal_mode=core"), 1);
	CU_ASSERT(has_line("partial heal core n. n., n. (down|cut off)"));
	/* Most operations of this run expire while their client waits to send them. */
	shell_file("s.yaml", "scenario: 1\nname: s\nbugs: [multipaxos.skips-holes]\n"
			     "cluster: {protocol: multipaxos, nodes: 2, app: register, options:\n"
			     "  {window: 81, snapshot: 4, sessions: 5, batch: 5, pipeline: 1}}\n"
			     "network: {default: {latency: 18ms}}\n"
			     "workload: {clients: 1, keys: 1, script:\n"
			     "  [{at: 2ms, client: c1, asks: n1, to: write k0}]}\n"
			     "run: {duration: 202ms, delay_after_heal: 750us, seeds: 13}\n"
			     "faults: [{at: 202ms, dismiss: follower}]\n");
	EQUAL(report("$ORDEAL run s.yaml --no-plots"), 1);
	CU_ASSERT(has_line("sent redirect operation"));
	shell_end();
}

CU_TestInfo story_tests[] = {
	{"a term has its votes", a_term_has_its_votes},
	{"entries, slots and transactions are subjects",
	 entries_slots_and_transactions_are_subjects},
	{"a crash loses an entry", a_crash_loses_an_entry},
	{"a wrong response has its result and source", a_wrong_response_has_its_result_and_source},
	{"a refused write is no possible result", a_refused_write_is_no_possible_result},
	{"groups and layers are kept apart", groups_and_layers_are_kept_apart},
	{"a finding has its story", a_finding_has_its_story},
	{"a stuck node has its wait", a_stuck_node_has_its_wait},
	{"a stuck election has the last steps", a_stuck_election_has_the_last_steps},
	{"a run at the limit is checked once", a_run_at_the_limit_is_checked_once},
	{"the event limit counts messages", the_event_limit_counts_messages},
	{"only a hopeless loop ends early", only_a_hopeless_loop_ends_early},
	{"a marked step shows its fact", a_marked_step_shows_its_fact},
	{"the short report omits the background", the_short_report_omits_the_background},
	{"a decision has its replies and printed lines",
	 a_decision_has_its_replies_and_printed_lines},
	{"a quorum has the replies that counted", a_quorum_has_the_replies_that_counted},
	{"a repeated rejection has its request", a_repeated_rejection_has_its_request},
	{"a stuck cluster has its loop marked", a_stuck_cluster_has_its_loop_marked},
	{"a crash has its handler", a_crash_has_its_handler},
	{"lost replies are counted", lost_replies_are_counted},
	{"steps and faults are in the trace", steps_and_faults_are_in_the_trace},
	{"a failed request leads to its blocker", a_failed_request_leads_to_its_blocker},
	{"responses stay apart, and faults are counted",
	 responses_stay_apart_and_faults_are_counted},
	{"a boot after a failed sync has its own messages",
	 a_boot_after_a_failed_sync_has_its_own_messages},
	{"a stuck cluster has its heal, and a request that was sent",
	 a_stuck_cluster_has_its_heal_and_a_request_that_was_sent},
	CU_TEST_INFO_NULL,
};
