/*
 * Libraries that were written for real processes: each process has static data of its own, as it
 * was loaded whenever it boots.
 *
 * There is one place for it, and processes take turns in it: before a handler the process's own
 * pages are brought in, and after it they are taken away again, into the arena, so that snapshots
 * have them, too. Only pages that somebody has written to are carried: the first store to each is
 * refused, and tells of it (guard.c catches the signal). So who changes nothing pays nothing.
 *
 * Which pages those are is known for longer than a run, and must decide nothing in it: a process
 * takes memory for a page when its own has changed.
 */
#include <sys/mman.h>
#include <unistd.h>

#include "sim/world/guard/internal.h"
#include "sim/world/guard/statics.h"

/* Pages belong to the process of the machine's, and so does what is known of them. */
static struct {
	struct page {
		char *at;
		const char *loaded;
		size_t size;
		const struct protocol *of;
	} * pages;
	unsigned count;
	unsigned *written; /* numbers of those that somebody has written to, some time; sorted */
	unsigned written_count;
	const struct process *within; /* whose data is in place; NULL: nobody knows */
} own;

/* ---- Pages ----------------------------------------------------------------------------------- */

static uintptr_t page_size(void)
{
	return (uintptr_t)sysconf(_SC_PAGESIZE);
}

static void add_pages(const struct static_data *data)
{
	uintptr_t start = (uintptr_t)data->at, end = start + data->size, next;

	for (uintptr_t at = start; at < end; at = next) {
		next = (at / page_size() + 1) * page_size();
		own.pages[own.count++] = (struct page){
			.at = (char *)data->at + (at - start),
			.loaded = (const char *)data->loaded + (at - start),
			.size = (next < end ? next : end) - at,
			.of = data->library,
		};
	}
}

static void note_written(unsigned number)
{
	unsigned at = own.written_count++;

	for (; at > 0 && own.written[at - 1] > number; at--)
		own.written[at] = own.written[at - 1];
	own.written[at] = number;
}

static bool allow(const struct page *page, int what)
{
	return mprotect((char *)((uintptr_t)page->at / page_size() * page_size()), page_size(),
			what) == 0;
}

void library_close(void)
{
	for (unsigned i = 0; i < own.count; i++) {
		allow(&own.pages[i], PROT_READ | PROT_WRITE);
		statics_copy(own.pages[i].at, own.pages[i].loaded, own.pages[i].size);
	}
	free(own.pages);
	free(own.written);
	memset(&own, 0, sizeof(own));
}

void library_open(const struct static_data *list, unsigned count)
{
	size_t pages = 0;

	for (unsigned i = 0; i < count; i++)
		pages += list[i].library ? list[i].size / page_size() + 2 : 0;
	if (!pages)
		return;
	own.pages = calloc(pages, sizeof(*own.pages));
	own.written = calloc(pages, sizeof(*own.written));
	if (!own.pages || !own.written)
		abort();
	for (unsigned i = 0; i < count; i++)
		if (list[i].library)
			add_pages(&list[i]);
	for (unsigned i = 0; i < own.count; i++)
		if (!allow(&own.pages[i], PROT_READ)) /* then it is carried always */
			note_written(i);
}

bool library_written(const void *address)
{
	for (unsigned i = 0; i < own.count; i++) {
		const struct page *page = &own.pages[i];

		if ((uintptr_t)page->at / page_size() != (uintptr_t)address / page_size())
			continue;
		note_written(i);
		return allow(page, PROT_READ | PROT_WRITE);
	}
	return false;
}

/* ---- Taking turns ---------------------------------------------------------------------------- */

void library_begin(struct world *world, struct process *process)
{
	if (process->protocol->library)
		process->statics = arena_bump(&world->arena, own.count * sizeof(ref_t));
}

void library_nobody(void)
{
	own.within = NULL;
}

void library_enter(struct world *world, const struct process *process)
{
	if (!process->protocol->library || own.within == process)
		return;
	own.within = process;
	for (unsigned i = 0; i < own.written_count; i++) {
		const struct page *page = &own.pages[own.written[i]];
		ref_t kept = process->statics[own.written[i]];

		if (page->of == process->code)
			statics_copy(page->at, kept ? arena_at(&world->arena, kept) : page->loaded,
				     page->size);
	}
}

void library_leave(struct world *world, struct process *process)
{
	if (!process->protocol->library)
		return;
	for (unsigned i = 0; i < own.written_count; i++) {
		const struct page *page = &own.pages[own.written[i]];
		ref_t *kept = &process->statics[own.written[i]];

		if (page->of != process->code ||
		    (!*kept && statics_same(page->at, page->loaded, page->size)))
			continue;
		if (!*kept)
			*kept = arena_ref(&world->arena, arena_take(&world->arena, page->size));
		statics_copy(arena_at(&world->arena, *kept), page->at, page->size);
	}
}

const void *library_page(const struct process *process, unsigned *next, size_t *size)
{
	for (; process->protocol->library && *next < own.count; ++*next)
		if (process->statics[*next]) {
			*size = own.pages[*next].size;
			return arena_at(&process->world->arena, process->statics[(*next)++]);
		}
	return NULL;
}

void library_forget(struct world *world, struct process *process)
{
	const void *page;
	size_t size;

	for (unsigned next = 0; (page = library_page(process, &next, &size));) {
		arena_give(&world->arena, (void *)(uintptr_t)page, size);
		process->statics[next - 1] = 0;
	}
	if (own.within == process)
		own.within = NULL;
}
