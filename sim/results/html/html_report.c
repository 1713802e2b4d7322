/* See html_report.h. All text from result folders is escaped, and images are embedded with <img>,
 * in which an SVG file cannot run scripts. */
#include "sim/results/html/html_report.h"

#include <ctype.h>
#include <dirent.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "sim/base/array.h"
#include "sim/base/input.h"
#include "sim/base/memory.h"
#include "sim/base/text_buffer.h"
#include "sim/results/formats/recorded.h"
#include "sim/results/html/sweep_page.h"
#include "sim/results/io/json.h"
#include "sim/results/io/result_folders.h"
#include "sim/results/sweep/plot_spec.h"
#include "sim/results/sweep/sweep_plots.h"
#include "sim/scenario/sharing/mask.h"

enum { CAPTION_SIZE_MAX = 16 << 20 };

static const char *const summary_plots[] = {"compare", "blocked", "survival", "tail"};
enum { SUMMARY_PLOTS = sizeof(summary_plots) / sizeof(summary_plots[0]) };

/* file_kind.c recognizes a page by its generator. */
static const char page_head[] =
	"<!DOCTYPE html>\n"
	"<html lang=\"en\">\n"
	"<head>\n"
	"<meta charset=\"utf-8\">\n"
	"<meta name=\"generator\" content=\"Ordeal\">\n"
	"<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n"
	"<style>\n"
	":root { color-scheme: light dark; }\n"
	"body { font: 16px/1.5 system-ui, sans-serif; }\n"
	"body { max-width: 56em; margin: 2em auto; padding: 0 1em; overflow-wrap: anywhere; }\n"
	"section { border-top: 1px solid #8886; margin-top: 2.5em; }\n"
	"figure { margin: 2em 0; }\n"
	"img { width: 100%; background: #fff; }\n"
	".plot { display: grid; overflow-x: auto; background: #fff; }\n"
	".plot img { display: block; }\n"
	".wide img { min-width: 40em; }\n"
	".panels { grid-template-columns: 1fr 1fr; }\n"
	".panels div { overflow: hidden; }\n"
	/* Before it is scaled, the whole image has the height of one panel. */
	".panels img { width: calc(200% / var(--rows)); transform-origin: 0 0; }\n"
	".panels img { transform: scale(var(--rows))\n"
	"  translate(calc(-50% * var(--column)), calc(-100% * var(--row) / var(--rows))); }\n"
	"@media (max-width: 42em) { .panels { grid-template-columns: 1fr; } }\n"
	"figcaption { font-size: 0.9em; opacity: 0.8; }\n"
	"figcaption div { white-space: pre-wrap; }\n"
	"summary { cursor: pointer; }\n"
	"code { background: #8882; padding: 0.1em 0.3em; }\n"
	".viewer { margin-left: 0.5em; padding: 0.1em 0.6em; border-radius: 6px; }\n"
	".viewer { font-size: 14px; white-space: nowrap; text-decoration: none; }\n"
	".viewer { color: #fff; background: #1763d6; }\n"
	"li { margin: 0.3em 0; }\n"
	"h1 { font-size: 1.7em; line-height: 1.25; }\n"
	"h1 + section { border: 0; margin: 0; }\n"
	"dl { display: grid; grid-template-columns: max-content 1fr; gap: 0.1em 1.5em; }\n"
	"dt, small, .legend { opacity: 0.75; }\n"
	"dd { margin: 0; }\n"
	".legend { font-size: 0.9em; }\n"
	"table { width: 100%; border-collapse: collapse; font-variant-numeric: tabular-nums; }\n"
	"tr { border-bottom: 1px solid #8886; }\n"
	"th, td { padding: 0.4em 0.8em 0.4em 0; text-align: left; vertical-align: top; }\n"
	"thead th, td { overflow-wrap: normal; }\n"
	"small { display: block; }\n"
	"@media (max-width: 48em) {\n" /* Each row becomes a list of its cells. */
	"  thead { display: none; }\n"
	"  table, tbody, tr { display: block; }\n"
	"  tr { padding: 0.6em 0; }\n"
	"  th, td { display: flex; padding: 0; }\n"
	"  [data-label]::before { content: attr(data-label); flex: 0 0 7.5em; opacity: 0.75; }\n"
	"  small { display: inline; }\n"
	"}\n"
	"</style>\n";

struct page {
	FILE *out;
	const struct sweep_summary *summary; /* If the page is about one sweep; otherwise NULL. */
	char directory[PATH_MAX]; /* Absolute, without symbolic links. Links are relative to it. */
};

