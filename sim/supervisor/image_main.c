/*
 * The entry point of the image (see carrier/image.h). This file is not part of `ordeal` itself. It
 * replaces the two functions from which glibc gets its heap and its thread-local storage, so that
 * both lie in the region.
 */
#include <jansson.h>
#include <malloc.h>
#include <stdlib.h>

#include "sim/base/memory.h"
#include "sim/supervisor/carrier/carrier.h"
#include "sim/supervisor/supervisor.h"

void *__sbrk(intptr_t change);
void *_dl_early_allocate(size_t size);

void *__sbrk(intptr_t change)
{
	static uint64_t end = REGION_HEAP;

	if (change < 0)
		return (void *)-1;
	if ((uint64_t)change > REGION_BYTES - end) /* malloc() would turn to mmap(). */
		carriers_decline("the supervisor needs more than 16 GiB");
	end += (uint64_t)change;
	return (void *)(REGION_ADDRESS + end - (uint64_t)change);
}

void *_dl_early_allocate(size_t size)
{
	return __sbrk((intptr_t)size);
}

static void *allocate_json(size_t size)
{
	return memory_checked(malloc(size));
}

int main(void)
{
	mallopt(M_MMAP_MAX, 0);
	mallopt(M_TRIM_THRESHOLD, -1);
	json_set_alloc_funcs(allocate_json, free);
	carriers_start();
	return supervisor_main();
}
