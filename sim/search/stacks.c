/*
 * Makes the frames of a protocol: one for each cluster that it can run in, and for each app.
 *
 * A cluster is described by a template, which is a partial scenario with placeholders. A protocol
 * lists its own in `fuzz_scenarios`. Otherwise its handlers show which groups it needs.
 */
#include <stdlib.h>
#include <string.h>

#include "protocols/registry.h"
#include "sim/base/status.h"
#include "sim/external/external.h"
#include "sim/plugin/plugin.h"
#include "sim/sampler/sampler.h"
#include "sim/scenario/base/base.h"
#include "sim/scenario/defaults.h"
#include "sim/scenario/reader.h"
#include "sim/scenario/spelling.h"
#include "sim/scenario/yaml/tree_edit.h"
#include "sim/search/frames.h"
#include "sim/world/guard/contract.h"
#include "sim/world/guard/guard.h"

/* clang-format off */
static const char *const alone[] = {"cluster: {protocol: $self, app: $app}", NULL};

static const char *const layered[] = {
	"cluster: [{group: log0, protocol: $log, app: none},"
	" {group: top0, protocol: $self, on: log0, app: $app}]",
	NULL};

static const char *const sharded[] = {
	"cluster: [{group: log0, protocol: $log, app: none},"
	" {group: top0, protocol: $self, on: log0, app: $app},"
	" {group: log1, protocol: $log, app: none},"
	" {group: top1, protocol: $self, on: log1, app: $app}]",
	"cluster: [{group: log0, protocol: $log, app: none},"
	" {group: top0, protocol: $self, on: log0, app: $app},"
	" {group: log1, protocol: $log, app: none},"
	" {group: top1, protocol: $self, on: log1, app: $app},"
	" {group: log2, protocol: $log, app: none},"
	" {group: top2, protocol: $self, on: log2, app: $app}]",
	NULL};

static const char *const asking[] = {
	"cluster: [{group: a, protocol: $store, app: $app},"
	" {group: asking, protocol: $self, asks: a, app: $app}]",
	"cluster: [{group: a, protocol: $store, app: $app}, {group: b, protocol: $store, app: $app},"
	" {group: asking, protocol: $self, asks: [a, b], app: $app}]",
	"cluster: [{group: log, protocol: $log, app: none},"
	" {group: a, protocol: $layer, on: log, app: $app},"
	" {group: b, protocol: $self, asks: a, app: $app},"
	" {group: asking, protocol: $self, asks: b, app: $app}]",
	NULL};
/* clang-format on */

static const char *const *templates_of(const struct protocol *protocol)
{
	if (protocol->fuzz_scenarios)
		return protocol->fuzz_scenarios;
	if (protocol->replied)
		return asking;
	return !protocol->applied ? alone : protocol->shards ? sharded : layered;
}

/* ---- Placeholders ---------------------------------------------------------------------------- */

/* One way to fill in a template. */
struct filling {
	const struct protocol *self;
	const struct app *app;
	unsigned variant;  /* Selects the first candidate. Later placeholders take the next ones. */
	unsigned variants; /* The largest number of candidates of a placeholder. */
	unsigned filled;   /* The number of protocols that have been filled in. */
	bool impossible;   /* A placeholder has no candidate. */
};

static bool is_candidate(const struct protocol *protocol, const char *placeholder,
			 const struct app *app)
{
	bool plain = !protocol->replied && !protocol->shards && !protocol->fuzz_scenarios &&
		     !protocol_observes(protocol, SAW_TXN_BEGUN) &&
		     defaults_app_fits(protocol, app);

	if (registry_brought(protocol))
		return false;
	if (strcmp(placeholder, "$log") == 0)
		return sampler_is_log(protocol) && protocol->members_max != 1;
	return plain && (strcmp(placeholder, "$layer") == 0) == (protocol->applied != NULL);
}

static const char *choose_protocol(struct filling *filling, const char *placeholder)
{
	const struct protocol *candidates[REGISTRY_MAX];
	unsigned count = 0;

	for (unsigned i = 0; protocols[i]; i++)
		if (is_candidate(protocols[i], placeholder, filling->app))
			candidates[count++] = protocols[i];
	if (count > filling->variants)
		filling->variants = count;
	filling->impossible |= count == 0;
	return count ? candidates[(filling->variant + filling->filled++) % count]->name : NULL;
}

static void fill(struct filling *filling, struct node *node)
{
	const char *text = node->kind == NODE_TEXT ? node->text : "", *name = NULL;

	if (strcmp(text, "$app") == 0) {
		name = filling->app->name;
	} else if (strcmp(text, "$self") == 0) {
		name = filling->self->name;
	} else if (strcmp(text, "$log") == 0 || strcmp(text, "$store") == 0 ||
		   strcmp(text, "$layer") == 0) {
		name = choose_protocol(filling, text);
	}
	if (name) {
		free(node->text);
		node->text = copy_text(name);
	}
	for (struct node *item = node->first; item; item = item->next)
		fill(filling, item->value ? item->value : item);
}

/* ---- From a template to a frame -------------------------------------------------------------- */