static bool has_file(const char *folder, const char *plot, const char *extension)
{
	char path[PATH_MAX];
	int length = snprintf(path, sizeof(path), "%s/%s.%s", folder, plot, extension);

	return length < (int)sizeof(path) && access(path, R_OK) == 0;
}

bool html_report_has_summary(const char *folder)
{
	for (unsigned i = 0; i < SUMMARY_PLOTS; i++)
		if (has_file(folder, summary_plots[i], "gp") &&
		    has_file(folder, summary_plots[i], "txt"))
			return true;
	return false;
}

/* Writes the relative URL of an absolute folder: empty, or with a final slash. */
static void write_folder_url(const struct page *page, const char *folder)
{
	const char *from = page->directory + 1, *to = folder + 1;

	while (*from) {
		size_t length = strcspn(from, "/");

		if (length != strcspn(to, "/") || strncmp(from, to, length) != 0)
			break;
		from += length + (from[length] == '/');
		to += length + (to[length] == '/');
	}
	for (; *from; from++)
		if (from[-1] == '/')
			fputs("../", page->out);
	for (const char *at = to; *at; at++)
		if (isalnum((unsigned char)*at) || strchr("/-._", *at))
			fputc(*at, page->out);
		else
			fprintf(page->out, "%%%02X", (unsigned char)*at);
	if (*to)
		fputc('/', page->out);
}

static void write_link(const struct page *page, const char *folder, const char *name,
		       const char *extension)
{
	if (!has_file(folder, name, extension))
		return;
	fputs(" <a href=\"", page->out);
	write_folder_url(page, folder);
	fprintf(page->out, "%s.%s\">%s.%s</a>", name, extension, name, extension);
}

static void write_viewer_link(const struct page *page, const char *folder)
{
	char absolute[PATH_MAX];

	if (!has_file(folder, "run", "html") || !realpath(folder, absolute))
		return;
	fputs(" <a class=\"viewer\" href=\"", page->out);
	write_folder_url(page, absolute);
	fputs("run.html\">Open the trace viewer</a>", page->out);
}

/* Shows the first sentence of each panel and each warning. The whole caption is folded. */
static void write_caption(FILE *out, const char *text)
{
	struct text shown = {0};

	for (const char *line = text; *line; line += strspn(line, "\n")) {
		const size_t length = strcspn(line, "\n");
		const char *stop = memmem(line, length, ". ", 2);

		if (line == text || *line == '(' || !strncmp(line, "Warning: ", 9))
			text_add(&shown, "%s%.*s", shown.size ? " " : "",
				 stop ? (int)(stop + 1 - line) : (int)length, line);
		line += length;
	}
	fputs("<details><summary>", out);
	sweep_page_write_prose(out, shown.bytes ? shown.bytes : "");
	fputs("</summary><div>", out);
	sweep_page_write_prose(out, text);
	fputs("</div></details>", out);
	free(shown.bytes);
}

/* Returns the number that a plot's script assigns in a line that starts with `assignment`, or 0. */
static unsigned script_number(const struct input *script, const char *assignment)
{
	const char *line = script->text ? strstr(script->text, assignment) : NULL;

	return line ? (unsigned)strtoul(line + strlen(assignment), NULL, 10) : 0;
}

/* Keeps a plot's text legible in a narrow window. A plot of page width scrolls. If it has panels,
 * of which curves.gp draws two in a row, each is cropped from the image, so that they can wrap. */
static void write_image(const struct page *page, const char *folder, const char *plot,
			const char *extension)
{
	char path[PATH_MAX + 32];
	struct input script;
	FILE *out = page->out;

	snprintf(path, sizeof(path), "%s/%s.gp", folder, plot);
	const bool is_wide = input_read(path, CAPTION_SIZE_MAX, &script) &&
			     !script_number(&script, "\nnarrow = ");
	const unsigned panels = script_number(&script, "\npanels = ");
	const bool is_split = is_wide && panels && panels <= PLOT_PANELS_MAX;

	fprintf(out, "<div class=\"plot%s\">\n", is_split ? " panels" : is_wide ? " wide" : "");
	for (unsigned i = 0; i < (is_split ? panels : 1); i++) {
		fprintf(out, "<div><img alt=\"The %s plot", plot);
		if (is_split)
			fprintf(out, ", panel (%c)\" style=\"--rows: %u; --row: %u; --column: %u",
				'a' + (int)i, (panels + 1) / 2, i / 2, i % 2);
		fputs("\" src=\"", out);
		write_folder_url(page, folder);
		fprintf(out, "%s.%s\"></div>\n", plot, extension);
	}
	fputs("</div>\n", out);
	free(script.text);
}

