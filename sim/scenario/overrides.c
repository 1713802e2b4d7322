/* `overrides`: single choices that are not left to the seed, as {choice: loss, of: AppendEntries,
 * from: n1, to: n2, nth: 3}. */
#include "sim/scenario/overrides.h"

#include "sim/base/array.h"
#include "sim/base/text.h"
#include "sim/scenario/exec.h"
#include "sim/scenario/types.h"
#include "sim/world/core/choice.h"
#include "sim/world/trace/observations.h"

#include <jansson.h>
#include <stdlib.h>
#include <string.h>

enum { OVERRIDES_MAX = 50000, SAID_MAX = 64 };

/* By the names of `choice`: what is meant, and what may come of it. */
static const struct {
	enum choice_kind kind;
	enum { OF_MESSAGES, OF_TIMERS, OF_A_DISK } of;
	bool lasts; /* a duration; else it happens, or not */
} choosable[] = {{CHOICE_LOSS, OF_MESSAGES, false},
		 {CHOICE_DUPLICATE, OF_MESSAGES, false},
		 {CHOICE_LATENCY, OF_MESSAGES, true},
		 {CHOICE_TIMER, OF_TIMERS, true},
		 {CHOICE_SYNC, OF_A_DISK, true}};
static const enum trigger_kind events[] = {[OF_MESSAGES] = TRIGGER_SENT, [OF_TIMERS] = TRIGGER_TIMER};
enum { CHOOSABLE = sizeof(choosable) / sizeof(choosable[0]) };

const char *const override_names[CHOOSABLE + 1] = {"loss", "duplicate", "latency", "timer", "sync"};

/* The parts of an address. */
static endpoint_t from_at(address_t address)
{
	return address >> 48 & 1023;
}
static endpoint_t to_at(address_t address)
{
	return address >> 38 & 1023;
}
static unsigned type_at(address_t address)
{
	return address >> 32 & 63;
}

bool override_can_say(address_t address)
{
	for (unsigned i = 0; i < CHOOSABLE; i++)
		if (choosable[i].kind == choice_kind_at(address))
			return choosable[i].of == OF_MESSAGES
				       ? from_at(address) < BASE_ENDPOINTS &&
						 to_at(address) < BASE_ENDPOINTS
				       : !to_at(address);
	return false;
}

/* ---- Names ----------------------------------------------------------------------------------- */

static unsigned group_of(const struct scenario *scenario, endpoint_t process)
{
	unsigned group = 0;

	while (group + 1 < scenario->group_count && process >= first_node(scenario, group + 1))
		group++;
	return group;
}

/* Returns the name of a message or timer of this node's protocol, or NULL. */
static const char *type_name(const struct scenario *scenario, unsigned choice, endpoint_t process,
			     unsigned type)
{
	return trigger_type_name(scenario->groups[group_of(scenario, process)].protocol,
				 events[choosable[choice].of], type);
}

static void read_type(struct reading *reading, const struct node *item,
		      const struct override_said *said, unsigned *type)
{
	endpoint_t process = said->from < CLIENT_FIRST ? said->from : said->to;
	const char *names[MESSAGE_SORTS], *name;
	size_t count = 0;

	exec_assume_name(reading->scenario, said->of);
	const char *wanted = regression_current_name(reading->scenario,
						     group_of(reading->scenario, process),
						     events[choosable[said->choice].of], said->of);

	for (unsigned i = 0; i < MESSAGE_SORTS; i++) {
		name = type_name(reading->scenario, said->choice, process, i);
		if (!name && choosable[said->choice].of == OF_TIMERS)
			break;
		if (name && !strcmp(name, wanted)) {
			*type = i;
			return;
		}
		if (name)
			names[count++] = name;
	}
	const struct node *of = tree_find(item, "of");

	if (of)
		refuse_name(reading,
			    choosable[said->choice].of == OF_MESSAGES ? "message type" : "timer",
			    of, names, count);
	else
		refuse(reading, item,
		       "this override is missing the key \"of\"; accepted: a message type or "
		       "timer, such as %s",
		       count ? names[0] : "election");
}

