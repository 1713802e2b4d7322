/* Gives each line of the trace spool a subject and a verb. */
#include <inttypes.h>
#include <string.h>

#include "sim/base/memory.h"
#include "sim/check/rules.h"
#include "sim/results/story/internal.h"
#include "sim/world/trace/trace_text.h"

/* The observations that have a subject. It is their first argument, except as noted below. */
static const struct observation_meaning {
	enum subject_kind kind;
	const char *verb;
	const char *round; /* The name of the second argument, if it tells two values apart. */
} observation_meanings[OBSERVATION_COUNT] = {
	[SAW_TERM_ENTERED] = {SUBJECT_TERM, "entered", NULL},
	[SAW_VOTED] = {SUBJECT_TERM, "voted", NULL},
	[SAW_LEADER_ELECTED] = {SUBJECT_TERM, "elected", NULL},
	[SAW_LEADER_STEPPED_DOWN] = {SUBJECT_TERM, "stepped down", NULL},
	[SAW_PROMISED] = {SUBJECT_INDEX, "promised", "ballot"},
	[SAW_PROPOSED] = {SUBJECT_INDEX, "proposed", "ballot"},
	[SAW_ACCEPTED] = {SUBJECT_INDEX, "accepted", "ballot"},
	[SAW_FAST_ACCEPTED] = {SUBJECT_INDEX, "fast-accepted", "ballot"},
	[SAW_CHOSEN] = {SUBJECT_INDEX, "chose", "ballot"},
	[SAW_APPENDED] = {SUBJECT_INDEX, "appended", "term"},
	[SAW_TRUNCATED] = {SUBJECT_INDEX, "truncated", NULL},
	[SAW_COMMIT_ADVANCED] = {SUBJECT_INDEX, "committed", NULL},
	[SAW_CONFIG_ACTIVATED] = {SUBJECT_INDEX, "activated its configuration", NULL},
	[SAW_SNAPSHOT_TAKEN] = {SUBJECT_INDEX, "took a snapshot", NULL},
	[SAW_SNAPSHOT_RESTORED] = {SUBJECT_INDEX, "", NULL},
	[SAW_COMPACTED] = {SUBJECT_INDEX, "compacted", NULL},
	[SAW_LAST_VOTE_SENT] = {SUBJECT_INDEX, "reported its vote", "ballot"},
	[SAW_MAJORITY_COUNTED] = {SUBJECT_INDEX, "counted a majority", "ballot"},
	[SAW_LEASE_HELD] = {SUBJECT_TERM, "held a lease", NULL},
	[SAW_LEASE_PROMISED] = {SUBJECT_TERM, "promised a lease", NULL},
	[SAW_FOLLOWER_MATCHED] = {SUBJECT_INDEX, "", NULL},
	[SAW_CANDIDATE_ENDORSED] = {SUBJECT_TERM, "", NULL},
	[SAW_READ_SERVED] = {SUBJECT_REQUEST, "served", NULL},
	[SAW_READ_CONFIRMED] = {SUBJECT_REQUEST, "confirmed", NULL},
	[SAW_TXN_BEGUN] = {SUBJECT_TRANSACTION, "began the vote", NULL},
	[SAW_TXN_VOTED] = {SUBJECT_TRANSACTION, "voted", NULL},
	[SAW_TXN_DECIDED] = {SUBJECT_TRANSACTION, "decided", NULL},
	[SAW_LOCKED] = {SUBJECT_TRANSACTION, "locked", NULL},
	[SAW_UNLOCKED] = {SUBJECT_TRANSACTION, "unlocked", NULL},
};

static void set_meaning(struct action *action, const char *verb, enum subject_kind kind,
			uint64_t first, uint64_t last)
{
	snprintf(action->verb, sizeof(action->verb), "%s", verb);
	action->subject = (struct subject){.kind = kind, .first = first, .last = last};
}

