/* Corrects the command's name and its operands, and prints the result. */
#include "sim/cli/retry/retry.h"

#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "protocols/registry.h"
#include "sim/cli/args/shipped.h"
#include "sim/cli/commands/list.h"
#include "sim/cli/retry/line.h"
#include "sim/results/io/file_kind.h"
#include "sim/scenario/setting.h"
#include "sim/scenario/spelling.h"
#include "sim/scenario/yaml/suggest.h"
#include "sim/world/guard/contract.h"

void retry_quote(struct text *out, const char *word)
{
	struct text_stream stream;

	shell_word(text_stream_open(&stream), word);
	char *quoted = text_stream_close(&stream);

	text_add(out, "%s", quoted);
	free(quoted);
}

/* Adds `corrected` in place of `word`. If it is NULL, the line has no correction. */
static void replace_operand(struct retry_line *line, const char *word, const char *corrected)
{
	line->failed |= !corrected;
	line->changed |= corrected && strcmp(word, corrected) != 0;
	retry_quote(&line->operands, corrected ? corrected : word);
}

/* ---- Scenarios ------------------------------------------------------------------------------- */

static bool is_builtin_scenario(const char *word)
{
	char *path = shipped_scenario_find(word);
	const bool found = path || spelling_find_protocol(word);

	free(path);
	return found;
}

/* Returns the protocol with which `*name` starts, as in 2pc/calm, and skips it. May return NULL. */
static const struct protocol *take_protocol(const char **name, const char *separators)
{
	const size_t length = strcspn(*name, separators);
	char *first = text_printf("%.*s", (int)length, *name);
	const struct protocol *protocol = (*name)[length] ? spelling_find_protocol(first) : NULL;

	*name += protocol ? length + 1 : 0;
	free(first);
	return protocol;
}

/* If the word starts with a protocol, only that protocol's scenarios are candidates. */
static void correct_scenario_name(struct retry_line *line, const char *word)
{
	struct suggestion search = {.written = word};
	const struct protocol *wanted = take_protocol(&search.written,
						      strchr(word, '/') ? "/" : "-");
	struct shipped_scenarios list;

	for (unsigned i = 0; protocols[i] && !wanted; i++)
		suggest_offer(&search, protocols[i]->name, protocols[i]->name, NULL, NULL);
	if (!wanted) /* See registry_alias(). */
		suggest_offer(&search, "paxos", "paxos", NULL, NULL);
	shipped_scenarios_find(&list);
	for (size_t i = 0; i < list.count; i++) {
		const char *name = list.names[i], *rest = name, *file = strchr(name, '/') + 1;
		const struct protocol *of_folder = take_protocol(&rest, "/");
		const struct protocol *of_file = take_protocol(&file, "-");

		if (!wanted)
			suggest_offer(&search, name, name, NULL, NULL);
		else if (wanted == (of_file ? of_file : of_folder))
			suggest_offer(&search, name, file, NULL, NULL);
	}
	replace_operand(line, word,
			search.count > 2 && !wanted      ? NULL
			: line->reading && search.second ? search.second
							 : search.best);
	if (line->failed && !(line->notes.size && strstr(line->notes.bytes, "list scenarios")))
		text_add(&line->notes, "  see: ordeal list scenarios%s%s\n", wanted ? " " : "",
			 wanted ? wanted->name : ", or ordeal list for the protocols");
	shipped_scenarios_free(&list);
}

/* Notes the protocol of a scenario file, and the number of its faults. */
static void inspect_scenario(struct retry_line *line, const char *word)
{
	char *path = access(word, F_OK) == 0 ? copy_text(word) : shipped_scenario_find(word);
	struct node *root = path && !file_is_stream(path)
				    ? scenario_read_tree(path, &(struct complaints){0})
				    : NULL;
	const struct node *faults = tree_find(root, "faults");
	const struct node *protocol = tree_find(tree_find(root, "cluster"), "protocol");

	line->faults = faults ? faults->count : 0;
	if (protocol && protocol->text)
		line->protocol = spelling_find_protocol(protocol->text);
	tree_free(root);
	free(path);
}

