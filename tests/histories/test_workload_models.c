/*
 * Compares the checkers of revisions, watches and locks with a search of all executions of a
 * sequential server. Each generated history is checked as it is, and with one field changed.
 */
#include <assert.h>
#include <stdlib.h>

#include "sim/base/text_buffer.h"
#include "sim/histories/workloads/checker.h"
#include "tests/samples.h"
#include "tests/tests.h"

enum kind { WRITE, GET, WATCH, POLL, ACQUIRE, RENEW, RELEASE, READ };
enum { KEYS = 3, CALLS = 10, REVISIONS = 3 * CALLS + 4, EVENTS = KEYS * CALLS };
/* A history has one event in each tick of 10 ms. A lease of 55 ms certainly lasts for 5 ticks. */
enum { TICKS = 2 * CALLS, LEASE_TICKS = 5 };
enum { UNTOUCHED = 0, NIL = -1 }; /* Other values and owners are 1 + the index of their call. */

struct call {
	enum kind kind;
	int answer, invoked, returned;
	int writes[KEYS], changed[KEYS], revision;
	int key, value, modified;
	int first, after, count; /* A poll's last key is `key`, and its progress is `revision`. */
	struct watch_event {
		int revision, key, value, starts_notification;
	} events[EVENTS];
	int owner, token, held; /* The holder is in `value`. */
};

struct server {
	int now, revision, holder, deadline, token;
	bool closing; /* The holder's release has begun. */
	signed char log[REVISIONS][KEYS];
};

static struct call calls[CALLS];
static const struct workload_checker *checker;
static uint64_t random_state;

static int below(int limit)
{
	assert(limit > 0);
	return (int)(mixed(++random_state) % (uint64_t)limit);
}

static int larger(int a, int b)
{
	return a > b ? a : b;
}

/* ---- The sequential server ------------------------------------------------------------------- */

static struct watch_event state_at(const struct server *server, int key, int revision)
{
	for (int at = revision; at >= 0 && server->log[at][key] != NIL; at--)
		if (server->log[at][key])
			return (struct watch_event){at, key, server->log[at][key], 0};
	return (struct watch_event){revision, key, NIL, 0};
}

/* Fills in the result of a write or a read. Returns false if it cannot have its revision. */
static bool serve_key(struct server *server, struct call *call)
{
	int least = server->revision;

	for (int key = 0; key < KEYS; key++) {
		call->changed[key] = call->writes[key] &&
				     call->writes[key] != state_at(server, key, least).value;
		if (call->changed[key]) {
			server->log[call->revision][key] = (signed char)call->writes[key];
			least = server->revision + 1;
		}
	}
	server->revision = call->revision;
	if (call->kind == GET) {
		call->value = state_at(server, call->key, least).value;
		if (call->value != NIL)
			call->modified = state_at(server, call->key, least).revision;
	}
	return call->revision >= least;
}

static void serve_lock(struct server *server, struct call *call)
{
	if (call->kind == ACQUIRE && server->holder == NIL) {
		server->holder = call->owner;
		server->deadline = server->closing = 0;
		if (call->answer == ANSWER_OK)
			server->token = call->token = larger(call->token, server->token + 1);
	}
	const bool holds = server->holder == call->owner;

	if (call->kind == ACQUIRE || call->kind == READ)
		call->value = server->holder;
	else /* A lease that may end may also be refused. */
		call->held = holds && (call->held || server->now < server->deadline);
	if (!holds || (call->kind != ACQUIRE && !call->held))
		return;
	server->closing |= call->kind == RELEASE;
	if (server->closing)
		server->deadline = 0;
	else if (call->answer == ANSWER_OK && calls[call->owner - 1].answer == ANSWER_OK)
		server->deadline = larger(server->deadline, call->invoked + LEASE_TICKS - 1);
}

static int list_changes(const struct server *server, const struct call *poll, int after, int until,
			struct watch_event events[EVENTS])
{
	int count = 0;

	for (int at = after + 1; at <= until; at++)
		for (int key = poll->first; key <= poll->key; key++)
			if (server->log[at][key])
				events[count++] = (struct watch_event){at, key,
								       server->log[at][key], 0};
	return count;
}

