/*
 * The guard: a protocol that crashes or does not return loses its run, and nothing else is lost.
 *
 * Two sorts of calls are watched: handlers, and questions (an inspector, an app's digest, a model,
 * what a protocol says of its options), which may only look. Signals that they raise come back to
 * world_enter, as a failed assertion does, and the world tells the observer whose call it was;
 * where no run is under way, guard_call says it. A signal that another process sends, or that
 * blame.c attributes to the simulator, ends the process.
 *
 * An endless call either makes effects without end, and these are counted, or it computes: a clock
 * of processor time ticks beside the run and looks whether a call that it has seen before is still
 * under way. So nobody pays for the watch, and no clock decides anything in a run whose calls
 * return.
 */
#include "sim/world/guard/guard.h"
#include "sim/base/cut.h"
#include "sim/world/external_nodes.h"
#include "sim/world/guard/arguments.h"
#include "sim/world/guard/backtrace.h"
#include "sim/world/guard/blame.h"

#include <dlfcn.h>
#include <inttypes.h>
#include <signal.h>
#include <stdarg.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/time.h>

#include "sim/base/memory.h"
#include "sim/world/guard/internal.h"
#include "sim/world/guard/statics.h"

enum { TICK_US = 250000, TICKS = HANDLER_SECONDS * (1000000 / TICK_US), STUCK_TICKS = 5 * TICKS };
enum { TOTAL_TICKS = CALLBACK_TOTAL_SECONDS * (1000000 / TICK_US) };

/* What a person is told of each. */
static const struct {
	int signal;
	const char *name;
} deadly[] = {
	{SIGSEGV, "SIGSEGV (invalid memory access or stack overflow)"},
	{SIGBUS, "SIGBUS (invalid memory access)"},
	{SIGFPE, "SIGFPE (division by zero or overflow)"},
	{SIGILL, "SIGILL (illegal instruction or trap)"},
	{SIGTRAP, "SIGTRAP (trap)"},
	{SIGABRT, "SIGABRT (abort)"},
};
enum { DEADLY = sizeof(deadly) / sizeof(deadly[0]) };

struct lone_call { /* of a function where no run is under way */
	jmp_buf escape;
	int died_of;
};

/* Signals belong to the process, and so does what watches for them. */
static struct {
	unsigned watchers; /* open worlds, and lone calls */
	struct world *run;
	struct lone_call *lone;
	struct sigaction before[DEADLY], before_tick;
	uintptr_t stack_top; /* An address near the start of the stack. */
	/* The call that the last ticks have seen. */
	const void *within;
	uint64_t call;
	unsigned ticks;
	/* The event of the last ticks that found ordeal's own code. */
	uint64_t event;
	unsigned stuck_ticks;
	/* The model of a plug-in's app that is asked: its steps know of no world. */
	struct model model;
	bool (*step)(void *state, const struct told *);
	const struct app *app;
} guard;

/* ---- Signals --------------------------------------------------------------------------------- */

/* Where a call of a protocol's or an app's is under way, and which one; NULL: nowhere, what runs is
 * ordeal's own code. */
static const void *under_way(uint64_t *call)
{
	const struct outside *outside = guard.run ? guard.run->outside : NULL;

	*call = outside ? guard.run->events + outside->calls : 0;
	if (guard.lone)
		return guard.lone;
	if (!outside || !outside->escapes)
		return NULL;
	return outside->in_handler || outside->question.function ? outside : NULL;
}

/* No signal is blocked here, so none has to be given back when this is left by a jump. */
[[noreturn]] static void end_call(int signal)
{
	if (guard.lone) {
		guard.lone->died_of = signal;
		longjmp(guard.lone->escape, 1);
	}
	guard.run->outside->died_of = signal;
	longjmp(guard.run->outside->escape, RAN_FAILED);
}

/* The kernel also reports a lack of address space for the stack as SIGSEGV. That is the cause if
 * `fault` is within the stack's size limit and a mapping of that depth fails too. */
static bool stack_growth_refused(const void *fault)
{
	const uintptr_t depth_max = (uintptr_t)1 << 30; /* For an unlimited stack. */
	uintptr_t depth = guard.stack_top - (uintptr_t)fault;
	struct rlimit limit;

	if (getrlimit(RLIMIT_STACK, &limit) != 0 || depth >= limit.rlim_cur || depth >= depth_max)
		return false;
	void *memory = mmap(NULL, depth, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);

	if (memory == MAP_FAILED)
		return true;
	munmap(memory, depth);
	return false;
}

