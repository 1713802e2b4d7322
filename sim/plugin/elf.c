/*
 * A small reader of ELF shared objects (System V ABI, chapters 4 and 5): enough to know, before
 * anything of a file runs, what the dynamic linker would bind it to and what it would run.
 *
 * The names come from the relocations, for these are what the linker binds. Its invariant: no byte
 * is looked at but through take(), which knows the file's end, so that a file which is cut off or
 * lies is refused and never followed.
 */
#include "sim/plugin/elf.h"

#include <dlfcn.h>
#include <elf.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "sim/gnu.h"
#include "sim/plugin/allowed.h"
#include "sim/plugin/print.h"

#if defined(__x86_64__)
enum {
	MACHINE = EM_X86_64,
	RESOLVED_BY_CODE = R_X86_64_IRELATIVE,
	OF_A_THREAD = R_X86_64_TPOFF64,
	OF_A_THREAD_TOO = R_X86_64_TLSDESC
};
#elif defined(__aarch64__)
enum {
	MACHINE = EM_AARCH64,
	RESOLVED_BY_CODE = R_AARCH64_IRELATIVE,
	OF_A_THREAD = R_AARCH64_TLS_TPREL,
	OF_A_THREAD_TOO = R_AARCH64_TLSDESC
};
#else
#error "which relocations of this machine run code, or are for threads?"
#endif

enum { SEGMENTS_MAX = 32, REFUSED_MAX = 3 };

struct file {
	const uint8_t *bytes;
	size_t size;
	char *base; /* The mapping whose printing functions are to be bound, or NULL. */
	Elf64_Ehdr head;
	Elf64_Phdr load[SEGMENTS_MAX];
	unsigned load_count;
	Elf64_Phdr dynamic, relro;
	/* Of the dynamic section. */
	uint64_t strings, strings_size, symbols, rela, rela_size, plt, plt_size;
	uint64_t init, fini, init_array, init_array_size, fini_array, fini_array_size;
	/* The compiler's start files import __cxa_finalize, and AddressSanitizer __asan_init. */
	bool has_start_files, has_asan;
	char *why;
};

/* Always false, so that a check can end with it. */
static bool refuse(const struct file *file, const char *format, ...) printf_like(2, 3);
static bool refuse(const struct file *file, const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	vsnprintf(file->why, SHARED_WHY_MAX, format, arguments);
	va_end(arguments);
	return false;
}

static bool refuse_truncated(const struct file *file)
{
	return refuse(file, "the file is truncated or corrupt");
}

/* ---- Bytes ----------------------------------------------------------------------------------- */

static bool take(const struct file *file, uint64_t offset, void *to, size_t size)
{
	if (offset > file->size || size > file->size - offset)
		return false;
	memcpy(to, file->bytes + offset, size);
	return true;
}

/* A string of the file; NULL where it does not end in it. */
static const char *text_at(const struct file *file, uint64_t offset)
{
	if (offset >= file->size || !memchr(file->bytes + offset, 0, file->size - offset))
		return NULL;
	return (const char *)file->bytes + offset;
}

/* Where in the file what will lie at `address` stands. */
static bool offset_of(const struct file *file, uint64_t address, uint64_t *offset)
{
	for (unsigned i = 0; i < file->load_count; i++) {
		const Elf64_Phdr *load = &file->load[i];

		if (address < load->p_vaddr || address - load->p_vaddr >= load->p_filesz)
			continue;
		*offset = load->p_offset + (address - load->p_vaddr);
		return true;
	}
	return false;
}

static bool take_at(const struct file *file, uint64_t address, void *to, size_t size)
{
	uint64_t offset;

	return offset_of(file, address, &offset) && take(file, offset, to, size);
}

static const char *name_at(const struct file *file, uint64_t name)
{
	uint64_t offset;

	if (name >= file->strings_size || !offset_of(file, file->strings + name, &offset))
		return NULL;
	return text_at(file, offset);
}

/* ---- Headers --------------------------------------------------------------------------------- */