/* A watch may lag, but cannot show a revision that the server has not reached. */
static bool may_deliver(struct server *server, const struct call *poll)
{
	const bool lossy = checker == &checker_of_lossy_watches;
	struct watch_event all[EVENTS];
	struct server left = *server;
	int at = poll->after;

	for (int i = 0; i < poll->count; i++) {
		const struct watch_event event = poll->events[i];
		const struct watch_event state = state_at(server, event.key, event.revision);
		const bool may_stay = lossy ? event.value == NIL : i && !event.starts_notification;

		if (event.key < poll->first || event.key > poll->key ||
		    event.revision < at + !may_stay ||
		    (lossy ? state.revision != event.revision || state.value != event.value
			   : left.log[event.revision][event.key] != event.value))
			return false;
		left.log[at = event.revision][event.key] = UNTOUCHED;
		server->revision = larger(server->revision, at);
	}
	server->revision = larger(server->revision, poll->revision);
	return poll->kind == WATCH || !list_changes(&left, poll, lossy ? at : poll->after,
						    larger(at, poll->revision), all);
}

/* ---- The search ------------------------------------------------------------------------------ */

static bool may_execute(struct server *server, const struct call *call, int revision)
{
	struct call copy = *call;

	copy.revision = revision;
	if (call->kind == WATCH || call->kind == POLL)
		return may_deliver(server, call);
	if (call->kind >= ACQUIRE)
		serve_lock(server, &copy);
	else if (!serve_key(server, &copy))
		return false;
	return call->answer != ANSWER_OK || memcmp(&copy, call, sizeof(copy)) == 0;
}

/* Returns whether the calls outside the set `done` can follow. `now` is the latest past tick. */
static bool may_continue(struct server server, unsigned done)
{
	int next_return = TICKS, last_revision = 0;

	for (int i = 0; i < CALLS; i++) {
		const struct call *call = &calls[i];
		const bool must_free = call->kind == RELEASE && call->held &&
				       call->owner == server.holder;

		if (call->answer != ANSWER_OK || (done >> i & 1 && !must_free))
			continue;
		if (call->returned <= server.now ||
		    (call->kind <= GET && call->revision < server.revision))
			return false;
		next_return = call->returned < next_return ? call->returned : next_return;
		last_revision = larger(last_revision, call->revision);
		for (int n = 0; n < call->count; n++)
			last_revision = larger(last_revision, call->events[n].revision);
	}
	for (int i = 0; i < CALLS && next_return < TICKS; i++) {
		const struct call *call = &calls[i];
		const bool is_ok = call->answer == ANSWER_OK,
			   is_free = !is_ok && call->kind == WRITE;

		if (done >> i & 1 || call->answer == ANSWER_FAIL || call->invoked > next_return ||
		    !(is_ok || is_free || call->kind == ACQUIRE || call->kind == RELEASE))
			continue;
		for (int at = is_free ? server.revision + 1 : call->revision;
		     at <= (is_free ? last_revision : call->revision); at++) {
			struct server next = server;

			next.now = larger(server.now, call->invoked);
			if (may_execute(&next, call, at) && may_continue(next, done | 1U << i))
				return true;
		}
	}
	if (next_return == TICKS || server.holder == NIL)
		return next_return == TICKS;
	if (server.now < server.deadline)
		server.now = server.deadline;
	else
		server.holder = NIL;
	return may_continue(server, done);
}

/* ---- Generated histories --------------------------------------------------------------------- */

static struct call sample_call(int index, int tick)
{
	static const enum kind mix[] = {WRITE, WRITE, WRITE, GET,  GET,
					WRITE, POLL,  POLL,  POLL, WATCH};
	const bool lossy = checker == &checker_of_lossy_watches;
	struct call call = {mix[below(checker == &checker_of_revisions ? 5 : 10)], .invoked = tick};

	if (checker == &checker_of_locks)
		call.kind = index && below(5) ? (enum kind)(ACQUIRE + below(4)) : ACQUIRE;
	call.answer = below(call.kind == WRITE ? 2 : 5) ? ANSWER_OK : ANSWER_UNKNOWN;
	call.key = below(KEYS - lossy);
	call.first = lossy ? call.key : below(call.key + 1);
	for (int key = 0; key < KEYS && call.kind == WRITE; key++)
		if (key == call.key || (!lossy && below(2)))
			call.writes[key] = below(2) ? index + 1 : NIL;
	call.owner = call.kind == ACQUIRE ? index + 1 : 0;
	for (int i = 0; i < index && (call.kind == RENEW || call.kind == RELEASE); i++)
		if (calls[i].kind == ACQUIRE && (!i || calls[i].token || !below(3)))
			call.owner = i + 1;
	return call;
}

