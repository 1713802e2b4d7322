/*
 * The resolver that suggests a name for an unknown one: a command, option, key, protocol or
 * scenario.
 *
 * A name matches as a whole (in another spelling, as a plural, as a synonym or with a typo), or
 * word by word. Every written word must occur in the candidate's name, its context or its help.
 */
#ifndef SIM_SCENARIO_YAML_SUGGEST_H
#define SIM_SCENARIO_YAML_SUGGEST_H

/* The lowest score of each kind of match. A score of 0 is no match. */
enum suggest_grade {
	SUGGEST_HELP = 1, /* No written word is in the name. */
	SUGGEST_WORDS = 500,
	SUGGEST_TYPO = 1000,
	SUGGEST_SYNONYM = 2000,
	SUGGEST_PLURAL = 3000,
	SUGGEST_SAME = 4000
};

/* The state of a search. Set `written`, zero the rest, and offer each candidate. */
struct suggestion {
	const char *written;
	unsigned score;   /* The highest so far. */
	unsigned count;   /* The number of candidates with that score. */
	const void *best; /* The first of them, or NULL. */
};

/* Scores `candidate`. `context`, such as a key's section, and `help` may be NULL. Only the first
 * clause of `help` counts. */
void suggest_offer(struct suggestion *search, const void *candidate, const char *name,
		   const char *context, const char *help);

/* Returns the best candidate, or NULL if there is none or several match only by their words. */
const void *suggest_result(const struct suggestion *search);

#endif
