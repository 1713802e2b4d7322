/* See frozen.h. */
#include "tests/compat/frozen.h"

#include <stdarg.h>
#include <unistd.h>

#include "sim/base/text_buffer.h"
#include "tests/cli/shell.h"
#include "tests/tests.h"

/* The latest comes first. */
static const char *const releases[] = {LATEST,     "49a3fbaa", "b0888bfd", "7c0186e5",
				       "72b5c77c", "737a3950", "90c6f51d", "11997ba5",
				       "96aba79",  "417869f",  "08a0b99"};
enum { RELEASES = sizeof(releases) / sizeof(releases[0]) };

void expect_exit(int status, const char *format, ...)
{
	char line[1000];
	va_list arguments;

	va_start(arguments, format);
	const int length = vsnprintf(line, sizeof(line), format, arguments);

	va_end(arguments);
	CU_ASSERT_FATAL(length < (int)sizeof(line));
	const int actual = shell(line);

	if (actual != status)
		printf("\n  %s%s%s\n%s%s", line, getenv("R") ? " # R=" : "",
		       getenv("R") ? getenv("R") : "", shell_out(), shell_err());
	EQUAL(actual, status);
}

void frozen_begin(const char *paths)
{
	shell_begin();
	expect_exit(0, "cd " SAMPLES " && cp -RL small.yaml %s \"$T\"", paths);
	/* The samples' keys and columns name the operations of the old default mix. */
	expect_exit(0, "echo 'release: 1.10.0' >> small.yaml");
}

void frozen_for_each(const char *sample, void (*check)(void))
{
	unsigned checked = 0;

	for (size_t i = 0; i < RELEASES && checked < by_level(1, RELEASES, RELEASES); i++) {
		char *path = text_printf("tests/compat/samples/%s/%s", releases[i], sample);
		const bool exists = access(path, F_OK) == 0;

		free(path);
		if (!exists)
			continue;
		setenv("R", releases[i], 1);
		frozen_begin("$R");
		check();
		shell_end();
		unsetenv("R");
		checked++;
	}
	CU_ASSERT(checked > 0);
}
