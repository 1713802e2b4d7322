/* `ordeal explain`: looks a name up in the tables of `ordeal list` and of the manual. */
#include <ctype.h>
#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>

#include "protocols/registry.h"
#include "sim/check/advice_table.h"
#include "sim/check/rules.h"
#include "sim/cli/args/shipped.h"
#include "sim/cli/args/values.h"
#include "sim/cli/commands/commands.h"
#include "sim/cli/commands/explain_manual.h"
#include "sim/cli/commands/list.h"
#include "sim/cli/print/observation_calls.h"
#include "sim/cli/print/rule_advice.h"
#include "sim/external/external.h"
#include "sim/scenario/spelling.h"
#include "sim/scenario/yaml/names.h"
#include "sim/search/database/known.h"
#include "sim/search/database/legacy_signature.h"

struct query {
	const char *name;
	const struct protocol *protocol; /* That of the finding, or NULL if it is not loaded. */
	unsigned matches;
	unsigned labels; /* The matches among the labels of summaries, which hide no other entry. */
	struct text names; /* Those that it was compared with, each before a newline. */
};

/* Returns the first row that matches `name`, or NULL. A rule without one uses its checker's. */
static const struct advice *advice_find(const char *name)
{
	char pattern[256];

	for (size_t i = 0; i < sizeof(advice_rows) / sizeof(advice_rows[0]); i++) {
		snprintf(pattern, sizeof(pattern), "@(%s)", advice_rows[i].names);
		if (fnmatch(pattern, name, FNM_EXTMATCH) == 0)
			return &advice_rows[i];
	}
	return NULL;
}

/* Returns whether the query is `name`, or an alias of it. If so, prints the entry's heading. */
static bool begin_entry(struct query *query, const char *kind, const char *name, bool is_alias)
{
	bool matches = is_alias || strcmp(query->name, name) == 0;

	if (matches)
		printf("%s%s (%s)\n", query->matches++ || query->labels ? "\n" : "", name, kind);
	text_add(&query->names, "%s\n", name);
	return matches;
}

static void print_field(const char *label, const char *text)
{
	if (text)
		text_wrap(stdout, (unsigned)printf("%s: ", label), 2, text);
}

static void end_entry(const struct query *query, const struct advice *advice, const char *page)
{
	print_field("Usual causes", advice ? advice->causes : NULL);
	print_field("What to try", advice ? advice->action : NULL);
	if (advice && !(query->protocol && external_command(query->protocol)))
		print_field("For a protocol in C", advice->in_process);
	if (advice && !query->protocol)
		print_field("For a server", advice->server);
	printf("Manual: %s/sim/docs/%s\n", shipped_data_dir() ? shipped_data_dir() : ".",
	       advice && advice->page ? advice->page : page);
}

static void explain_checks(struct query *query)
{
	const struct advice *own = advice_find(query->name);

	for (const struct rule_info *rule = rule_table + 1; rule < rule_table + RULE_LIMIT; rule++)
		if (begin_entry(query, "rule", rule->id, false)) {
			print_field("Meaning", rule->description);
			if (rule->checker == JUDGES)
				end_entry(query, own, "invariants.md");
			else
				query->name = judges[rule->checker].name;
		}
	for (unsigned i = 0; i < JUDGES_BUILTIN; i++)
		if (begin_entry(query, "checker", judges[i].name, false)) {
			list_checker(i, TEXT_PLAIN);
			end_entry(query, own ? own : advice_find(judges[i].name),
				  "reference/checkers.md");
			print_field(
				"To exclude a fault",
				"If the system need not survive it, correct the fault model "
				"(`survives`). For a setting in a `needs:` line, fuzz with --set "
				"KEY=DEFAULT; `ordeal explain KEY` prints the default. "
				"Excluding a fault that the system should survive only hides a "
				"bug.");
			rule_advice_print(stdout, i, query->protocol);
		}
	for (unsigned i = 0; i < OBLIGATION_KINDS; i++) {
		const struct obligation_row *row = &obligation_rows[i];
		bool is_alias = row->reason && fnmatch(row->reason, query->name, 0) == 0;

		is_alias |= obligation_named(query->name) == i;
		if (!begin_entry(query, "obligation", obligation_names[i], is_alias))
			continue;
		printf("Reported as: 1 %s %s\n", row->noun, row->rest);
		print_field("Class", list_obligation_class(i));
		print_field("Applies to", row->scope == SCOPE_EACH_RUN ? "each run" : "some run");
		print_field("First step", row->advice);
		end_entry(query, advice_find(obligation_names[i]),
			  "reference/verdicts.md#obligations");
	}
	if (!query->matches && own && own->meaning &&
	    begin_entry(query, "reason", query->name, true)) {
		print_field("Meaning", own->meaning);
		end_entry(query, own, "reference/verdicts.md#inconclusive-runs");
	}
}

