/*
 * `ordeal list KIND`: what there is to write into a scenario, and what bounds a run. Printed from
 * the tables that the simulator itself uses, so that nothing is named here that does not exist.
 */
#include "sim/cli/commands/list.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "protocols/registry.h"
#include "sim/base/input.h"
#include "sim/base/memory.h"
#include "sim/base/text_buffer.h"
#include "sim/base/text_filter.h"
#include "sim/check/obligations.h"
#include "sim/check/rules.h"
#include "sim/cli/args/shipped.h"
#include "sim/cli/args/values.h"
#include "sim/cli/commands/commands.h"
#include "sim/cli/list/list_tables.h"
#include "sim/histories/subject.h"
#include "sim/run/run.h"
#include "sim/scenario/yaml/tree.h"
#include "sim/world/schedules.h"
#include "sim/world/trace/observations.h"

#define CELLS(...) ((const char *const[]){__VA_ARGS__, NULL})

static struct text_table begin_table(enum text_format format, const char *const *columns)
{
	struct text_table table = {stdout, format, columns};

	text_table_begin(&table);
	return table;
}

/* Appends to `*text`, which is NULL or allocated. `separator` is omitted before the first word. */
static void append(char **text, const char *separator, const char *word)
{
	char *before = *text;

	*text = text_printf("%s%s%s", before ? before : "", before ? separator : "", word);
	free(before);
}

void list_options(const struct protocol *protocol, enum text_format format)
{
	if (!protocol->options || !protocol->options->name)
		return;
	text_filter_heading(stdout, protocol->name, "\nOptions of %s:\n", protocol->name);
	struct text_table table = begin_table(format, CELLS("option", "description", "default"));

	for (const struct option *option = protocol->options; option->name; option++)
		text_table_row(&table, CELLS(option->name, option->help, option->fallback));
}

static void list_protocols(enum text_format format)
{
	struct text_table table = begin_table(format, CELLS("protocol", "description", "paper"));

	for (size_t i = 0; protocols[i]; i++)
		text_table_row(&table, CELLS(protocols[i]->name, protocols[i]->summary,
					     protocols[i]->paper));
	for (size_t i = 0; format == TEXT_MARKDOWN && protocols[i]; i++)
		list_options(protocols[i], format);
}

static void list_apps(enum text_format format)
{
	struct text_table table = begin_table(format, CELLS("app", "description", "operations"));

	for (size_t i = 0; apps[i]; i++) {
		char *operations = NULL;

		for (const struct app_operation *op = apps[i]->operations; op->name; op++) {
			append(&operations, ", ", op->name);
			if (op->reads)
				append(&operations, " ", "(read-only)");
		}
		text_table_row(&table, CELLS(apps[i]->name, apps[i]->summary, operations));
		free(operations);
	}
}

static void list_workloads(enum text_format format)
{
	static const char *const arrivals[] = {
		[ARRIVAL_CLOSED] =
			"closed loop: each client starts an operation after its previous "
			"one has ended",
		[ARRIVAL_CONSTANT] = "open loop: operations start at fixed intervals, even if "
				     "earlier ones are still in progress",
		[ARRIVAL_POISSON] =
			"open loop: operations start at random times (a Poisson process)",
	};
	struct text_table table = begin_table(format, CELLS("setting", "description"));
	char setting[32];

	for (size_t i = 0; i < sizeof(arrivals) / sizeof(arrivals[0]); i++) {
		snprintf(setting, sizeof(setting), "arrival: %s", arrival_names[i]);
		text_table_row(&table, CELLS(setting, arrivals[i]));
	}
	text_table_row(&table, CELLS("skew: uniform", "all keys are equally likely"));
	text_table_row(&table, CELLS("skew: zipf(S)",
				     "the probability of the k-th key is proportional to 1 / k^S"));
}

static void list_faults(enum text_format format)
{
	scenario_faults(stdout, format);
}

