/* `workload.script`: operations one by one, as {at: 1.2s, client: c1, asks: n2, to: write k3}. */
#include "sim/base/array.h"
#include "sim/scenario/maelstrom.h"
#include "sim/scenario/types.h"

#include <stdlib.h>
#include <string.h>

enum { SCRIPT_MAX = 50000, SCRIPT_VALUE_MAX = 999999999 };

static const char between[] = " + "; /* parts of a transaction */
static const char pause_word[] = "pause ";

/* ---- Reading --------------------------------------------------------------------------------- */

/* If `*text` starts with `prefix` and a valid number, skips both and returns 1 + the number.
 * Otherwise returns 0. */
static uint32_t scan_value(const char **text, const char *prefix)
{
	if (strncmp(*text, prefix, strlen(prefix)) != 0)
		return 0;
	const char *digits = *text + strlen(prefix);
	size_t length = strspn(digits, "0123456789");
	unsigned long number = strtoul(digits, NULL, 10);

	if (!length || number > SCRIPT_VALUE_MAX)
		return 0;
	*text = digits + length;
	return (uint32_t)number + 1;
}

/* Reads the text after the key: " = 3", " = 3 if 0" or nothing. */
static bool read_values(struct reading *reading, const struct node *node, const char *text,
			struct script_part *part)
{
	const struct catalog_workload *workload = scenario_workload(reading->scenario);
	const struct app_operation *operation =
		&asked_group(reading->scenario)->app->operations[part->operation];

	if (!*text)
		return true;
	if (!workload ||
	    !workload_writes_value(&workload->values, workload->transactions, operation)) {
		refuse(reading, node,
		       "to: a script cannot set the value of %s in this workload; accepted: \"%s "
		       "k%u\"",
		       operation->name, operation->name, part->key);
		return false;
	}
	const unsigned least = workload->transactions; /* Their reads of 0 mean no value. */

	part->value = scan_value(&text, " = ");
	part->expected = operation->compares ? scan_value(&text, " if ") : 0;
	if (part->value > least && !*text)
		return true;
	refuse(reading, node, "to: invalid value; accepted: \"%s k%u = N%s\", with N from %u to %d",
	       operation->name, part->key, operation->compares ? " if N" : "", least,
	       SCRIPT_VALUE_MAX);
	return false;
}

/* Reads a part such as "write k3" or "write k3 = 0". Returns false after an error. */
static bool read_part(struct reading *reading, const struct node *node, const char *text,
		      size_t size, struct script_step *step)
{
	const struct scenario *scenario = reading->scenario;
	const struct app *app = asked_group(scenario)->app;
	unsigned count = operation_count(app), which = 0, key;
	char part[64] = "", shown[QUOTE_MAX];
	struct text accepted = {0};
	int end = 0;

	if (size < sizeof(part))
		memcpy(part, text, size);
	int name = (int)strcspn(part, " ");

	while (which < count && (strlen(app->operations[which].name) != (size_t)name ||
				 strncmp(part, app->operations[which].name, (size_t)name) != 0))
		which++;
	if (which < count && sscanf(part + name, " k%u%n", &key, &end) == 1 &&
	    (!part[name + end] || strncmp(part + name + end, " =", 2) == 0) &&
	    key < scenario->workload.keys && step->count < PARTS_MAX) {
		step->part[step->count] = (struct script_part){.key = key, .operation = which};
		return read_values(reading, node, part + name + end, &step->part[step->count++]);
	}
	for (unsigned i = 0; i < count; i++)
		text_add(&accepted, "%s%s", i ? ", " : "", app->operations[i].name);
	refuse(reading, node,
	       "to: \"%s\" is not a valid operation; accepted: one of %s, followed by a key from "
	       "k0 to k%u; for a transaction, up to %d of these joined by \" + \"",
	       quote(text, shown), accepted.bytes, scenario->workload.keys - 1, PARTS_MAX);
	free(accepted.bytes);
	return false;
}

/* Reads the duration of an item such as "pause 12ms". It is kept in `commit_pause_us` until the
 * next part. Returns false after an error. */
static bool read_pause(struct reading *reading, const struct node *node, const char *text,
		       size_t size, struct script_step *step)
{
	const nanoseconds microsecond = 1000, hour = INT64_C(3600000000000);
	char word[32] = "";
	nanoseconds pause;

	if (size < sizeof(word))
		memcpy(word, text, size);
	if (!reading->scenario->traits.statements) {
		refuse(reading, node, "to: only a server's transactions can pause; remove the pause");
		return false;
	}
	if (read_duration(word, &pause) || pause < 0 || pause > hour || pause % microsecond ||
	    step->commit_pause_us) {
		refuse(reading, node,
		       "to: invalid pause; accepted: one item such as \"pause 12ms\" before or after "
		       "an operation, in whole microseconds and at most 1h");
		return false;
	}
	step->commit_pause_us = (uint32_t)(pause / microsecond);
	return true;
}

