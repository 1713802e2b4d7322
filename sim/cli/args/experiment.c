/*
 * See experiment.h. An option also sets the keys without which its own would be invalid: --rate
 * opens a closed loop, for example. Such an implied setting never replaces another option.
 */
#include "sim/cli/args/experiment.h"

#include <stdlib.h>
#include <string.h>

#include "protocols/registry.h"
#include "sim/base/compare.h"
#include "sim/cli/args/shared_times.h"
#include "sim/cli/args/shipped.h"
#include "sim/cli/args/short_fault.h"
#include "sim/cli/args/short_groups.h"
#include "sim/external/external.h"
#include "sim/results/io/file_kind.h"
#include "sim/scenario/defaults.h"
#include "sim/scenario/reader.h"
#include "sim/scenario/spelling.h"
#include "sim/scenario/yaml/tree_edit.h"

struct expansion {
	struct experiment *result;
	const struct experiment_request *request;
	struct node *file;    /* The scenario without any setting. It is empty if it is unknown. */
	struct node *current; /* The same with the settings so far. */
	bool failed;
	nanoseconds shortest; /* The least value of --duration, or 0. */
};

static const char takes_one_value[] =
	"this command takes one value; `ordeal compare` and `ordeal sweep` take a list";

/* ---- Settings -------------------------------------------------------------------------------- */

static void refuse_option(struct expansion *at, const char *name, const char *value,
			  const char *cause)
{
	if (!at->failed)
		complain_of("--%s %.200s: %s", name, value, cause);
	at->failed = true;
}

/* The command reports invalid settings when it reads the scenario itself. */
static void refresh(struct expansion *at)
{
	const struct setting_list *set = &at->result->set;

	tree_free(at->current);
	at->current = tree_copy(at->file, NULL);
	settings_apply(at->current, set->settings, set->count, &(struct complaints){0});
}

/* Sets `path` to `value` on behalf of the option `name` with its `argument`. */
static void put_setting(struct expansion *at, const char *name, const char *argument,
			const char *path, const char *value)
{
	char error[SETTING_ERROR_MAX], *option = text_printf("--%s", name);

	if (!setting_list_put(&at->result->set, option, argument, path, value, error))
		refuse_option(at, name, argument, error);
	free(option);
	refresh(at);
}

/* Returns whether one path is within the other. The first ends at any "=". */
static bool paths_overlap(const char *assignment, const char *path)
{
	char *own = text_printf("%.*s", (int)strcspn(assignment, "="), assignment);
	const bool overlap = setting_is_within(own, path) || setting_is_within(path, own);

	free(own);
	return overlap;
}

static bool is_given(const struct expansion *at, const char *path)
{
	const struct experiment *result = at->result;
	bool given = false;

	for (unsigned i = 0; i < result->set.count; i++)
		given |= paths_overlap(result->set.settings[i]->text, path);
	for (unsigned i = 0; i < result->varied_count; i++)
		given |= paths_overlap(result->varied[i], path);
	return given;
}

static void imply(struct expansion *at, const char *path, const char *value)
{
	if (!is_given(at, path) &&
	    (strcmp(value, "null") != 0 || tree_path_find(at->current, path)))
		put_setting(at, "set", path, path, value);
}

static void imply_duration(struct expansion *at, const char *path, nanoseconds duration)
{
	struct text value = {0};

	write_duration(duration, &value);
	imply(at, path, value.bytes);
	free(value.bytes);
}

static const char *text_at(const struct expansion *at, const char *path, const char *otherwise)
{
	const struct node *node = tree_path_find(at->current, path);

	return node && node->text ? node->text : otherwise;
}

/* Returns 0 for an invalid text. */
static nanoseconds duration_of(const char *text)
{
	nanoseconds duration = 0;

	return parse_duration(text, &duration) ? duration : 0;
}

static nanoseconds run_length(const struct expansion *at)
{
	return at->shortest ? at->shortest
			    : duration_of(text_at(at, "run.duration", DEFAULT_DURATION));
}

/* ---- Options that set a key ------------------------------------------------------------------ */

