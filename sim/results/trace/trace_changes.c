/* See trace_changes.h. */
#include "sim/results/trace/trace_changes.h"

#include <inttypes.h>
#include <string.h>

#include "sim/world/guard/contract.h"

/* Returns true if the trace has an entry for each change of this inspector. */
static bool is_traced(const struct process *node, const char *inspector)
{
	if (strcmp(inspector, "commit") == 0)
		return protocol_observes(node->protocol, SAW_COMMIT_ADVANCED);
	return strcmp(inspector, "applied") == 0 || strcmp(inspector, "last_index") == 0;
}

static void print_inspector(const struct inspector *inspector, uint64_t value, FILE *out)
{
	uint64_t names = 0;
	char node[8];

	while (inspector->values && inspector->values[names])
		names++;
	fprintf(out, " %s=", inspector->name);
	if (value < names)
		fputs(inspector->values[value], out);
	else if (strcmp(inspector->name, "leader") == 0)
		fputs(value < PROCESSES_MAX ? endpoint_name((endpoint_t)value, node) : "none", out);
	else
		fprintf(out, "%" PRIu64, value);
}

bool trace_changes_print_inspectors(struct node_sample *sample, struct process *node, FILE *out)
{
	const struct inspector *list = node->protocol->inspectors;
	uint64_t value;

	assert(process_lives(node));
	for (unsigned i = 0; list && list[i].name && i < SAMPLED_INSPECTORS_MAX; i++) {
		if (sample && is_traced(node, list[i].name))
			continue;
		if (!trace_inspect(node, &list[i], &value))
			return false;
		if (!sample || value != sample->values[i])
			print_inspector(&list[i], value, out);
		if (sample)
			sample->values[i] = value;
	}
	return true;
}

const struct timer *trace_changes_next_timer(const struct process *node, unsigned type,
					     const struct timer *previous)
{
	if (!node->timers)
		return NULL;
	for (ref_t at = previous ? previous->next : node->timers[type]; at;) {
		const struct timer *timer = arena_at(&node->world->arena, at);

		if (timer->armed)
			return timer;
		at = timer->next;
	}
	return NULL;
}

uint64_t trace_changes_print_timers(struct node_sample *sample, const struct process *node,
				    FILE *out)
{
	const struct timer_type *types = node->protocol->timers;
	const uint64_t armed_before = sample->armed_timers;
	const char *separator = "";
	uint64_t set = 0;

	sample->armed_timers = 0;
	for (unsigned i = 0; types && types[i].name && i < 64; i++) {
		const struct timer *timer = trace_changes_next_timer(node, i, NULL);

		sample->armed_timers |= (uint64_t)(timer != NULL) << i;
		if (!timer && armed_before >> i & 1) {
			fprintf(out, "%stimer %s is off", separator, types[i].name);
			separator = "; ";
		}
		for (unsigned keys = 0; timer; timer = trace_changes_next_timer(node, i, timer)) {
			if (timer->armed_in != node->world->events || keys++ >= TIMER_KEYS_SHOWN)
				continue;
			fprintf(out, "%sset timer %s", separator, types[i].name);
			if (timer->key)
				fprintf(out, "[%" PRIu64 "]", timer->key);
			separator = "; ";
			set |= (uint64_t)1 << i;
		}
	}
	return set;
}
