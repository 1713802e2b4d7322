/* Reads and writes `steps`: one line of text for each event, such as "deliver Prepare 1 from n1 to
 * n2". A line is taken apart from its end, because names may contain spaces. */
#include "sim/scenario/steps/steps.h"

#include <ctype.h>
#include <errno.h>
#include <inttypes.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/scenario/types.h"
#include "sim/scenario/yaml/tree_edit.h"

enum { STEPS_MAX = 10000, STEP_TEXT_MAX = 1024 };

static const struct {
	const char *verb, *example;
} forms[STEP_KINDS] = {
	[STEP_BOOT] = {"boot", "boot n1"},
	[STEP_CRASH] = {"crash", "crash n1"},
	[STEP_SYNC] = {"sync", "sync n1"},
	[STEP_LOCAL] = {"loopback", "loopback n1"},
	[STEP_FIRE] = {"fire", "fire TIMER [key N] at n1"},
	[STEP_DELIVER] = {"deliver", "deliver MESSAGE N from n1 to n2"},
	[STEP_INVOKE] = {"invoke", "invoke OPERATION k0 from c1 to n1"},
	[STEP_RETRY] = {"retry", "retry operation N at n1"},
};

/* ---- Reading --------------------------------------------------------------------------------- */

/* Cuts the last `separator` and the text after it from `line`. Returns that text, or NULL. */
static char *cut_last(char *line, const char *separator)
{
	char *last = NULL;

	for (char *at = line; (at = strstr(at, separator)); at++)
		last = at;
	if (!last)
		return NULL;
	*last = '\0';
	return last + strlen(separator);
}

static bool parse_number(const char *text, uint64_t most, uint64_t *number)
{
	char *end;

	if (!text || !isdigit((unsigned char)*text))
		return false;
	errno = 0;
	*number = strtoull(text, &end, 10);
	return !errno && !*end && *number <= most;
}

/* `letters` lists the accepted kinds: 'n' for a node and 'c' for a client. */
static bool parse_endpoint(const struct scenario *scenario, const char *text, const char *letters,
			   endpoint_t *endpoint)
{
	uint64_t number;

	if (!text || !*text || !strchr(letters, *text))
		return false;
	bool client = *text == 'c';

	if (!parse_number(text + 1, client ? scenario->workload.clients : scenario_nodes(scenario),
			  &number) ||
	    !number)
		return false;
	*endpoint = (endpoint_t)((client ? CLIENT_FIRST : 0) + number - 1);
	return true;
}

static bool parse_choices(char *text, struct scenario_step *step)
{
	uint64_t value;

	for (char *word; (word = strsep(&text, " "));) {
		if (step->choice_count == STEP_CHOICES_MAX ||
		    !parse_number(word, UINT32_MAX, &value))
			return false;
		step->choices[step->choice_count++] = (uint32_t)value;
	}
	return true;
}

static bool parse_timer(const struct scenario *scenario, const char *name, unsigned *type)
{
	const struct timer_type *timers = scenario->groups[0].protocol->timers;

	for (*type = 0; timers && timers[*type].name; ++*type)
		if (!strcmp(timers[*type].name, name))
			return true;
	return false;
}

static bool parse_fire(const struct scenario *scenario, char *text, struct scenario_step *step)
{
	if (!parse_endpoint(scenario, cut_last(text, " at "), "n", &step->to))
		return false;
	const char *key = cut_last(text, " key ");

	step->has_key = key != NULL;
	if (key && !parse_number(key, UINT64_MAX, &step->number))
		return false;
	if (parse_timer(scenario, text, &step->type))
		return true;
	return !key && parse_number(cut_last(text, " number "), UINT32_MAX, &step->number) &&
	       step->number-- && parse_timer(scenario, text, &step->type);
}

static bool parse_deliver(const struct scenario *scenario, char *text, struct scenario_step *step)
{
	if (!parse_endpoint(scenario, cut_last(text, " to "), "nc", &step->to) ||
	    !parse_endpoint(scenario, cut_last(text, " from "), "nc", &step->from) ||
	    !parse_number(cut_last(text, " "), UINT32_MAX, &step->number) || !step->number)
		return false;
	/* A protocol's own message may be called "request" too, so the link decides. */
	bool of_client = step->from >= CLIENT_FIRST || step->to >= CLIENT_FIRST;

	for (step->type = of_client ? MESSAGE_TYPES_MAX : 0; step->type < MESSAGE_SORTS;
	     step->type++) {
		const char *name = message_sort_name(scenario->groups[0].protocol, step->type);

		if (name && !strcmp(name, text))
			return true;
	}
	return false;
}

static bool parse_invoke(struct reading *reading, const struct node *item, char *text,
			 struct scenario_step *step)
{
	if (!parse_endpoint(reading->scenario, cut_last(text, " to "), "n", &step->to) ||
	    !parse_endpoint(reading->scenario, cut_last(text, " from "), "c", &step->from))
		return false;
	step->operation.client = (uint16_t)(step->from - CLIENT_FIRST);
	step->operation.server = (process_id)step->to;
	script_read_parts(reading, item, text, &step->operation);
	return true;
}

static bool parse_arguments(struct reading *reading, const struct node *item, char *text,
			    struct scenario_step *step)
{
	const struct scenario *scenario = reading->scenario;
	char *choices = cut_last(text, " choosing ");
	const char *crash = cut_last(text, " crashing before effect ");
	uint64_t point = 0;