static void interpret_observation(struct action *action, unsigned what, const uint64_t *arguments)
{
	const struct observation_meaning *meaning = &observation_meanings[what];
	const uint64_t a = arguments[0], b = arguments[1], c = arguments[2];
	const bool is_lock = what == SAW_LOCKED || what == SAW_UNLOCKED;
	const uint64_t item = is_lock || observation_names_peer(what) ? b : a;
	char name[8];

	if (!meaning->verb || (what == SAW_FOLLOWER_MATCHED && !item))
		return;
	set_meaning(action, meaning->verb, meaning->kind, item, item);
	char *detail = action->verb + strlen(action->verb);
	const size_t room = sizeof(action->verb) - strlen(action->verb);

	if (meaning->round)
		snprintf(detail, room, " (%s %" PRIu64 ")", meaning->round,
			 what == SAW_PROMISED ? c : b);
	if (is_lock)
		snprintf(detail, room, " k%" PRIu64 "%s", a,
			 what == SAW_LOCKED && !c ? " (shared)" : "");
	switch (what) {
	case SAW_PROMISED: action->subject.last = b; break;
	case SAW_COMPACTED: action->subject.first = 1; break;
	case SAW_TRUNCATED: action->subject.last = UINT64_MAX; break;
	case SAW_TXN_BEGUN: action->request = c; break;
	case SAW_VOTED:
		snprintf(detail, room, " for %s", endpoint_name((endpoint_t)b, name));
		break;
	case SAW_TXN_DECIDED: snprintf(detail, room, " %s", b ? "commit" : "abort"); break;
	case SAW_TXN_VOTED:
		snprintf(detail, room, " %s",
			 b == VOTES_YES  ? "yes"
			 : b == VOTES_NO ? "no"
					 : "read-only");
		break;
	default: break;
	}
}

static void interpret_message(struct action *action, const struct trace_line *line)
{
	static const char *const verbs[MESSAGE_CALL + 1] = {[MESSAGE_REQUEST] = "received",
							    [MESSAGE_ANSWER] = "answered",
							    [MESSAGE_REDIRECT] = "redirected",
							    [MESSAGE_REFUSAL] = "refused"};
	const struct topic *topic = &line->topic;

	if (verbs[line->head.subtype])
		set_meaning(action, verbs[line->head.subtype], SUBJECT_REQUEST, line->request,
			    line->request);
	else if (topic->has_slots)
		set_meaning(action, "", SUBJECT_INDEX, topic->first_slot, topic->last_slot);
	else if (topic->has_transaction)
		set_meaning(action, "", SUBJECT_TRANSACTION, topic->transaction,
			    topic->transaction);
}

static void interpret_line(struct action *action, const struct trace_line *line)
{
	const uint64_t index = line->arguments[0];

	switch (line->head.kind) {
	case TRACE_OBSERVATION:
		interpret_observation(action, line->head.subtype, line->arguments);
		break;
	case TRACE_APPEND: interpret_observation(action, SAW_APPENDED, line->arguments); break;
	case TRACE_APPLY:
		set_meaning(action, "applied", index ? SUBJECT_INDEX : SUBJECT_NONE, index, index);
		break;
	case TRACE_QUERY:
		set_meaning(action, "queried", SUBJECT_REQUEST, line->request, line->request);
		break;
	case TRACE_RESTORE:
		set_meaning(action, "restored from a snapshot", SUBJECT_INDEX, 1, index);
		break;
	case TRACE_WRITE:
		if (line->head.subtype == TRACE_LOG_TRUNCATE)
			interpret_observation(action, SAW_TRUNCATED, line->arguments);
		if (line->head.subtype == TRACE_LOG_DISCARD)
			set_meaning(action, "compacted", SUBJECT_INDEX, 1, index);
		break;
	case TRACE_CRASH:
	case TRACE_EXIT:
		set_meaning(action, "lost in a crash", SUBJECT_INDEX,
			    index + 1 - line->head.subtype, UINT64_MAX);
		break;
	case TRACE_BOOT:
		if (line->arguments[1])
			set_meaning(action, "missing from the disk", SUBJECT_INDEX,
				    line->arguments[1], line->arguments[2]);
		break;
	case TRACE_LINE_DURABLE:
		set_meaning(action, "synced", SUBJECT_INDEX, index, line->arguments[1]);
		break;
	default: break;
	}
}

static void print_voters(const char *label, const uint64_t *arguments, FILE *out)
{
	char nodes[SET_TEXT_MAX];

	fprintf(out, "%s index %" PRIu64, label, arguments[0]);
	if (arguments[1])
		fprintf(out, " {%s}", set_text(arguments[1], nodes));
	if (arguments[2])
		fprintf(out, " jointly with {%s}", set_text(arguments[2], nodes));
}

