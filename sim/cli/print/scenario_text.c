/* See scenario_text.h. Values are written in the syntax of a scenario file. */
#include "sim/cli/print/scenario_text.h"

#include <stdlib.h>
#include <string.h>

#include "sim/scenario/fit/timeouts.h"
#include "sim/scenario/types.h"
#include "sim/search/setup_parts.h"

enum { DESCRIBED_FAULTS_MAX = 12 };

static void add_duration(struct text *out, const char *prefix, nanoseconds duration)
{
	text_add(out, "%s", prefix);
	write_duration(duration, out);
}

static void add_distribution(struct text *out, const char *prefix, const struct distribution *value)
{
	text_add(out, "%s", prefix);
	write_distribution(value, false, out);
}

/* Adds ", KEY: VALUE" for each named key that does not have its default. `names` ends with NULL. */
static void add_changed_keys(struct text *out, const struct scenario *scenario,
			     enum section section, const void *base, const char *const *names)
{
	for (; *names; names++)
		emit_key(scenario, key_named(section, *names), base, ", ", out);
}

char *scenario_text_cluster(const struct scenario *scenario)
{
	static const char *const details[] = {"voters", "quorums", NULL};
	struct text out = {0};

	for (unsigned i = 0; i < scenario->group_count; i++) {
		const struct cluster_group *group = &scenario->groups[i];

		if (scenario->group_count > 1)
			text_add(&out, "%s%s: ", i ? "; " : "", group->name);
		text_add(&out, "%s, %u node%s", group->protocol->name, group->nodes,
			 plural(group->nodes));
		if (group == asked_group(scenario))
			text_add(&out, ", app %s", group->app->name);
		add_changed_keys(&out, scenario, IN_CLUSTER, group, details);
	}
	emit_key(scenario, key_named(IN_DISK, "sync"), scenario, "; disk.", &out);
	for (const struct key *key = NULL; (key = key_next(IN_CLOCKS, key));)
		emit_key(scenario, key, scenario, "; clocks.", &out);
	return out.bytes;
}

char *scenario_text_scaled(const struct scenario *scenario)
{
	struct text out = {0};

	for (unsigned i = 0; i < scenario->group_count; i++) {
		if (!scenario->groups[i].has_scaled_timeouts)
			continue;
		if (scenario->group_count > 1)
			text_add(&out, "%s%s: ", out.size ? "; " : "", scenario->groups[i].name);
		timeouts_describe(&scenario->groups[i], &out);
	}
	if (scenario->has_fitted_deadline)
		add_duration(&out, out.size ? "; deadline " : "deadline ",
			     scenario->workload.timeout);
	return out.bytes;
}

/* Adds the operations of the mix, with their percentages unless those are equal. */
static void add_operations(struct text *out, const struct scenario *scenario)
{
	const struct app *app = asked_group(scenario)->app;
	const uint32_t *weight = scenario->workload.weight;
	uint32_t total = 0, least = UINT32_MAX, most = 0;

	for (unsigned i = 0; i < operation_count(app); i++) {
		total += weight[i];
		least = weight[i] && weight[i] < least ? weight[i] : least;
		most = weight[i] > most ? weight[i] : most;
	}
	/* Equal percentages can differ by the remainder of their division. */
	const bool equal = most - least <= most / 100;

	for (unsigned i = 0, listed = 0; i < operation_count(app); i++) {
		if (!weight[i])
			continue;
		text_add(out, "%s%s", listed++ ? ", " : "", app->operations[i].name);
		if (!equal)
			text_add(out, " %.4g%%", 100.0 * weight[i] / total);
	}
}

