/* The subset of Markdown that the manual uses: see markdown.h. */
#include "tests/tree/markdown.h"

#include <ctype.h>
#include <dirent.h>
#include <fnmatch.h>
#include <limits.h>
#include <sys/stat.h>
#include <unistd.h>

#include "sim/base/input.h"
#include "tests/tests.h"
#include "tests/tree/sources.h"

char *markdown_read(const char *path)
{
	enum { PAGE_SIZE_MAX = 1 << 20 };
	struct input input;

	if (!input_read(path, PAGE_SIZE_MAX, &input)) {
		printf("\n  %s: %s", path, input.error);
		CU_FAIL_FATAL("a page cannot be read");
	}
	return input.text;
}

unsigned markdown_word_count(const char *text)
{
	static const char blanks[] = " \t\n";
	unsigned count = 0;

	for (text += strspn(text, blanks); *text; text += strspn(text, blanks)) {
		text += strcspn(text, blanks);
		count++;
	}
	return count;
}

/* Returns the length of `path` up to and including the last slash in its first `length` bytes. */
static size_t folder_length(const char *path, size_t length)
{
	while (length && path[length - 1] != '/')
		length--;
	return length;
}

static json_t *link_target(const char *page, const char *link)
{
	size_t folder = folder_length(page, strlen(page));

	if (!strcspn(link, "#"))
		return json_string(page);
	for (; folder && path_starts_with(link, "../"); link += strlen("../"))
		folder = folder_length(page, folder - 1);
	return json_sprintf("%.*s%.*s", (int)folder, page, (int)strcspn(link, "#"), link);
}

static void add_links(json_t *links, const char *page, const char *line)
{
	char link[PATH_MAX];

	while ((line = strstr(line, "]("))) {
		line += strlen("](");
		const size_t length = strcspn(line, "): ");

		if (line[length] != ')')
			continue;
		snprintf(link, sizeof(link), "%.*s", (int)length, line);
		json_object_set_new(links, link, link_target(page, link));
	}
}

/* Overwrites `heading` with its anchor. */
static void add_anchor(json_t *anchors, char *heading)
{
	char *end = heading;

	for (const char *at = heading; *at; at++)
		if (*at == ' ')
			*end++ = '-';
		else if (isalnum((unsigned char)*at) || *at == '_' || *at == '-')
			*end++ = (char)tolower((unsigned char)*at);
	*end = '\0';
	json_object_set_new(anchors, heading, json_true());
}

static void add_cells(json_t *cells, const char *row)
{
	for (const char *start = row + 1, *at = start; *at; at++)
		if (*at == '|' && at[-1] != '\\') {
			json_array_append_new(cells, json_stringn(start, (size_t)(at - start)));
			start = at + 1;
		}
}

static json_t *parse_page(const char *path)
{
	char *text = markdown_read(path);
	json_t *page = json_pack("{ss s{} s{} s[]}", "text", text, "anchors", "links", "cells");
	bool in_code = false, generated = false;

	CU_ASSERT_PTR_NOT_NULL(page);
	for (char *rest = text, *line; (line = strsep(&rest, "\n"));) {
		const size_t level = strspn(line, "#");

		add_links(json_object_get(page, "links"), path, line);
		if (path_starts_with(line, "```"))
			in_code = !in_code;
		else if (path_starts_with(line, "<!-- generated:"))
			generated = true;
		else if (path_starts_with(line, "<!-- end generated"))
			generated = false;
		else if (!in_code && level && line[level] == ' ')
			add_anchor(json_object_get(page, "anchors"), line + level + 1);
		else if (!in_code && !generated && line[0] == '|')
			add_cells(json_object_get(page, "cells"), line);
	}
	free(text);
	return page;
}

void markdown_load(json_t *pages, const char *path)
{
	struct dirent **entries = NULL;
	struct stat status = {0};
	char child[PATH_MAX];

	EQUAL(lstat(path, &status), 0);
	const int count = S_ISDIR(status.st_mode) ? scandir(path, &entries, NULL, alphasort) : 0;

	if (fnmatch("*.md", path, 0) == 0)
		json_object_set_new(pages, path, parse_page(path));
	for (int i = 0; i < count; i++) {
		const char *name = entries[i]->d_name;

		snprintf(child, sizeof(child), "%s/%s", path, name);
		if (strcmp(name, ".") != 0 && strcmp(name, "..") != 0)
			markdown_load(pages, child);
		free(entries[i]);
	}
	free(entries);
}

static void check_page_links(json_t *pages, const char *path, struct text *errors)
{
	json_t *links = json_object_get(json_object_get(pages, path), "links"), *target;
	const char *link;

	json_object_foreach (links, link, target) {
		const char *file = json_string_value(target), *anchor = strchr(link, '#');
		json_t *anchors = json_object_get(json_object_get(pages, file), "anchors");

		if (access(file, F_OK) != 0)
			text_add(errors, "%s: no file %s\n", path, link);
		else if (anchor && !json_object_get(anchors, anchor + 1))
			text_add(errors, "%s: no %s\n", path, link);
	}
}

void markdown_check_links(json_t *pages, struct text *errors)
{
	for (void *at = json_object_iter(pages); at; at = json_object_iter_next(pages, at))
		check_page_links(pages, json_object_iter_key(at), errors);
}
