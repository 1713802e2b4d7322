/*
 * `ordeal help`, and every --help: printed from the same tables that read the command line, so that
 * what is said is what works.
 */
#include "sim/cli/commands/help.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/memory.h"
#include "sim/base/text_buffer.h"

const char help_introduction[] =
	"Ordeal is a deterministic simulation testbed for consensus protocols. It runs a whole "
	"cluster in one thread, with simulated clocks, networks, disks and clients. It injects "
	"faults, checks safety and liveness, and measures latency and availability. With the same "
	"build, a scenario and a seed always reproduce the same run.";

const struct flag help_program_flags[] = {
	{"version", NULL, "print the version and the digest of the sources", .parse = NULL},
	{"data-dir", NULL, "print the directory of the header, manual and scenarios",
	 .parse = NULL},
	{"help", NULL, "print an overview of the commands", .parse = NULL},
	{.name = NULL},
};

const struct command_status help_program_statuses[] = {
	{STATUS_HELD, "success"},
	{STATUS_VIOLATED, "a violation was found, or an expectation was not met"},
	{STATUS_UNUSABLE,
	 "the arguments or the input are invalid, or the output cannot be written"},
	{STATUS_INCONCLUSIVE, "inconclusive: a check could not be completed, or memory ran out"},
	COMMAND_STATUS_DEFECT,
	{STATUS_INTERRUPTED, "interrupted; finished results are kept"},
	{0, NULL},
};

/* ---- Shared by all renderings ---------------------------------------------------------------- */

char *help_reflow(const char *text)
{
	char *copy = memory_checked(strdup(text));
	size_t size = strlen(copy);

	while (size && copy[size - 1] == '\n')
		copy[--size] = '\0';
	for (size_t i = 1; i < size; i++)
		if (text[i] == '\n' && text[i - 1] != '\n' && text[i + 1] != '\n')
			copy[i] = ' ';
	return copy;
}

const char *help_flag_text(const struct flag *flag, char text[HELP_FLAG_TEXT_MAX])
{
	snprintf(text, HELP_FLAG_TEXT_MAX, "--%s%s%s", flag->name, flag->argument ? " " : "",
		 flag->argument ? flag->argument : "");
	return text;
}

char *help_appendix(const struct command *command)
{
	struct text_stream stream;

	if (!command->more)
		return NULL;
	command->more(text_stream_open(&stream));
	return text_stream_close(&stream);
}

/* ---- Pages for the terminal ------------------------------------------------------------------ */

enum { FLAG_COLUMN = 24, SUMMARY_COLUMN = 42, EXAMPLE_INDENT = 6 };

static void print_reflowed(FILE *out, unsigned column, const char *text)
{
	char *reflowed = help_reflow(text);

	text_wrap(out, column, column, reflowed);
	free(reflowed);
}

/* Prints `description` from `column` on, in the next line if `term` leaves no room for it. */
static void print_entry(FILE *out, const char *term, unsigned column, const char *description)
{
	int used = fprintf(out, "  %s", term);

	if (used >= (int)column) {
		fputc('\n', out);
		used = 0;
	}
	fprintf(out, "%*s", (int)column - used, "");
	print_reflowed(out, column, description);
}

static void print_statuses(FILE *out, const struct command_status *list)
{
	fputs("\nExit status:\n", out);
	for (; list->meaning; list++)
		print_reflowed(out, (unsigned)fprintf(out, "  %3d  ", list->status), list->meaning);
}

void help_overview(FILE *out)
{
	char term[TEXT_COLUMNS], flag_text[HELP_FLAG_TEXT_MAX];

	print_reflowed(out, 0, help_introduction);
	fputs("\nUsage: ordeal COMMAND [ARGUMENT...]\n", out);
	for (size_t i = 0; commands[i]; i++) {
		if (command_heading(commands[i]))
			fprintf(out, "\n%s:\n", command_heading(commands[i]));
		snprintf(term, sizeof(term), "ordeal %s", commands[i]->usage);
		print_entry(out, term, SUMMARY_COLUMN, commands[i]->summary);
	}
	for (const struct flag *flag = help_program_flags; flag->name; flag++) {
		snprintf(term, sizeof(term), "ordeal %s", help_flag_text(flag, flag_text));
		print_entry(out, term, SUMMARY_COLUMN, flag->help);
	}
	fputs("\nExamples:\n"
	      "  ordeal run paxos --nodes 5 --loss 10%\n"
	      "  ordeal compare raft paxos 2pc --crash leader\n"
	      "  ordeal fuzz raft --for 1m\n"
	      "  ordeal list scenarios\n"
	      "  ordeal init my-protocol && make -C my-protocol test\n",
	      out);
	print_statuses(out, help_program_statuses);
	fputs("\n`ordeal help COMMAND` lists the options and exit statuses of one command.\n", out);
}

