/* See http_template.h. */
#include "sim/server_config/http_template.h"

#include <string.h>

#include "sim/base/array.h"
#include "sim/server_config/client_config.h"
#include "sim/server_config/defaults.h"

static const char *const pattern_keys[PATTERNS] = {"ok",      "missing", "mismatch",
						   "refused", "value",   "version"};

/* The default of each pattern, for each operation. */
static const char *const default_patterns[CLIENT_OPS][PATTERNS] = {
	[CLIENT_GET] = {DEFAULT_OK_PATTERN, DEFAULT_MISSING_PATTERN, NULL, NULL,
			"^... [[:space:]]*(.*[^[:space:]])?", NULL},
	[CLIENT_PUT] = {DEFAULT_OK_PATTERN},
	[CLIENT_CAS] = {DEFAULT_OK_PATTERN, NULL, DEFAULT_MISMATCH_PATTERN},
	[CLIENT_APPEND] = {DEFAULT_OK_PATTERN},
	[CLIENT_DELETE] = {DEFAULT_OK_PATTERN, DEFAULT_MISSING_PATTERN}};

static const char *const default_methods[CLIENT_OPS] = {DEFAULT_READ_METHOD, DEFAULT_WRITE_METHOD,
							DEFAULT_CAS_METHOD, DEFAULT_APPEND_METHOD,
							DEFAULT_DELETE_METHOD};

static const char *const placeholder_names[PLACEHOLDERS] = {"key", "value", "expected", "version"};

/* ---- Placeholders ---- */

size_t http_placeholder_at(const char *text, enum placeholder *which, bool *is_base64)
{
	if (strncmp(text, "{{", 2) != 0)
		return 0;
	for (*which = 0; *which < PLACEHOLDERS; ++*which) {
		size_t length = strlen(placeholder_names[*which]);

		if (strncmp(text + 2, placeholder_names[*which], length) != 0)
			continue;
		*is_base64 = strncmp(text + 2 + length, ".base64}}", 9) == 0;
		if (*is_base64 || strncmp(text + 2 + length, "}}", 2) == 0)
			return 2 + length + (*is_base64 ? 9 : 2);
	}
	return 0;
}

static bool mentions(const char *text, enum placeholder wanted)
{
	enum placeholder which;
	bool is_base64;

	for (; *text; text++)
		if (http_placeholder_at(text, &which, &is_base64) && which == wanted)
			return true;
	return false;
}

static bool uses(const struct http_template *template, enum placeholder placeholder)
{
	return mentions(template->path, placeholder) || mentions(template->body, placeholder);
}

/* ---- Responses ---- */

/* Gives the result of the default pattern of `value`. glibc needs about 0.3 s to track its group
 * through 1 MB. */
static bool match_body(const char *subject, regmatch_t *group)
{
	static const char spaces[] = " \t\n\v\f\r";
	enum { STATUS_LENGTH = 3 };
	size_t end = strlen(subject);

	if (end <= STATUS_LENGTH || subject[STATUS_LENGTH] != ' ')
		return false;
	const size_t start = STATUS_LENGTH + strspn(subject + STATUS_LENGTH, spaces);

	while (end > start && strchr(spaces, subject[end - 1]))
		end--;
	*group = start < end ? (regmatch_t){(regoff_t)start, (regoff_t)end} : (regmatch_t){-1, -1};
	return true;
}

bool http_template_match(const struct http_template *template, enum pattern pattern,
			 const char *subject, regmatch_t *group)
{
	regmatch_t found[2];

	if (pattern == PATTERN_VALUE && template->has_default_value && group)
		return match_body(subject, group);
	if (!template->has[pattern] ||
	    regexec(&template->patterns[pattern], subject, group ? 2 : 0, found, 0) != 0)
		return false;
	if (group)
		*group = found[1];
	return true;
}

/* ---- Configuration ---- */

void http_template_free(struct http_template *template)
{
	for (size_t i = 0; template && i < PATTERNS; i++)
		if (template->has[i])
			regfree(&template->patterns[i]);
	free(template);
}

