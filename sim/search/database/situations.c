/* Situations: see situations.h. */
#include "sim/search/database/situations.h"

#include <stdlib.h>
#include <sys/mman.h>

#include "sim/base/memory.h"

struct situations {
	uint64_t runs, count, before[LATELY]; /* what the count was, by the number of the run */
	uint64_t met[SITUATIONS / 64];        /* a bit each */
};

/* With all its pages, so that a search takes as much memory on its first day as on its last. */
struct situations *situations_open(void)
{
	struct situations *situations = mmap(NULL, sizeof(*situations), PROT_READ | PROT_WRITE,
					     MAP_PRIVATE | MAP_ANONYMOUS | MAP_POPULATE, -1, 0);

	if (situations == MAP_FAILED)
		out_of_memory();
	/* No child uses it. A fork would copy its page tables, and make each write a fault. */
	madvise(situations, sizeof(*situations), MADV_DONTFORK);
	return situations;
}

void situations_close(struct situations *situations)
{
	munmap(situations, sizeof(*situations));
}

/* Returns whether the state is new. */
static bool meet(struct situations *situations, uint32_t found)
{
	uint64_t bit = (uint64_t)1 << found % 64, *word = &situations->met[found % SITUATIONS / 64];
	bool new = !(*word & bit);

	*word |= bit;
	situations->count += new;
	return new;
}

unsigned situations_add(struct situations *situations, uint32_t *met, unsigned count)
{
	unsigned new = 0;

	situations->before[situations->runs++ % LATELY] = situations->count;
	for (unsigned i = 0; i < count; i++)
		if (meet(situations, met[i]))
			met[new ++] = met[i];
	return new;
}

uint64_t situations_count(const struct situations *situations)
{
	return situations->count;
}

uint64_t situations_lately(const struct situations *situations)
{
	uint64_t runs = situations->runs;

	return situations->count - (runs < LATELY ? 0 : situations->before[runs % LATELY]);
}