/* Appends one value in the syntax of its key. */
static void write_short_value(const char *path, const char *value, struct text *out)
{
	const char *dots = strstr(value, "..");
	const char *const link = "network.default.";
	const struct key *key = strncmp(path, link, strlen(link)) == 0
					? key_named(IN_DEFAULT_LINK, path + strlen(link))
					: NULL;

	if (key && key->type == TYPE_DISTRIBUTION && dots && !strchr(value, '('))
		text_add(out, "uniform(%.*s, %s)", (int)(dots - value), value, dots + 2);
	else if (!strcmp(path, "workload.rate") && value[0] &&
		 !value[strspn(value, "0123456789.kKM")])
		text_add(out, "%s/s", value);
	else if (key && key->type == TYPE_PROBABILITY && !strcmp(value, "0"))
		text_add(out, "0%%");
	else
		text_add(out, "%s", value);
}

static bool is_option(const struct short_option *option, const char *name)
{
	return strcmp(option->name, name) == 0;
}

static void expand_key(struct expansion *at, const struct short_option *option)
{
	char *list = copy_text(option->value), *item = list, *path = short_option_path(option);
	struct text values = {0};
	unsigned count = 0;

	for (bool more = true; more; count++) {
		char *end = sweep_find_separator(item, ',');

		more = *end != '\0';
		*end = '\0';
		write_short_value(path, item, &values);
		text_add(&values, "%s", more ? "," : "");
		if (is_option(option, "duration"))
			at->shortest = count ? lesser(at->shortest, duration_of(item))
					     : duration_of(item);
		item = end + 1;
	}
	if (at->request->has_axes &&
	    (count > 1 || tree_find(tree_path_find(at->current, "sweep.vary"), path)))
		at->result->varied[at->result->varied_count++] = text_printf("%s=%s", path,
									     values.bytes);
	else if (count > 1)
		refuse_option(at, option->name, option->value, takes_one_value);
	else
		put_setting(at, option->name, option->value, path, values.bytes);
	free(values.bytes);
	free(path);
	free(list);
}

/* ---- Options that set several keys ----------------------------------------------------------- */

/* Appends a setting to a YAML mapping, unless an option has the key. */
static void add_implied(const struct expansion *at, const char *path, const char *value,
			struct text *map)
{
	if (!is_given(at, path))
		text_add(map, ", %s: %s", path, value);
}

static char *settings_of_regions(const struct expansion *at, const char *value,
				 char cause[COMPLAINT_MAX])
{
	struct short_regions regions;
	struct text map = {0};

	if (!short_regions_parse(value, &regions, cause))
		return NULL;
	text_add(&map, "{network.regions: %s", regions.list);
	add_implied(at, "network.rtt", regions.table, &map);
	if (at->result->path && !tree_path_find(at->file, "workload.server") &&
	    !tree_path_find(at->file, "workload.random_server"))
		add_implied(at, "workload.server", "nearest", &map);
	text_add(&map, "}");
	free(regions.list);
	return map.bytes;
}

/* A server's app follows from its client's operations. Returns NULL for other or invalid files. */
static const struct app *app_of_server(const struct expansion *at)
{
	struct scenario *scenario = at->result->path && tree_find(at->current, "server")
					    ? scenario_read_with(at->result->path, &at->result->set,
								 &(struct complaints){0})
					    : NULL;
	const struct app *app =
		scenario ? app_named(scenario->groups[scenario->workload.group].app->name) : NULL;

	scenario_free(scenario);
	return app;
}

static char *settings_of_reads(const struct expansion *at, const char *value,
			       char cause[COMPLAINT_MAX])
{
	const struct node *group = tree_find(at->current, "cluster");

	if (group && group->kind == NODE_LIST)
		for (group = group->first; group && group->next;)
			group = group->next;
	const struct node *name = tree_find(group, "app");
	const struct app *app = name && name->text ? app_named(name->text) : app_of_server(at);
	char *mix = short_reads_mix(value, app ? app : defaults_preferred_app(0), cause);
	char *map = mix ? text_printf("{workload.mix: %s}", mix) : NULL;

	free(mix);
	return map;
}

/* Returns the settings for one value of --regions or --reads as a YAML mapping, or NULL after an
 * error. The caller frees it. */
