/* Corrects the values of options. A value without a correction stays as it is. */
#include "sim/cli/retry/line.h"

#include <fnmatch.h>
#include <stdckdint.h>
#include <stdlib.h>
#include <string.h>

#include "protocols/registry.h"
#include "sim/cli/args/short_fault.h"
#include "sim/cli/args/short_options.h"
#include "sim/cli/args/values.h"
#include "sim/scenario/ignored/ignored.h"
#include "sim/scenario/spelling.h"
#include "sim/scenario/sweep.h"
#include "sim/scenario/yaml/suggest.h"

static void add_option(struct retry_line *line, const char *name, const char *value)
{
	text_add(&line->options, " --%s", name);
	if (value)
		retry_quote(&line->options, value);
}

/* Appends `corrected` and frees it, or appends `original` if it is NULL. */
static void add_either(struct text *out, char *corrected, const char *original)
{
	text_add(out, "%s", corrected ? corrected : original);
	free(corrected);
}

/* ---- Scenario keys --------------------------------------------------------------------------- */

/* Returns a copy of the first value of a list with commas. */
static char *first_value(const char *list)
{
	char *copy = copy_text(list);

	*sweep_find_separator(copy, ',') = '\0';
	return copy;
}

/* Corrects each value of a list, and sets `count`. The caller frees the result. If the key is
 * `guessed`, a single value of a range is widened. */
static char *correct_list(const struct retry_line *line, const struct key *key, const char *list,
			  bool guessed, unsigned *count)
{
	enum number_reading reading = line->reading;
	struct text out = {0};

	for (const char *item = list; item; item = strchr(item + (*item != '\0'), ','))
		if (strtod(item + (*item == ','), NULL) > 1 || strchr(item, '%'))
			reading = AS_PERCENTAGE; /* The 1 in 1,5,10 is no fraction. */
	for (*count = 1;; ++*count, list++) {
		char *item = first_value(list), *corrected = correct_value(key, item, reading);
		const char *value = corrected ? corrected : item;

		add_either(&out, guessed ? correct_fixed_range(key, value) : NULL, value);
		free(corrected);
		list += strlen(item);
		free(item);
		if (!*list)
			return out.bytes;
		text_add(&out, ",");
	}
}

struct key_match retry_find_key(const struct retry_line *line, const char *name, const char *value)
{
	const struct node first = {.kind = strspn(value, "[{") ? NODE_MAP : NODE_TEXT,
				   .text = first_value(value)};
	const struct key_match match = correct_key(name, &first, line->protocol);

	free(first.text);
	return match;
}

/* A list of values needs a command with axes. */
static void require_axes(struct retry_line *line)
{
	if (line->command == &run_command)
		line->better = &sweep_command;
	line->failed |= !retry_find_flag(line->command, "vary");
}

static void add_assignment(struct retry_line *line, const char *option,
			   const struct key_match *match, const char *value, bool guessed)
{
	unsigned count;
	char *values = correct_list(line, &match->key, value, guessed, &count);
	const bool is_set = match->key.type == TYPE_PLOTS && count > 1 &&
			    strcmp(option, "vary") != 0;
	const bool is_axis = count > 1 && !is_set && match->key.type != TYPE_TEXT;
	char *assignment = text_printf(is_set ? "%s=[%s]" : "%s=%s", match->path, values);

	if (is_axis)
		require_axes(line);
	line->changed |= strcmp(values, value) != 0 || is_set ||
			 (is_axis && strcmp(option, "vary") != 0);
	add_option(line, is_axis ? "vary" : option, assignment);
	free(assignment);
	free(values);
}

