/* See observation_calls.h. tests/external/calls.py compiles and runs the output with each SDK. */
#include "sim/cli/print/observation_calls.h"

#include <string.h>

#include "sim/check/check.h"
#include "sim/cli/args/cli.h"
#include "sim/external/external.h"
#include "sim/world/trace/observations.h"

/* Every observation that evidence_gaps.c suggests, or that observations.md lists, needs a row.
 */
static const struct observation_call {
	enum observation observation;
	const char *name, *arguments, *when;
	bool has_command;
} observation_calls[] = {
	{SAW_APPENDED, "appended", "entry, term",
	 "When the node appends to a log that it keeps in memory or in cells. Pass the entry's "
	 "index and term.",
	 true},
	{SAW_TRUNCATED, "truncated", "entry",
	 "When the node removes the entries of such a log from this entry's index on.", false},
	{SAW_TERM_ENTERED, "term_entered", "term",
	 "With the write of a new term, before the sync in the same handler.", false},
	{SAW_VOTES_REQUESTED, "votes_requested", "term",
	 "Each time a candidate requests votes or pre-votes for this term.", false},
	{SAW_CANDIDATE_ENDORSED, "candidate_endorsed", "candidate, term",
	 "When the node grants a vote or pre-vote after comparing logs as Raft does.", false},
	{SAW_VOTED, "voted", "term, candidate",
	 "With each vote's write, before the sync. Include its own and repeated votes, but no "
	 "pre-vote. Set `promises` in the type of the message that carries the vote.",
	 false},
	{SAW_VOTE_STORED, "vote_stored", "term, candidate",
	 "When the node writes its term and vote, or reads them at a boot. Pass 255 for no vote.",
	 false},
	{SAW_LEADER_ELECTED, "leader_elected", "term", "When the node becomes leader.", false},
	{SAW_LEADER_STEPPED_DOWN, "leader_stepped_down", "term",
	 "When the node stops being leader. Pass the term in which it led.", false},
	{SAW_FOLLOWER_MATCHED, "follower_matched", "follower, index, term",
	 "When the leader believes that a follower has durably stored its log up to this index.",
	 false},
	{SAW_COMMIT_ADVANCED, "commit_advanced", "index, term, leads",
	 "When the commit index rises, before applying. Pass the current term, and 1 if leader or "
	 "0.",
	 false},
	{SAW_LEADER_ACKNOWLEDGED, "leader_acknowledged", "leader, term",
	 "With each message that the leader may count to confirm reads.", false},
	{SAW_READ_CONFIRMED, "read_confirmed", "request, term",
	 "When the leader has counted a quorum for a read. Pass the request's ID.", false},
	{SAW_READ_SERVED, "read_served", "request, index",
	 "When the node serves an unlogged read. Pass the request's ID and the applied index.",
	 false},
	{SAW_LEASE_HELD, "lease_held", "term, nanos",
	 "When the leader gains or extends its lease. Pass the remaining time on its own clock.",
	 false},
	{SAW_LEASE_PROMISED, "lease_promised", "holder, term, nanos",
	 "With each response that may extend a lease. At a boot, pass 255 and the wait before a "
	 "vote.",
	 false},
	{SAW_PROMISED, "promised", "first, last, ballot",
	 "With the write of an acceptor's promise for this range of slots, before the sync.",
	 false},
	{SAW_LAST_VOTE_SENT, "last_vote_sent", "slot, ballot",
	 "When an acceptor responds in phase 1. Pass the ballot of the vote that it sends, or 0.",
	 false},
	{SAW_PROPOSED, "proposed", "slot, ballot", "When a proposer proposes a command.", true},
	{SAW_ACCEPTED, "accepted", "slot, ballot",
	 "With the write of an acceptor's vote, before the sync.", true},
	{SAW_CHOSEN, "chosen", "slot, ballot", "When the node learns that a command is chosen.",
	 true},
	{SAW_COMPACTED, "compacted", "index",
	 "When the node drops its entries or votes up to this index, because its stored snapshot "
	 "replaces them.",
	 false},
	{SAW_LOCKED, "locked", "key, transaction, exclusive",
	 "When a participant takes a lock, also after a restart. Pass 1 for a write lock, or 0.",
	 false},
	{SAW_TXN_BEGUN, "txn_begun", "transaction, participants, request",
	 "When the coordinator first requests votes. Pass a bit set of nodes, and a request ID or "
	 "0.",
	 false},
	{SAW_TXN_VOTED, "txn_voted", "transaction, vote",
	 "When a participant votes, before the sync: 0 is no, 1 is yes, and 2 is read-only.",
	 false},
	{SAW_TXN_DECIDED, "txn_decided", "transaction, commit",
	 "When the node writes a decision, or recovers it at a boot: 0 is abort, and 1 is commit.",
	 false},
	{SAW_UNLOCKED, "unlocked", "key, transaction", "When a participant releases a lock.",
	 false},
};

