/* Everything that is generated from the command and list tables: help, lists and the manual. */
#include "tests/tests.h"

#include "sim/base/text_buffer.h"
#include "sim/cli/commands/help.h"
#include "sim/cli/commands/list.h"
#include "tests/cli/shell.h"

/* Runs `ordeal COMMAND ARGUMENT`, which must succeed and print no line over 100 columns. */
static void expect_narrow_output(const char *command, const char *argument)
{
	char line[200];

	snprintf(line, sizeof(line), "$ORDEAL %s %s >text && test -s text", command, argument);
	EQUAL(shell(line), 0);
	EQUAL(shell("awk 'length > 100' text"), 0);
	printf("%s", shell_out());
	CU_ASSERT_STRING_EQUAL(shell_out(), "");
}

static void help_and_lists_fit_100_columns(void)
{
	shell_begin();
	expect_narrow_output("help", "");
	for (size_t i = 0; commands[i]; i++)
		expect_narrow_output("help", commands[i]->name);
	for (size_t i = 0; list_kind_name(i); i++)
		expect_narrow_output("list", list_kind_name(i));
	EQUAL(shell("$ORDEAL run raft/calm --bug none 2>text; awk 'length > 100' text"), 0);
	CONTAINS(shell_text("text"), "raft.ignores-log");
	CU_ASSERT_STRING_EQUAL(shell_out(), "");
	shell_end();
}

static void commands_list_their_own_statuses(void)
{
	for (size_t i = 0; commands[i]; i++) {
		int previous = -1;
		bool has_usage_error = false;

		CU_ASSERT_PTR_NOT_NULL_FATAL(commands[i]->statuses);
		EQUAL(commands[i]->statuses[0].status, STATUS_HELD);
		for (const struct command_status *at = commands[i]->statuses; at->meaning; at++) {
			CU_ASSERT(at->status > previous);
			previous = at->status;
			has_usage_error |= at->status == STATUS_UNUSABLE;
		}
		CU_ASSERT(has_usage_error);
	}
	shell_begin();
	EQUAL(shell("$ORDEAL help list | sed '1,/^Exit status:/d' | grep -oE '^ +[0-9]+ ' | xargs"),
	      0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "0 2\n");
	shell_end();
}

static void paragraphs_are_reflowed(void)
{
	char *text = help_reflow("one\ntwo\n\nthree\nfour\n");

	CU_ASSERT_STRING_EQUAL(text, "one two\n\nthree four");
	free(text);
}

/* Each row of a Markdown table must have as many unescaped bars as the row above it. */
static void lists_have_a_markdown_form(void)
{
	char line[300];

	shell_begin();
	for (size_t i = 0; list_kind_name(i); i++) {
		snprintf(line, sizeof(line),
			 "$ORDEAL list %s --markdown >text && grep -q '^|---|---|' text && "
			 "sed 's/\\\\|//g' text | awk -F'|' '!/^[|]/ { cells = 0; next } "
			 "cells && NF != cells { exit 1 } { cells = NF }'",
			 list_kind_name(i));
		EQUAL(shell(line), 0);
	}
	EQUAL(shell("$ORDEAL list judges >old && $ORDEAL list checkers | cmp - old"), 0);
	shell_end();
}

/* The Markdown form names the items. Below the highest level, a sample of them is explained. */
static void lists_have_a_line_for_each_item(void)
{
	shell_begin();
	for (size_t i = 0; list_kind_name(i); i++)
		EQUAL(shell_taking(text_printf(
			      "kind=%s; $ORDEAL list $kind >brief && ! grep '^ ' brief && "
			      "$ORDEAL list $kind --markdown | "
			      "sed -nE '/^Options of/q; s/^[|] `([^`]+)` .*/\\1/p' >names && "
			      "test $(wc -l <brief) -le $(($(wc -l <names) * 3 / 2 + 8)) && "
			      "sed -n '1~%dp' names | while read -r name; do "
			      "grep -qF -- \"$name\" brief && $ORDEAL explain \"$name\" >text || "
			      "{ echo $kind $name >&2; exit 1; }; done",
			      list_kind_name(i), by_level(40, 10, 1))),
		      0);
	EQUAL(shell("$ORDEAL explain raft"), 0);
	CONTAINS(shell_out(), "election_timeout");
	CONTAINS(shell_out(), "lost disk");
	shell_end();
}

/* These three limits are private to their modules, so the list repeats their values. */
static void file_limits_are_true(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL list limits"), 0);
	CONTAINS(shell_out(), "history file              1 GiB:");
	CONTAINS(shell_out(), "memory                    1 GiB:");
	CONTAINS(shell_out(), "known-failures file       16 MiB:");
	EQUAL(shell("$ORDEAL help --markdown | grep -cE '`--(max-size|memory) .*default: 1GiB'"),
	      0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "2\n");
	EQUAL(shell("yes '# a comment of exactly 32 bytes' | head -c 16777216 >known && "
		    "$ORDEAL fuzz --protocol single --runs 1 --known known"),
	      0);
	EQUAL(shell("echo >>known && $ORDEAL fuzz --protocol single --runs 1 --known known"), 2);
	shell_end();
}