void retry_add_key(struct retry_line *line, const struct key_match *match, const char *value)
{
	for (unsigned i = 0; i < SHORT_CRASH; i++) {
		const struct flag *flag = retry_find_flag(line->command, short_option_rows[i].name);

		if (flag && flag->is_short && !strcmp(short_option_rows[i].path, match->path)) {
			retry_add_flag(line, flag, value);
			return;
		}
	}
	if (line->command == &explore_command && !strcmp(match->path, "cluster.exec")) {
		text_add(&line->notes,
			 "  explore needs a protocol in C, built in or from --plugin; "
			 "use fuzz for an external program\n");
		line->failed = true;
	} else if (line->command == &explore_command && !ignored_exploration_uses(match->path)) {
		text_add(&line->notes,
			 "  explore ignores %s: it tries every order, loss and duplication\n",
			 match->path);
	} else if (line->command == &compare_command && !strcmp(match->path, "bugs") &&
		   line->protocols + line->loads_code > 1) {
		text_add(&line->notes,
			 "  a bug belongs to one protocol; use --bug with run or fuzz\n");
		line->failed = true;
	} else if (!strcmp(match->path, "expect") && *value != '[') {
		text_add(&line->notes, "  to add a limit, write --set expect.latency.p99=500ms or "
				       "--set expect.availability.min=99%%\n");
		line->failed = true;
	} else {
		add_assignment(line, "set", match, value, true);
	}
}

/* Returns whether the path is certainly invalid. Paths into lists depend on the scenario. */
static bool is_unknown_path(const struct retry_line *line, const char *path)
{
	enum section section = IN_SCENARIO;
	char *copy = copy_text(path), *rest = copy;
	const struct key *key;

	while ((key = key_named(section, strsep(&rest, "."))) && rest && key->type == TYPE_SECTION)
		section = key->inner;
	bool unknown = !key && !(rest && section == IN_CLUSTER);
	const bool is_option = key && rest && key->type == TYPE_OPTIONS;

	if (is_option && line->protocol && !line->loads_code)
		unknown = strcmp(correct_key(path, NULL, line->protocol).path, path) != 0;
	free(copy);
	return unknown;
}

/* Adds --set or --vary. An axis with labels has several equals signs. */
static void add_setting(struct retry_line *line, const char *option, const char *argument)
{
	char *value = copy_text(argument), *path = strsep(&value, "=");
	const bool is_plain = value && !strstr(value, "={");
	const struct key_match match = is_plain ? retry_find_key(line, path, value)
						: (struct key_match){0};
	const bool unknown = is_plain && is_unknown_path(line, path);

	line->changed |= unknown;
	line->failed |= !value || (unknown && !match.score);
	if (is_plain && match.score && (unknown || !strcmp(match.path, path)))
		add_assignment(line, option, &match, value, unknown);
	else
		add_option(line, option, argument);
	free(path);
}

bool retry_add_workload(struct retry_line *line, const char *name, const char *value)
{
	char *mix = correct_mix(name, value, line->reading);
	struct text setting = {0};

	if (!strcmp(name, "workload") && app_named(value))
		text_add(&setting, "cluster.app=%s", value);
	else if (mix)
		text_add(&setting, "workload.mix=%s", mix);
	free(mix);
	if (setting.size)
		add_option(line, "set", setting.bytes);
	free(setting.bytes);
	return setting.size != 0;
}

/* ---- Faults ---------------------------------------------------------------------------------- */

static bool is_fault_flag(const struct flag *flag)
{
	return flag->is_short && strchr(flag->argument, '@');
}

/* Appends @START or @START..END for a time such as 2, 2s-5s or 2s+1s. */
static void add_fault_time(struct text *out, const char *time)
{
	const struct key key = *key_named(IN_RUN, "warmup");
	const size_t length = strstr(time, "..") ? (size_t)(strstr(time, "..") - time)
						 : strcspn(time, "-:+");
	const char *end = time + length + strspn(time + length, ".-:+");
	char *start = text_printf("%.*s", (int)length, time);
	nanoseconds at, lasts;

	text_add(out, "@");
	add_either(out, correct_value(&key, start, AS_FRACTION), start);
	text_add(out, "%s", time[length] ? ".." : "");
	if (time[length] == '+' && parse_duration(start, &at) && parse_duration(end, &lasts) &&
	    !ckd_add(&at, at, lasts))
		write_duration(at, out);
	else
		add_either(out, correct_value(&key, end, AS_FRACTION), end);
	free(start);
}

