/* ZAB: recovery, disk events, timers and the protocol's table. See zab.h for an overview. */
#include "protocols/zab/zab.h"

#include "protocols/common/declare.h"

/* ---- Transitions ----------------------------------------------------------------------------- */

static void note_restored(struct env *env, struct zab *zab)
{
	uint64_t zxid = zab->log.applied_id;

	env_observe(env, SAW_DELIVERED, epoch_log_epoch(zxid), epoch_log_counter(zxid), true, NULL,
		    0);
	if (zab->commit < zab->log.applied)
		zab->commit = zab->log.applied;
	zab_respond_from_snapshot(env, zab);
}

/* The commit index is not stored. The next leader tells the node how much of its log to deliver. */
static void recover(struct env *env, struct zab *zab, bool after_failed_write)
{
	unsigned events = epoch_log_recover(env, &zab->log, after_failed_write);

	zab_load_epochs(env, zab);
	if (events & EPOCH_LOG_TORN_TAIL)
		env_sometimes(env, ZAB_TORN_TAIL_DROPPED);
	if (events & EPOCH_LOG_RESTORED) {
		note_restored(env, zab);
		env_sometimes(env, ZAB_SNAPSHOT_RECOVERED);
	}
}

/* ---- Event handlers -------------------------------------------------------------------------- */

static void on_boot(struct env *env, void *state, enum boot boot)
{
	struct zab *zab = state;
	const process_id *members;
	unsigned count = env_members(env, env_group(env), &members);

	zab->options = env_options(env);
	zab->self = env_self(env);
	zab->first_member = members[0];
	zab->members = env_voters(env);
	zab->quorum = env_quorum_size(env, PHASE_2, zab->members);
	zab->peers = env_alloc(env, count * sizeof(*zab->peers));
	zab->others = zab->members & ~zab_bit(zab->self);
	recover(env, zab, false);
	zab->round = zab->epochs.accepted << 32; /* It differs from any round that this node led. */
	if (boot == BOOT_FIRST && zab->options->staggered)
		zab_delay_candidacy(env, zab);
	zab_look(env, zab);
}

static void follower_durable(struct env *env, struct zab *zab, unsigned events)
{
	if (zab->phase == ZAB_CONNECTING)
		return;
	if (events & EPOCH_LOG_INSTALLED) {
		env_sometimes(env, ZAB_SNAP_INSTALLED);
		zab_report_position(env, zab);
	}
	if (zab->phase < ZAB_SYNCHRONIZED && zab->awaited_write <= zab->durable)
		zab_continue_saving(env, zab);
	else if (zab->phase >= ZAB_SYNCHRONIZED && env_log_durable(env) > zab->acknowledged)
		zab_acknowledge(env, zab, 0, false);
}

static void on_durable(struct env *env, void *state, ticket_t ticket)
{
	struct zab *zab = state;
	unsigned events = epoch_log_on_durable(env, &zab->log, ticket,
					       (uint64_t)zab->options->committed_log);

	zab->durable = ticket;
	if (events & EPOCH_LOG_RESTORED)
		note_restored(env, zab);
	if (zab->role == ZAB_LEADER)
		zab_advance_commit(env, zab);
	else if (zab->role == ZAB_FOLLOWING)
		follower_durable(env, zab, events);
	else if (zab->phase == ZAB_DISCOVERY && zab->awaited_write <= ticket)
		zab_count_promise(env, zab, zab->self);
	else if (zab->phase == ZAB_SYNCHRONIZING && zab->awaited_write <= ticket)
		zab_count_synchronized(env, zab, zab->self);
}

/* A leader has sent the lost transactions already, so it must not reuse their zxids. The node rests
 * for one tick, because its next write will probably fail too. */
static void on_disk_failed(struct env *env, void *state, ticket_t ticket, enum disk_error error)
{
	struct zab *zab = state;

	(void)ticket, (void)error;
	zab->resting = true;
	zab_withdraw(env, zab);
	recover(env, zab, true);
	env_sometimes(env, ZAB_DISK_FAILED);
}

static void on_disconnected(struct env *env, void *state, process_id from)
{
	struct zab *zab = state;

	if (zab->role == ZAB_FOLLOWING && from == zab->leader)
		zab_look(env, zab);
}

/* ---- Timer handlers -------------------------------------------------------------------------- */

