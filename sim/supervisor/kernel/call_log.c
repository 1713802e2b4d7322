/* The digest and the log of calls, which show where two runs of one seed begin to differ. */
#define XXH_INLINE_ALL
#include <xxhash.h>

#include "sim/supervisor/kernel/internal.h"

enum { CALL_LOG_MAX = 4 << 20 };

void digest_bytes(struct machine *machine, const void *bytes, size_t size)
{
	machine->digest = XXH3_64bits_withSeed(bytes, size, machine->digest);
}

static void add_entry(const struct task *task, struct logged_call entry)
{
	struct text *log = task->machine->config.call_log;

	if (!log || log->size >= CALL_LOG_MAX)
		return;
	char *to = text_reserve(log, sizeof(entry) + sizeof(task->call.arguments));

	entry.time_ns = task_now(task);
	entry.thread = task->id;
	entry.digest = (uint32_t)task->machine->digest;
	/* A copy of constant size is faster. The next entry overwrites the surplus. */
	memcpy(mempcpy(to, &entry, sizeof(entry)), task->call.arguments,
	       sizeof(task->call.arguments));
	log->size += sizeof(entry) + entry.argument_count * sizeof(uint64_t);
}

static enum logged_call_kind kind_of(long result)
{
	if (result == CALL_RESTART)
		return LOGGED_INTERRUPTED;
	return result <= CALL_GONE && result >= CALL_REPLACED ? LOGGED_NO_RESULT : LOGGED_RETURNED;
}

void call_record(struct task *task, long result)
{
	struct machine *machine = task->machine;
	int number = task->call.number;
	unsigned count = call_argument_count(number);
	uint64_t words[4 + CALL_ARGUMENTS] = {(uint64_t)task_now(task), (uint64_t)task->id,
					      (uint64_t)number, (uint64_t)result};

	memcpy(words + 4, task->call.arguments, sizeof(task->call.arguments));
	digest_bytes(machine, words, (4 + count) * sizeof(*words));
	machine->calls++;
	add_entry(task, (struct logged_call){.result = result,
					     .number = number,
					     .kind = (uint16_t)kind_of(result),
					     .argument_count = (uint16_t)count});
}

void signal_record(struct task *task, int signal)
{
	uint64_t words[] = {(uint64_t)signal, task->state->tracee.registers.rip};

	digest_bytes(task->machine, words, sizeof(words));
	add_entry(task, (struct logged_call){.result = (int64_t)words[1],
					     .number = signal,
					     .kind = LOGGED_SIGNAL});
}