/* ---- Reading --------------------------------------------------------------------------------- */

/* "LEADER_ELECTED 2": from the second on. */
static void read_since(struct reading *reading, const struct node *item, const char *since,
		       struct override *override)
{
	char name[SAID_MAX] = "SAW_";
	unsigned count = 0;
	int end = 0;

	if (!*since)
		return;
	if (sscanf(since, "%50s %u%n", name + strlen(name), &count, &end) == 2 && !since[end] &&
	    count)
		for (unsigned i = 0; i < OBSERVATION_COUNT; i++)
			if (observation_names[i] && !strcmp(observation_names[i], name)) {
				override->anchor = i;
				override->anchor_count = count;
				return;
			}
	refuse(reading, tree_find(item, "since"),
	       "since: invalid value; accepted: an observation name without SAW_ (see `ordeal list "
	       "checkers`) and a count, such as LEADER_ELECTED 2");
}

static void read_is(struct reading *reading, const struct node *item, const char *is, bool lasts,
		    struct override *override)
{
	nanoseconds duration = 0;
	bool yes = !strcasecmp(is, "yes") || !strcasecmp(is, "true");

	if (lasts ? parse_duration(is, &duration)
		  : yes || !strcasecmp(is, "no") || !strcasecmp(is, "false"))
		override->value = lasts ? (uint64_t)duration : yes;
	else
		refuse(reading, tree_find(item, "is") ? tree_find(item, "is") : item,
		       lasts ? "is: this override needs a duration; accepted: a duration such as "
			       "150ms"
			     : "is: invalid outcome; accepted: yes, no");
}

static bool sound_ends(struct reading *reading, const struct node *item,
		       const struct override_said *said)
{
	bool message = choosable[said->choice].of == OF_MESSAGES;
	bool sound = is_endpoint(reading->scenario, said->from) &&
		     (message ? is_endpoint(reading->scenario, said->to) &&
					said->from != said->to &&
					(said->from < CLIENT_FIRST || said->to < CLIENT_FIRST)
			      : said->from < CLIENT_FIRST && said->to == ENDPOINTS);

	if (sound && message && (said->from >= BASE_ENDPOINTS || said->to >= BASE_ENDPOINTS)) {
		refuse(reading, item,
		       "%s: an override cannot name this client; accepted: c1 to c%d",
		       override_names[said->choice], BASE_CLIENTS);
		return false;
	}
	if (!sound)
		refuse(reading, item, "%s: invalid \"from\" or \"to\"; accepted: %s",
		       override_names[said->choice],
		       message ? "two different nodes, or a node and a client"
			       : "a node as \"from\", and no \"to\"");
	return sound;
}

static void read_override(struct reading *reading, const struct node *item,
			  struct override *override)
{
	unsigned complaints = reading->complaints->count, type = 0;
	struct override_said said = {.to = ENDPOINTS};

	read_section(reading, IN_OVERRIDE, item, item, &said);
	if (reading->complaints->count == complaints && sound_ends(reading, item, &said)) {
		bool message = choosable[said.choice].of == OF_MESSAGES;

		if (choosable[said.choice].of != OF_A_DISK)
			read_type(reading, item, &said, &type);
		read_since(reading, item, said.since, override);
		read_is(reading, item, said.is, choosable[said.choice].lasts, override);
		override->address = choice_address(choosable[said.choice].kind, said.from,
						   message ? said.to : 0, type, said.nth);
	}
	free(said.of);
	free(said.is);
	free(said.since);
}

bool read_overrides(struct reading *reading, const struct key *key, const struct node *list,
		    void *base)
{
	struct scenario *scenario = base;

	if (!expect_few(reading, key->name, list, NODE_LIST, OVERRIDES_MAX))
		return false;
	if (reading->complaints->count) /* whose they are is not known */
		return true;
	scenario->overrides = array_new(list->count, sizeof(*scenario->overrides));
	for (const struct node *item = list->first; item; item = item->next)
		if (expect_section(reading, key->name, item, key->inner))
			read_override(reading, item,
				      &scenario->overrides[scenario->override_count++]);
	return true;
}

