/* See short_fault.h. */
#include "sim/cli/args/short_fault.h"

#include <stdlib.h>
#include <string.h>

#include "sim/cli/args/values.h"
#include "sim/scenario/reader.h"
#include "sim/scenario/yaml/tree_edit.h"

#define BETWEEN_SIDES "/|"

size_t short_fault_length(const char *list, bool is_axis)
{
	const bool commas_join = !is_axis || (strpbrk(list, BETWEEN_SIDES) && !strchr(list, '+'));
	const size_t nodes = commas_join ? strcspn(list, "@") : 0;

	return nodes + strcspn(list + nodes, ",");
}

/* Reads START, START..END or START..end. */
static bool parse_timing(char *text, struct fault_timing *timing)
{
	char *dots = strstr(text, "..");
	nanoseconds end = 0;

	if (dots)
		*dots = '\0';
	if (!parse_duration(text, &timing->at) || timing->at < 0)
		return false;
	if (!dots)
		return true;
	timing->lasts = 0;
	if (!dots[2] || !strcmp(dots + 2, "end"))
		return true;
	if (!parse_duration(dots + 2, &end) || end <= timing->at)
		return false;
	timing->lasts = end - timing->at;
	return true;
}

nanoseconds short_fault_first_time(const char *list)
{
	nanoseconds first = INT64_MAX;

	while ((list = strchr(list, '@'))) {
		list++;
		char *text = text_printf("%.*s", (int)strcspn(list, ","), list);
		struct fault_timing timing = {0};

		if (parse_timing(text, &timing) && timing.at > 0 && timing.at < first)
			first = timing.at;
		free(text);
	}
	return first;
}

/* Appends a list of targets. A target may omit the prefix of `random_minority`. */
static void write_nodes(char *names, struct text *out)
{
	unsigned long long random = 0;

	if (parse_count(names, PROCESSES_MAX, &random))
		names = NULL;
	text_add(out, "[");
	for (unsigned i = 0; i < random; i++)
		text_add(out, "%s%s", i ? ", " : "", target_names[TARGET_RANDOM]);
	for (const char *name; (name = strsep(&names, "+,"));) {
		char *prefixed = text_printf("random_%s", name);

		tree_write_text(names_target(prefixed) ? prefixed : name + strspn(name, " "), out);
		text_add(out, "%s", names ? ", " : "");
		free(prefixed);
	}
	text_add(out, "]");
}

static void write_partition(char *sides, struct text *out)
{
	const bool has_one_side = !strpbrk(sides, BETWEEN_SIDES);

	text_add(out, "[");
	for (char *side; (side = strsep(&sides, BETWEEN_SIDES));) {
		write_nodes(side, out);
		text_add(out, "%s", sides ? ", " : "");
	}
	text_add(out, "%s]", has_one_side ? ", rest" : "");
}

char *short_fault_text(const char *kind, const char *value, struct fault_timing *timing,
		       char complaint[COMPLAINT_MAX])
{
	char *time = copy_text(value), *nodes = strsep(&time, "@");
	struct text out = {0};

	if (time && !parse_timing(time, timing)) {
		snprintf(complaint, COMPLAINT_MAX,
			 "invalid time; accepted: a start (%.40s@2s), a start and a later end "
			 "(%.40s@2s..5s), or %.40s@2s..end",
			 nodes, nodes, nodes);
	} else if (strcmp(nodes, "none") != 0 && strcmp(nodes, "0") != 0) {
		text_add(&out, "{at: ");
		write_duration(timing->at, &out);
		text_add(&out, ", %s: ", kind);
		(!strcmp(kind, "partition") ? write_partition : write_nodes)(nodes, &out);
		if (timing->lasts) {
			text_add(&out, ", for: ");
			write_duration(timing->lasts, &out);
		}
		text_add(&out, "}");
	}
	free(nodes);
	return out.bytes;
}
