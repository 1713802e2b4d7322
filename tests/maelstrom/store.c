/* See store.h. */
#include "tests/maelstrom/store.h"

#include <stdarg.h>

#include "tests/cli/shell.h"
#include "tests/tests.h"

void store_begin(void)
{
	shell_begin();
	EQUAL(shell("cp $BUILT/maelstrom/programs/store ."), 0);
}

int store_test(const char *format, ...)
{
	char options[500], line[700];
	va_list arguments;

	va_start(arguments, format);
	vsnprintf(options, sizeof(options), format, arguments);
	va_end(arguments);
	snprintf(line, sizeof(line),
		 "$ORDEAL maelstrom test --bin ./store --node-count 3 --time-limit 2 --rate 50 "
		 "--jobs 1 --no-plots --store results %s",
		 options);
	return shell(line);
}
