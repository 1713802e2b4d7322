/* `ordeal list fault-models`: the faults that each protocol declares that it tolerates. */
#include <assert.h>
#include <stdlib.h>

#include "protocols/registry.h"
#include "sim/base/text_buffer.h"
#include "sim/base/text_filter.h"
#include "sim/cli/list/list_tables.h"
#include "sim/faults/faults.h"

static const char *describe_crashes(const struct fault_model *model)
{
	if (!model->survives_restart)
		return "permanent crashes only";
	if (!model->survives_lost_unsynced)
		return "crash and restart, if no unsynced write is lost";
	if (!model->survives_reordered_unsynced)
		return "crash and restart, if unsynced writes are lost in order";
	return "crash and restart";
}

/* Adds "yes" or "no" if the protocol tolerates all or none of these faults, or else their names. */
static void describe_network(const struct protocol *protocol, struct text *out)
{
	static const enum fault_number kinds[] = {FAULT_PARTITION, FAULT_DROP, FAULT_DELAY,
						  FAULT_PAUSE};
	const size_t count = sizeof(kinds) / sizeof(kinds[0]);
	struct text names = {0};
	size_t tolerated = 0;

	for (size_t i = 0; i < count; i++)
		if (!fault_beyond(&(struct fault){.kind = kinds[i]}, protocol, CRASH_KEEP, false))
			text_add(&names, "%s%s", tolerated++ ? ", " : "only ",
				 fault_kinds[kinds[i]].name);
	text_add(out, "%s", tolerated == count ? "yes" : tolerated ? names.bytes : "no");
	free(names.bytes);
}

static const char *describe_survival(uint8_t survival)
{
	switch (survival) {
	case SUCCUMBS: return "no";
	case FALLS_SILENT: return "node stops";
	case ONLY_LEARNS: return "node only learns";
	default: return "yes";
	}
}

static void describe_drift(int32_t ppm, struct text *out)
{
	enum { PPM_PER_PERCENT = 10000 };

	if (ppm <= 0)
		text_add(out, "%s", ppm ? "any" : "no");
	else if (ppm % PPM_PER_PERCENT == 0)
		text_add(out, "%d%%", ppm / PPM_PER_PERCENT);
	else
		text_add(out, "%d ppm", ppm);
}

static void print_fault_model(const struct text_table *table, const struct protocol *protocol)
{
	const struct fault_model *model = &protocol->survives;
	struct text network = {0}, drift = {0};

	describe_network(protocol, &network);
	describe_drift(model->clock_drift_ppm, &drift);
	assert(network.bytes && drift.bytes);
	text_table_row(table,
		       (const char *[]){protocol->name, describe_crashes(model), network.bytes,
					describe_survival(model->survives_wipe),
					describe_survival(model->survives_detected_rot),
					model->survives_corruption ? "yes" : "no", drift.bytes});
	free(network.bytes);
	free(drift.bytes);
}

void list_fault_models(enum text_format format)
{
	static const char *const columns[] = {"protocol",
					      "crashes",
					      "partitions, loss, delays, pauses",
					      "lost disk",
					      "disk corruption",
					      "undetected message corruption",
					      "clock drift",
					      NULL};
	const struct text_table table = {stdout, format, columns};

	text_table_begin(&table);
	for (size_t i = 0; protocols[i]; i++)
		print_fault_model(&table, protocols[i]);
	if (text_filter_is_set())
		return;
	putchar('\n');
	text_wrap(stdout, 0, 0,
		  "A protocol's options, such as a lease, may change its fault model.");
}