static nanoseconds patience(const void *chosen)
{
	const struct zab_options *options = chosen;
	nanoseconds quorum_timeout = 2 * options->sync_timeout;

	return (options->init_timeout > quorum_timeout ? options->init_timeout : quorum_timeout) +
	       options->finalize_wait;
}

static void repeat_step(struct env *env, struct zab *zab, process_id to)
{
	struct zab_peer *follower = zab_peer(zab, to);

	follower->window.resent_from = 0;
	follower->answered = (struct epoch_log_progress){0};
	if (follower->phase == ZAB_CONNECTING || zab->phase == ZAB_CONNECTING) {
		zab_notify(env, zab, zab_bit(to));
	} else if (follower->phase == ZAB_DISCOVERY || zab->phase == ZAB_DISCOVERY) {
		zab_send_new_epoch(env, zab, to);
	} else if (follower->phase == ZAB_SYNCHRONIZING || zab->role == ZAB_PROSPECTIVE) {
		zab_synchronize(env, zab, to);
	} else if (follower->window.next < env_log_first(env)) {
		zab_send_snap(env, zab, to);
		env_sometimes(env, ZAB_SNAP_IN_BROADCAST);
	}
}

/* Pings do not wait for disks. A leader may thus hear a quorum that cannot make anything durable,
 * while another leader would reach a better one. */
static bool commits_have_stalled(const struct env *env, struct zab *zab)
{
	if (zab->commit != zab->watched_commit || zab->commit == env_log_last(env)) {
		zab->watched_commit = zab->commit;
		zab->watched_since = env_now(env);
	}
	return env_now(env) - zab->watched_since > 2 * patience(zab->options);
}

/* A DIFF or SNAP may wait at the leader's interface until a quorum has responded to a later ping.
 * A copy would only lengthen that queue. */
static bool data_is_queued(const struct zab *zab, const struct zab_peer *follower)
{
	return zab->role == ZAB_LEADER && follower->phase >= ZAB_SYNCHRONIZING &&
	       follower->data_round > zab->confirmed_round;
}

/* A follower that is silent for twice its own timeout is dropped, and must connect again. */
static void leader_tick(struct env *env, struct zab *zab)
{
	uint64_t responsive = zab_bit(zab->self);

	for (uint64_t left = zab->others; left; left &= left - 1) {
		struct zab_peer *follower = zab_peer(zab, zab_first(left));

		if (env_now(env) - follower->heard <= 2 * zab->options->sync_timeout)
			responsive |= zab_bit(zab_first(left));
		else if (zab->role == ZAB_LEADER && follower->phase != ZAB_DISCOVERY)
			follower->phase = ZAB_CONNECTING;
		if (!data_is_queued(zab, follower))
			repeat_step(env, zab, zab_first(left));
		env_observe(env, SAW_FOLLOWER_MATCHED, zab_first(left), follower->window.match,
			    zab->epochs.accepted, NULL, 0);
	}
	if (zab->role != ZAB_LEADER)
		return;
	if (!zab_is_quorum(zab, responsive)) {
		env_sometimes(env, ZAB_QUORUM_LOST);
		zab_look(env, zab);
	} else if (commits_have_stalled(env, zab)) {
		env_sometimes(env, ZAB_COMMITS_STALLED);
		zab_withdraw(env, zab);
	} else {
		zab_ping(env, zab);
		zab_serve_reads(env, zab);
	}
}

static void on_tick(struct env *env, void *state, uint64_t key)
{
	struct zab *zab = state;

	(void)key;
	zab_assert_invariants(env, zab);
	env_arm(env, ZAB_TICK, 0, zab->options->tick, zab->options->tick);
	if (zab_leads(zab))
		leader_tick(env, zab);
	else
		zab_election_tick(env, zab);
}

/* A follower does not restart this timer for each message. It computes the remaining time here. */
static void on_timeout(struct env *env, void *state, uint64_t key)
{
	struct zab *zab = state;
	const struct zab_options *options = zab->options;
	nanoseconds limit = zab->phase == ZAB_BROADCAST ? options->sync_timeout
							: options->init_timeout;
	nanoseconds remaining = zab->leader_heard + limit - env_now(env);

	(void)key;
	zab_assert_invariants(env, zab);
	if (remaining > options->sync_timeout)
		remaining = options->sync_timeout;
	if (zab->role == ZAB_PROSPECTIVE) {
		env_sometimes(env, ZAB_ESTABLISHMENT_TIMED_OUT);
		zab_withdraw(env, zab);
	} else if (remaining > 0 && !env_buggify(env, ZAB_RECONNECT)) {
		env_arm(env, ZAB_TIMEOUT, 0, remaining, remaining);
	} else {
		zab_look(env, zab);
	}
}

