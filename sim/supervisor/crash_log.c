/*
 * See crash_log.h. The cause is the most severe of the recent lines. Among fatal lines the first
 * one counts, because a dump follows it. Among the others the last one counts, because a program
 * survives most errors. For that reason, a line right before the exit also precedes an old error.
 *
 * Released IDs depend on that line. If it only follows from another error, the origin of its burst
 * is quoted instead, and extends the ID.
 */
#define XXH_INLINE_ALL
#include <xxhash.h> /* It must precede sim/gnu.h, whose names it also uses. */

#include "sim/supervisor/crash_log.h"

#include <assert.h>
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>

#include "sim/base/cut.h"
#include "sim/base/node_names.h"

#define SECOND INT64_C(1000000000)
/* A line is recent for RECENT_NS. One of the last FINAL_LINES stays so during a slow shutdown. A
 * routine line explains only an exit that follows it at once. */
#define RECENT_NS   SECOND
#define SHUTDOWN_NS (10 * SECOND)
#define AT_ONCE_NS  (SECOND / 100)
enum { FINAL_LINES = 4 };

/* Longer words are replaced with a hash, so that the subject of the finding is not cut. */
enum { PLAIN_WORDS_MAX = 60 };
enum { CJK_LEAD_FIRST = 0xE3, CJK_LEAD_LAST = 0xED }; /* The first bytes in UTF-8. */

static bool is_recent(const struct crash_log *log, enum severity severity, int64_t now)
{
	const struct crash_log_line *line = &log->lines[severity];
	bool is_final = log->count - line->number < FINAL_LINES;

	if (severity == SEVERITY_ROUTINE && !line->announced)
		return line->number && now - line->time <= AT_ONCE_NS;
	return line->number &&
	       now - line->time <= (is_final || line->announced ? SHUTDOWN_NS : RECENT_NS);
}

/* Whether a line is so close to the exit that it precedes older lines of a higher severity. */
static bool is_immediate(const struct crash_log *log, enum severity severity, int64_t now)
{
	const struct crash_log_line *line = &log->lines[severity];

	if (!is_recent(log, severity, now) ||
	    (severity < SEVERITY_ERROR && log_line_has_low_level(line->text)))
		return false;
	return severity >= SEVERITY_FATAL || line->announced ||
	       now - line->time <= (severity == SEVERITY_ERROR ? RECENT_NS : AT_ONCE_NS);
}

/* Returns false for a line such as "[ERROR] Aborting". */
static bool has_words(const char *line)
{
	return log_line_has_words(line) && !log_line_is_farewell(line);
}

/* Stored IDs depend on every detail of this function. */
static void note_first_fatal(struct crash_log *log, const char *line)
{
	static const char *const keywords[] = {"panic", "fatal", "assert"};
	const char *at = log_line_find(line, keywords, sizeof(keywords) / sizeof(keywords[0]));
	size_t used = 0;

	while (at && *at) {
		size_t length = strcspn(at, " \t");

		if (used + length + 1 >= sizeof(log->first_fatal))
			break;
		if (strcspn(at, "0123456789") >= length)
			used += (size_t)sprintf(log->first_fatal + used, " %.*s", (int)length, at);
		at += length + strspn(at + length, " \t");
	}
}

static bool replaces(const struct crash_log *log, enum severity severity, const char *line,
		     int64_t now)
{
	if (!is_recent(log, severity, now))
		return true;
	return severity < SEVERITY_FATAL ? has_words(line) : !has_words(log->lines[severity].text);
}

/* Rust and C++ print the message on the line after the heading. */
static bool is_heading(const char *line)
{
	return line[strlen(line) - 1] == ':' || strstr(line, "terminate called after");
}

/* A stack trace belongs to the last few lines, unless they have one. */
static void set_site(struct crash_log *log, uint64_t site, int64_t now)
{
	for (struct crash_log_line *line = log->lines; line < log->lines + SEVERITIES; line++)
		if (line->number && !line->site && log->count - line->number <= FINAL_LINES &&
		    now - line->time <= RECENT_NS)
			line->site = site;
	if (!log->burst.origin.site && log->burst.origin.number == log->count)
		log->burst.origin.site = site;
}

/* Returns false if the line is not part of a stack trace. */
static bool add_frame(struct crash_log *log, const char *line, enum severity severity, int64_t now)
{
	const char *text = line + strspn(line, " \t");
	char words[LOG_LINE_EXAMINED + 2];
	uint64_t site = severity == SEVERITY_FRAME && log_line_frame_words(line, words)
				? XXH3_64bits(words, strlen(words))
				: 0;

	if (text > line && strncmp(text, "File \"", strlen("File \"")) == 0) {
		log->traceback = site ? TRACEBACK_AT_SITE : TRACEBACK_ELSEWHERE;
		log->traceback_site = site ? site : log->traceback_site;
	} else if (text > line && log->traceback) {
		if (log->traceback == TRACEBACK_AT_SITE)
			log->traceback_site ^= XXH3_64bits(text, strlen(text));
		log->traceback = TRACEBACK_ELSEWHERE;
	} else if (severity == SEVERITY_FRAME) {
		set_site(log, site, now);
	} else {
		return false;
	}
	return true;
}

