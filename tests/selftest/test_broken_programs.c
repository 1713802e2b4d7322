/*
 * Self-test: the part of broken_by_design for external nodes, servers and Maelstrom programs. A
 * store that stops serving an operation, ignores one node or holds a request is violated in every
 * seed. The same store holds if its flaw ends before the heal. The stores are in programs/.
 */
#include "tests/cli/shell.h"
#include "tests/samples.h"
#include "tests/tests.h"

#define COUNT(array) (sizeof(array) / sizeof((array)[0]))
#define SERVICE      "liveness usefulness responsiveness"
#define LOAD(run)                                                                                  \
	"workload: {clients: 3, rate: 20/s, arrival: poisson, keys: 2, timeout: 500ms, "           \
	"mix: {read: 40%, write: 40%, cas: 20%}}\nrun: {duration: 2s, heal: 1500ms, seeds: 1" run  \
	"}\n"
#define ONE_REQUEST(run)                                                                           \
	"workload: {clients: 1, keys: 1, timeout: 20s, patience: 0s, "                             \
	"script: [{at: 700ms, client: c1, asks: n1, to: write k0}]}\n"                             \
	"run: {" run "}\n"
#define LONG_PAUSE ONE_REQUEST("duration: 31s, heal: 30s")
#define QUIET_HEAL ONE_REQUEST("duration: 1s, quiet_after_heal: true")

enum { NODES = 3, SAMPLED = 2, ALL = 18 };
/* A flaw ends before the heal, in the service check, or never. */
enum { PASSING_MS = 1000, LATE_MS = 15000, LASTING_MS = 1000000000 };

static const struct kind {
	const char *name;
	const char *before, *after; /* The scenario, around the arguments of the program. */
	const char *lacks;          /* The flaws and operations that it cannot express. */
	int first_node;             /* The number of the first node in reports. */
} kinds[] = {
	{"external node", "cluster: {nodes: 3, app: register, exec: './stalling_node ",
	 " <&3 >&4'}\n", "errs closes unconfirmed cas", 1},
	{"server", "cluster: {nodes: 3}\nserver:\n  command: ./stalling_server ",
	 " {{id}}\n  name: store\n  ports: {client: 8000}\n  timeout: 100ms\n  client:\n"
	 "    type: http\n"
	 "    read: {path: '/read/{{key}}', refused: '^503'}\n"
	 "    write: {path: '/write/{{key}}/{{value}}', refused: '^503'}\n"
	 "    cas: {path: '/cas/{{key}}/{{value}}/{{expected}}', refused: '^503'}\n",
	 "", 1},
	{"Maelstrom program",
	 "cluster: {nodes: 3}\nmaelstrom:\n  workload: lin-kv\n  command: ./stalling_maelstrom ",
	 "\n  faults: [partition, kill]\n", "circles closes unconfirmed", 0},
	{"Python node", "cluster: {nodes: 3, app: register, exec: 'python3 -S stalling_node.py ",
	 "'}\n", "errs closes unconfirmed cas", 1},
};

enum scope {
	ONE_OPERATION, /* One type of operation, at every node. */
	ONE_NODE,      /* Every operation, at any one node. */
	ONE_FOLLOWER,  /* The same, but not at n1, which has the data. */
	EVERYTHING,
	BYSTANDER, /* The same, while a harmless fault is active on another node. */
};

static const struct design {
	const char *flaw;
	enum scope scope;
	unsigned until_ms;
	const char *load;
	const char *violates; /* The checkers that may report it. NULL: the run holds. */
} designs[] = {
	{"none", EVERYTHING, LASTING_MS, LOAD(""), NULL},
	{"none", EVERYTHING, LASTING_MS, LOAD(", every_node_serves: true"), NULL},
	{"none", EVERYTHING, LASTING_MS, LONG_PAUSE, NULL},
	{"refuses", ONE_OPERATION, LASTING_MS, LOAD(""), SERVICE},
	{"errs", ONE_OPERATION, LASTING_MS, LOAD(""), SERVICE},
	{"circles", ONE_OPERATION, LASTING_MS, LOAD(""), SERVICE},
	{"drops", ONE_OPERATION, LASTING_MS, LOAD(""), SERVICE},
	{"holds", ONE_OPERATION, LASTING_MS, LOAD(""), SERVICE},
	{"unconfirmed", EVERYTHING, LASTING_MS, LOAD(""), "usefulness"},
	{"drops", ONE_NODE, LASTING_MS, LOAD(""), SERVICE},
	{"closes", ONE_NODE, LASTING_MS, LOAD(""), SERVICE},
	{"refuses", ONE_FOLLOWER, LASTING_MS, LOAD(""), NULL},
	{"errs", ONE_FOLLOWER, LASTING_MS, LOAD(""), NULL},
	{"refuses", ONE_FOLLOWER, LASTING_MS, LOAD(", every_node_serves: true"), SERVICE},
	{"errs", ONE_FOLLOWER, LASTING_MS, LOAD(", every_node_serves: true"), SERVICE},
	{"holds", EVERYTHING, PASSING_MS, LONG_PAUSE, "responsiveness"},
	{"holds", EVERYTHING, PASSING_MS, QUIET_HEAL, "responsiveness"},
	{"refuses", EVERYTHING, PASSING_MS, LOAD(""), NULL},
	{"errs", EVERYTHING, PASSING_MS, LOAD(""), NULL},
	{"circles", EVERYTHING, PASSING_MS, LOAD(""), NULL},
	{"drops", EVERYTHING, PASSING_MS, LOAD(""), NULL},
	{"closes", EVERYTHING, PASSING_MS, LOAD(""), NULL},
	{"closes", ONE_FOLLOWER, LATE_MS, LOAD(""), NULL},
	{"none", BYSTANDER, LASTING_MS, LONG_PAUSE, NULL},
	{"holds", BYSTANDER, PASSING_MS, LONG_PAUSE, "responsiveness"},
};

