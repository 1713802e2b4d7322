/* See calibrated.h. */
#include "sim/cli/print/calibrated.h"

#include <string.h>

#include "sim/base/json_read.h"
#include "sim/cli/args/cli.h"
#include "sim/cli/print/rule_advice.h"

enum { DETAIL_INDENT = 6 };

static void print_row(const json_t *row)
{
	static const char *const details[][2] = {{"finding", "finding"},
						 {"client_error", "client error"},
						 {"log_error", "last logged error"},
						 {"hint", "hint"}};
	const char *declared = json_get_text(row, "declared"),
		   *path = json_get_text(row, "scenario");
	const json_t *lines = json_object_get(row, "lines");
	const unsigned column = (unsigned)printf("%-12s %-13s %-14s ", json_get_text(row, "name"),
						 json_get_text(row, "outcome"),
						 declared ? declared : "");

	text_wrap(stdout, column, column, json_get_text(row, "observed"));
	for (size_t i = 0; i < sizeof(details) / sizeof(details[0]); i++)
		if (json_get_text(row, details[i][0]))
			text_wrap(stdout, (unsigned)printf("    %s: ", details[i][1]),
				  DETAIL_INDENT, json_get_text(row, details[i][0]));
	for (size_t i = 0; i < json_array_size(lines); i++)
		printf("    likely line: %s\n", json_string_value(json_array_get(lines, i)));
	if (path) {
		fputs("    reproduce: ", stdout);
		shell_as_called(stdout, "ordeal run");
		shell_word(stdout, path);
		putchar('\n');
	}
}

static void print_mapping(json_t *mapping, int indent, bool has_groups)
{
	const char *key;
	json_t *value;

	json_object_foreach (mapping, key, value) {
		printf(has_groups ? "%*s- group: %s" : "%*s%s:", indent, "", key);
		if (!json_is_object(value))
			printf(" %s", json_is_string(value) ? json_string_value(value)
				      : json_is_true(value) ? "true"
							    : "false");
		putchar('\n');
		print_mapping(value, indent + 2, !indent && !strcmp(key, "cluster"));
	}
}

/* Prints settings by key path as nested YAML. No value needs quotes. */
static void print_yaml(const char *comment, json_t *settings)
{
	json_t *root = json_object(), *value;
	const char *path;

	json_object_foreach (settings, path, value) {
		json_t *parent = root;
		const char *key = path;

		for (size_t length; key[length = strcspn(key, ".")]; key += length + 1) {
			if (!json_object_getn(parent, key, length))
				json_object_setn_new(parent, key, length, json_object());
			parent = json_object_getn(parent, key, length);
		}
		json_object_set(parent, key, value);
	}
	if (json_object_size(root))
		printf("\n# %s\n", comment);
	print_mapping(root, 0, false);
	json_decref(root);
}

void calibrated_print(const json_t *document)
{
	json_t *rows = json_object_get(document, "trials"), *exclusions = json_object();
	json_t *settings = json_object_get(document, "settings");
	const int status = (int)json_get_integer(document, "status");
	const char *finding = NULL;

	if (json_array_size(rows))
		puts("trial        outcome       your setting   observed");
	for (size_t i = 0; i < json_array_size(rows); i++) {
		print_row(json_array_get(rows, i));
		finding = finding ? finding : json_get_text(json_array_get(rows, i), "finding");
		json_object_update(exclusions,
				   json_object_get(json_array_get(rows, i), "exclusion"));
	}
	print_yaml("Proposed settings. Merge them into the scenario.", settings);
	if (status != STATUS_UNUSABLE)
		print_yaml("Your decision: these keys may hide a bug. Add one only if the system\n"
			   "# behaves that way by design.",
			   exclusions);
	if (!json_object_size(settings) && !json_object_size(exclusions) && !status)
		puts("\nThe scenario needs no new settings.");
	if (!finding && (status == STATUS_VIOLATED || status == STATUS_INCONCLUSIVE))
		finding = "trial-failed";
	if (finding && *finding)
		rule_advice_print_after(stdout, "\n# Explain: ", finding);
	json_decref(exclusions);
}
