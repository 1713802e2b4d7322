/*
 * `faults:`, the schedule: {at: 10s, crash: leader, for: 5s}. Kinds and amounts come from the table
 * of faults (sim/faults), so that a new kind needs no word here.
 */
#include "sim/base/array.h"
#include "sim/base/compare.h"
#include "sim/base/memory.h"
#include "sim/scenario/exec.h"
#include "sim/scenario/nodes/message_costs.h"
#include "sim/scenario/server/commands.h"
#include "sim/scenario/types.h"
#include "sim/scenario/workload/default_load.h"
#include "sim/server_config/file_pattern.h"
#include "sim/world/guard/contract.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

static bool is_amount(const struct fault_kind *kind, const char *name)
{
	return kind && kind->amount != AMOUNT_NONE && !strcmp(kind->amount_key, name);
}

static bool is_file_key(const struct fault_kind *kind, const char *name)
{
	for (unsigned i = 0; kind && i < kind->file_keys; i++)
		if (!strcmp(file_keys[i].name, name))
			return true;
	return false;
}

static const char type_key[] = "type";

/* The entry's one key that says what breaks; NULL: complained. */
static const struct node *find_kind(struct reading *reading, const struct node *map)
{
	const struct node *found = NULL;

	for (const struct node *entry = map->first; entry; entry = entry->next) {
		if (!fault_kind_named(entry->text))
			continue;
		if (found) {
			refuse(reading, entry,
			       "\"%s\" and \"%s\" are in the same entry; accepted: one fault per "
			       "entry",
			       entry->text, found->text);
			return NULL;
		}
		found = entry;
	}
	return found;
}

/* Keys that no fault has, or not this kind of fault. Returns whether all was well. */
static bool known_keys(struct reading *reading, const struct node *map,
		       const struct fault_kind *kind)
{
	static const char *const end_words[] = {"restart", "recover", "resume", "heal", NULL};
	const char *more[FAULT_KINDS + 2];
	size_t count = 0;
	unsigned before = reading->complaints->count;

	if (kind)
		more[count++] = kind->name;
	for (unsigned i = 0; !kind && i < FAULT_KINDS; i++)
		more[count++] = fault_kinds[i].name;
	if (kind && kind->amount != AMOUNT_NONE)
		more[count++] = kind->amount_key;
	if (fault_name_key(kind))
		more[count++] = fault_name_key(kind);
	for (unsigned i = 0; kind && i < kind->file_keys; i++)
		more[count++] = file_keys[i].name;
	for (const struct node *entry = map->first; entry; entry = entry->next) {
		const struct key *key = key_named(IN_FAULT, entry->text);

		if (key && key->type == TYPE_NOT_YET)
			refuse(reading, entry, "\"%s\" is not implemented; accepted: %s", key->name,
			       key->help);
		else if (key || fault_kind_named(entry->text) || is_amount(kind, entry->text) ||
			 is_file_key(kind, entry->text) ||
			 (fault_name_key(kind) && !strcmp(entry->text, fault_name_key(kind))))
			continue;
		else if (text_is_among(entry->text, end_words))
			refuse(reading, entry,
			       "unknown key \"%s\" in faults; to end a fault, give it a duration, "
			       "such as for: 1s",
			       entry->text);
		else if (kind && names_target(entry->text))
			refuse(reading, entry,
			       "\"%s\" was read as a key, because a comma ends the target; "
			       "accepted: %s",
			       entry->text,
			       kind->shape == FAULT_ON_LINKS ? "links such as n1+n2 -> rest"
							     : "targets such as n1+n2");
		else
			refuse_key(reading, entry, IN_FAULT, more, count);
	}
	return reading->complaints->count == before;
}

static bool read_parts(struct reading *reading, const struct node *node,
		       const struct fault_kind *kind, struct fault *fault)
{
	if (node->kind == NODE_TEXT && strstr(node->text, "->")) {
		refuse(reading, node,
		       "%s: these are links; accepted: parts such as n1+n2 | rest, or the fault "
		       "cut",
		       kind->name);
		return false;
	}
	if (node->kind != NODE_TEXT &&
	    !expect_like(reading, kind->name, node, NODE_LIST, "parts, such as n1+n2 | rest"))
		return false;
	const unsigned count = node->kind == NODE_TEXT ? count_parts(node->text) : node->count;

	if (count < kind->parts_min || count > FAULT_PARTS_MAX) {
		refuse(reading, node,
		       "the fault has %u part%s; accepted: %u to %d, such as n1+n2 | %srest", count,
		       count == 1 ? "" : "s", kind->parts_min, FAULT_PARTS_MAX,
		       kind->parts_min > 3   ? "n3 | n4 | "
		       : kind->parts_min > 2 ? "n3 | "
					     : "");
		return false;
	}
	if (node->kind == NODE_TEXT)
		return read_part_expression(reading, node, fault);
	for (const struct node *part = node->first; part; part = part->next)
		if (!read_target(reading, part, &fault->part[fault->part_count++]))
			return false;
	return true;
}

