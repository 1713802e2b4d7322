/* See too_slow.h. */
#include "sim/search/fuzz/too_slow.h"

#include <inttypes.h>
#include <stdlib.h>

#include "sim/base/status.h"
#include "sim/results/io/folder.h"
#include "sim/scenario/directory.h"

static bool is_too_slow(const struct obligations *obligations)
{
	for (unsigned i = 0; i < obligations->count; i++)
		if (obligations->list[i].kind == OBLIGATION_BOUNDS_MET)
			return obligations->list[i].missed != 0;
	return false;
}

void too_slow_note_run(struct fuzz *fuzz, const struct scenario *frame, uint64_t seed,
		       const struct obligations *obligations)
{
	if (fuzz->has_too_slow || !is_too_slow(obligations))
		return;
	struct folder place;

	fuzz->has_too_slow = true;
	snprintf(fuzz->too_slow, sizeof(fuzz->too_slow), "out/too-slow/%s-%" PRIu64 ".yaml",
		 frame->name, seed);
	FILE *file = file_begin(&place, fuzz->too_slow);

	if (file) {
		char *text = world_text(frame, seed);

		fputs("# This run was too slow for a liveness bound, but not stuck. It is no "
		      "finding.\n"
		      "# `ordeal run` reports the missed bound, and `ordeal shrink` reduces the "
		      "run.\n",
		      file);
		scenario_text_save(file, text, NULL);
		free(text);
	}
	if (file && file_commit(&place, file))
		return;
	complain_of("warning: a slow run is not saved: %s", place.error);
	fuzz->too_slow[0] = '\0';
}
