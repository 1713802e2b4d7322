/*
 * Finds versions in the records of package managers, which name the files that they have installed.
 * It runs no server and guesses nothing: a program without such a record is identified by its hash.
 */
#include <glob.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/input.h"
#include "sim/base/path.h"
#include "sim/base/tool.h"
#include "sim/external/external.h"
#include "sim/results/report/parts.h"

enum { FILES_MAX = 24, LIST_BYTES_MAX = 64 << 20, SHA256_DIGITS = 64 };

struct programs {
	struct program_file {
		char *named;      /* As the command has it. */
		char *path;       /* Without symbolic links. */
		struct text name; /* Of its package, with the version. Empty if it has none. */
	} list[FILES_MAX];
	size_t count;
};

/* ---- The files ------------------------------------------------------------------------------- */

static void add(struct programs *programs, const char *path)
{
	char *real = programs->count < FILES_MAX && path[0] == '/' ? realpath(path, NULL) : NULL;
	bool known = !real;

	for (size_t i = 0; !known && i < programs->count; i++)
		known = strcmp(programs->list[i].path, real) == 0;
	if (known)
		free(real);
	else
		programs->list[programs->count++] = (struct program_file){
			copy_text(path), real, {0}};
}

/* Adds the host files that a command names and that the run has read, such as Java archives. */
static void add_command(struct programs *programs, const json_t *words)
{
	const json_t *inputs = external_run_diagnostics()->inputs;

	for (size_t i = 0; i < json_array_size(words); i++) {
		const char *rest = json_string_value(json_array_get(words, i));

		for (char *word = copy_text(rest); word; word = path_next_word(&rest)) {
			char *real = word[0] == '/' ? realpath(word, NULL) : NULL;

			if (real && json_object_get(inputs, real))
				add(programs, word);
			free(real);
			free(word);
		}
	}
}

static void collect(struct programs *programs, const json_t *record)
{
	const json_t *steps = json_object_get(record, "steps");
	const json_t *executed = json_object_get(record, "executed");

	for (size_t i = 0; i < json_array_size(steps); i++) {
		const json_t *started = json_object_get(json_array_get(steps, i), "programs");

		for (size_t k = 0; k < json_array_size(started); k++)
			add_command(programs, json_object_get(json_array_get(started, k), "words"));
	}
	for (size_t i = 0; i < json_array_size(executed); i++) {
		const char *path = json_string_value(json_array_get(executed, i));

		if (!strstr(path, "/ld-linux")) /* Nearly every program has this interpreter. */
			add(programs, path);
	}
}

/* ---- Debian ---------------------------------------------------------------------------------- */

/* A package may list /bin/sh, although /bin is a link to /usr/bin. */
static bool list_has(const char *list, const char *path)
{
	struct text line = {0};
	const bool has_alias = strncmp(path, "/usr/", strlen("/usr/")) == 0 &&
			       path_is_same_file(path, path + strlen("/usr"));

	text_add(&line, "\n%s\n", path);
	bool found = strstr(list, line.bytes);

	line.bytes[strlen("/usr")] = '\n';
	found = found || (has_alias && strstr(list, line.bytes + strlen("/usr")));
	free(line.bytes);
	return found;
}

/* `dpkg-query --search` takes several times as long, and treats a path as a pattern. */
static void find_in_debian_list(struct programs *programs, const char *file)
{
	char package[NAME_MAX + 1], *version = NULL;
	struct input list;

	if (!input_read(file, LIST_BYTES_MAX, &list))
		return;
	snprintf(package, sizeof(package), "%s", strrchr(file, '/') + 1);
	*strrchr(package, '.') = '\0';
	for (size_t i = 0; i < programs->count; i++) {
		struct program_file *program = &programs->list[i];

		if (program->name.size || !list_has(list.text, program->path))
			continue;
		if (!version)
			version = tool_output((const char *[]){"dpkg-query", "--show",
							       "--showformat=${Package} ${Version}",
							       package, NULL});
		if (version)
			text_add(&program->name, "%s (Debian package)", version);
	}
	free(version);
	free(list.text);
}

static void find_in_debian(struct programs *programs)
{
	glob_t lists = {0};

	glob("/var/lib/dpkg/info/*.list", 0, NULL, &lists);
	for (size_t i = 0; i < lists.gl_pathc; i++)
		find_in_debian_list(programs, lists.gl_pathv[i]);
	globfree(&lists);
}

/* ---- conda ----------------------------------------------------------------------------------- */

static void find_in_conda_record(struct program_file *program, const char *file, const char *below)
{
	json_t *package = json_load_file(file, 0, NULL);
	const json_t *files = json_object_get(package, "files");
	const char *name = json_get_text(package, "name");
	const char *version = json_get_text(package, "version");

	for (size_t i = 0; name && version && i < json_array_size(files); i++) {
		const char *path = json_string_value(json_array_get(files, i));

		if (path && !program->name.size && strcmp(path, below) == 0)
			text_add(&program->name, "%s %s (conda package)", name, version);
	}
	json_decref(package);
}

static void find_in_conda(struct program_file *program)
{
	for (const char *slash = program->path; (slash = strchr(slash + 1, '/'));) {
		struct text pattern = {0};
		glob_t records = {0};

		for (const char *at = program->path; at < slash; at++)
			text_add(&pattern, strchr("*?[\\", *at) ? "\\%c" : "%c", *at);
		text_add(&pattern, "/conda-meta/*.json");
		glob(pattern.bytes, 0, NULL, &records);
		for (size_t i = 0; i < records.gl_pathc && !program->name.size; i++)
			find_in_conda_record(program, records.gl_pathv[i], slash + 1);
		globfree(&records);
		free(pattern.bytes);
	}
}

/* ---- The list -------------------------------------------------------------------------------- */

static void write_unpackaged(FILE *out, const char *path)
{
	char *sum = tool_output((const char *[]){"sha256sum", "--zero", path, NULL});

	fprintf(out, "%s: in no package, version unknown", path);
	if (sum && strlen(sum) > SHA256_DIGITS)
		fprintf(out, "; SHA-256 %.*s", SHA256_DIGITS, sum);
	fputc('\n', out);
	free(sum);
}

static bool is_listed(const struct programs *programs, size_t index)
{
	for (size_t i = 0; i < index; i++)
		if (programs->list[i].name.size &&
		    strcmp(programs->list[i].name.bytes, programs->list[index].name.bytes) == 0)
			return true;
	return false;
}

void versions_write(FILE *out, const struct report *report)
{
	struct programs programs = {0};

	collect(&programs, report->record);
	find_in_debian(&programs);
	for (size_t i = 0; i < programs.count; i++) {
		struct program_file *program = &programs.list[i];

		if (!program->name.size)
			find_in_conda(program);
		if (!program->name.size)
			write_unpackaged(out, program->named);
		else if (!is_listed(&programs, i))
			fprintf(out, "%s: %s\n", program->named, program->name.bytes);
	}
	for (size_t i = 0; i < programs.count; i++) {
		free(programs.list[i].named);
		free(programs.list[i].path);
		free(programs.list[i].name.bytes);
	}
}