static void execute(struct server *server, struct call *call, int skip)
{
	if (call->kind >= ACQUIRE) {
		call->held = below(4) > 0;
		serve_lock(server, call);
		if (server->closing || (server->now >= server->deadline && below(2)))
			server->holder = NIL;
	} else if (call->kind <= GET) {
		call->revision = server->revision + (call->kind == WRITE) + skip;
		CU_ASSERT(serve_key(server, call));
	} else {
		call->after = below(server->revision + 2);
		call->revision = larger(0, server->revision - below(3));
	}
	if (call->kind != POLL)
		return;
	call->count = list_changes(server, call, call->after, call->revision, call->events);
	if (call->count && checker == &checker_of_lossy_watches) {
		call->events[0] = state_at(server, call->key, call->revision);
		call->count = 1;
	}
	call->revision *= below(2);
}

/* A call with an unknown outcome takes effect before its completion, later or never. */
static void generate(struct server server)
{
	const int skips = 1 + below(3), clients = 1 + below(4);
	bool executed[CALLS] = {0};

	for (int count = 0, tick = 0; tick < TICKS; server.now = tick - 1) {
		const int i = below(count + (count < CALLS && 2 * count - tick < clients));

		if (i == count) {
			calls[count++] = sample_call(i, tick++);
		} else if (!executed[i] && (calls[i].answer == ANSWER_OK || below(2))) {
			execute(&server, &calls[i], below(skips));
			executed[i] = true;
		} else if (!calls[i].returned) {
			calls[i].returned = tick++;
		}
	}
}

static void change_field(struct call *call)
{
	struct watch_event *event = &call->events[below(larger(call->count, 1))];
	const int step = below(2) ? 1 + below(2) : -1 - below(2), key = below(KEYS);
	const int value = below(3) ? 1 + below(CALLS) : NIL;

	switch (below(15)) {
	case 0: call->answer = below(2) ? ANSWER_FAIL : ANSWER_UNKNOWN; break;
	case 1: call->revision = larger(call->revision + step, 1); break;
	case 2: call->changed[key] ^= call->writes[key] == NIL; break;
	case 3: call->value = call->kind == ACQUIRE && value == NIL ? call->owner : value; break;
	case 4: call->modified = larger(call->modified + step, 0); break;
	case 5: call->key = call->kind == GET ? key : call->key; break;
	case 6: call->after = larger(call->after + step, 0); break;
	case 7: event->revision = larger(event->revision + step, 1); break;
	case 8: event->key = key; break;
	case 9: event->value = value; break;
	case 10: event->starts_notification = true; break;
	case 11: *event = call->events[call->count -= call->count > 0]; break;
	case 12: call->token += step; break;
	case 13: call->held = !call->held; break;
	default:
		call->writes[key] = call->answer == ANSWER_OK ? call->writes[key]
				    : call->kind == WRITE     ? NIL
							      : 0;
	}
}

static void add_value(struct text *text, int value, const char *end)
{
	if (value == NIL)
		text_add(text, " nil%s", end);
	else
		text_add(text, " %d%s", value, end);
}

static void add_pairs(struct text *text, const struct call *call, const int selected[KEYS])
{
	text_add(text, "[");
	for (int key = 0; key < KEYS; key++)
		if (selected[key]) {
			text_add(text, "[%d", key);
			add_value(text, call->writes[key], "]");
		}
	text_add(text, "]");
}

static void add_result(struct text *text, const struct call *call)
{
	text_add(text, "{");
	if (call->kind < POLL)
		text_add(text, ":revision %d ", call->revision);
	if (call->kind == WRITE) {
		text_add(text, ":changes ");
		add_pairs(text, call, call->changed);
	} else if (call->kind == GET) {
		text_add(text, ":modified %d :value", call->value == NIL ? 0 : call->modified);
		add_value(text, call->value, "");
	} else if (call->kind == POLL) {
		text_add(text, ":watch %d :first %d :last %d :after %d :notifications [{:events [",
			 call->invoked, call->first, call->key, call->after);
		for (const struct watch_event *event = call->events;
		     event < call->events + call->count; event++) {
			text_add(text, "%s[%d %d", event->starts_notification ? "]}{:events [" : "",
				 event->revision, event->key);
			add_value(text, event->value, "]");
		}
		text_add(text, "]}{:progress %d}]", call->revision);
	} else if (call->kind == ACQUIRE) {
		text_add(text, ":holder %d :token %d :ttl 55", call->value, call->token);
	} else if (call->kind == READ) {
		text_add(text, ":holders [");
		add_value(text, call->value, "]");
	} else if (call->kind != WATCH) {
		text_add(text, ":held %s", call->held ? "true" : "false");
	}
	text_add(text, "}");
}