static bool read_whom(struct reading *reading, const struct node *node,
		      const struct fault_kind *kind, struct fault *fault)
{
	bool read;

	if (kind->amount != AMOUNT_NONE && node->text && isdigit((unsigned char)node->text[0])) {
		refuse(reading, node,
		       "%s: this is no target; accepted: one such as leader, with the amount in "
		       "the key \"%s\"",
		       kind->name, kind->amount_key);
		return false;
	}
	switch (kind->shape) {
	case FAULT_ON_PROCESSES:
		fault->part_count = 1;
		read = read_target(reading, node, &fault->part[0]);
		break;
	case FAULT_ON_PARTS: read = read_parts(reading, node, kind, fault); break;
	default: read = read_link_expression(reading, node, fault); break;
	}
	return read && sound_parts(reading, node, fault, kind->shape);
}

static void read_amount(struct reading *reading, const struct node *map,
			const struct fault_kind *kind, struct fault *fault)
{
	struct key key = key_of_amount(kind);
	const struct node *node = kind->amount == AMOUNT_NONE ? NULL : tree_find(map, key.name);

	fault->amount = kind->amount_fallback;
	if (node)
		read_key(reading, &key, node, fault);
}

/* ---- Which files ----------------------------------------------------------------------------- */

static bool read_pattern(struct reading *reading, const struct node *node, struct fault *fault)
{
	char *pattern = NULL;
	bool read = read_key(reading, &file_keys[FILE_PATTERN], node, &pattern);

	if (read && !file_pattern_can_match(pattern)) {
		refuse(reading, node, FILE_PATTERN_ERROR, file_keys[FILE_PATTERN].name, pattern);
		read = false;
	}
	if (read)
		snprintf(fault->files.pattern, sizeof(fault->files.pattern), "%s", pattern);
	free(pattern);
	return read;
}

static void read_files(struct reading *reading, const struct node *map,
		       const struct fault_kind *kind, struct fault *fault)
{
	const struct file_selection *files = &fault->files;

	for (unsigned i = 0; i < kind->file_keys; i++) {
		const char *name = file_keys[i].name;
		const struct node *node = tree_find(map, name);

		if (node && !reading->scenario->traits.visible_files)
			refuse(reading, tree_key(map, name),
			       "%s: only an unmodified server has files; remove this key", name);
		else if (node && (i == FILE_PATTERN ? read_pattern(reading, node, fault)
						    : read_key(reading, &file_keys[i], node, fault)))
			fault->files.given |= 1U << i;
	}
	if (files->given >> FILE_OFFSET & files->given >> FILE_POSITION & 1)
		refuse(reading, tree_key(map, "offset"),
		       "\"offset\" and \"position\" both select the byte; accepted: one of them");
	if (files->given >> FILE_BIT & 1 && files->damage != DAMAGE_FLIP)
		refuse(reading, tree_key(map, "bit"), "\"bit\" requires damage: flip");
	if (fault->kind == FAULT_ROT && fault->amount && reading->scenario->traits.visible_files)
		warn_of(reading, tree_key(map, "record"),
			"record does not apply: a server has files; use the keys file and position");
}

static void write_files(const struct fault *fault, struct text *out)
{
	const char *pattern = fault->files.pattern;

	for (unsigned i = 0; i < FILE_KEYS; i++) {
		if (!(fault->files.given >> i & 1))
			continue;
		text_add(out, ", %s: ", file_keys[i].name);
		value_write(&file_keys[i], i == FILE_PATTERN ? (const void *)&pattern : fault, out);
	}
}

/* ---- Which messages -------------------------------------------------------------------------- */

