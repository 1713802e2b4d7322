/* The choices of a run: see choices.h. */
#include "sim/search/shrink/choices.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/base/compare.h"
#include "sim/base/memory.h"
#include "sim/search/shrink/shrinking.h"
#include "sim/world/schedules.h"

enum { CHOICES_MAX = 4000, TENTH = MILLISECOND / 10 };

/* Hears what is chosen, and leaves all of it as it is. */
struct recorder {
	struct choice_source source;
	struct override *list;
	unsigned count;                   /* more than there is room for: nothing is kept */
	uint32_t arms[PROCESSES_MAX][64]; /* of each timer */
	uint32_t syncs[PROCESSES_MAX];
	nanoseconds latency[CHOICES_MAX]; /* of those messages that arrived */
	unsigned latencies;
};

static uint64_t ask_nothing(struct choice_source *source, address_t address, uint64_t bound)
{
	(void)source, (void)address, (void)bound;
	return CHOICE_LEFT_TO_SEED;
}

static void keep(struct recorder *recorder, enum choice_kind kind, address_t address, uint32_t nth,
		 uint64_t value)
{
	const address_t place = ((address_t)1 << 58) - ((address_t)1 << 32);

	if (recorder->count < CHOICES_MAX)
		recorder->list[recorder->count] = (struct override){
			.address = (address_t)kind << 58 | (address & place) | nth, .value = value};
	recorder->count += override_can_say(address);
}

/* False for a link of a client that overrides cannot name. */
static bool is_base_link(unsigned from, unsigned to)
{
	return from < BASE_ENDPOINTS && to % (BASE_ENDPOINTS + SHARED_PLACES) < BASE_ENDPOINTS;
}

/* A message that is held back takes longer, and one that a checksum discards is lost. */
static void hear(struct choice_source *source, address_t address, uint64_t value)
{
	struct recorder *recorder = (struct recorder *)source;
	enum choice_kind kind = choice_kind_at(address);
	unsigned process = address >> 48 & 1023, to = address >> 38 & 1023;
	unsigned type = address >> 32 & 63;

	if (!is_base_link(process, to))
		return;
	switch (kind) {
	case CHOICE_CORRUPT:
	case CHOICE_LOSS:
		if (value && to < BASE_ENDPOINTS)
			keep(recorder, CHOICE_LOSS, address, (uint32_t)address, true);
		break;
	case CHOICE_DUPLICATE:
		if (value)
			keep(recorder, kind, address, (uint32_t)address, true);
		break;
	case CHOICE_LATENCY:
		if (to >= BASE_ENDPOINTS)
			break;
		if (recorder->latencies < CHOICES_MAX)
			recorder->latency[recorder->latencies++] = (nanoseconds)value;
		keep(recorder, kind, address, (uint32_t)address, value);
		break;
	case CHOICE_REORDER:
		if (to >= BASE_ENDPOINTS && recorder->count && recorder->count <= CHOICES_MAX)
			recorder->list[recorder->count - 1].value += value;
		break;
	case CHOICE_TIMER:
		if (!to)
			keep(recorder, kind, address, ++recorder->arms[process][type], value);
		break;
	case CHOICE_SYNC: keep(recorder, kind, address, ++recorder->syncs[process], value); break;
	default: break;
	}
}

/* What is usual there, in numbers that people say. */
static struct distribution usual_latency(struct recorder *recorder)
{
	qsort(recorder->latency, recorder->latencies, sizeof(*recorder->latency), compare_int64);
	nanoseconds median = recorder->latencies ? recorder->latency[recorder->latencies / 2] : 0;

	nanoseconds unit = median < MILLISECOND ? TENTH : MILLISECOND;

	return (struct distribution){.kind = CONSTANT, .a = (median + unit / 2) / unit * unit};
}

bool has_chance(const struct scenario *scenario)
{
	const struct link_setup *link = &scenario->link;
	const struct distribution *latency = scenario->regions.count ? &scenario->regions.jitter
								     : &link->latency;

	return latency->kind != CONSTANT || scenario->disk.sync.kind != CONSTANT || link->loss ||
	       link->duplicate || link->reorder || link->corrupt;
}

static void calm(struct scenario *scenario, struct distribution latency)
{
	scenario->strategy = (struct strategy){.schedule = SCHEDULE_RANDOM};
	if (scenario->regions.count)
		scenario->regions.jitter = latency;
	else
		scenario->link.latency = latency;
	scenario->link.loss = scenario->link.duplicate = 0;
	scenario->link.reorder = scenario->link.corrupt = 0;
	scenario->disk.sync = (struct distribution){.kind = CONSTANT,
						    .a = distribution_p99(&scenario->disk.sync)};
}

static void record(struct shrinking *at, const struct scenario *scenario,
		   struct recorder *recorder)
{
	struct theatre *theatre = theatre_open(ARENA_BASE);

	recorder->source = (struct choice_source){.ask = ask_nothing, .told = hear};
	recorder->list = calloc(CHOICES_MAX, sizeof(*recorder->list));
	if (!theatre || !recorder->list)
		out_of_memory();
	run_for_events(at, theatre, scenario, (struct run_options){.source = &recorder->source});
	theatre_close(theatre);
}

void choices_written(struct shrinking *at, const struct scenario *scenario,
		     struct without_chance *list, unsigned count)
{
	struct recorder *recorder = array_new(1, sizeof(*recorder));

	record(at, scenario, recorder);
	struct distribution latency = usual_latency(recorder);

	for (unsigned i = 0; i < count; i++) {
		struct scenario plain = *scenario;

		list[i].text = NULL;
		if (recorder->count > CHOICES_MAX || scenario->link_count)
			continue;
		plain.overrides = recorder->list;
		plain.override_count = list[i].choices ? recorder->count : 0;
		plain.first_seed = plain.last_seed = list[i].seed;
		calm(&plain, latency);
		list[i].text = scenario_emit(&plain);
	}
	free(recorder->list);
	free(recorder);
}
