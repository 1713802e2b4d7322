/*
 * The sequential objects, each a small table: what one operation does to one object, and whether
 * its answer fits. Where `answered` is false the outcome is not known, and any fits.
 *
 *                 told.value          told.expected   told.result       told.matched
 *   read, get                                         what was read
 *   write, put    what to write                                     (told.refused: impossible)
 *   cas           what to write       what to find                      was it there?
 *   propose       what to choose                      what was chosen
 *   append        hash to append      shift                             was it not refused?
 *   counter add   how much (int64)
 *   add-and-get   how much                            the sum after it
 *   set: add ..   the element                                           (see set_step)
 *   set: read     number of elements                  where they begin
 *   enqueue       the element
 *   dequeue                                           it; 0: was empty
 *   acquire                                           token (fenced)    did it get the lock?
 *   release       token (fenced; 0: any)                                did it hold it?
 */
#include "sim/consistency/engines.h"
#include "sim/gnu.h"

#include <string.h>

/* ---- Registers ------------------------------------------------------------------------------- */

struct one {
	uint64_t value;
};

/* An unknown one happened if it matched: that is what a retry would have met. */
static bool compare_and_set(struct one *one, const struct told *told)
{
	bool matches = one->value == told->expected;

	if (matches)
		one->value = told->value;
	return !told->answered || told->matched == matches;
}

static bool look(const struct one *one, const struct told *told)
{
	return !told->answered || told->result == one->value;
}

/* It needs nothing that could be missing: nobody can say that it was not done. */
static bool overwrite(struct one *one, uint64_t value, const struct told *told)
{
	one->value = value;
	return !told->answered || !told->refused;
}

static bool register_step(void *state, const struct told *told)
{
	struct one *one = state;

	if (told->operation == REGISTER_READ)
		return look(one, told);
	if (told->operation == REGISTER_CAS)
		return compare_and_set(one, told);
	return overwrite(one, told->value, told);
}

static const struct model_operation register_operations[] = {
	[REGISTER_READ] = {"read", ACT_READ},
	[REGISTER_WRITE] = {"write", ACT_WRITE},
	{0},
};
static const struct model_operation cas_register_operations[] = {
	[REGISTER_READ] = {"read", ACT_READ},
	[REGISTER_WRITE] = {"write", ACT_WRITE},
	[REGISTER_CAS] = {"cas", ACT_CAS},
	{0},
};

/* A proposal of unknown outcome was the first, or else it changed nothing. */
static bool consensus_step(void *state, const struct told *told)
{
	struct one *one = state;

	if (!one->value)
		one->value = told->value;
	return look(one, told);
}

static const struct model_operation consensus_operations[] = {
	[CONSENSUS_PROPOSE] = {"propose", ACT_OTHER},
	{0},
};

/* ---- Strings --------------------------------------------------------------------------------- */

/* The prime 2^61 - 1: a product of two residues is reduced by adding its two halves. */
#define STRING_PRIME (((uint64_t)1 << 61) - 1)
static const uint64_t string_base = 0x12d7f3a96b5e84c1; /* any residue that nobody chose to meet */

static uint64_t times(uint64_t a, uint64_t b)
{
	uint128_t product = (uint128_t)a * b;
	uint64_t sum = (uint64_t)(product & STRING_PRIME) + (uint64_t)(product >> 61);

	return sum >= STRING_PRIME ? sum - STRING_PRIME : sum;
}

static uint64_t plus(uint64_t a, uint64_t b)
{
	return a + b >= STRING_PRIME ? a + b - STRING_PRIME : a + b;
}

/* The bytes are the digits of a number, each one more than it is: no leading zeroes. */
uint64_t string_hash(const void *bytes, size_t size)
{
	const uint8_t *byte = bytes;
	uint64_t hash = 0;

	for (size_t i = 0; i < size; i++)
		hash = plus(times(hash, string_base), (uint64_t)byte[i] + 1);
	return hash;
}

uint64_t string_shift(size_t size)
{
	uint64_t shift = 1, power = string_base;

	for (; size; size >>= 1, power = times(power, power))
		if (size & 1)
			shift = times(shift, power);
	return shift;
}

uint64_t string_after(uint64_t string, uint64_t tail, uint64_t tail_shift)
{
	return plus(times(string, tail_shift), tail);
}

static bool kv_step(void *state, const struct told *told)
{
	struct one *one = state;

	switch ((enum kv_operation)told->operation) {
	case KV_GET: return look(one, told);
	case KV_CAS: return compare_and_set(one, told);
	case KV_PUT: return overwrite(one, told->value, told);
	case KV_DELETE: return overwrite(one, 0, told);
	case KV_APPEND:
		if (!told->answered || told->matched)
			one->value = string_after(one->value, told->value, told->expected);
		break;
	}
	return true;
}

