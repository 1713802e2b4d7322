/* See init_workflow.h. Git itself is optional: it only refines the result. */
#include "sim/cli/project/init_workflow.h"

#include <ctype.h>
#include <errno.h>
#include <jansson.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/status.h"
#include "sim/base/text_buffer.h"
#include "sim/base/tool.h"
#include "sim/base/version.h"
#include "sim/cli/args/shipped.h"

#define NIGHTLY_END         ".nightly.yml"
#define GIT(directory, ...) tool_output((const char *[]){"git", "-C", directory, __VA_ARGS__, NULL})

/* A work tree or a submodule has a file .git instead of a directory. */
char *init_repository_root(const char *directory)
{
	char *root = realpath(directory, NULL);

	for (bool is_below = false; root && root[0]; is_below = true) {
		if (new_files_taken(root, ".git")) {
			char *ignored = is_below ? GIT(directory, "check-ignore", ".") : NULL;

			if (!ignored && strcmp(root, shipped_data_dir()) != 0)
				return root;
			free(ignored);
			break;
		}
		*strrchr(root, '/') = '\0';
	}
	free(root);
	return NULL;
}

/* Returns the default branch, or NULL if it is unknown. The caller frees it. */
static char *default_branch(const char *root)
{
	char *branch = GIT(root, "for-each-ref", "--format=%(symref:lstrip=3)",
			   "refs/remotes/origin/HEAD");
	char *usual = GIT(root, "show-ref", "main", "master");

	if (branch && !branch[0]) {
		free(branch);
		branch = usual ? NULL : GIT(root, "symbolic-ref", "--short", "HEAD");
	}
	free(usual);
	if (branch)
		branch[strcspn(branch, "\n")] = '\0';
	return branch;
}

/* Returns a name that no workflow has. `folder` is the project's path below the root: "" or "/...".
 */
static char *free_name(const char *root, const char *folder, char **path)
{
	for (unsigned number = 1;; number++) {
		struct text name = {0};

		text_add(&name, "%s%.60s", folder[0] ? "ordeal" : "ci", folder);
		if (number > 1)
			text_add(&name, "-%u", number);
		for (char *at = name.bytes; *at; at++)
			if (!isalnum((unsigned char)*at))
				*at = '-';
		*path = text_printf("%s/.github/workflows/%s.yml", root, name.bytes);
		char *nightly = text_printf(".github/workflows/%s" NIGHTLY_END, name.bytes);
		const bool is_taken = new_files_taken(root, *path + strlen(root) + 1) ||
				      new_files_taken(root, nightly);

		free(nightly);
		if (!is_taken)
			return name.bytes;
		free(*path);
		free(name.bytes);
	}
}

/* GitHub evaluates ${{ even between quotes. */
static bool is_literal(const char *text)
{
	json_t *utf8 = json_string(text);
	bool literal = utf8 && !strstr(text, "${{");

	json_decref(utf8);
	for (const char *at = text; *at; at++)
		literal = literal && !iscntrl((unsigned char)*at) && *at != '\\';
	if (!literal)
		complain_of("a workflow cannot name \"%s\"; accepted: UTF-8 without control "
			    "characters, backslashes and ${{",
			    text);
	return literal;
}

struct placeholder {
	const char *name, *value; /* A list ends with the name NULL. */
	bool is_pattern;
};

/* Replaces the placeholders, with the escapes of YAML's single quotes and of glob patterns. */
static bool fill(const char *template_text, const struct placeholder *placeholders,
		 struct text *out)
{
	while (*template_text) {
		const struct placeholder *match = placeholders;

		while (match->name && strncmp(template_text, match->name, strlen(match->name)) != 0)
			match++;
		if (!match->name) {
			text_append(out, template_text++, 1);
			continue;
		}
		if (!is_literal(match->value))
			return false;
		for (const char *at = match->value; *at; at++)
			if (match->is_pattern && strchr("*?[", *at))
				text_add(out, "[%c]", *at);
			else
				text_add(out, *at == '\'' ? "'%c" : "%c", *at);
		template_text += strlen(match->name);
	}
	return true;
}

char *init_workflow_write(const char *template_text, const char *nightly_text,
			  const char *directory, const char *source, struct new_files *created)
{
	char project[PATH_MAX], *path;

	if (!realpath(directory, project)) {
		complain_of("cannot resolve %s: %s", directory, strerror(errno));
		return NULL;
	}
	char *repository = init_repository_root(project);
	const char *root = repository ? repository : project, *folder = project + strlen(root);
	char *name = free_name(root, folder, &path);
	char *branch = repository ? default_branch(root) : NULL;
	const struct placeholder placeholders[] = {
		{"@NAME@", name, false},
		{"@BRANCH@", branch && strcmp(branch, "main") != 0 ? branch : "master", false},
		{"@VERSION@", ORDEAL_RELEASE, false},
		{"@SOURCE@", source, false},
		{"@FOLDER@", folder, false},
		{"@PATTERN@", folder, true},
		{.name = NULL},
	};
	char *nightly_path = text_printf("%s/.github/workflows/%s" NIGHTLY_END, root, name);
	struct text text = {0}, nightly = {0};

	if (!fill(template_text, placeholders, &text) ||
	    !fill(nightly_text, placeholders, &nightly) ||
	    !new_files_write(created, path, text.bytes, text.size) ||
	    !new_files_write(created, nightly_path, nightly.bytes, nightly.size)) {
		free(path);
		path = NULL;
	}
	free(text.bytes);
	free(nightly.bytes);
	free(nightly_path);
	free(branch);
	free(name);
	free(repository);
	return path;
}