static bool read_item(struct reading *reading, const struct node *node, const char *text,
		      size_t size, struct script_step *step)
{
	const size_t word = strlen(pause_word);
	bool is_only = !step->count && !text[size];

	if (size >= word && strncmp(text, pause_word, word) == 0 && !is_only &&
	    scenario_workload(reading->scenario))
		return read_pause(reading, node, text + word, size - word, step);
	if (!read_part(reading, node, text, size, step))
		return false;
	step->part[step->count - 1].pause_us = step->commit_pause_us;
	step->commit_pause_us = 0;
	return true;
}

void script_read_parts(struct reading *reading, const struct node *node, const char *text,
		       struct script_step *step)
{
	const char *next;

	do {
		next = strstr(text, between);
		if (!read_item(reading, node, text, next ? (size_t)(next - text) : strlen(text),
			       step))
			return;
		text = next ? next + strlen(between) : NULL;
	} while (text);
	if (step->count > 1 && !scenario_parts(reading->scenario) &&
	    !reading->scenario->traits.statements)
		refuse(reading, node,
		       "to: this workload has no transactions; set workload.parts: %u",
		       step->count);
}

static void read_step(struct reading *reading, const struct node *item, struct script_step *step)
{
	const struct scenario *scenario = reading->scenario;
	unsigned first = first_node(scenario, scenario->workload.group);
	unsigned complaints = reading->complaints->count;
	struct script_said said = {0};

	read_section(reading, IN_STEP, item, item, &said);
	unsigned client = said.client - (unsigned)CLIENT_FIRST;

	*step = (struct script_step){
		.at = said.at, .client = (uint16_t)client, .server = (process_id)said.server};
	if (reading->complaints->count != complaints || !asked_group(scenario)->app)
		;
	else if (client >= scenario->workload.clients)
		refuse(reading, tree_find(item, "client"),
		       "client: no such client; accepted: c1 to c%u", scenario->workload.clients);
	else if (said.server - first >= asked_group(scenario)->nodes)
		refuse(reading, tree_find(item, "asks"),
		       "asks: clients cannot send requests to this node; accepted: n%u to n%u",
		       first + 1, first + asked_group(scenario)->nodes);
	else
		script_read_parts(reading, tree_find(item, "to"), said.to, step);
	free(said.to);
}

bool read_script(struct reading *reading, const struct key *key, const struct node *list,
		 void *base)
{
	struct workload_setup *workload = &((struct scenario *)base)->workload;

	if (!expect_few(reading, key->name, list, NODE_LIST, SCRIPT_MAX))
		return false;
	workload->script = array_new(list->count, sizeof(*workload->script));
	for (const struct node *item = list->first; item; item = item->next) {
		struct script_step *step = &workload->script[workload->script_count++];

		if (expect_section(reading, key->name, item, key->inner))
			read_step(reading, item, step);
		if (step > workload->script && step->at < step[-1].at)
			refuse(reading, item,
			       "this step is earlier than the previous one; accepted: steps in "
			       "time order");
	}
	return true;
}

/* ---- Writing --------------------------------------------------------------------------------- */

static void write_pause(const char *before, uint32_t pause_us, const char *after, struct text *out)
{
	if (!pause_us)
		return;
	text_add(out, "%s%s", before, pause_word);
	write_duration((nanoseconds)pause_us * 1000, out);
	text_add(out, "%s", after);
}

void script_write_parts(const struct scenario *scenario, const struct script_step *step,
			struct text *out)
{
	const struct app *app = asked_group(scenario)->app;

	for (unsigned i = 0; i < step->count; i++) {
		const struct script_part *part = &step->part[i];

		text_add(out, "%s", i ? between : "");
		write_pause("", part->pause_us, between, out);
		text_add(out, "%s k%u", app->operations[part->operation].name, part->key);
		if (part->value)
			text_add(out, " = %u", part->value - 1);
		if (part->expected)
			text_add(out, " if %u", part->expected - 1);
	}
	write_pause(between, step->commit_pause_us, "", out);
}

static void write_step(const struct scenario *scenario, const struct script_step *step,
		       struct text *out)
{
	char client[8], server[8];

	text_add(out, "{at: ");
	write_duration(step->at, out);
	text_add(out, ", client: %s, asks: %s, to: ",
		 endpoint_name((endpoint_t)(CLIENT_FIRST + step->client), client),
		 endpoint_name(step->server, server));
	script_write_parts(scenario, step, out);
	text_add(out, "}");
}

void emit_script(const struct writing *to, struct text *out)
{
	const struct workload_setup *workload = &to->scenario->workload;

	for (unsigned i = 0; i < workload->script_count; i++) {
		text_add(out, "%s- ", to->lead);
		write_step(to->scenario, &workload->script[i], out);
	}
}
