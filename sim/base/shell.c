#include "sim/base/shell.h"

#include <string.h>

#include "sim/base/text_buffer.h"

void shell_word(FILE *out, const char *word)
{
	if (word[0] && !word[strspn(word, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
					  "0123456789_-./:,+=@%")]) {
		fprintf(out, " %s", word);
		return;
	}
	fputs(" '", out);
	for (; *word; word++)
		fputs(*word == '\'' ? "'\\''" : (char[]){*word, '\0'}, out);
	fputc('\'', out);
}

char *shell_read_word(const char **text)
{
	struct text word = {0};
	const char *at = *text;

	text_append(&word, "", 0);
	for (bool is_quoted = false; *at && *at != '\n' && (is_quoted || *at != ' '); at++)
		if (*at == '\'')
			is_quoted = !is_quoted;
		else if (!is_quoted && at[0] == '\\' && at[1] == '\'')
			text_append(&word, ++at, 1);
		else
			text_append(&word, at, 1);
	*text = at;
	return word.bytes;
}

char *shell_command_in(const char *directory, const char *command)
{
	struct text_stream stream;
	FILE *out = text_stream_open(&stream);

	fputs("cd", out);
	shell_word(out, directory);
	fprintf(out, " && %s", command);
	return text_stream_close(&stream);
}