/* ---- Inspectors ------------------------------------------------------------------------------ */

SEE(struct zab, role)
SEE(struct zab, phase)
SEE(struct zab, leader)
SEE_AS(accepted_epoch, struct zab, epochs.accepted)
SEE_AS(current_epoch, struct zab, epochs.current)
SEE_AS(delivered, struct zab, log.applied)
SEE_AS(snapshot_index, struct zab, log.snapshot_index)

static const char *unsound(const void *chosen)
{
	const struct zab_options *options = chosen;

	if (2 * options->tick > options->sync_timeout)
		return "sync_timeout must be at least two ticks, or followers leave a healthy "
		       "leader";
	if (options->init_timeout < options->sync_timeout)
		return "init_timeout must not be shorter than sync_timeout, or a new leader gives "
		       "up before its followers have left the old one";
	return NULL;
}

static void declare(const void *chosen, struct declarations *declared)
{
	const struct zab_options *options = chosen;

	if (options->sync || options->logs_reads)
		declared->consistency = CONSISTENCY_LINEARIZABLE;
	if (!options->sync)
		declared->unused_messages |= zab_bit(ZAB_SYNC) | zab_bit(ZAB_SYNC_REPLY);
	if (!options->snapshot)
		declared->unused_messages |= zab_bit(ZAB_SNAP);
}

/* ---- The table ------------------------------------------------------------------------------- */

static const char *const roles[] = {"looking", "follower", "prospective", "leader", NULL};
static const char *const phases[] = {
	"connecting",   "discovery",    "synchronizing", "saving-history",
	"saving-epoch", "synchronized", "broadcast",     NULL};

static const struct inspector inspectors[] = {
	{"role", see_role, roles},
	{"term", see_accepted_epoch, NULL},
	{"commit", see_delivered, NULL},
	{"leader", see_leader, NULL},
	{"phase", see_phase, phases},
	{"current_epoch", see_current_epoch, NULL},
	{"last_index", see_last_index, NULL},
	{"snapshot_index", see_snapshot_index, NULL},
	{0},
};

#define MILLISECOND ((int64_t)1000000)
#define HOUR        (3600000 * MILLISECOND)

static const struct option options[] = {
	{OPTION(struct zab_options, sync, OPT_FLAG, "false"),
	 .help = "a server synchronizes with the leader before each read, which makes reads "
		 "linearizable; otherwise they are sequentially consistent"},
	{OPTION(struct zab_options, tick, OPT_DURATION, "50ms"),
	 .help = "interval between pings, election notifications and retransmissions",
	 .min = MILLISECOND, .max = HOUR},
	{OPTION(struct zab_options, sync_timeout, OPT_DURATION, "225ms"),
	 .help = "time without a message from the leader after which a follower starts an "
		 "election; a leader without a quorum steps down after twice this time",
	 .min = MILLISECOND, .max = HOUR},
	{OPTION(struct zab_options, init_timeout, OPT_DURATION, "450ms"),
	 .help = "time without progress after which discovery and synchronization are abandoned",
	 .min = MILLISECOND, .max = HOUR},
	{OPTION(struct zab_options, finalize_wait, OPT_DURATION, "10ms"),
	 .help = "time for which a node with a quorum of votes waits for a better candidate",
	 .max = HOUR},
	{OPTION(struct zab_options, batch, OPT_COUNT, "64"),
	 .help = "maximum transactions per DIFF or PROPOSAL message", .min = 1, .max = 1024},
	{OPTION(struct zab_options, window, OPT_COUNT, "512"),
	 .help = "maximum unacknowledged transactions per follower", .min = 16, .max = 4096},
	{OPTION(struct zab_options, sessions, OPT_COUNT, "1000"),
	 .help = "maximum client sessions; a new session beyond this limit evicts the least "
		 "recently used one",
	 .min = 8, .max = SESSIONS_MAX},
	{OPTION(struct zab_options, snapshot, OPT_COUNT, "0"),
	 .help = "number of delivered transactions between snapshots; 0 disables log compaction",
	 .max = 1000000000},
	{OPTION(struct zab_options, snapshot_chunk, OPT_COUNT, "1024"),
	 .help = "maximum bytes of a snapshot per SNAP message", .min = 32, .max = COMMAND_MAX},
	{OPTION(struct zab_options, committed_log, OPT_COUNT, "50"),
	 .help = "number of transactions that stay in the log after a snapshot covers them, so "
		 "that DIFF can be used instead of SNAP",
	 .max = 1000000000},
	{OPTION(struct zab_options, staggered, OPT_FLAG, "true"),
	 .help = "in the first election, a node becomes a candidate after a random time, so that "
		 "cluster.leader can select the winner; otherwise the highest ID usually wins"},
	{OPTION(struct zab_options, redirects, OPT_FLAG, "false"),
	 .help = "a follower redirects clients to the leader, as in Raft; otherwise it forwards "
		 "their writes and serves their reads"},
	{OPTION(struct zab_options, logs_reads, OPT_FLAG, "false"),
	 .help = "a read is broadcast like a write, as by default in Raft, unless `sync` is set"},
	{0},
};

