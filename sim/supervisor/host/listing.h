/* The listings of host directories, which stay fixed while one Ordeal command runs. */
#ifndef SIM_SUPERVISOR_HOST_LISTING_H
#define SIM_SUPERVISOR_HOST_LISTING_H

#include "sim/base/text_buffer.h"

/* Makes all supervisors with this memory file see the same listings. The file holds pairs of
 * strings, each with a final zero byte: a directory and its listing, or an empty string and the
 * path of an output folder. Ignores a descriptor that is no memory file. */
void listing_share(int descriptor);

/* Appends the listing of a directory to `out`, sorted by name and without Ordeal's output folders.
 * An entry is its DT_ type plus 'a', its name, and a slash. */
void listing_get(const char *path, struct text *out);

#endif
