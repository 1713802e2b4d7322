/* Random arguments that several generators need. */
#include "tests/calls/calls.h"

uint64_t any_key(const struct callback *call)
{
	static const uint64_t extremes[] = {UINT16_MAX + 1, UINT32_MAX,     UINT64_C(1) << 32,
					    INT64_MAX,      UINT64_MAX - 1, UINT64_MAX};

	return is_extreme(call) ? extremes[below(call, COUNT(extremes))] : below(call, 4);
}

uint64_t any_index(const struct callback *call)
{
	static const uint64_t huge[] = {UINT64_C(1) << 40, INT64_MAX, UINT64_MAX - 1, UINT64_MAX};
	uint64_t last = env_log_last(call->env);

	if (plan.huge_indexes && below(call, 16) == 0)
		return huge[below(call, COUNT(huge))];
	if (last < 4 || below(call, 3) == 0)
		return 1 + below(call, 6);
	return last - 3 + below(call, 6);
}

process_id any_member(const struct callback *call, group_id group)
{
	const process_id *members;
	unsigned count = env_members(call->env, group, &members);

	return members[below(call, count)];
}

uint64_t any_members(const struct callback *call)
{
	uint64_t set = 0;

	for (unsigned left = 1 + below(call, 8); left > 0; left--)
		set |= UINT64_C(1) << any_member(call, env_group(call->env));
	return set;
}

const struct kept_request *any_request(const struct callback *call)
{
	const struct shared *shared = own_shared(call);
	unsigned count = shared->request_count < KEPT ? shared->request_count : KEPT;

	return count ? &shared->requests[below(call, count)] : NULL;
}

const struct kept_request *any_command(const struct callback *call)
{
	const struct kept_request *request = any_request(call);

	return request && request->kind <= REQUEST_READ ? request : NULL;
}

const void *any_bytes(const struct callback *call, size_t most, size_t *size)
{
	return twin_random_bytes(call->random, plan.extreme, most, size);
}