static const char *expectation_of(size_t checker)
{
	static const char *const names[] = {
		[PART_OF_SAFE] = "`expect: safe`",
		[PART_OF_LIVE] = "`expect: live`",
		[PART_OF_LINEARIZABLE] = "`expect: linearizable`",
		[PART_OF_SEQUENTIAL] = "`expect: consistent`",
		[PART_OF_ISOLATION] = "`expect: consistent`",
		[PART_OF_NOTHING] = "no expectation, but a violation fails the run",
	};

	return judges[checker].sometimes ? "the result of `ordeal fuzz`"
					 : names[judges[checker].part_of];
}

/* Returns an allocated list of names, or NULL if the checker needs no observation. */
static char *observations_of(size_t checker)
{
	char *observations = NULL;

	for (unsigned what = 0; what < OBSERVATION_COUNT; what++)
		if (judges[checker].hears >> what & 1)
			append(&observations, ", ", observation_names[what]);
	return observations;
}

static const char *subject_of(size_t checker)
{
	return judges[checker].checks == PROPERTY ? "property" : "algorithm-specific invariant";
}

static void list_checkers(enum text_format format)
{
	struct text_table table = begin_table(format, CELLS("checker", "description", "part of",
							    "source", "observations", "kind"));

	for (size_t i = 0; i < judge_count; i++) {
		char *observations = observations_of(i);

		text_table_row(&table, CELLS(judges[i].name, judges[i].rule, expectation_of(i),
					     judges[i].source, observations, subject_of(i)));
		free(observations);
	}
}

void list_checker(size_t number, enum text_format format)
{
	static const char *const excuses[] = {
		[EXCUSED_BY_ALL_BUT_DRIFT] = "any fault except clock drift",
		[EXCUSED_BY_ANY_FAULT] = "any fault",
		[EXCUSED_BY_STATE_LOSS] = "lost state, false input",
		[EXCUSED_BY_OWN_STATE_LOSS] = "lost state on the violating node, false input",
		[EXCUSED_BY_NOTHING] = "no fault",
	};
	const struct judge_kind *checker = &judges[number];
	char *observations = observations_of(number);
	struct text facts = {0};

	text_add(&facts, "%s\n%s- Kind: %s\n", checker->rule, format == TEXT_PLAIN ? "" : "\n",
		 subject_of(number));
	text_add(&facts, "- Source: %s\n- Part of: %s\n", checker->source, expectation_of(number));
	if (observations)
		text_add(&facts, "- Observations: %s\n", observations);
	text_add(&facts, "- Inconclusive if outside the fault model: %s\n",
		 excuses[checker->excused_by]);
	text_add(&facts, "- Exemptions and limits: %s", checker->limits ? checker->limits : "none");
	for (size_t i = RULE_NONE + 1, count = 0; format != TEXT_PLAIN && i < RULE_COUNT; i++)
		if (rule_table[i].checker == number)
			text_add(&facts, "%s `%s`", count++ ? "," : "\n- Rules:", rule_table[i].id);
	if (format == TEXT_PLAIN)
		text_wrap(stdout, (unsigned)printf("Requires: "), 2, facts.bytes);
	else
		printf("## %s\n\n%s\n\n", checker->name, facts.bytes);
	free(observations);
	free(facts.bytes);
}

static void list_rules(enum text_format format)
{
	struct text_table table = begin_table(format, CELLS("rule", "violation", "checker"));

	for (size_t i = RULE_NONE + 1; i < RULE_COUNT; i++)
		text_table_row(&table, CELLS(rule_table[i].id, rule_table[i].description,
					     judges[rule_table[i].checker].name));
	for (size_t i = RULE_COUNT; i < RULE_LIMIT; i++)
		text_table_row(&table, CELLS(rule_table[i].id, rule_table[i].description,
					     "any custom invariant"));
}

const char *list_obligation_class(unsigned kind)
{
	return obligation_rows[kind].is_remark ? "remark" : "required";
}