static bool read_head(struct file *file)
{
	const Elf64_Ehdr *head = &file->head;

	if (!take(file, 0, &file->head, sizeof(file->head)) ||
	    memcmp(head->e_ident, ELFMAG, SELFMAG) != 0)
		return refuse(file, "the file is not an ELF shared object");
	if (head->e_ident[EI_CLASS] != ELFCLASS64 || head->e_ident[EI_DATA] != ELFDATA2LSB ||
	    head->e_machine != MACHINE)
		return refuse(file, "the file was built for another CPU architecture");
	if (head->e_type != ET_DYN || head->e_phentsize != sizeof(Elf64_Phdr))
		return refuse(file, "the file is not a shared object: build it with -shared -fPIC");
	return true;
}

static bool read_segment(struct file *file, const Elf64_Phdr *segment)
{
	switch (segment->p_type) {
	case PT_LOAD:
		if (segment->p_offset > file->size ||
		    segment->p_filesz > file->size - segment->p_offset ||
		    segment->p_filesz > segment->p_memsz || segment->p_memsz > UINT32_MAX ||
		    segment->p_vaddr > UINT32_MAX)
			return refuse_truncated(file);
		if (file->load_count == SEGMENTS_MAX)
			return refuse(file, "the file has more than %d loadable segments",
				      SEGMENTS_MAX);
		file->load[file->load_count++] = *segment;
		return true;
	case PT_INTERP:
		return refuse(file, "the file is an executable: build it with -shared -fPIC");
	case PT_DYNAMIC: file->dynamic = *segment; return true;
	case PT_GNU_RELRO: file->relro = *segment; return true;
	default: return true;
	}
}

static bool read_segments(struct file *file)
{
	for (unsigned i = 0; i < file->head.e_phnum; i++) {
		Elf64_Phdr segment;

		if (!take(file, file->head.e_phoff + i * sizeof(segment), &segment,
			  sizeof(segment)))
			return refuse_truncated(file);
		if (!read_segment(file, &segment))
			return false;
	}
	return true;
}

/* The C library is there anyway; any other would run code of its own when it is loaded. */
static bool needed(const struct file *file, uint64_t name)
{
	const char *library = name_at(file, name);

	if (!library)
		return refuse_truncated(file);
	if (!strncmp(library, "libc.so", 7) || !strncmp(library, "ld-linux", 8))
		return true;
	return refuse(file,
		      "the plug-in depends on %.80s: link every library except libc statically",
		      library);
}

static bool read_entry(struct file *file, const Elf64_Dyn *entry)
{
	uint64_t value = entry->d_un.d_val;

	switch (entry->d_tag) {
	case DT_STRTAB: file->strings = value; break;
	case DT_STRSZ: file->strings_size = value; break;
	case DT_SYMTAB: file->symbols = value; break;
	case DT_RELA: file->rela = value; break;
	case DT_RELASZ: file->rela_size = value; break;
	case DT_JMPREL: file->plt = value; break;
	case DT_PLTRELSZ: file->plt_size = value; break;
	case DT_INIT: file->init = value; break;
	case DT_FINI: file->fini = value; break;
	case DT_INIT_ARRAY: file->init_array = value; break;
	case DT_INIT_ARRAYSZ: file->init_array_size = value; break;
	case DT_FINI_ARRAY: file->fini_array = value; break;
	case DT_FINI_ARRAYSZ: file->fini_array_size = value; break;
	case DT_REL:
	case DT_PREINIT_ARRAY:
	case DT_AUXILIARY:
	case DT_FILTER:
		return refuse(file, "the dynamic section has an unsupported entry (DT_REL, "
				    "DT_PREINIT_ARRAY, DT_AUXILIARY or DT_FILTER)");
	default: break;
	}
	return true;
}