static char *settings_of(struct expansion *at, const struct short_option *option, const char *value)
{
	char cause[COMPLAINT_MAX];
	char *map = (is_option(option, "regions") ? settings_of_regions
						  : settings_of_reads)(at, value, cause);

	if (!map)
		refuse_option(at, option->name, value, cause);
	return map;
}

static void put_group(struct expansion *at, const struct short_option *option, const char *value)
{
	char *text = settings_of(at, option, value);
	struct node *map = text ? tree_read(text, strlen(text), &(struct complaints){0}) : NULL;

	if (text && !map)
		refuse_option(at, option->name, value, "invalid value");
	for (const struct node *key = map ? map->first : NULL; key; key = key->next) {
		char *own = setting_value_text(key->value);

		put_setting(at, option->name, value, key->text, own);
		free(own);
	}
	tree_free(map);
	free(text);
}

static void add_group_axis(struct expansion *at, const struct short_option *option,
			   const char *argument)
{
	char *list = copy_text(argument), *rest = list;
	struct text axis = {0};

	text_add(&axis, "%s=", option->name);
	for (const char *value; (value = strsep(&rest, ","));) {
		char *map = settings_of(at, option, value);

		tree_write_text(value, &axis);
		text_add(&axis, "=%s%s", map ? map : "{}", rest ? "," : "");
		free(map);
	}
	at->result->varied[at->result->varied_count++] = axis.bytes;
	free(list);
}

/* Names of regions with commas are one value. */
static void expand_group(struct expansion *at, const struct short_option *option,
			 const char *argument)
{
	if (!strchr(argument, ',') ||
	    (is_option(option, "regions") && argument[strspn(argument, "0123456789,")]))
		put_group(at, option, argument);
	else if (at->request->has_axes)
		add_group_axis(at, option, argument);
	else
		refuse_option(at, option->name, argument, takes_one_value);
}

/* ---- Implied settings ------------------------------------------------------------------------ */

/* The heal keeps its distance from the end, unless the run is too short or its length varies. */
static void move_heal(struct expansion *at)
{
	const struct node *stated = tree_path_find(at->file, "run.duration");
	const nanoseconds heal = run_length(at) + duration_of(text_at(at, "run.heal", "0s")) -
				 duration_of(stated && stated->text ? stated->text
								    : DEFAULT_DURATION);

	if (setting_list_find(&at->result->set, "run.duration") &&
	    heal > duration_of(text_at(at, "run.warmup", "0s")))
		imply_duration(at, "run.heal", heal);
	else
		imply(at, "run.heal", "null");
}

static void imply_for_keys(struct expansion *at)
{
	const bool has_duration = short_options_find(at->request->shorts, "duration");

	if (short_options_find(at->request->shorts, "rate")) {
		if (!strcmp(text_at(at, "workload.arrival", ""), "closed"))
			imply(at, "workload.arrival", "poisson");
		imply(at, "workload.think", "null");
	}
	if (has_duration && tree_path_find(at->file, "run.heal"))
		move_heal(at);
	if (has_duration && duration_of(text_at(at, "run.warmup", "0s")) >= run_length(at))
		imply_duration(at, "run.warmup", greater(run_length(at), 0) / 2);
	if (at->request->contenders && !tree_path_find(at->file, "run.fit") &&
	    !tree_find(at->file, "server") && !tree_find(at->file, "maelstrom"))
		imply(at, "run.fit", "full");
}

/* A search has its own defaults, and a stream can be read only once. */
static bool can_read_points(const struct expansion *at)
{
	return at->result->path && at->file->first && !at->request->is_search && !at->failed;
}

/* All points get the same times, so that their metrics are comparable and their curves can share an
 * axis. */
static void share_times(struct expansion *at)
{
	const struct node *cases = tree_path_find(at->current, "sweep.cases");

	if (!can_read_points(at) || !at->request->has_axes ||
	    sweep_cases_set(cases, "run.duration") || sweep_cases_set(cases, "run.warmup"))
		return;
	const struct shared_times times = shared_times_find(at->result, at->request->contenders);
	struct text *note = &at->result->note;

	if (times.needs_warmup)
		imply_duration(at, "run.warmup", times.warmup);
	if (times.needs_duration)
		imply_duration(at, "run.duration", times.duration);
	if (!times.needs_warmup && !times.needs_duration)
		return;
	text_add(note, "All points run for ");
	write_duration(times.duration, note);
	text_add(note, " with a warm-up of ");
	write_duration(times.warmup, note);
	text_add(note, ", although some would get other times on their own.\n");
}

