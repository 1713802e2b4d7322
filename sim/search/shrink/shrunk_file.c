/* Writes a minimized scenario with its header comment: see shrunk_write() in shrink.h. */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/encoding.h"
#include "sim/base/text.h"
#include "sim/results/story/timeline.h"
#include "sim/results/trace/causes.h"
#include "sim/scenario/directory.h"
#include "sim/search/shrink/shrink.h"

/* File names and plug-ins supply parts of the text. A byte that could end the comment or make the
 * file unreadable becomes a question mark. */
static void write_comment_text(FILE *out, const char *text, size_t size)
{
	for (const char *end = text + size; text < end;) {
		size_t length = *text == '\r' ? 0 : text_character(text, (size_t)(end - text));

		fwrite(length ? text : "?", 1, length ? length : 1, out);
		text += length ? length : 1;
	}
}

/* Writes a YAML comment, wrapped to 100 columns. */
static void write_comment(FILE *out, const char *text)
{
	unsigned column = 1;

	fputc('#', out);
	while (*text) {
		size_t word = strcspn(text, " \t\r\n");

		if (column > 1 && column + 1 + word > 100) {
			fprintf(out, "\n#");
			column = 1;
		}
		fputc(' ', out);
		write_comment_text(out, text, word);
		column += 1 + (unsigned)word;
		text += word;
		text += strspn(text, " \t\r\n");
	}
	fputc('\n', out);
}

/* Writes the timeline as comments, and truncates long lines unless they name a site or a cause. */
static void write_story(FILE *out, const char *story)
{
	enum { WIDTH = 98 };

	for (const char *line = story, *end; (end = strchr(line, '\n')); line = end + 1) {
		if (strncmp(line, STORY_COMMENT, strlen(STORY_COMMENT)) == 0)
			line += strlen(STORY_COMMENT);
		size_t size = (size_t)(end - line);
		bool cut = size > WIDTH && !memmem(line, size, " at site ", strlen(" at site ")) &&
			   strncmp(line, CAUSES_LABEL, strlen(CAUSES_LABEL)) != 0;

		fputs("# ", out);
		write_comment_text(out, line, cut ? WIDTH - 3 : size);
		fputs(cut ? "...\n" : "\n", out);
	}
}

void shrunk_write(FILE *out, const struct shrunk *shrunk)
{
	struct text origin = {0};

	write_comment(out, shrunk->is.violation.sentence);
	fprintf(out, "# Finding: %s\n", shrunk->finding.id);
	text_add(&origin,
		 "From %s, seed %" PRIu64 ", minimized from %" PRIu64 " to %" PRIu64 " event%s.",
		 shrunk->path, shrunk->seed, shrunk->was.events, shrunk->is.events,
		 plural(shrunk->is.events));
	write_comment(out, origin.bytes);
	free(origin.bytes);
	write_story(out, shrunk->story);
	if (!shrunk->whole)
		fputs("# Minimization stopped early, so the failure may need less. Run `ordeal "
		      "shrink` on this file.\n",
		      out);
	scenario_text_save(out, shrunk->text, NULL);
}