/* A file name is corrected only to the shipped scenario that it spells exactly. */
static void correct_file_name(struct retry_line *line, const char *word)
{
	static const char folder[] = "scenarios/";
	const char *start = strncmp(word, folder, strlen(folder)) == 0 ? word + strlen(folder)
								       : word;
	char *name = text_printf("%.*s", (int)strcspn(start, "."), start);

	replace_operand(line, word, strchr(name, '/') && is_builtin_scenario(name) ? name : NULL);
	free(name);
}

static void add_scenario_operand(struct retry_line *line, const char *word)
{
	char *file = text_printf("%s.yaml", word);
	const char *rest = word;
	const struct protocol *first = take_protocol(&rest, ",");

	if (!fnmatch("*.so", word, 0) && access(word, F_OK) == 0 &&
	    retry_find_flag(line->command, "plugin")) {
		line->changed = true;
		retry_add_flag(line, retry_find_flag(line->command, "plugin"), word);
	} else if (access(word, F_OK) == 0 || is_builtin_scenario(word) ||
		   (line->loads_code && !strpbrk(word, "/.="))) {
		if (line->command == &sweep_command && line->operands.size &&
		    spelling_find_protocol(word))
			line->better = &compare_command;
		inspect_scenario(line, word);
		retry_quote(&line->operands, word);
	} else if (access(file, F_OK) == 0) {
		replace_operand(line, word, file);
	} else if (first) {
		replace_operand(line, word, first->name);
		retry_operand(line, rest);
	} else if (strchr(word, '=')) {
		line->changed = true;
		retry_add_flag(line, retry_find_flag(line->command, "set"), word);
	} else if (strchr(word, '.')) {
		correct_file_name(line, word);
	} else if (!strcmp(word, "vs") || !strcmp(word, "and")) {
		line->changed = true;
	} else {
		correct_scenario_name(line, word);
	}
	free(file);
}

/* ---- Commands -------------------------------------------------------------------------------- */

static struct suggestion search_commands(const char *word)
{
	struct suggestion search = {.written = word};

	for (size_t i = 0; commands[i]; i++)
		suggest_offer(&search, commands[i], commands[i]->name, NULL, commands[i]->summary);
	return search;
}

static struct suggestion search_lists(const char *word)
{
	struct suggestion search = {.written = word};

	for (size_t i = 0; list_kind_name(i); i++)
		suggest_offer(&search, list_kind_name(i), list_kind_name(i), NULL, NULL);
	return search;
}

void retry_operand(struct retry_line *line, const char *word)
{
	const struct command *command = line->command;
	const struct suggestion kind = search_lists(word), named = search_commands(word);
	const bool is_first = !line->operands.size, is_file = access(word, F_OK) == 0;
	const bool is_protocol = spelling_find_protocol(word) != NULL;

	if (command == &list_command && is_first && is_protocol) {
		replace_operand(line, word,
				*line->unread && search_lists(*line->unread).score >= SUGGEST_SAME
					? *line->unread++
					: "scenarios");
		retry_quote(&line->operands, word);
	} else if (command == &list_command && is_first) {
		replace_operand(line, word, suggest_result(&kind));
	} else if (is_first && !is_file &&
		   (kind.score >= SUGGEST_PLURAL || (is_protocol && command != &show_command)) &&
		   (command == &help_command || command == &show_command ||
		    command == &explain_command)) {
		line->better = &list_command;
	} else if (command == &help_command) {
		const struct command *topic = suggest_result(&named);

		replace_operand(line, word, topic ? topic->name : NULL);
	} else if ((command == &report_command || command == &check_command) &&
		   (is_file ? strstr(word, ".yaml") != NULL : is_builtin_scenario(word))) {
		line->better = command == &check_command && is_file ? &lint_command : &run_command;
	} else if (retry_find_flag(command, "set") && command != &maelstrom_command) {
		add_scenario_operand(line, word);
	} else {
		retry_quote(&line->operands, word);
	}
}