unsigned cluster_message_names(const struct scenario *scenario,
			       const char *names[MESSAGE_NAMES_MAX])
{
	const struct protocol *asked = asked_group(scenario)->protocol;
	unsigned count = message_names_add(asked, names, 0), stand = 0;

	for (unsigned group = 0; group < scenario->group_count; group++) {
		count = message_names_add(scenario->groups[group].protocol, names, count);
		stand += scenario->groups[group].on != 0;
	}
	for (unsigned kind = MESSAGE_REQUEST; kind <= MESSAGE_PROPOSAL; kind++)
		if (kind != MESSAGE_PROPOSAL || stand)
			names[count++] = message_sort_name(asked, MESSAGE_TYPES_MAX + kind);
	return count;
}

static void refuse_type(struct reading *reading, const struct node *at, const struct node *said,
			const char **names, unsigned count)
{
	struct text accepted = {0};
	char shown[QUOTE_MAX], mean[MEAN_MAX];

	for (unsigned i = 0; i < count; i++)
		text_add(&accepted, "%s%s", i ? ", " : "", names[i]);
	if (said)
		refuse(reading, said,
		       "type: \"%s\" is not a message type in this cluster; accepted: %s%s",
		       quote(said->text, shown), accepted.bytes,
		       meant(said->text, names, count, mean));
	else
		refuse(reading, at, "\"%s\" requires the key \"type\"; accepted: %s", at->text,
		       accepted.bytes);
	free(accepted.bytes);
}

static void read_type(struct reading *reading, const struct node *map, const struct node *at,
		      struct fault *fault)
{
	const struct scenario *scenario = reading->scenario;
	const struct node *said = tree_find(map, type_key);
	const char *names[MESSAGE_NAMES_MAX];

	for (unsigned group = 0; group < scenario->group_count; group++)
		if (!scenario->groups[group].protocol)
			return;
	if (said && !expect_kind(reading, type_key, said, NODE_TEXT))
		return;
	exec_assume_name(scenario, said ? said->text : NULL);
	unsigned count = cluster_message_names(scenario, names), i = 0;

	while (said && i < count && strcmp(names[i], said->text) != 0)
		i++;
	if (!said || i == count) {
		refuse_type(reading, at, said, names, count);
		return;
	}
	fault->type = names[i];
	unsigned sort = message_sort_named(asked_group(scenario)->protocol, fault->type);
	bool request = sort == MESSAGE_TYPES_MAX + MESSAGE_REQUEST;

	if (sort == MESSAGE_SORTS)
		sort = 0; /* the members of another group send it */
	bool to_process = request || sort < MESSAGE_TYPES_MAX ||
			  sort == MESSAGE_TYPES_MAX + MESSAGE_PROPOSAL;

	if (!fault_meets(fault, sort))
		refuse(reading, at->value,
		       "these links carry no \"%s\" messages; accepted: links from %s to %s",
		       fault->type, request ? "clients" : "nodes",
		       to_process ? "nodes" : "clients");
}

static void read_point(struct reading *reading, const struct node *map, const struct node *at,
		       struct fault *fault)
{
	const struct scenario *scenario = reading->scenario;
	const struct node *given = tree_find(map, "point");
	const char *names[GROUPS_MAX * BUGGIFY_POINTS_MAX];
	unsigned count = 0;

	exec_assume_name(scenario, given ? given->text : NULL);
	for (unsigned group = 0; group < scenario->group_count; group++) {
		if (!scenario->groups[group].protocol)
			return;
		count = buggify_names_add(scenario->groups[group].protocol, names, count);
	}
	if (!count) {
		refuse(reading, at, "no protocol of this cluster has buggify points");
	} else if (!given) {
		refuse(reading, at,
		       "\"buggify\" requires the key \"point\"; accepted: a name from `ordeal list "
		       "buggify`, such as %s",
		       names[0]);
	} else if (expect_kind(reading, "point", given, NODE_TEXT)) {
		for (unsigned i = 0; i < count; i++)
			if (!strcmp(names[i], given->text))
				fault->type = names[i];
		if (!fault->type)
			refuse_name(reading, "buggify point", given, names, count);
	}
}

/* ---- When ------------------------------------------------------------------------------------ */

static nanoseconds minimum_of(const struct distribution *distribution)
{
	switch (distribution->kind) {
	case CONSTANT:
	case UNIFORM: return distribution->a;
	case BIMODAL: return distribution->a < distribution->b ? distribution->a : distribution->b;
	case EMPIRICAL: return distribution_quantiles(distribution)->point[0].at;
	default: return 0;
	}
}

