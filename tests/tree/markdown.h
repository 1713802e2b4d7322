/* Reads the Markdown files of a tree once, so that tests of the manual start no processes. */
#ifndef TESTS_TREE_MARKDOWN_H
#define TESTS_TREE_MARKDOWN_H

#include <jansson.h>

#include "sim/base/text_buffer.h"

/* Returns the text of a file, which the caller frees. Ends the test if it cannot be read. */
char *markdown_read(const char *path);

/* Returns the number of words in `text`, as `wc -w` counts them. */
unsigned markdown_word_count(const char *text);

/*
 * Adds the Markdown files at or below `path` to the object `pages`, by their paths. Each has:
 *
 *     text      The whole file.
 *     anchors   An object whose keys are the anchors of its headings.
 *     links     An object that maps each relative link or image, as written, to its file's path.
 *     cells     An array of the cells of its tables, except generated ones.
 */
void markdown_load(json_t *pages, const char *path);

/* Appends a line to `errors` for each link in `pages` whose file or heading does not exist. */
void markdown_check_links(json_t *pages, struct text *errors);

#endif