static void add_event(struct text *text, const struct call *call, int tick)
{
	static const char *const names[] = {"write",   "read",  "watch",   "poll",
					    "acquire", "renew", "release", "read"};
	static const char *const answers[] = {"ok", "fail", "info"};

	text_add(text, "{:time %d0000000 :process %d :type :%s :f :%s :value ", tick + 1,
		 call->invoked, tick == call->invoked ? "invoke" : answers[call->answer],
		 names[call->kind]);
	if (tick == call->returned && call->answer == ANSWER_OK)
		add_result(text, call);
	else if (call->kind == WRITE)
		add_pairs(text, call, call->writes);
	else if (call->owner)
		text_add(text, "{:lock 0 :owner %d :ttl 55}", call->owner);
	else
		add_value(text, call->kind == GET ? call->key : NIL, "");
	text_add(text, "}\n");
}

/* The caller frees the text. */
static char *format_history(void)
{
	struct text text = {0};

	for (int tick = 0; tick < TICKS; tick++)
		for (int i = 0; i < CALLS; i++)
			if (calls[i].invoked == tick || calls[i].returned == tick)
				add_event(&text, &calls[i], tick);
	return text.bytes;
}

/* ---- The comparison -------------------------------------------------------------------------- */

static const struct server empty = {.revision = -1, .holder = NIL, .token = -CALLS};

/* Counts the history by the verdicts of the search and of the checker. 1 is valid. */
static void compare_verdicts(unsigned counts[2][2])
{
	const bool is_valid = may_continue(empty, 0);
	char *text = format_history();
	struct recording recording;
	struct workload_finding finding;
	struct trouble trouble;

	CU_ASSERT_FATAL(recording_read(&recording, FORMAT_EDN, text, strlen(text)));
	CU_ASSERT_FATAL(workload_check(checker, &recording, false, &finding, &trouble));
	CU_ASSERT(finding.legality != UNDECIDED || strstr(finding.reason, "no lock was granted"));
	if (!counts[is_valid][finding.legality != ILLEGAL]++ &&
	    is_valid == (finding.legality == ILLEGAL))
		printf("\n%s%s\n", text, finding.reason);
	/* A budget that runs out at any point must not reverse the verdict. */
	CU_ASSERT(workload_check_within(checker, &recording, false,
					&(struct check_budget){mixed(random_state) % 1500},
					&finding, &trouble));
	CU_ASSERT(finding.legality != (is_valid ? ILLEGAL : LEGAL));
	recording_free(&recording);
	free(text);
}

/* Many fields do not appear in the events of a call, so this repeats until those differ. */
static void change_history(void)
{
	for (bool differs = false; !differs;) {
		struct call *call = &calls[below(CALLS)], versions[] = {*call, *call};
		struct text texts[2] = {{0}};

		change_field(&versions[1]);
		for (int i = 0; i < 4; i++)
			add_event(&texts[i % 2], &versions[i % 2],
				  i / 2 ? call->returned : call->invoked);
		differs = strcmp(texts[0].bytes, texts[1].bytes) != 0;
		*call = versions[differs];
		free(texts[0].bytes);
		free(texts[1].bytes);
	}
}

static void the_checkers_agree_with_the_search(void)
{
	static const char *const names[] = {"revisions", "watches", "lossy-watches", "locks"};
	const unsigned seeds = samples_count(300, 2500, 25000);

	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
		unsigned counts[2][2] = {{0}};

		checker = workload_checker_named(names[i]);
		for (unsigned seed = 0; seed < seeds; seed++) {
			random_state = (uint64_t)samples_seed(seed) << 32;
			generate((struct server){.holder = NIL});
			CU_ASSERT(may_continue(empty, 0));
			compare_verdicts(counts);
			change_history();
			compare_verdicts(counts);
		}
		if (test_level() == LEVEL_ALL || counts[0][1] || counts[1][0])
			printf("\n  %s: %u of %u invalid histories pass, and %u of %u valid ones "
			       "fail",
			       names[i], counts[0][1], counts[0][0] + counts[0][1], counts[1][0],
			       counts[1][0] + counts[1][1]);
		EQUAL(counts[0][1] + counts[1][0], 0);
		CU_ASSERT(counts[0][0] > seeds / 10);
	}
}

CU_TestInfo workload_models_tests[] = {
	{"the checkers agree with a search of all executions", the_checkers_agree_with_the_search},
	CU_TEST_INFO_NULL,
};
