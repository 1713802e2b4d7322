/* The identity of a protocol crash, without prose. Finding IDs are derived from it, so the keywords
 * that make up a subject never change. */
#ifndef SIM_WORLD_CRASH_H
#define SIM_WORLD_CRASH_H

#include <stddef.h>
#include <stdint.h>

enum failure_kind {
	FAILURE_ASSERTION,
	FAILURE_SIGNAL,
	FAILURE_HANG,
	FAILURE_INVALID_WRITE,
	FAILURE_INVALID_FREE,
	FAILURE_MEMORY_LIMIT,
	FAILURE_API_MISUSE,
	FAILURE_EXIT /* Of an external program. */
};

enum { CRASH_SUBJECT_MAX = 320 };
/* In the subject of a server's end, this byte precedes the words of the cause. */
#define CRASH_CAUSE_SEPARATOR '\x1F'
/* This byte and six hexadecimal digits are a tag: see crash_add_tag(). */
#define CRASH_TAG_MARK '\x1E'
enum { CRASH_TAG_LENGTH = 7 };

struct protocol_crash {
	enum failure_kind kind;
	char subject[CRASH_SUBJECT_MAX]; /* "DETAIL @ CALLBACK", as in "SIGSEGV @ timer:election".
					  */
	bool strayed;                    /* The protocol overwrote memory that it does not own. */
};

struct world;

/* Sets crash->subject from `detail` and the callback in progress. `detail` is a keyword or the
 * protocol's own text. */
void crash_set_subject(struct protocol_crash *crash, const struct world *world, const char *detail);

/* Replaces each sequence of digits in `text` with one '#', because numbers differ between runs. */
void crash_mask_numbers(char *text);

/* If `text` has characters outside ASCII or `seed` is not 0, appends a tag with their hash to
 * `detail`. It extends the finding's ID, so the ID of release 1.4.0 remains a prefix. */
void crash_add_tag(char *detail, const char *text, size_t size, uint32_t seed);

/* Appends a tag for the function that has crashed, after any other tag. The ID of release 1.5.0
 * remains a prefix. `detail` needs room for CRASH_TAG_LENGTH more bytes. */
void crash_add_function(char *detail, const char *function);

#endif