static void read_lasts(struct reading *reading, const struct node *node, struct fault *fault)
{
	if (!read_key(reading, key_named(IN_FAULT, "for"), node, fault))
		return;
	if (distribution_is_zero(&fault->lasts_distribution))
		refuse(reading, node,
		       "for: \"%s\" is out of range; accepted: a duration from 1ns to 1000h, or a "
		       "distribution",
		       node->text);
	fault->lasts = minimum_of(&fault->lasts_distribution);
	fault->lasts += fault->lasts == 0;
}

static void read_times(struct reading *reading, const struct node *map,
		       const struct fault_kind *kind, bool has_cue, struct fault *fault)
{
	const struct scenario *scenario = reading->scenario;
	nanoseconds heal = scenario->heal ? scenario->heal : scenario->duration;
	const struct node *at = tree_find(map, "at"), *lasts = tree_find(map, "for");
	struct text accepted = {0};

	if (at && read_key(reading, key_named(IN_FAULT, "at"), at, fault))
		fault->at = minimum_of(&fault->at_distribution);
	if (!at && !has_cue && !tree_find(map, "every")) {
		refuse(reading, map,
		       "this fault is missing the required key \"at\"; accepted: a time such as "
		       "at: 10s");
	} else if (at && heal && fault->at > heal) {
		write_duration(heal, &accepted);
		refuse(reading, at,
		       "at: \"%s\" is after %s at %s, so the fault would never start; accepted: an "
		       "earlier time",
		       at->text, heal != scenario->duration ? "the heal" : "the end of the run",
		       accepted.bytes);
		free(accepted.bytes);
	}
	if (lasts && !kind->lasts)
		refuse(reading, tree_key(map, "for"),
		       "\"%s\" is instantaneous; remove the key \"for\"", kind->name);
	else if (lasts)
		read_lasts(reading, lasts, fault);
}

static void read_repetition(struct reading *reading, const struct node *map,
			    const struct fault_kind *kind, struct fault *fault)
{
	const struct node *every = tree_find(map, "every"), *until = tree_find(map, "until");

	if (until && !every)
		refuse(reading, tree_key(map, "until"),
		       "\"until\" requires the key \"every\"; to end a fault, give it a duration, "
		       "such as for: 1s");
	else if (until)
		read_key(reading, key_named(IN_FAULT, "until"), until, fault);
	if (!every || !read_key(reading, key_named(IN_FAULT, "every"), every, fault))
		return;
	if (fault->cue.trigger.kind || fault->at_distribution.kind != CONSTANT)
		refuse(reading, tree_key(map, "every"),
		       "\"every\" needs a fixed start; for events or random times, use a nemesis");
	if (!tree_find(map, "at"))
		fault->at = fault->at_distribution.a = fault->every;
	if (kind->lasts && fault->lasts >= fault->every)
		refuse(reading, tree_key(map, "every"),
		       "each repetition would last into the next one; accepted: a shorter fault, "
		       "and `until` for the end of the series, as in: from 2s for 1s until 9s");
	if (kind->lasts && !tree_find(map, "for"))
		fault->lasts = fault->lasts_distribution.a = fault->every / 2;
}

static bool names_nodes(const struct target *target)
{
	for (unsigned i = 0; i < target->count; i++) {
		const struct target_item *item = &target->item[i];

		if (item->kind == TARGET_ALL ? item->endpoint || target->count > 1
					     : item->kind != TARGET_ENDPOINT || is_client(item))
			return false;
	}
	return true;
}

/* The keys of struct cue. The first two are the trigger. */
static const char *const cue_keys[] = {"after", "before", "nth", "where", "wait"};
enum { CUE_TRIGGER_KEYS = 2, CUE_KEYS = sizeof(cue_keys) / sizeof(*cue_keys) };

/* Returns whether the fault has a trigger, even an invalid one. */
static bool read_cue(struct reading *reading, const struct node *map, struct fault *fault)
{
	unsigned complaints = reading->complaints->count;

	for (unsigned i = 0; i < CUE_KEYS && reading->complaints->count == complaints; i++) {
		const struct node *value = tree_find(map, cue_keys[i]);

		if (value && i >= CUE_TRIGGER_KEYS && !fault->cue.trigger.kind)
			refuse(reading, tree_key(map, cue_keys[i]),
			       "\"%s\" requires the key \"after\" or \"before\"", cue_keys[i]);
		else if (value)
			read_key(reading, key_named(IN_FAULT, cue_keys[i]), value, fault);
	}
	if (fault->cue.trigger.kind && !fault->cue.nth)
		fault->cue.nth = 1;
	if (!names_nodes(&fault->cue.where))
		refuse(reading, tree_find(map, "where"),
		       "where: roles and clients are not allowed; accepted: all, or node names");
	return fault->cue.trigger.kind || reading->complaints->count != complaints;
}

