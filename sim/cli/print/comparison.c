/* See comparison.h. */
#include "sim/cli/print/comparison.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "sim/cli/print/scenario_text.h"
#include "sim/scenario/promises.h"
#include "sim/scenario/reader.h"
#include "sim/scenario/yaml/tree_edit.h"
#include "sim/search/plain.h"
#include "sim/world/groups/declarations.h"
#include "sim/world/guard/contract.h"

/* ---- Differences ----------------------------------------------------------------------------- */

static bool commits_atomically(const struct scenario *scenario)
{
	return protocol_observes(asked_group(scenario)->protocol, SAW_TXN_BEGUN);
}

static bool stores_one_copy(const struct scenario *scenario)
{
	return scenario->group_count == 1 && commits_atomically(scenario) &&
	       asked_group(scenario)->protocol->own_logs;
}

static bool needs_every_node(const struct scenario *scenario)
{
	return root_group(scenario)->protocol->needs_all_members && !stores_one_copy(scenario);
}

static bool targets_absent_leader(const struct scenario *scenario)
{
	bool named = false;

	for (const struct fault *fault = scenario->faults;
	     fault && fault < scenario->faults + scenario->fault_count; fault++)
		for (unsigned i = 0; i < fault->part[0].count; i++)
			named |= fault->part[0].item[i].kind == TARGET_LEADER;
	return named && commits_atomically(scenario) &&
	       !protocol_has_leader(root_group(scenario)->protocol);
}

static bool rejoins_without_pre_vote(const struct scenario *scenario)
{
	const struct cluster_group *group = root_group(scenario);
	bool is_cut_off = scenario->link.loss != 0;

	for (unsigned i = 0; i < scenario->fault_count; i++)
		is_cut_off |= fault_kinds[scenario->faults[i].kind].needs == NEEDS_CUT;
	for (const struct option *option = group->protocol->options; option && option->name;
	     option++)
		if (option->kind == OPT_FLAG && !strcmp(option->name, "pre_vote"))
			return is_cut_off && !((const char *)group->options)[option->offset];
	return false;
}

static bool is_weakly_consistent(const struct scenario *scenario)
{
	return promises_consistency(scenario) != CONSISTENCY_LINEARIZABLE;
}

static bool uses_connections(const struct scenario *scenario)
{
	return scenario->connections;
}

static bool never_retries_writes(const struct scenario *scenario)
{
	const struct cluster_group *group = asked_group(scenario);

	return declarations_resolve(group->protocol, group->options).asked_again == HAPPENS_TWICE;
}

static bool lacks_options_for_retries(const struct scenario *scenario)
{
	const struct protocol *protocol = asked_group(scenario)->protocol;

	return protocol->plain_options && protocol->asked_again != HAPPENS_TWICE &&
	       never_retries_writes(scenario);
}

static bool never_restarts(const struct scenario *scenario)
{
	return scenario->fault_count && !root_group(scenario)->protocol->survives.survives_restart;
}

static bool has_several_groups(const struct scenario *scenario)
{
	return scenario->group_count > 1;
}

static const struct design_trait {
	bool (*applies)(const struct scenario *scenario);
	const char *phrase; /* It follows "does not" or "do not". */
} design_traits[] = {
	{commits_atomically, "serve single operations, so all protocols get transactions."},
	{stores_one_copy, "replicate: each key is on one node, and fails with that node."},
	{targets_absent_leader,
	 "elect a leader, so `leader` means a coordinator in the middle of a commit."},
	{needs_every_node, "continue with a mere quorum of the nodes."},
	{never_retries_writes,
	 "detect duplicates, so a write whose request or response is lost times out."},
	{lacks_options_for_retries,
	 "use the options that detect duplicates; `ordeal show NAME` prints them."},
	{rejoins_without_pre_vote,
	 "use pre_vote here, so a node that was cut off can force an election."},
	{never_restarts, "support restarts, so by default a crash lasts in all rows."},
	{is_weakly_consistent, "promise linearizability."},
	{uses_connections, "use datagrams, but connections, which retransmit lost messages."},
	{has_several_groups, "run alone, but in a cluster of several groups."},
};

/* One scenario for each protocol, at the last value of all other parameters. */
struct compared {
	const struct sweep_parameter *axis;
	struct scenario *of[PLAIN_PROTOCOLS_MAX];
};

static void note_trait(const struct compared *all, const struct design_trait *trait,
		       struct text *notes)
{
	struct text names = {0};
	unsigned count = 0;

