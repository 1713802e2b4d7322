/*
 * Compares the checker with a brute-force twin on small random histories of containers, locks and
 * keys with versions. The twin tries every order, and has its own sequential models.
 */
#include "tests/consistency/families.h"
#include "tests/tests.h"

enum { OPERATIONS_MAX = 9, REVISION_MAX = 3 * OPERATIONS_MAX, CLIENTS = 3 };

/* ---- The sequential models ------------------------------------------------------------------- */

struct plain_state {
	uint64_t items[OPERATIONS_MAX];
	unsigned size; /* Of `items`, or the number of holds. */
	uint64_t value, version, greatest;
	uint64_t owner, token;
};

/* The number of ways in which an operation can take effect. */
static unsigned choices_of(const struct model *model, const struct plain_state *state,
			   const struct told *told)
{
	if (model_is_unordered(model) && told->operation == QUEUE_DEQUEUE && state->size)
		return state->size;
	return model == &model_revisioned_kv && told->operation != VERSIONED_GET ? REVISION_MAX : 1;
}

static void apply_to_container(const struct model *model, struct plain_state *state,
			       struct told *told, unsigned choice)
{
	if (told->operation == QUEUE_ENQUEUE) {
		state->items[state->size++] = told->value;
		return;
	}
	told->result = 0;
	if (!state->size)
		return;
	const unsigned at = model == &model_stack ? state->size - 1 : choice;

	told->result = state->items[at];
	state->items[at] = state->items[--state->size];
}

static void apply_to_lock(const struct model *model, struct plain_state *state, struct told *told)
{
	const bool mine = model == &model_semaphore || state->owner == told->value;
	const bool full = told->expected && state->size == told->expected;

	if (told->operation == LOCK_RELEASE) {
		told->matched = state->size && mine;
		state->size -= told->matched;
		return;
	}
	told->matched = !state->size || (mine && !full);
	if (told->matched && !state->size++) {
		state->owner = told->value;
		state->token = 0;
	}
}

static void apply_to_key(const struct model *model, struct plain_state *state, struct told *told,
			 unsigned choice)
{
	told->matched = told->operation == VERSIONED_PUT_IF ? state->version == told->expected
			: told->operation == VERSIONED_CAS  ? state->value == told->expected
							    : true;
	if (told->operation == VERSIONED_GET) {
		told->value = state->value;
	} else if (told->operation == VERSIONED_DELETE) {
		state->value = state->version = 0;
	} else if (told->matched) {
		state->value = told->value;
		state->version = model == &model_versioned_kv ? state->version + 1
							      : state->greatest + 1 + choice;
		state->greatest = state->version;
	}
	told->result = told->matched && told->operation != VERSIONED_DELETE ? state->version
									    : NO_VERSION;
}

/* Applies the operation, and stores its results in `told`. */
static void apply(const struct model *model, struct plain_state *state, struct told *told,
		  unsigned choice)
{
	if (model_is_container(model))
		apply_to_container(model, state, told, choice);
	else if (model_is_lock(model))
		apply_to_lock(model, state, told);
	else
		apply_to_key(model, state, told, choice);
}

static bool results_agree(const struct model *model, struct plain_state *state,
			  const struct told *actual, const struct told *recorded)
{
	if (actual->matched != recorded->matched || actual->value != recorded->value)
		return false;
	if (!model_has_owners(model))
		return actual->result == recorded->result ||
		       (model_has_versions(model) && recorded->result == NO_VERSION);
	if (!recorded->matched || !recorded->result || recorded->result == state->token)
		return true;
	const bool fresh = !state->token && recorded->result > state->greatest;

	state->token = state->greatest = recorded->result;
	return fresh;
}

/* ---- The twin -------------------------------------------------------------------------------- */

struct sample {
	const struct model *model;
	struct operation operations[OPERATIONS_MAX];
	unsigned count;
};

