#include "sim/supervisor/host/library_cache.h"

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* The format of glibc 2.32 and later. String offsets count from the start of the file. */
#define MAGIC "glibc-ld.so.cache1.1"

struct header {
	char magic[sizeof(MAGIC) - 1];
	uint32_t count, strings_size;
	uint32_t rest[5];
};

struct library {
	uint32_t flags, name, path, os_version;
	uint64_t capabilities;
};

static bool is_in_default_directory(const char *path)
{
	static const char *const directories[] = {"/lib/x86_64-linux-gnu/", "/lib64/", "/lib/"};
	const char *name = strrchr(path, '/');

	if (strncmp(path, "/usr/", 5) == 0)
		path += 4;
	for (size_t i = 0; name && i < sizeof(directories) / sizeof(*directories); i++)
		if (strlen(directories[i]) == (size_t)(name + 1 - path) &&
		    strncmp(path, directories[i], strlen(directories[i])) == 0)
			return true;
	return false;
}

/* Each search without the cache starts with dozens of calls. Most programs need only these. */
static bool is_runtime(const char *name)
{
	static const char *const names[] = {"libc.so.6", "libdl.so.2", "libm.so.6",
					    "libpthread.so.0", "librt.so.1"};

	for (size_t i = 0; i < sizeof(names) / sizeof(*names); i++)
		if (strcmp(name, names[i]) == 0)
			return true;
	return false;
}

static void read_host_cache(struct text *cache)
{
	enum { CHUNK = 1 << 16 };
	int fd = open("/etc/ld.so.cache", O_RDONLY | O_CLOEXEC);

	for (ssize_t size; fd >= 0 && (size = read(fd, text_reserve(cache, CHUNK), CHUNK)) > 0;)
		cache->size += (size_t)size;
	text_append(cache, "", 0);
	if (fd >= 0)
		close(fd);
}

static uint32_t add_string(struct text *strings, const char *string)
{
	uint32_t offset = (uint32_t)strings->size;

	text_append(strings, string, strlen(string) + 1);
	return offset;
}

void library_cache_build(struct text *out)
{
	struct text cache = {0}, kept = {0}, strings = {0};
	struct header header = {0};
	struct library library;

	read_host_cache(&cache);
	if (cache.size >= sizeof(header) && memcmp(cache.bytes, MAGIC, sizeof(header.magic)) == 0)
		memcpy(&header, cache.bytes, sizeof(header));
	add_string(&strings, "");
	for (size_t i = 0, at = sizeof(header);
	     i < header.count && at + sizeof(library) <= cache.size; i++, at += sizeof(library)) {
		memcpy(&library, cache.bytes + at, sizeof(library));
		if (library.name >= cache.size || library.path >= cache.size ||
		    library.capabilities ||
		    (is_in_default_directory(cache.bytes + library.path) &&
		     !is_runtime(cache.bytes + library.name)))
			continue;
		library.name = add_string(&strings, cache.bytes + library.name);
		library.path = add_string(&strings, cache.bytes + library.path);
		text_append(&kept, &library, sizeof(library));
	}
	header = (struct header){.count = (uint32_t)(kept.size / sizeof(library)),
				 .strings_size = (uint32_t)strings.size};
	memcpy(header.magic, MAGIC, sizeof(header.magic));
	text_append(out, &header, sizeof(header));
	for (size_t at = 0; at < kept.size; at += sizeof(library)) {
		memcpy(&library, kept.bytes + at, sizeof(library));
		library.name += (uint32_t)(sizeof(header) + kept.size);
		library.path += (uint32_t)(sizeof(header) + kept.size);
		text_append(out, &library, sizeof(library));
	}
	text_append(out, strings.bytes, strings.size);
	free(cache.bytes);
	free(kept.bytes);
	free(strings.bytes);
}
