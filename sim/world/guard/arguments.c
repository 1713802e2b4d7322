/* See arguments.h. */
#include "sim/world/guard/arguments.h"

#include <dlfcn.h>
#include <link.h>
#include <sys/mman.h>
#include <ucontext.h>
#include <unistd.h>

#include "sim/base/memory.h"
#include "sim/world/guard/backtrace.h"
#include "sim/world/guard/internal.h"

/*
 * The functions of `env_` that take a pointer besides the env, with a letter for each parameter:
 *
 *     e  the env               b  a buffer, whose length is the next parameter
 *     -  a number              p  a pointer to one object or a short array
 *     ?  cannot be verified    o  the same, or NULL
 */
static const struct {
	const char *function, *parameters;
} signatures[] = {
	{"env_members", "e-p"},
	{"env_realloc", "e?"},
	{"env_free", "e?"},
	{"env_attach_log", "e?"},
	{"env_attach", "e?--b"},
	{"env_reply", "e-b"},
	{"env_reply_after", "e--b"},
	{"env_notify", "e-b"},
	{"env_propose", "e-b"},
	{"env_ask", "e-?"},
	{"env_later", "e?"},
	{"env_next_record", "??"},
	{"env_record_count", "?"},
	{"env_log_append", "e-b"},
	{"env_log_read", "e-p"},
	{"env_cell_put", "e-b"},
	{"env_cell_get", "e-pp"},
	{"env_snapshot_stage", "e-b"},
	{"env_snapshot_commit", "e--b"},
	{"env_sync", "eo"},
	{"env_snapshot_get", "ep"},
	{"env_erasure_code", "eb"},
	{"env_apply", "e-b-p"},
	{"env_query", "eb-p"},
	{"env_app_image", "ep"},
	{"env_app_restore", "e-b"},
	{"env_key_export", "e-p"},
	{"env_key_import", "e-b"},
	{"env_keys", "eb-pp"},
	{"env_part", "eb--p"},
	{"env_allowed", "eb"},
	{"env_observe", "e----b"},
	{"env_note", "e?"},
	{"env_exit", "ep"},
	{"env_failed", "epo"},
	{"env_report", "e-b-b"},
};

enum {
	ARGUMENTS_MAX = 7,
	OBJECT_BYTES = 4096, /* More than any object of kind `p`. */
	UNIT_BYTES = 16      /* A buffer's length counts bytes, words, or one of 16 fragments. */
};

struct api_call {
	const void *function;               /* NULL if there was no call. */
	const void *returns_to;             /* It is on the stack while the call lasts. */
	uintptr_t arguments[ARGUMENTS_MAX]; /* Those that the function lacks are arbitrary. */
};

/* The linker defines these bounds of the command's code. */
extern const char __executable_start[], etext[]; // NOLINT(*-reserved-identifier,cert-dcl*)

static struct {
	const char *traps; /* An inaccessible range as long as the command's code, or NULL. */
	uint64_t handler;  /* See arguments_watch(). */
	struct api_call
		last[2]; /* Of a handler, and of another callback, which may be inside it. */
} watch;

static size_t code_size(void)
{
	return (uintptr_t)etext - (uintptr_t)__executable_start;
}

const char *arguments_of(const char *function)
{
	for (size_t i = 0; i < sizeof(signatures) / sizeof(signatures[0]); i++)
		if (strcmp(signatures[i].function, function) == 0)
			return signatures[i].parameters;
	return strncmp(function, "env_", strlen("env_")) == 0 ? "e" : "?";
}

/* ---- Setting the traps ----------------------------------------------------------------------- */

looks_anywhere static void redirect_words(uintptr_t start, size_t size)
{
	const uintptr_t end = start + size;
	Dl_info info;

	for (uintptr_t *word = (uintptr_t *)(start + -start % sizeof(*word));
	     (uintptr_t)(word + 1) <= end; word++) {
		const uintptr_t offset = *word - (uintptr_t)__executable_start;

		if (offset < code_size() && dladdr((void *)*word, &info) &&
		    (uintptr_t)info.dli_saddr == *word)
			*word = (uintptr_t)watch.traps + offset;
	}
}

/* Redirects the writable segments of the object whose base is `base`. They hold its imports. */
static int redirect_object(struct dl_phdr_info *object, size_t size, void *base)
{
	const uintptr_t page = (uintptr_t)sysconf(_SC_PAGESIZE);

	(void)size;
	for (unsigned i = 0; object->dlpi_addr == (uintptr_t)base && i < object->dlpi_phnum; i++) {
		const ElfW(Phdr) *segment = &object->dlpi_phdr[i];
		const uintptr_t start = object->dlpi_addr + segment->p_vaddr;

		if (segment->p_type == PT_LOAD && segment->p_flags & PF_W &&
		    mprotect((void *)(start - start % page), start % page + segment->p_memsz,
			     PROT_READ | PROT_WRITE) == 0)
			redirect_words(start, segment->p_memsz);
	}
	return 0;
}

