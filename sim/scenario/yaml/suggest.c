/* See suggest.h. */
#include "sim/scenario/yaml/suggest.h"

#include <ctype.h>
#include <string.h>

#include "sim/base/text.h"
#include "sim/scenario/yaml/complaints.h"
#include "sim/scenario/yaml/names.h"

enum { WORD_MAX = 63, WORDS_MAX = 24 };

/* Insertions, deletions, replacements and swaps of neighbours that turn one into the other
 * (Damerau, CACM 7(3) 1964, no part edited twice). */
static unsigned distance(const char *a, const char *b)
{
	unsigned row[3][WORD_MAX + 1] = {{0}};
	unsigned *before = row[0], *above = row[1], *here = row[2];

	for (unsigned j = 0; b[j]; j++)
		above[j + 1] = j + 1;
	for (unsigned i = 0; a[i]; i++) {
		here[0] = i + 1;
		for (unsigned j = 0; b[j]; j++) {
			unsigned best = above[j] + (a[i] != b[j]);

			if (above[j + 1] + 1 < best)
				best = above[j + 1] + 1;
			if (here[j] + 1 < best)
				best = here[j] + 1;
			if (i && j && a[i] == b[j - 1] && a[i - 1] == b[j] &&
			    before[j - 1] + 1 < best)
				best = before[j - 1] + 1;
			here[j + 1] = best;
		}
		unsigned *oldest = before;
		before = above;
		above = here;
		here = oldest;
	}
	return above[strlen(b)];
}

/* Words that a user may guess for each other. The best suggestion of a row comes first, and NULL
 * last. */
static const char *const synonyms[][10] = {
	{"crash", "kill", "stop", "restart", "reboot", "down", "shutdown", "dies", "failure"},
	{"pause", "suspend", "sleep", "hang"},
	{"partition", "split", "netsplit", "split_brain", "network_partition"},
	{"isolate", "disconnect"},
	{"loss", "drop"},
	{"delay", "latency", "lag", "slow_network", "slow"},
	{"clock_jump", "clock", "clock_skew", "skew"},
	{"full_disk", "disk_full"},
	{"rot", "bit_flip", "corrupt_disk"},
	{"admit", "add", "add_node"},
	{"dismiss", "remove", "remove_node"},
	{"for", "duration", "length", "time_limit", "time"},
	{"duration", "length", "time_limit", "time", "runtime"},
	{"at", "time", "when", "start"},
	{"every", "interval", "period"},
	{"nodes", "replicas", "members", "size", "servers"},
	{"clients", "concurrency"},
	{"app", "state_machine", "workload"},
	{"shows", "description"},
	{"scenario", "version"},
	{"protocol", "algorithm"},
	{"leader", "primary", "master"},
	{"rate", "load", "throughput", "qps", "rps", "tps"},
	{"seeds", "runs", "iterations", "trials", "repetitions", "repeat"},
	{"jobs", "threads", "parallel"},
	{"out", "found", "output"},
	{"workload", "load", "clients"},
	{"sync", "fsync", "disk_latency", "disk.latency"},
	{"offset", "skew"},
	{"skew", "zipf"},
	{"run", "simulate", "test", "replay", "reproduce", "benchmark", "bench"},
	{"init", "new"},
	{"list", "ls"},
	{"show", "describe", "export"},
	{"explore", "model_check", "verify"},
	{"follower", "participant", "replica", "backup", "acceptor"},
	{"operations", "ops", "requests"},
	{"duplicate", "dup"},
	{"reads", "writes"},
	{"safe", "atomic", "atomicity", "agreement"},
};

/* Words that only qualify another one, as in num_nodes and packet-loss-rate. */
static const char *const qualifiers[] = {
	"num",  "number",      "count",   "n",      "of",      "max",      "min",
	"rate", "probability", "percent", "packet", "message", "interval", "time",
	"dir",  "file",        "node",    "sim",    "size",    "ratio",    NULL};

static bool is_same_name(const char *a, const char *b)
{
	if (isalpha((unsigned char)*a) && isalpha((unsigned char)*b) && strncasecmp(a, b, 1) != 0)
		return false;
	return spelling_find_name(a, &b, 1) == 0;
}

static bool is_plural_of(const char *word, const char *singular)
{
	const size_t length = strlen(singular);

	return !strncasecmp(word, singular, length) &&
	       (!strcmp(word + length, "s") || !strcmp(word + length, "es"));
}

static unsigned score_synonym(const char *written, const char *name)
{
	unsigned best = 0;

	for (size_t row = 0; row < sizeof(synonyms) / sizeof(synonyms[0]); row++) {
		unsigned length = 0, score = 0;

		for (; synonyms[row][length]; length++)
			if (synonyms[row][length][0] == *name &&
			    !strcmp(synonyms[row][length], name))
				score = SUGGEST_PLURAL - 1 - length;
		if (score > best && spelling_find_name(written, synonyms[row], length) < length)
			best = score;
	}
	return best;
}

/* A typo changes at most a quarter of the letters. Another first letter makes another word, as in
 * paxos and epaxos, unless the first two are swapped. */