static bool has_order(const struct sample *sample, const struct plain_state *state, unsigned done)
{
	uint32_t deadline = NEVER_RETURNED;

	for (unsigned i = 0; i < sample->count; i++)
		if (!(done >> i & 1) && sample->operations[i].returned < deadline)
			deadline = sample->operations[i].returned;
	if (deadline == NEVER_RETURNED)
		return true;
	for (unsigned i = 0; i < sample->count; i++) {
		const struct told *recorded = &sample->operations[i].told;

		if (done >> i & 1 || sample->operations[i].invoked > deadline)
			continue;
		for (unsigned choice = 0; choice < choices_of(sample->model, state, recorded);
		     choice++) {
			struct plain_state next = *state;
			struct told actual = *recorded;

			apply(sample->model, &next, &actual, choice);
			if ((!recorded->answered ||
			     results_agree(sample->model, &next, &actual, recorded)) &&
			    has_order(sample, &next, done | 1u << i))
				return true;
			if (model_has_versions(sample->model) &&
			    (next.greatest == state->greatest || next.greatest > REVISION_MAX))
				break;
		}
	}
	return false;
}

/* ---- Random histories ------------------------------------------------------------------------ */

static uint64_t random_state;

static unsigned below(unsigned limit)
{
	return (unsigned)(mixed(++random_state) % limit);
}

/* `rare` allows the operations that only the search decides. */
static struct told random_request(const struct model *model, const struct plain_state *state,
				  unsigned index, bool rare, uint64_t limit)
{
	struct told told = {.answered = true, .matched = true, .operation = below(2)};

	if (model_is_container(model)) {
		if (told.operation == QUEUE_ENQUEUE)
			told.value = rare ? 1 + below(2) : 1 + index;
	} else if (model_is_lock(model)) {
		told.value = model == &model_semaphore ? 0 : 1 + below(CLIENTS);
		told.expected = limit;
		if (state->size && model != &model_semaphore && below(2))
			told.value = state->owner;
	} else {
		told.operation = below(rare ? 5 : 4);
		told.value = told.operation == VERSIONED_DELETE ? 0 : 1 + below(3);
		told.expected = told.operation == VERSIONED_CAS ? state->value : state->version;
		if (!below(3))
			told.expected = below(4);
	}
	return told;
}

static void corrupt(const struct model *model, struct told *told)
{
	if (model_is_container(model)) {
		told->result = told->operation == QUEUE_DEQUEUE ? below(OPERATIONS_MAX) / 2 : 0;
	} else if (model_has_owners(model) && told->result && below(2)) {
		told->result = 1 + below(3);
	} else if (model_is_lock(model)) {
		told->operation = !told->operation;
		told->result = 0;
	} else if (told->operation == VERSIONED_GET && below(2)) {
		told->value = below(4);
	} else if (told->operation == VERSIONED_PUT_IF && below(2)) {
		told->matched = !told->matched;
		told->result = told->matched ? told->expected + 1 : NO_VERSION;
	} else if (told->result != NO_VERSION) {
		told->result = below(5);
	}
}

/* Operation i takes effect near the time 8 * i. The low bits make all positions distinct. */
static void place_in_time(struct operation *operation, unsigned index, unsigned spread)
{
	operation->invoked = (64 + 8 * index - below(spread)) * 32 + index;
	operation->returned = (64 + 8 * index + below(spread)) * 32 + 16 + index;
}

static struct sample random_sample(const struct model *model, unsigned most)
{
	struct sample sample = {.model = model};
	struct plain_state state = {.size = 0};
	const bool rare = !below(3);
	const unsigned spread = 1 + below(30), unknown = below(3), steps = 3 + below(most - 2);
	const uint64_t limit = model == &model_owned_mutex ? 1
			       : model == &model_semaphore ? 1 + below(3)
							   : 2 * below(2);

	for (unsigned i = 0; i < steps; i++) {
		struct operation *operation = &sample.operations[sample.count];
		struct told *told = &operation->told;
		const struct plain_state before = state;

		*told = random_request(model, &state, i, rare, limit);
		apply(model, &state, told, below(choices_of(model, &state, told)) % 3);
		if (model_has_owners(model) && told->matched && told->operation == LOCK_ACQUIRE)
			told->result = state.token = state.token ? state.token : ++state.greatest;
		if (!told->matched && !rare &&
		    (model_is_lock(model) || told->operation == VERSIONED_CAS))
			continue;
		if (model_has_versions(model) && rare && !below(4))
			told->result = NO_VERSION;
		place_in_time(operation, i, spread);
		if (below(6) < unknown) {
			told->answered = told->matched = false;
			operation->returned = NEVER_RETURNED;
			state = below(2) ? state : before;
		} else if (!below(5)) {
			corrupt(model, told);
		}
		sample.count++;
	}
	return sample;
}