void guard_stand_down(void)
{
	for (unsigned i = 0; guard.watchers && i < DEADLY; i++)
		sigaction(deadly[i].signal, &guard.before[i], NULL);
}

[[noreturn]] void guard_abort(const void *site)
{
	blame_simulator(guard.run, (uintptr_t)site, SIGABRT);
}

static void on_deadly(int signal, siginfo_t *info, void *context)
{
	uint64_t call;
	const bool in_callback = under_way(&call);
	const bool was_sent = info->si_code == SI_USER;

	if (signal == SIGSEGV && info->si_code > 0 &&
	    (arguments_record(guard.run, info, context) || statics_written(info->si_addr)))
		return;
	if (signal == SIGSEGV && info->si_code == SEGV_MAPERR &&
	    stack_growth_refused(info->si_addr))
		out_of_memory();
	if (!was_sent && (guard.lone || (in_callback && guard.run->outside->probing)))
		end_call(signal);
	if (!was_sent && guard.run) {
		const int first = backtrace_note_signal(guard.run, info, context);

		if (blame_callback(guard.run, info, in_callback))
			end_call(first);
	}
	guard_stand_down();
	if (info->si_code <= 0) /* A fault recurs by itself when this handler returns. */
		raise(signal);
}

/* Returns true if the simulator's own code has spent so long on one event that a protocol must have
 * corrupted its memory. An external node cannot do that, and its events may take any time. */
static bool is_stuck(void)
{
	const struct world *world = guard.run;

	if (!world || !world->outside->looping ||
	    (world->setup->traits.out_of_process && !world->setup->static_count) ||
	    world->events != guard.event) {
		guard.event = world ? world->events : 0;
		guard.stuck_ticks = 0;
	}
	return ++guard.stuck_ticks >= STUCK_TICKS;
}

static void on_tick(int signal, siginfo_t *info, void *context)
{
	uint64_t call;
	const void *within = under_way(&call);

	if (guard.run) {
		guard.run->outside->here->now = guard.run->now;
		guard.run->outside->callback_ticks++;
	}
	if (!within || within != guard.within || call != guard.call) {
		guard.within = within;
		guard.call = call;
		guard.ticks = 0;
	} else if (++guard.ticks >= TICKS) {
		guard.within = NULL;
		if (!guard.lone)
			signal = backtrace_note_signal(guard.run, info, context);
		end_call(signal);
	}
	if (!within && is_stuck())
		abort();
}

static void check_time_since(struct world *world, unsigned first_tick)
{
	if (unlikely(world->outside->callback_ticks - first_tick > TOTAL_TICKS))
		fail_run(world, FAILURE_HANG, "cpu-time", "did not return within %d s of CPU time",
			 CALLBACK_TOTAL_SECONDS);
}

void guard_check_total_time(struct world *world)
{
	check_time_since(world, 0);
}

/* A stack that has overflown has no room for a signal's handler. */
static void stack_for_signals(void)
{
	static alignas(16) char stack[64 * 1024];
	stack_t there;

	if (sigaltstack(NULL, &there) == 0 && (there.ss_flags & SS_DISABLE))
		sigaltstack(&(stack_t){.ss_sp = stack, .ss_size = sizeof(stack)}, NULL);
}

static void tick_every(suseconds_t us)
{
	struct timeval time = {.tv_usec = us};

	setitimer(ITIMER_PROF, &(struct itimerval){time, time}, NULL);
}

void guard_open(void)
{
	struct sigaction die = {.sa_sigaction = on_deadly,
				.sa_flags = SA_SIGINFO | SA_ONSTACK | SA_NODEFER};
	struct sigaction tick = {.sa_sigaction = on_tick,
				 .sa_flags = SA_SIGINFO | SA_ONSTACK | SA_NODEFER | SA_RESTART};

	if (!guard.watchers++) {
		guard.stack_top = (uintptr_t)__builtin_frame_address(0);
		stack_for_signals();
		for (unsigned i = 0; i < DEADLY; i++)
			sigaction(deadly[i].signal, &die, &guard.before[i]);
		sigaction(SIGPROF, &tick, &guard.before_tick);
	}
	guard.run = NULL; /* A child process has neither the run nor the timer of its parent. */
	/* Tests of endless loops shorten all limits; the messages still name the real ones. */
	tick_every(getenv("ORDEAL_TEST_SHORT_LIMITS") ? TICK_US / 10 : TICK_US);
}