static const unsigned observes[] = {
	SAW_TERM_ENTERED,    SAW_VOTED,        SAW_LEADER_ELECTED,   SAW_LEADER_STEPPED_DOWN,
	SAW_COMMIT_ADVANCED, SAW_READ_SERVED,  SAW_SNAPSHOT_TAKEN,   SAW_SNAPSHOT_RESTORED,
	SAW_BROADCAST,       SAW_DELIVERED,    SAW_FOLLOWER_MATCHED, SAW_LEADER_ACKNOWLEDGED,
	SAW_READ_CONFIRMED,  OBSERVATION_COUNT};

static const struct rule rules[] = {
	{"election-safety", "Zab, discovery"},
	{"vote-once", "Zab, discovery"},
	{"persist-before-send", "Zab, synchronization and broadcast"},
	{"log-matching", "Zab, total order"},
	{"state-machine-safety", "Zab, agreement"},
	{"commit-durable", "Zab, broadcast"},
	{"leader-completeness", "Zab, discovery"},
	{"primary-order", "Zab, primary order"},
	{0},
};

static const struct bug bugs[] = {
	[ZAB_ACKS_BEFORE_HISTORY] = {"acks-before-history",
				     "a follower acknowledges NEWLEADER only after the leader's "
				     "history is durable",
				     "ZOOKEEPER-3911, ZOOKEEPER-4646"},
	[ZAB_EPOCH_BEFORE_HISTORY] = {"epoch-before-history",
				      "a follower stores its current epoch only after the leader's "
				      "history is durable",
				      "ZOOKEEPER-4643"},
	[ZAB_DIFF_HAS_HOLE] = {"diff-has-hole",
			       "a DIFF includes the transactions that its sender received by DIFF",
			       "ZOOKEEPER-4925"},
	[ZAB_BROADCASTS_BEFORE_SYNC] = {"broadcasts-before-sync",
					"a leader proposes only after it has delivered its initial "
					"history",
					"Zab, primary integrity"},
	[ZAB_SKIPS_TRUNC] = {"skips-trunc",
			     "a follower removes the transactions that the leader's history lacks",
			     "Zab, synchronization"},
	[ZAB_IGNORES_SEEN_ZXID] = {"ignores-seen-zxid",
				   "a server answers a read only after it has delivered everything "
				   "that the client has seen",
				   "ZooKeeper, USENIX ATC 2010"},
	[ZAB_SYNC_SKIPS_QUORUM] = {"sync-skips-quorum",
				   "a leader confirms its epoch with a quorum before it answers "
				   "SYNC",
				   "ZooKeeper, USENIX ATC 2010"},
	{0},
};

static const struct buggify_point buggify[] = {
	[ZAB_SNAPSHOT_NOW] = {"snapshot-now", "A node takes a snapshot before it is due.", false},
	[ZAB_SHORT_DIFF] = {"short-diff", "A DIFF has only one transaction.", false},
	[ZAB_REDIRECT_WRITE] = {"redirect-write",
				"A follower redirects a write instead of forwarding it.", false},
	[ZAB_RECONNECT] = {"reconnect",
			   "A follower leaves a healthy leader and starts an election.", true},
	[ZAB_SHORT_DELIVERY] = {"short-delivery",
				"A node delivers one transaction, and the rest in a later handler.",
				false},
	[ZAB_LEAD_UNELECTED] = {"lead-unelected",
				"A node starts discovery without winning an election.", true},
	{0},
};

