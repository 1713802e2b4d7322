/*
 * Lists the mutations of the C source on standard input, one per line: the offset of the first
 * replaced byte, the offset after the last one, and the replacement, separated by tabs.
 */
#include <stdlib.h>

#include "tests/protocols/mutations.h"

int main(void)
{
	char *text = NULL;
	size_t capacity = 0;
	struct mutation *mutations;

	if (getdelim(&text, &capacity, '\0', stdin) < 0) {
		fputs("list: expected a C source on standard input\n", stderr);
		free(text);
		return 2;
	}
	size_t count = mutations_of(text, &mutations);

	for (size_t i = 0; i < count; i++)
		printf("%zu\t%zu\t%s\n", mutations[i].from, mutations[i].to, mutations[i].by);
	free(mutations);
	free(text);
	return 0;
}