/* Returns whether the checker that the summary names is one of `checkers`. */
static bool violated_one_of(const char *checkers)
{
	const char *report = strstr(shell_out(), " violated ");
	char checker[40];

	return report && sscanf(report, " violated %39[a-z-]", checker) == 1 &&
	       strstr(checkers, checker);
}

/* `number` is the seed, and also selects the operation, the node and the fault. Returns true if
 * the result is right. */
static bool run_case(const struct kind *kind, const struct design *design, unsigned number)
{
	static const char *const operations[] = {"write", "read", "cas"};
	static const char *const faults[] = {"", "{at: 100ms, crash: n3, for: 100ms}",
					     "{at: 100ms, isolate: n2, for: 100ms}"};
	static const char *const harmless[] = {"{at: 0s, slow_disk: n3, times: 100}",
					       "{at: 0s, delay: n2 -> n3, by: 1ms}"};
	const char *fault = design->scope == BYSTANDER ? harmless[number % COUNT(harmless)]
						       : faults[number / NODES % COUNT(faults)];
	const char *operation = operations[number % (strstr(kind->lacks, "cas") ? 2 : 3)];
	char node[8] = "all", text[2000];

	if (design->scope == ONE_NODE)
		snprintf(node, sizeof(node), "%u", 1 + number % NODES);
	if (design->scope == ONE_FOLLOWER)
		snprintf(node, sizeof(node), "%u", 2 + number % (NODES - 1));
	snprintf(text, sizeof(text), "scenario: 1\nname: s\n%s%s %s %s 600 %u%s%sfaults: [%s]\n",
		 kind->before, design->flaw, node,
		 design->scope == ONE_OPERATION ? operation : "all", design->until_ms, kind->after,
		 design->load, fault);
	shell_file("s.yaml", text);
	/* A defect that passes may be inconclusive, but must not be a violation. */
	snprintf(text, sizeof(text), "$ORDEAL run s.yaml --seed %u --jobs 1 --no-plots%s", number,
		 design->violates || design->until_ms == LASTING_MS ? ""
								    : " --set run.strict=false");
	const int status = shell(text);
	const bool refuses = design->until_ms == LASTING_MS && design->scope == ONE_FOLLOWER;
	bool right = design->violates ? status == 1 && violated_one_of(design->violates)
				      : status == (refuses ? 3 : 0);

	/* The result names the follower that does not serve, and no other node. */
	if (!design->violates && design->until_ms == LASTING_MS) {
		const char *condition = strstr(shell_out(), "had nodes that");

		snprintf(text, sizeof(text), "(n%ld)",
			 strtol(node, NULL, 10) - 1 + kind->first_node);
		right &= design->scope == ONE_FOLLOWER ? condition && strstr(condition, text)
						       : !condition;
	}
	if (!right)
		printf("\n  this %s should %s in seed %u:\n%s%s%s", kind->name,
		       design->violates ? "be violated" : "hold", number, shell_text("s.yaml"),
		       shell_out(), shell_err());
	return right;
}

static bool is_first_with_its_verdict(const struct design *design)
{
	const char *verdict = design->violates ? design->violates : "";

	for (const struct design *earlier = designs; earlier < design; earlier++)
		if (!strcmp(earlier->violates ? earlier->violates : "", verdict))
			return false;
	return true;
}

/* Below the level `complete`, one design stands for each verdict. */
static void cross(const struct kind *kind, const char *build, enum test_level complete)
{
	unsigned cases = samples_count(1, SAMPLED, ALL), wrong = 0;

	shell_begin();
	EQUAL(shell(build), 0);
	for (unsigned i = 0; i < COUNT(designs); i++) {
		if (test_level() < complete && !is_first_with_its_verdict(&designs[i]))
			continue;
		for (unsigned k = 0; k < cases && !strstr(kind->lacks, designs[i].flaw); k++)
			wrong += !run_case(kind, &designs[i], 1 + samples_seed(i + 5 * k) % ALL);
	}
	EQUAL(wrong, 0);
	shell_end();
}

#define COPY(name) "cp $BUILT/selftest/programs/" name " ."

static void external_nodes(void)
{
	cross(&kinds[0], COPY("stalling_node"), LEVEL_FULL);
}

static void servers(void)
{
	cross(&kinds[1], COPY("stalling_server"), LEVEL_FULL);
}

static void maelstrom_programs(void)
{
	cross(&kinds[2], COPY("stalling_maelstrom"), LEVEL_FULL);
}

static void python_nodes(void)
{
	cross(&kinds[3],
	      "cd $HERE && cp tests/selftest/programs/stalling_node.py "
	      "protocols/external/python/ordeal.py sim/cli/template/python/*.py $T && "
	      "python3 -m compileall -lq $T",
	      LEVEL_ALL);
}

CU_TestInfo broken_programs_tests[] = {
	{"an external node that stops serving is violated", external_nodes},
	{"a server that stops serving is violated", servers},
	{"a Maelstrom program that stops serving is violated", maelstrom_programs},
	{"a Python node that stops serving is violated", python_nodes},
	CU_TEST_INFO_NULL,
};
