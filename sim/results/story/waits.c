/* Describes a node of a stuck cluster: its state, its timers, and the input that it lacks. */
#include <inttypes.h>
#include <stdlib.h>

#include "sim/base/text.h"
#include "sim/check/rules.h"
#include "sim/results/metrics/judgement.h"
#include "sim/results/story/internal.h"
#include "sim/world/trace/decode.h"

enum { SILENCE_LEAST = 3 /* messages */ };

static void describe_state(struct process *node, struct text *text)
{
	struct text_stream stream;

	trace_changes_print_inspectors(NULL, node, text_stream_open(&stream));
	char *inspectors = text_stream_close(&stream);

	text_add(text, "%s%s", inspectors[0] ? "," : "", inspectors);
	if (node->applied && !find_inspector(node->protocol, "applied"))
		text_add(text, ", applied %" PRIu64, node->applied);
	if (node->disk.log_last > node->applied && !node->protocol->own_logs &&
	    !find_inspector(node->protocol, "last_index"))
		text_add(text, ", log ends at %" PRIu64, node->disk.log_last);
	free(inspectors);
}

/* The brief form has the timers only if an election is due, because they are idle otherwise. */
static void describe_timers(const struct story *story, const struct process *node,
			    enum story_length length, struct text *text)
{
	const struct timer_type *types = node->protocol->timers;
	char due[TIME_TEXT_MAX];
	unsigned count = 0;

	for (unsigned i = 0; types && types[i].name; i++) {
		const struct timer *timer = NULL;
		unsigned keys = 0;

		while ((timer = trace_changes_next_timer(node, i, timer))) {
			if (length == STORY_BRIEF && !story->lacks_leader)
				return;
			if (keys++ >= TIMER_KEYS_SHOWN)
				continue;
			text_add(text, "%s %s", count++ ? "," : "; waits for timer", types[i].name);
			if (timer->key)
				text_add(text, "[%" PRIu64 "]", timer->key);
			if (length == STORY_FULL)
				text_add(text, " (set in #%" PRIu32 ", due from %s)",
					 timer->armed_in,
					 time_text(decode_timer_due(node, timer), due));
			else
				text_add(text, " (from %s)", duration_text(timer->least, due));
		}
		if (keys > TIMER_KEYS_SHOWN)
			text_add(text, " and %u more", keys - TIMER_KEYS_SHOWN);
	}
	if (!count)
		text_add(text, "; has no timer");
}

/* The messages to one peer since the last message from that peer, without direct replies. */
struct unanswered {
	const struct action *last;
	unsigned count, lost;
	unsigned lost_replies; /* At most one for each message that was not lost. */
	uint32_t since;
};

static void count_unanswered(const struct story_step *step, struct unanswered peers[PROCESSES_MAX])
{
	const struct action *input = &step->input;
	const endpoint_t sender = story_is_message(input, MESSAGE_PROTOCOL) ? input->head.from
									    : step->node;

	peers[sender] = (struct unanswered){0};
	for (size_t i = 0; i < step->effect_count; i++) {
		const struct action *sent = &step->effects[i];

		if (!story_is_message(sent, MESSAGE_PROTOCOL) || sent->head.to == sender)
			continue;
		struct unanswered *peer = &peers[sent->head.to];

		if (!peer->count++)
			peer->since = input->head.event;
		peer->lost += story_is_lost(sent);
		peer->last = sent;
	}
}

static void count_lost_replies(const struct story_step *step, process_id node,
			       struct unanswered *peer)
{
	STORY_FOR_EACH_EFFECT (step, sent)
		if (story_is_message(sent, MESSAGE_PROTOCOL) && sent->head.to == node &&
		    story_is_lost(sent) && step->input.head.kind != TRACE_TIMER &&
		    peer->lost + peer->lost_replies < peer->count)
			peer->lost_replies++;
}

/* A loss before the heal says nothing about the link at the end, so its count starts again. */
static void forget_losses(struct unanswered peers[PROCESSES_MAX])
{
	for (unsigned id = 0; id < PROCESSES_MAX; id++)
		if (peers[id].lost || peers[id].lost_replies)
			peers[id] = (struct unanswered){0};
}