static void add_message(struct crash_log *log, const char *line, enum severity severity,
			int64_t now)
{
	struct crash_log_line *kept = &log->lines[log->continued ? log->continued : severity];
	char joined[sizeof(kept->text)];

	if (log_line_is_farewell(line))
		for (enum severity other = SEVERITY_ROUTINE; other < SEVERITIES; other++)
			log->lines[other].announced |= is_immediate(log, other, now);
	log->count++;
	if (log->continued) {
		cut_format(joined, sizeof(joined), "%s %s", kept->text, line);
		memcpy(kept->text, joined, sizeof(joined));
		log->continued = SEVERITY_FRAME;
	} else if (replaces(log, severity, line, now)) {
		*kept = (struct crash_log_line){.number = log->count, .time = now};
		cut_format(kept->text, sizeof(kept->text), "%s", line);
		if (severity == SEVERITY_FATAL && is_heading(line))
			log->continued = severity;
	}
}

static uint64_t hash_words(const char *line)
{
	char words[LOG_LINE_EXAMINED + 2];

	log_line_words(line, words);
	return XXH3_64bits(words, strlen(words));
}

/* Recognizes "java.io.IOException: ..." and "TypeError: ...", but not "Error: ...". */
static bool is_exception(const char *line)
{
	const size_t size = strcspn(line, ": ");

	return size && (memmem(line, size, "Exception", strlen("Exception")) ||
			memmem(line + 1, size - 1, "Error", strlen("Error")));
}

/* Returns the message of a line that names the cause of the preceding error, or NULL. */
static const char *declared_cause(struct crash_log_burst *burst, const char *line)
{
	const char *text = line + strspn(line, " \t");

	if (burst->lists_causes && text > line)
		return text;
	burst->lists_causes = false;
	if (strncmp(line, "Caused by:", strlen("Caused by:")) != 0 &&
	    strncmp(text, "[cause]:", strlen("[cause]:")) != 0)
		return NULL;
	text = strchr(text, ':') + 1;
	text += strspn(text, " \r");
	burst->lists_causes = !*text;
	return *text ? text : NULL;
}

/* The origin is the last declared cause, or else the first exception, or else the first of the most
 * severe lines. An error that the program has survived before yields to any other. */
static void add_to_burst(struct crash_log *log, const char *line, enum severity rank, int64_t now)
{
	struct crash_log_burst *burst = &log->burst;
	const char *declared = declared_cause(burst, line);
	const bool stopping = burst->shutdown && log->count - burst->shutdown < FINAL_LINES;
	const bool ongoing = burst->rank &&
			     now - burst->ended <= (stopping ? SHUTDOWN_NS : AT_ONCE_NS);

	if (ongoing && log_line_find(line, (const char *const[]){"shutdown", "shutting down"}, 2))
		burst->shutdown = log->count + 1;
	line = declared ? declared : line + strspn(line, " \t");
	if (declared || log->traceback || (rank >= SEVERITY_ERROR && is_exception(line)))
		rank = SEVERITY_ASSERTION;
	else if (rank < SEVERITY_WARNING ||
		 (rank == SEVERITY_WARNING && log_line_has_low_level(line)) || !has_words(line) ||
		 log_line_is_generic(line))
		return;
	if (!ongoing) {
		const uint64_t earlier = hash_words(burst->origin.text);

		log->survived[earlier % CRASH_LOG_SURVIVED] = earlier;
		*burst = (struct crash_log_burst){.began = now,
						  .lists_causes = burst->lists_causes};
	}
	burst->ended = now;
	if (!declared && rank <= burst->rank)
		return;
	const uint64_t hash = hash_words(line);

	if (!declared && log->survived[hash % CRASH_LOG_SURVIVED] == hash)
		rank = SEVERITY_ROUTINE;
	if (rank < burst->rank)
		return;
	burst->rank = rank;
	burst->origin = (struct crash_log_line){.number = log->count + 1, .time = now};
	cut_format(burst->origin.text, sizeof(burst->origin.text), "%s", line);
}

void crash_log_add(struct crash_log *log, const char *line, int64_t now)
{
	enum severity severity = log_line_severity(line);
	const char *memory_error = severity == SEVERITY_FATAL ? log_line_memory_error(line) : NULL;

	if (memory_error) {
		log->memory_error = memory_error;
		log->memory_error_at = now;
	}
	if (!log->first_fatal[0])
		note_first_fatal(log, line);
	if (add_frame(log, line, severity, now))
		return;
	if (log->traceback && severity < SEVERITY_ERROR)
		severity = SEVERITY_ERROR;
	if (!log->continued)
		add_to_burst(log, line, severity, now);
	add_message(log, line + strspn(line, " \t"), severity, now);
	set_site(log, log->traceback_site, now);
	log->traceback = TRACEBACK_NONE;
	log->traceback_site = 0;
}

/* Returns the severity of the cause, or SEVERITY_FRAME if there is none. A program does not expect
 * a signal other than its own SIGABRT, so only a handler's line can explain one. */