/* ---- Options that schedule a fault ----------------------------------------------------------- */

struct schedule_so_far {
	struct fault_timing usual;
	unsigned count;  /* The items of `faults`. */
	nanoseconds end; /* The latest start or end of an added fault. */
};

/* Returns whether a crash lasts by default, because a restart is outside some fault model. */
static bool never_restarts(const struct expansion *at)
{
	const struct protocol *protocol = spelling_find_protocol(
		text_at(at, "cluster.protocol", ""));

	for (unsigned i = 0; external_selected() && protocols[i]; i++)
		protocol = external_traits(protocols[i])->out_of_process ? protocols[i] : protocol;
	return at->request->never_restarts || (protocol && !protocol->survives.survives_restart);
}

/* Returns a new object that maps the label of each alternative to its text. A list in the option
 * --every, which is `repeat` or NULL, also gives alternatives. */
static json_t *alternatives_of(const struct short_option *option, const struct short_option *repeat)
{
	json_t *faults = short_fault_alternatives(option->value), *all = json_object(), *fault,
	       *every;
	json_t *intervals = short_fault_alternatives(repeat ? repeat->value : "");
	const char *label, *interval;

	json_object_foreach (faults, label, fault)
		json_object_foreach (intervals, interval, every) {
			const bool has_both = json_object_size(faults) > 1 &&
					      json_object_size(intervals) > 1;
			char *name = has_both ? text_printf("%s every %s", label, interval)
					      : copy_text(json_object_size(intervals) > 1 ? interval
											  : label);

			json_object_set_new_nocheck(all, name,
						    json_sprintf("%s%s%s", json_string_value(fault),
								 repeat ? ", every " : "",
								 json_string_value(every)));
			free(name);
		}
	json_decref(intervals);
	json_decref(faults);
	return all;
}

/* Returns the option --every of the fault with this index. The first fault may follow its own. */
static const struct short_option *repeat_of(const struct short_options *shorts, unsigned index)
{
	const struct short_option *own = &shorts->list[index];

	if (index + 1 < shorts->count && own[1].role == SHORT_REPEAT)
		return &own[1];
	return index && own[-1].role == SHORT_REPEAT && (index == 1 || own[-2].role == SHORT_KEY)
		       ? &own[-1]
		       : NULL;
}

/* Returns the earliest time after 0 in the options for faults, or INT64_MAX. */
static nanoseconds first_stated_fault(const struct short_options *shorts)
{
	nanoseconds first = INT64_MAX;

	for (const struct short_option *option = shorts->list;
	     option < shorts->list + shorts->count; option++) {
		json_t *all = option->role == SHORT_FAULT ? short_fault_alternatives(option->value)
							  : NULL;

		for (void *at = json_object_iter(all); at; at = json_object_iter_next(all, at)) {
			struct fault_timing timing = {};

			free(short_fault_text(option->name,
					      json_string_value(json_object_iter_value(at)),
					      &timing, (char[COMPLAINT_MAX]){}));
			first = timing.at > 0 ? lesser(first, timing.at) : first;
		}
		json_decref(all);
	}
	return first;
}

/* Returns the YAML of one alternative, or NULL if it has no fault. The caller frees it. */
static char *fault_text(struct expansion *at, const struct short_option *option,
			const json_t *alternative, struct schedule_so_far *schedule)
{
	struct fault_timing timing = schedule->usual;
	char cause[COMPLAINT_MAX] = "";

	if ((is_option(option, "crash") || is_option(option, "power-cut")) && never_restarts(at))
		timing.lasts = 0;
	char *text = alternative ? short_fault_text(option->name, json_string_value(alternative),
						    &timing, cause)
				 : NULL;

	if (!alternative)
		snprintf(cause, sizeof(cause), "this is not UTF-8 text");
	if (!text && !cause[0] && at->request->is_search)
		snprintf(cause, sizeof(cause),
			 "a search samples its faults; to select their kinds, set `nemesis`");
	if (cause[0])
		refuse_option(at, option->name, option->value, cause);
	schedule->end = greater(schedule->end, greater(timing.at + timing.lasts, 1));
	return text;
}

