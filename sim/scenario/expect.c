/* What must come out: `expect:`, and the sets of judges and of plots. */
#include "sim/scenario/types.h"

#include "sim/check/obligations.h"
#include "sim/scenario/promises.h"
#include "sim/scenario/stored/release.h"

#include <stdlib.h>
#include <string.h>

/* ---- Sets of names --------------------------------------------------------------------------- */

/* A set is an array of 64-bit words that fills the width of its key. */
bool read_set(struct reading *reading, const struct key *key, const struct node *node, void *base)
{
	uint64_t *set = (uint64_t *)(void *)((char *)base + key->offset);
	const struct node *item = node->kind == NODE_LIST ? node->first : node;
	struct key member = key_of_part(key, key->name, sizeof(uint32_t));
	uint32_t which;

	memset(set, 0, key->width);
	for (; item; item = item == node ? NULL : item->next)
		if (read_key(reading, &member, item, &which))
			set[which / 64] |= (uint64_t)1 << which % 64;
	return true;
}

bool read_obligations(struct reading *reading, const struct key *key, const struct node *node,
		      void *base)
{
	uint128_t *set = (uint128_t *)(void *)((char *)base + key->offset);
	const struct node *item = node->kind == NODE_LIST ? node->first : node;
	struct key member = key_of_part(key, key->name, sizeof(uint32_t));

	for (*set = 0; item; item = item == node ? NULL : item->next) {
		uint32_t kind = item->kind == NODE_TEXT ? obligation_named(item->text)
							: OBLIGATION_KINDS;

		if (kind < OBLIGATION_KINDS || read_key(reading, &member, item, &kind))
			*set |= OBLIGATION_BIT(kind);
	}
	return true;
}

/* The hash in a baseline of 1.x covers the former name. */
static const char *former_name(const struct writing *to, uint32_t member)
{
	const unsigned release = to->scenario ? to->scenario->emitted_release : 0;

	return to->key->type == TYPE_OBLIGATIONS && release && release < RELEASE(2, 0)
		       ? obligation_rows[member].former_name
		       : NULL;
}

void emit_set(const struct writing *to, struct text *out)
{
	const uint8_t *set = (const uint8_t *)to->base + to->key->offset; /* Little-endian. */
	struct key member = key_of_part(to->key, to->key->name, sizeof(uint32_t));

	if (to->key->type == TYPE_JUDGES &&
	    checker_set_equal(*(const struct checker_set *)(const void *)set, checker_set_all()))
		return;
	for (uint32_t which = 0; which < 8u * to->key->width; which++)
		if (set[which / 8] >> which % 8 & 1) {
			text_add(out, out->size ? ", " : "[");
			if (former_name(to, which))
				text_add(out, "%s", former_name(to, which));
			else
				value_write(&member, &which, out);
		}
	text_add(out, out->size ? "]" : "[]");
	if (to->key->is_default ? to->key->is_default(to) : !strcmp(out->bytes, to->key->fallback))
		out->size = 0;
}

/* ---- Expectations ---------------------------------------------------------------------------- */

const char *objector_name(uint32_t of)
{
	return of < JUDGES ? judges[of].name : expectation_forms[of - JUDGES + EXPECT_FIGURE].name;
}

#define EXPECT_EXAMPLE "; example: [safe, availability: {min: 99%}, latency: {p99: 500ms}]"

static void refuse_expectation(struct reading *reading, const struct node *node)
{
	const char *names[EXPECTATION_KINDS];
	char shown[QUOTE_MAX], mean[MEAN_MAX];
	struct text accepted = {0};

	for (unsigned i = 0; i < EXPECTATION_KINDS; i++) {
		names[i] = expectation_forms[i].name;
		text_add(&accepted, "%s%s", i ? ", " : "", names[i]);
	}
	meant(node->text, names, EXPECTATION_KINDS, mean);
	refuse(reading, node, "\"%s\" is not a known expectation; accepted: %s%s",
	       quote(node->text, shown), accepted.bytes, *mean ? mean : EXPECT_EXAMPLE);
	free(accepted.bytes);
}

static bool stands_already(const struct scenario *scenario, enum expectation_kind kind)
{
	for (unsigned i = 0; i < scenario->expectation_count; i++)
		if (scenario->expect[i].kind == kind &&
		    (expectation_forms[kind].inner == SECTIONS || kind == EXPECT_BASELINE))
			return true;
	return false;
}