static const struct sometimes sometimes[] = {
	[ZAB_LEADER_YIELDED] = {"a prospective leader yielded to another"},
	[ZAB_ESTABLISHMENT_TIMED_OUT] = {"a prospective leader timed out"},
	[ZAB_QUORUM_LOST] = {"a leader stepped down because no quorum responded"},
	[ZAB_COMMITS_STALLED] = {"a leader stepped down because it could not commit"},
	[ZAB_NEWER_EPOCH_SEEN] = {"a leader stepped down because a follower had a higher epoch"},
	[ZAB_FOLLOWER_AHEAD] = {"discovery found a follower that was ahead of the leader"},
	[ZAB_DIFF_APPLIED] = {"a follower was synchronized by DIFF"},
	[ZAB_TRUNC_APPLIED] = {"a follower was synchronized by TRUNC"},
	[ZAB_SNAP_INSTALLED] = {"a follower was synchronized by SNAP"},
	[ZAB_SNAP_IN_BROADCAST] = {"a synchronized follower fell behind the leader's log"},
	[ZAB_JOINED_ESTABLISHED] = {"a follower joined an established leader"},
	[ZAB_HISTORY_COMMITTED] = {"a new leader committed transactions of earlier epochs"},
	[ZAB_PROPOSALS_RESENT] = {"the leader resent proposals after a gap"},
	[ZAB_WINDOW_FULL] = {"the window of proposals to a follower was full"},
	[ZAB_WRITE_FORWARDED] = {"a follower forwarded a write"},
	[ZAB_READ_WAITED] = {"a read waited for transactions that its client had seen"},
	[ZAB_READ_ABANDONED] = {"a waiting read timed out"},
	[ZAB_FOLLOWER_SYNCED_READ] = {"a follower completed a SYNC"},
	[ZAB_WRITE_REPEATED] = {"a retried write was answered from the session cache"},
	[ZAB_SESSION_EXPIRED] = {"a write was rejected because its session had expired"},
	[ZAB_TORN_TAIL_DROPPED] = {"recovery removed a torn entry"},
	[ZAB_SNAPSHOT_RECOVERED] = {"recovery restored a snapshot"},
	[ZAB_DISK_FAILED] = {"a disk write failed"},
	{0},
};

const struct protocol zab_protocol = {
	.version = ORDEAL_VERSION,
	.size = sizeof(struct protocol),
	.name = "zab",
	.paper = "Junqueira, Reed and Serafini, DSN 2011",
	.summary = "ZAB: ZooKeeper's atomic broadcast, with local or synchronized reads",
	.state_size = sizeof(struct zab),
	.options_size = sizeof(struct zab_options),
	.survives = {.survives_restart = true,
		     .survives_lost_unsynced = true,
		     .survives_reordered_unsynced = true,
		     .survives_detected_rot = FALLS_SILENT,
		     .survives_wipe = FALLS_SILENT,
		     .clock_drift_ppm = -1},
	.enforces_guards = true,
	.boot = on_boot,
	.asked_again = ONCE_IN_SESSION,
	.request = zab_on_client_request,
	.durable = on_durable,
	.disk_failed = on_disk_failed,
	.disconnected = on_disconnected,
	.patience = patience,
	.compared_options = "{logs_reads: true, redirects: true}",
	.unsound = unsound,
	.messages = zab_messages,
	.timers = (const struct timer_type[]){[ZAB_TICK] = {"tick", on_tick},
					      [ZAB_FINALIZE] = {"finalize", zab_on_finalize},
					      [ZAB_TIMEOUT] = {"timeout", on_timeout},
					      [ZAB_CANDIDACY] = {"candidacy", zab_on_candidacy},
					      {0}},
	.inspectors = inspectors,
	.options = options,
	.observes = observes,
	.rules = rules,
	.bugs = bugs,
	.sometimes = sometimes,
	.declare = declare,
	.compacts_under_layers = true,
	/* A new leader commits its initial history without a transaction of its own epoch. */
	.inapplicable_checkers = (const char *const[]){"commit-rule", NULL},
	.consistency = CONSISTENCY_SEQUENTIAL,
	.buggify = buggify,
};
