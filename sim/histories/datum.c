/*
 * Values, the pool that they live in, and numbers for them: a table with open addressing, at most
 * half full, whose slots hold numbers, so that the order of numbers is the order of the text.
 */
#include "sim/histories/datum.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/base/encoding.h"
#include "sim/base/memory.h"
#include "sim/base/text_buffer.h"

/* ---- The pool -------------------------------------------------------------------------------- */

enum { BLOCK_SIZE = 64 * 1024, NAMES_FIRST = 64 };

struct block {
	struct block *next;
	uint64_t bytes[];
};

void *pool_take(struct pool *pool, size_t size)
{
	size = (size + 7) & ~(size_t)7;
	if (!pool->at || (size_t)(pool->end - pool->at) < size) {
		size_t room = size > BLOCK_SIZE ? size : BLOCK_SIZE;
		struct block *block = memory_checked(malloc(sizeof(*block) + room));

		block->next = pool->blocks;
		pool->blocks = block;
		pool->at = (char *)block->bytes;
		pool->end = pool->at + room;
	}
	void *taken = pool->at;

	pool->at += size;
	return taken;
}

void pool_free(struct pool *pool)
{
	while (pool->blocks) {
		struct block *next = pool->blocks->next;

		free(pool->blocks);
		pool->blocks = next;
	}
	*pool = (struct pool){0};
}

/* ---- Comparing ------------------------------------------------------------------------------- */

static bool has_text(const struct datum *datum)
{
	return datum->kind == DATUM_WORD || datum->kind == DATUM_STRING;
}

/* Of a set the items, and of a map the pairs, are the same in any order. */
static uint32_t items_together(const struct datum *datum)
{
	return datum->kind == DATUM_MAP ? 2 : 1;
}

static bool equal_items(const struct datum *a, const struct datum *b, uint32_t count)
{
	for (uint32_t i = 0; i < count; i++)
		if (!datum_equal(&a[i], &b[i]))
			return false;
	return true;
}

struct hashed_item {
	uint64_t hash;
	const struct datum *item;
};

static int by_hash(const void *a, const void *b)
{
	const struct hashed_item *x = a, *y = b;

	return (x->hash > y->hash) - (x->hash < y->hash);
}

/* Compares two sets, or two maps, of the same size by sorting their elements or keys by hash. */
static bool equal_unordered(const struct datum *a, const struct datum *b)
{
	uint32_t together = items_together(a);
	size_t count = a->size / together;
	struct hashed_item *left = memory_checked(calloc(2 * count + 1, sizeof(*left)));
	struct hashed_item *right = left + count;
	bool equal = true;

	for (size_t i = 0; i < count; i++) {
		const struct datum *x = &a->items[i * together], *y = &b->items[i * together];

		left[i] = (struct hashed_item){datum_hash(x), x};
		right[i] = (struct hashed_item){datum_hash(y), y};
	}
	qsort(left, count, sizeof(*left), by_hash);
	qsort(right, count, sizeof(*right), by_hash);
	for (size_t i = 0, first = 0; i < count && equal; i++) {
		if (left[i].hash != left[first].hash)
			first = i;
		equal = false;
		for (size_t j = first; j < count && right[j].hash == left[i].hash && !equal; j++)
			equal = equal_items(left[i].item, right[j].item, together);
	}
	free(left);
	return equal;
}

bool datum_equal(const struct datum *a, const struct datum *b)
{
	if (a->kind != b->kind || a->tagged != b->tagged)
		return false;
	if (a->kind == DATUM_NUMBER)
		return a->number == b->number;
	if (a->kind < DATUM_NUMBER)
		return true;
	if (a->size != b->size)
		return false;
	if (has_text(a))
		return !memcmp(a->text, b->text, a->size);
	if (a->tagged && !datum_equal(&a->items[a->size], &b->items[b->size]))
		return false;
	return a->kind == DATUM_LIST ? equal_items(a->items, b->items, a->size)
				     : equal_unordered(a, b);
}

/* The finalizer of MurmurHash3 (A. Appleby, public domain): every bit moves every bit. */
static uint64_t stir(uint64_t x)
{
	x = (x ^ x >> 33) * 0xFF51AFD7ED558CCDu;
	x = (x ^ x >> 33) * 0xC4CEB9FE1A85EC53u;
	return x ^ x >> 33;
}

uint64_t datum_hash(const struct datum *datum)
{
	uint64_t hash = (uint64_t)datum->kind;

	if (datum->kind == DATUM_NUMBER)
		return stir((uint64_t)datum->number ^ hash << 56);
	for (uint32_t i = 0; has_text(datum) && i < datum->size; i++)
		hash = hash * 0x100000001B3u ^ (unsigned char)datum->text[i];
	for (uint32_t i = 0; datum->kind == DATUM_LIST && i < datum->size; i++)
		hash = stir(hash + i) ^ datum_hash(&datum->items[i]);
	for (uint32_t i = 0; datum->kind == DATUM_SET && i < datum->size; i++)
		hash += datum_hash(&datum->items[i]);
	for (uint32_t i = 0; datum->kind == DATUM_MAP && i < datum->size; i += 2)
		hash += stir(datum_hash(&datum->items[i]) + 1) ^ datum_hash(&datum->items[i + 1]);
	return stir(datum->tagged ? hash ^ datum_hash(&datum->items[datum->size]) : hash);
}