/* A bare word, or a word with a mapping of its keys. */
static void read_expectation(struct reading *reading, const struct node *word,
			     const struct node *keys)
{
	struct scenario *scenario = reading->scenario;
	struct expectation *expect = &scenario->expect[scenario->expectation_count];
	unsigned kind = 0;

	while (kind < EXPECTATION_KINDS && strcmp(expectation_forms[kind].name, word->text) != 0)
		kind++;
	if (kind == EXPECTATION_KINDS) {
		refuse_expectation(reading, word);
		return;
	}
	enum section inner = expectation_forms[kind].inner;
	if (scenario->expectation_count == EXPECTATIONS_MAX) {
		refuse(reading, word, "expect: too many entries; accepted: at most %d",
		       EXPECTATIONS_MAX);
		return;
	}
	if (stands_already(scenario, (enum expectation_kind)kind))
		refuse(reading, word, "duplicate expectation \"%s\"; remove one", word->text);
	scenario->expectation_count++;
	expect->kind = (enum expectation_kind)kind;
	if (inner == SECTIONS) {
		if (keys)
			refuse(reading, keys,
			       "\"%s\" takes no parameters; accepted: the name alone", word->text);
	} else if (!keys || expect_section(reading, word->text, keys, inner)) {
		read_section(reading, inner, keys, word, expect);
	}
}

bool read_expect(struct reading *reading, const struct key *key, const struct node *node,
		 void *base)
{
	const struct node *item = node->kind == NODE_LIST ? node->first : node;

	(void)base;
	for (; item; item = item == node ? NULL : item->next) {
		if (item->kind == NODE_TEXT)
			read_expectation(reading, item, NULL);
		else if (!expect_kind(reading, key->name, item, NODE_MAP))
			continue;
		else if (item->count != 1)
			refuse(reading, item,
			       "this list item has %u expectations; accepted: one per item%s",
			       item->count, EXPECT_EXAMPLE);
		else
			read_expectation(reading, item->first, item->first->value);
	}
	return true;
}

static bool default_expectations(const struct scenario *scenario)
{
	const struct expectation *expect = scenario->expect;
	enum expectation_kind history = promises_may_be_weak(scenario) ? EXPECT_CONSISTENT
								       : EXPECT_LINEARIZABLE;

	return scenario->expectation_count == 3 && expect[0].kind == EXPECT_SAFE &&
	       expect[1].kind == history && expect[2].kind == EXPECT_LIVE;
}

/* A word, with its keys in braces. */
static void write_expectation(const struct expectation *expect, struct text *out)
{
	const struct expectation_form *form = &expectation_forms[expect->kind];
	const char *between = ": {";

	text_add(out, "%s", form->name);
	for (const struct key *inner = NULL;
	     form->inner != SECTIONS && (inner = key_next(form->inner, inner));)
		if (emit_key(NULL, inner, expect, between, out))
			between = ", ";
	text_add(out, *between == ',' ? "}" : "");
}

const char *expectation_text(const struct expectation *expect, char text[EXPECTATION_TEXT_MAX])
{
	struct expectation named = *expect;
	struct text out = {0};

	named.skipped = false; /* The text identifies the expectation in JSON and JUnit. */
	write_expectation(&named, &out);
	snprintf(text, EXPECTATION_TEXT_MAX, "%s", out.bytes);
	free(out.bytes);
	return text;
}

void emit_expect(const struct writing *to, struct text *out)
{
	const struct scenario *scenario = to->scenario;

	if (default_expectations(scenario))
		return;
	if (!scenario->expectation_count)
		text_add(out, "[]");
	for (unsigned i = 0; i < scenario->expectation_count; i++) {
		text_add(out, "%s- ", to->lead);
		write_expectation(&scenario->expect[i], out);
	}
}

/* ---- Hunts ----------------------------------------------------------------------------------- */

bool scenario_hunts(const struct scenario *scenario)
{
	return hunt_seeds(scenario) && (scenario_buggy(scenario) || !scenario->names_bugs);
}

uint32_t hunt_seeds(const struct scenario *scenario)
{
	uint32_t most = 0;

	for (unsigned i = 0; i < scenario->expectation_count; i++) {
		const struct expectation *expect = &scenario->expect[i];

		if (expect->kind == EXPECT_VIOLATION && expect->within_seeds > most)
			most = expect->within_seeds;
	}
	return most;
}

bool scenario_counts(const struct scenario *scenario, enum judge judge)
{
	for (unsigned i = 0; i < scenario->expectation_count; i++) {
		const struct expectation *expect = &scenario->expect[i];

		if (expect->kind == EXPECT_VIOLATION && expect->of == judge && expect->beyond_model)
			return scenario_hunts(scenario);
	}
	return false;
}
