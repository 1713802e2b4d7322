/*
 * A parameter sweep: a scenario file, and parameters with several values each. Every combination of
 * values is a point, and every point is an ordinary scenario. Points are numbered from 0; the first
 * parameter changes slowest. No point's scenario is kept in memory.
 *
 * If the protocol of a combination lacks an option that varies, and that of another one has it, the
 * combination is a single point with the value SWEEP_NO_VALUE. Options then change fastest.
 */
#ifndef SIM_SCENARIO_SWEEP_H
#define SIM_SCENARIO_SWEEP_H

#include "sim/scenario/setting.h"

enum { SWEEP_PARAMETERS_MAX = 16, SWEEP_POINTS_MAX = 100000, SWEEP_PLOTS_MAX = 32 };

#define SWEEP_NO_VALUE "n/a"

struct sweep_value {
	char *label;           /* The cell in sweep.csv: a label, or else the value as text. */
	bool labelled;         /* The user gave the label. */
	struct node *settings; /* A mapping whose keys are settings. */
};

struct sweep_parameter {
	char *name;  /* The column in sweep.csv. */
	bool is_key; /* `name` is a key path, and each value has one setting, for that path. */
	unsigned value_count;
	struct sweep_value *values;
};

struct sweep_point {
	uint32_t combination; /* Its number among all combinations of values. */
	uint32_t lacks;       /* The set of parameters that do not apply to it. */
};

struct sweep_plot {
	char *spec;
	unsigned line, column; /* In the file. */
};

/* It starts zeroed and owns all its members, except `options`. sweep_free() releases them. */
struct sweep {
	char *path;
	const struct setting_list *options;
	struct node *base;   /* The file without its `sweep` section. */
	struct node *fixed;  /* A mapping of the settings that apply to every point. */
	struct node *cases;  /* A list of {where: LABELS, set: SETTINGS}, or NULL. */
	struct node *tables; /* Maps a path to a text, or else to a digest. See sweep_tables.h. */
	size_t table_bytes;  /* Their total size. */
	unsigned parameter_count;
	struct sweep_parameter parameters[SWEEP_PARAMETERS_MAX];
	uint64_t point_count, combination_count;
	struct sweep_point *points; /* NULL if every combination is a point. */
	bool has_seeds;
	uint64_t seeds[2]; /* The first and the last. */
	unsigned plot_count;
	struct sweep_plot plots[SWEEP_PLOTS_MAX];
};

/* Reads a file with the --set options in `options`, which must outlive the sweep, and with the
 * arguments of --vary. Such an argument replaces the file's parameter of the same name, or adds a
 * parameter. Returns false with `complaints`. It does not validate the points. */
bool sweep_read(struct sweep *sweep, const char *path, struct setting_list *options,
		const char *const *varied, unsigned varied_count, struct complaints *complaints);
void sweep_free(struct sweep *sweep);
/* Returns the first `wanted` outside brackets and quotes, or else the end of `text`. */
char *sweep_find_separator(char *text, char wanted);

/* Merges the combinations that differ only in options that their protocol lacks. */
void sweep_merge_points(struct sweep *sweep);
/* Returns the name of the protocol's option that a parameter varies, or NULL. */
const char *sweep_option_of(const struct sweep_parameter *parameter);
bool sweep_varies_option(const struct sweep *sweep, const char *name);

/* Returns whether a parameter applies to a point. */
bool sweep_applies_at(const struct sweep *sweep, uint64_t point, unsigned parameter);
/* Returns the value that a parameter has at a point. If it does not apply, the value has no
 * settings, and is not among the parameter's values. */
const struct sweep_value *sweep_value_at(const struct sweep *sweep, uint64_t point,
					 unsigned parameter);
/* Returns the settings of a point, the fixed ones first. The caller frees the array only. */
struct node **sweep_settings(const struct sweep *sweep, uint64_t point, size_t *count);
/* Returns the scenario of a point, or NULL. Either way it fills `complaints`. */
struct scenario *sweep_scenario(const struct sweep *sweep, uint64_t point,
				struct complaints *complaints);
/* Likewise, with a mapping of further settings, or NULL. */
struct scenario *sweep_scenario_with(const struct sweep *sweep, uint64_t point,
				     const struct node *more, struct complaints *complaints);
/* Returns whether some case of a list, which may be NULL, changes the key or a part of it. */
bool sweep_cases_set(const struct node *cases, const char *path);
/* Adds a case with a mapping of settings for one point, and takes over the mapping. */
void sweep_add_case(struct sweep *sweep, uint64_t point, struct node *settings);
/* Returns "cluster.nodes=3, system=Raft". The caller frees the string. */
char *sweep_point_text(const struct sweep *sweep, uint64_t point);
/* Returns a scenario file for the whole sweep, without plots. Its last key is `sweep`, in block
 * style. Comments and layout of the original do not affect it. The caller frees the string. */
char *sweep_emit(const struct sweep *sweep);

#endif
