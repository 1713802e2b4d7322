/*
 * The node's /etc/ld.so.cache. The host's cache changes with each installed package, and its size
 * alone moves a program's mappings. So a node gets only the entries of the C library, and those
 * outside the default directories, which the dynamic loader would not find without the cache.
 */
#ifndef SIM_SUPERVISOR_HOST_LIBRARY_CACHE_H
#define SIM_SUPERVISOR_HOST_LIBRARY_CACHE_H

#include "sim/base/text_buffer.h"

/* Appends the cache. It has no entries if the host's is missing or has an unknown format. */
void library_cache_build(struct text *out);

#endif