	for (unsigned i = 0; i < all->axis->value_count; i++)
		if (trait->applies(all->of[i]))
			text_add(&names, "%s%s", count++ ? " and " : "",
				 all->axis->values[i].label);
	if (count && count < all->axis->value_count)
		text_add(notes, "%s %s not %s\n", names.bytes, count > 1 ? "do" : "does",
			 trait->phrase);
	free(names.bytes);
}

static char *size_text(const struct scenario *scenario)
{
	return text_printf("%u", scenario_nodes(scenario));
}

static char *timeout_text(const struct scenario *scenario)
{
	struct text text = {0};

	write_duration(scenario_patience(scenario), &text);
	return text.bytes;
}

/* Lists each protocol's value after `introduction`, unless all are equal. */
static void note_values(const struct compared *all, const char *introduction,
			char *(*describe)(const struct scenario *), struct text *notes)
{
	char *first = describe(all->of[0]);
	struct text list = {0};
	bool differ = false;

	for (unsigned i = 0; i < all->axis->value_count; i++) {
		char *own = describe(all->of[i]);

		differ |= strcmp(own, first) != 0;
		text_add(&list, "%s%s %s", i ? ", " : "", all->axis->values[i].label, own);
		free(own);
	}
	if (differ)
		text_add(notes, "%s: %s.\n", introduction, list.bytes);
	free(list.bytes);
	free(first);
}

/* ---- The common setup ------------------------------------------------------------------------ */

static char *interval_text(const struct scenario *scenario)
{
	struct text text = {0};

	text_add(&text, "from ");
	write_duration(scenario->warmup, &text);
	text_add(&text, " to ");
	write_duration(scenario->heal, &text);
	return text.bytes;
}

static const struct {
	const char *label;
	char *(*describe)(const struct scenario *scenario);
} setup_rows[] = {{"nodes:", size_text},
		  {"load:", scenario_text_load},
		  {"network:", scenario_text_network},
		  {"faults:", scenario_text_faults},
		  {"measured:", interval_text}};

/* Prints the setup unless `out` is NULL, and adds it to `caption`. */
static void describe_setup(const struct scenario *first, const struct scenario *last, FILE *out,
			   struct text *caption)
{
	enum { INDENT = 10 };

	for (size_t i = 0; i < sizeof(setup_rows) / sizeof(setup_rows[0]); i++) {
		char *other = setup_rows[i].describe(first), *text = setup_rows[i].describe(last);
		const bool varies = strcmp(text, other) != 0;
		char *line = text_printf("%s%s", varies ? "varied; in the last row: " : "", text);

		if (out)
			text_wrap(out, (unsigned)fprintf(out, "%-*s", INDENT, setup_rows[i].label),
				  INDENT, line);
		text_add(caption, "%s%c%s %s%.250s.", caption->size ? " " : "",
			 toupper(setup_rows[i].label[0]), setup_rows[i].label + 1,
			 varies ? "varied; with the last value: " : "", text);
		free(line);
		free(text);
		free(other);
	}
	if (out) {
		fputc('\n', out);
		fflush(out);
	}
}

void comparison_describe(struct sweep *sweep, FILE *out, struct text *notes)
{
	struct compared all = {.axis = &sweep->parameters[sweep->parameter_count - 1]};
	struct complaints ignored;
	uint64_t stride = 1;

	for (; strcmp(all.axis->name, "protocol") != 0; all.axis--)
		stride *= all.axis->value_count;
	const unsigned count = all.axis->value_count;

	assert(count >= 1 && count <= PLAIN_PROTOCOLS_MAX);
	for (unsigned i = 0; i < count; i++) {
		all.of[i] = sweep_scenario(sweep, sweep->point_count - 1 - (count - 1 - i) * stride,
					   &ignored);
		assert(all.of[i]);
	}
	for (size_t i = 0; i < sizeof(design_traits) / sizeof(design_traits[0]); i++)
		note_trait(&all, &design_traits[i], notes);
	note_values(&all, "The numbers of nodes differ", size_text, notes);
	note_values(&all, "The longest protocol timeouts differ", timeout_text, notes);
	struct scenario *first = sweep_scenario(sweep, 0, &ignored);
	struct text setup = {0};

	text_append(&setup, "", 0);
	describe_setup(first, all.of[count - 1], out, &setup);
	tree_put(sweep->base, "shows", &(struct node){NODE_TEXT, .text = setup.bytes});
	free(setup.bytes);
	scenario_free(first);
	for (unsigned i = 0; i < count; i++)
		scenario_free(all.of[i]);
}