char *scenario_text_load(const struct scenario *scenario)
{
	static const char *const details[] = {
		"skew",       "conflicts",         "locality",
		"inserts",    "read_modify_write", "local_transactions",
		"value_size", "operations",        NULL};
	const struct workload_setup *load = &scenario->workload;
	struct text out = {0};

	if (scenario->step_count)
		return text_printf("%u listed step%s", scenario->step_count,
				   plural(scenario->step_count));
	if (load->script_count)
		return text_printf("%u scripted operation%s", load->script_count,
				   plural(load->script_count));
	if (!load->clients)
		return copy_text("no clients");
	text_add(&out, "%u client%s, ", load->clients, plural(load->clients));
	if (load->arrival == ARRIVAL_CLOSED) {
		text_add(&out, "closed loop");
	} else {
		text_add(&out, "%s", load->rate_point_count ? "up to " : "");
		write_rate(key_named(IN_WORKLOAD, "rate"), scenario, &out);
		text_add(&out, " (%s)", arrival_names[load->arrival]);
	}
	text_add(&out, ", %u key%s", load->keys, plural(load->keys));
	add_duration(&out, ", timeout ", load->timeout);
	add_changed_keys(&out, scenario, IN_WORKLOAD, scenario, details);
	text_add(&out, "; ");
	if (load->parts)
		text_add(&out, "transactions of %s%u operation%s: ",
			 load->exact_parts || load->parts == 1 ? "" : "up to ", load->parts,
			 plural(load->parts));
	add_operations(&out, scenario);
	return out.bytes;
}

char *scenario_text_network(const struct scenario *scenario)
{
	static const char *const details[] = {"duplicate", "reorder", "corrupt", "bandwidth", NULL};
	struct text out = {0};

	for (unsigned i = 0; i < scenario->regions.count; i++)
		text_add(&out, "%s%s", i ? ", " : "latencies of ", scenario->regions.name[i]);
	if (!scenario->regions.count)
		add_distribution(&out, "latency ", &scenario->link.latency);
	text_add(&out, ", loss ");
	write_probability(scenario->link.loss, &out);
	add_changed_keys(&out, scenario, IN_DEFAULT_LINK, scenario, details);
	if (scenario->connections)
		text_add(&out, ", over connections");
	if (scenario->link_count)
		text_add(&out, ", except on %zu link%s", scenario->link_count,
			 plural(scenario->link_count));
	return out.bytes;
}

static void add_brief_load(struct text *out, const struct scenario *scenario)
{
	const struct workload_setup *load = &scenario->workload;

	if (scenario->step_count || load->script_count || !load->clients) {
		char *text = scenario_text_load(scenario);

		text_add(out, "%s", text);
		free(text);
	} else if (load->arrival == ARRIVAL_CLOSED) {
		text_add(out, "%u client%s in a closed loop", load->clients, plural(load->clients));
	} else {
		text_add(out, "%s ", load->parts ? "transactions at" : "operations at");
		text_add(out, "%s", load->rate_point_count ? "up to " : "");
		write_rate(key_named(IN_WORKLOAD, "rate"), scenario, out);
	}
}

static void add_brief_nodes(struct text *out, const struct scenario *scenario)
{
	text_add(out, "%u node%s", scenario_nodes(scenario), plural(scenario_nodes(scenario)));
}

static void add_brief_delay(struct text *out, const struct scenario *scenario)
{
	if (scenario->regions.count)
		text_add(out, "%u region%s", scenario->regions.count,
			 plural(scenario->regions.count));
	else if (!scenario->step_count)
		add_distribution(out, "delay ", &scenario->link.latency);
}

static void add_brief_loss(struct text *out, const struct scenario *scenario)
{
	if (!scenario->link.loss || scenario->step_count)
		return;
	text_add(out, "loss ");
	write_probability(scenario->link.loss, out);
}

char *scenario_text_brief(const struct scenario *scenario, unsigned omitted)
{
	static const struct {
		enum setup_part part;
		void (*add)(struct text *, const struct scenario *);
	} parts[] = {{SETUP_NODES, add_brief_nodes},
		     {SETUP_ARRIVALS, add_brief_load},
		     {SETUP_DELAY, add_brief_delay},
		     {SETUP_LOSS, add_brief_loss}};
	struct text out = {0};

	text_append(&out, "", 0);
	for (size_t i = 0; i < sizeof(parts) / sizeof(parts[0]); i++) {
		struct text part = {0};

		if (!(omitted & parts[i].part))
			parts[i].add(&part, scenario);
		if (part.size)
			text_add(&out, "%s%s", out.size ? ", " : "", part.bytes);
		free(part.bytes);
	}
	return out.bytes;
}

