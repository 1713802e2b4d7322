/* Checks the local output of Antithesis's SDKs. sim/run/verdict/evidence.c evaluates the lists. */
#define XXH_INLINE_ALL
#include <xxhash.h> /* It must precede sim/gnu.h, whose names it also uses. */

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/supervisor/findings/findings.h"
#include "sim/supervisor/points/points.h"

/* Adds a text to a list of the run's results. Returns false if it is there already. */
static bool add_result(struct host *host, const char *list, const char *text)
{
	char *key = text_printf("%s %s", list, text);
	const bool is_new = !json_object_get(host->assertions, key);

	json_object_set_new_nocheck(host->assertions, key, json_true());
	if (is_new)
		effect_with_text("result", list, "%.1000s", text);
	free(key);
	return is_new;
}

static void report_failure(const struct supervised_node *node, const char *id, json_t *assertion)
{
	const json_t *location = json_object_get(assertion, "location");
	struct text text = {0};

	text_add(&text, "\"%.160s\"", id);
	if (json_get_text(location, "file"))
		text_add(&text, " at %.100s:%.0f", basename(json_get_text(location, "file")),
			 json_number_value(json_object_get(location, "begin_line")));
	findings_add(node, TEXT_ASSERTION, XXH3_64bits(id, strlen(id)), text.bytes);
	free(text.bytes);
}

/* Returns false if the assertion is malformed. */
static bool check(struct supervised_node *node, json_t *assertion, const struct text *line)
{
	const struct node_program writer = {.node = node};
	const char *id, *type = "always", *display = "";
	int condition, hit = true, must_hit = true;

	if (json_unpack(assertion, "{s:s, s:b, s?s, s?s, s?b, s?b}", "id", &id, "condition",
			&condition, "assert_type", &type, "display_type", &display, "hit", &hit,
			"must_hit", &must_hit) != 0)
		return false;
	const bool may_be_false = strcmp(type, "sometimes") == 0;

	if (!may_be_false && strcmp(type, "always") != 0 && strcmp(type, "reachability") != 0)
		return false;
	add_result(node->host, must_hit ? "required_assertions" : "optional_assertions", id);
	if (hit && condition && strcmp(display, "Unreachable") != 0) {
		char *point = text_printf("reached assertion %s", id);

		add_result(node->host, "reached_assertions", id);
		log_show(&writer, point, strlen(point));
		points_note_line(node, point);
		free(point);
	} else if (hit && !may_be_false && add_result(node->host, "failed_assertions", id)) {
		add_result(node->host, "reached_assertions", id);
		log_show(&writer, line->bytes, line->size);
		report_failure(node, id, assertion);
	}
	return true;
}

/* The SDKs write numbers that JSON lacks, such as NaN and -inf. Returns a copy of the line in which
 * each is a 0 of the same width. */
static char *with_finite_numbers(const struct text *line)
{
	struct text copy = {0};
	bool is_quoted = false;

	text_append(&copy, line->bytes, line->size);
	for (char *at = copy.bytes, *end; *at; at++) {
		is_quoted ^= *at == '"';
		if (is_quoted) {
			at += *at == '\\' && at[1];
		} else if (strchr(":,[", *at) && !isfinite(strtod(at + 1, &end))) {
			memset(at + 1, ' ', (size_t)(end - at - 1));
			at[1] = '0';
		}
	}
	return copy.bytes;
}

/* Python's SDK writes a record and its newline separately, so a line may have several records. */
void findings_read_assertions(struct supervised_node *node, const struct text *line, bool is_cut)
{
	const size_t flags = JSON_DISABLE_EOF_CHECK | JSON_DECODE_INT_AS_REAL | JSON_ALLOW_NUL;
	char *json = with_finite_numbers(line);
	bool valid = true;

	for (size_t at = 0; valid && (at += strspn(line->bytes + at, " \t\r")) < line->size;) {
		json_error_t end;
		json_t *record = json_loadb(json + at, line->size - at, flags, &end);
		json_t *assertion = json_object_get(record, "antithesis_assert");

		valid = assertion ? check(node, assertion, line) : json_is_object(record);
		if (!valid)
			add_result(node->host,
				   is_cut && !record ? "cut_assertions" : "malformed_assertions",
				   line->bytes + at);
		at += (size_t)end.position;
		json_decref(record);
	}
	free(json);
}