bool datum_says(const struct datum *datum, const char *text)
{
	uint32_t at = datum->kind == DATUM_WORD && datum->size && datum->text[0] == ':';

	if (!has_text(datum))
		return false;
	for (; at < datum->size; at++, text++)
		if (!*text || *text != datum->text[at])
			return false;
	return !*text;
}

void datum_name(const struct datum *datum, char *name, size_t size)
{
	size_t skip = datum->kind == DATUM_WORD && datum->size && datum->text[0] == ':';

	name[0] = '\0';
	if (!has_text(datum) || datum->size - skip >= size)
		return;
	memcpy(name, datum->text + skip, datum->size - skip);
	name[datum->size - skip] = '\0';
}

/* ---- Printing -------------------------------------------------------------------------------- */

static void print_text(FILE *out, const char *text, size_t size)
{
	for (size_t at = 0; at < size;) {
		size_t length = (unsigned char)text[at] < ' '
					? 0
					: text_character(text + at, size - at);

		if (length)
			fwrite(text + at, 1, length, out);
		else
			fprintf(out, "\\x%02x", (unsigned char)text[at]);
		at += length ? length : 1;
	}
}

static void print_items(FILE *out, const struct datum *datum, const char *open, const char *close)
{
	if (datum->tagged) {
		datum_print(out, &datum->items[datum->size]);
		fputc(' ', out);
	}
	fputs(open, out);
	for (uint32_t i = 0; i < datum->size; i++) {
		if (i)
			fputs(datum->kind == DATUM_MAP && i % 2 == 0 ? ", " : " ", out);
		datum_print(out, &datum->items[i]);
	}
	fputs(close, out);
}

void datum_print(FILE *out, const struct datum *datum)
{
	switch ((enum datum_kind)datum->kind) {
	case DATUM_NIL: fputs("nil", out); break;
	case DATUM_FALSE: fputs("false", out); break;
	case DATUM_TRUE: fputs("true", out); break;
	case DATUM_NUMBER: fprintf(out, "%" PRId64, datum->number); break;
	case DATUM_WORD: print_text(out, datum->text, datum->size); break;
	case DATUM_STRING:
		fputc('"', out);
		print_text(out, datum->text, datum->size);
		fputc('"', out);
		break;
	case DATUM_LIST: print_items(out, datum, "[", "]"); break;
	case DATUM_SET: print_items(out, datum, "#{", "}"); break;
	case DATUM_MAP: print_items(out, datum, "{", "}"); break;
	}
}

char *datum_format(const struct datum *datum)
{
	struct text_stream stream;

	datum_print(text_stream_open(&stream), datum);
	return text_stream_close(&stream);
}

void datum_print_bare(FILE *out, const struct datum *datum)
{
	size_t skip = datum->kind == DATUM_WORD && datum->size && datum->text[0] == ':';

	if (has_text(datum))
		print_text(out, datum->text + skip, datum->size - skip);
	else
		datum_print(out, datum);
}

/* ---- Numbers for data ------------------------------------------------------------------------ */

static uint32_t *slot_of(const struct names *names, const struct datum *datum)
{
	for (uint64_t at = datum_hash(datum);; at++) {
		uint32_t *slot = &names->slots[at & names->mask];

		if (!*slot || datum_equal(&names->data[*slot - 1], datum))
			return slot;
	}
}

static void grow(struct names *names)
{
	names->room = names->room ? 2 * names->room : NAMES_FIRST;
	names->data = memory_checked(realloc(names->data, names->room * sizeof(*names->data)));
	free(names->slots);
	names->slots = array_new(2 * (size_t)names->room, sizeof(*names->slots));
	names->mask = 2 * names->room - 1;
	for (uint32_t i = 0; i < names->count; i++)
		*slot_of(names, &names->data[i]) = i + 1;
}

uint32_t names_of(struct names *names, const struct datum *datum)
{
	if (datum->kind == DATUM_NIL)
		return 0;
	if (names->count == names->room)
		grow(names);
	uint32_t *slot = slot_of(names, datum);

	if (!*slot) {
		names->data[names->count] = *datum;
		*slot = ++names->count;
	}
	return *slot;
}

uint32_t names_find(const struct names *names, const struct datum *datum)
{
	return datum->kind == DATUM_NIL || !names->count ? 0 : *slot_of(names, datum);
}

void names_free(struct names *names)
{
	free(names->data);
	free(names->slots);
	*names = (struct names){0};
}