/* ---- Writing --------------------------------------------------------------------------------- */

static void write_override(const struct scenario *scenario, const struct override *override,
			   struct text *out)
{
	address_t address = override->address;
	endpoint_t from = from_at(address), to = to_at(address);
	unsigned choice = 0;
	char name[8];

	while (choosable[choice].kind != choice_kind_at(address))
		choice++;
	text_add(out, "{choice: %s", override_names[choice]);
	if (choosable[choice].of != OF_A_DISK)
		text_add(out, ", of: %s",
			 type_name(scenario, choice, from < CLIENT_FIRST ? from : to,
				   type_at(address)));
	text_add(out, ", from: %s", endpoint_name(from, name));
	if (choosable[choice].of == OF_MESSAGES)
		text_add(out, ", to: %s", endpoint_name(to, name));
	text_add(out, ", nth: %u", (uint32_t)address);
	if (choosable[choice].lasts) {
		text_add(out, ", is: ");
		write_duration((nanoseconds) override->value, out);
	} else if (!override->value) {
		text_add(out, ", is: no");
	}
	if (override->anchor_count)
		text_add(out, ", since: %s %u",
			 observation_names[override->anchor] + strlen("SAW_"),
			 override->anchor_count);
	text_add(out, "}");
}

void emit_overrides(const struct writing *to, struct text *out)
{
	for (unsigned i = 0; i < to->scenario->override_count; i++) {
		text_add(out, "%s- ", to->lead);
		write_override(to->scenario, &to->scenario->overrides[i], out);
	}
}

/* ---- Effects --------------------------------------------------------------------------------- */

/* Returns a singular noun phrase, which the caller frees. */
static char *override_effect(const struct scenario *scenario, const struct override *override,
			     unsigned choice)
{
	const address_t address = override->address;
	const nanoseconds value = (nanoseconds) override->value;

	if (choice_kind_at(address) == CHOICE_SYNC)
		return text_printf("%s sync", value < distribution_typical(&scenario->disk.sync)
						      ? "fast"
						      : "slow");
	const endpoint_t node = from_at(address) < CLIENT_FIRST ? from_at(address) : to_at(address);
	const char *type = type_name(scenario, choice, node, type_at(address));
	const nanoseconds usual = distribution_typical(
		scenario->regions.count ? &scenario->regions.jitter : &scenario->link.latency);

	if (choice_kind_at(address) == CHOICE_TIMER)
		return text_printf("rescheduled %s timer", type);
	if (choice_kind_at(address) == CHOICE_LATENCY)
		return text_printf("%s %s message", value < usual ? "early" : "delayed", type);
	if (choice_kind_at(address) == CHOICE_LOSS)
		return text_printf("%s %s message", value ? "lost" : "delivered", type);
	return text_printf("%s %s message", value ? "duplicated" : "unduplicated", type);
}

char *overrides_describe(const struct scenario *scenario)
{
	enum { NAMED_MAX = 3 };
	json_t *counts = json_object(), *count;
	unsigned others = scenario->override_count, named = 0;
	struct text text = {0};
	const char *name;

	assert(scenario->override_count);
	for (unsigned choice = 0; choice < CHOOSABLE; choice++) /* Messages come first. */
		for (unsigned i = 0; i < scenario->override_count; i++) {
			if (choice_kind_at(scenario->overrides[i].address) != choosable[choice].kind)
				continue;
			char *effect = override_effect(scenario, &scenario->overrides[i], choice);

			count = json_object_get(counts, effect);
			json_object_set_new(counts, effect,
					    json_integer(json_integer_value(count) + 1));
			free(effect);
		}
	json_object_foreach (counts, name, count) {
		const unsigned alike = (unsigned)json_integer_value(count);

		text_add(&text, "%s%u %s%s", named ? ", " : "", alike, name, plural(alike));
		others -= alike;
		if (++named == NAMED_MAX)
			break;
	}
	if (others)
		text_add(&text, ", %u other override%s", others, plural(others));
	json_decref(counts);
	return text.bytes;
}