static bool has_name(const void *wanted, const char *, const char *name, const char *)
{
	return strcmp(name, wanted) == 0;
}

static void explain_protocol(struct query *query, const struct protocol *protocol)
{
	char name[FINDING_ID_MAX];

	for (const struct invariant *each = protocol->invariants; each && each->name; each++) {
		snprintf(name, sizeof(name), "%s/%s", protocol->name, each->name);
		if (begin_entry(query, "invariant", name, !strcmp(query->name, each->name))) {
			struct text_filter filter = {has_name, each->name, 0};

			list_details("checkers", &filter);
			print_field("Requires", filter.rows ? NULL : each->summary);
			end_entry(query,
				  advice_find(each->kind == INVARIANT_SOMETIMES ? "sometimes"
										: "always"),
				  "invariants.md");
		}
	}
	for (const struct bug *bug = protocol->bugs; bug && bug->name; bug++) {
		snprintf(name, sizeof(name), "%s.%s", protocol->name, bug->name);
		if (begin_entry(query, "planted bug", name, !strcmp(query->name, bug->name))) {
			print_field("Broken rule", bug->breaks);
			print_field("Reference", bug->cite);
			print_field("The protocol is based on", protocol->paper);
			end_entry(query, NULL, "protocols.md#planted-bugs");
		}
	}
}

/* Returns whether a path of --set, which may name an item, a node or a group, leads to `key`. */
static bool path_leads_to(const char *path, const char *key)
{
	for (const char *at = path, *dot; (dot = strchr(at, '.')); at = dot + 1)
		if (isupper((unsigned char)*key) || strncmp(at, key, (size_t)(dot + 1 - at)) == 0)
			key += strcspn(key, ".") + (strchr(key, '.') != NULL);
		else if (!isdigit((unsigned char)*at) &&
			 (at - path != 8 || strncmp(path, "cluster.", 8) != 0))
			return false;
	return strchr(path, '.') && strcmp(strrchr(path, '.') + 1, key) == 0;
}

/* Selects rows of the plain tables that `print` writes. A row continues on indented lines. */
static void explain_rows(struct query *query, void (*print)(FILE *, enum text_format),
			 const char *page)
{
	char section[80] = "faults", owner[80] = "", key[80], path[164], alias[164];
	struct text_stream stream;

	print(text_stream_open(&stream), TEXT_PLAIN);
	char *text = text_stream_close(&stream);

	for (char *row = text, *end; (end = strchr(row, '\n')) && strncmp(row, "A ", 2) != 0;
	     row = end + 1) {
		while (end[1] == ' ')
			end = strchr(end + 1, '\n');
		*end = '\0';
		if (sscanf(row, "== %79s for %79s", section, owner) == 1)
			owner[0] = '\0';
		if (sscanf(row, "%79[^= \n]", key) != 1)
			continue;
		snprintf(path, sizeof(path), "%s.%s", section, key);
		snprintf(alias, sizeof(alias), "%s.%s", owner, key);
		if (begin_entry(query, owner[0] ? owner : "scenario key",
				strcmp(section, "Top") != 0 ? path : key,
				!strcmp(query->name, key) || !strcmp(query->name, alias) ||
					path_leads_to(query->name, path))) {
			puts(row);
			end_entry(query, advice_find(path),
				  strstr(section, ".options") ? "reference/protocol-options.md"
							      : page);
		}
	}
	free(text);
}

struct listed_query {
	struct query *query;
	const char *kind;
};

/* A row such as "arrival: poisson" also has the name "poisson". */
static bool selects_listed(const void *context, const char *, const char *name, const char *)
{
	const struct listed_query *listed = context;
	const char *value = strstr(name, ": ");

	return begin_entry(listed->query, listed->kind, name,
			   value && !strcmp(value + 2, listed->query->name));
}

