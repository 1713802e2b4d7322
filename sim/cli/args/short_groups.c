/* See short_groups.h. */
#include "sim/cli/args/short_groups.h"

#include <stdlib.h>
#include <string.h>

#include "sim/cli/args/values.h"
#include "sim/scenario/network/rtt_tables.h"
#include "sim/scenario/reader.h"
#include "sim/scenario/yaml/tree_edit.h"
#include "sim/search/plain.h"

/* A number selects the first of these regions of aws-2020. */
static const char *const usual_regions[] = {"us-east-1",     "eu-west-1", "ap-northeast-1",
					    "us-west-2",     "sa-east-1", "ap-south-1",
					    "ap-southeast-2"};
enum { USUAL_REGIONS = sizeof(usual_regions) / sizeof(usual_regions[0]) };

/* The reader of scenarios reports an unknown name, and lists those of the first table. */
static const char *table_with(const char *region)
{
	for (const struct rtt_table *table = rtt_tables; table < rtt_tables + RTT_TABLES; table++)
		for (unsigned i = 0; i < table->count; i++)
			if (!strcmp(table->regions[i], region))
				return table->name;
	return rtt_tables[0].name;
}

static void append_region(struct short_regions *regions, const char *name, struct text *list)
{
	if (!regions->count)
		regions->table = table_with(name);
	text_add(list, "%s", regions->count++ ? ", " : "[");
	tree_write_text(name, list);
}

bool short_regions_parse(const char *value, struct short_regions *regions,
			 char complaint[COMPLAINT_MAX])
{
	unsigned long long count = 0;
	struct text list = {0};

	*regions = (struct short_regions){0};
	if (!value[strspn(value, "0123456789")] &&
	    (!parse_count(value, USUAL_REGIONS, &count) || !count)) {
		snprintf(complaint, COMPLAINT_MAX,
			 "invalid value; accepted: a number from 1 to %d, or names such as "
			 "us-east-1,eu-west-1",
			 USUAL_REGIONS);
		return false;
	}
	char *names = count ? NULL : copy_text(value), *rest = names;

	for (unsigned i = 0; i < count; i++)
		append_region(regions, usual_regions[i], &list);
	for (const char *name; (name = strsep(&rest, ",+"));)
		append_region(regions, name, &list);
	text_add(&list, "]");
	regions->list = list.bytes;
	free(names);
	return true;
}

char *short_reads_mix(const char *value, const struct app *app, char complaint[COMPLAINT_MAX])
{
	probability_t fraction = 0;

	if (strcmp(value, "0") != 0 &&
	    (!strchr(value, '%') || read_probability(value, &fraction))) {
		snprintf(complaint, COMPLAINT_MAX,
			 "invalid value; accepted: a percentage such as 90%%. A protocol's way of "
			 "reading is an option, as in --set cluster.options.reads=lease; a list "
			 "needs --vary");
		return NULL;
	}
	char *mix = plain_mix(
		app, (unsigned)(((uint64_t)fraction * PLAIN_MIX_WHOLE + PROBABILITY_ONE / 2) /
				PROBABILITY_ONE));

	if (!mix)
		snprintf(complaint, COMPLAINT_MAX,
			 "the app %.40s has no plain read and write; set workload.mix instead",
			 app->name);
	return mix;
}