static enum severity find_cause(const struct crash_log *log, int status, int64_t now)
{
	enum severity least = WIFEXITED(status) || WTERMSIG(status) == SIGABRT ? SEVERITY_ROUTINE
									       : SEVERITY_FATAL;
	enum severity wordless = SEVERITY_FRAME;

	for (enum severity severity = SEVERITIES - 1; severity >= least; severity--)
		if (is_immediate(log, severity, now) && has_words(log->lines[severity].text))
			return severity;
	for (enum severity severity = SEVERITIES - 1; severity >= least; severity--) {
		if (!is_recent(log, severity, now) || (wordless && severity == SEVERITY_ROUTINE))
			continue;
		if (has_words(log->lines[severity].text))
			return severity;
		wordless = wordless ? wordless : severity;
	}
	return wordless;
}

/* Returns the error from which the line of this severity follows, or NULL. */
static const struct crash_log_line *find_origin(const struct crash_log *log, enum severity cause)
{
	const struct crash_log_burst *burst = &log->burst;
	const struct crash_log_line *line = &log->lines[cause];
	const bool generic = !line->site && log_line_is_generic(line->text);

	if (!cause || !burst->rank || burst->origin.number == line->number ||
	    (!generic && (burst->rank < cause || cause == SEVERITY_ROUTINE)) ||
	    line->time < burst->began - AT_ONCE_NS ||
	    line->time >
		    burst->ended + (generic && burst->rank > SEVERITY_ROUTINE ? SHUTDOWN_NS : 0) ||
	    hash_words(line->text) == hash_words(burst->origin.text))
		return NULL;
	return &burst->origin;
}

bool crash_log_explains(const struct crash_log *log, int64_t now)
{
	return find_cause(log, W_EXITCODE(1, 0), now) != SEVERITY_FRAME;
}

const char *crash_log_cause(const struct crash_log *log, int status, int64_t now)
{
	const enum severity cause = find_cause(log, status, now);
	const struct crash_log_line *origin = find_origin(log, cause);

	return origin ? origin->text : log->lines[cause].text;
}

/* Returns the line right before the exit, if the program may have survived its cause; or NULL. */
static const struct crash_log_line *find_rival(const struct crash_log *log, enum severity cause,
					       int64_t now)
{
	if (cause != SEVERITY_ERROR || log->lines[cause].announced ||
	    now - log->lines[cause].time <= AT_ONCE_NS)
		return NULL;
	while (--cause >= SEVERITY_ROUTINE)
		if (log->lines[cause].number == log->count && is_immediate(log, cause, now))
			return &log->lines[cause];
	return NULL;
}

/* Without a cause, this quotes the last line that is stored. */
static void quote(const struct crash_log *log, enum severity cause, struct text *sentence)
{
	const struct crash_log_line *origin = find_origin(log, cause);
	const struct crash_log_line *line = origin ? origin : &log->lines[cause];
	const char *label = cause > SEVERITY_ROUTINE ? "last error" : "last output";

	for (unsigned i = 0; !cause && i < SEVERITIES; i++)
		if (log->lines[i].number > line->number)
			line = &log->lines[i];
	if (!line->number)
		return;
	char *text = node_names_protect(line->text);

	text_add(sentence, "; %s: %s", origin ? "cause" : label, text);
	free(text);
}

static void add_cause(int status, const char *words, uint64_t site, struct text *finding)
{
	text_add(finding, "\n(%d)", WIFEXITED(status) ? WEXITSTATUS(status) : WTERMSIG(status));
	if (!site && strlen(words) <= PLAIN_WORDS_MAX)
		text_add(finding, "%s", words);
	else
		text_add(finding, " %016" PRIx64,
			 (uint64_t)XXH3_64bits(words, strlen(words)) ^ site);
}

void crash_log_describe(const struct crash_log *log, int status, int64_t now, struct text *sentence,
			struct text *finding)
{
	assert(WIFEXITED(status) || WIFSIGNALED(status));
	enum severity cause = find_cause(log, status, now);
	const struct crash_log_line *origin = find_origin(log, cause);
	uint64_t site = log->lines[cause].site;
	char words[LOG_LINE_EXAMINED + 2], earlier_words[LOG_LINE_EXAMINED + 2];

	quote(log, cause, sentence);
	text_add(finding, "%s%s", log->first_fatal[0] ? ":" : "", log->first_fatal);
	log_line_words(log->lines[cause].text, words);
	log_line_words(log->first_fatal, earlier_words);
	if (site || !words[0] || strcmp(words, earlier_words) != 0)
		add_cause(status, words, site, finding);
	/* Chinese and Japanese have no spaces, so a number makes a whole sentence an unstable word.
	 */
	text_add(finding, "\t");
	for (const char *at = crash_log_cause(log, status, now); *at; at++)
		if ((unsigned char)*at >= CJK_LEAD_FIRST && (unsigned char)*at <= CJK_LEAD_LAST)
			text_add(finding, "%.3s", at);
	origin = origin ? origin : find_rival(log, cause, now);
	if (origin)
		text_add(finding, "\t%" PRIx32,
			 (uint32_t)(hash_words(origin->text) ^ origin->site));
}