void guard_close(void)
{
	if (guard.watchers == 1) {
		statics_open();
		tick_every(0);
		sigaction(SIGPROF, &guard.before_tick, NULL);
		guard_stand_down();
	}
	guard.watchers--;
}

struct world *guard_run(struct world *world)
{
	struct world *before = guard.run;

	guard.run = world;
	return before;
}

enum { STACK_FILLED = 4096 };

never_inline void fill_stack(int byte)
{
	char below[STACK_FILLED];

	memset(below, byte, sizeof(below));
	must_write(below);
}

/* ---- Where no run is under way --------------------------------------------------------------- */

static void signal_text(int signal, char *how)
{
	snprintf(how, GUARD_HOW_MAX, "did not return within %d s of CPU time", HANDLER_SECONDS);
	for (unsigned i = 0; i < DEADLY; i++)
		if (deadly[i].signal == signal)
			snprintf(how, GUARD_HOW_MAX, "crashed with %s", deadly[i].name);
}

bool guard_call(void (*call)(void *context), void *context, char *how)
{
	struct lone_call lone = {.died_of = 0};

	assert(!guard.lone && !guard.run);
	guard_open();
	guard.within = NULL; /* An earlier call may have had the same address. */
	guard.lone = &lone;
	bool returned = setjmp(lone.escape) == 0;

	if (returned)
		call(context);
	else
		signal_text(lone.died_of, how);
	guard.lone = NULL;
	guard_close();
	return returned;
}

/* ---- Questions ------------------------------------------------------------------------------- */

/* The process of a run before this one ended in this call, or, of a handler, right after it, when
 * its world was broken. */
static void die_as_before(struct world *world)
{
	const struct death *death = world->setup->death;
	const struct whereabouts *here = world->outside->here;

	if (unlikely(death && death->at.handlers == here->handlers &&
		     death->at.function == here->function))
		fail_run(world, FAILURE_SIGNAL, "process-ended", "%s", death->how);
}

void handler_guard(struct world *world)
{
	struct outside *outside = world->outside;

	outside->effects_max = EFFECTS_MAX;
	outside->calls++;
	outside->callback_ticks = 0;
	outside->here->handlers++;
	outside->here->in_handler = true;
	outside->here->now = world->now;
	outside->here->stack = (uintptr_t)__builtin_frame_address(0);
	die_as_before(world);
	library_enter(world, outside->current);
	if (outside->zone)
		zones_before_handler(world);
}

void handler_over(struct world *world, struct process *process)
{
	struct outside *outside = world->outside;

	outside->effects_max = 0;
	outside->here->in_handler = false;
	if (outside->zone)
		zones_look(world, process);
	library_leave(world, process);
	if (world->setup->static_count && !process->protocol->library) {
		world->counters.statics_watched++;
		statics_watch(world, process);
	}
}

/* A call from a callback has its own time limit, and also counts toward its caller's total. */
static void begin_nested(struct world *world, const char *function, const char *app,
			 const struct process *process)
{
	struct outside *outside = world->outside;

	if (outside->question.nested++)
		return;
	outside->question.nested_function = function;
	outside->question.nested_app = app;
	outside->calls++;
	if (process && outside->invariant)
		library_enter(world, process);
}

static void end_nested(struct world *world)
{
	struct outside *outside = world->outside;

	assert(outside->question.nested);
	if (--outside->question.nested)
		return;
	outside->calls++;
	if (outside->invariant)
		library_nobody();
	check_time_since(world, outside->question.first_tick);
}

void question_guard(struct world *world, const char *function, const char *of,
		    struct process *process, bool takes_memory)
{
	struct outside *outside = world->outside;

	if (outside->question.function) {
		begin_nested(world, function, of, process);
		return;
	}
	outside->question = (struct question){.function = function,
					      .of = of,
					      .process = process,
					      .takes_memory = takes_memory,
					      .first_tick = outside->callback_ticks};
	outside->effects_max = 0;
	outside->calls++;
	outside->here->function = function;
	die_as_before(world);
	if (process && !outside->in_handler)
		library_enter(world, process);
}

