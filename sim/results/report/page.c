/*
 * Writes report.md. All text of users and servers is in indented code blocks, which no content can
 * end, except for the server's name, which has no special characters.
 */
#include <ctype.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/encoding.h"
#include "sim/base/memory.h"
#include "sim/base/shell.h"
#include "sim/base/text_buffer.h"
#include "sim/base/version.h"
#include "sim/check/rules.h"
#include "sim/faults/faults.h"
#include "sim/results/formats/program_errors.h"
#include "sim/results/report/parts.h"
#include "sim/run/experiments/restart.h"
#include "sim/scenario/reader.h"
#include "sim/scenario/sharing/mask.h"
#include "sim/transactions/levels.h"

enum { LINE_BYTES_MAX = 1000, BLOCK_LINES_MAX = 400, FILE_LINES_MAX = 20 };

typedef void block_writer(FILE *out, const struct report *report);

/* Writes the output of `writer` as a code block, after `heading`. If it is empty, this omits both
 * and returns false. */
static bool write_block(FILE *out, const char *heading, block_writer *writer,
			const struct report *report)
{
	struct text_stream stream;
	unsigned count = 0;

	writer(text_stream_open(&stream), report);
	char *text = mask_text(text_stream_close(&stream));

	free(stream.text);
	if (stream.size)
		fprintf(out, "\n%s\n\n", heading);
	for (char *rest = text; rest && *rest && count++ <= BLOCK_LINES_MAX;) {
		char *line = strsep(&rest, "\n");
		const bool is_long = strlen(line) > LINE_BYTES_MAX;

		if (is_long)
			line[LINE_BYTES_MAX] = '\0';
		text_make_printable(line);
		fprintf(out, "    %s%s\n", count > BLOCK_LINES_MAX ? "[more lines omitted]" : line,
			is_long ? "..." : "");
	}
	free(text);
	return stream.size > 0;
}

static json_t *node_disk(const struct report *report)
{
	char name[16];

	snprintf(name, sizeof(name), "n%u", report->node + 1);
	return json_object_get(report_disks(report, report->set), name);
}

/* ---- The failure ----------------------------------------------------------------------------- */

static bool is_self_reported(const struct report *report)
{
	return report->violation->rule_id == RULE_RACE_REPORTED ||
	       report->violation->rule_id == RULE_ASSERTION_FAILED;
}

static void write_title(FILE *out, const struct report *report)
{
	const char *rule = rule_table[report->violation->rule_id].description;

	fprintf(out, "# `%s`", json_get_text(node_disk(report), "name"));
	if (report->is_crash)
		fputs(report->violation->rule_id == RULE_RACE_REPORTED ? " reports a data race\n"
		      : is_self_reported(report)                       ? " fails an assertion\n"
								       : " exits unexpectedly\n",
		      out);
	else
		fprintf(out, " violates %s: %c%.*s\n", judges[report->violation->judge].name,
			tolower((unsigned char)rule[0]), (int)strlen(rule) - 2, rule + 1);
	fputs("\nOrdeal " ORDEAL_RELEASE " found this by running the unmodified programs on a "
	      "simulated network and disk.\nYou do not need Ordeal to examine it.\n",
	      out);
}

static void write_observed(FILE *out, const struct report *report)
{
	const struct violation *violation = report->violation;
	char time[TIME_TEXT_MAX];
	const bool is_register = violation->judge == JUDGE_LINEARIZABILITY;

	if (!violation->fact_count || !(is_register || report->is_crash)) {
		text_wrap(out, 0, 0, violation->sentence); /* It includes the facts. */
		return;
	}
	for (unsigned i = 0; i < violation->fact_count; i++)
		fprintf(out, "%s: n%u %s\n", time_text(violation->fact[i].fact.time, time),
			violation->fact[i].fact.process + 1u, violation->fact[i].what);
	if (is_register)
		fputs("No order of the operations on this key explains these results.\n", out);
	if (violation->restart != RESTART_UNKNOWN)
		fprintf(out, "n%u %s.\n", violation->process + 1U,
			restart_texts[violation->restart]);
}

static void write_log(FILE *out, const struct report *report)
{
	program_errors_print_excerpt(out, report->folder);
}

static void write_stacks(FILE *out, const struct report *report)
{
	program_errors_print_stacks(out, "", report->run->recorded, SIZE_MAX, false);
}

static void write_failed_calls(FILE *out, const struct report *report)
{
	char *path = text_printf("%s/verdict.json", report->folder);
	json_t *verdict = json_load_file(path, 0, NULL);

	program_errors_print_failed_calls(out, "", verdict);
	json_decref(verdict);
	free(path);
}

static void write_client_errors(FILE *out, const struct report *report)
{
	program_errors_print_client_errors(out, report->folder);
}