static const struct model_operation kv_operations[] = {
	[KV_GET] = {"get", ACT_READ},        [KV_PUT] = {"put", ACT_WRITE},
	[KV_DELETE] = {"delete", ACT_WRITE}, [KV_APPEND] = {"append", ACT_APPEND},
	[KV_CAS] = {"cas", ACT_CAS},         {0},
};

/* ---- A counter: modulo 2^64, so that int64 and uint64 are the same -------------------------- */

static bool counter_step(void *state, const struct told *told)
{
	struct one *one = state;

	if (told->operation == COUNTER_READ)
		return look(one, told);
	one->value += told->value;
	return told->operation == COUNTER_ADD || look(one, told);
}

static const struct model_operation counter_operations[] = {
	[COUNTER_READ] = {"read", ACT_READ},
	[COUNTER_ADD] = {"add", ACT_OTHER},
	[COUNTER_ADD_AND_GET] = {"add-and-get", ACT_OTHER},
	{0},
};

/* ---- A lock, with and without fencing tokens ------------------------------------------------ */

/* A mutex is a register of 0 and 1: an acquire sets it from 0 to 1, a release back. */
static bool mutex_step(void *state, const struct told *told)
{
	struct told cas = *told;

	cas.expected = told->operation == LOCK_RELEASE;
	cas.value = 1 - cas.expected;
	return compare_and_set(state, &cas);
}

enum { FREE, HELD, HELD_UNSEEN };
struct fenced {
	uint64_t held;  /* HELD_UNSEEN: nobody saw the token, which is `token` or greater */
	uint64_t token; /* the greatest that was given out */
};

static bool fenced_acquire(struct fenced *fenced, const struct told *told)
{
	if (fenced->held != FREE)
		return !told->answered || !told->matched;
	if (told->answered && (!told->matched || told->result <= fenced->token))
		return false;
	fenced->held = told->answered ? HELD : HELD_UNSEEN;
	fenced->token = told->answered ? told->result : fenced->token + 1;
	return true;
}

static bool fenced_release(struct fenced *fenced, const struct told *told)
{
	bool fits = fenced->held != FREE &&
		    (!told->value || told->value == fenced->token ||
		     (fenced->held == HELD_UNSEEN && told->value > fenced->token));

	if (told->answered && told->matched != fits)
		return false;
	if (fits && told->value)
		fenced->token = told->value;
	if (fits)
		fenced->held = FREE;
	return true;
}

/* Tokens grow from holder to holder. One that nobody saw is the least that it can be, which leaves
 * the most room to those that come after it. */
static bool fenced_lock_step(void *state, const struct told *told)
{
	return told->operation == LOCK_ACQUIRE ? fenced_acquire(state, told)
					       : fenced_release(state, told);
}

/* The state is the number of permits held. */
static bool semaphore_step(void *state, const struct told *told)
{
	struct one *held = state;
	bool acquires = told->operation == LOCK_ACQUIRE;
	bool possible = acquires ? held->value < told->expected : held->value > 0;

	if (possible)
		held->value = acquires ? held->value + 1 : held->value - 1;
	return !told->answered || told->matched == possible;
}

struct owned {
	uint64_t holds, owner; /* While it is held, the owner 0 may be any client. */
	uint64_t token;        /* Of the current owner; 0 until a response shows it. */
	uint64_t greatest;     /* The greatest token shown so far. */
};

/* Nested acquires return one token, and each new owner gets a greater one. */
static bool owned_take_token(struct owned *lock, uint64_t token)
{
	if (!token || lock->token)
		return !token || token == lock->token;
	if (token <= lock->greatest)
		return false;
	lock->token = lock->greatest = token;
	return true;
}

static bool owned_lock_step(void *state, const struct told *told)
{
	struct owned *lock = state;
	bool acquires = told->operation == LOCK_ACQUIRE;
	bool anonymous = lock->holds && (!lock->owner || !told->value);
	bool owns = lock->holds && (anonymous || lock->owner == told->value);
	bool at_limit = told->expected && lock->holds == told->expected;
	bool possible = acquires ? !lock->holds || (owns && !at_limit) : owns;

	if (told->answered && !told->matched)
		return !possible || anonymous;
	if (!possible)
		return !told->answered;
	lock->owner = told->value ? told->value : lock->owner;
	lock->holds = acquires ? lock->holds + 1 : lock->holds - 1;
	if (!lock->holds)
		lock->owner = lock->token = 0;
	return !acquires || !told->answered || owned_take_token(lock, told->result);
}

