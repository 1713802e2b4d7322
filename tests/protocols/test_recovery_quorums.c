/* The invariant `recovery-quorums`, with mistakes in the coordinator of e3pc. */
#include "protocols/threepc/threepc.h"
#include "tests/run/stage.h"

#include <string.h>

enum { NODES = 5 };
static enum mistake { NO_MISTAKE, COUNTS_FOR_ALL, IGNORES_ATTEMPTS } mistake;

static void on_state(struct env *env, void *state, process_id from, const void *body, size_t count)
{
	struct state response = *(const struct state *)body;

	if (mistake == IGNORES_ATTEMPTS)
		response.commits = 0;
	for (unsigned node = 0; node < NODES; node++)
		if (node == from || mistake == COUNTS_FOR_ALL)
			threepc_on_state(env, state, (process_id)node, &response, count);
}

/* Returns the number of runs whose first violation contains the text. */
static unsigned count_violations(enum mistake planted, const char *text)
{
	static struct message_type messages[MESSAGE_TYPES_MAX + 1];
	unsigned count = 0;

	open_theatres();
	parse("protocol: e3pc, nodes: 5, app: kv",
	      "workload: {clients: 4, keys: 50, think: 5ms}\nrun: {duration: 2s}\n"
	      "nemesis: [{every: 200ms, after: sent PreCommit, for: 600ms, choose: {crash: 1}}]\n");
	replace();
	for (unsigned i = 0; original->messages[i].name; i++)
		messages[i] = original->messages[i];
	messages[STATE].handle = on_state;
	changed.messages = messages;
	mistake = planted;
	for (uint64_t seed = 1; seed <= 10; seed++) {
		run_seed(seed);
		count += result.verdict == VIOLATED && strstr(result.check.first.sentence, text);
	}
	close_theatres();
	return count;
}

static void a_recovery_needs_a_quorum_and_its_latest_value(void)
{
	EQUAL(count_violations(NO_MISTAKE, ""), 0);
	CU_ASSERT(count_violations(COUNTS_FOR_ALL, "of the counted nodes responded") > 0);
	CU_ASSERT(count_violations(IGNORES_ATTEMPTS, "the responses require the value") > 0);
}

CU_TestInfo recovery_quorums_tests[] = {
	{"a recovery needs a quorum and its latest value",
	 a_recovery_needs_a_quorum_and_its_latest_value},
	CU_TEST_INFO_NULL,
};
