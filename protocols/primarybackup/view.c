/*
 * Views: how a node learns them, stores them and changes them.
 *
 * Backups learn views from the primary's messages. A node contacts the view service only to change
 * the view, or when it suspects the primary, so writes continue while that service is down.
 */
#include "protocols/primarybackup/primarybackup.h"

#include <string.h>

enum { VIEW_CELL };
enum request_tag { POLL, TAKEOVER, CHANGE_REPLICAS };

/* ---- State ----------------------------------------------------------------------------------- */

static uint64_t replicas_of_view(const struct pb *pb, uint64_t view)
{
	uint64_t replicas = view & (((uint64_t)1 << PB_PRIMARY_SHIFT) - 1);

	return view ? replicas << pb->first_member : pb->members;
}

/* A view with this node as its primary. `number` has the bits of the epoch and of the changes. */
static uint64_t own_view(const struct pb *pb, uint64_t number, uint64_t replicas)
{
	return number | (uint64_t)(pb->self - pb->first_member) << PB_PRIMARY_SHIFT |
	       replicas >> pb->first_member;
}

static void set_view(struct pb *pb, uint64_t view)
{
	pb->view = view;
	pb->in_sync = pb->required = replicas_of_view(pb, view);
	pb->proposed = 0;
}

static void report_epoch(struct env *env, const struct pb *pb)
{
	env_observe(env, SAW_TERM_ENTERED, pb_epoch(pb), 0, 0, NULL, 0);
}

void pb_load_view(struct env *env, struct pb *pb)
{
	const void *value;
	size_t size;
	uint64_t view = 0;

	if (env_cell_get(env, VIEW_CELL, &value, &size) == WHOLE)
		memcpy(&view, value, sizeof(view));
	set_view(pb, view);
	if (view)
		report_epoch(env, pb); /* A crash may have kept the write and lost the report. */
}

/* ---- Transitions ----------------------------------------------------------------------------- */

void pb_become_backup(struct env *env, struct pb *pb)
{
	if (pb->role == PB_PRIMARY)
		env_observe(env, SAW_LEADER_STEPPED_DOWN, pb_epoch(pb), 0, 0, NULL, 0);
	pb->role = PB_BACKUP;
	pb->verified = false;
	pb->primary_heard = env_now(env);
	pb->snapshot_held_until = 0;
	pending_forget(&pb->pending, 0);
}

/* Fencing: the stored epoch makes the node reject earlier primaries, even after a restart. */
static void enter_epoch(struct env *env, struct pb *pb, uint64_t view)
{
	pb_become_backup(env, pb);
	set_view(pb, view);
	epoch_log_abandon_transfer(&pb->log);
	if (!BUG(env, PB_FENCE_IN_MEMORY) || pb_primary(pb) == pb->self)
		pb->fence = env_cell_put(env, VIEW_CELL, &view, sizeof(view));
	report_epoch(env, pb);
	/* A node never uses an epoch that it had stored before, so entry IDs stay unique. */
	if (pb_primary(pb) == pb->self)
		pb->role = PB_PROMOTED;
}

void pb_learn_view(struct env *env, struct pb *pb, uint64_t view)
{
	bool goes_back = BUG(env, PB_ACCEPTS_OLD_EPOCH) && pb_view_epoch(view) < pb_epoch(pb) &&
			 pb->role < PB_PROMOTED;

	if (goes_back) {
		pb_become_backup(env, pb);
		set_view(pb, view);
	} else if (pb_view_epoch(view) > pb_epoch(pb)) {
		enter_epoch(env, pb, view);
	} else if (view > pb->view) {
		set_view(pb, view);
	} else {
		return;
	}
	if (pb_primary(pb) == pb->self)
		env_observe(env, SAW_IN_SYNC_CHANGED, pb->in_sync, pb->min_in_sync, 0, NULL, 0);
}

static void ask(struct env *env, struct pb *pb, enum request_tag tag, uint64_t view)
{
	struct {
		struct command_head head;
		struct pb_view_change change;
	} command = {.change = {pb->view, view, env_group(env)}};
	struct request request = {
		.kind = REQUEST_WRITE, .command = &command, .size = sizeof(command)};

	if (!pb->asking)
		pb->asking = client_ask(env, &pb->view_service, pb_first(env_asks(env)), &request,
					tag);
}

/* The in-sync replicas stay the same. The new primary removes the old one when it can. */
void pb_request_takeover(struct env *env, struct pb *pb)
{
	ORDEAL_ASSERT(env, pb->in_sync & pb_bit(pb->self) || BUG(env, PB_PROMOTES_STALE_BACKUP));
	ask(env, pb, TAKEOVER,
	    own_view(pb, (pb_epoch(pb) + 1) << PB_EPOCH_SHIFT, pb->in_sync | pb_bit(pb->self)));
}

void pb_poll_view(struct env *env, struct pb *pb)
{
	ask(env, pb, POLL, pb->view);
}

/* Until the outcome is known, a commit needs the replicas of both views. */
void pb_propose_replicas(struct env *env, struct pb *pb, uint64_t replicas)
{
	uint64_t number = ((pb->view >> PB_CHANGES_SHIFT) + 1) << PB_CHANGES_SHIFT;

	if (!pb->proposed && replicas != pb->in_sync) {
		pb->proposed = own_view(pb, number, replicas);
		pb->required |= replicas;
		if (BUG(env, PB_SPLIT_BRAIN))
			pb->required = replicas;
	}
	if (pb->proposed)
		ask(env, pb, CHANGE_REPLICAS, pb->proposed);
}

/* ---- Replies --------------------------------------------------------------------------------- */

/* If the outcome is unknown, a later tick repeats the request. */
void pb_on_view_reply(struct env *env, void *state, uint64_t tag, const struct reply *reply)
{
	struct pb *pb = state;
	uint64_t view, before = pb->in_sync;

	pb->asking = false;
	if (reply->kind != REPLY_ANSWER || reply->size != sizeof(view))
		return;
	memcpy(&view, reply->answer, sizeof(view));
	if (view > pb->view)
		pb_learn_view(env, pb, view);
	if (tag == TAKEOVER && pb->role != PB_PROMOTED)
		env_sometimes(env, PB_TAKEOVER_LOST);
	if (pb->role != PB_PRIMARY)
		return;
	if (before & ~pb->in_sync)
		env_sometimes(env, PB_BACKUP_REMOVED);
	if (pb->in_sync & ~before)
		env_sometimes(env, PB_BACKUP_ADDED);
	/* Some entries may have waited only for a backup that this view removes. */
	if (!(before & ~pb->in_sync) || !BUG(env, PB_STALLS_AFTER_REMOVAL))
		pb_advance(env, pb);
}