static void man_page_has_every_option(void)
{
	char text[HELP_FLAG_TEXT_MAX];

	shell_begin();
	EQUAL(shell("$ORDEAL help --man >ordeal.1"), 0);
	EQUAL(shell("sed 's/\\\\-/-/g' ordeal.1"), 0);
	CONTAINS(shell_out(), ".TH ORDEAL 1 ");
	for (size_t i = 0; commands[i]; i++) {
		CONTAINS(shell_out(), commands[i]->usage);
		for (const struct flag *flag = commands[i]->flags; flag->name; flag++)
			CONTAINS(shell_out(), help_flag_text(flag, text));
	}
	/* A line of text must never start with a control character of roff. */
	EQUAL(shell("grep \"^[.']\" ordeal.1 | grep -vE "
		    "'^[.](TH|SH|SS|TP|PP|B|EX|EE|br|sp|nh|ad)\\b'"),
	      1);
	shell_end();
}

static void groff_accepts_the_man_page(void)
{
	REQUIRE("groff");
	shell_begin();
	EQUAL(shell("$ORDEAL help --man >ordeal.1 && groff -man -ww -z ordeal.1"), 0);
	CU_ASSERT_STRING_EQUAL(shell_err(), "");
	shell_end();
}

static void bash_completes_words(void)
{
	static const struct {
		const char *words, *completions;
	} cases[] = {
		{"ru", "run\n"},
		{"--data", "--data-dir\n"},
		{"help shr", "shrink\n"},
		{"list che", "checkers\n"},
		{"run --verb", "--verbose\n"},
		{"fuzz --kno", "--known\n"},
		{"run raft/maj", "raft/majority-partition\n"},
		{"shrink raft/maj", "raft/majority-partition\n"},
		{"run my", "my directory\nmy file.yaml\n"},
		{"run --out my", "my directory\n"},
		{"run --width c", "column\n"},
		{"run --width = c", "column\n"},
		{"run --seed my", ""},
		{"check raft/maj", ""},
		{"run --bug raft.ignores-lo", "raft.ignores-log\n"},
		{"fuzz --protocol = multi", "multipaxos\n"},
		{"init --from multi", "multipaxos\n"},
		{"run --set run.dur", "run.duration=\n"},
		{"run --set nemesis.1.ev", "nemesis.1.every=\n"},
		{"sweep --vary cluster.options.pre_v", "cluster.options.pre_vote=\n"},
		{"run --set name = raft/maj", ""},
		{"run --set name = x raft/maj", "raft/majority-partition\n"},
		{"explain no-response-after-h", "no-response-after-heal\n"},
		{"explain fingerp", "fingerprint\n"},
	};
	char line[100];

	shell_begin();
	shell_file("my file.yaml", "");
	shell_file("try", "source ./script\n"
			  "COMP_WORDS=(ordeal \"$@\") COMP_CWORD=$#\n"
			  "_ordeal\n"
			  "for word in \"${COMPREPLY[@]}\"; do echo \"$word\"; done | sort\n");
	EQUAL(shell("mkdir 'my directory' && $ORDEAL help --bash-completion >script"), 0);
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		snprintf(line, sizeof(line), "bash try %s", cases[i].words);
		EQUAL(shell(line), 0);
		CU_ASSERT_STRING_EQUAL(shell_out(), cases[i].completions);
		CU_ASSERT_STRING_EQUAL(shell_err(), "");
	}
	EQUAL(shell("bash try init --language '' | grep -vx c >offered && "
		    "(cd \"$($ORDEAL --data-dir)/sim/cli/template\" && dirname */manifest) | "
		    "cmp - offered"),
	      0);
	shell_end();
}

CU_TestInfo help_tests[] = {
	{"lists have a line for each item", lists_have_a_line_for_each_item},
	{"every help page and list fits 100 columns", help_and_lists_fit_100_columns},
	{"every command lists its own exit statuses", commands_list_their_own_statuses},
	{"single line breaks in help text become spaces", paragraphs_are_reflowed},
	{"every list has a Markdown form", lists_have_a_markdown_form},
	{"the listed limits on files are true", file_limits_are_true},
	{"the man page has every command and option", man_page_has_every_option},
	{"groff formats the man page without warnings", groff_accepts_the_man_page},
	{"bash completes commands, options, kinds, scenarios and paths", bash_completes_words},
	CU_TEST_INFO_NULL,
};