static void add_fault(struct expansion *at, const struct short_option *option,
		      const json_t *alternative, struct schedule_so_far *schedule)
{
	char *fault = fault_text(at, option, alternative, schedule), path[32];

	snprintf(path, sizeof(path), "faults.%u", schedule->count + 1);
	if (fault)
		put_setting(at, option->name, option->value, path, fault);
	schedule->count += fault != NULL;
	free(fault);
}

static void add_fault_axis(struct expansion *at, unsigned index, struct schedule_so_far *schedule)
{
	const struct short_option *option = &at->request->shorts->list[index];
	const struct short_option *repeat = repeat_of(at->request->shorts, index);
	json_t *alternatives = alternatives_of(option, repeat), *alternative;
	struct text axis = {0};
	const char *label, *separator = "";

	text_add(&axis, "%s=", repeat && !strchr(option->value, ',') ? repeat->name : option->name);
	json_object_foreach (alternatives, label, alternative) {
		char *fault = fault_text(at, option, alternative, schedule);

		text_add(&axis, "%s", separator);
		if (strchr(label, '=') && !strpbrk(label, "\"\\"))
			text_add(&axis, "\"%s\"", label);
		else
			tree_write_text(label, &axis);
		if (fault)
			text_add(&axis, "={faults.%u: %s}", schedule->count + 1, fault);
		else
			text_add(&axis, "={}");
		separator = ",";
		free(fault);
	}
	at->result->varied[at->result->varied_count++] = axis.bytes;
	json_decref(alternatives);
}

/* A fault without a time takes the middle third of the measured interval. */
static struct schedule_so_far begin_schedule(const struct expansion *at)
{
	const struct node *faults = tree_find(at->current, "faults");
	const struct shared_times times = can_read_points(at)
						  ? shared_times_find(at->result,
								      at->request->contenders)
						  : (struct shared_times){0};
	nanoseconds warmup = duration_of(text_at(at, "run.warmup", "0s"));
	nanoseconds heal = duration_of(text_at(at, "run.heal", "0s"));

	if (times.duration && !warmup)
		warmup = lesser(times.warmup, first_stated_fault(at->request->shorts));
	if (!heal)
		heal = times.duration ? times.heal : run_length(at);
	nanoseconds third = greater((heal - warmup) / 3, 1), unit = 1;

	while (third / unit >= 100) /* Two digits are enough. */
		unit *= 10;
	third -= third % unit;
	return (struct schedule_so_far){.usual = {warmup + third, third},
					.count = !faults                    ? 0
						 : faults->kind == NODE_MAP ? 1
									    : faults->count};
}

/* A scheduled fault would otherwise replace the random ones. */
static void keep_searching(struct expansion *at)
{
	if (!tree_find(at->file, "faults") && !tree_find(at->file, "nemesis"))
		imply(at, "nemesis", "[{every: exponential(mean=1s)}]");
}

/* Adds the fault with this index, unless it has alternatives. Returns true if it is an axis. */
static bool add_single_fault(struct expansion *at, unsigned index, bool has_axis,
			     struct schedule_so_far *schedule)
{
	const struct short_option *option = &at->request->shorts->list[index];
	json_t *alternatives = alternatives_of(option, repeat_of(at->request->shorts, index));
	const bool is_list = json_object_size(alternatives) > 1;

	if (at->result->path && file_is_stream(at->result->path))
		refuse_option(at, option->name, option->value,
			      "the scenario must be a regular file");
	else if (!is_list)
		add_fault(at, option, json_object_iter_value(json_object_iter(alternatives)),
			  schedule);
	else if (!at->request->has_axes)
		refuse_option(
			at, option->name, option->value,
			"a list has alternatives, which `ordeal compare` and `ordeal sweep` "
			"take; for one fault of several nodes, write leader+follower, and for "
			"several faults, repeat the option");
	else if (has_axis)
		refuse_option(
			at, option->name, option->value,
			"only one fault can be an axis; for one fault of several nodes, write "
			"n1+n2");
	json_decref(alternatives);
	return is_list && !at->failed;
}

