/* See log_timers.h. */
#include "protocols/common/log_timers.h"

#include <string.h>

#define TAKEOVER_KEY UINT64_MAX /* The timer key that repeats a takeover. */

struct timer_setting {
	uint64_t id, index;
	nanoseconds duration;
};

/* The leader's test of the log before an expiry. One test per set keeps a slow log live. */
enum log_test { TEST_NOT_STARTED, TEST_PENDING, TEST_DONE };

struct log_timer {
	struct timer_setting setting; /* Replicated. The other members are local. */
	struct asking asking;
	enum log_test test;
	bool set_as_leader;
};

static struct log_timer *find(const struct log_timers *timers, uint64_t id)
{
	for (uint32_t i = 0; i < timers->count; i++)
		if (timers->list[i].setting.id == id)
			return &timers->list[i];
	return NULL;
}

static void restart(struct env *env, const struct log_timers *timers, struct log_timer *timer)
{
	timer->asking = (struct asking){0};
	timer->test = TEST_NOT_STARTED;
	env_arm(env, timers->timer, timer->setting.id, timer->setting.duration,
		timer->setting.duration);
}

/* A busy log may drop the command, so the leader repeats it until it applies a takeover. */
static void propose_takeover(struct env *env, struct log_timers *timers)
{
	if (!timers->leads || !timers->count) {
		timers->takeover = (struct asking){0};
		return;
	}
	timers->propose_takeover(env);
	pace_ask(env, &timers->pace, &timers->takeover, timers->retry, timers->timer, TAKEOVER_KEY);
}

void log_timers_note_applied(struct env *env, struct log_timers *timers)
{
	timers->last_applied = env_now(env);
}

void log_timers_assert_takeover(struct env *env, const struct log_timers *timers, bool led,
				bool restarted)
{
	ORDEAL_ASSERT(env, restarted == (timers->leads && !led && timers->count));
	if (!restarted)
		return;
	ORDEAL_ASSERT(env, timers->takeover.times > 0);
	for (uint32_t i = 0; i < timers->count; i++)
		ORDEAL_ASSERT(env, !timers->list[i].asking.times &&
					   timers->list[i].test == TEST_NOT_STARTED);
}

/* A new leader grants every timer its full duration, because no command could restart a timer while
 * the group had no leader. */
bool log_timers_note_leader(struct env *env, struct log_timers *timers)
{
	bool led = timers->leads;

	timers->leads = env_base_leads(env);
	if (led || !timers->leads)
		return false;
	for (uint32_t i = 0; i < timers->count; i++)
		restart(env, timers, &timers->list[i]);
	timers->takeover = (struct asking){0};
	propose_takeover(env, timers);
	return timers->count > 0;
}

void log_timers_take_over(struct env *env, struct log_timers *timers, uint64_t index)
{
	nanoseconds took = env_now(env) - timers->takeover.since;

	env_disarm(env, timers->timer, TAKEOVER_KEY);
	timers->takeover = (struct asking){0};
	for (uint32_t i = 0; i < timers->count; i++) {
		struct log_timer *timer = &timers->list[i];
		nanoseconds wait = took > timer->setting.duration / 2 ? timer->setting.duration : 0;

		timer->setting.index = index;
		if (timer->test != TEST_PENDING)
			continue;
		timer->test = TEST_DONE;
		env_arm(env, timers->timer, timer->setting.id, wait, wait);
	}
}

void log_timer_set(struct env *env, struct log_timers *timers, uint64_t id, uint64_t index,
		   nanoseconds duration)
{
	struct log_timer *timer = find(timers, id);

	if (!timer && timers->count == timers->capacity) {
		timers->capacity = 2 * timers->capacity + 4;
		timers->list = env_realloc(env, timers->list, timers->capacity * sizeof(*timer));
	}
	if (!timer) {
		timer = &timers->list[timers->count++];
		timer->set_as_leader = false;
	}
	timer->setting = (struct timer_setting){id, index, duration};
	if (timers->bug == LOG_TIMERS_NO_DEMOTION && timer->set_as_leader && !timers->leads)
		return;
	timer->set_as_leader = timers->leads;
	restart(env, timers, timer);
}

