/*
 * The canonical text of a scenario: the schema's order, one spelling of every value, and only what
 * differs from its default. Reading it gives the same scenario; emitting that, the same text.
 */
#define XXH_INLINE_ALL
#include <xxhash.h> /* first: it has its own use for names of sim/gnu.h */

#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/scenario/exec.h"
#include "sim/scenario/stored/old_defaults.h"
#include "sim/scenario/types.h"
#include "sim/scenario/workload/default_load.h"

/* ---- Is it the default? ---------------------------------------------------------------------- */

/* The table's default, as the emitter would spell it. */
static void write_fallback(const struct key *key, struct text *out)
{
	union {
		char *text;
		int64_t number;
		struct distribution spread;
		struct quorums quorums;
	} value;
	struct key alone = *key;

	memset(&value, 0, sizeof(value));
	alone.offset = 0;
	value_read(&alone, key->fallback, &value);
	value_write(&alone, &value, out);
	if (key->type == TYPE_NAME || key->type == TYPE_SCENARIO_NAME || key->type == TYPE_TEXT)
		free(value.text);
}

static bool is_default(const struct writing *to, const char *written)
{
	const struct key *key = to->key;
	struct text fallback = {0};

	if (key->is_default && !key->is_default(to))
		return false;
	if (key_derived(key))
		return key->is_default != NULL;
	if (!key->fallback)
		return false;
	if (!strcmp(written, key->fallback))
		return true;
	write_fallback(key, &fallback);
	bool equal = fallback.bytes && !strcmp(written, fallback.bytes);

	free(fallback.bytes);
	return equal;
}

/* ---- The walk -------------------------------------------------------------------------------- */

bool emit_key(const struct scenario *scenario, const struct key *key, const void *base,
	      const char *lead, struct text *out)
{
	const struct value_type *type = &value_types[key->type];
	struct text written = {0};
	const char *old = old_default_of(&(struct writing){scenario, key, base, lead});
	struct key earlier;
	char below[16];

	if (old && key->fallback && (key->is_default || !key_derived(key))) {
		earlier = *key;
		earlier.fallback = old;
		earlier.is_default = NULL;
		key = &earlier;
	}
	if (default_load_stays_omitted(key, scenario))
		return false;
	if (key->type == TYPE_APP && scenario->traits.peer_groups && base != asked_group(scenario))
		return false; /* This group of servers has no clients. */
	if (type->emit) {
		snprintf(below, sizeof(below), "%s  ", lead);
		type->emit(&(struct writing){scenario, key, base, below}, &written);
	} else if (type->write) {
		type->write(key, base, &written);
		if (is_default(&(struct writing){scenario, key, base, lead}, written.bytes))
			written.size = 0;
	}
	/* Readers of YAML 1.1 take a plain `on` for true. */
	if (written.size)
		text_add(out, strcmp(key->name, "on") != 0 ? "%s%s:%s%s" : "%s\"%s\":%s%s", lead,
			 key->name, written.bytes[0] == '\n' ? "" : " ", written.bytes);
	free(written.bytes);
	return written.size > 0;
}

static void emit_keys(const struct scenario *scenario, enum section section, const void *base,
		      const char *lead, struct text *out)
{
	for (const struct key *key = NULL; (key = key_next(section, key));)
		emit_key(scenario, key, base, lead, out);
}

/* Its dash stands where the list is indented, two before its keys. */
void emit_item(const struct writing *list, const void *base, struct text *out)
{
	size_t dash = out->size + strlen(list->lead);
	char lead[16];

	snprintf(lead, sizeof(lead), "%s  ", list->lead);
	emit_keys(list->scenario, list->key->inner, base, lead, out);
	if (out->size > dash)
		out->bytes[dash] = '-';
}

/* A cluster of one group is a mapping, one of several a list of them. */
void emit_section(const struct writing *to, struct text *out)
{
	const struct scenario *scenario = to->scenario;
	bool cluster = to->key->inner == IN_CLUSTER;

	if (!cluster || scenario->group_count == 1)
		emit_keys(scenario, to->key->inner, cluster ? scenario->groups : to->base, to->lead,
			  out);
	for (unsigned i = 0; cluster && scenario->group_count > 1 && i < scenario->group_count; i++)
		emit_item(to, &scenario->groups[i], out);
}

char *scenario_emit(const struct scenario *scenario)
{
	struct text out = {0};

	/* An old default may depend on a sampled key, so the text cannot state it. */
	if (scenario->draw && !scenario->omits_release && !scenario->emitted_release &&
	    old_defaults_differ(scenario->release)) {
		struct scenario stamped = *scenario;

		stamped.emitted_release = scenario->release;
		return scenario_emit(&stamped);
	}
	emit_keys(scenario, IN_SCENARIO, scenario, "\n", &out);
	text_add(&out, "\n");
	memmove(out.bytes, out.bytes + 1, out.size);
	return out.bytes;
}

void scenario_rehash(struct scenario *scenario)
{
	struct scenario anywhere = *scenario;

	anywhere.host_files = NULL;
	anywhere.directory = NULL;
	anywhere.omits_release = true;
	anywhere.regions.is_list = false;
	char *text = scenario_emit(&anywhere);

	scenario->hash = XXH3_64bits(text, strlen(text));
	free(text);
}

uint64_t scenario_hash(const struct scenario *scenario)
{
	struct scenario copy = *scenario;

	if (!copy.hash)
		scenario_rehash(&copy);
	return copy.hash;
}

uint64_t scenario_world_hash(const struct scenario *scenario)
{
	struct scenario world = *scenario;

	world.name = world.shows = (char[]){""};
	world.plots = 0;
	world.expectation_count = 0;
	world.fit = FIT_NONE; /* Only the values that it has chosen count. */
	old_defaults_ignore_expectations(&world, scenario);
	world.names_bugs = false;
	/* Earlier releases hashed the stated defaults of these keys like omitted ones. */
	if (world.emitted_release && world.emitted_release < RELEASE(2, 0)) {
		const struct key *key = key_named(IN_NETWORK, "fast_retransmit");

		world.states_final_heal = false;
		/* Release 1.10.0 turned this key off for a stated `retransmit: 200ms`. */
		world.fast_retransmit |= !old_default_of(
			&(struct writing){&world, key, &world, ""});
	}
	world.first_seed = world.last_seed = 1;
	for (unsigned i = 0; i < world.group_count; i++) {
		world.groups[i].options = NULL;
		memset(world.groups[i].bugs, 0, sizeof(world.groups[i].bugs));
	}
	world.faults = array_new(world.fault_count + 1, sizeof(*world.faults));
	for (unsigned i = 0; i < world.fault_count; i++) {
		world.faults[i] = scenario->faults[i];
		world.faults[i].label[0] = '\0';
	}
	scenario_rehash(&world);
	free(world.faults);
	return world.hash;
}

uint64_t scenario_environment_hash(const struct scenario *scenario)
{
	struct scenario environment = *scenario;

	for (unsigned i = 0; i < environment.group_count; i++)
		exec_hide_names(&environment.groups[i]);
	return scenario_world_hash(&environment);
}
