/* Static data of plug-ins, as bytes: see statics.c. */
#ifndef SIM_WORLD_STATICS_H
#define SIM_WORLD_STATICS_H

#include <stddef.h>

/* Whole segments: where AddressSanitizer has fenced its variables off from each other, too. */
void statics_copy(void *to, const void *from, size_t size);
bool statics_same(const void *, const void *, size_t size);

#endif
