/* The references of scenario keys and faults, printed from the tables that the reader uses. */
#include "sim/base/text_filter.h"
#include "sim/scenario/reader.h"
#include "sim/scenario/types.h"

#include "protocols/registry.h"

#include <stdlib.h>
#include <string.h>

static const char *const key_columns[] = {"key", "description", "type", "default", NULL};

/* The delimiter of a literal value. */
static const char *code_mark(const struct text_table *table)
{
	return table->format == TEXT_MARKDOWN ? "`" : "";
}

static void begin_section(const struct text_table *table, const char *title, bool first)
{
	text_filter_heading(table->out, title,
			    table->format == TEXT_MARKDOWN ? "%s### %s\n" : "%s== %s ==",
			    first ? "" : "\n", title);
	text_table_begin(table);
}

static void write_default(const struct key *key, const char *mark, struct text *out)
{
	if (key_required(key))
		text_add(out, "none (required)");
	else if (key_derived(key))
		text_add(out, "%.*s", (int)strlen(key->fallback) - 2, key->fallback + 1);
	else
		text_add(out, "%s%s%s", mark, *key->fallback ? key->fallback : "\"\"", mark);
}

static void print_key(const struct text_table *table, const struct key *key)
{
	struct text type = {0}, fallback = {0};

	if (key->type == TYPE_DISTRIBUTION)
		text_add(&type, "a distribution%s", key->accepts_auto ? ", or auto" : "");
	else
		value_accepts(key, &type);
	write_default(key, code_mark(table), &fallback);
	text_table_row(table, (const char *[]){key->name, key->help, type.bytes, fallback.bytes});
	free(type.bytes);
	free(fallback.bytes);
}

static void print_options(const struct text_table *table, const struct protocol *protocol)
{
	char title[80];

	if (!protocol->options || !protocol->options->name)
		return;
	snprintf(title, sizeof(title), "cluster.options for %.40s", protocol->name);
	begin_section(table, title, false);
	for (const struct option *option = protocol->options; option->name; option++) {
		struct key key = key_of_option(option);

		print_key(table, &key);
	}
}

static void print_expectations(FILE *out, enum text_format format)
{
	static const char *const columns[] = {"expectation", "description", NULL};
	const struct text_table table = {out, format, columns};

	begin_section(&table, "expect", false);
	for (unsigned i = 0; i < EXPECTATION_KINDS; i++)
		text_table_row(&table, (const char *[]){expectation_forms[i].name,
							expectation_forms[i].help});
}

void scenario_reference(FILE *out, enum text_format format)
{
	const struct text_table table = {out, format, key_columns};
	struct text distribution = {0};

	for (unsigned section = 0; section < SECTIONS; section++) {
		if (section == IN_AVAILABILITY)
			print_expectations(out, format);
		begin_section(&table, section == IN_SCENARIO ? "Top level" : section_names[section],
			      section == IN_SCENARIO);
		for (const struct key *key = NULL; (key = key_next((enum section)section, key));)
			if (key->type != TYPE_NOT_YET)
				print_key(&table, key);
	}
	for (unsigned i = 0; protocols[i]; i++)
		print_options(&table, protocols[i]);
	if (text_filter_is_set())
		return;
	text_add(&distribution, "A distribution is one of: ");
	value_accepts(&(struct key){.type = TYPE_DISTRIBUTION}, &distribution);
	text_add(&distribution, ".");
	fputc('\n', out);
	text_wrap(out, 0, 0, distribution.bytes);
	free(distribution.bytes);
}

/* Describes the keys that a fault takes besides `at` and `for`. Adds nothing if it has none. */
static void write_parameters(const struct fault_kind *kind, const char *mark, struct text *out)
{
	struct key key = key_of_amount(kind);
	int64_t fallback = kind->amount_fallback;

	if (kind == &fault_kinds[FAULT_BUGGIFY])
		text_add(out, "%spoint%s (required): a buggify point of the protocol. ", mark,
			 mark);
	if (kind == &fault_kinds[FAULT_RUN])
		text_add(out, "%scommand%s (required): %s. ", mark, mark,
			 value_types[TYPE_OPERATOR_COMMAND].accepts);
	if (kind->typed || kind->optional_type)
		text_add(out,
			 "%stype%s (%s): a message type of the protocol, or request, answer, "
			 "redirect, refusal or proposal. ",
			 mark, mark, kind->typed ? "required" : "default: all types");
	for (const struct key *each = file_keys; each < file_keys + kind->file_keys; each++)
		text_add(out, "%s%s%s (servers only; default: %s: %s ", mark, each->name, mark,
			 each->fallback + 1, each->help);
	if (kind->amount == AMOUNT_NONE)
		return;
	text_add(out, "%s%s%s (default ", mark, kind->amount_key, mark);
	key.offset = 0;
	value_write(&key, &fallback, out);
	text_add(out, "): ");
	value_accepts(&key, out);
}

void scenario_faults(FILE *out, enum text_format format)
{
	static const char *const columns[] = {"fault", "description", "target", "parameters", NULL};
	static const char *const targets[] = {
		[FAULT_ON_PROCESSES] = "nodes, such as `n3`, `[n1, n2]` or `leader`",
		[FAULT_ON_PARTS] = "parts, such as `[[n1, n2], n3, n4, rest]`",
		[FAULT_ON_LINKS] = "links, such as `n1 -> n3` or `leader <-> rest`",
	};
	const struct text_table table = {out, format, columns};
	struct text roles = {0};

	text_table_begin(&table);
	for (unsigned i = 0; i < FAULT_KINDS; i++) {
		const struct fault_kind *kind = &fault_kinds[i];
		struct text description = {0}, parameters = {0};

		text_add(&description, "%s%s", kind->help,
			 kind->lasts ? "" : " Instantaneous: takes no `for`.");
		if (kind->opt_in)
			text_add(&description, " Not in a nemesis's default `choose`.");
		write_parameters(kind, code_mark(&table), &parameters);
		text_table_row(&table, (const char *[]){kind->name, description.bytes,
							targets[kind->shape], parameters.bytes});
		free(description.bytes);
		free(parameters.bytes);
	}
	if (text_filter_is_set())
		return;
	text_add(&roles, "A target can name nodes (n1), clients (c1) and these roles:");
	for (unsigned i = TARGET_ENDPOINT + 1; i < TARGET_KINDS; i++)
		text_add(&roles, " %s%s%s%s", code_mark(&table), target_names[i], code_mark(&table),
			 i + 1 < TARGET_KINDS ? "," : ".");
	fputc('\n', out);
	text_wrap(out, 0, 0, roles.bytes);
	free(roles.bytes);
}