static void write_failure(FILE *out, const struct report *report)
{
	fprintf(out, "\n## Expected\n\n%s\n",
		is_self_reported(report) ? "The server reports no race and no failed assertion."
		: report->is_crash
			? "The server does not exit by itself, also when it restarts after a fault."
		: report->violation->judge == JUDGE_LIVENESS
			? "After the faults have ended, the cluster serves requests again."
			: judges[report->violation->judge].rule);
	write_block(out,
		    report->is_crash
			    ? "## Observed"
			    : "## Observed\n\nNodes are n1, n2, ..., clients c1, c2, ..., and keys "
			      "k0, k1, ...\n`history.jsonl` has all client operations.",
		    write_observed, report);
	write_block(out, "Call stacks, with the innermost function first:", write_stacks, report);
	write_block(out, "The last calls that injected faults have failed:", write_failed_calls,
		    report);
	write_block(out, "From `log.txt`:", write_log, report);
	write_block(out, "The most frequent errors that clients got:", write_client_errors, report);
}

/* ---- The configuration ----------------------------------------------------------------------- */

static void write_words(FILE *out, const json_t *words, const char *remark)
{
	if (!json_array_size(words))
		return;
	fputc('$', out);
	for (size_t i = 0; i < json_array_size(words); i++)
		shell_word(out, json_string_value(json_array_get(words, i)));
	fprintf(out, "%s\n", remark);
}

static void write_configuration(FILE *out, const struct report *report)
{
	const json_t *programs = json_object_get(node_disk(report), "programs");
	const char *name;
	json_t *value;
	size_t index;

	json_object_foreach (json_object_get(node_disk(report), "env"), name, value) {
		struct text assignment = {0};

		text_add(&assignment, "%s=" MASKED_VALUE, name);
		fputs("$ export", out);
		shell_word(out, assignment.bytes);
		fputc('\n', out);
		free(assignment.bytes);
	}
	json_array_foreach(json_object_get(node_disk(report), "seed"), index, value)
		write_words(out, value, "  # once, to create the disk");
	json_array_foreach(json_object_get(node_disk(report), "setup"), index, value)
		write_words(out, value, "  # once, before the first start");
	json_array_foreach(programs, index, value)
		write_words(out, json_object_get(value, "words"), "");
	json_object_foreach (json_object_get(node_disk(report), "files"), name, value) {
		const char *rest = json_string_value(value);

		fprintf(out, "--- %s, as it was installed\n", name);
		for (unsigned i = 0; *rest && i <= FILE_LINES_MAX; i++) {
			int length = (int)strcspn(rest, "\n");

			fprintf(out, i < FILE_LINES_MAX ? "%.*s\n" : "[more lines omitted]\n",
				length, rest);
			rest += length + (rest[length] == '\n');
		}
	}
}

static void write_sql(FILE *out, const struct report *report)
{
	static const char *const keys[] = {"create", "session", "read", "append", "write", "cas"};
	const json_t *sql = json_object_get(node_disk(report), "sql"), *statement;
	const uint32_t checked = report->run->record->result.isolation;
	char levels[ISOLATION_TEXT_MAX];
	size_t index;

	if (sql)
		fprintf(out, "Requested isolation level: %s\n", json_get_text(sql, "isolation"));
	if (checked)
		fprintf(out, "Checked isolation level: %s\n", isolation_format(checked, levels));
	for (size_t i = 0; i < sizeof(keys) / sizeof(keys[0]); i++)
		json_array_foreach(json_object_get(sql, keys[i]), index, statement)
			fprintf(out, "%s: %s\n", keys[i], json_string_value(statement));
}

static void write_setup(FILE *out, const struct report *report)
{
	const unsigned nodes = scenario_nodes(report->run->scenario);
	char heading[200];

	write_block(out, "## Version", versions_write, report);
	snprintf(heading, sizeof(heading),
		 "## Configuration\n\nThe cluster has %u node%s. This is n%u, at %s, in the "
		 "directory "
		 "`/node`:",
		 nodes, plural(nodes), report->node + 1,
		 json_get_text(node_disk(report), "address"));
	write_block(out, heading, write_configuration, report);
	write_block(out, "The clients' transactions:", write_sql, report);
}

/* ---- The steps ------------------------------------------------------------------------------- */

static void write_steps(FILE *out, const struct report *report)
{
	steps_write(out, report, true);
}

static void write_fault_meanings(FILE *out, const struct report *report)
{
	struct world *world = report->run->world;
	bool explained[FAULT_KINDS] = {false};

	causes_print(out, "", report->causes, false);
	for (unsigned i = 0; i < faults_count(world); i++) {
		const enum fault_number kind = faults_fault(world, i)->kind;

		if (explained[kind] || !report_has_fault(report, faults_state(world, i)))
			continue;
		explained[kind] = true;
		fprintf(out, "%s: %s\n", fault_kinds[kind].name,
			fault_kinds[kind].on_server ? fault_kinds[kind].on_server
						    : fault_kinds[kind].help);
	}
	if (steps_have_partial_heal(report))
		fputs("partial heal: Only a quorum is restored, and it must work alone.\n", out);
	else if (!json_array_size(report->causes))
		fputs("No fault was injected before the failure.\n", out);
}