static const struct model_operation lock_operations[] = {
	[LOCK_ACQUIRE] = {"acquire", ACT_OTHER},
	[LOCK_RELEASE] = {"release", ACT_OTHER},
	{0},
};

/* ---- Keys with versions ---------------------------------------------------------------------- */

enum { VERSION_ABSENT, VERSION_EXACT, VERSION_AT_LEAST };
struct versioned {
	uint64_t value;
	uint64_t version;  /* Of the last write. It survives a delete, for revisions never repeat. */
	uint64_t known;    /* VERSION_AT_LEAST: no response has shown the last write's revision. */
	uint64_t excluded; /* With VERSION_AT_LEAST: a revision that a refusal has ruled out, or 0. */
};

/* Returns true if the key can have this version, and then settles on it. */
static bool assume_version(struct versioned *key, uint64_t version)
{
	if (key->known != VERSION_AT_LEAST)
		return version == (key->known == VERSION_EXACT ? key->version : 0);
	if (version < key->version || version == key->excluded)
		return false;
	*key = (struct versioned){key->value, version, VERSION_EXACT, 0};
	return true;
}

/* Returns true if the key can have another version. Only the latest exclusion is remembered. */
static bool exclude_version(struct versioned *key, uint64_t version)
{
	if (key->known != VERSION_AT_LEAST)
		return !assume_version(key, version);
	if (version == key->version)
		key->version += key->excluded == version + 1 ? 2 : 1;
	else if (version > key->version)
		key->excluded = version;
	return true;
}

static bool step_with_versions(struct versioned *key, const struct told *told, bool counted)
{
	const bool refused = told->answered && !told->matched;
	const bool shown = told->answered && told->result != NO_VERSION;

	switch ((enum versioned_operation)told->operation) {
	case VERSIONED_GET:
		return !told->answered ||
		       (told->value == key->value && (!shown || assume_version(key, told->result)));
	case VERSIONED_DELETE:
		*key = (struct versioned){.version = counted ? 0 : key->version};
		return true;
	case VERSIONED_PUT_IF:
		if (refused)
			return exclude_version(key, told->expected);
		if (!assume_version(key, told->expected))
			return !told->answered;
		break;
	case VERSIONED_CAS:
		if (refused || key->value != told->expected)
			return !told->answered || refused == (key->value != told->expected);
		break;
	case VERSIONED_PUT: break;
	}
	*key = (struct versioned){told->value, key->version + 1,
				  counted ? VERSION_EXACT : VERSION_AT_LEAST, 0};
	return !refused && (!shown || assume_version(key, told->result));
}

static bool versioned_step(void *state, const struct told *told)
{
	return step_with_versions(state, told, true);
}

static bool revisioned_step(void *state, const struct told *told)
{
	return step_with_versions(state, told, false);
}

static const struct model_operation versioned_operations[] = {
	[VERSIONED_GET] = {"get", ACT_OTHER},       [VERSIONED_PUT] = {"put", ACT_OTHER},
	[VERSIONED_PUT_IF] = {"put-if", ACT_OTHER}, [VERSIONED_CAS] = {"cas", ACT_OTHER},
	[VERSIONED_DELETE] = {"delete", ACT_OTHER}, {0},
};

/* ---- Containers ------------------------------------------------------------------------------ */

/*
 * A set is judged element by element, and each is a register of 0 and 1 (Horn and Kroening, Faster
 * Linearizability Checking via P-Compositionality, FORTE 2015). An add and a remove tell nothing;
 * an insert tells whether the element was new, a delete and a contains whether it was there. A read
 * of the whole set is more than one element can judge.
 */
static bool set_step(void *state, const struct told *told)
{
	struct one *one = state;
	bool there = one->value;

	switch ((enum set_operation)told->operation) {
	case SET_ADD: one->value = 1; return true;
	case SET_REMOVE: one->value = 0; return true;
	case SET_INSERT: one->value = 1; return !told->answered || told->matched == !there;
	case SET_DELETE: one->value = 0; return !told->answered || told->matched == there;
	case SET_CONTAINS: return !told->answered || told->matched == there;
	case SET_READ: break;
	}
	return true;
}

static const struct model_operation set_operations[] = {
	[SET_ADD] = {"add", ACT_OTHER},
	[SET_REMOVE] = {"remove", ACT_OTHER},
	[SET_INSERT] = {"insert", ACT_OTHER},
	[SET_DELETE] = {"delete", ACT_OTHER},
	[SET_CONTAINS] = {"contains", ACT_OTHER},
	[SET_READ] = {"read", ACT_OTHER},
	{0},
};