static void set_default(struct node *map, const char *path, const char *text)
{
	struct node key = {NODE_TEXT, .line = 1, .column = 1, .text = copy_text(path)};
	struct node *value = map->kind != NODE_MAP || tree_path_find(map, path)
				     ? NULL
				     : tree_path_make(map, &key, &(struct complaints){0});

	free(key.text);
	key.text = copy_text(text);
	if (value)
		tree_assign(value, &key);
	free(key.text);
}

/* Adds the version, the name and the sizes. The sampler replaces the sizes. */
static void complete(struct node *root, const char *name)
{
	struct node *cluster = tree_find(root, "cluster");
	bool list = cluster && cluster->kind == NODE_LIST;

	for (struct node *group = list ? cluster->first : cluster; group;
	     group = list ? group->next : NULL) {
		const struct node *named = tree_find(group, "protocol");
		const struct protocol *protocol = named && named->text ? protocol_named(named->text)
								       : NULL;
		unsigned nodes = list ? 3 : 5;
		char text[16];

		if (protocol && protocol->members_max && protocol->members_max < nodes)
			nodes = protocol->members_max;
		if (protocol && protocol->members_min > nodes)
			nodes = protocol->members_min;
		snprintf(text, sizeof(text), "%u", nodes);
		if (!tree_find(group, "on"))
			set_default(group, "nodes", text);
	}
	set_default(root, "scenario", "1");
	set_default(root, "name", name);
}

/* Returns NULL without an error if a placeholder has no candidate. */
static struct scenario *make_frame(const char *template, struct filling *filling,
				   struct complaints *complaints)
{
	struct node *fixed = tree_read(template, strlen(template), complaints);
	struct scenario *frame = NULL;

	if (fixed)
		fill(filling, fixed);
	if (fixed && !filling->impossible) {
		struct node *root = tree_copy(fixed, NULL);

		complete(root, "frame");
		frame = scenario_for_search(filling->self->name, root, complaints);
		tree_free(root);
	}
	if (frame) {
		frame->plots = 0;
		sampler_attach(frame, fixed, NULL, true);
		sampler_mark_declared(frame);
	}
	tree_free(fixed);
	return frame;
}

/* The frames so far. */
struct frame_list {
	struct scenario **frames;
	unsigned count;
};

/* Takes the frame. Protocols that share a template give equal frames, which are added once. */
static void append(struct frame_list *list, struct scenario *frame, const struct protocol *self)
{
	char name[SCENARIO_NAME_MAX + 1];
	unsigned namesakes = 0;
	bool repeated = list->count == FRAMES_MAX;
	int length = snprintf(name, sizeof(name), "%.28s-%.28s", self->name,
			      asked_group(frame)->app->name);

	for (unsigned i = 0; i < list->count; i++) {
		const struct scenario *other = list->frames[i];

		repeated |= other->hash == frame->hash;
		namesakes += strncmp(other->name, name, (size_t)length) == 0 &&
			     strchr("-", other->name[length]) != NULL;
	}
	if (repeated) {
		scenario_free(frame);
		return;
	}
	if (namesakes)
		snprintf(name + length, sizeof(name) - (size_t)length, "-%u", namesakes + 1);
	free(frame->name);
	frame->name = copy_text(name);
	list->frames[list->count++] = frame;
}

/* Returns false after printing the errors of the base, or of a template that the protocol declares.
 */
static bool add_template(struct frame_list *list, const struct protocol *self, const char *template)
{
	bool uses_app = strstr(template, "$app") != NULL;

	for (unsigned a = 0; apps[a] && (uses_app || a == 0); a++) {
		for (unsigned variant = 0, variants = 1;
		     variant < variants && (!uses_app || defaults_app_fits(self, apps[a]));
		     variant++) {
			struct filling filling = {.self = self, .app = apps[a], .variant = variant};
			struct complaints complaints = {0};
			struct scenario *frame = make_frame(template, &filling, &complaints);

			variants = filling.variants;
			if (frame)
				append(list, frame, self);
			if (complaints.count && base_selection_failed()) {
				complain_of("%s", complaints.list[0].text);
				return false;
			}
			if (complaints.count && self->fuzz_scenarios) {
				complain_of("protocol %s has an invalid entry in `fuzz_scenarios`:",
					    self->name);
				complaints.odd_count = 0;
				complaints_print(stderr, "fuzz_scenarios", template, &complaints);
				return false;
			}
		}
	}
	return true;
}

static bool is_selected(const struct protocol *protocol, const char *name)
{
	if (name)
		return protocol == spelling_find_protocol(name);
	return !external_user_code_loaded() || registry_brought(protocol) ||
	       plugin_attaches_to(protocol);
}

static int add_templates(const char *protocol, struct scenario *frames[FRAMES_MAX], unsigned count)
{
	struct frame_list list = {frames, count};

	for (unsigned i = 0; protocols[i]; i++)
		for (const char *const *template = templates_of(protocols[i]);
		     is_selected(protocols[i], protocol) && *template; template ++)
			if (!add_template(&list, protocols[i], *template)) {
				while (list.count > count)
					scenario_free(frames[--list.count]);
				return -1;
			}
	return (int)list.count;
}

int frames_add(const char *protocol, struct scenario *frames[FRAMES_MAX], unsigned count)
{
	guard_open();
	int total = add_templates(protocol, frames, count);

	guard_close();
	return total;
}
