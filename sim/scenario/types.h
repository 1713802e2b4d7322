/*
 * Types of values: a row each in the table of types.c, which says how a value of that type is read,
 * written, described, and put into the JSON Schema. All else asks the row, and no file has a switch
 * over types.
 *
 * A type is one scalar, which `read` makes of its text, or has several parts, which `parse` takes
 * out of the tree. `write` gives the text of a value; where more than the value decides how it is
 * told (or whether: defaults are not), `emit` does.
 */
#ifndef SIM_SCENARIO_TYPES_H
#define SIM_SCENARIO_TYPES_H

#include <jansson.h>

#include "sim/scenario/reader.h"

/* NULL where it is read; else what is wrong, as the end of a sentence. */
typedef const char *value_reader(const struct key *, const char *text, void *base);
typedef void value_writer(const struct key *, const void *base, struct text *);
/* False where it complained and the default shall stand. */
typedef bool parts_reader(struct reading *, const struct key *, const struct node *, void *base);

struct writing {
	const struct scenario *scenario;
	const struct key *key;
	const void *base; /* what the key belongs to */
	const char *lead; /* begins each line of what stands below the key */
};
/* Adds nothing where it is the default. */
typedef void parts_writer(const struct writing *, struct text *);
typedef json_t *schema_maker(const struct key *);

/* What follows the words of what is accepted. */
enum limits {
	NO_LIMITS,
	BOUNDS,
	BOUNDS_REVERSED, /* what is stored falls where what is written rises */
	LENGTH,
	NAMES /* value_choices */
};

struct value_type {
	const char *accepts; /* in words */
	enum limits limits;
	value_reader *read;
	value_writer *write;
	const char *pattern;  /* what `read` takes, as POSIX and ECMAScript both spell it */
	schema_maker *schema; /* where a pattern does not say it all */
	parts_reader *parse;
	parts_writer *emit;
	enum type part; /* the type of each part; of a range, of its ends */
};
extern const struct value_type value_types[TYPES];

/* A part of that key, as a key of its own at the beginning of its base. */
struct key key_of_part(const struct key *, const char *name, size_t width);

/* values.c */
value_reader read_count, read_time, read_range, read_spread, read_chance, read_percent, read_rate,
	read_seeds, read_ppm, read_factor, read_size, read_flag, read_skew, read_choice, read_name,
	read_text, read_endpoint, read_quorums;
value_writer write_count, write_time, write_pair, write_spread, write_chance, write_percent,
	write_rate, write_ppm, write_factor, write_size, write_flag, write_skew, write_choice,
	write_text, write_endpoint, write_quorums;

/* stored/release.c */
value_reader read_release;
parts_writer emit_release;

/* cluster.c, groups.c, links.c, regions.c, faults.c, nemesis.c, draw.c, expect.c */
parts_reader read_protocol, read_app, read_options, read_on, read_asks, read_mix, read_links,
	read_script, read_regions, read_matrix, read_faults, read_nemeses, read_kinds, read_hit,
	read_overrides, read_draw, read_bugs, read_expect, read_set, read_obligations;
value_writer write_protocol, write_app;
parts_writer emit_options, emit_on, emit_asks, emit_mix, emit_links, emit_script, emit_regions,
	emit_matrix, emit_faults, emit_nemeses, emit_kinds, emit_hit, emit_overrides, emit_draw,
	emit_bugs, emit_expect, emit_set;

/* rate_curve.c, patterns.c, per_node.c; their schemas are in json_schema.c */
value_reader read_point_rate, read_optional_probability;
value_writer write_point_rate, write_optional_probability;
parts_reader read_rate_curve, read_per_node;
parts_writer emit_rate_curve, emit_per_node;
schema_maker schema_of_rate_curve, schema_of_per_node, schema_of_optional_probability;

/* regions.c, json_schema.c */
parts_reader read_round_trips;
schema_maker schema_of_round_trips;

/* triggers.c */
parts_reader read_trigger;
parts_writer emit_trigger;
schema_maker schema_of_trigger;

/* steps.c, and the parts of script.c that it uses */
parts_reader read_steps;
parts_writer emit_steps;
schema_maker schema_of_steps;
/* Reads "write k0 + read k1" into the parts of `step`. Errors refer to `node`. */
void script_read_parts(struct reading *, const struct node *node, const char *text,
		       struct script_step *step);
void script_write_parts(const struct scenario *, const struct script_step *, struct text *out);
/* sweep_read.c */
parts_reader read_sweep;
schema_maker schema_of_sweep;

/* emit.c */
parts_writer emit_section;
/* Adds a key and its value, `lead` before it, unless it is the default; returns whether. */
bool emit_key(const struct scenario *, const struct key *, const void *base, const char *lead,
	      struct text *);
/* Adds an item of the list that is being written: the keys of a section. */
void emit_item(const struct writing *, const void *base, struct text *);

/* json_schema.c; json_values.c */
schema_maker schema_of_section, schema_of_protocol, schema_of_app, schema_of_options,
	schema_of_group, schema_of_groups, schema_of_mix, schema_of_links, schema_of_regions,
	schema_of_matrix, schema_of_faults, schema_of_nemeses, schema_of_kinds, schema_of_hit,
	schema_of_draw, schema_of_bugs, schema_of_expect, schema_of_set;
schema_maker schema_of_count, schema_of_duration, schema_of_distribution, schema_of_seeds,
	schema_of_factor, schema_of_flag, schema_of_choice, schema_of_name, schema_of_text;

/* regression.c */
parts_reader regression_read_mapping;
parts_writer regression_emit_mapping;

#endif