/* Consumes the next option and returns its value, if its name matches the pattern. */
static const char *take_following(struct retry_line *line, const char *pattern)
{
	const char *const *next = line->unread;

	if (!next[0] || !next[1] || !strspn(next[1], "0123456789") ||
	    fnmatch(pattern, next[0], FNM_EXTMATCH) != 0)
		return NULL;
	line->unread += 2;
	return next[1];
}

/* Joins `start`, which may be NULL, with following options such as `--at 2s --heal-after 1s`.
 * Returns an allocated text, or NULL if there is no time. */
static char *take_fault_time(struct retry_line *line, const char *start)
{
	start = start ? start : take_following(line, "--?(crash-|partition-)at");
	if (start && strstr(start, ".."))
		return copy_text(start);
	const char *end = take_following(line, start ? "--@(heal|restart|recover)?(-at)" : "");
	const char *length = end ? NULL
				 : take_following(line,
						  "--@(downtime|@(heal|restart|recover)?(-after)|@("
						  "crash|partition|down)-@(for|duration))");

	if (end || length)
		return text_printf("%s%s%s", start ? start : "2s", end ? ".." : "+",
				   end ? end : length);
	return start ? copy_text(start) : NULL;
}

/* Returns NODES[@TIME], which the caller frees. */
static char *correct_fault(struct retry_line *line, const char *value)
{
	char *time = copy_text(value),
	     *nodes = strsep(&time, strchr(value, '@') || !strchr(value, ':') ||
						    value[strlen(value) - 1] != 's'
					    ? "@"
					    : ":");
	char *start = take_fault_time(line, time);
	struct text out = {0};

	text_append(&out, "", 0);
	for (const char *at = nodes; *at;) {
		char *name = text_printf("%.*s", (int)strcspn(at, "+,/|:"), at);
		char *target = strspn(name, "0123456789") ? NULL : correct_target(name);

		if (line->lacks_coordinator && !strcmp(name, "coordinator") && !target)
			target = copy_text("leader");
		/* The short options accept `minority` for `random_minority`. */
		text_add(&out, "%s", target && !strstr(target + 1, name) ? target : name);
		at += strlen(name);
		text_add(&out, "%.1s", *at == ':' ? "/" : at);
		at += *at != '\0';
		free(target);
		free(name);
	}
	if (start && strchr(start, ','))
		text_add(&out, "@%s", start);
	else if (start)
		add_fault_time(&out, start);
	free(start);
	free(nodes);
	return out.bytes;
}

static bool starts_with_target(const char *value)
{
	char *name = text_printf("%.*s", (int)strcspn(value, "@+,/|:"), value),
	     *target = correct_target(name);
	const bool found = target || names_target(name);

	free(target);
	free(name);
	return found;
}

/* Returns whether nodes and a time describe the fault completely, for any system under test. */
static bool needs_only_nodes(const struct fault_kind *kind)
{
	const unsigned number = (unsigned)(kind - fault_kinds);

	return kind->shape == FAULT_ON_PROCESSES && !kind->typed &&
	       !fault_has(number, FAULT_SUPERVISED) && !fault_changes_groups(number) &&
	       number != FAULT_UPGRADE && number != FAULT_RUN && number != FAULT_BUGGIFY;
}

static void refer_to_fault_list(struct retry_line *line, const struct fault_kind *kind)
{
	text_add(&line->notes,
		 "  %s belongs in a scenario's `faults`; see: ordeal list faults %s\n", kind->name,
		 kind->name);
	line->failed = true;
}

/* Adds a fault that has no short option, as an item of the scenario's `faults`. */
static void add_listed_fault(struct retry_line *line, const struct fault_kind *kind,
			     const char *value)
{
	enum { SECOND = 1000000000 };
	struct fault_timing timing = {.at = 2 * SECOND, .lasts = kind->lasts ? SECOND : 0};
	char cause[COMPLAINT_MAX], *corrected = correct_fault(line, value);
	char *fault = short_fault_text(kind->name, corrected, &timing, cause);
	const struct key amount = key_of_amount(kind);
	struct text setting = {0};

	line->failed |= !fault;
	if (fault) {
		/* The amount goes before the mapping's closing brace. */
		text_add(&setting, "faults.%u=%.*s", ++line->faults, (int)strlen(fault) - 1, fault);
		if (kind->amount != AMOUNT_NONE && !amount.fallback) {
			text_add(&setting, ", %s: ", amount.name);
			value_write(&amount, &(struct fault){.amount = kind->drawn_most}, &setting);
		}
		text_add(&setting, "}");
		add_option(line, "set", setting.bytes);
	}
	free(setting.bytes);
	free(fault);
	free(corrected);
}