/* Listing the scenarios reads hundreds of files. Only a scenario's name needs that, or an unknown
 * name with a slash, for suggestions. */
static bool needs_scenarios(const struct query *query)
{
	char *path = shipped_scenario_path(query->name);
	const bool is_needed = path || (!query->matches && strchr(query->name, '/'));

	free(path);
	return is_needed;
}

/* Explains the items of the lists that have no other entries. */
static void explain_listed(struct query *query)
{
	static const struct {
		const char *list, *kind, *page;
	} lists[] = {{"scenarios", "shipped scenario", "scenarios.md"},
		     {"workloads", "workload", "reference/scenario-keys.md#workload"},
		     {"buggify", "buggify point", "faults.md"},
		     {"schedules", "schedule", "reference/commands.md#ordeal-fuzz"},
		     {"formats", "history format", "histories.md"},
		     {"models", "data model", "reference/history-formats.md#models"},
		     {"limits", "limit", "reference/limits.md"}};

	for (size_t i = 0; i < sizeof(lists) / sizeof(lists[0]); i++) {
		struct text_filter filter = {selects_listed,
					     &(struct listed_query){query, lists[i].kind}, 0};

		if (!strcmp(lists[i].list, "scenarios") && !needs_scenarios(query))
			continue;
		list_details(lists[i].list, &filter);
		if (filter.rows)
			end_entry(query, NULL, lists[i].page);
	}
}

static void explain_systems(struct query *query)
{
	for (size_t i = 0; protocols[i]; i++)
		if (begin_entry(query, "protocol", protocols[i]->name,
				protocols[i] == spelling_find_protocol(query->name))) {
			print_field("Meaning", protocols[i]->summary);
			print_field("Reference", protocols[i]->paper);
			list_options(protocols[i], TEXT_PLAIN);
			puts("\nFault model:\n");
			list_details("fault-models",
				     &(struct text_filter){has_name, protocols[i]->name, 0});
			end_entry(query, NULL, "protocols.md");
		}
	for (size_t i = 0; apps[i]; i++)
		if (begin_entry(query, "app, a replicated state machine", apps[i]->name, false)) {
			print_field("Meaning", apps[i]->summary);
			fputs("Operations:", stdout);
			for (const struct app_operation *op = apps[i]->operations; op->name; op++)
				printf(" %s%s", op->name, op->reads ? " (read-only)" : "");
			putchar('\n');
			end_entry(query, NULL, "reference/plugin-apps.md");
		}
}

/* The SDKs omit the prefixes of C names, and spell the rest in their language's style. */
static void explain_definition(void *context, const struct manual_entry *entry)
{
	static const char *const prefixes[] = {"", "SAW_", "FIELD_", "survives_", "succumbs_to_"};
	struct query *query = context;
	bool is_alias = false;

	for (size_t i = 0; i < sizeof(prefixes) / sizeof(prefixes[0]); i++)
		if (strncmp(entry->name, prefixes[i], strlen(prefixes[i])) == 0) {
			const char *rest = entry->name + strlen(prefixes[i]);

			is_alias |= spelling_find_name(query->name, &rest, 1) == 0;
		}
	if (!begin_entry(query, entry->kind, entry->name, is_alias))
		return;
	char *text = copy_text(entry->text);

	for (char *rest = text, *line; (line = strsep(&rest, "\n"));)
		text_wrap(stdout, 0, 2, line);
	free(text);
	end_entry(query, NULL, entry->page);
}

/* Returns the most specific part of a finding ID. */
static const char *last_part(const struct finding_key *key)
{
	return key->rule[0] && strcmp(key->rule, LEGACY_UNCLASSIFIED) != 0 ? key->rule
									   : key->checker;
}

/* Prints every entry for `argument`, which was parsed into `key`. The caller frees `names`. */
static struct query explain_all(const char *argument, const struct finding_key *key)
{
	struct query query = {.name = argument, .protocol = protocol_named(key->protocol)};

	manual_visit_labels(explain_definition, &query);
	query.labels = query.matches;
	query.matches = 0;
	query.name = key->checker;