/* ---- The comparison -------------------------------------------------------------------------- */

/* A core must have no order even if the outcomes of all other operations are unknown. */
static bool core_has_order(struct sample sample, const struct finding *finding)
{
	for (unsigned i = 0; i < sample.count; i++) {
		bool in_core = false;

		for (size_t at = 0; at < finding->core_count; at++)
			in_core |= finding->core[at] == i;
		if (in_core)
			continue;
		sample.operations[i].returned = NEVER_RETURNED;
		sample.operations[i].told.answered = false;
	}
	return has_order(&sample, &(struct plain_state){.size = 0}, 0);
}

/* TWIN_SAMPLES=N compares more histories. */
static void compare(const struct model *model, const char *engines, unsigned most)
{
	const char *wanted = getenv("TWIN_SAMPLES");
	const unsigned samples = wanted ? (unsigned)strtoul(wanted, NULL, 10) : 2000;
	unsigned verdicts[2] = {0}, by_engine[2] = {0}, wrong = 0;
	struct room *room = room_open();

	for (unsigned seed = 0; seed < samples && wrong < 3; seed++) {
		random_state = (uint64_t)seed << 32;
		const struct sample sample = random_sample(model, most);
		const bool legal = has_order(&sample, &(struct plain_state){.size = 0}, 0);
		struct finding finding;

		judge(room, model, &(struct history){sample.operations, sample.count, NULL},
		      &(struct judge_limits){.core = true}, &finding);
		verdicts[legal]++;
		by_engine[legal] += strstr(engines, finding.engine) != NULL;
		if (finding.legality == (legal ? LEGAL : ILLEGAL) &&
		    (legal || (finding.core_count && !core_has_order(sample, &finding))))
			continue;
		printf("%s, seed %u: the twin says %d, and %s says %d\n", model->name, seed, !legal,
		       finding.engine, finding.legality);
		wrong++;
	}
	room_close(room);
	EQUAL(wrong, 0);
	for (unsigned legal = 0; legal < 2; legal++) {
		CU_ASSERT(verdicts[legal] > samples / 10);
		CU_ASSERT(by_engine[legal] > verdicts[legal] / 2);
	}
}

static void unordered_queues(void)
{
	compare(&model_unordered_queue, "unordered", OPERATIONS_MAX);
}

static void stacks(void)
{
	compare(&model_stack, "stack", OPERATIONS_MAX);
}

static void semaphores(void)
{
	compare(&model_semaphore, "permits", OPERATIONS_MAX);
}

static void owned_locks(void)
{
	compare(&model_owned_mutex, "owners search", OPERATIONS_MAX);
	compare(&model_reentrant_lock, "owners search", OPERATIONS_MAX);
}

static void versions(void)
{
	compare(&model_versioned_kv, "versions", 8);
}

static void revisions(void)
{
	compare(&model_revisioned_kv, "versions", 5);
}

/* The first pass of the search lets such an operation expire. */
static void late_release(void)
{
	enum { REFUSALS = 1000, COUNT = REFUSALS + 3 };
	static struct operation operations[COUNT];
	struct room *room = room_open();
	struct finding finding;

	for (uint32_t i = 0; i < COUNT; i++)
		operations[i] = (struct operation){.told = {.operation = LOCK_ACQUIRE,
							    .answered = true,
							    .matched = i == 0 || i == COUNT - 1,
							    .value = i ? 2 : 1},
						   .invoked = 2 * i,
						   .returned = 2 * i + 1};
	operations[1].told = (struct told){.operation = LOCK_RELEASE, .value = 1};
	operations[1].returned = NEVER_RETURNED;
	judge(room, &model_reentrant_lock, &(struct history){operations, COUNT, NULL},
	      &(struct judge_limits){.core = true}, &finding);
	EQUAL(finding.legality, LEGAL);
	room_close(room);
}

CU_TestInfo model_twins_tests[] = {
	{"unordered queues agree with brute force", unordered_queues},
	{"stacks agree with brute force", stacks},
	{"semaphores agree with brute force", semaphores},
	{"locks with owners agree with brute force", owned_locks},
	{"keys with versions agree with brute force", versions},
	{"keys with revisions agree with brute force", revisions},
	{"a release with an unknown outcome may take effect much later", late_release},
	CU_TEST_INFO_NULL,
};
