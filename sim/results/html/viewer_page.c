/* See viewer_page.h. Text from a run is escaped or base64-encoded, so it cannot end an element. */
#include "sim/results/html/viewer_page.h"

#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <zlib.h>

#include "sim/base/encoding.h"
#include "sim/base/memory.h"
#include "sim/scenario/sharing/mask.h"

/* Higher levels take much longer and save little. */
enum { COMPRESSION_LEVEL = 5 };

/* file_kind.c recognizes a page by its generator. */
static const char page_head[] =
	"<!DOCTYPE html>\n"
	"<html lang=\"en\">\n"
	"<meta charset=\"utf-8\">\n"
	"<meta name=\"generator\" content=\"Ordeal trace viewer\">\n"
	"<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n"
	"<meta http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'; "
	"script-src 'unsafe-inline'; style-src 'unsafe-inline'; img-src data:\">\n"
	"<link rel=\"icon\" href=\"data:,\">\n";

static void write_member(FILE *out, const char *before, const json_t *description, const char *key)
{
	const char *text = json_string_value(json_object_get(description, key));

	fputs(before, out);
	escape_write_xml(out, text ? text : "");
}

static void write_description(FILE *out, const json_t *description)
{
	char *text = memory_checked(json_dumps(description, JSON_COMPACT | JSON_REAL_PRECISION(6)));

	fputs("<script id=\"description\" type=\"application/json\">", out);
	for (const char *at = text; *at; at++)
		if (*at == '<')
			fputs("\\u003c", out);
		else
			putc_unlocked(*at, out);
	fputs("</script>\n", out);
	free(text);
}

/* Returns a masked copy of JSON Lines. A value may look like JSON itself, so a line in which one is
 * found is masked again, string by string. */
static char *mask_records(const char *records)
{
	char *masked = mask_text(records), *rest = masked;
	struct text result = {};

	text_append(&result, "", 0);
	for (const char *line; *records && (line = strsep(&rest, "\n"));) {
		const size_t size = strcspn(records, "\n");
		const bool is_changed = strlen(line) != size || memcmp(line, records, size) != 0;
		json_t *record = is_changed ? json_loadb(records, size, JSON_ALLOW_NUL, NULL)
					    : NULL;
		json_t *safe = record ? mask_json(record) : NULL;
		char *text = json_dumps(safe, JSON_COMPACT);

		text_add(&result, "%s\n", text ? text : line);
		free(text);
		json_decref(safe);
		json_decref(record);
		records += size + (records[size] != '\0');
	}
	free(masked);
	return result.bytes;
}

static void write_records(FILE *out, const char *unmasked)
{
	char *records = mask_records(unmasked);
	const size_t size = strlen(records);
	uLongf packed_size = compressBound(size);
	uint8_t *packed = memory_checked(malloc(packed_size));
	struct text encoded = {0};

	if (compress2(packed, &packed_size, (const Bytef *)records, size, COMPRESSION_LEVEL) !=
	    Z_OK)
		out_of_memory();
	fputs("<script id=\"records\" type=\"application/octet-stream\">", out);
	base64_append(&encoded, packed, packed_size);
	fputs(encoded.bytes, out);
	fputs("</script>\n", out);
	free(encoded.bytes);
	free(packed);
	free(records);
}

void viewer_page_write(FILE *out, json_t *description, const char *records)
{
	json_t *masked = mask_json(description);

	json_object_set(masked, "scenario", json_object_get(description, "scenario"));
	fputs(page_head, out);
	write_member(out, "<title>", masked, "title");
	write_member(out, "</title>\n<body>\n<noscript><h1>", masked, "title");
	write_member(out, "</h1>\n<p>", masked, "message");
	write_member(out, "</p>\n<pre>", masked, "command");
	fputs("</pre>\n<p>The trace viewer needs JavaScript.</p></noscript>\n", out);
	write_description(out, masked);
	write_records(out, records);
	for (const char *const *piece = viewer_assets; *piece; piece++)
		fputs(*piece, out);
	fputs("</body>\n</html>\n", out);
	json_decref(masked);
}