static bool read_patterns(struct http_template *template, json_t *mapping, enum client_op op,
			  struct client_config_error *error)
{
	for (size_t i = 0; i < PATTERNS; i++) {
		const char *text = json_get_text_or(mapping, pattern_keys[i],
						    default_patterns[op][i]);
		const char *name = client_op_names[op];

		if (!text || !*text)
			continue;
		if (regcomp(&template->patterns[i], text, REG_EXTENDED) != 0)
			return config_reject(error, name, pattern_keys[i], "cannot compile it");
		template->has[i] = true;
		if (i == PATTERN_VALUE)
			template->has_default_value = !strcmp(text,
							      default_patterns[CLIENT_GET][i]);
		if (i >= PATTERN_VALUE && !template->patterns[i].re_nsub)
			return config_reject(error, name, pattern_keys[i],
					     "`%s` needs a group in parentheses, such as ([0-9]+)",
					     pattern_keys[i]);
	}
	return true;
}

static bool is_one_word(const char *text)
{
	return *text && !text[strcspn(text, " \t\r\n")];
}

static bool read_template(struct client_config *config, enum client_op op,
			  struct client_config_error *error)
{
	const char *name = client_op_names[op];
	json_t *mapping = json_object_get(config->mapping, name);

	if (!mapping && op > CLIENT_PUT)
		return true;
	struct http_template *template = config->templates[op] = array_new(1, sizeof(*template));
	const char *encoding = json_get_text_or(mapping, "encoding", DEFAULT_ENCODING);

	template->method = json_get_text_or(mapping, "method", default_methods[op]);
	template->path = json_get_text_or(mapping, "path", "");
	template->body = json_get_text_or(mapping, "body", "");
	template->is_base64 = strcmp(encoding, "base64") == 0;
	config->native[op] = true;
	if (!read_patterns(template, mapping, op, error))
		return false;
	if (!is_one_word(template->method))
		return config_reject(error, name, "method",
				     "`method` must be one word, such as PUT");
	if (*template->path != '/' || !is_one_word(template->path))
		return config_reject(error, NULL, name,
				     "`%s` needs a `path` that starts with / and has no spaces",
				     name);
	if (!template->has[PATTERN_OK] || (op == CLIENT_GET && !template->has[PATTERN_VALUE]))
		return config_reject(error, NULL, name, "`ok` and `value` must not be empty");
	if (!uses(template, PLACEHOLDER_KEY))
		return config_reject(error, NULL, name, "`%s` needs {{key}} in its path or body",
				     name);
	if (op != CLIENT_GET && op != CLIENT_DELETE && !uses(template, PLACEHOLDER_VALUE))
		return config_reject(error, NULL, name, "`%s` needs {{value}} in its path or body",
				     name);
	return true;
}

static bool check_headers(json_t *headers, struct client_config_error *error)
{
	const char *name;
	json_t *value;

	json_object_foreach (headers, name, value) {
		const char *text = json_string_value(value);

		if (!text || strpbrk(text, "\r\n") || !is_one_word(name) || strchr(name, ':'))
			return config_reject(error, "headers", name,
					     "a header needs a one-word name and one line of text");
		for (enum placeholder which = 0; which < PLACEHOLDERS; which++)
			if (mentions(text, which))
				return config_reject(error, "headers", name,
						     "{{%s}} works only in `path` and `body`",
						     placeholder_names[which]);
	}
	return true;
}

bool config_complete_http(struct client_config *config, struct client_config_error *error)
{
	config->port = (uint16_t)config_number(config->mapping, "port", "0");
	if (!config->port)
		return config_reject(error, NULL, "", "this client needs `port`");
	if (!check_headers(json_object_get(config->mapping, "headers"), error))
		return false;
	for (enum client_op op = 0; op < CLIENT_OPS; op++)
		if (!read_template(config, op, error))
			return false;
	const struct http_template *cas = config->templates[CLIENT_CAS];

	config->cas_needs_version = cas && uses(cas, PLACEHOLDER_VERSION);
	if (config->cas_needs_version && !config->templates[CLIENT_GET]->has[PATTERN_VERSION])
		return config_reject(error, NULL, "cas",
				     "{{version}} needs the pattern `version` in `read`");
	if (cas && !config->cas_needs_version && !uses(cas, PLACEHOLDER_EXPECTED))
		return config_reject(error, NULL, "cas",
				     "`cas` needs {{expected}} or {{version}} in its path or body");
	return true;
}