/* Writes nothing if the folder does not have the plot's caption. */
static void write_plot(const struct page *page, const char *folder, const char *plot)
{
	static const char *const extensions[] = {"svg", "png", "pdf", "dat", "gp"};
	const char *shown = has_file(folder, plot, "svg") ? "svg" : "png";
	char path[PATH_MAX + 32];
	struct input caption;

	snprintf(path, sizeof(path), "%s/%s.txt", folder, plot);
	if (!input_read(path, CAPTION_SIZE_MAX, &caption))
		return;
	fputs("<figure>\n", page->out);
	if (has_file(folder, plot, shown))
		write_image(page, folder, plot, shown);
	else if (!has_file(folder, plot, "pdf"))
		fprintf(page->out, "<p>The %s plot was not rendered. It needs gnuplot.</p>\n",
			plot);
	fputs("<figcaption>", page->out);
	write_caption(page->out, caption.text);
	fputs("Files:", page->out);
	for (size_t i = 0; i < sizeof(extensions) / sizeof(extensions[0]); i++)
		write_link(page, folder, plot, extensions[i]);
	fputs("</figcaption>\n</figure>\n", page->out);
	free(caption.text);
}

/* Writes a JSON string between two pieces of markup. Writes nothing if `value` is not a string. */
static void write_value(FILE *out, const char *before, const json_t *value, const char *after)
{
	if (!json_is_string(value))
		return;
	fputs(before, out);
	sweep_page_write_text(out, json_string_value(value));
	fputs(after, out);
}

/* Writes a JSON string of sentences as a paragraph. Writes nothing if `value` is not a string. */
static void write_paragraph(FILE *out, const char *label, const json_t *value)
{
	if (!json_is_string(value))
		return;
	fprintf(out, "<p>%s", label);
	sweep_page_write_prose(out, json_string_value(value));
	fputs("</p>\n", out);
}

/* Returns a new reference, or NULL if the section has no readable verdict. */
static json_t *read_verdict(const struct html_section *section)
{
	char path[PATH_MAX], error[RECORDED_WHY_MAX];

	snprintf(path, sizeof(path), "%s/verdict.json", section->folder);
	return section->is_run ? result_json_read(path, RESULT_VERSION, error, sizeof(error))
			       : NULL;
}

static void write_title(FILE *out, const struct html_section *section, const json_t *verdict)
{
	const json_t *bugs = json_object_get(verdict, "bugs");

	if (!verdict) {
		const char *slash = strrchr(section->folder, '/');

		fputs(has_file(section->folder, "sweep", "csv") ? "Sweep: "
		      : has_file(section->folder, "tail", "gp") ? "All seeds: "
								: "Comparison: ",
		      out);
		sweep_page_write_text(out, slash ? slash + 1 : section->folder);
		return;
	}
	write_value(out, "", json_object_get(verdict, "scenario"), "");
	for (size_t i = 0; i < json_array_size(bugs); i++)
		write_value(out, i ? ", " : " with ", json_array_get(bugs, i), "");
	fprintf(out, ", seed %llu",
		(unsigned long long)json_integer_value(json_object_get(verdict, "seed")));
	write_value(out, ": ", json_object_get(verdict, "verdict"), "");
}

static void write_run(const struct page *page, const char *folder, const json_t *verdict,
		      uint32_t plots)
{
	const json_t *violation = json_object_get(verdict, "violation");
	FILE *out = page->out;

	write_paragraph(out, "", json_object_get(verdict, "shows"));
	if (json_is_object(violation)) {
		fputs("<p>", out);
		write_value(out, "<strong>Violation of ", json_object_get(violation, "judge"),
			    ":</strong> ");
		write_value(out, "", json_object_get(violation, "sentence"), "");
		fputs("</p>\n", out);
	}
	write_paragraph(out, "Inconclusive: ", json_object_get(verdict, "because"));
	write_value(out, "<p>Reproduce: <code>", json_object_get(verdict, "replay"),
		    "</code></p>\n");
	fputs("<p>Files:", out);
	write_link(page, folder, "verdict", "json");
	write_link(page, folder, "scenario", "yaml");
	write_link(page, folder, "trace", "txt");
	write_viewer_link(page, folder);
	fputs("</p>\n", out);
	for (unsigned i = 0; i < PLOTS; i++)
		if (plots >> i & 1)
			write_plot(page, folder, plot_names[i]);
}

