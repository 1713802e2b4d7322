/*
 * What the runtime of C++ expects of the system that it runs on: static objects that somebody
 * makes, and exceptions that find their way. It is linked into the plug-in, and needs nobody else.
 *
 * When a plug-in is loaded nothing of it may run, so constructors.ld takes static constructors out
 * of what the loader would call.
 */
#include "protocols/foreign/unfortified.h"

#include <dlfcn.h>
#include <elf.h>
#include <link.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "protocols/foreign/inside.h"

/* ---- The plug-in's own file, in memory ------------------------------------------------------- */

extern const Elf64_Ehdr __ehdr_start __attribute__((visibility("hidden")));
extern char _end[] __attribute__((visibility("hidden")));

static char *first_byte(void)
{
	return (char *)(uintptr_t)&__ehdr_start;
}

static const Elf64_Phdr *segments(void)
{
	return (const Elf64_Phdr *)(first_byte() + __ehdr_start.e_phoff);
}

/* The plug-in must have a segment of this type. */
static const Elf64_Phdr *segment_of(unsigned type)
{
	const Elf64_Phdr *segment = segments();

	while (segment->p_type != type)
		segment++;
	return segment;
}

/* ---- Static objects -------------------------------------------------------------------------- */

/* Ended by NULL. */
extern void (*const constructors[])(void) __attribute__((visibility("hidden")));

/* Being an input section, this also gives `constructors` the same section type in plug-ins without
 * constructors. lld needs that to place it among the data that is read-only after relocation. */
__attribute__((used, section(".init_array.terminator"))) static void (*terminator)(void) = NULL;

static bool made;

bool foreign_boot_is_first_in_boot(void)
{
	return made || !constructors[0];
}

void foreign_boot(void)
{
	made = true;
	for (void (*const *make)(void) = constructors; *make; make++)
		(*make)();
}

/* ---- Variables of the only thread ------------------------------------------------------------ */

char __libc_single_threaded = 1; /* so nobody counts references with a lock */

struct variable { /* as compilers tell it: ELF Handling For Thread-Local Storage, 3.4 */
	size_t module, offset;
};

void *__tls_get_addr(const struct variable *variable);
void *__tls_get_addr(const struct variable *variable)
{
	static char *variables;

	if (!variables) {
		const Elf64_Phdr *segment = segment_of(PT_TLS);

		variables = malloc(segment->p_memsz);
		memcpy(variables, first_byte() + segment->p_vaddr, segment->p_filesz);
	}
	return variables + variable->offset;
}

/* ---- Exceptions ------------------------------------------------------------------------------ */

/* Those that are under way, of the only thread: Itanium C++ ABI, 2.2.2. */
void *__cxa_get_globals(void);
void *__cxa_get_globals(void)
{
	static struct {
		void *caught;
		unsigned uncaught;
	} globals;

	return &globals;
}

void *__cxa_get_globals_fast(void);
void *__cxa_get_globals_fast(void)
{
	return __cxa_get_globals();
}

/* How to leave a function stands in the plug-in's own tables. Behind them, at the handler's caller,
 * an exception ends, and with it the process: nobody has caught it. */
int _dl_find_object(void *address, struct dl_find_object *found)
{
	if ((char *)address < first_byte() || (char *)address >= _end)
		return -1;
	*found = (struct dl_find_object){.dlfo_map_start = first_byte(),
					 .dlfo_map_end = _end,
					 .dlfo_eh_frame = first_byte() +
							  segment_of(PT_GNU_EH_FRAME)->p_vaddr};
	return 0;
}

/* The unwinder calls this instead if GCC was built for a glibc before 2.35. The size leaves out the
 * counts of loaded objects, which turns off the unwinder's cache. */
int dl_iterate_phdr(int (*visit)(struct dl_phdr_info *, size_t, void *), void *context)
{
	struct dl_phdr_info plugin = {.dlpi_addr = (uintptr_t)first_byte(),
				      .dlpi_name = "",
				      .dlpi_phdr = segments(),
				      .dlpi_phnum = __ehdr_start.e_phnum};

	return visit(&plugin, offsetof(struct dl_phdr_info, dlpi_adds), context);
}

void __cxa_pure_virtual(void);
void __cxa_pure_virtual(void)
{
	fputs("a pure virtual function is called", stderr);
	abort();
}

/* ---- std::random_device, which would ask the processor --------------------------------------- */

/* Its member _M_getval, by the name that linkers know. */
unsigned _ZNSt13random_device9_M_getvalEv(void *device);
unsigned _ZNSt13random_device9_M_getvalEv(void *device)
{
	unsigned drawn;

	(void)device;
	getentropy(&drawn, sizeof(drawn));
	return drawn;
}