void arguments_watch(const struct static_data *statics, unsigned count, uint64_t handler)
{
	Dl_info info;

	assert(!watch.traps);
	watch.traps = mmap(NULL, code_size(), PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
	if (watch.traps == MAP_FAILED)
		out_of_memory();
	watch.handler = handler;
	statics_open();
	for (unsigned i = 0; i < count; i++) {
		redirect_words((uintptr_t)statics[i].loaded, statics[i].size);
		if (dladdr(statics[i].at, &info))
			dl_iterate_phdr(redirect_object, info.dli_fbase);
	}
}

/* ---- Recording and checking a call ----------------------------------------------------------- */

/* Reads the arguments at the first instruction of `call->function`, and resumes there. */
looks_anywhere static void enter(struct api_call *call, mcontext_t *registers)
{
#ifdef __x86_64__
	static const int order[] = {REG_RDI, REG_RSI, REG_RDX, REG_RCX, REG_R8, REG_R9};
	const uintptr_t *stack = (const uintptr_t *)registers->gregs[REG_RSP];

	for (unsigned i = 0; i < ARGUMENTS_MAX - 1; i++)
		call->arguments[i] = (uintptr_t)registers->gregs[order[i]];
	call->arguments[ARGUMENTS_MAX - 1] = stack[1];
	call->returns_to = (const void *)stack[0];
	registers->gregs[REG_RIP] = (greg_t)call->function;
#else
	for (unsigned i = 0; i < ARGUMENTS_MAX; i++)
		call->arguments[i] = registers->regs[i];
	call->returns_to = (const void *)registers->regs[30];
	registers->pc = (uintptr_t)call->function;
#endif
}

bool arguments_record(struct world *world, const siginfo_t *info, void *context)
{
	const uintptr_t offset = (uintptr_t)info->si_addr - (uintptr_t)watch.traps;

	if (!watch.traps || offset >= code_size())
		return false;
	const struct outside *outside = world ? world->outside : NULL;
	struct api_call *call = &watch.last[!outside || outside->question.function];

	call->function = __executable_start + offset;
	enter(call, &((ucontext_t *)context)->uc_mcontext);
	if (call == watch.last && outside->zone && outside->here->handlers == watch.handler)
		zones_look(world, outside->current);
	return true;
}

static bool is_env(const struct world *world, uintptr_t address)
{
	for (process_id id = 0; id < world->process_count; id++)
		if (address == (uintptr_t)&world->processes[id].env)
			return true;
	return false;
}

static bool may_reach(uintptr_t pointer, uintptr_t bytes, uintptr_t fault)
{
	return bytes && (pointer >> ADDRESS_BITS || fault - pointer < bytes);
}

/* `argument` points into the call's arguments, so a buffer's length follows it. */
static bool argument_may_explain(const struct world *world, char kind, const uintptr_t *argument,
				 uintptr_t fault)
{
	switch (kind) {
	case '-': return false;
	case 'e': return !is_env(world, *argument);
	case 'p': return may_reach(*argument, OBJECT_BYTES, fault);
	case 'o': return *argument && may_reach(*argument, OBJECT_BYTES, fault);
	case 'b':
		return argument[1] > UINT32_MAX ||
		       may_reach(*argument, argument[1] * UNIT_BYTES, fault);
	default: return true;
	}
}

/* Returns the innermost recorded call that has not returned, or NULL. */
static const struct api_call *running_call(const struct signal_stack *stack)
{
	for (int i = 0; i < stack->count; i++)
		for (const struct api_call *call = watch.last; call < watch.last + 2; call++)
			if (call->function && call->returns_to == stack->returns[i])
				return call;
	return NULL;
}

bool arguments_may_explain(const struct world *world, const siginfo_t *info,
			   const struct signal_stack *stack)
{
	Dl_info symbol;

	if (!watch.traps)
		return false;
	const struct api_call *call = running_call(stack);

	/* Outside a call, the plug-in has jumped to libc or has overwritten its caller's registers.
	 */
	if (!call || !dladdr(call->function, &symbol))
		return true;
	const char *kinds = arguments_of(symbol.dli_sname);

	for (unsigned i = 0; kinds[i]; i++)
		if (argument_may_explain(world, kinds[i], &call->arguments[i],
					 (uintptr_t)info->si_addr))
			return true;
	return false;
}
