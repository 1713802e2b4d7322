/* Faults and heals in words, for traces, pictures and verdicts: "loss 30% n1 -> all". */
#include "sim/faults/internal.h"

#include <stdarg.h>

#include "sim/code/code.h"
#include "sim/faults/commands.h"
#include "sim/faults/watches.h"

struct text {
	char *at;
	size_t left;
};

static void printf_like(2, 3) say(struct text *text, const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	int length = vsnprintf(text->at, text->left, format, arguments);
	va_end(arguments);
	size_t moved = length < 0                    ? 0
		       : (size_t)length < text->left ? (size_t)length
						     : text->left - 1;

	text->at += moved;
	text->left -= moved;
}

/* "all c1 c3..c8": three and more in a row are named by the first and the last. Of a ring, nobody
 * is a part, too: those beside it do not reach each other. */
static void say_set(struct text *text, const struct world *world, const struct endpoint_set *set)
{
	bool all = set->processes == set_everyone(world) && world->process_count > 1;
	const char *space = all ? " " : "";
	char name[8];

	if (all)
		say(text, "all");
	for (unsigned i = set_next(set, all ? CLIENT_FIRST : 0); i < ENDPOINTS;
	     i = set_next(set, i + 1)) {
		unsigned last = i;

		while (last + 1 < ENDPOINTS && last + 1 != CLIENT_FIRST &&
		       set_has(set, (endpoint_t)(last + 1)))
			last++;
		say(text, "%s%s", space, endpoint_name((endpoint_t)i, name));
		space = " ";
		if (last < i + 2)
			continue;
		say(text, "..%s", endpoint_name((endpoint_t)last, name));
		i = last;
	}
	if (!*space)
		say(text, "none");
}

/* In the largest unit that leaves a whole number. */
static void say_duration(struct text *text, nanoseconds time)
{
	static const struct {
		const char *name;
		nanoseconds length;
	} units[] = {{"s", 1000000000}, {"ms", 1000000}, {"us", 1000}, {"ns", 1}};
	unsigned unit = 0;

	while (time % units[unit].length)
		unit++;
	say(text, " %lld%s", (long long)(time / units[unit].length), units[unit].name);
}

/* A number of so many hundredths, without zeros that say nothing. */
static void say_hundredths(struct text *text, int64_t hundredths, const char *unit)
{
	long long whole = hundredths / 100, rest = hundredths % 100;

	if (!rest)
		say(text, " %lld%s", whole, unit);
	else if (rest % 10 == 0)
		say(text, " %lld.%lld%s", whole, rest / 10, unit);
	else
		say(text, " %lld.%02lld%s", whole, rest, unit);
}

static void say_amount(struct text *text, const struct fault_kind *kind, int64_t amount)
{
	switch (kind->amount) {
	case AMOUNT_NONE: break;
	case AMOUNT_DURATION: say_duration(text, amount); break;
	case AMOUNT_SHARE:
		say_hundredths(text, (int64_t)(((uint128_t)amount * 10000 + (1u << 31)) >> 32),
			       "%");
		break;
	case AMOUNT_FACTOR: say_hundredths(text, amount / 10, "x"); break;
	case AMOUNT_PPM: say(text, " %lldppm", (long long)amount); break;
	case AMOUNT_COUNT: say(text, " %s %lld", kind->amount_key, (long long)amount); break;
	case AMOUNT_BANDWIDTH: say(text, " %lldB/s", (long long)amount); break;
	case AMOUNT_CHOICE:
		if (kind != &fault_kinds[FAULT_ISOLATE]) /* describe() has that after the nodes. */
			say(text, " %s %s", kind->amount_key, kind->choices[amount]);
		break;
	}
}