/* Twice: the libraries that it needs are named in a table which the section names, too. */
static bool read_dynamic(struct file *file)
{
	for (unsigned pass = 0; pass < 2; pass++) {
		uint64_t at = file->dynamic.p_offset;
		Elf64_Dyn entry = {0};

		do {
			if (!take(file, at, &entry, sizeof(entry)))
				return refuse(file, "the dynamic section has no end marker");
			at += sizeof(entry);
			if (pass == 0 && !read_entry(file, &entry))
				return false;
			if (pass == 1 && entry.d_tag == DT_NEEDED &&
			    !needed(file, entry.d_un.d_val))
				return false;
		} while (entry.d_tag != DT_NULL);
	}
	return true;
}

/* ---- What it binds to ------------------------------------------------------------------------ */

/* Appends a forbidden symbol to the error message, unless it is already listed or does not fit. */
static void add_refused(const struct file *file, unsigned count, const char *name)
{
	size_t length = strlen(file->why), room = SHARED_WHY_MAX - length;
	const char *family, *instead;
	char entry[64];

	snprintf(entry, sizeof(entry), " %.60s (", name);
	if (count >= REFUSED_MAX || strstr(file->why, entry))
		return;
	name_family(name, &family, &instead);
	if ((size_t)snprintf(file->why + length, room, "%s%s%s: %s)",
			     count ? ";" : "the plug-in must not use", entry, family,
			     instead) >= room)
		file->why[length] = '\0';
}

/* Variables of a thread are the system's, but for who finds them himself: protocols/foreign does.
 */
static bool refuse_threads(const struct file *file)
{
	return refuse(
		file,
		"the plug-in has thread-local variables: keep them in the node's state struct");
}

/* The dynamic linker may have made the import read-only. Its page stays writable. */
static bool bind_import(char *import, uintptr_t address)
{
	const uintptr_t offset = (uintptr_t)import % (uintptr_t)sysconf(_SC_PAGESIZE);

	if (mprotect(import - offset, offset + sizeof(address), PROT_READ | PROT_WRITE) != 0)
		return false;
	memcpy(import, &address, sizeof(address));
	return true;
}

/* False: the file is cut off. What is refused stands in `why`. */
static bool binding_allowed(struct file *file, const Elf64_Rela *relocation, unsigned *refused)
{
	uint32_t index = (uint32_t)ELF64_R_SYM(relocation->r_info);
	uint32_t type = (uint32_t)ELF64_R_TYPE(relocation->r_info);
	Elf64_Sym symbol;

	if (type == OF_A_THREAD || type == OF_A_THREAD_TOO)
		return refuse_threads(file);
	if (type == RESOLVED_BY_CODE)
		return refuse(file, "the plug-in has indirect functions (ifunc), whose resolvers "
				    "would run at load time");
	if (!index)
		return true;
	if (!take_at(file, file->symbols + index * sizeof(symbol), &symbol, sizeof(symbol)))
		return refuse_truncated(file);
	const char *name = name_at(file, symbol.st_name);

	if (!name)
		return refuse_truncated(file);
	if (file->base && symbol.st_shndx == SHN_UNDEF && plugin_print_function(name))
		return bind_import(file->base + relocation->r_offset, plugin_print_function(name));
	file->has_start_files |= !strcmp(name, "__cxa_finalize");
	file->has_asan |= !strcmp(name, "__asan_init");
	if (!strcmp(name, "__stack_chk_guard"))
		return true; /* Any definition will do, including the plug-in's own. */
	if (symbol.st_shndx == SHN_UNDEF && !strcmp(name, "__tls_get_addr"))
		return refuse_threads(file);
	if (symbol.st_shndx == SHN_UNDEF && !name_allowed(name))
		add_refused(file, (*refused)++, name);
	/* Whoever was loaded first is bound first: libc's `log` before its own. */
	if (symbol.st_shndx != SHN_UNDEF && ELF64_ST_BIND(symbol.st_info) != STB_LOCAL &&
	    *refused == 0 && dlsym(RTLD_DEFAULT, name))
		return refuse(file,
			      "the plug-in defines %.60s, but the dynamic linker would use a "
			      "library symbol with the same name: make it static or rename it",
			      name);
	if (symbol.st_shndx == SHN_UNDEF && !strncmp(name, "env_", 4) && *refused == 0 &&
	    !dlsym(RTLD_DEFAULT, name))
		return refuse(
			file,
			"the plug-in calls %.60s, which this version of ordeal.h does not declare",
			name);
	return true;
}