/* Refuses an option --every that belongs to no fault. Returns true if there is a fault. */
static bool check_repeats(struct expansion *at)
{
	const struct short_options *shorts = at->request->shorts;
	unsigned faults = 0, unused = 0;

	for (unsigned i = 0; i < shorts->count; i++) {
		faults += shorts->list[i].role == SHORT_FAULT;
		unused += shorts->list[i].role == SHORT_REPEAT;
		unused -= shorts->list[i].role == SHORT_FAULT && repeat_of(shorts, i);
	}
	if (unused)
		refuse_option(at, "every", short_options_find(shorts, "every")->value,
			      "each --every repeats the fault before it; accepted: as in --crash "
			      "leader --every 2s");
	return faults > 0;
}

/* The axis comes last, because some of its points may have no fault. */
static void expand_faults(struct expansion *at)
{
	const struct short_options *shorts = at->request->shorts;
	unsigned axis = shorts->count;

	if (!check_repeats(at))
		return;
	struct schedule_so_far schedule = begin_schedule(at);

	for (unsigned i = 0; i < shorts->count && !at->failed; i++)
		if (shorts->list[i].role == SHORT_FAULT &&
		    add_single_fault(at, i, axis < shorts->count, &schedule))
			axis = i;
	if (at->request->is_search && schedule.end && !at->failed)
		keep_searching(at);
	if (axis < shorts->count)
		add_fault_axis(at, axis, &schedule);
	if (at->request->is_search && !tree_path_find(at->file, "run.duration") &&
	    schedule.end >= run_length(at))
		imply_duration(at, "run.duration", schedule.end + schedule.usual.lasts);
}

/* ---- The limits of a shipped scenario -------------------------------------------------------- */

/* Returns whether a key can change the performance of a correct system. */
static bool affects_performance(const char *assignment)
{
	static const char *const others[] = {"name",       "shows",     "expect",
					     "plots",      "bugs",      "run.seeds",
					     "run.strict", "run.waive", NULL};

	for (const char *const *other = others; *other; other++)
		if (paths_overlap(assignment, *other) && strcspn(assignment, "=") >= strlen(*other))
			return false;
	return true;
}

static bool is_changed(const struct expansion *at)
{
	const struct experiment *result = at->result;
	bool changed = false;

	for (unsigned i = 0; i < result->set.count; i++) {
		const struct node *setting = result->set.settings[i];

		changed |= affects_performance(setting->text) &&
			   !tree_equal(setting->value, tree_path_find(at->file, setting->text));
	}
	for (unsigned i = 0; i < result->varied_count; i++)
		changed |= affects_performance(result->varied[i]);
	return changed;
}

static bool is_from_options(const struct node *node)
{
	bool found = node->line >= FIRST_ORIGIN_LINE ||
		     (node->value && is_from_options(node->value));

	for (const struct node *child = node->first; child; child = child->next)
		found |= is_from_options(child);
	return found;
}

/* Returns whether an item of the file's `expect` is still there, and no option has changed it. */
static bool is_untouched(const struct expansion *at, const struct node *item, const char *name,
			 unsigned number)
{
	const struct node *list = tree_find(at->current, "expect");
	char *by_name = text_printf("expect.%s", name),
	     *by_number = text_printf("expect.%u", number);
	bool untouched = false;

	for (const struct node *now = list ? list->first : NULL; now; now = now->next)
		untouched |= now->line == item->line && now->column == item->column &&
			     !is_from_options(now);
	for (unsigned i = 0; i < at->result->varied_count; i++) {
		const char *axis = at->result->varied[i];

		untouched &= !paths_overlap(axis, by_name) && !paths_overlap(axis, by_number) &&
			     !strstr(axis + strcspn(axis, "="), "expect");
	}
	free(by_number);
	free(by_name);
	return untouched;
}

