/*
 * See image.h. execve() could not put the executable's data and stack in shared memory, so this
 * file does the work of Linux's ELF loader. The image is position-independent and relocates itself.
 */
#include "sim/supervisor/carrier/image.h"

#include <assert.h>
#include <elf.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/auxv.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include "sim/supervisor/carrier/switch.h"

/* An executable that is linked without an image lacks this symbol. */
extern const unsigned char supervisor_image[];
#pragma weak supervisor_image

enum { RANDOM_BYTES = 16, STACK_ALIGNMENT = 16 };

bool image_available(void)
{
	return supervisor_image != NULL;
}

[[noreturn]] static void decline(const char *reason, const char *detail)
{
	struct mailbox *mailbox = mmap(NULL, offsetof(struct mailbox, bytes), PROT_WRITE,
				       MAP_SHARED, REGION_DESCRIPTOR, REGION_MAILBOX);

	if (mailbox != MAP_FAILED) {
		snprintf(mailbox->reason, sizeof(mailbox->reason), "%s%s", reason, detail);
		mailbox->failure = MAILBOX_DECLINED;
	}
	_exit(EXIT_FAILURE);
}

static void load_segments(char *region, const Elf64_Ehdr *header)
{
	for (size_t i = 0; i < header->e_phnum; i++) {
		Elf64_Phdr segment;

		memcpy(&segment, supervisor_image + header->e_phoff + i * sizeof(segment),
		       sizeof(segment));
		if (segment.p_type != PT_LOAD)
			continue;
		assert(segment.p_vaddr + segment.p_memsz <= REGION_SLOTS);
		memcpy(region + segment.p_vaddr, supervisor_image + segment.p_offset,
		       segment.p_filesz);
	}
}

static uint64_t push(char **top, const void *bytes, size_t size)
{
	*top -= size;
	return (uintptr_t)memcpy(*top, bytes, size);
}

/* The image gets no vDSO, whose address is valid only in this process. It also gets no tunables,
 * which could make malloc() use memory outside the region. */
static void *build_stack(char *region, const Elf64_Ehdr *header)
{
	static const char name[] = "ordeal", tunables[] = "GLIBC_TUNABLES=";
	char *top = region + REGION_STACK_END;
	/* Until the stack is complete, the unused heap holds its words. */
	uint64_t *words = (uint64_t *)(region + REGION_HEAP), *end = words;

	*end++ = 1;
	*end++ = push(&top, name, sizeof(name));
	*end++ = 0;
	for (char **variable = environ; *variable; variable++)
		if (strncmp(*variable, tunables, sizeof(tunables) - 1) != 0)
			*end++ = push(&top, *variable, strlen(*variable) + 1);
	*end++ = 0;
	const uint64_t auxiliary[][2] = {
		{AT_PHDR, (uintptr_t)region + header->e_phoff},
		{AT_PHENT, header->e_phentsize},
		{AT_PHNUM, header->e_phnum},
		{AT_PAGESZ, getauxval(AT_PAGESZ)},
		{AT_CLKTCK, getauxval(AT_CLKTCK)},
		{AT_SECURE, 0},
		{AT_RANDOM, push(&top, (void *)getauxval(AT_RANDOM), RANDOM_BYTES)},
		{AT_NULL, 0}};
	size_t size = (size_t)((char *)mempcpy(end, auxiliary, sizeof(auxiliary)) - (char *)words);

	top -= (uintptr_t)(top - size) % STACK_ALIGNMENT;
	push(&top, words, size);
	memset(words, 0, size);
	return top;
}

/* In a container, Linux may load this executable at a random address inside the region. The chance
 * is at most 0.1%, so one new start is enough. The arguments are those of
 * sim/external/transport/keeper.c. */
[[noreturn]] static void restart_elsewhere(void)
{
	static const char name[] = "ordeal-restarted";

	if (strcmp(program_invocation_name, name) != 0)
		execl("/proc/self/exe", name, "internal-supervisor", (char *)NULL);
	decline("the addresses of the supervisor are in use", "");
}

void image_enter(void)
{
	struct stat status;
	Elf64_Ehdr header;

	if (!image_available() || fstat(REGION_DESCRIPTOR, &status) != 0 ||
	    (uint64_t)status.st_size != REGION_BYTES)
		return;
	if (!switch_supported())
		decline("this computer lacks FSGSBASE (Linux 5.9) or XSAVEOPT", "");
	/* With a constant address, gcc -O2 assumes an empty object and warns about each access. */
	char *volatile region = mmap((void *)(uintptr_t)REGION_ADDRESS, (size_t)REGION_BYTES,
				     PROT_READ | PROT_WRITE | PROT_EXEC,
				     MAP_SHARED | MAP_FIXED_NOREPLACE, REGION_DESCRIPTOR, 0);

	if (region == MAP_FAILED && errno == EEXIST)
		restart_elsewhere();
	if ((uintptr_t)region != REGION_ADDRESS)
		decline("this computer refused executable shared memory: ", strerror(errno));
	memcpy(&header, supervisor_image, sizeof(header));
	load_segments(region, &header);
	switch_start(REGION_ADDRESS + header.e_entry, build_stack(region, &header));
}