/* A command with many options lists them in this order. */
enum flag_rank { RANK_SHORT, RANK_COMMON, RANK_OTHER };

static enum flag_rank rank_of_flag(const struct flag *flag)
{
	static const char *const common[] = {
		"seed",    "seeds", "runs",     "for",        "vary",       "set",      "bug",
		"plugin",  "exec",  "out",      "json",       "verbose",    "requests", "timeouts",
		"crashes", "model", "format",   "level",      "plot",       "compare",  "viewer",
		"canary",  "bin",   "workload", "node-count", "time-limit", "nemesis",  NULL};

	if (flag->is_short)
		return RANK_SHORT;
	return text_is_among(flag->name, common) ? RANK_COMMON : RANK_OTHER;
}

static void print_flags(FILE *out, const struct flag *list)
{
	enum { UNDIVIDED_MAX = 12 };
	char term[HELP_FLAG_TEXT_MAX];
	unsigned count = 0;

	while (list[count].name)
		count++;
	const bool divided = count > UNDIVIDED_MAX;

	fputs(divided ? "\nCommon options:\n" : "\nOptions:\n", out);
	for (enum flag_rank rank = RANK_SHORT; rank <= RANK_OTHER; rank++) {
		fputs(divided && rank == RANK_OTHER ? "\nOther options:\n" : "", out);
		for (const struct flag *flag = list; flag->name; flag++)
			if (rank == (divided ? rank_of_flag(flag) : RANK_OTHER))
				print_entry(out, help_flag_text(flag, term), FLAG_COLUMN,
					    flag->help);
	}
	print_entry(out, "--help", FLAG_COLUMN, "print this page");
}

/* Only the first paragraph of the description precedes the options. */
void help_command_page(FILE *out, const struct command *command)
{
	char *description = help_reflow(command->what), *details = strstr(description, "\n\n");

	if (details)
		*details = '\0';
	fprintf(out, "Usage: ordeal %s\n\n", command->usage);
	text_wrap(out, 0, 0, description);
	print_flags(out, command->flags);
	fputs("\nExamples:\n", out);
	for (size_t i = 0; command->examples[i]; i += 2) {
		fprintf(out, "  %s\n%*s", command->examples[i], EXAMPLE_INDENT, "");
		print_reflowed(out, EXAMPLE_INDENT, command->examples[i + 1]);
	}
	if (details)
		text_wrap(out, 0, 0, details + 1);
	free(description);
	if (command->more)
		command->more(out);
	print_statuses(out, command->statuses);
}

/* ---- The command ----------------------------------------------------------------------------- */

struct settings {
	bool man, markdown, completion;
};

static int print_pages(int count, char **names)
{
	for (int i = 0; i < count; i++) {
		const struct command *command = command_named(names[i]);

		if (!command)
			return STATUS_UNUSABLE;
		help_command_page(stdout, command);
	}
	return STATUS_HELD;
}

static int run_help(int argc, char **argv)
{
	struct settings settings = {false, false, false};
	int at = 0, status = command_read_options(&help_command, argc, argv, &settings, &at);

	if (status != STATUS_GO_ON)
		return status;
	if (settings.man + settings.markdown + settings.completion + (at < argc) > 1)
		return complain_of("help accepts only one of: command names, --man, --markdown, "
				   "--bash-completion");
	if (at < argc)
		return print_pages(argc - at, argv + at);
	if (settings.man)
		help_print_man_page(stdout);
	else if (settings.markdown)
		help_print_markdown(stdout);
	else if (settings.completion)
		help_print_bash_completion(stdout);
	else
		help_overview(stdout);
	return STATUS_HELD;
}

static const char *const examples[] = {
	"ordeal help run",
	"print the options and exit statuses of `ordeal run`",
	"source <(ordeal help --bash-completion)",
	"enable tab completion in the current bash session",
	NULL,
};
static const struct flag flags[] = {
	{"man", NULL, "print the man page, in roff format", .at = offsetof(struct settings, man)},
	{"markdown", NULL, "print the reference of all commands in Markdown",
	 .at = offsetof(struct settings, markdown)},
	{"bash-completion", NULL, "print the completion script for bash",
	 .at = offsetof(struct settings, completion)},
	{.name = NULL},
};
static const struct command_status statuses[] = {
	{STATUS_HELD, "the help was printed"},
	{STATUS_UNUSABLE, "the arguments are invalid, or the output cannot be written"},
	{0, NULL},
};
const struct command help_command = {
	.name = "help",
	.usage = "help [COMMAND]",
	.summary = "print the help of a command",
	.what = "Prints the help page of a command. Without an argument, prints an overview of all "
		"commands.",
	.examples = examples,
	.flags = flags,
	.statuses = statuses,
	.run = run_help,
};
