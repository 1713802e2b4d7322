/* See quorum_text.h. */
#include "sim/world/core/quorum_text.h"

#include <stdio.h>
#include <string.h>

const char *const quorum_kind_names[EVERYONE + 1] = {[MAJORITIES] = "majorities",
						     [SIZES] = "sizes",
						     [GRID] = "grid",
						     [WEIGHTS] = "weights",
						     [EVERYONE] = "all nodes"};

const char *quorums_text(const struct quorums *quorums, char text[QUORUM_TEXT_MAX])
{
	if (quorums->kind == DECLARED_SIZES)
		return strcpy(text, "the declared sizes");
	const uint8_t *numbers = quorums->kind == WEIGHTS ? quorums->weight : quorums->size;
	unsigned most = quorums->kind == WEIGHTS ? PROCESSES_MAX : PHASES;
	char *end = text + sprintf(text, "%s", quorum_kind_names[quorums->kind]);

	if (quorums->kind == MAJORITIES || quorums->kind == EVERYONE)
		return text;
	for (unsigned i = 0; i < most && numbers[i]; i++)
		end += sprintf(end, "%s%u", i ? ", " : "(", numbers[i]);
	sprintf(end, ")");
	return text;
}