/* Queues and stacks do not fit in a fixed-size state. They have engines, and no step. */
static const struct model_operation queue_operations[] = {
	[QUEUE_ENQUEUE] = {"enqueue", ACT_OTHER},
	[QUEUE_DEQUEUE] = {"dequeue", ACT_OTHER},
	[QUEUE_DRAIN] = {"drain", ACT_OTHER},
	{0},
};
static const struct model_operation stack_operations[] = {
	[QUEUE_ENQUEUE] = {"push", ACT_OTHER},
	[QUEUE_DEQUEUE] = {"pop", ACT_OTHER},
	[QUEUE_DRAIN] = {"drain", ACT_OTHER},
	{0},
};

/* ---- The table ------------------------------------------------------------------------------- */

const struct model model_register = {"register", sizeof(struct one), register_step,
				     register_operations};
const struct model model_cas_register = {"cas-register", sizeof(struct one), register_step,
					 cas_register_operations};
const struct model model_consensus = {"consensus", sizeof(struct one), consensus_step,
				      consensus_operations};
const struct model model_kv = {"kv", sizeof(struct one), kv_step, kv_operations};
const struct model model_counter = {"counter", sizeof(struct one), counter_step,
				    counter_operations};
const struct model model_set = {"set", sizeof(struct one), set_step, set_operations};
const struct model model_queue = {"queue", 0, NULL, queue_operations};
const struct model model_mutex = {"mutex", sizeof(struct one), mutex_step, lock_operations};
const struct model model_fenced_lock = {"fenced-lock", sizeof(struct fenced), fenced_lock_step,
					lock_operations};
const struct model model_unordered_queue = {"unordered-queue", 0, NULL, queue_operations};
const struct model model_total_queue = {"total-queue", 0, NULL, queue_operations};
const struct model model_stack = {"stack", 0, NULL, stack_operations};
const struct model model_semaphore = {"semaphore", sizeof(struct one), semaphore_step,
				      lock_operations};
const struct model model_owned_mutex = {"owned-mutex", sizeof(struct owned), owned_lock_step,
					lock_operations};
const struct model model_reentrant_lock = {"reentrant-lock", sizeof(struct owned), owned_lock_step,
					   lock_operations};
const struct model model_versioned_kv = {"versioned-kv", sizeof(struct versioned), versioned_step,
					 versioned_operations};
const struct model model_revisioned_kv = {"revisioned-kv", sizeof(struct versioned),
					  revisioned_step, versioned_operations};

const struct model *const models[] = {
	&model_register,        &model_cas_register,  &model_kv,
	&model_versioned_kv,    &model_revisioned_kv, &model_counter,
	&model_set,             &model_queue,         &model_unordered_queue,
	&model_total_queue,     &model_stack,         &model_mutex,
	&model_fenced_lock,     &model_owned_mutex,   &model_reentrant_lock,
	&model_semaphore,       &model_consensus,     NULL,
};

static const struct model_traits traits[] = {
	{&model_kv, .engine = engine_overwritten},
	{&model_consensus, .engine = engine_decision},
	{&model_versioned_kv, .engine = engine_versioned, .lower = lower_versioned},
	{&model_revisioned_kv, .engine = engine_versioned, .lower = lower_versioned},
	{&model_set, .engine = engine_inclusion, .lower = lower_set, .collection = COLLECTION_SET},
	{&model_queue, .engine = engine_queue, .collection = COLLECTION_QUEUE},
	{&model_unordered_queue, .engine = engine_container, .collection = COLLECTION_BAG},
	{&model_total_queue, .engine = engine_container, .collection = COLLECTION_BAG},
	{&model_stack, .engine = engine_container, .collection = COLLECTION_STACK},
	{&model_mutex, .lower = lower_mutex},
	{&model_owned_mutex, .engine = engine_owners, .windowed = true},
	{&model_reentrant_lock, .engine = engine_owners, .windowed = true},
	{&model_semaphore, .engine = engine_semaphore},
	{0},
};

const struct model_traits *model_traits(const struct model *model)
{
	const struct model_traits *row = traits;

	while (row->model && row->model != model)
		row++;
	return row;
}

const struct model *model_named(const char *name)
{
	for (const struct model *const *model = models; *model; model++)
		if (!strcmp((*model)->name, name))
			return *model;
	return NULL;
}

int model_operation(const struct model *model, const char *name)
{
	for (int i = 0; model->operations && model->operations[i].name; i++)
		if (!strcmp(model->operations[i].name, name))
			return i;
	return -1;
}