/* Prints an observation whose trace line has encoded arguments. Returns false for any other. */
static bool print_plainly(const struct action *action, const uint64_t *arguments, FILE *out)
{
	switch (action->head.subtype) {
	case SAW_VOTERS_CHANGED: print_voters("changed the voters from", arguments, out); break;
	case SAW_CONFIG_ACTIVATED:
		print_voters("activated the configuration at", arguments, out);
		break;
	case SAW_SNAPSHOT_TAKEN: print_voters("took a snapshot at", arguments, out); break;
	case SAW_SNAPSHOT_RESTORED: print_voters("restored a snapshot at", arguments, out); break;
	case SAW_TXN_VOTED:
	case SAW_TXN_DECIDED:
	case SAW_LOCKED:
	case SAW_UNLOCKED:
		fprintf(out, "%s for transaction %" PRIu64, action->verb, action->subject.first);
		break;
	case SAW_READ_SERVED:
		fprintf(out, "served operation %" PRIu64 " at index %" PRIu64,
			request_number(arguments[0]), arguments[1]);
		break;
	case SAW_READ_CONFIRMED:
		fprintf(out, "confirmed operation %" PRIu64 " in term %" PRIu64,
			request_number(arguments[0]), arguments[1]);
		break;
	case SAW_PROMISED:
		if (arguments[1] != UINT64_MAX && arguments[1] != arguments[0])
			return false;
		fprintf(out, "promised ballot %" PRIu64 " %s slot %" PRIu64, arguments[2],
			arguments[1] == UINT64_MAX ? "from" : "for", arguments[0]);
		break;
	default: return false;
	}
	return true;
}

/* Returns a new text without commands, sizes and write numbers, or NULL if the line has none. */
static char *brief_text(const struct trace_line *line)
{
	static const char *const writes[] = {[TRACE_LOG_TRUNCATE] = "truncated log from",
					     [TRACE_LOG_DISCARD] = "discarded log up to",
					     [TRACE_CELL_PUT] = "wrote cell",
					     [TRACE_CELL_DROP] = "dropped cell",
					     [TRACE_SNAPSHOT_STAGE] = "staged snapshot at",
					     [TRACE_SNAPSHOT_COMMIT] = "wrote snapshot"};
	const uint64_t index = line->arguments[0], round = line->arguments[1];
	const unsigned subtype = line->head.subtype;

	switch (line->head.kind) {
	case TRACE_WRITE:
		if (line->arguments[1]) /* See trace_written_file(). */
			return text_printf("wrote file %" PRIu64, line->arguments[1] - 1);
		return text_printf("%s %" PRIu64, writes[subtype], index);
	case TRACE_APPEND:
		return round ? text_printf("appended entry %" PRIu64 " of term %" PRIu64, index,
					   round)
			     : text_printf("appended entry %" PRIu64, index);
	case TRACE_LINE_DURABLE: return text_printf("synced log");
	case TRACE_QUERY:
		return index ? text_printf("read its state after entry %" PRIu64, index) : NULL;
	case TRACE_APPLY: return index ? text_printf("applied entry %" PRIu64, index) : NULL;
	case TRACE_OBSERVATION:
		if (subtype == SAW_LEADER_ELECTED)
			return text_printf("was elected leader of term %" PRIu64, index);
		if (subtype == SAW_COMMIT_ADVANCED)
			return text_printf("committed entry %" PRIu64, index);
		if (subtype != SAW_PROPOSED && subtype != SAW_ACCEPTED && subtype != SAW_CHOSEN &&
		    subtype != SAW_FAST_ACCEPTED)
			return NULL;
		if (!line->digest) /* A no-op. */
			return NULL;
		return text_printf("%s #%08" PRIx32 " for slot %" PRIu64 " in ballot %" PRIu64,
				   observation_meanings[subtype].verb, (uint32_t)line->digest,
				   index, round);
	default: return NULL;
	}
}

struct action story_action_of(const struct trace_line *line)
{
	struct action action = {.head = line->head,
				.request = line->request,
				.variant = line->variant,
				.address = trace_is_message(&line->head) ? line->arguments[1] : 0,
				.brief = brief_text(line),
				.argument = line->arguments[0]};
	struct text_stream stream;
	FILE *out = text_stream_open(&stream);

	if (line->head.kind == TRACE_LINE_TIMERS)
		action.set_timers = line->arguments[1];
	if (trace_is_message(&line->head))
		interpret_message(&action, line);
	else
		interpret_line(&action, line);
	if (story_is_message(&action, MESSAGE_ANSWER))
		fputs("answer ", out);
	if (line->head.kind != TRACE_OBSERVATION || !print_plainly(&action, line->arguments, out))
		trace_line_print_description(line, out);
	if (line->head.kind == TRACE_BOOT && line->arguments[1])
		fprintf(out,
			" with a gap between its snapshot (%" PRIu64 ") and its log (%" PRIu64 ")",
			line->arguments[1] - 1, line->arguments[2] + 1);
	action.text = text_stream_close(&stream);
	trace_collapse_spaces(action.text);
	const char *contents = strstr(action.text, ": ");

	if (contents && (story_is_message(&action, MESSAGE_REQUEST) ||
			 story_is_message(&action, MESSAGE_ANSWER)))
		action.brief = copy_text(contents + strlen(": "));
	return action;
}
