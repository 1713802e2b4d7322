/* A command line under correction. */
#ifndef SIM_CLI_RETRY_LINE_H
#define SIM_CLI_RETRY_LINE_H

#include "sim/cli/commands/commands.h"
#include "sim/scenario/correct/correct.h"

struct retry_line {
	const char *const *unread; /* The remaining words, ended by NULL. */
	const struct command *command;
	const struct command *better;    /* If not NULL, the words suit this command instead. */
	const struct flag *implied;      /* A switch that was written as the command, or NULL. */
	enum number_reading reading;     /* It also selects one of two equally good names. */
	const struct protocol *protocol; /* The first that a word names, or NULL. */
	unsigned protocols;              /* The number of words that are protocols. */
	bool lacks_coordinator;          /* One of those has no such role. */
	bool loads_code;                 /* The user's code may declare further names. */
	unsigned faults;                 /* The number of items in the scenario's `faults`. */
	struct text operands, options;   /* The result, quoted for a shell. */
	struct text notes;               /* Lines that precede the result. */
	bool changed, failed;
};

/* retry.c */
/* Appends a space and the quoted word. */
void retry_quote(struct text *out, const char *word);
/* Adds an operand, corrected if necessary. */
void retry_operand(struct retry_line *line, const char *word);

/* option_names.c */
/* Returns the command's flag with exactly this name, or NULL. */
const struct flag *retry_find_flag(const struct command *command, const char *name);
/* Adds the option `word`, corrected if necessary. It takes its value from the unread words. */
void retry_option(struct retry_line *line, const char *word);

/* option_values.c. The functions that add an option correct its value. */
/* Returns whether the flag can take the value, which may be NULL. */
bool retry_flag_suits(const struct flag *flag, const char *value);
void retry_add_flag(struct retry_line *line, const struct flag *flag, const char *value);
/* Like correct_key(), for a value or a list of values from the command line. */
struct key_match retry_find_key(const struct retry_line *line, const char *name, const char *value);
/* Adds the key's short option, --set or --vary. */
void retry_add_key(struct retry_line *line, const struct key_match *match, const char *value);
/* Adds an app or a percentage of reads. Returns false if the option names neither. */
bool retry_add_workload(struct retry_line *line, const char *name, const char *value);
/* Adds a fault on nodes, or random faults. Returns false if the option names neither. */
bool retry_add_fault(struct retry_line *line, const char *name, const char *value);

#endif