static void complete_stall(struct reading *reading, const struct node *map, struct fault *fault)
{
	if (!reading->scenario->traits.threads)
		refuse(reading, tree_key(map, "stall"),
		       "stall: only servers and programs for Maelstrom have threads; accepted: pause");
	else if (fault->cue.wait)
		refuse(reading, tree_key(map, "wait"),
		       "a thread stalls exactly at its point; remove the key \"wait\"");
	else if (!fault->cue.trigger.kind)
		fault->cue = (struct cue){.trigger.kind = TRIGGER_SITE, .nth = 1};
	else if (!trigger_is_server_point(&fault->cue.trigger))
		refuse(reading, tree_find(map, "after"),
		       "after: this event has no thread to stall; accepted: site, call or logged");
}

static void read_label(struct reading *reading, const struct node *node, struct fault *fault)
{
	char *label = NULL;

	if (node && read_key(reading, key_named(IN_FAULT, "label"), node, &label))
		snprintf(fault->label, sizeof(fault->label), "%s", label);
	free(label);
}

static void read_fault(struct reading *reading, const struct node *map, struct fault *fault)
{
	unsigned before = reading->complaints->count;

	if (!expect_like(reading, "faults", map, NODE_MAP,
			 "a mapping, such as {at: 10s, crash: n1, for: 5s}"))
		return;
	const struct node *what = find_kind(reading, map);
	if (!what && reading->complaints->count != before)
		return;
	const struct fault_kind *kind = what ? fault_kind_named(what->text) : NULL;
	if (!known_keys(reading, map, kind))
		return;
	if (!kind) {
		struct text accepted = {0};
		for (unsigned i = 0; i < FAULT_KINDS; i++)
			text_add(&accepted, "%s%s", i ? ", " : "", fault_kinds[i].name);
		refuse(reading, map, "this entry has no fault kind; accepted: %s", accepted.bytes);
		free(accepted.bytes);
		return;
	}
	fault->kind = (enum fault_number)(kind - fault_kinds);
	read_times(reading, map, kind, read_cue(reading, map, fault), fault);
	read_repetition(reading, map, kind, fault);
	bool whom = read_whom(reading, what->value, kind, fault);

	read_amount(reading, map, kind, fault);
	read_files(reading, map, kind, fault);
	read_label(reading, tree_find(map, "label"), fault);
	if (whom && (kind->typed || (kind->optional_type && tree_find(map, type_key))))
		read_type(reading, map, what, fault);
	if (fault->kind == FAULT_BUGGIFY)
		read_point(reading, map, what, fault);
	if (fault->kind == FAULT_STALL)
		complete_stall(reading, map, fault);
	if (fault->kind == FAULT_RUN)
		commands_read_fault(reading, map, what, fault);
	const bool needs_peers = fault->kind == FAULT_CORRUPT_UNDETECTED ||
				 fault_has(fault->kind, FAULT_ON_CONNECTION);

	if (needs_peers && whom && !fault_meets(fault, 0))
		refuse(reading, what->value,
		       "%s does not apply to client links; accepted: links between nodes", kind->name);
	if (kind->datagrams && !regression_drops_reordering(reading, what) &&
	    reading->scenario->connections)
		refuse(reading, what, "the %s fault requires network.mode: datagram", kind->name);
}

bool read_faults(struct reading *reading, const struct key *key, const struct node *list,
		 void *base)
{
	struct scenario *scenario = base;

	if (!expect_few(reading, key->name, list, NODE_LIST, FAULTS_MAX))
		return false;
	scenario->faults = array_new(list->count, sizeof(*scenario->faults));
	for (const struct node *item = list->first; item; item = item->next) {
		struct fault *fault = &scenario->faults[scenario->fault_count++];

		read_fault(reading, item, fault);
		if (fault_kinds[fault->kind].datagrams && scenario->regression.lost_reordering)
			scenario->faults[--scenario->fault_count] = (struct fault){0};
	}
	return true;
}

/* Returns the number of times that a fault follows its first occurrence. */
static int64_t count_repetitions(const struct fault *fault, nanoseconds heal)
{
	const nanoseconds limit = lesser(fault->until ? fault->until : heal, heal - fault->lasts);

	return fault->every ? greater(limit - fault->at - 1, 0) / fault->every : 0;
}