static bool bindings_allowed(struct file *file)
{
	const uint64_t tables[][2] = {{file->rela, file->rela_size}, {file->plt, file->plt_size}};
	unsigned refused = 0;

	file->why[0] = '\0';
	for (unsigned t = 0; t < 2; t++)
		for (uint64_t at = 0; at + sizeof(Elf64_Rela) <= tables[t][1];
		     at += sizeof(Elf64_Rela)) {
			Elf64_Rela relocation;

			if (!take_at(file, tables[t][0] + at, &relocation, sizeof(relocation)))
				return refuse_truncated(file);
			if (!binding_allowed(file, &relocation, &refused))
				return false;
		}
	return refused == 0;
}

/* ---- What it would run ----------------------------------------------------------------------- */

static bool section_at(const struct file *file, unsigned index, Elf64_Shdr *section)
{
	return file->head.e_shentsize == sizeof(*section) && index < file->head.e_shnum &&
	       take(file, file->head.e_shoff + index * sizeof(*section), section, sizeof(*section));
}

static bool section_named(const struct file *file, const char *name, Elf64_Shdr *section)
{
	Elf64_Shdr names;

	if (!section_at(file, file->head.e_shstrndx, &names))
		return false;
	for (unsigned i = 0; section_at(file, i, section); i++) {
		const char *text = text_at(file, names.sh_offset + section->sh_name);

		if (text && !strcmp(text, name))
			return true;
	}
	return false;
}

/* The name of the symbol that covers `address`, or, of a function, begins there. */
static const char *symbol_covering(const struct file *file, uint64_t address, unsigned type)
{
	Elf64_Shdr symbols, strings;

	if (!section_named(file, ".symtab", &symbols) ||
	    !section_at(file, symbols.sh_link, &strings))
		return NULL;
	for (uint64_t at = 0; at + sizeof(Elf64_Sym) <= symbols.sh_size; at += sizeof(Elf64_Sym)) {
		Elf64_Sym symbol;

		if (!take(file, symbols.sh_offset + at, &symbol, sizeof(symbol)))
			return NULL;
		if (ELF64_ST_TYPE(symbol.st_info) == type && address >= symbol.st_value &&
		    (address == symbol.st_value || address - symbol.st_value < symbol.st_size))
			return text_at(file, strings.sh_offset + symbol.st_name);
	}
	return NULL;
}

/* Where an entry of such an array points: its relocation says, or the bytes themselves. */
static uint64_t function_at(const struct file *file, uint64_t entry)
{
	uint64_t address = 0;

	for (uint64_t at = 0; at + sizeof(Elf64_Rela) <= file->rela_size;
	     at += sizeof(Elf64_Rela)) {
		Elf64_Rela relocation;

		if (take_at(file, file->rela + at, &relocation, sizeof(relocation)) &&
		    relocation.r_offset == entry)
			return (uint64_t)relocation.r_addend;
	}
	take_at(file, entry, &address, sizeof(address));
	return address;
}

/* Functions that the toolchain adds: those of GCC's start files, LLVM's, and AddressSanitizer. */
static bool is_toolchain_function(const char *name)
{
	static const char *const names[] = {"frame_dummy",      "__do_global_dtors_aux",
					    "__do_init",        "__do_fini",
					    "asan.module_ctor", "asan.module_dtor"};

	for (unsigned i = 0; i < (SANITIZED ? 6 : 4); i++)
		if (!strcmp(name, names[i]))
			return true;
	return false;
}

/*
 * Checks that an init or fini array holds only the toolchain's functions. The start files add one
 * entry to each array, and so does AddressSanitizer. A stripped file has no function names, so
 * the number of entries decides.
 */