/* " before call rename *.snap on n2" */
static void say_point(struct text *text, const struct world *world, const struct fault_entry *entry)
{
	const struct cue *cue = &entry->fault->cue;
	const struct trigger *trigger = entry->point.nth ? &drawn_by(world, entry)->after
							 : &cue->trigger;
	nanoseconds wait = entry->point.nth ? entry->point.wait : cue->wait;
	const struct site_match *site = entry->point.site;
	char name[8], line[CODE_LINE_BYTES];

	if (!trigger->kind && !site)
		return;
	say(text, ",");
	if (wait)
		say_duration(text, wait);
	if (site) {
		say(text, " %s site %s", wait ? "after" : "at", site->name);
		if (code_line(site->path, site->address, line))
			say(text, " (%s)", line);
	} else {
		say(text, " %s %s", trigger->before && !wait ? "before" : "after",
		    trigger_names[trigger->kind]);
		if (trigger->name)
			say(text, " %s", trigger->name);
		if (*trigger->pattern)
			say(text, " %s", trigger->pattern);
	}
	if (entry->state.hit.processes &&
	    entry->state.hit.processes != UINT64_C(1) << entry->point.node)
		say(text, " on %s", endpoint_name(entry->point.node, name));
}

static const char *describe(struct world *world, unsigned number, bool command_line,
			    char text[FAULT_TEXT_MAX])
{
	const struct fault_entry *entry = fault_entry(world, number);
	const struct fault_kind *kind = &fault_kinds[entry->fault->kind];
	struct text to = {text, FAULT_TEXT_MAX};

	say(&to, "%s", kind->name);
	if (entry->state.state == FAULT_WAITING || entry->state.state == FAULT_NEVER_FIRED) {
		say_point(&to, world, entry);
		return text;
	}
	if (kind->amount != AMOUNT_COUNT || !servers_describe(entry)) /* That text is more exact. */
		say_amount(&to, kind, entry->fault->amount);
	if (entry->fault->type)
		say(&to, " %s", entry->fault->type);
	if (entry->fault->command && (command_line || !entry->fault->command->words))
		say(&to, entry->fault->command->words ? " \"%s\"" : " %s",
		    entry->fault->command->label);
	for (unsigned part = 0; part < entry->fault->part_count; part++) {
		if (part == 0)
			say(&to, " ");
		else if (kind->shape == FAULT_ON_LINKS)
			say(&to, entry->fault->both_ways ? " <-> " : " -> ");
		else
			say(&to, " | ");
		say_set(&to, world, &entry->hit[part]);
	}
	if (entry->fault->kind == FAULT_ISOLATE && entry->fault->amount == CLIENTS_STAY)
		say(&to, " (" FAULT_CLIENTS_STAY_TEXT ")");
	if (servers_describe(entry))
		say(&to, " (%s)", servers_describe(entry));
	else if (entry->fault->files.pattern[0])
		say(&to, " (%s)", entry->fault->files.pattern);
	say_point(&to, world, entry);
	if (entry->detected_by)
		say(&to, ", left dead by the heal");
	return text;
}

const char *faults_describe(struct world *world, unsigned number, char text[FAULT_TEXT_MAX])
{
	return describe(world, number, true, text);
}

const char *commands_describe_fault(struct world *world, unsigned number, char text[FAULT_TEXT_MAX])
{
	return describe(world, number, false, text);
}

const char *faults_describe_heal(struct world *world, char text[FAULT_TEXT_MAX])
{
	const struct faults *faults = world->faults;
	struct endpoint_set core = {.processes = faults->core};
	struct endpoint_set dead = {.processes = faults->dead};
	struct endpoint_set cut = {.processes = faults_cut_for_ever(world)};
	struct text to = {text, FAULT_TEXT_MAX};

	if (!dead.processes && !cut.processes) {
		say(&to, "all");
		return text;
	}
	say(&to, "core ");
	say_set(&to, world, &core);
	if (dead.processes) {
		say(&to, ", ");
		say_set(&to, world, &dead);
		say(&to, " down");
	}
	if (cut.processes) {
		say(&to, ", ");
		say_set(&to, world, &cut);
		say(&to, " cut off");
	}
	return text;
}