	if (choices && !parse_choices(choices, step))
		return false;
	if (crash && (!parse_number(crash, UINT32_MAX, &point) || !point))
		return false;
	step->crash_point = (uint32_t)point;
	switch (step->kind) {
	case STEP_FIRE: return parse_fire(scenario, text, step);
	case STEP_DELIVER: return parse_deliver(scenario, text, step);
	case STEP_INVOKE: return parse_invoke(reading, item, text, step);
	case STEP_RETRY:
		return parse_endpoint(scenario, cut_last(text, " at "), "n", &step->to) &&
		       parse_number(cut_last(text, " "), UINT32_MAX, &step->number) &&
		       !strcmp(text, "operation");
	default: return parse_endpoint(scenario, text, "n", &step->to);
	}
}

static void read_step(struct reading *reading, const struct node *item, struct scenario_step *step)
{
	char text[STEP_TEXT_MAX] = "", shown[QUOTE_MAX];
	size_t verb = strcspn(item->text, " ");

	while (step->kind < STEP_KINDS && (strlen(forms[step->kind].verb) != verb ||
					   strncmp(forms[step->kind].verb, item->text, verb) != 0))
		step->kind++;
	if (step->kind == STEP_KINDS) {
		refuse(reading, item,
		       "steps: \"%s\" is not a step; accepted: one that starts with boot, crash, "
		       "sync, loopback, fire, deliver, invoke or retry",
		       quote(item->text, shown));
		return;
	}
	if (item->text[verb] && strlen(item->text) < sizeof(text))
		snprintf(text, sizeof(text), "%s", item->text + verb + 1);
	if (!parse_arguments(reading, item, text, step))
		refuse(reading, item,
		       "steps: \"%s\" is invalid; accepted: \"%s\" with names from this cluster, "
		       "then optionally \"crashing before effect N\", and \"choosing\" with up to "
		       "%d "
		       "numbers",
		       quote(item->text, shown), forms[step->kind].example, STEP_CHOICES_MAX);
}

/* Returns a feature of the scenario that steps cannot drive, or NULL. */
static const char *conflict_of(const struct scenario *scenario)
{
	if (scenario->group_count > 1)
		return "several groups";
	if (scenario->traits.out_of_process)
		return "external nodes";
	if (scenario->connections)
		return "network.mode: connections";
	if (scenario->fault_count || scenario->nemesis_count)
		return "faults or a nemesis";
	return scenario->workload.script_count ? "workload.script" : NULL;
}

bool read_steps(struct reading *reading, const struct key *key, const struct node *list, void *base)
{
	struct scenario *scenario = base;

	if (!expect_few(reading, key->name, list, NODE_LIST, STEPS_MAX))
		return false;
	if (reading->complaints->count || !list->count) /* The cluster may be incomplete. */
		return true;
	if (conflict_of(scenario)) {
		refuse(reading, list, "steps cannot be combined with %s; accepted: one of the two",
		       conflict_of(scenario));
		return true;
	}
	scenario->steps = array_new(list->count, sizeof(*scenario->steps));
	for (const struct node *item = list->first; item; item = item->next)
		if (expect_kind(reading, key->name, item, NODE_TEXT))
			read_step(reading, item, &scenario->steps[scenario->step_count++]);
	return true;
}

/* ---- Writing --------------------------------------------------------------------------------- */

static void write_step(const struct scenario *scenario, const struct scenario_step *step,
		       struct text *out)
{
	const struct protocol *protocol = scenario->groups[0].protocol;
	char name[8];

	text_add(out, "%s ", forms[step->kind].verb);
	if (step->kind == STEP_FIRE)
		text_add(out, "%s ", protocol->timers[step->type].name);
	if (step->kind == STEP_FIRE && step->has_key)
		text_add(out, "key %" PRIu64 " ", step->number);
	else if (step->kind == STEP_FIRE && step->number)
		text_add(out, "number %" PRIu64 " ", step->number + 1);
	if (step->kind == STEP_DELIVER)
		text_add(out, "%s %" PRIu64, message_sort_name(protocol, step->type), step->number);
	if (step->kind == STEP_INVOKE)
		script_write_parts(scenario, &step->operation, out);
	if (step->kind == STEP_RETRY)
		text_add(out, "operation %" PRIu64 " ", step->number);
	if (step->kind == STEP_FIRE || step->kind == STEP_RETRY)
		text_add(out, "at ");
	if (step->kind == STEP_DELIVER || step->kind == STEP_INVOKE)
		text_add(out, " from %s to ", endpoint_name(step->from, name));
	text_add(out, "%s", endpoint_name(step->to, name));
	if (step->crash_point)
		text_add(out, " crashing before effect %" PRIu32, step->crash_point);
	for (unsigned i = 0; i < step->choice_count; i++)
		text_add(out, "%s %" PRIu32, i ? "" : " choosing", step->choices[i]);
}

void emit_steps(const struct writing *to, struct text *out)
{
	struct text line = {0};

	for (unsigned i = 0; i < to->scenario->step_count; i++) {
		line.size = 0;
		write_step(to->scenario, &to->scenario->steps[i], &line);
		text_add(out, "%s- ", to->lead);
		if (strpbrk(line.bytes, ":#\"\\"))
			tree_write_text(line.bytes, out);
		else
			text_add(out, "%s", line.bytes);
	}
	free(line.bytes);
}

json_t *schema_of_steps(const struct key *key)
{
	(void)key;
	return json_pack("{s:s, s:{s:s, s:s}}", "type", "array", "items", "type", "string",
			 "pattern", "^(boot|crash|sync|loopback|fire|deliver|invoke|retry) ");
}