void faults_repeat(struct reading *reading, const struct node *list)
{
	struct scenario *scenario = reading->scenario;
	const nanoseconds heal = scenario->heal ? scenario->heal : scenario->duration;
	const unsigned listed = scenario->fault_count;
	int64_t total = listed;

	for (unsigned i = 0; i < listed; i++) {
		const struct fault *fault = &scenario->faults[i];

		total += count_repetitions(fault, heal);
		if (fault->every &&
		    (fault->at >= heal || (fault->until && fault->at >= fault->until)))
			refuse(reading, list, "the repeated %s would never start; accepted: an "
			       "earlier `at`, or a shorter `every`", fault_name(fault->kind));
	}
	if (total > FAULTS_MAX)
		refuse(reading, list,
		       "the repetitions make %" PRId64
		       " faults; accepted: at most %d, or a nemesis",
		       total, FAULTS_MAX);
	if (total > FAULTS_MAX || total == listed)
		return;
	scenario->faults = memory_checked(
		reallocarray(scenario->faults, (size_t)total, sizeof(*scenario->faults)));
	for (unsigned i = 0; i < listed; i++)
		for (int64_t n = 1; n <= count_repetitions(&scenario->faults[i], heal); n++) {
			struct fault *next = &scenario->faults[scenario->fault_count++];

			*next = scenario->faults[i];
			next->at = next->at_distribution.a = next->at + n * next->every;
			next->is_repetition = true;
		}
	default_load_confirm_duration(scenario);
}

/* ---- Writing --------------------------------------------------------------------------------- */

static void write_whom(const struct scenario *scenario, const struct fault *fault,
		       enum fault_shape shape, struct text *out)
{
	if (shape == FAULT_ON_LINKS) {
		write_sides(scenario, fault, out);
		return;
	}
	if (shape == FAULT_ON_PROCESSES) {
		write_target(scenario, &fault->part[0], out);
		return;
	}
	text_add(out, "[");
	for (unsigned i = 0; i < fault->part_count; i++) {
		text_add(out, i ? ", " : "");
		write_target(scenario, &fault->part[i], out);
	}
	text_add(out, "]");
}

static void write_timing(nanoseconds fixed, const struct distribution *sampled, struct text *out)
{
	if (sampled->kind == CONSTANT) {
		write_duration(fixed, out);
		return;
	}
	text_add(out, "\""); /* Other YAML readers would split it at its commas. */
	write_distribution(sampled, false, out);
	text_add(out, "\"");
}

static void write_fault(const struct scenario *scenario, const struct fault *fault,
			struct text *out)
{
	const struct fault_kind *kind = &fault_kinds[fault->kind];
	struct key amount = key_of_amount(kind);

	text_add(out, "{");
	if (!fault->cue.nth || fault->at || fault->at_distribution.kind != CONSTANT) {
		text_add(out, "at: ");
		write_timing(fault->at, &fault->at_distribution, out);
		text_add(out, ", ");
	}
	for (unsigned i = 0; i < CUE_KEYS && fault->cue.nth; i++)
		if (emit_key(scenario, key_named(IN_FAULT, cue_keys[i]), fault, "", out))
			text_add(out, ", ");
	text_add(out, "%s: ", kind->name);
	write_whom(scenario, fault, kind->shape, out);
	if (fault_name_key(kind) && fault->type)
		text_add(out, ", %s: %s", fault_name_key(kind), fault->type);
	if (fault->command) {
		text_add(out, ", command: ");
		commands_write(fault->command, out);
	}
	if (kind->amount != AMOUNT_NONE &&
	    (kind->states_amount || fault->amount != kind->amount_fallback)) {
		text_add(out, ", %s: ", amount.name);
		value_write(&amount, fault, out);
	}
	write_files(fault, out);
	if (fault->lasts) {
		text_add(out, ", for: ");
		write_timing(fault->lasts, &fault->lasts_distribution, out);
	}
	if (fault->label[0]) {
		const char *label = fault->label;

		text_add(out, ", label: ");
		value_write(key_named(IN_FAULT, "label"), &label, out);
	}
	text_add(out, "}");
}

void emit_faults(const struct writing *to, struct text *out)
{
	for (unsigned i = 0; i < to->scenario->fault_count; i++) {
		text_add(out, "%s- ", to->lead);
		write_fault(to->scenario, &to->scenario->faults[i], out);
	}
}
