/* Samples a case: its generators, its protocols' declarations and its scenario. */
#include "tests/calls/calls.h"

#include <stdarg.h>

#include "sim/world/guard/contract.h"

static struct pcg32 source;

static bool one_in(uint32_t count)
{
	return pcg32_below(&source, count) == 0;
}

static unsigned up_to(unsigned most)
{
	return 1 + pcg32_below(&source, most);
}

#define ONE_OF(...)                                                                                \
	((const char *[]){                                                                         \
		__VA_ARGS__}[pcg32_below(&source, COUNT(((const char *[]){__VA_ARGS__})))])

/* C leaves the order of arguments open, so each call may have only one random argument. */
static void add(const char *format, ...) printf_like(1, 2);
static void add(const char *format, ...)
{
	size_t used = strlen(plan.scenario);
	va_list arguments;

	va_start(arguments, format);
	vsnprintf(plan.scenario + used, sizeof(plan.scenario) - used, format, arguments);
	va_end(arguments);
}

/* ---- Calls and declarations ------------------------------------------------------------------ */

/* Swarm testing (Groce et al., ISSTA 2012): each case omits some calls. */
static void sample_calls(void)
{
	unsigned omitted = up_to(4) - 1, observed = up_to(12);

	for (unsigned i = 0; i < generator_count; i++)
		plan.enabled[i] = up_to(4) > omitted || plan.illegal;
	if (one_in(4) || plan.illegal)
		return; /* Without observations. */
	/* Related observations are neighbours, so a case has ranges of them. */
	for (unsigned ranges = up_to(3); ranges > 0; ranges--) {
		const uint128_t range = (uint128_t)first_bits(observed)
					<< up_to(OBSERVATION_COUNT + 4);

		plan.observations |= (uint64_t)(range >> 5);
	}
	plan.observations &= first_bits(OBSERVATION_COUNT);
	if (plan.observations >> SAW_TOKEN_HELD & 1)
		plan.observations |= UINT64_C(1) << SAW_TOKEN_REQUESTED;
}

static bool has_layers(void)
{
	return plan.layout != ONE_GROUP && plan.layout < ASKS_STORE;
}

static unsigned all_voters(const void *options, unsigned voters)
{
	(void)options;
	return voters;
}

static void declare_observations(struct protocol *protocol)
{
	static unsigned observes[OBSERVATION_COUNT + 1];
	uint64_t set = plan.observations | UINT64_C(1) << SAW_TERM_ENTERED;
	unsigned count = 0;

	for (; set; set &= set - 1)
		observes[count++] = lowest_bit(set);
	observes[count] = OBSERVATION_COUNT;
	protocol->observes = observes;
	if (protocol_observes(protocol, SAW_FAST_ACCEPTED)) {
		protocol->ballots = one_in(2) || has_layers() ? BALLOTS_FAST : BALLOTS_PREACCEPT;
		protocol->fast_quorum = all_voters;
	} else if (one_in(3)) {
		protocol->ballots = BALLOTS_REWRITABLE;
	}
}

static void declare(struct protocol *protocol, bool has_keys)
{
	static const uint8_t after_wipe[] = {RECOVERS, RECOVERS, FALLS_SILENT, ONLY_LEARNS};
	char why[CONTRACT_WHY_MAX];

	declare_observations(protocol);
	protocol->library = one_in(2);
	if (plan.illegal && plan.illegal->protocol != ANY_PROTOCOL)
		protocol->library = plan.illegal->protocol == LIBRARY;
	if (protocol->image && plan.illegal && plan.illegal->protocol != LIBRARY)
		protocol->library = false;
	if (protocol->library) {
		protocol->image = NULL;
		protocol->restore = NULL;
	}
	protocol->durable = one_in(4) ? NULL : protocol->durable;
	protocol->disk_failed = one_in(4) ? NULL : protocol->disk_failed;
	protocol->disconnected = one_in(4) ? NULL : protocol->disconnected;
	protocol->survives.survives_detected_rot = one_in(3) ? FALLS_SILENT : RECOVERS;
	protocol->survives.survives_wipe = after_wipe[up_to(COUNT(after_wipe)) - 1];
	protocol->asked_again = (uint8_t)(up_to(3) - 1);
	protocol->consistency = (uint8_t)(up_to(3) - 1);
	protocol->compacts_under_layers = !one_in(4) || plan.illegal;
	protocol->own_logs = one_in(6) && !plan.illegal;
	protocol->moves_keys = has_keys;
	protocol->changes_voters = protocol_observes(protocol, SAW_VOTERS_CHANGED);
	protocol->transfers_leadership = one_in(2);
	protocol->ack_copies = one_in(4) ? (uint8_t)up_to(3) : 0;
	protocol->regular_reads = one_in(6);
	if (!contract_kept(protocol, why)) {
		fprintf(stderr, "%s: %s\n", protocol->name, why);
		abort();
	}
}

/* Leaves out the declarations that the scenario's reader would refuse. */
static void declare_all(bool has_keys)
{
	const uint64_t writes_blocks = UINT64_C(1) << SAW_BLOCK_WRITTEN;

	if (!plan.has_parts)
		plan.observations &= ~(UINT64_C(1) << SAW_TXN_BEGUN);
	if (plan.layout != ONE_GROUP)
		plan.observations &= ~writes_blocks;
	protocols_reset();
	declare(&base_protocol, has_keys && !has_layers());
	declare(&layer_protocol, has_keys && plan.layout != THREE_LAYERS);
	declare(&client_protocol, has_keys);
	base_protocol.shards = plan.layout == ASKS_SHARDS && one_in(2);
}