/* Adds a nemesis for a list of fault kinds, or for all kinds if `kinds` is NULL. */
static void add_random_faults(struct retry_line *line, const char *kinds)
{
	char *copy = kinds ? copy_text(kinds) : NULL, *rest = copy;
	struct text setting = {0};

	text_add(&setting, "nemesis.1={every: 1s%s", kinds ? ", choose: {" : "");
	while (rest) {
		const struct fault_kind *kind = correct_fault_kind(strsep(&rest, ","));

		line->failed |= !kind;
		text_add(&setting, "%s: 1%s", kind ? kind->name : "", rest ? ", " : "}");
	}
	text_add(&setting, "}");
	add_option(line, "set", setting.bytes);
	free(setting.bytes);
	free(copy);
}

bool retry_add_fault(struct retry_line *line, const char *name, const char *value)
{
	static const char *const random[] = {"nemesis", "fault", "faults", "chaos", NULL};
	const char *dash = value || correct_fault_kind(name) ? NULL : strrchr(name, '-');
	char *word = text_printf("%.*s", (int)(dash ? (size_t)(dash - name) : strlen(name)), name);
	const struct fault_kind *kind = correct_fault_kind(word);
	const struct flag *flag = kind ? retry_find_flag(line->command, kind->name) : NULL;

	free(word);
	value = dash ? dash + 1 : value; /* --crash-leader */
	if (text_is_among(name, random))
		add_random_faults(line, value);
	else if (!kind || !value || !starts_with_target(value))
		return false;
	else if (flag && is_fault_flag(flag))
		retry_add_flag(line, flag, value);
	else if (strspn(value, "0123456789") || line->command == &explore_command)
		return false;
	else if (needs_only_nodes(kind))
		add_listed_fault(line, kind, value);
	else
		refer_to_fault_list(line, kind);
	return true;
}

/* ---- Flags ----------------------------------------------------------------------------------- */

/* Returns a key with the type of the flag's value. Its type is TYPE_TEXT if that is unknown. */
static struct key key_of_flag(const struct flag *flag)
{
	for (unsigned i = 0; i < SHORT_CRASH && flag->is_short; i++)
		if (!strcmp(flag->name, short_option_rows[i].name))
			return correct_key(short_option_rows[i].path, NULL, NULL).key;
	if (!strcmp(flag->argument, "TIME"))
		return *key_named(IN_RUN, "duration");
	if (!strcmp(flag->argument, "N") || !strcmp(flag->argument, "A..B"))
		return *key_named(IN_RUN, "seeds");
	return (struct key){.type = TYPE_TEXT};
}

bool retry_flag_suits(const struct flag *flag, const char *value)
{
	if (!flag->argument || !value)
		return !flag->argument && !value;
	if (is_fault_flag(flag))
		return starts_with_target(value);
	if (flag->parse == flag_parse_plot_formats)
		return flag->parse(NULL, value, (char[COMPLAINT_MAX]){0});
	if (strchr(flag->argument, '='))
		return strchr(value, '=') || flag->argument[0] == '[';
	const struct key key = key_of_flag(flag);
	const struct node first = {.kind = NODE_TEXT, .text = first_value(value)};
	const bool suits = correct_suits(&key, &first);

	free(first.text);
	return suits;
}