void question_answered(struct world *world)
{
	struct outside *outside = world->outside;

	if (outside->question.function && outside->question.nested) {
		end_nested(world);
		return;
	}
	outside->question.function = NULL;
	outside->here->function = NULL;
	outside->effects_max = outside->in_handler ? EFFECTS_MAX : 0;
	outside->calls++;
	if (outside->in_handler)
		guard_check_total_time(world);
	else /* Discard the call's changes to static data. */
		library_nobody();
}

/* ---- Calls made only for the trace ----------------------------------------------------------- */

static bool probe_returns(struct world *world, void (*body)(struct world *, void *), void *context)
{
	if (setjmp(world->outside->escape))
		return false;
	body(world, context);
	return true;
}

bool guard_probe(struct world *world, void (*body)(struct world *, void *), void *context)
{
	struct outside *outside = world->outside;
	const struct question question = outside->question;
	const struct whereabouts here = *outside->here;
	const uint32_t effects_max = outside->effects_max;
	const unsigned callback_ticks = outside->callback_ticks;
	const bool restores_statics = !outside->in_handler;
	jmp_buf escape;

	memcpy(escape, outside->escape, sizeof(escape));
	outside->probing = true;
	bool returned = probe_returns(world, body, context);

	outside->probing = false;
	memcpy(outside->escape, escape, sizeof(escape));
	outside->died_of = 0;
	outside->question = question;
	*outside->here = here;
	outside->effects_max = effects_max;
	outside->callback_ticks = callback_ticks;
	if (restores_statics)
		statics_reset(world);
	return returned;
}

/* ---- A plug-in's model ----------------------------------------------------------------------- */

static const void *object_of(const void *address)
{
	Dl_info info;

	return dladdr(address, &info) ? info.dli_fbase : NULL;
}

static bool guarded_step(void *state, const struct told *told)
{
	question_begin(guard.run,
		       (struct question){.function = "model.step", .of = guard.app->name});
	bool possible = guard.step(state, told);

	question_end(guard.run);
	return possible;
}

const struct model *world_app_model(const struct world *world, group_id group)
{
	const struct app *app = world->groups[group].app;

	if (object_of((const void *)(uintptr_t)app->model->step) == object_of(&guard))
		return app->model;
	guard.app = app;
	guard.step = app->model->step;
	guard.model = *app->model;
	guard.model.step = guarded_step;
	return &guard.model;
}

/* ---- What is told of it ---------------------------------------------------------------------- */

enum { HANDLER_TEXT_MAX = 80, PLACE_TEXT_MAX = 240 };

/* What the handler that runs was called for: the ring's record of this event says it. */
static void handler_text(const struct world *world, const struct process *process, char *text)
{
	const struct trace_record *record = &world->ring[world->events % TRACE_RING];
	const char *name;
	char from[8];

	snprintf(text, HANDLER_TEXT_MAX, "a handler");
	if (record->event != (uint32_t)world->events)
		return;
	switch ((enum trace_kind)record->kind) {
	case TRACE_DELIVER:
		name = record->type == MESSAGE_TYPES_MAX + MESSAGE_REQUEST
			       ? "request"
			       : message_sort_name(process->protocol, record->type);
		snprintf(text, HANDLER_TEXT_MAX, "the handler for %.40s from %s", name,
			 endpoint_name(record->from, from));
		break;
	case TRACE_TIMER:
		snprintf(text, HANDLER_TEXT_MAX, "the handler for timer %.40s",
			 process->protocol->timers[record->detail].name);
		break;
	case TRACE_BOOT: snprintf(text, HANDLER_TEXT_MAX, "the boot handler"); break;
	case TRACE_DISK_FAILED: snprintf(text, HANDLER_TEXT_MAX, "the disk_failed handler"); break;
	case TRACE_SYNC:
	case TRACE_RESUME:
	case TRACE_LOST: /* of what the disk has released, before the process is told */
		snprintf(text, HANDLER_TEXT_MAX, "the durable handler");
		break;
	default: break; /* no handler follows these */
	}
}