/* In a call, @ stands for the observation's name, and $ for its arguments. */
static const struct call_syntax {
	const char *language; /* For an SDK, the member `sdk` of its hello reply. */
	const char *comment, *integer, *call, *call_with_command;
	const char *term_field; /* The declaration of a message's term. */
} call_syntaxes[] = {
	{"c", "//", "uint64_t", "env_observe(env, @, $, NULL, 0);",
	 "env_observe(env, @, $, command, size);", "FIELD_TERM"},
	{"python", "#", "int", "self.observe(\"@\", $)", "self.observe(\"@\", $, data=command)",
	 "Field(NAME, \"term\")"},
	{"go", "//", "uint64", "env.Observe(\"@\", $)", "env.ObserveCommand(\"@\", command, $)",
	 "Kind: \"term\""},
	{"rust", "//", "u64", "env.observe(\"@\", &[$]);",
	 "env.observe_command(\"@\", &[$], command);", "FieldKind::Term"},
	{"java", "//", "long", "env.observe(\"@\", $);", "env.observeCommand(\"@\", command, $);",
	 "\"NAME:term\""},
	{"wire", "#", "integer", "{\"do\":\"observe\",\"type\":\"@\",\"fields\":[$]}",
	 "{\"do\":\"observe\",\"type\":\"@\",\"fields\":[$],\"data\":command_base64}",
	 "\"kind\":\"term\""},
};

enum {
	OBSERVATION_CALLS = sizeof(observation_calls) / sizeof(observation_calls[0]),
	CALL_SYNTAXES = sizeof(call_syntaxes) / sizeof(call_syntaxes[0])
};

static void print_call(FILE *out, const struct call_syntax *syntax,
		       const struct observation_call *call)
{
	const bool is_c = syntax == &call_syntaxes[0];
	const char *comma = strchr(call->arguments, ',');
	const char *zeros = !comma ? ", 0, 0" : !strchr(comma + 1, ',') ? ", 0" : "";

	fprintf(out, "\n%s %s\n", syntax->comment, call->when);
	for (const char *at = call->has_command ? syntax->call_with_command : syntax->call; *at;
	     at++)
		if (*at == '@')
			fputs(is_c ? observation_names[call->observation] : call->name, out);
		else if (*at == '$')
			fprintf(out, "%s%s", call->arguments, is_c ? zeros : "");
		else
			fputc(*at, out);
	fputc('\n', out);
}

/* Returns the index of `word`, or reports it and returns `count`. */
static size_t require_name(const char *kind, const char *word, const char *const *names,
			   size_t count)
{
	for (size_t i = 0; i < count; i++)
		if (strcasecmp(word, names[i]) == 0)
			return i;
	complain_unknown(kind, word, names, count);
	return count;
}

int observation_calls_print(FILE *out, const char *language, char *const *names, unsigned count)
{
	const char *languages[CALL_SYNTAXES], *known[OBSERVATION_CALLS];
	bool wanted[OBSERVATION_CALLS] = {0};

	for (size_t i = 0; i < CALL_SYNTAXES; i++)
		languages[i] = call_syntaxes[i].language;
	for (size_t i = 0; i < OBSERVATION_CALLS; i++)
		known[i] = observation_calls[i].name;
	const struct call_syntax *syntax = call_syntaxes + require_name("language", language,
									languages, CALL_SYNTAXES);

	if (syntax == call_syntaxes + CALL_SYNTAXES)
		return STATUS_UNUSABLE;
	for (unsigned i = 0; i < count; i++) {
		const char *name = names[i] + (strncmp(names[i], "SAW_", 4) == 0 ? 4 : 0);
		const size_t row = require_name("name for --calls", name, known, OBSERVATION_CALLS);

		if (row == OBSERVATION_CALLS)
			return STATUS_UNUSABLE;
		wanted[row] = true;
	}
	fprintf(out,
		"%s Add each name to the protocol's `observes`. Numbers and nodes have the type "
		"%s.\n",
		syntax->comment, syntax->integer);
	for (size_t i = 0; i < OBSERVATION_CALLS; i++)
		if (wanted[i] || !count)
			print_call(out, syntax, &observation_calls[i]);
	return STATUS_HELD;
}

static const struct call_syntax *syntax_of(const struct protocol *protocol)
{
	size_t syntax = external_command(protocol) ? 1 : 0;

	while (syntax && syntax + 1 < CALL_SYNTAXES &&
	       strcmp(call_syntaxes[syntax].language, external_sdk(protocol)) != 0)
		syntax++;
	return &call_syntaxes[syntax];
}

const char *observation_calls_term_field(const struct protocol *protocol)
{
	return syntax_of(protocol)->term_field;
}

void observation_calls_print_command(FILE *out, const struct protocol *protocol)
{
	shell_as_called(out, "ordeal explain --calls ");
	fputs(syntax_of(protocol)->language, out);
}

void observation_calls_print_names(FILE *out, uint64_t observations)
{
	for (size_t i = 0; i < OBSERVATION_CALLS; i++) {
		const uint64_t bit = UINT64_C(1) << observation_calls[i].observation;

		if (observations & bit)
			fprintf(out, " %s", observation_calls[i].name);
		observations &= ~bit;
	}
	assert(!observations);
}
