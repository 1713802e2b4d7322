/* URI references: RFC 3986, section 5.2. */
#include "sim/supervisor/clients/location.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

enum { HTTP_PORT = 80 };

/* Reads [USER@]HOST[:PORT], which ends at `end`. */
static void read_authority(const char *at, const char *end, struct location *location)
{
	const char *user_end = memrchr(at, '@', (size_t)(end - at));

	at = user_end ? user_end + 1 : at;
	bool is_ipv6 = *at == '[';
	size_t length = strcspn(at + is_ipv6, is_ipv6 ? "]/?#" : ":/?#");
	const char *host_end = at + is_ipv6 + length;
	const char *colon = memchr(host_end, ':', (size_t)(end - host_end));

	location->has_host = true;
	snprintf(location->host, sizeof(location->host), "%.*s", (int)length, at + is_ipv6);
	location->port = HTTP_PORT;
	if (!colon || colon + 1 == end)
		return;
	unsigned long port = strtoul(colon + 1, NULL, 10);
	bool is_valid = colon + 1 + strspn(colon + 1, "0123456789") == end && port <= UINT16_MAX;

	location->port = is_valid ? (uint16_t)port : 0;
}

/* Percent-encodes the bytes that would break a request line. */
static void append_encoded(struct text *out, const char *text, size_t size)
{
	for (size_t i = 0; i < size; i++)
		text_add(out, text[i] <= ' ' || text[i] > '~' ? "%%%02X" : "%c",
			 (unsigned char)text[i]);
}

/* Appends an absolute path without its segments "." and ".." (section 5.2.4). */
static void append_path(struct text *out, const char *path)
{
	assert(*path == '/');
	while (*path) {
		size_t length = 1 + strcspn(path + 1, "/");
		bool is_dots = length > 1 && length <= 3 && strncmp(path, "/..", length) == 0;

		if (!is_dots)
			append_encoded(out, path, length);
		else if (length == 3 && out->size)
			out->size = (size_t)((char *)memrchr(out->bytes, '/', out->size) -
					     out->bytes);
		path += length;
		if (is_dots && !*path)
			text_add(out, "/");
	}
}

struct location location_resolve(const char *reference, const char *base)
{
	struct location location = {0};
	struct text merged = {0};
	size_t scheme = strcspn(reference, ":/?#"), base_length = strcspn(base, "?");
	bool has_scheme = scheme && reference[scheme] == ':';
	bool is_http = !has_scheme || strncasecmp(reference, "http:", scheme + 1) == 0;
	const char *at = has_scheme ? reference + scheme + 1 : reference;

	assert(*base == '/');
	if (strncmp(at, "//", 2) == 0) {
		const char *end = at + 2 + strcspn(at + 2, "/?#");

		read_authority(at + 2, end, &location);
		at = end;
	}
	if (!is_http) {
		location.has_host = true;
		location.port = 0;
	}
	size_t length = strcspn(at, "?#");
	const char *query = at + length;

	if (location.has_host) {
		text_add(&merged, "%s", *at == '/' ? "" : "/");
	} else if (!length) {
		text_append(&merged, base, base_length);
		query = *query == '?' ? query : base + base_length;
	} else if (*at != '/') {
		text_append(&merged, base,
			    (size_t)((const char *)memrchr(base, '/', base_length) + 1 - base));
	}
	text_append(&merged, at, length);
	append_path(&location.path, merged.bytes);
	append_encoded(&location.path, query, strcspn(query, "#"));
	free(merged.bytes);
	return location;
}