static void write_needs(FILE *out, const struct report *report)
{
	char *heading = text_printf("The simulated disk (model `%s`) did the following. The "
				    "failure may need only a part of it:",
				    json_get_text(node_disk(report), "file_system"));

	write_block(
		out,
		"## What the failure needs\n\nThe run has these faults and settings. `ordeal "
		"fuzz` and `ordeal shrink` try to remove each one,\nand to replace a fault with "
		"a milder one, such as a power cut with a kill.",
		write_fault_meanings, report);
	if (!write_block(out, heading, needs_write, report))
		fputs("\nNo unsynced change was lost, and no disk reported an error.\n", out);
	free(heading);
}

/* ---- The reproduction ------------------------------------------------------------------------ */

/* The server's own tool, by the type of Ordeal's client. The port follows `command`, and the number
 * of the key follows `read`. `dump` shows all keys, and replaces a member that is NULL. */
static const struct tool {
	const char *client, *command;
	int64_t default_port;
	const char *dump, *read, *write;
} tools[] = {{"etcd", "etcdctl --endpoints 127.0.0.1:", 2379, "get --prefix '' --write-out fields",
	      "get k", "put probe 1"},
	     {"redis", "redis-cli --no-raw -p ", 6379, "keys '*'", "get k", "set probe 1"},
	     {"zookeeper", "/usr/share/zookeeper/bin/zkCli.sh -server 127.0.0.1:", 2181, "ls -R /",
	      "get /k", "create /probe 1"},
	     {"postgres", "pg_dump -h 127.0.0.1 -U postgres -p ", 5432, "--data-only", NULL, NULL}};

/* A read shows a wrong value. A write shows an outage, and may be what a crash waits for. */
static void write_tool(FILE *out, const struct report *report, const struct tool *tool)
{
	const int64_t port = json_get_integer(node_disk(report), "port");

	fprintf(out, " %s%" PRId64 " ", tool->command, port ? port : tool->default_port);
	if (report->is_outage && tool->write)
		fputs(tool->write, out);
	else if (report->violation->judge == JUDGE_LINEARIZABILITY && tool->read)
		fprintf(out, "%s%" PRIu64, tool->read,
			(uint64_t)report->run->record->result.linearizability.key);
	else
		fputs(tool->dump, out);
}

static void write_command(FILE *out, const struct report *report)
{
	const char *client = json_get_text(node_disk(report), "client");
	const int64_t port = json_get_integer(node_disk(report), "port");
	const struct tool *tool = NULL;

	for (size_t i = 0; client && i < sizeof(tools) / sizeof(tools[0]); i++)
		if (strcmp(client, tools[i].client) == 0)
			tool = &tools[i];
	fputs("sh run.sh", out);
	if (tool)
		write_tool(out, report, tool);
	else if (port && !report->is_crash)
		fprintf(out,
			" # Add a client command for 127.0.0.1:%" PRId64
			"; scenario.yaml has the requests.",
			port);
	fputc('\n', out);
}

static void write_inputs(FILE *out, const struct report *report)
{
	const char *assignment;
	json_t *input;

	json_object_foreach (report->inputs, assignment, input)
		fprintf(out, "export %s=...  # %s\n", json_get_text(input, "variable"),
			json_get_text(input, "meaning"));
}

static void write_differences(FILE *out, const struct report *report)
{
	static const char *const sets[] = {RECORDER_BOOT, RECORDER_FAILURE, RECORDER_OTHER_BOOTS};
	const char *node;
	json_t *disk;

	for (size_t set = 0; set < sizeof(sets) / sizeof(sets[0]); set++)
		json_object_foreach (report_disks(report, sets[set]), node, disk) {
			const json_t *lines = json_object_get(disk, "differences");

			for (size_t i = 0; i < json_array_size(lines); i++)
				fprintf(out, RECORDER_DISKS "/%s/%s%s\n", sets[set], node,
					json_string_value(json_array_get(lines, i)));
		}
}