static void add_fault_times(struct text *out, const struct scenario *scenario,
			    const struct fault *fault)
{
	static const char *const cue_keys[] = {"after", "before", "nth", "where", "wait", NULL};
	const bool lasts = fault_kinds[fault->kind].lasts;

	if (fault->at_distribution.kind != CONSTANT)
		add_distribution(out, " at ", &fault->at_distribution);
	else if (fault->at || !fault->cue.nth)
		add_duration(out, lasts ? " from " : " at ", fault->at);
	if (fault->cue.nth)
		add_changed_keys(out, scenario, IN_FAULT, fault, cue_keys);
	if (!lasts)
		return;
	if (fault->lasts_distribution.kind != CONSTANT)
		add_distribution(out, " for ", &fault->lasts_distribution);
	else if (!fault->lasts || fault->at + fault->lasts > scenario->heal)
		add_duration(out, " until the heal at ", scenario->heal);
	else if (fault->cue.nth || fault_has_random_timing(fault))
		add_duration(out, " for ", fault->lasts);
	else
		add_duration(out, " to ", fault->at + fault->lasts);
}

static void add_fault(struct text *out, const struct scenario *scenario, const struct fault *fault)
{
	const struct fault_kind *kind = &fault_kinds[fault->kind];
	const struct key amount = key_of_amount(kind);

	text_add(out, "%s%s ", out->size ? "; " : "", kind->name);
	if (fault->type || fault->command)
		text_add(out, "%s ", fault->type ? fault->type : fault->command->label);
	if (kind->shape == FAULT_ON_LINKS)
		write_sides(scenario, fault, out);
	for (unsigned i = 0; i < fault->part_count && kind->shape != FAULT_ON_LINKS; i++) {
		text_add(out, "%s", i ? " | " : "");
		write_target(scenario, &fault->part[i], out);
	}
	if (kind->amount != AMOUNT_NONE) {
		text_add(out, " (%s: ", amount.name);
		value_write(&amount, fault, out);
		text_add(out, ")");
	}
	add_fault_times(out, scenario, fault);
	if (fault->every)
		add_duration(out, ", every ", fault->every);
	if (fault->until)
		add_duration(out, " until ", fault->until);
}

static void add_nemesis(struct text *out, const struct scenario *scenario,
			const struct nemesis *nemesis)
{
	unsigned kinds = 0;
	bool lasts = false;

	text_add(out, "%s%s", out->size ? "; " : "", nemesis->target.count ? "" : "random ");
	for (unsigned i = 0; i < FAULT_KINDS; i++)
		if (nemesis->weight[i]) {
			text_add(out, "%s%s", kinds++ ? ", " : "", fault_kinds[i].name);
			lasts |= fault_kinds[i].lasts;
		}
	text_add(out, "%s", kinds ? "" : nemesis->target.count ? "random faults of" : "faults");
	if (nemesis->target.count) {
		text_add(out, " ");
		write_target(scenario, &nemesis->target, out);
	}
	add_distribution(out, " every ", &nemesis->every);
	if (lasts || !kinds)
		add_distribution(out, ", for ", &nemesis->lasts);
}

char *scenario_text_faults(const struct scenario *scenario)
{
	const struct failures *failures = &scenario->failures;
	struct text out = {0};

	if (scenario->step_count)
		return copy_text("those of the listed steps");
	unsigned listed = 0;

	while (listed < scenario->fault_count && !scenario->faults[listed].is_repetition)
		listed++;
	for (unsigned i = 0; i < listed && i < DESCRIBED_FAULTS_MAX; i++)
		add_fault(&out, scenario, &scenario->faults[i]);
	if (listed > DESCRIBED_FAULTS_MAX)
		text_add(&out, "; %u more", listed - DESCRIBED_FAULTS_MAX);
	for (unsigned i = 0; i < scenario->nemesis_count; i++)
		add_nemesis(&out, scenario, &scenario->nemeses[i]);
	if (failures_enabled(failures)) {
		text_add(&out, "%srandom %s", out.size ? "; " : "",
			 failure_kind_names[failures->kind]);
		add_distribution(&out, " with mtbf ", &failures->up);
		add_distribution(&out, " and mttr ", &failures->down);
	}
	return out.size ? out.bytes : copy_text("none");
}