/* Sets the command, and consumes the first word unless it is an operand. */
static void choose_command(struct retry_line *line)
{
	const char *word = *line->unread;
	const struct suggestion command = search_commands(word);
	const unsigned as_list = search_lists(word).score;
	const struct flag *of_run = retry_find_flag(&run_command, word);

	if (as_list >= SUGGEST_TYPO && as_list > command.score) {
		line->command = &list_command;
	} else if (strchr(word, '/') || strstr(word, ".yaml") ||
		   (command.score < SUGGEST_SAME && spelling_find_protocol(word))) {
		line->command = &run_command;
	} else if (!command.score && of_run && !of_run->argument) { /* ordeal trace raft */
		line->command = &run_command;
		line->implied = of_run;
		line->unread++;
	} else {
		line->command = suggest_result(&command);
		line->unread++;
	}
	line->changed = line->command && strcmp(word, line->command->name) != 0;
}

/* ---- The whole line -------------------------------------------------------------------------- */

static void free_line(struct retry_line *line)
{
	free(line->operands.bytes);
	free(line->options.bytes);
	free(line->notes.bytes);
}

static struct retry_line read_words(struct retry_line line)
{
	text_append(&line.operands, "", 0);
	text_append(&line.options, "", 0);
	text_append(&line.notes, "", 0);
	if (line.implied)
		retry_add_flag(&line, line.implied, NULL);
	while (line.command && *line.unread && strcmp(*line.unread, "--") != 0) {
		const char *word = *line.unread++;

		if (word[0] == '-' && word[1])
			retry_option(&line, word);
		else
			retry_operand(&line, word);
	}
	while (*line.unread)
		retry_quote(&line.options, *line.unread++);
	return line;
}

static struct retry_line correct_line(const char *const *words, enum number_reading reading)
{
	enum { SWITCHES_MAX = 3 }; /* From report to run, to sweep, and to compare. */
	struct retry_line start = {.unread = words, .reading = reading};

	for (; *words; words++) {
		const char *word = *words;
		const struct protocol *named = spelling_find_protocol(word);

		start.protocols += named != NULL;
		start.lacks_coordinator |= named && !protocol_observes(named, SAW_TXN_BEGUN);
		if (!start.protocol)
			start.protocol = strchr(word, '/') ? take_protocol(&word, "/") : named;
		start.loads_code |= !strncmp(word, "--plu", 5) || !strncmp(word, "--ex", 4) ||
				    !fnmatch("*.so", word, 0);
	}
	choose_command(&start);
	struct retry_line line = read_words(start);

	for (unsigned i = 0; line.better && i < SWITCHES_MAX; i++) {
		start.command = line.better;
		start.changed = true;
		free_line(&line);
		line = read_words(start);
	}
	return line;
}

/* Returns whether the command's usage requires an operand, and no option replaces it. */
static bool lacks_operand(const struct retry_line *line)
{
	const char *operands = strchr(line->command->usage, ' ');
	const bool is_required = operands &&
				 (operands[1] != '[' || line->command == &explore_command);

	return is_required && !line->operands.size && !line->loads_code &&
	       !strstr(line->options.bytes, " --protocol") &&
	       !strstr(line->options.bytes, " --help");
}

void retry_print(FILE *out, const char *program, const char *const *words)
{
	char *printed = NULL;

	if (words[0] && (!strcmp(words[0], "version") || !strcasecmp(words[0], "-v"))) {
		fprintf(out, "  try: %s --version\n", program);
		return;
	}
	for (enum number_reading reading = 0; words[0] && reading < NUMBER_READINGS; reading++) {
		struct retry_line line = correct_line(words, reading);

		fputs(reading ? "" : line.notes.bytes, out);
		if (line.changed && !line.failed && !line.better && !lacks_operand(&line)) {
			char *text = text_printf("%s%s%s", line.command->name, line.operands.bytes,
						 line.options.bytes);

			if (!printed || strcmp(printed, text) != 0)
				fprintf(out, "  %s %s %s\n", printed ? "or: " : "try:", program,
					text);
			free(printed);
			printed = text;
		}
		free_line(&line);
	}
	free(printed);
}