static void list_obligations(enum text_format format)
{
	struct text_table table = begin_table(format, CELLS("obligation", "class", "applies to"));

	for (unsigned kind = 0; kind < OBLIGATION_KINDS; kind++)
		text_table_row(&table,
			       CELLS(obligation_names[kind], list_obligation_class(kind),
				     obligation_rows[kind].scope == SCOPE_EACH_RUN ? "each run"
										   : "some run"));
}

/* Returns true if the reference of a bug starts with a section number, and so names no paper. */
static bool cites_bare_section(const struct protocol *protocol)
{
	for (const struct bug *bug = protocol->bugs; bug->name; bug++)
		if (bug->cite && bug->cite[0] >= '0' && bug->cite[0] <= '9')
			return true;
	return false;
}

static void list_bugs_of(const struct protocol *protocol, enum text_format format)
{
	char *heading = NULL;

	append(&heading, "", "Planted bugs of");
	append(&heading, " ", protocol->name);
	if (protocol->paper && format == TEXT_MARKDOWN)
		append(&heading,
		       cites_bare_section(protocol) ? ". Section numbers refer to "
						    : ". The protocol is based on ",
		       protocol->paper);
	text_filter_heading(
		stdout, protocol->name,
		format == TEXT_MARKDOWN ? "%s:\n" : "%s, and the rules that they break:", heading);
	free(heading);
	struct text_table table = begin_table(format, CELLS("bug", "broken rule", "reference"));

	for (const struct bug *bug = protocol->bugs; bug->name; bug++) {
		char *name = text_printf("%s.%s", protocol->name, bug->name);

		text_table_row(&table, CELLS(name, bug->breaks, bug->cite));
		free(name);
	}
	if (!text_filter_is_set())
		putchar('\n');
}

static void list_bugs(enum text_format format)
{
	for (size_t i = 0; protocols[i]; i++)
		if (protocols[i]->bugs && protocols[i]->bugs->name)
			list_bugs_of(protocols[i], format);
	if (format != TEXT_MARKDOWN)
		return;
	text_wrap(stdout, 0, 0,
		  "A reference such as `owner/project#12` is a GitHub issue or pull request that "
		  "reports the same bug.");
}

static void list_buggify(enum text_format format)
{
	for (size_t i = 0; protocols[i]; i++) {
		const struct buggify_point *point = protocols[i]->buggify;

		if (!point || !point->name)
			continue;
		text_filter_heading(stdout, protocols[i]->name, "Buggify points of %s:%s",
				    protocols[i]->name, format == TEXT_BRIEF ? "" : "\n");
		struct text_table table = begin_table(format, CELLS("point", "description"));

		for (; point->name; point++) {
			char *description = NULL;

			append(&description, "", point->help);
			if (point->hinders_progress)
				append(&description, " ", "Hinders progress.");
			text_table_row(&table, CELLS(point->name, description));
			free(description);
		}
		if (!text_filter_is_set())
			putchar('\n');
	}
	if (text_filter_is_set())
		return;
	text_wrap(stdout, 0, 0,
		  "The scenario key `buggify` enables a random subset of the points in each run.");
}

static void list_keys(enum text_format format)
{
	scenario_reference(stdout, format);
}

static void list_schedules(enum text_format format)
{
	struct text_table table = begin_table(format, CELLS("schedule", "description", "paper"));

	for (size_t i = 0; i < SCHEDULES; i++)
		text_table_row(&table,
			       CELLS(schedule_names[i], schedules[i].does, schedules[i].paper));
}

/* Reads only the YAML tree: reading the scenario would load the plug-ins that it names. */
static void list_scenario(const struct text_table *table, const char *name)
{
	struct complaints complaints = {0};
	struct input input = {0};
	struct node *root = NULL;
	char *path = shipped_scenario_path(name);

	if (path && input_read(path, FILE_MAX, &input))
		root = tree_read(input.text, input.size, &complaints);
	const struct node *shows = tree_find(root, "shows");

	text_table_row(table, CELLS(name, shows && shows->kind == NODE_TEXT ? shows->text : NULL));
	tree_free(root);
	free(input.text);
	free(path);
}