/* ---- The scenario ---------------------------------------------------------------------------- */

static void add_cluster(const char *app)
{
	unsigned nodes = plan.layout == ONE_GROUP ? up_to(5) : up_to(3);
	const char *base = plan.layout == LAYER_ON_RAFT ? "raft" : "calls";
	bool layered = has_layers();

	add("cluster:\n  - {group: a, protocol: %s, nodes: %u, app: %s", base, nodes,
	    layered ? "none" : app);
	if (plan.layout == ONE_GROUP && base_protocol.changes_voters && one_in(2))
		add(", voters: %u", up_to(nodes));
	else if (plan.layout == ONE_GROUP && nodes == 4 && !base_protocol.changes_voters)
		add(", quorums: \"%s\"", ONE_OF("grid(2, 2)", "sizes(3, 2)", "sizes(1, 4)"));
	add("}\n");
	if (layered)
		add("  - {group: b, protocol: calls-layer, \"on\": a, nodes: %u, app: %s}\n",
		    one_in(4) && !plan.illegal ? up_to(nodes) : nodes,
		    plan.layout == THREE_LAYERS ? "none" : app);
	if (plan.layout == THREE_LAYERS)
		add("  - {group: c, protocol: calls-layer, \"on\": b, app: %s}\n", app);
	if (plan.layout == ASKS_SHARDS)
		add("  - {group: b, protocol: calls, nodes: %u, app: %s}\n", up_to(3), app);
	if (plan.layout >= ASKS_STORE)
		add("  - {group: c, protocol: calls-client, nodes: %u, asks: [%s], app: %s}\n",
		    up_to(2), plan.layout == ASKS_SHARDS ? "a, b" : "a", app);
}

static void add_environment(void)
{
	static const char *const crashes[] = {[CRASH_LOSE_UNSYNCED] = "lose_unsynced",
					      [CRASH_REORDER] = "reorder",
					      [CRASH_KEEP] = "keep"};

	add("network: {mode: %s, ", plan.connections ? "connections" : "datagram");
	add("default: {latency: \"uniform(100us, 5ms)\", loss: 1%%%s}}\n",
	    ONE_OF("", "", ", bandwidth: 10MB/s", ", bandwidth: 10MB/s, buffer: 64KB"));
	add("disk: {crash: %s, torn: 50%%, sync: %s", crashes[plan.crash],
	    ONE_OF("0s", "1ms", "exponential(mean=5ms)", "exponential(mean=40ms)"));
	add("%s}\n", ONE_OF("", ", write: 100us", ", bandwidth: 50MB/s"));
	add("%s", ONE_OF("", "clocks: {offset: 20ms, drift: 200ppm}\n"));
	add("%s", ONE_OF("", "", "process: {service: 200us}\n",
			 "process: {send: 50us, bandwidth: 100MB/s, nic_bandwidth: 50MB/s}\n"));
	add("%s", ONE_OF("", "buggify: 50%\n"));
}

static void add_faults(void)
{
	static const char *const kinds[] = {"pause",     "wipe",        "slow_disk",  "write_error",
					    "full_disk", "lying_sync",  "clock_jump", "clock_drift",
					    "isolate",   "loss",        "delay",      "power_cut",
					    "slow_cpu",  "stalled_sync"};

	add("nemesis:\n  - {every: exponential(mean=%s), between: 1ms..1s, ",
	    ONE_OF("15ms", "40ms", "200ms"));
	add("for: \"uniform(1ms, 100ms)\", beyond_model: true, swarm: false,\n");
	add("     choose: {crash: 3");
	for (size_t i = 0; i < COUNT(kinds); i++)
		if (one_in(3))
			add(", %s: 1", kinds[i]);
	if (!plan.connections && one_in(2))
		add(", duplicate: 1, reorder: 1");
	add("%s%s}}\n", plan.rots ? ", rot: 2" : "", plan.alters ? ", corrupt_undetected: 2" : "");
}

void plan_sample(uint64_t seed, const struct illegal_call *illegal)
{
	source = pcg32_seeded(seed, 0);
	plan = (struct plan){.illegal = illegal};
	plan.layout = one_in(3) ? ONE_GROUP : (enum layout)up_to(LAYOUTS - 1);
	if (illegal && illegal->layout != ANY_LAYOUT)
		plan.layout = illegal->layout;
	plan.crash = (enum crash_mode)(up_to(3) - 1);
	plan.extreme = one_in(2) && !illegal;
	plan.huge_indexes = plan.extreme && one_in(4);
	plan.connections = one_in(2);
	plan.rots = one_in(5) && !illegal;
	plan.alters = one_in(10) && plan.layout != LAYER_ON_RAFT;
	plan.has_parts = one_in(3) && !illegal;
	const char *app = plan.has_parts ? ONE_OF("kv", "bank") : ONE_OF("kv", "register");

	sample_calls();
	declare_all(one_in(2) && !plan.has_parts);
	add("scenario: 1\nname: calls\n");
	add_cluster(app);
	add_environment();
	add("workload: {clients: 3, rate: 100/s, arrival: poisson, keys: 4, timeout: 100ms%s}\n",
	    plan.has_parts && strcmp(app, "bank") != 0 ? ", parts: 3" : "");
	add("run: {duration: 1200ms, heal: 1s, safety_only: %s}\n", one_in(8) ? "false" : "true");
	add("stop_on: [protocol-crashed]\n");
	if (!illegal) /* A fault could keep the callback with the illegal call from running. */
		add_faults();
}
