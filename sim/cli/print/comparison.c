/* See comparison.h. */
#include "sim/cli/print/comparison.h"

#include <stdlib.h>
#include <string.h>

#include "sim/cli/print/scenario_text.h"
#include "sim/scenario/promises.h"
#include "sim/scenario/reader.h"
#include "sim/search/plain.h"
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

static bool has_fault_but_no_leader(const struct scenario *scenario)
{
	return scenario->fault_count && commits_atomically(scenario) &&
	       !protocol_has_leader(root_group(scenario)->protocol);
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
	return asked_group(scenario)->protocol->asked_again == HAPPENS_TWICE;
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
	const char *sentence; /* It follows the protocol's name. */
} design_traits[] = {
	{stores_one_copy,
	 "does not replicate: a transaction needs the only node of each of its keys."},
	{has_fault_but_no_leader,
	 "has no leader: every node coordinates, and `leader` means one that is committing."},
	{needs_every_node, "needs all of its nodes, and not only a quorum."},
	{never_retries_writes,
	 "does not detect duplicates, so a write whose request or response is lost times out."},
	{never_restarts, "does not support restarts, so by default a crash lasts in all rows."},
	{is_weakly_consistent, "promises less than linearizability."},
	{uses_connections, "runs over connections, which retransmit lost messages."},
	{has_several_groups, "runs in a cluster of several groups."},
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
			text_add(&names, "%s%s", count++ ? ", " : "", all->axis->values[i].label);
	if (count && count < all->axis->value_count)
		text_add(notes, "%s%s %s\n", count > 1 ? "Each of " : "", names.bytes,
			 trait->sentence);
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

static void print_setup(const struct scenario *first, const struct scenario *last, FILE *out)
{
	enum { INDENT = 10 };

	for (size_t i = 0; i < sizeof(setup_rows) / sizeof(setup_rows[0]); i++) {
		char *other = setup_rows[i].describe(first), *text = setup_rows[i].describe(last);
		char *line = text_printf("%s%s", text,
					 strcmp(text, other) != 0 ? " (in the last row; it varies)"
								  : "");

		text_wrap(out, (unsigned)fprintf(out, "%-*s", INDENT, setup_rows[i].label), INDENT,
			  line);
		free(line);
		free(text);
		free(other);
	}
	fputc('\n', out);
	fflush(out);
}

void comparison_describe(const struct sweep *sweep, FILE *out, struct text *notes)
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

	if (out)
		print_setup(first, all.of[count - 1], out);
	scenario_free(first);
	for (unsigned i = 0; i < count; i++)
		scenario_free(all.of[i]);
}