static void list_scenarios(enum text_format format)
{
	struct text_table table = begin_table(format, CELLS("scenario", "description"));
	struct shipped_scenarios list;

	shipped_scenarios_find(&list);
	for (size_t i = 0; i < list.count; i++)
		list_scenario(&table, list.names[i]);
	shipped_scenarios_free(&list);
}

static void list_formats(enum text_format format)
{
	struct text_table table = begin_table(format, CELLS("format", "description"));

	for (unsigned i = 0; i < FORMATS; i++)
		text_table_row(&table, (const char *const[]){formats[i].name, formats[i].summary});
}

static void list_models(enum text_format format)
{
	struct text_table table = begin_table(format, CELLS("model", "operations"));
	const char *names[SUBJECTS_MAX];
	size_t count = subject_names(names);

	for (size_t i = 0; i < count; i++) {
		const struct model *model = model_named(names[i]);
		const struct workload_checker *workload = workload_checker_named(names[i]);
		char operations[256] = "transactions";
		size_t at = 0;

		for (unsigned op = 0; workload && workload->operations[op]; op++)
			at += (size_t)snprintf(operations + at, sizeof(operations) - at, "%s%s",
					       op ? " " : "", workload->operations[op]);
		for (unsigned op = 0; model && model->operations[op].name; op++)
			if (at < sizeof(operations))
				at += (size_t)snprintf(operations + at, sizeof(operations) - at,
						       "%s%s", op ? " " : "",
						       model->operations[op].name);
		text_table_row(&table, (const char *const[]){names[i], operations});
	}
}

static const struct {
	const char *name, *description;
	void (*list)(enum text_format format);
} kinds[] = {
	{"scenarios", "the shipped scenarios, which commands accept by name", list_scenarios},
	{"protocols", "the built-in protocols, and those of --plugin and --exec", list_protocols},
	{"apps", "the replicated state machines", list_apps},
	{"workloads", "the arrival processes and key distributions of clients", list_workloads},
	{"faults", "the faults that a scenario can inject", list_faults},
	{"fault-models", "the faults that each protocol tolerates", list_fault_models},
	{"checkers", "the checkers and their invariants; `judges` is an alias", list_checkers},
	{"rules", "the violations that checkers report, as named in finding IDs", list_rules},
	{"bugs", "the planted bugs that `--bug` enables", list_bugs},
	{"buggify", "the unusual code paths that a scenario can force", list_buggify},
	{"keys", "the keys of a scenario file, and the options of protocols", list_keys},
	{"schedules", "the strategies for choosing message delays", list_schedules},
	{"formats", "the history formats that `ordeal check` reads", list_formats},
	{"models", "the data models that `ordeal check` supports", list_models},
	{"limits", "the limits on runs, protocols and input files", list_limits},
	{"obligations", "the requirements of a pass, as named in `run.waive`", list_obligations},
};
enum { KINDS = sizeof(kinds) / sizeof(kinds[0]) };

const char *list_kind_name(size_t index)
{
	return index < KINDS ? kinds[index].name : NULL;
}

/* Returns the index of the kind, or KINDS. */
static size_t find_list_kind(const char *name)
{
	size_t kind = 0;

	if (strcmp(name, "judges") == 0)
		name = "checkers";
	while (kind < KINDS && strcmp(kinds[kind].name, name) != 0)
		kind++;
	return kind;
}

void list_details(const char *name, struct text_filter *filter)
{
	text_filter_set(filter);
	kinds[find_list_kind(name)].list(TEXT_PLAIN);
	text_filter_set(NULL);
}