static unsigned score_typo(const char *written, const char *name)
{
	const size_t longer = strlen(written) > strlen(name) ? strlen(written) : strlen(name);

	if (longer < 3 || longer > WORD_MAX ||
	    (strncasecmp(written, name, 1) != 0 &&
	     (written[0] != name[1] || written[1] != name[0])))
		return 0;
	const unsigned edits = distance(written, name);

	return edits == 1 || edits <= longer / 4 ? SUGGEST_SYNONYM - 1 - edits : 0;
}

static unsigned score_whole(const char *written, const char *name)
{
	if (!*written || !*name)
		return 0;
	if (is_same_name(written, name))
		return SUGGEST_SAME;
	if (is_plural_of(written, name) || is_plural_of(name, written))
		return SUGGEST_PLURAL;
	const unsigned synonym = score_synonym(written, name);

	return synonym ? synonym : score_typo(written, name);
}

struct words {
	unsigned count;
	char word[WORDS_MAX][WORD_MAX + 1];
};

/* Splits `text`, which may be NULL, up to the first of the characters in `stop`. */
static void split_words(const char *text, const char *stop, struct words *words)
{
	for (words->count = 0; text && !strchr(stop, *text) && words->count < WORDS_MAX;) {
		size_t length = 0;

		while (length < WORD_MAX && isalnum((unsigned char)text[length]))
			length++;
		memcpy(words->word[words->count], text, length);
		words->word[words->count][length] = '\0';
		words->count += length != 0;
		text += length ? length : 1;
	}
}

/* Returns the best score of `written` against one of the words, and sets `index` to that word. If
 * one word starts with the other, as `expectations` with `expect`, that counts as a typo. */
static unsigned find_word(const char *written, const struct words *words, unsigned *index)
{
	enum { STEM_MIN = 4, STEM_MAX = 8 };
	unsigned best = 0;

	for (unsigned i = 0; i < words->count; i++) {
		const size_t stem = strnlen(written, strnlen(words->word[i], STEM_MAX));
		unsigned score = score_whole(written, words->word[i]);

		if (!score && stem >= STEM_MIN && !strncasecmp(written, words->word[i], stem))
			score = SUGGEST_TYPO;
		if (score > best) {
			best = score;
			*index = i;
		}
	}
	return best;
}

/* Returns the position of the word, or of its plural or singular, from 1. Returns 0 if it is
 * absent. */
static unsigned position_in_help(const char *word, const char *help)
{
	struct words words;

	split_words(help, ".;(", &words);
	for (unsigned i = 0; i < words.count; i++)
		if (!strcasecmp(word, words.word[i]) || is_plural_of(word, words.word[i]) ||
		    is_plural_of(words.word[i], word))
			return i + 1;
	return 0;
}

static unsigned score_words(const char *text, const char *name, const char *context,
			    const char *help)
{
	struct words written, of_name, of_context;
	unsigned matched = 0, in_name = 0, in_help = 0, points = 0, best = 0;

	split_words(text, "", &written);
	split_words(name, "", &of_name);
	split_words(context, "", &of_context);
	for (unsigned i = 0, index = 0; i < written.count; i++) {
		const char *word = written.word[i];
		const unsigned score = find_word(word, &of_name, &index);

		if (score && !(matched >> index & 1)) {
			if (matched >> index && of_name.count > written.count)
				return 0; /* heal-after is no part of delay_after_heal. */
			matched |= 1U << index;
			in_name++;
			points += 8 + score / SUGGEST_TYPO;
			best = score > best ? score : best;
		} else if (find_word(word, &of_context, &index)) {
			points += 6;
		} else if (!text_is_among(word, qualifiers)) {
			if (strlen(word) < 4 || !position_in_help(word, help))
				return 0;
			in_help++;
			points += position_in_help(word, help) == 1;
		}
	}
	if (of_name.count && !strcmp(of_name.word[0], "no") && !(matched & 1))
		return 0; /* The name means the opposite. */
	if (!in_name)
		return in_help ? SUGGEST_HELP + points : 0;
	/* A part stands for the name only if it is half of it, and more than one similar word. */
	if (2 * in_name < of_name.count ||
	    (in_name == 1 && of_name.count > 1 && best < SUGGEST_PLURAL))
		return 0;
	return SUGGEST_WORDS + points - 4 * (of_name.count - in_name);
}

void suggest_offer(struct suggestion *search, const void *candidate, const char *name,
		   const char *context, const char *help)
{
	unsigned score = score_whole(search->written, name);

	if (!score)
		score = score_words(search->written, name, context, help);
	if (score > search->score)
		*search = (struct suggestion){search->written, score, 1, candidate};
	else if (score && score == search->score)
		search->count++;
}

const void *suggest_result(const struct suggestion *search)
{
	return search->count == 1 || search->score >= SUGGEST_TYPO ? search->best : NULL;
}

const char *did_you_mean(const char *word, const char *const *names, size_t count)
{
	struct suggestion search = {.written = word};

	for (size_t i = 0; i < count; i++)
		suggest_offer(&search, names[i], names[i], NULL, NULL);
	return suggest_result(&search);
}

const char *meant(const char *word, const char *const *names, size_t count, char *mean)
{
	const char *name = did_you_mean(word, names, count);

	mean[0] = 0;
	if (name)
		snprintf(mean, MEAN_MAX, "; did you mean \"%.50s\"?", name);
	return mean;
}
