/*
 * Replaces `syscall` instructions with jumps into the supervisor. Programs and the rest of the
 * supervisor see only the original addresses.
 */
#ifndef SIM_SUPERVISOR_KERNEL_CALL_SITES_H
#define SIM_SUPERVISOR_KERNEL_CALL_SITES_H

#include <stdint.h>

/* The code around a site is CODE_BEFORE_SITE bytes, then `syscall`, then the rest. */
enum { CODE_BEFORE_SITE = 6, CODE_AROUND_SITE = 32, SITE_PATCH_BYTES = 7 };

/* A site jumps to switch_call(), with the address of this structure in rcx. */
struct call_site {
	uint64_t start;  /* Of the patch. */
	uint64_t after;  /* The original address after `syscall`. */
	uint64_t resume; /* Where a thread really continues at `after`. */
	uint8_t patch[SITE_PATCH_BYTES];
	uint8_t original[CODE_AROUND_SITE];
	uint8_t code[56]; /* The moved instructions, and the jumps. */
};

/* Returns the site for the `syscall` that ends at `after` and has made call `number`, or NULL if it
 * cannot be patched. The caller writes the patch. Processes with equal code share a site. */
const struct call_site *call_site_for(uint64_t after, uint64_t number,
				      const uint8_t code[CODE_AROUND_SITE]);
/* Iterates over the sites whose patch has `address` inside it, from NULL to NULL. */
const struct call_site *call_site_covering(uint64_t address, const struct call_site *previous);
/* Returns where the instruction that was at `address`, inside the patch, is now. */
uint64_t call_site_moved(const struct call_site *site, uint64_t address);
/* Frees all sites. No process may have a patch. */
void call_sites_clear(void);

#endif
