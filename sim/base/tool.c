/* See tool.h. */
#include "sim/base/tool.h"

#include <errno.h>
#include <fcntl.h>
#include <spawn.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#include "sim/base/text_buffer.h"

static bool start(const char *const *arguments, int output, pid_t *child)
{
	posix_spawn_file_actions_t actions;

	posix_spawn_file_actions_init(&actions);
	posix_spawn_file_actions_adddup2(&actions, output, STDOUT_FILENO);
	posix_spawn_file_actions_addopen(&actions, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
	posix_spawn_file_actions_addopen(&actions, STDERR_FILENO, "/dev/null", O_WRONLY, 0);
	int error = posix_spawnp(child, arguments[0], &actions, NULL,
				 (char *const *)(uintptr_t)arguments, environ);

	posix_spawn_file_actions_destroy(&actions);
	return error == 0;
}

static char *read_all(int input)
{
	char buffer[BUFSIZ];
	struct text_stream stream;
	FILE *out = text_stream_open(&stream);

	for (ssize_t got; (got = read(input, buffer, sizeof(buffer))) != 0;) {
		if (got > 0)
			fwrite(buffer, 1, (size_t)got, out);
		else if (errno != EINTR)
			break;
	}
	return text_stream_close(&stream);
}

char *tool_output(const char *const *arguments)
{
	int ends[2], status = -1;
	pid_t child;

	if (pipe2(ends, O_CLOEXEC) != 0)
		return NULL;
	bool started = start(arguments, ends[1], &child);

	close(ends[1]);
	char *text = started ? read_all(ends[0]) : NULL;

	close(ends[0]);
	while (started && waitpid(child, &status, 0) < 0 && errno == EINTR)
		;
	if (status == 0)
		return text;
	free(text);
	return NULL;
}