void log_timer_cancel(struct env *env, struct log_timers *timers, uint64_t id)
{
	struct log_timer *timer = find(timers, id);

	if (!timer)
		return;
	env_disarm(env, timers->timer, id);
	pace_answered(env, &timers->pace, &timer->asking);
	*timer = timers->list[--timers->count];
}

bool log_timer_is_current(const struct log_timers *timers, uint64_t id, uint64_t index)
{
	const struct log_timer *timer = find(timers, id);

	return timer && timer->setting.index == index;
}

/* If some machines of the base group lack this layer, the leader may be among them. */
static bool leader_may_lack_layer(const struct env *env)
{
	const process_id *members;
	unsigned layer = env_members(env, env_group(env), &members);

	return layer < env_members(env, env_base(env), &members);
}

static bool may_expire(const struct env *env, const struct log_timers *timers,
		       const struct log_timer *timer)
{
	if (timers->bug == LOG_TIMERS_NO_DEMOTION && timer->set_as_leader)
		return true;
	if (timers->bug == LOG_TIMERS_NO_TAKEOVER && !timer->set_as_leader)
		return false;
	return timers->leads || leader_may_lack_layer(env);
}

/* Returns true if the expiry must wait, because this leader may be cut off from its group. */
static bool awaits_test(struct env *env, struct log_timers *timers, struct log_timer *timer)
{
	bool is_silent = env_now(env) - timers->last_applied > timer->setting.duration / 2;

	if (!timers->leads || timer->test == TEST_DONE || timer->asking.times)
		return false;
	if (timer->test == TEST_NOT_STARTED && !is_silent)
		return false;
	timer->test = TEST_PENDING;
	if (!timers->takeover.times)
		propose_takeover(env, timers);
	return true;
}

/* After a silence of the log, a leader proposes a first expiry only if it has tested the log. */
static void log_timers_assert_tested(struct env *env, const struct log_timers *timers,
				     const struct log_timer *timer)
{
	if (!timers->leads || timer->asking.times || timer->test == TEST_DONE)
		return;
	ORDEAL_ASSERT(env, timer->test == TEST_NOT_STARTED);
	ORDEAL_ASSERT(env, env_now(env) - timers->last_applied <= timer->setting.duration / 2);
}

void log_timers_fire(struct env *env, struct log_timers *timers, uint64_t id)
{
	struct log_timer *timer = find(timers, id);

	if (log_timers_note_leader(env, timers))
		return;
	if (id == TAKEOVER_KEY) {
		pace_waited_in_vain(&timers->pace, &timers->takeover);
		propose_takeover(env, timers);
		return;
	}
	ORDEAL_ASSERT(env, timer != NULL);
	if (!may_expire(env, timers, timer) || awaits_test(env, timers, timer)) {
		/* The leader may change in the meantime. */
		env_arm(env, timers->timer, id, timer->setting.duration, timer->setting.duration);
		return;
	}
	log_timers_assert_tested(env, timers, timer);
	if (timer->asking.times)
		pace_waited_in_vain(&timers->pace, &timer->asking);
	timers->propose_expiry(env, id, timer->setting.index);
	pace_ask(env, &timers->pace, &timer->asking, timers->retry, timers->timer, id);
}

size_t log_timers_image(const struct log_timers *timers, void *bytes)
{
	const size_t size = sizeof(struct timer_setting);
	uint64_t count = timers->count;

	if (bytes)
		memcpy(bytes, &count, sizeof(count));
	for (uint32_t i = 0; bytes && i < count; i++)
		memcpy((char *)bytes + sizeof(count) + i * size, &timers->list[i].setting, size);
	return sizeof(count) + count * size;
}

size_t log_timers_restore(struct env *env, struct log_timers *timers, const void *bytes)
{
	struct timer_setting setting;
	uint64_t count;

	while (timers->count)
		env_disarm(env, timers->timer, timers->list[--timers->count].setting.id);
	memcpy(&count, bytes, sizeof(count));
	for (uint64_t i = 0; i < count; i++) {
		memcpy(&setting, (const char *)bytes + sizeof(count) + i * sizeof(setting),
		       sizeof(setting));
		log_timer_set(env, timers, setting.id, setting.index, setting.duration);
	}
	return sizeof(count) + count * sizeof(setting);
}