static bool array_allowed(const struct file *file, uint64_t array, uint64_t size, const char *kind)
{
	uint64_t expected = (uint64_t)file->has_start_files + (SANITIZED && file->has_asan);
	uint64_t count = size / sizeof(uint64_t);

	for (uint64_t i = 0; i < count && i <= expected; i++) {
		uint64_t function = function_at(file, array + i * sizeof(uint64_t));
		const char *name = symbol_covering(file, function, STT_FUNC);

		if (name && !is_toolchain_function(name))
			return refuse(
				file,
				"the plug-in has a %s, %.60s, which would run outside any handler",
				kind, name);
	}
	return count <= expected ||
	       refuse(file, "the plug-in has a %s, which would run outside any handler", kind);
}

/* Checks that DT_INIT or DT_FINI is absent or points to the linker's default section. */
static bool entry_point_allowed(const struct file *file, uint64_t address, const char *name)
{
	Elf64_Shdr section;

	if (!address)
		return true;
	if (!section_named(file, name, &section))
		return refuse(file,
			      "the file has no header for its %s section: keep the section "
			      "headers, and do not link with -%s",
			      name, name + 1);
	return section.sh_addr == address ||
	       refuse(file, "the plug-in has a -%s function, which would run outside any handler",
		      name + 1);
}

static bool nothing_runs(const struct file *file)
{
	return array_allowed(file, file->init_array, file->init_array_size, "constructor") &&
	       array_allowed(file, file->fini_array, file->fini_array_size, "destructor") &&
	       entry_point_allowed(file, file->init, ".init") &&
	       entry_point_allowed(file, file->fini, ".fini");
}

/* ---- Static data ----------------------------------------------------------------------------- */

/* What the linker makes read-only after it is done is no data; whole pages of it. */
static bool find_data(const struct file *file, struct shared_object *object)
{
	uint64_t page = (uint64_t)sysconf(_SC_PAGESIZE);
	uint64_t constant = (file->relro.p_vaddr + file->relro.p_memsz) / page * page;

	for (unsigned i = 0; i < file->load_count; i++) {
		const Elf64_Phdr *load = &file->load[i];
		uint64_t at = load->p_vaddr, end = load->p_vaddr + load->p_memsz;

		if (!(load->p_flags & PF_W))
			continue;
		if (file->relro.p_memsz && at >= file->relro.p_vaddr / page * page && at < constant)
			at = constant;
		if (at >= end)
			continue;
		if (object->data_count == SHARED_DATA_MAX)
			return refuse(file, "the file has more than %d writable segments",
				      SHARED_DATA_MAX);
		object->data[object->data_count].at = at;
		object->data[object->data_count++].size = end - at;
	}
	return true;
}

/* ---- The whole ------------------------------------------------------------------------------- */

bool shared_object_read(const void *bytes, size_t size, struct shared_object *object, char *why)
{
	struct file file = {.bytes = bytes, .size = size, .why = why};

	*object = (struct shared_object){0};
	if (!read_head(&file) || !read_segments(&file))
		return false;
	if (!file.dynamic.p_filesz)
		return refuse(&file, "the file is not a shared object: it has no dynamic section");
	return read_dynamic(&file) && bindings_allowed(&file) && nothing_runs(&file) &&
	       find_data(&file, object);
}

bool shared_object_bind_printing(const void *bytes, size_t size, char *base)
{
	char why[SHARED_WHY_MAX];
	struct file file = {.bytes = bytes, .size = size, .why = why};

	file.base = base;
	return read_head(&file) && read_segments(&file) && read_dynamic(&file) &&
	       bindings_allowed(&file);
}

const char *shared_object_named(const void *bytes, size_t size, uint64_t address)
{
	char why[SHARED_WHY_MAX];
	struct file file = {.bytes = bytes, .size = size, .why = why};

	if (!read_head(&file))
		return NULL;
	const char *variable = symbol_covering(&file, address, STT_OBJECT);

	return variable ? variable : symbol_covering(&file, address, STT_FUNC);
}