static int list_kind(const char *name, enum text_format format, char *const *words,
		     size_t word_count)
{
	const size_t kind = find_list_kind(name);
	const char *names[KINDS];

	if (strcmp(name, "checker-reference") == 0) { /* Only `make docs` needs this kind. */
		for (size_t i = 0; i < judge_count; i++)
			list_checker(i, TEXT_MARKDOWN);
		return STATUS_HELD;
	}
	for (size_t i = 0; i < KINDS; i++)
		names[i] = kinds[i].name;
	if (kind == KINDS)
		return complain_unknown("kind of list", name, names, KINDS);
	if (kinds[kind].list == list_scenarios && !shipped_require_data_dir())
		return STATUS_UNUSABLE;
	if (!word_count)
		kinds[kind].list(format);
	else if (format == TEXT_MARKDOWN)
		return complain_of("--markdown cannot be combined with the filter \"%s\"",
				   words[0]);
	else if (!list_filtered(kinds[kind].list, words, word_count))
		return complain_of("none of the %s matches \"%s\"%s; see: ordeal list %s", name,
				   words[0], word_count > 1 ? " and the other words" : "", name);
	return STATUS_HELD;
}

static void explain_kinds(FILE *out)
{
	fputs("\nKinds:\n", out);
	for (size_t i = 0; i < KINDS; i++)
		fprintf(out, "  %-12s %s\n", kinds[i].name, kinds[i].description);
}

static void list_overview(void)
{
	char *names = NULL;

	for (size_t i = 0; protocols[i]; i++)
		append(&names, ", ", protocols[i]->name);
	text_wrap(stdout, (unsigned)printf("Protocols: "), 2, names);
	free(names);
	explain_kinds(stdout);
	puts("\n`ordeal list KIND` prints a table. Further words filter it: ordeal list scenarios "
	     "partition");
}

struct settings {
	bool markdown;
};

static int run_list(int argc, char **argv)
{
	struct settings settings = {false};
	int first = 0, status = command_read_options(&list_command, argc, argv, &settings, &first);
	int words = first + 1;

	if (status != STATUS_GO_ON)
		return status;
	if (first == argc) {
		list_overview();
		return STATUS_HELD;
	}
	while (words < argc && find_list_kind(argv[words]) < KINDS &&
	       find_list_kind(argv[first]) < KINDS)
		words++;
	status = STATUS_HELD;
	for (int i = first; i < words; i++) {
		if (i > first)
			putchar('\n');
		status = gravest(status,
				 list_kind(argv[i], settings.markdown ? TEXT_MARKDOWN : TEXT_BRIEF,
					   argv + words, (size_t)(argc - words)));
	}
	if (status == STATUS_HELD && !settings.markdown && isatty(STDOUT_FILENO))
		puts("\nFor the details of an item: ordeal explain NAME");
	return status;
}

static const char *const examples[] = {
	"ordeal list scenarios paxos",
	"list the shipped scenarios of one protocol",
	"ordeal list bugs --plugin ./protocol.so",
	"list the planted bugs, including those of a plug-in",
	NULL,
};
static const struct flag flags[] = {
	{"markdown", NULL, "print Markdown tables with all details",
	 .at = offsetof(struct settings, markdown)},
	PLUGIN_FLAG,
	EXEC_FLAG,
	{.name = NULL},
};
static const struct command_status statuses[] = {
	{STATUS_HELD, "the lists were printed"},
	{STATUS_UNUSABLE,
	 "the arguments are invalid, no row matches, a plug-in or the data directory cannot be "
	 "read, or the output cannot be written"},
	{0, NULL},
};
const struct command list_command = {
	.name = "list",
	.usage = "list [KIND...] [WORD...]",
	.summary = "list scenarios, protocols, faults, checkers and more",
	.what = "Prints one line for each item of each KIND. `ordeal explain NAME` has the "
		"details. Each WORD filters the rows by name, or by description if no name "
		"matches.",
	.examples = examples,
	.flags = flags,
	.statuses = statuses,
	.more = explain_kinds,
	.run = run_list,
};