	for (size_t i = 0; protocols[i]; i++)
		if (!key->protocol[0] || protocols[i] == query.protocol)
			explain_protocol(&query, protocols[i]);
	if (!key->protocol[0]) {
		explain_rows(&query, scenario_faults, "faults.md");
		explain_rows(&query, scenario_reference, "reference/scenario-keys.md");
	}
	query.name = last_part(key);
	if (query.name == key->checker || !query.matches)
		explain_checks(&query);
	query.name = key->checker; /* A known-failures file accepts any reason. */
	if (!query.matches && strcmp(key->checker, FINDING_INCONCLUSIVE) == 0)
		explain_checks(&query);
	query.name = argument; /* A term may have several words. */
	if (!strpbrk(argument, "/.")) {
		explain_systems(&query);
		manual_visit_entries(explain_definition, &query);
	}
	explain_listed(&query);
	query.matches += query.labels;
	return query;
}

char *explain_list_names(void)
{
	const struct finding_key unmatched = {.checker = "?"};

	return explain_all(unmatched.checker, &unmatched).names.bytes;
}

/* Quotes the `argument`, and suggests the names that resemble it or its part `word`. */
static void refuse(const char *argument, const char *word, char *names)
{
	struct text text = {0};

	text_add(&text, "cannot explain \"%s\"; see: ordeal help explain", argument);
	for (const char *name; (name = strsep(&names, "\n"));) {
		const char *forms[] = {name, strchr(name, '.') ? strrchr(name, '.') + 1 : name};
		const bool is_phrase = strchr(name, ' ') && strchr(argument, ' ');

		if (did_you_mean(is_phrase ? argument : word, forms, 2) &&
		    !strstr(strrchr(text.bytes, '"'), name))
			text_add(&text, strchr(text.bytes, '\n') ? ", %s" : "\nsimilar: %s", name);
	}
	text_wrap(stderr, (unsigned)fprintf(stderr, "ordeal: "), 2, text.bytes);
	free(text.bytes);
}

static bool parse_calls(void *target, const char *value, char complaint[COMPLAINT_MAX])
{
	(void)complaint;
	*(const char **)target = value;
	return true;
}

static int run_explain(int argc, char **argv)
{
	const char *language = NULL;
	int at = 0, status = command_read_options(&explain_command, argc, argv, &language, &at);
	struct finding_key key;

	if (status != STATUS_GO_ON)
		return status;
	if (language)
		return observation_calls_print(stdout, language, argv + at, (unsigned)(argc - at));
	struct text name = {0};

	for (int i = at; i < argc; i++) /* A label may have several words. */
		text_add(&name, "%s%s", i > at ? " " : "", argv[i]);
	if (!name.size) {
		free(name.bytes);
		return complain_of("explain takes one name; see: ordeal help explain");
	}
	if (!known_parse_line(name.bytes, &key))
		key = (struct finding_key){.checker = "?"};
	struct query query = explain_all(name.bytes, &key);

	if (!query.matches)
		refuse(name.bytes, last_part(&key), query.names.bytes);
	free(query.names.bytes);
	free(name.bytes);
	return query.matches ? STATUS_HELD : STATUS_UNUSABLE;
}

const struct command explain_command = {
	.name = "explain",
	.usage = "explain NAME",
	.summary = "explain a finding, a checker, a scenario key or a term",
	.what = "Prints the meaning of NAME and its manual page, and for a result the usual causes "
		"and "
		"what to try. NAME is a finding ID, a line of a --known file, a checker, a rule, a "
		"condition, an obligation, a scenario key, a fault, a protocol, its option or "
		"planted "
		"bug, an app, a declaration, an observation, a verdict, a label of a summary, a "
		"term of the glossary, or any other name that `ordeal list` prints.",
	.examples = (const char *const[]){"ordeal explain no-leader", "explain a rule",
					  "ordeal explain --calls go voted vote_stored",
					  "print the calls that report two observations", NULL},
	.flags =
		(const struct flag[]){
			{"calls", "c|python|go|rust|java|wire",
			 "print the calls that report the named observations, and when to make "
			 "them; without a name, all that fuzzing can suggest",
			 .parse = parse_calls},
			PLUGIN_FLAG,
			EXEC_FLAG,
			{.name = NULL}},
	.statuses = (const struct command_status[]){{STATUS_HELD, "the name was explained"},
						    {STATUS_UNUSABLE, "the name is unknown"},
						    {0, NULL}},
	.run = run_explain,
};