static void write_contents(const struct page *page, const struct html_section *sections,
			   size_t first, size_t count)
{
	FILE *out = page->out;

	fputs("<ol>\n", out);
	for (size_t i = first; i < count; i++) {
		json_t *verdict = read_verdict(&sections[i]);

		fprintf(out, "<li><a href=\"#section-%zu\">", i + 1);
		write_title(out, &sections[i], verdict);
		fputs("</a>", out);
		write_value(out, " <code>", json_object_get(verdict, "finding"), "</code>");
		write_viewer_link(page, sections[i].folder);
		fputs("</li>\n", out);
		json_decref(verdict);
	}
	fputs("</ol>\n", out);
}

static bool lists_plot(const json_t *plots, const char *name)
{
	for (size_t i = 0; i < json_array_size(plots); i++)
		if (!strcmp(json_string_value(json_object_get(json_array_get(plots, i), "name")),
			    name))
			return true;
	return false;
}

static void write_sweep(const struct page *page, const char *folder, bool has_page_title)
{
	char error[SWEEP_PLOT_ERROR_MAX];
	json_t *plots = sweep_plots_saved(folder, error);
	struct sweep_summary summary = {0};

	if (json_array_size(plots) && !has_page_title)
		summary = sweep_summary_read(folder);
	if (json_array_size(plots))
		sweep_page_write_summary(page->out, folder,
					 has_page_title ? page->summary : &summary);
	sweep_summary_free(&summary);
	for (size_t i = 0; i < json_array_size(plots); i++)
		write_plot(page, folder,
			   json_string_value(json_object_get(json_array_get(plots, i), "name")));
	for (unsigned i = 0; i < SUMMARY_PLOTS; i++) /* `report --compare` adds some of these. */
		if (!lists_plot(plots, summary_plots[i]))
			write_plot(page, folder, summary_plots[i]);
	fputs("<p>Files:", page->out);
	write_link(page, folder, "sweep", "csv");
	write_link(page, folder, "scenario", "yaml");
	fputs("</p>\n", page->out);
	json_decref(plots);
}

static void write_section(const struct page *page, const struct html_section *section,
			  size_t number)
{
	const bool has_page_title = page->summary && number == 1;
	char folder[PATH_MAX];

	if (!realpath(section->folder, folder))
		return;
	json_t *verdict = read_verdict(section);

	fprintf(page->out, "<section id=\"section-%zu\">\n", number);
	if (!has_page_title) {
		fputs("<h2>", page->out);
		write_title(page->out, section, verdict);
		fputs("</h2>\n", page->out);
	}
	if (section->is_run)
		write_run(page, folder, verdict, section->plots);
	else if (has_file(folder, "sweep", "csv"))
		write_sweep(page, folder, has_page_title);
	else
		for (unsigned i = 0; i < SUMMARY_PLOTS; i++)
			write_plot(page, folder, summary_plots[i]);
	fputs("</section>\n", page->out);
	json_decref(verdict);
}

static void write_findings(FILE *out, const struct html_finding *findings, size_t count)
{
	for (size_t i = 0; i < count; i++) {
		fprintf(out, "<p><strong>%s:</strong> <code>", findings[i].state);
		sweep_page_write_text(out, findings[i].id);
		fputs("</code> ", out);
		sweep_page_write_text(out, findings[i].path);
		fputs("<br>", out);
		sweep_page_write_text(out, findings[i].message);
		fputs("</p>\n", out);
	}
}

/* Returns true if the page shows one sweep, and perhaps runs. */
static bool is_about_one_sweep(const struct html_section *sections, size_t count)
{
	for (size_t i = 1; i < count; i++)
		if (!sections[i].is_run)
			return false;
	return count && !sections[0].is_run && has_file(sections[0].folder, "sweep", "csv") &&
	       has_file(sections[0].folder, "plots", "json");
}

/* The process may have read none of the scenarios whose values and paths the page must hide. */
static void add_scenario_to_mask(const char *folder)
{
	char *path = result_sweep_scenario(folder);
	struct input input;

	if (!file_is_stream(path) && input_read(path, FILE_MAX, &input)) {
		free(mask_scenario(input.text, path));
		free(input.text);
	}
	free(path);
}

