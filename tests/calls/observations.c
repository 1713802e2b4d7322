/*
 * Generators of observations and reports. The arguments are well-formed but mostly false, so the
 * checkers report many violations. The run continues after them.
 */
#include "tests/calls/calls.h"

/*
 * One letter for each of the arguments a, b and c, and then '+' if a command follows:
 *
 *   k  any number    i  a log index          I  a log index or 0     r  a request
 *   n  a member      m  a set of members     M  such a set or 0      d  a duration
 *   f  0 or 1        s  usually such a set   S  usually the same, or 0
 *   v  a vote        w  a fragment's index   W  a number of fragments
 *   0  unused        z  the size of the command
 */
static const char *const signatures[OBSERVATION_COUNT] = {
	[SAW_TERM_ENTERED] = "k00",
	[SAW_VOTED] = "kn0",
	[SAW_LEADER_ELECTED] = "kSS",
	[SAW_LEADER_STEPPED_DOWN] = "k00",
	[SAW_PROMISED] = "kkk",
	[SAW_PROPOSED] = "kkk+",
	[SAW_ACCEPTED] = "kk0+",
	[SAW_CHOSEN] = "kk0+",
	[SAW_APPENDED] = "ik0+",
	[SAW_TRUNCATED] = "i00",
	[SAW_COMMIT_ADVANCED] = "ikf",
	[SAW_VOTERS_CHANGED] = "imM",
	[SAW_READ_SERVED] = "rI0",
	[SAW_TXN_BEGUN] = "ksr",
	[SAW_TXN_VOTED] = "kv0",
	[SAW_TXN_DECIDED] = "kff",
	[SAW_LOCKED] = "kkf",
	[SAW_UNLOCKED] = "kk0",
	[SAW_TOKEN_HELD] = "kkd",
	[SAW_CONFIG_ACTIVATED] = "IsS",
	[SAW_SNAPSHOT_TAKEN] = "ISS+",
	[SAW_SNAPSHOT_RESTORED] = "ISS+",
	[SAW_LEASE_HELD] = "kdf",
	[SAW_BROADCAST] = "ki0",
	[SAW_DELIVERED] = "kif",
	[SAW_SLOT_ACQUIRED] = "kkk+",
	[SAW_SLOT_RELEASED] = "kkk+",
	[SAW_TOKEN_REQUESTED] = "k00",
	[SAW_TOKEN_RELEASED] = "kk0",
	[SAW_TOKEN_USED] = "kkf",
	[SAW_SESSION_RENEWED] = "kId",
	[SAW_SESSION_ENDED] = "kif",
	[SAW_SESSION_KEY_READ] = "kIk",
	[SAW_KEY_CHANGED] = "ki0+",
	[SAW_WATCH_STARTED] = "kkI",
	[SAW_WATCH_DELIVERED] = "kik+",
	[SAW_WATCH_PROGRESS] = "kI0",
	[SAW_BLOCK_WRITTEN] = "kW0+",
	[SAW_FRAGMENT_ENCODED] = "kwz+",
	[SAW_BLOCK_PLACED] = "kks",
	[SAW_BLOCK_DELETED] = "k00",
	[SAW_BLOCK_READ] = "k00+",
	[SAW_IN_SYNC_CHANGED] = "sW0",
	[SAW_INSTANCE_REGISTERED] = "kkk+",
	[SAW_LOOKUP_STARTED] = "rk0",
	[SAW_INSTANCE_LISTED] = "rIk",
	[SAW_LOOKUP_SERVED] = "rI0",
	[SAW_FAST_ACCEPTED] = "kk0+",
	[SAW_FOLLOWER_MATCHED] = "nIk",
	[SAW_FOLLOWER_CAUGHT_UP] = "nk0",
	[SAW_LEADER_ACKNOWLEDGED] = "nk0",
	[SAW_READ_CONFIRMED] = "rk0",
	[SAW_LEASE_PROMISED] = "nkd",
	[SAW_LEASE_USED] = "kd0",
	[SAW_ROUND_ANSWERED] = "nkf",
	[SAW_QUORUM_COUNTED] = "kfw",
	[SAW_VOTES_REQUESTED] = "k00",
	[SAW_CANDIDATE_ENDORSED] = "nk0",
	[SAW_VOTE_STORED] = "kn0",
	[SAW_COMPACTED] = "I00",
	[SAW_LAST_VOTE_SENT] = "kk0",
	[SAW_MAJORITY_COUNTED] = "kkm+",
};

static uint64_t argument(const struct callback *call, char letter, size_t size)
{
	const struct kept_request *request = letter == 'r' ? any_request(call) : NULL;

	switch (letter) {
	case 'k': return any_key(call);
	case 'i': return any_index(call);
	case 'I': return below(call, 4) ? any_index(call) : 0;
	case 'r': return request ? request->id : 0;
	case 'n': return any_member(call, env_group(call->env));
	case 'm': return any_members(call);
	case 'M': return below(call, 2) ? any_members(call) : 0;
	case 's': return is_extreme(call) ? any_key(call) : any_members(call);
	case 'S': return below(call, 2) ? argument(call, 's', size) : 0;
	case 'd': return is_extreme(call) ? INT64_MAX : below(call, 4) * 100 * MILLISECONDS;
	case 'f': return below(call, 2);
	case 'v': return below(call, ONLY_HAS_READ + 1);
	case 'w': return below(call, is_extreme(call) ? FRAGMENTS_MAX : 3);
	case 'W': return 1 + below(call, is_extreme(call) ? FRAGMENTS_MAX : 3);
	case 'z': return size;
	default: return 0;
	}
}

static bool observe(struct callback *call)
{
	unsigned what = below(call, OBSERVATION_COUNT);
	uint64_t arguments[3];
	const void *command = NULL;
	size_t size = 0;

	if (!plan.observations)
		return false;
	while (!(plan.observations >> what & 1))
		what = below(call, OBSERVATION_COUNT);
	CHECK(call, signatures[what] != NULL); /* A new observation needs a row. */
	if (signatures[what][3] == '+')
		command = any_bytes(call, below(call, 2) ? CELL_MAX : 1, &size);
	for (unsigned i = 0; i < COUNT(arguments); i++)
		arguments[i] = argument(call, signatures[what][i], size);
	if (what == SAW_LEADER_ELECTED || what == SAW_LEADER_STEPPED_DOWN)
		call->node->role = what == SAW_LEADER_ELECTED;
	env_observe(call->env, (enum observation)what, arguments[0], arguments[1], arguments[2],
		    command, size);
	return true;
}

static bool report(struct callback *call)
{
	static const size_t counts[EVENT_TYPES] = {0, INVARIANT_FIELDS_MAX, 1};
	unsigned type = below(call, EVENT_TYPES);
	uint64_t fields[INVARIANT_FIELDS_MAX];
	size_t size;
	const void *data = any_bytes(call, INVARIANT_DATA_MAX, &size);

	for (unsigned i = 0; i < INVARIANT_FIELDS_MAX; i++)
		fields[i] = any_key(call);
	env_report(call->env, type, counts[type] ? fields : NULL, counts[type], data, size);
	return true;
}

const struct generator observation_generators[] = {
	{"env_observe", IN_HANDLER, 80, observe},
	{"env_report", IN_HANDLER, 5, report},
	{0},
};