static void skip_shipped_limits(struct expansion *at)
{
	const struct node *list = tree_find(at->file, "expect");
	const bool changed = is_changed(at);
	unsigned number = 1;

	for (const struct node *item = list ? list->first : NULL; item; item = item->next, number++)
		for (unsigned kind = EXPECT_FIGURE; kind <= EXPECT_BASELINE; kind++) {
			const char *name = expectation_forms[kind].name;

			if ((item->text ? strcmp(item->text, name) != 0 : !tree_key(item, name)) ||
			    !(at->request->skips_limits ||
			      (kind == EXPECT_BASELINE ? at->request->is_copied : changed)) ||
			    !is_untouched(at, item, name, number))
				continue;
			char *path = item->text ? text_printf("expect.%s.skip", name)
						: text_printf("expect.%u.%s.skip", number, name);

			put_setting(at, "set", path, path, "true");
			free(path);
		}
}

/* ---- The whole command line ------------------------------------------------------------------ */

/* A stream can be read only once, and that is left to the command. */
static struct node *preview(const char *path)
{
	struct complaints ignored = {0};
	struct node *root = path && !file_is_stream(path) ? scenario_read_tree(path, &ignored)
							  : NULL;

	if (root && root->kind == NODE_MAP)
		return root;
	tree_free(root);
	return tree_new(NODE_MAP, NULL, &(struct node){0});
}

static void expand_keys(struct expansion *at)
{
	const struct short_options *shorts = at->request->shorts;

	for (const struct short_option *option = shorts->list;
	     option < shorts->list + shorts->count && option->role == SHORT_KEY; option++) {
		if (short_options_find(shorts, option->name) != option)
			refuse_option(at, option->name, option->value,
				      "the option is given twice; accepted: once");
		else if (is_option(option, "nodes") && tree_path_find(at->current, "cluster.2"))
			refuse_option(at, option->name, option->value,
				      "the cluster has several groups, so write --set "
				      "cluster.GROUP.nodes=N; `ordeal show` prints them");
		else if (is_option(option, "latency") &&
			 (tree_path_find(at->current, "network.rtt") ||
			  short_options_find(shorts, "regions")))
			refuse_option(at, option->name, option->value,
				      "the scenario has regions, so set network.rtt instead");
		else if (is_option(option, "reads") || is_option(option, "regions"))
			expand_group(at, option, option->value);
		else
			expand_key(at, option);
	}
	imply_for_keys(at);
}

bool experiment_expand(struct experiment *experiment, const struct experiment_request *request)
{
	struct expansion at = {.result = experiment, .request = request};

	assert(request->varied_count <= SWEEP_PARAMETERS_MAX);
	*experiment = (struct experiment){0};
	if (request->argument && !(experiment->path = shipped_resolve_scenario(request->argument)))
		return false;
	setting_list_copy(&experiment->set, request->set);
	for (unsigned i = 0; i < request->varied_count; i++)
		experiment->varied[experiment->varied_count++] = copy_text(request->varied[i]);
	const bool is_shipped = request->argument &&
				strcmp(request->argument, experiment->path) != 0;

	if (!is_shipped && !request->has_axes && !short_options_any(request->shorts))
		return true;
	at.file = preview(experiment->path);
	refresh(&at);
	expand_keys(&at);
	expand_faults(&at);
	share_times(&at);
	if ((is_shipped && request->checks_limits) || request->skips_limits)
		skip_shipped_limits(&at);
	tree_free(at.current);
	tree_free(at.file);
	return !at.failed;
}

void experiment_free(struct experiment *experiment)
{
	setting_list_free(&experiment->set);
	while (experiment->varied_count)
		free(experiment->varied[--experiment->varied_count]);
	free(experiment->note.bytes);
	experiment->note = (struct text){0};
	free(experiment->path);
	experiment->path = NULL;
}

int experiment_add_settings(struct experiment_request request, struct setting_list *set)
{
	struct experiment experiment;

	request.set = set;
	const bool valid = experiment_expand(&experiment, &request);

	setting_list_free(set);
	setting_list_copy(set, &experiment.set);
	experiment_free(&experiment);
	return valid ? STATUS_GO_ON : STATUS_UNUSABLE;
}