/* The page of one sweep starts with its results, before the list of its runs. */
static void write_body(struct page *page, const struct html_section *sections, size_t count,
		       const struct html_finding *findings, size_t finding_count)
{
	const bool is_sweep = is_about_one_sweep(sections, count);
	struct sweep_summary summary = is_sweep ? sweep_summary_read(sections[0].folder)
						: (struct sweep_summary){0};
	char folder[PATH_MAX];
	char *title = is_sweep && realpath(sections[0].folder, folder)
			      ? sweep_page_title(folder, &summary)
			      : copy_text("Ordeal results");

	page->summary = is_sweep ? &summary : NULL;
	fputs("<title>", page->out);
	sweep_page_write_text(page->out, title);
	fputs("</title>\n</head>\n<body>\n<h1>", page->out);
	sweep_page_write_text(page->out, title);
	fputs("</h1>\n", page->out);
	write_findings(page->out, findings, finding_count);
	if (is_sweep)
		write_section(page, sections, 1);
	if (count > 1)
		write_contents(page, sections, is_sweep, count);
	for (size_t i = is_sweep; i < count; i++)
		write_section(page, &sections[i], i + 1);
	fputs("</body>\n</html>\n", page->out);
	page->summary = NULL;
	sweep_summary_free(&summary);
	free(title);
}

/* `out` is the stream of `file`, or NULL if that has an error. */
static bool write_page_file(struct folder *file, FILE *out, const char *path,
			    const struct html_section *sections, size_t count,
			    const struct html_finding *findings, size_t finding_count)
{
	struct page page = {.out = out};

	if (!page.out)
		return false;
	const char *directory = file->place[0] ? file->place : path[0] == '/' ? "/" : ".";

	if (!realpath(file_is_stream(path) ? "." : directory, page.directory)) {
		file_discard(file, page.out);
		snprintf(file->error, sizeof(file->error), "cannot resolve the directory of %s",
			 path);
		return false;
	}
	for (size_t i = 0; i < count; i++)
		add_scenario_to_mask(sections[i].folder);
	fputs(page_head, page.out);
	write_body(&page, sections, count, findings, finding_count);
	return file_commit(file, page.out);
}

bool html_report_write(struct folder *file, const char *path, const struct html_section *sections,
		       size_t count, const struct html_finding *findings, size_t finding_count)
{
	return folder_may_replace(file, path, FILE_KIND_HTML_REPORT) &&
	       write_page_file(file, file_begin(file, path), path, sections, count, findings,
			       finding_count);
}

/* ---- The index of a folder ------------------------------------------------------------------- */

struct index {
	struct html_section *sections;
	size_t count;
};

static void index_add(struct index *index, const char *folder, bool is_run)
{
	for (size_t i = 0; i < index->count; i++)
		if (!strcmp(index->sections[i].folder, folder))
			return;
	index->sections = array_reserve(index->sections, index->count, 1, sizeof(*index->sections));
	index->sections[index->count++] = (struct html_section){memory_checked(strdup(folder)),
								is_run, UINT32_MAX};
}

static int may_hold_runs(const struct dirent *entry)
{
	return entry->d_name[0] != '.' && entry->d_type != DT_LNK && entry->d_type != DT_REG;
}

/* Adds the runs that are exactly `depth` levels below `folder`. NAME/seed-1 has the depth 2. */
static void index_add_runs(struct index *index, const char *folder, unsigned depth)
{
	struct dirent **entries = NULL;
	char path[PATH_MAX];
	int count = depth ? scandir(folder, &entries, may_hold_runs, versionsort) : 0;

	if (!depth && has_file(folder, "verdict", "json") && realpath(folder, path))
		index_add(index, path, true);
	for (int i = 0; i < count; i++) {
		snprintf(path, sizeof(path), "%.3000s/%s", folder, entries[i]->d_name);
		index_add_runs(index, path, depth - 1);
		free(entries[i]);
	}
	free(entries);
}

bool html_report_write_index(struct folder *file, const char *directory,
			     const struct html_finding *findings, size_t count)
{
	bool is_sweep = has_file(directory, "sweep", "csv");
	struct index index = {NULL, 0};
	char path[PATH_MAX];

	if (is_sweep)
		index_add(&index, directory, false);
	snprintf(path, sizeof(path), "%s%s", directory, is_sweep ? "/runs" : "");
	index_add_runs(&index, path, 2);
	for (size_t i = 0; i < count; i++) {
		const char *name = findings[i].path, *dot = strrchr(name, '.');

		snprintf(path, sizeof(path), "%.*s", dot ? (int)(dot - name) : 0, name);
		index_add_runs(&index, path, 1);
	}
	snprintf(path, sizeof(path), "%s/" HTML_INDEX_FILE, directory);
	bool written = (!index.count && !count) ||
		       !file_kind_matches(path, FILE_KIND_HTML_REPORT) ||
		       write_page_file(file, result_file_begin(file, path), path, index.sections,
				       index.count, findings, count);

	while (index.count)
		free(index.sections[--index.count].folder);
	free(index.sections);
	return written;
}