/* Returns the full name of the bug or protocol that `value` means, or NULL. */
static char *correct_registered_name(const struct retry_line *line, bool is_bug, const char *value)
{
	char *rest = copy_text(value), *prefix = strsep(&rest, "."), *found = NULL;
	const struct protocol *wanted = rest ? spelling_find_protocol(prefix) : line->protocol;
	struct suggestion search = {.written = is_bug && rest ? rest : value};

	for (unsigned i = 0; !wanted && !rest && protocols[i]; i++)
		wanted = registry_brought(protocols[i]) ? protocols[i] : NULL;
	for (unsigned i = 0; !is_bug && protocols[i]; i++)
		suggest_offer(&search, protocols[i]->name, protocols[i]->name, NULL, NULL);
	for (const struct bug *bug = is_bug && wanted ? wanted->bugs : NULL; bug && bug->name;
	     bug++)
		suggest_offer(&search, bug->name, bug->name, NULL, NULL);
	const char *name = suggest_result(&search);

	if (name)
		found = is_bug && wanted ? text_printf("%s.%s", wanted->name, name)
					 : copy_text(name);
	free(prefix);
	return found;
}

/* Lists each number of a short range, and doubles the numbers of a long one. */
static char *list_range(unsigned long long first, unsigned long long last)
{
	enum { SHORT_RANGE = 10 };
	struct text list = {0};

	for (unsigned long long n = first; n < last && n <= UINT32_MAX;
	     n += last - first < SHORT_RANGE || !n ? 1 : n)
		text_add(&list, "%llu,", n);
	text_add(&list, "%llu", last);
	return list.bytes;
}

/* Returns the corrected value, which the caller frees, or NULL if it is invalid. */
static char *correct_flag_value(struct retry_line *line, const struct flag *flag, const char *value)
{
	const bool is_bug = !strcmp(flag->name, "bug");
	const bool is_protocol = !strcmp(flag->name, "protocol") ||
				 !strcmp(flag->argument, "PROTOCOL");
	const struct key key = key_of_flag(flag);
	const bool takes_count = flag->is_short && key.type == TYPE_COUNT;
	unsigned long long first, last;
	unsigned count;

	if (is_fault_flag(flag))
		return correct_fault(line, value ? value : "leader");
	if (value && takes_count && parse_range(value, &first, &last) && first < last) {
		require_axes(line);
		return list_range(first, last);
	}
	if (!value || (flag->is_short && !retry_flag_suits(flag, value)))
		return NULL;
	if (!line->loads_code && (is_bug || (is_protocol && !spelling_find_protocol(value))))
		return correct_registered_name(line, is_bug, value);
	char *own_bug = is_bug ? correct_registered_name(line, true, value) : NULL;

	if (own_bug)
		return own_bug;
	const char *jitter = key.type == TYPE_DISTRIBUTION ? take_following(line, "--jitter")
							   : NULL;

	if (jitter)
		return text_printf("normal(mean=%s, sd=%s)", value, jitter);
	/* A short option accepts a range of latencies, and a rate without a unit. */
	if (key.type == TYPE_DISTRIBUTION && strstr(value, "s..") && !strchr(value, ','))
		return copy_text(value);
	char *list = correct_list(
		line, key.type == TYPE_RATE_CURVE ? &(struct key){.type = TYPE_TEXT} : &key, value,
		false, &count);

	if (count > 1 && flag->is_short)
		require_axes(line);
	return list;
}

void retry_add_flag(struct retry_line *line, const struct flag *flag, const char *value)
{
	unsigned long long first, last;

	if (!flag->argument) {
		line->failed |= value != NULL;
		add_option(line, flag->name, NULL);
		return;
	}
	if (value && (!strcmp(flag->name, "set") || !strcmp(flag->name, "vary"))) {
		add_setting(line, flag->name, value);
		return;
	}
	char *corrected = correct_flag_value(line, flag, value);
	const bool has_seed_range = corrected && !strcmp(flag->name, "seed") &&
				    parse_range(corrected, &first, &last);

	line->failed |= !corrected;
	line->changed |= has_seed_range || !value || (corrected && strcmp(corrected, value) != 0);
	if (has_seed_range && retry_find_flag(line->command, "runs"))
		text_add(&line->options, " --seed %llu --runs %llu", first, last - first + 1);
	else
		add_option(line, has_seed_range ? "seeds" : flag->name, corrected);
	free(corrected);
}