/* Where in the accused's code it happened. */
static void place_text(const struct world *world, const struct process *accused, char *text)
{
	const struct outside *outside = world->outside;
	const struct question *question = &outside->question;
	const struct app *app = accused ? world->groups[accused->group].app : NULL;
	char handler[HANDLER_TEXT_MAX];
	int used = 0;

	if (question->function && !strcmp(question->function, "inspector"))
		used = snprintf(text, PLACE_TEXT_MAX, "in inspector %.40s", question->of);
	else if (question->function && app && !strcmp(question->of, app->name))
		used = snprintf(text, PLACE_TEXT_MAX, "in %s of app %.40s", question->function,
				question->of);
	else if (question->function)
		used = snprintf(text, PLACE_TEXT_MAX, "in %s", question->function);
	if (!outside->in_handler && !question->function)
		snprintf(text, PLACE_TEXT_MAX, "in an earlier handler");
	if (!outside->in_handler)
		return;
	handler_text(world, outside->current, handler);
	snprintf(text + used, PLACE_TEXT_MAX - (size_t)used, "%sin %s", used ? ", " : "", handler);
}

/* Only an assertion or the end of another process leaves the simulator's memory intact. The
 * simulator must not be in the middle of its own work either, as it is in an inspector. */
static bool is_survivable(const struct world *world, enum failure_kind kind)
{
	const struct outside *outside = world->outside;
	const struct question *question = &outside->question;

	if (!world->setup->has_known_crashes || !outside->in_handler || !outside->may_survive ||
	    outside->invariant || outside->strayed || world->setup->death)
		return false;
	if (question->function &&
	    (question->process != outside->current || !question->takes_memory || question->nested))
		return false;
	return kind == FAILURE_ASSERTION || kind == FAILURE_EXIT || kind == FAILURE_SIGNAL;
}

/* Reports the failure. After a known crash, it leaves the handler instead of returning. With
 * `in_task`, the finding ID omits the handler. */
static void tell_failed(struct world *world, enum failure_kind kind, const char *detail,
			const char *how, bool in_task)
{
	const struct observer *observer = world->above->observer;
	struct outside *outside = world->outside;
	const struct process *accused = outside->question.function ? outside->question.process
								   : outside->current;
	struct protocol_crash crash = {.kind = kind, .strayed = outside->strayed};
	char place[PLACE_TEXT_MAX] = "", what[GUARD_HOW_MAX + PLACE_TEXT_MAX + 100];

	if (outside->question.function && outside->question.nested) {
		outside->question.function = outside->question.nested_function;
		outside->question.of = outside->question.nested_app;
		outside->invariant = NULL;
	}
	crash_set_subject(&crash, world, detail);
	if (in_task)
		snprintf(crash.subject, sizeof(crash.subject), "%.*s @ task",
			 240 + 2 * CRASH_TAG_LENGTH, detail);
	place_text(world, accused, place);
	if (!outside->invariant && accused && world_traits(world, accused->id)->own_files &&
	    (kind == FAILURE_EXIT || kind == FAILURE_SIGNAL)) { /* A server has no handlers. */
		snprintf(crash.subject, sizeof(crash.subject), "%.*s", 240 + CRASH_TAG_LENGTH, detail);
		snprintf(what, sizeof(what), "%s", how);
	} else if (outside->invariant) {
		accused = NULL;
		snprintf(what, sizeof(what), "the invariant %.40s %s", outside->invariant, how);
	} else if (accused)
		snprintf(what, sizeof(what), "%s, %s", how, place);
	else
		snprintf(what, sizeof(what), "the app %.40s %s, %s", outside->question.of, how,
			 place);
	if (is_survivable(world, kind) &&
	    world->above->survives(world, outside->current->id, what, &crash)) {
		env_note(&outside->current->env, "known crash: %s", what);
		outside->way_out = SURVIVED;
		longjmp(outside->silence, 1);
	}
	outside->in_handler = outside->here->in_handler = false;
	outside->question.function = outside->here->function = NULL;
	outside->invariant = NULL;
	outside->strayed = false;
	if (observer)
		observer->failed(world, accused ? accused->id : NO_PROCESS, what, &crash);
}