/* The effect of an earlier fault is on the saved disks. */
static void write_omitted_faults(FILE *out, const struct report *report)
{
	struct world *world = report->run->world;
	const int64_t boot = json_get_integer(json_object_get(report->record, RECORDER_BOOT),
					      "time");
	char text[FAULT_TEXT_MAX], time[TIME_TEXT_MAX];

	for (unsigned i = 0; i < faults_count(world); i++) {
		const struct fault_state *state = faults_state(world, i);
		const enum fault_number kind = faults_fault(world, i)->kind;

		if (fault_has(kind, FAULT_IN_SCRIPT) || script_fails_syncs(report, i) ||
		    !report_has_fault(report, state) ||
		    (state->state == FAULT_OVER && state->ended <= boot))
			continue;
		faults_describe(world, i, text);
		fprintf(out, "%s: %s\n", time_text(state->began, time), text);
	}
	if (steps_have_partial_heal(report) && faults_cut_for_ever(world))
		fprintf(out, "partial heal: %s\n", faults_describe_heal(world, text));
	if (!distribution_is_zero(&world->setup->clock_offset) || world->setup->drift_ppm)
		fputs("clock skew: all nodes use the host's clock\n", out);
}

/* Says which output of run.sh confirms the failure. */
static void write_symptom(FILE *out, const struct report *report)
{
	if (is_self_reported(report))
		fputs("If the failure repeats, it is in the server's log or "
		      "`assertions.jsonl`.\n\n",
		      out);
	else if (report->is_crash)
		fputs("If the failure repeats, the script prints the server's log and exit status, "
		      "and exits with 1.\nIf a server cannot start for another reason, it exits "
		      "with 2.\n\n",
		      out);
	else if (report->is_outage)
		fputs("If the failure repeats, a node does not become ready, or a request "
		      "fails.\n\n",
		      out);
	else
		fputs("Compare the data that a client reads with the operations under "
		      "\"Observed\".\n\n",
		      out);
}

static void write_reproduction(FILE *out, const struct report *report)
{
	const json_t *boot = json_object_get(report->record, RECORDER_BOOT);
	const bool from_boot = strcmp(report->set, RECORDER_BOOT) == 0;
	char time[TIME_TEXT_MAX];

	write_block(out, "## Reproduce\n\nIn the folder of this page, on Linux:", write_command,
		    report);
	write_block(out, "The report omits the values of environment variables. Set them first:",
		    write_inputs, report);
	fputs("\nIf the servers use files of your project, set `PROJECT_DIR` to its folder.\n",
	      out);
	fprintf(out,
		"\nThis starts the real servers on a copy of `disks/%s`, in private namespaces, "
		"and "
		"runs its\narguments on n%u. It needs `unshare` and `ip`, but no root. %s\n\n",
		report->set, report->node + 1,
		from_boot ? "It repeats later kills, restarts,\ncommands, full disks and, with "
			    "`strace`, periods of failing syncs, but no client requests.\nA node "
			    "that was down starts only when it restarted in the run."
			  : "It shows the state that the\nfailure has left, and repeats no faults. "
			    "Nodes that were down start too, so that you can read their data.");
	write_symptom(out, report);
	if (!from_boot || json_object_get(boot, "node"))
		fputs("**The failing build wrote these disks, so the script can test only a fix of "
		      "recovery.**\nA build that no longer writes this state may still fail on it. "
		      "Test that build with Ordeal.\n\n",
		      out);
	if (json_object_get(boot, "node"))
		fprintf(out, "- `disks/boot`: all nodes' files when %s restarted at %s.\n",
			json_get_text(boot, "node"),
			time_text(json_get_integer(boot, "time"), time));
	else
		fputs("- `disks/boot`: each node's files at its only start.\n", out);
	fprintf(out, "- `disks/failure`: all nodes' files at the failure, at %s.\n",
		time_text(report->violation->time, time));
	if (json_object_size(report_disks(report, RECORDER_OTHER_BOOTS)))
		fputs("- `disks/other-boots`: other nodes' files at their own last restarts.\n",
		      out);
	write_block(out, "**These files differ from the originals:**", write_differences, report);
	if (from_boot)
		write_block(
			out,
			"**The command may not show the failure, because it omits these faults:**",
			write_omitted_faults, report);
	fputs("\nWith Ordeal, `ordeal run` on the `scenario.yaml` of this report repeats all "
	      "faults and\n"
	      "requests. Run it in the project's folder.\n",
	      out);
	if (json_object_size(report->inputs))
		fputs("First replace each `" MASKED_VALUE "` in that file with its value.\n", out);
}

void page_write(FILE *out, const struct report *report)
{
	write_title(out, report);
	write_failure(out, report);
	write_setup(out, report);
	write_block(out,
		    "## Steps\n\nTimes are in seconds. A long history is reduced to the operations "
		    "on the failing keys.\nEach is listed when its reply arrives, which can be "
		    "after its server has stopped.\nOne that was still open is listed at its "
		    "invocation. `steps.txt` also lists each lost write.",
		    write_steps, report);
	write_needs(out, report);
	write_reproduction(out, report);
	fprintf(out, "For the usual causes, run `ordeal explain %s`.\n",
		rule_table[report->violation->rule_id].id);
}
