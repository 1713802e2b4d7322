/* See fault_removal.h. Each candidate of these phases gets one run. */
#include "sim/search/shrink/fault_removal.h"

#include "sim/scenario/reader.h"
#include "sim/search/shrink/shrinking.h"

/* Returns the link's probability of a kind of fault, or NULL if it has none. */
static probability_t *link_probability(struct link_setup *link, unsigned kind)
{
	switch (kind) {
	case FAULT_LOSS: return &link->loss;
	case FAULT_DUPLICATE: return &link->duplicate;
	case FAULT_REORDER: return &link->reorder;
	case FAULT_CORRUPT: return &link->corrupt;
	case FAULT_CORRUPT_UNDETECTED: return &link->alter;
	default: return NULL;
	}
}

static uint64_t link_kinds(struct link_setup link)
{
	uint64_t kinds = 0;

	for (unsigned kind = 0; kind < FAULT_KINDS; kind++)
		if (link_probability(&link, kind) && *link_probability(&link, kind))
			kinds |= FAULT_KIND_BIT(kind);
	return kinds;
}

static uint64_t override_kinds(const struct override *override)
{
	switch (override->value ? choice_kind_at(override->address) : CHOICE_NEXT) {
	case CHOICE_LOSS: return FAULT_KIND_BIT(FAULT_LOSS);
	case CHOICE_DUPLICATE: return FAULT_KIND_BIT(FAULT_DUPLICATE);
	case CHOICE_REORDER: return FAULT_KIND_BIT(FAULT_REORDER);
	case CHOICE_CORRUPT: return FAULT_KIND_BIT(FAULT_CORRUPT);
	default: return 0;
	}
}

uint64_t fault_removal_setting_kinds(const struct scenario *scenario)
{
	uint64_t kinds = link_kinds(scenario->link);

	for (size_t i = 0; i < scenario->link_count; i++)
		kinds |= link_kinds(scenario->links[i].link);
	for (unsigned i = 0; i < scenario->override_count; i++)
		kinds |= override_kinds(&scenario->overrides[i]);
	if (scenario->buggify)
		kinds |= FAULT_KIND_BIT(FAULT_BUGGIFY);
	if (scenario->drift_ppm)
		kinds |= FAULT_KIND_BIT(FAULT_CLOCK_DRIFT);
	if (!distribution_is_zero(&scenario->clock_offset))
		kinds |= FAULT_KIND_BIT(FAULT_CLOCK_JUMP);
	return kinds;
}

uint64_t fault_removal_kinds(const struct scenario *scenario)
{
	uint64_t kinds = fault_removal_setting_kinds(scenario);

	for (unsigned i = 0; i < scenario->fault_count; i++)
		kinds |= FAULT_KIND_BIT(scenario->faults[i].kind);
	return kinds;
}

static uint64_t kinds_left(const struct shrinking *at)
{
	struct scenario *scenario = parse(at->shrunk->text);
	const uint64_t kinds = fault_removal_kinds(scenario);

	scenario_free(scenario);
	return kinds;
}

static bool drop_kind(struct scenario *scenario, unsigned kind, unsigned unused)
{
	(void)unused;
	assert(kind < FAULT_KINDS);
	for (unsigned i = scenario->fault_count; i-- > 0;)
		if (scenario->faults[i].kind == kind)
			drop_faults(scenario, i, 0);
	for (unsigned i = scenario->override_count; i-- > 0;)
		if (override_kinds(&scenario->overrides[i]) == FAULT_KIND_BIT(kind))
			drop_overrides(scenario, i, 0);
	if (link_probability(&scenario->link, kind)) {
		*link_probability(&scenario->link, kind) = 0;
		for (size_t i = 0; i < scenario->link_count; i++)
			*link_probability(&scenario->links[i].link, kind) = 0;
	}
	if (kind == FAULT_BUGGIFY)
		scenario->buggify = 0;
	if (kind == FAULT_CLOCK_DRIFT)
		scenario->drift_ppm = 0;
	if (kind == FAULT_CLOCK_JUMP)
		scenario->clock_offset = (struct distribution){.kind = CONSTANT};
	return true;
}

/* Removes each of these kinds that the failure does not need. Returns false if it needs all. */
static bool take_kinds(struct shrinking *at, uint64_t kinds)
{
	bool any = false;

	assert(at->one_seed);
	for (unsigned kind = FAULT_KINDS; kind-- > 0 && !at->over;)
		if (kinds & FAULT_KIND_BIT(kind))
			any |= take(at, &(struct change){drop_kind, kind, 0}, 1) == 0;
	return any;
}

bool fails_without_examples(struct shrinking *at)
{
	bool fails = true;

	at->one_seed = true;
	for (unsigned i = 0; i < at->options->example_count && fails; i++)
		fails = (at->options->examples[i] & ~kinds_left(at)) ||
			take_kinds(at, at->options->examples[i]);
	at->one_seed = false;
	return fails;
}

void take_faults(struct shrinking *at)
{
	enum { FAULT_PARTS = 8 };
	unsigned before;

	at->one_seed = true;
	take_kinds(at, kinds_left(at));
	do
		before = count_of(at, faults_left);
	while (before > 1 && take_from_list(at, drop_faults, faults_left, FAULT_PARTS) &&
	       before >= FAULT_PARTS);
	take_each(at, milder_fault, count_of(at, faults_left), MILDER_FAULTS);
	at->one_seed = false;
}

void take_single_faults(struct shrinking *at)
{
	at->one_seed = true;
	while (take_each(at, drop_faults, count_of(at, faults_left), 1))
		;
	at->one_seed = false;
}