void guard_told(struct world *world)
{
	struct outside *outside = world->outside;
	int signal = outside->died_of;
	char how[GUARD_HOW_MAX], name[16 + CRASH_TAG_LENGTH];

	if (!signal)
		return;
	outside->died_of = 0;
	outside->may_survive = false; /* The signal was raised in this process. */
	const struct crash_site *site = signal == SIGPROF ? NULL : backtrace_crash_site(world);

	backtrace_emit_signal(world, outside->current,
			      signal == SIGPROF ? TRACE_STACK_HANG : TRACE_STACK_SIGNAL);
	signal_text(signal, how);
	snprintf(name, sizeof(name), "SIG%s", sigabbrev_np(signal));
	if (site) {
		crash_add_function(name, site->function);
		cut_format(how + strlen(how), sizeof(how) - strlen(how), " at %s%s", site->function,
			   site->source);
	}
	if (outside->strayed)
		tell_failed(world, FAILURE_INVALID_WRITE, "stray",
			    "wrote to memory that it does not own", false);
	else if (signal == SIGPROF)
		tell_failed(world, FAILURE_HANG, "cpu-time", how, false);
	else
		tell_failed(world, FAILURE_SIGNAL, name, how, false);
}

[[noreturn]] void fail_run(struct world *world, enum failure_kind kind, const char *detail,
			   const char *format, ...)
{
	struct outside *outside = world->outside;
	char how[GUARD_HOW_MAX];
	va_list arguments;

	va_start(arguments, format);
	cut_vformat(how, sizeof(how), format, arguments);
	va_end(arguments);
	if (outside->probing)
		longjmp(outside->escape, RAN_FAILED);
	if (!outside->escapes) {
		fprintf(stderr, "ordeal: a protocol %s, outside a run\n", how);
		abort();
	}
	if (kind == FAILURE_HANG && world->setup->static_count &&
	    !world->setup->traits.out_of_process)
		backtrace_emit_current(world, outside->current);
	tell_failed(world, kind, detail, how, false);
	longjmp(outside->escape, RAN_FAILED);
}

void world_task_failed(struct env *env, enum failure_kind kind, const char *detail, const char *how)
{
	struct world *world = process_of(env)->world;

	assert(world->outside->in_handler);
	tell_failed(world, kind, detail, how, true);
	longjmp(world->outside->escape, RAN_FAILED);
}

[[noreturn]] void effects_refused(const struct env *env, const char *effect)
{
	struct world *world = process_of(env)->world;
	const struct outside *outside = world->outside;

	if (outside->effects_max) {
		const struct effect *last = &outside->effects[outside->effect_count - 1];
		const char *type = last->kind != EFFECT_MESSAGE ? NULL :
			message_sort_name(outside->current->protocol,
					  message_sort(message_at(world, last->message)));

		fail_run(world, FAILURE_HANG, "effects",
			 "recorded more than %d effects without returning (it last %s%.40s)",
			 EFFECTS_MAX, type ? "sent " : effect, type ? type : "");
	}
	fail_run(world, FAILURE_API_MISUSE, "effect", "%s, which is allowed only in a handler",
		 effect);
}

/* A built-in app asserts only the form of its input. An external node has no other way to make such
 * an assertion fail, and its author cannot see the app's source. */
static bool has_unreadable_input(const struct world *world, const char *file)
{
	const bool is_built_in = strncmp(file, "protocols/", strlen("protocols/")) == 0;
	const struct question *call = &world->outside->question;
	const bool is_in_app = call->function && call->takes_memory;

	return is_built_in && is_in_app && world->setup->traits.out_of_process;
}

/* The detail omits the directory and the line, which change when a plug-in is moved or edited.
 * Without a file, `fact` may be "DETAIL\x1fMESSAGE", so that the message can change, too. */
[[noreturn]] void env_failed(struct env *env, const char *fact, const char *file, int line)
{
	struct world *world = process_of(env)->world;
	char detail[CRASH_SUBJECT_MAX];

	if (file) {
		/* A function of the simulator may have done half of its work. */
		world->outside->may_survive &= strncmp(file, "sim/", strlen("sim/")) != 0;
		snprintf(detail, sizeof(detail), "%.160s (%.60s)", fact, basename(file));
		if (has_unreadable_input(world, file)) /* The finding keeps its released ID. */
			fail_run(world, FAILURE_ASSERTION, detail,
				 "passed bytes that are not the unchanged data of a request or of "
				 "an image");
		fail_run(world, FAILURE_ASSERTION, detail,
			 "failed the assertion \"%.160s\" at %.100s:%d", fact, file, line);
	}
	int length = (int)strcspn(fact, "\x1f");

	snprintf(detail, sizeof(detail), "%.*s", length, fact);
	crash_mask_numbers(detail);
	fail_run(world, FAILURE_ASSERTION, detail, "%.240s",
		 fact[length] ? fact + length + 1 : fact);
}
