/* See input.h. zlib's gzread() is not used, because it ignores any bytes that follow a member. */
#include "sim/base/input.h"

#include <errno.h>
#include <fcntl.h>
#include <iconv.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include <zlib.h>

#include "sim/base/memory.h"
#include "sim/gnu.h"

enum { KIB = 1024, MIB = 1024 * KIB, CHUNK_SIZE = 64 * KIB };
enum { GZIP_WRAPPER = 16 }; /* Added to the window size, it makes zlib expect the gzip format. */

printf_like(3, 4) static bool fail(struct input *input, int number, const char *format, ...)
{
	va_list arguments;

	free(input->text);
	*input = (struct input){.error_number = number};
	va_start(arguments, format);
	vsnprintf(input->error, sizeof(input->error), format, arguments);
	va_end(arguments);
	return false;
}

static bool fail_too_large(struct input *input, size_t size_max)
{
	bool in_bytes = size_max % MIB != 0;

	return fail(input, EFBIG, "the file is larger than the limit of %zu %s",
		    in_bytes ? size_max : size_max / MIB, in_bytes ? "bytes" : "MiB");
}

/* Makes room for CHUNK_SIZE more bytes and a final zero. */
static void reserve_chunk(struct input *input, size_t *capacity)
{
	if (*capacity - input->size > CHUNK_SIZE)
		return;
	*capacity += *capacity / 2 + CHUNK_SIZE + 1;
	input->text = memory_checked(realloc(input->text, *capacity));
}

static bool read_bytes(int file, size_t size_hint, size_t size_max, struct input *input)
{
	size_t capacity = size_hint + CHUNK_SIZE + 1;

	input->text = memory_checked(malloc(capacity));
	for (;;) {
		reserve_chunk(input, &capacity);
		ssize_t count = read(file, input->text + input->size, CHUNK_SIZE);

		if (count == 0)
			return true;
		if (count < 0 && errno != EINTR)
			return fail(input, errno, "%s", strerror(errno));
		input->size += count > 0 ? (size_t)count : 0;
		if (input->size > size_max)
			return fail_too_large(input, size_max);
	}
}

static bool starts_gzip_member(const unsigned char *at, const unsigned char *end)
{
	return end - at >= 2 && at[0] == 0x1F && at[1] == 0x8B;
}

/* Appends the member at stream->next_in to `input`. zlib verifies its checksum and length. */
static bool inflate_member(z_stream *stream, const unsigned char *end, size_t size_max,
			   size_t *capacity, struct input *input)
{
	int status = inflateReset(stream);

	while (status == Z_OK) {
		size_t unread = (size_t)(end - stream->next_in);

		reserve_chunk(input, capacity);
		stream->avail_in = unread < MIB ? (uInt)unread : MIB;
		stream->next_out = (unsigned char *)input->text + input->size;
		stream->avail_out = CHUNK_SIZE;
		status = inflate(stream, Z_NO_FLUSH);
		input->size += CHUNK_SIZE - stream->avail_out;
		if (input->size > size_max)
			return fail_too_large(input, size_max);
	}
	if (status == Z_MEM_ERROR)
		out_of_memory();
	if (status == Z_BUF_ERROR)
		return fail(input, EILSEQ, "the gzip data is truncated");
	return status == Z_STREAM_END || fail(input, EILSEQ, "the gzip data is damaged: %s",
					      stream->msg ? stream->msg : "invalid data");
}

/* Replaces gzip data by its contents. As in gzip, only zeros may follow the last member. */
static bool decompress(size_t size_max, struct input *input)
{
	unsigned char *packed = (unsigned char *)input->text;
	const unsigned char *end = packed + input->size;
	z_stream stream = {.next_in = packed};
	size_t capacity = 0;
	bool valid = true;

	if (!starts_gzip_member(packed, end))
		return true;
	if (inflateInit2(&stream, MAX_WBITS + GZIP_WRAPPER) != Z_OK)
		out_of_memory();
	*input = (struct input){.text = NULL};
	while (valid && starts_gzip_member(stream.next_in, end))
		valid = inflate_member(&stream, end, size_max, &capacity, input);
	for (const unsigned char *at = stream.next_in; valid && at < end; at++)
		if (*at)
			valid = fail(input, EILSEQ,
				     "the gzip data is damaged: it ends at byte %td, and other "
				     "data follows",
				     stream.next_in - packed);
	inflateEnd(&stream);
	free(packed);
	return valid;
}

/* Recognizes UTF-16 by its byte order mark, or by two leading characters below U+0100. */
static const char *utf16_encoding(const struct input *input)
{
	const unsigned char *byte = (const unsigned char *)input->text;

	if (input->size >= 2 && byte[0] == 0xFF && byte[1] == 0xFE)
		return "UTF-16LE";
	if (input->size >= 2 && byte[0] == 0xFE && byte[1] == 0xFF)
		return "UTF-16BE";
	if (input->size >= 4 && byte[0] && !byte[1] && byte[2] && !byte[3])
		return "UTF-16LE";
	if (input->size >= 4 && !byte[0] && byte[1] && !byte[2] && byte[3])
		return "UTF-16BE";
	return NULL;
}

static bool convert_to_utf8(const char *encoding, struct input *input)
{
	iconv_t converter = iconv_open("UTF-8", encoding);

	if (converter == (iconv_t)-1)
		return fail(input, EILSEQ, "this system cannot read %s; save the file as UTF-8",
			    encoding);
	/* Two bytes of UTF-16 become at most three bytes of UTF-8. */
	size_t unread = input->size, room = input->size / 2 * 3;
	char *utf8 = memory_checked(malloc(room + 1));
	char *from = input->text, *to = utf8;

	iconv(converter, &from, &unread, &to, &room);
	iconv_close(converter);
	free(input->text);
	input->text = utf8;
	if (unread)
		return fail(input, EILSEQ, "invalid %s at byte %zu; save the file as UTF-8",
			    encoding, input->size - unread);
	input->size = (size_t)(to - utf8);
	return true;
}

static const char mark[] = "\uFEFF";

size_t input_mark_size(const char *line)
{
	return strncmp(line, mark, strlen(mark)) == 0 ? strlen(mark) : 0;
}

/* Concatenated files have a mark at the start of several lines. */
static void drop_marks(struct input *input)
{
	char *const end = input->text + input->size;
	char *to = memmem(input->text, input->size, mark, strlen(mark));

	if (!to)
		return;
	for (const char *from = to; from < end;)
		if ((to == input->text || to[-1] == '\n' || to[-1] == '\r') &&
		    input_mark_size(from))
			from += strlen(mark);
		else
			*to++ = *from++;
	*to = '\0';
	input->size = (size_t)(to - input->text);
}

static bool decode(struct input *input)
{
	const char *encoding = utf16_encoding(input);

	if (encoding && !convert_to_utf8(encoding, input))
		return false;
	input->text[input->size] = '\0';
	drop_marks(input);
	return true;
}

bool input_read(const char *path, size_t size_max, struct input *input)
{
	int file = path ? open(path, O_RDONLY | O_CLOEXEC) : dup(STDIN_FILENO);
	struct stat status;

	*input = (struct input){.text = NULL};
	if (file < 0)
		return fail(input, errno, "%s", strerror(errno));
	bool regular = fstat(file, &status) == 0 && S_ISREG(status.st_mode);
	size_t size = regular ? (size_t)status.st_size : 0;
	bool complete = size > size_max ? fail_too_large(input, size_max)
					: read_bytes(file, size, size_max, input);

	close(file);
	return complete && decompress(size_max, input) && input->text && decode(input);
}
