/* See shapes.h. */
#include "tests/compat/shapes.h"

#include <jansson.h>

#include "sim/base/text_buffer.h"
#include "tests/cli/shell.h"
#include "tests/compat/frozen.h"
#include "tests/tests.h"

enum { TEXT_SIZE = 1000 };

/* The result lasts until the next command. */
static const char *contents(const char *path)
{
	expect_exit(0, "cp %s compared", path);
	return shell_text("compared");
}

static bool is_identifier_key(const char *key)
{
	return !strcmp(key, "judge") || !strcmp(key, "expected") || !strcmp(key, "outcome") ||
	       !strcmp(key, "scenario") || !strcmp(key, "format") || !strcmp(key, "model") ||
	       !strcmp(key, "status");
}

/* The keys that release 2.0.0 has retired, each with the object that had it. */
static const struct {
	const char *parent, *key, *successor; /* The successor may be NULL. */
} retired[] = {
	{"measurements", "refused", "refusals"},
	{"measurements", "in_doubt", "in_doubt_longest"},
	{"metrics", "throughput_per_second", "throughput"},
	{"metrics", "leader_changes", "elections"},
	{"metrics", "messages_per_commit", "messages_per_operation"},
	{"metrics", "bytes_per_commit", "bytes_per_operation"},
	{"metrics", "measured_messages_per_operation", "messages_per_operation"},
	{"metrics", "measured_bytes_per_operation", "bytes_per_operation"},
	{"metrics", "measured_link_bytes_per_operation", "link_bytes_per_operation"},
	{"metrics", "measured_forced_writes_per_operation", "forced_writes_per_operation"},
	{"metrics", "measured_fsyncs_per_operation", "fsyncs_per_operation"},
	{"metrics", "unrefused_p50", "latency_p50"},
	{"metrics", "unrefused_p99", "latency_p99"},
	{"metrics", "total_outage", "outage"},
	{"metrics", "total_outage_censored", "outage_censored"},
	{"metrics", "partial_outage", "outage_share"},
	{"metrics", "service_gap", "outage"},
	{"metrics", "service_gap_censored", "outage_censored"},
	{"metrics", "read_gap", "read_outage"},
	{"metrics", "read_gap_censored", "read_outage_censored"},
	{"metrics", "write_gap", "write_outage"},
	{"metrics", "write_gap_censored", "write_outage_censored"},
	{"outages", "observed", NULL},
};

static const char *current_key(const char *parent, const char *key)
{
	for (size_t i = 0; i < sizeof(retired) / sizeof(retired[0]); i++)
		if (!strcmp(parent, retired[i].parent) && !strcmp(key, retired[i].key))
			return retired[i].successor;
	return key;
}

static const char *first_missing(json_t *old, json_t *now, const char *key);

static const char *missing_element(json_t *old, json_t *now, const char *key)
{
	const char *missing = NULL;

	for (size_t i = 0; !missing && i < json_array_size(old); i++) {
		missing = key;
		for (size_t k = 0; missing && k < json_array_size(now); k++)
			missing = first_missing(json_array_get(old, i), json_array_get(now, k),
						key);
	}
	return missing;
}

/* Returns a key of `old` that is absent from `now` or has changed its type or identifier. */
static const char *first_missing(json_t *old, json_t *now, const char *key)
{
	const char *missing = NULL, *name;
	json_t *value;

	if (!now)
		return key;
	if (json_is_null(old) || json_is_null(now) || (json_is_number(old) && json_is_number(now)))
		return is_identifier_key(key) && !json_equal(old, now) ? key : NULL;
	if (json_typeof(old) != json_typeof(now))
		return json_is_boolean(old) && json_is_boolean(now) ? NULL : key;
	if (json_is_string(old))
		return is_identifier_key(key) && !json_equal(old, now) ? key : NULL;
	if (json_is_array(old))
		return missing_element(old, now, key);
	json_object_foreach (old, name, value)
		/* An obligation's status depends on the release's default of run.strict. */
		if (!missing && current_key(key, name) &&
		    !(json_object_get(old, "obligation") && !strcmp(name, "status")))
			missing = first_missing(value, json_object_get(now, current_key(key, name)),
						name);
	return missing;
}

void check_json_keys(const char *sample, const char *current)
{
	json_t *old = json_loads(contents(sample), 0, NULL);
	json_t *now = json_loads(contents(current), 0, NULL);

	/* A server's verdict has the host's paths, and the limits of its processor. */
	json_object_clear(json_object_get(old, "inputs"));
	if (json_object_get(json_object_get(old, "results"), "host_limits"))
		json_object_del(old, "results");
	const char *missing = old ? first_missing(old, now, "the document") : "the sample";

	if (missing)
		printf("\n  %s: %s is missing or has changed", sample, missing);
	CU_ASSERT_PTR_NULL(missing);
	CU_ASSERT(json_equal(json_object_get(old, "verdict"), json_object_get(now, "verdict")) ||
		  !json_object_get(old, "verdict"));
	json_decref(old);
	json_decref(now);
}

/* Returns the set of "KIND.KEY:TYPE" over the lines of a JSON Lines file, as an object's keys. */
static json_t *record_keys(const char *path)
{
	char *text = strdup(contents(path)), name[TEXT_SIZE];
	json_t *keys = json_object(), *value;
	const char *key;

	for (char *rest = text, *line; (line = strsep(&rest, "\n"));) {
		json_t *record = json_loads(line, 0, NULL);
		const char *kind = json_string_value(json_object_get(record, "kind"));

		json_object_foreach (record, key, value) {
			snprintf(name, sizeof(name), "%s.%s:%d", kind ? kind : "", key,
				 json_is_boolean(value) ? JSON_TRUE : (int)json_typeof(value));
			if (!json_is_null(value))
				json_object_set_new(keys, name, json_true());
		}
		json_decref(record);
	}
	free(text);
	return keys;
}

void check_record_keys(const char *sample, const char *current)
{
	json_t *old = record_keys(sample), *now = record_keys(current);
	const char *missing = json_object_size(old) ? first_missing(old, now, "") : "the sample";

	if (missing)
		printf("\n  %s: %s is missing or has changed", sample, missing);
	CU_ASSERT_PTR_NULL(missing);
	json_decref(old);
	json_decref(now);
}

void check_csv_columns(const char *sample, const char *current)
{
	expect_exit(0, "head -n 1 %s | tr , '\\n' > columns && test -s columns", sample);
	expect_exit(0, "head -n 1 %s | tr , '\\n' | head -n $(wc -l < columns) | diff columns -",
		    current);
}

void check_metric_columns(const char *sample, const char *current)
{
	static const char successors[] =
		"s/^(p[0-9]+|max)_ns/latency_&/; s/^unrefused_/latency_/; s/^measured_//; "
		"s/^leader_changes/elections/; s/^(total_outage|service_gap)/outage/; "
		"s/^(read|write)_gap/\\1_outage/; s/^partial_outage/outage_share/";

	if (shell_taking(text_printf("head -n 1 %s | grep -qw format_version", sample)) == 0) {
		check_csv_columns(sample, current);
		return;
	}
	expect_exit(0, "head -n 1 %s | tr , '\\n' | sed -E '%s' > columns && test -s columns",
		    sample, successors);
	expect_exit(0,
		    "head -n 1 %s | tr , '\\n' > now.columns && grep -x format_version now.columns",
		    current);
	expect_exit(1, "grep -vxFf now.columns columns");
}

void check_folder_paths(const char *sample, const char *current)
{
	expect_exit(0, "(cd %s && find .) > paths && cd %s && xargs ls -d < \"$T\"/paths", sample,
		    current);
}
