/* Finds the log patterns that no line has matched, and quotes lines that the user may have meant.
 */
#include "sim/base/log_line.h"
#include "sim/calibrate/internal.h"
#include "sim/results/io/node_log.h"

enum { KEYWORDS = 5, LIKELY_LINES = 5 };

static const struct pattern {
	const char *key, *role;
	bool required;                  /* A trial can fail for lack of a match. */
	const char *keywords[KEYWORDS]; /* The likeliest come first. */
} patterns[] = {
	{"ready", NULL, true, {"ready", "serving", "listen", "accept", "started"}},
	{"roles.leader", "leader", true, {"became lead", "lead", "primary", "master", "elected"}},
	{"roles.follower",
	 "follower",
	 true,
	 {"follow", "secondary", "standby", "replica", "backup"}},
	{"roles.candidate",
	 "candidate",
	 false,
	 {"candidate", "election", "looking", "campaign", "vot"}},
};

/* Returns the text of the group's next line from offset `*at` of the split log, or NULL. */
static const char *next_line(const struct calibration *state, unsigned group, size_t *at)
{
	for (struct node_log_line parsed; *at < state->log.size;) {
		const char *line = state->log.bytes + *at;

		*at += strlen(line) + 1;
		if (node_log_parse(line, &parsed) &&
		    settings_group_of_node(state->scenario->server->settings, parsed.node - 1) ==
			    group)
			return parsed.text;
	}
	return NULL;
}

static bool is_unmatched(const struct calibration *state, unsigned group, const char *pattern)
{
	const char *line;
	regex_t compiled;
	size_t at = 0;

	if (!pattern || !settings_compile_pattern(pattern, &compiled, NULL, 0))
		return false;
	do
		line = next_line(state, group, &at);
	while (line && regexec(&compiled, line, 0, NULL, 0) != 0);
	regfree(&compiled);
	return !line;
}

/* Lines that differ only in numbers count as one. If no line has a keyword, any line will do. */
static json_t *likely_lines(const struct calibration *state, unsigned group,
			    const struct pattern *pattern)
{
	json_t *lines = json_array(), *quoted = json_object();
	char words[LOG_LINE_EXAMINED + 2];
	const char *line;

	for (unsigned i = 0; i < KEYWORDS || (i == KEYWORDS && !json_array_size(lines)); i++)
		for (size_t at = 0; json_array_size(lines) < LIKELY_LINES &&
				    (line = next_line(state, group, &at));) {
			if (i < KEYWORDS && !log_line_find(line, &pattern->keywords[i], 1))
				continue;
			log_line_words(line, words);
			if (!json_object_get(quoted, words))
				json_array_append_new(lines, result_json_text(line));
			json_object_set_new_nocheck(quoted, words, json_true());
		}
	json_decref(quoted);
	return lines;
}

void calibrate_check_patterns(struct calibration *state)
{
	const struct scenario *scenario = state->scenario;
	const bool booted = state->serves || state->seen.outcome != RUN_VIOLATED ||
			    state->seen.healed;

	if (!scenario->traits.configurable || !booted) {
		calibrate_report(state, SKIPPED,
				 scenario->traits.configurable ? "the boot failed"
							       : "only a server has log patterns");
		return;
	}
	for (size_t i = 0; i < state->log.size; i++)
		if (state->log.bytes[i] == '\n')
			state->log.bytes[i] = '\0';
	/* A client that fails may end the run before the first election. */
	const bool unserved = !state->serves && state->seen.ready > 0 && state->seen.served < 0;

	for (size_t i = 0; !unserved && i < sizeof(patterns) / sizeof(patterns[0]); i++)
		for (unsigned group = 0; group < scenario->group_count; group++) {
			const struct pattern *pattern = &patterns[i];
			const json_t *server = calibrate_server(state, group);
			const char *text = pattern->role
						   ? json_get_text(json_object_get(server, "roles"),
								   pattern->role)
						   : json_get_text(server, pattern->key);

			if (!is_unmatched(state, group, text) ||
			    (state->serves && scenario->groups[group].nodes == 1))
				continue;
			calibrate_report(
				state, pattern->required && state->status ? MISCONFIGURED : WARNING,
				"no log line of %s matched `%s: %s`", json_get_text(server, "name"),
				pattern->key, text);
			put(state->row, "lines", likely_lines(state, group, pattern));
			return;
		}
	calibrate_report(state, state->serves ? PASSED : SKIPPED,
			 state->serves ? "no pattern is unmatched" : "the boot failed");
	if (!state->serves)
		put(state->row, "lines",
		    likely_lines(state, scenario->workload.group, &patterns[0]));
}