/* Fills `peers`, which starts as zeros. */
static void find_unanswered(const struct story *story, process_id node,
			    struct unanswered peers[PROCESSES_MAX])
{
	STORY_FOR_EACH (story, step) {
		if (step->input.head.kind == TRACE_HEAL)
			forget_losses(peers);
		/* A reply to an older message may be among the events that were not read. */
		if (step->node == ENDPOINTS ||
		    story->last_event - step->input.head.event >= STORY_WINDOW)
			continue;
		if (step->node == node)
			count_unanswered(step, peers);
		else
			count_lost_replies(step, node, &peers[step->node]);
	}
}

bool story_loses_replies(const struct story *story, process_id node)
{
	struct unanswered peers[PROCESSES_MAX] = {0};

	find_unanswered(story, node, peers);
	for (unsigned id = 0; id < story->world->process_count; id++)
		if (peers[id].lost_replies >= SILENCE_LEAST)
			return true;
	return false;
}

static void describe_peers(const struct story *story, process_id node, enum story_length length,
			   struct text *text)
{
	struct unanswered peers[PROCESSES_MAX] = {0};
	uint64_t unreachable = 0;
	char names[SET_TEXT_MAX];

	find_unanswered(story, node, peers);
	for (unsigned id = 0; id < story->world->process_count; id++) {
		const struct unanswered *peer = &peers[id];
		const bool involves_waiter = node == story->waiter || id == story->waiter;

		if (peer->count < SILENCE_LEAST)
			continue;
		if (length == STORY_BRIEF && peer->lost > peer->count / 2) {
			/* A peer that is down has its own line. */
			if (process_lives(&story->world->processes[id]))
				unreachable |= (uint64_t)1 << id;
			continue;
		}
		if (length == STORY_BRIEF && story->has_blocker && !involves_waiter)
			continue; /* Many messages need no reply. */
		text_add(text, "; waits for n%u: %s %u messages (%.*s) since #%" PRIu32, id + 1,
			 peer->lost_replies ? "sent" : "no reply to", peer->count,
			 story_type_length(peer->last), peer->last->text, peer->since);
		if (peer->lost || !peer->lost_replies)
			text_add(text, ", %u lost", peer->lost);
		if (peer->lost_replies)
			text_add(text, ", %u %s lost", peer->lost_replies,
				 peer->lost_replies == 1 ? "reply" : "replies");
	}
	if (unreachable)
		text_add(text, "; its messages to %s were lost", set_text(unreachable, names));
}

struct open_doubts {
	process_id node;
	unsigned count;
	struct told_doubt oldest;
};

static void count_doubt(void *context, const struct told_doubt *doubt)
{
	struct open_doubts *open = context;

	if (doubt->voted.process != open->node || doubt->until >= 0)
		return;
	if (!open->count++ || doubt->voted.event < open->oldest.voted.event)
		open->oldest = *doubt;
}

void story_describe_wait(const struct story *story, process_id id, enum story_length length,
			 struct text *text)
{
	struct process *node = world_process(story->world, id);
	struct open_doubts doubts = {.node = id};

	text_add(text, "%s", status_names[node->status]);
	if (!process_lives(node))
		return;
	if (!(story->live >> id & 1))
		text_add(text, " but cut off");
	describe_state(node, text);
	describe_timers(story, node, length, text);
	if (node->disk.syncing)
		text_add(text, "; waits for its disk to sync the writes of #%" PRIu32,
			 node->disk.syncing_by);
	check_doubts(story->world, count_doubt, &doubts);
	if (doubts.count && (length == STORY_FULL || !story->has_blocker || id == story->waiter))
		text_add(text,
			 "; waits for %u decision%s, first on transaction %" PRIu64
			 " (voted in #%" PRIu32 ")",
			 doubts.count, plural(doubts.count), doubts.oldest.txn,
			 doubts.oldest.voted.event);
	if (id == story->waiter && story->lock.acquired.event)
		text_add(text,
			 "; transaction %" PRIu64 " has held its lock on k%" PRIu64
			 " since #%" PRIu32,
			 story->lock.txn, story->lock.key, story->lock.acquired.event);
	if (id == story->waiter && story->subjects[0].kind == SUBJECT_INDEX) {
		text_add(text, "; is stuck at ");
		story_name_subject(story, story->subjects, text);
		if (story_blocker_is_untouched(story))
			text_add(text, ", which no node has proposed or stored");
	}
	describe_peers(story, id, length, text);
}
