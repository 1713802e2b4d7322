/*
 * What the files that read a tree into a scenario share: read.c walks the schema, its neighbours
 * know the values that have several parts, and how to write them.
 */
#ifndef SIM_SCENARIO_READER_H
#define SIM_SCENARIO_READER_H

#include "sim/scenario/schema.h"
#include "sim/scenario/yaml/tree.h"

struct reading {
	struct scenario *scenario;
	struct complaints *complaints;
	bool lacks_plugin; /* A plug-in was refused, so an unknown name may be one of its own. */
	bool has_regions; /* The file has `network.regions`, which may not have been read yet. */
	bool misplaces_cluster; /* An error has named a key of `cluster`, which may be missing. */
};

void refuse(struct reading *, const struct node *, const char *format, ...) printf_like(3, 4);
/* `text` stands there, and is `wrong`: with what the key accepts, and a name that is near. */
void refuse_value(struct reading *, const struct key *, const struct node *, const char *wrong);
/* Complains, and returns false, where the node is of another kind. */
bool expect_kind(struct reading *, const char *what, const struct node *, enum node_kind);
/* The same, of a list or a mapping that has at most so many. */
bool expect_few(struct reading *, const char *what, const struct node *, enum node_kind,
		unsigned most);
/* The same, where more can be said of what is accepted: in words, or as a section's keys. */
bool expect_like(struct reading *, const char *what, const struct node *, enum node_kind,
		 const char *accepted);
bool expect_section(struct reading *, const char *what, const struct node *, enum section);
/* A key that this section does not have: says which it has. `more` are further names. */
void refuse_key(struct reading *, const struct node *, enum section, const char *const *more,
		size_t more_count);

/* A key that must be said is not. `at` is where to complain. */
void refuse_missing(struct reading *, const struct key *, const struct node *at);

/* Reads one key, or its default where `node` is NULL; false: complained. */
bool read_key(struct reading *, const struct key *, const struct node *, void *base);
/* Reads every key of a section from a map. `at` is where to complain about what is missing. */
void read_section(struct reading *, enum section, const struct node *map, const struct node *at,
		  void *base);

/* "x" is no `what`: says which there are. */
void refuse_name(struct reading *, const char *what, const struct node *, const char *const *names,
		 size_t count);

/* ---- What the files share of one subject each; the rest stands in types.h -------------------- */

/* groups.c: the cluster as a list of groups */
void read_cluster(struct reading *, const struct node *);
/* Validates a group after a change, and updates what its protocol says of its options. */
bool group_recheck(struct scenario *, struct cluster_group *);
/* The one that clients talk to. */
struct cluster_group *asked_group(const struct scenario *);
/* That one, or what it stands on at the bottom. */
const struct cluster_group *root_group(const struct scenario *);
/* The group whose fault model decides whether a nemesis may use a fault on nodes. That is the root
 * group or, among servers, any group that survives the fault. */
const struct cluster_group *group_for_fault(const struct scenario *, const struct fault *);
unsigned scenario_nodes(const struct scenario *); /* over all groups; 0: not known */

/* cluster.c: a group's, and what depends on its protocol and app */
/* Reports an invalid default of one of the protocol's options at `node`. */
bool option_defaults_are_valid(struct reading *, const struct protocol *, const struct node *node);
void equal_shares(struct scenario *);
/* Sets the default of `workload.mix`. */
void default_shares(struct scenario *);
/* Writes the mix into the empty text `out`. */
void write_mix(const struct scenario *, struct text *out);
unsigned operation_count(const struct app *);
/* True if the protocol orders operations only per key, and the app's keys share state. */
bool reorders_shared_state(const struct protocol *, const struct app *);
/* Its meaning, and some of its operations at least. */
bool serves(const struct protocol *, const struct app *);

/* faults.c and targets.c */
bool names_target(const char *text); /* n3, c1 or a role, in whatever cluster */
bool read_target(struct reading *, const struct node *, struct target *);
bool read_link_expression(struct reading *, const struct node *, struct fault *);
/* Parts as one text, such as `n1+n2 | rest`. One part implies `rest` as the second. */
unsigned count_parts(const char *text);
bool read_part_expression(struct reading *, const struct node *, struct fault *);
/* Appends the repetitions of the faults that have `every`. The heal must be known. */
void faults_repeat(struct reading *, const struct node *list);
void write_target(const struct scenario *, const struct target *, struct text *);
void write_sides(const struct scenario *, const struct fault *, struct text *);
bool sound_parts(struct reading *, const struct node *, const struct fault *, enum fault_shape);

/* groups.c: a group's first process. */
unsigned first_node(const struct scenario *, unsigned group);

/* patterns.c */
/* Reads a `mix` that names a YCSB workload. */
bool patterns_read_ycsb(struct reading *, const struct key *mix, const struct node *name);
/* Returns whether the section `workload` has such a `mix`. */
bool patterns_names_ycsb(const struct node *section);
/* Gives the keys that the section `workload` omits the values of its YCSB workload, if any. */
void patterns_apply_ycsb(struct scenario *, const struct node *section);
void patterns_check(struct reading *, const struct node *root);
void patterns_warn(const struct reading *, const struct node *root);

/* rate_curve.c: warns if no operation would start. */
void rate_curve_warn(const struct reading *, const struct node *root);

/* rate_file.c */
/* Returns true if the node is the name of a CSV file. */
bool csv_file_is_named(const struct node *);
/* Returns the name in `rtt: {file: NAME}`, or NULL if `rtt` has another form. */
struct node *rtt_file_name(const struct node *rtt);
/* Returns the table that follows the first line of such a name, as in a saved sweep; or NULL. */
const char *rtt_file_contents(const struct node *name);
/* Returns that file's path, as rate_file_expand() resolves it. The caller frees it. */
char *csv_file_path(const struct node *name, const char *scenario_path);
/* Replaces the name by the file's list of points. Returns false after an error. A name in a file
 * is relative to `scenario_path`, and one from the command line to the working directory. */
bool rate_file_expand(struct node *name, const char *scenario_path, struct complaints *);
enum { RATE_POINTS_MAX = 10000 };

/* failures.c */
void check_failures(struct reading *, const struct node *root);
/* regression.c */
/* Returns whether `node` is part of a saved finding, and may thus be older than the system. */
bool regression_has_recorded(const struct reading *reading, const struct node *node);
/* For a node that needs datagrams. Returns true if the caller must ignore it, because a finding has
 * recorded it and a protocol now declares an ordered transport. Warns once. */
bool regression_drops_reordering(struct reading *reading, const struct node *node);
/* Returns whether the finding lists at least half of the protocol's message types. */
bool regression_resembles(const struct regression *regression, const struct protocol *protocol);
void check_regression(struct reading *reading, const struct node *root);
/* Returns the length of the part of a name that a list holds. */
int regression_name_length(const char *name);
/* Returns the first position of `name` in one group's list that is not `taken`, or `limit`. */
unsigned regression_position(const char *list, const char *name, uint64_t taken, unsigned limit);
/* Returns `name`, unless the group has lost this message or timer and has a new one in its place.
 * Then it returns the new name, which the protocol owns. */
const char *regression_current_name(const struct scenario *scenario, unsigned group,
				    enum trigger_kind kind, const char *name);
/* links.c */
void check_links(struct reading *, const struct node *list);
/* quorums.c */
void check_quorums(struct reading *, const struct node *map, const struct cluster_group *);
/* Do two of its quorums share nobody? Then also who they are. */
bool quorums_apart(const struct scenario *, const struct cluster_group *, struct text *names);

/* Is it somebody of the cluster, or a client? */
bool is_endpoint(const struct scenario *, endpoint_t);

/* regions.c */
/* Completes a list of regions. Call it once the numbers of nodes and clients are known. */
void regions_drop_absent(struct reading *, const struct node *network);
/* Returns whether the canonical text has `network.regions` as a list. */
bool regions_are_listed(const struct scenario *);
void check_regions(struct reading *, const struct node *network);
void derive_regions(struct scenario *);
void free_regions(struct regions *);
/* What a link between these two is where `links` does not name it. */
struct link_setup region_link(const struct scenario *, endpoint_t from, endpoint_t to);

/* expect.c */

/* sound.c: what no key can know alone. Called where every key was read. */
void check_sound(struct reading *, const struct node *root);
/* Where that key's value stands, or else what is nearest to it. */
const struct node *place_in(const struct node *root, const char *section, const char *name);
bool expects(const struct scenario *, enum expectation_kind);
/* odd.c: what is legal and probably not meant. Also where a key was refused: its default stands. */
void look_for_odd(struct reading *, const struct node *root);
/* Removes the expectation `live` if `run.safety_only` or `run.end_on_recovery` is set. */
void drop_unchecked_liveness(struct scenario *);
/* Returns the set of the app's operations that the script uses. */
uint32_t script_operations(const struct workload_setup *workload);
/* Derived defaults. */
void derive(struct scenario *);
uint64_t derived_seeds(const struct scenario *);
struct distribution derived_patience(const struct scenario *);

/* traits.c: computes every byte of `traits`. The scenario's cluster may be invalid. */
void scenario_derive_traits(const struct scenario *, struct system_traits *traits);

/* emit.c */
void scenario_rehash(struct scenario *);

/* read.c: returns the scenario of a tree, without its hash and its fit, or NULL after an error. */
struct scenario *scenario_of(const char *path, const struct node *root, bool for_search,
			     struct complaints *);
/* Likewise, with its fit. */
struct scenario *scenario_fitted(const char *path, const struct node *root, bool for_search,
				 struct complaints *);
/* read.c: like scenario_parse(), for a tree or NULL. It keeps the earlier complaints. */
struct scenario *scenario_from_tree(const char *path, const struct node *root, struct complaints *);
/* Likewise for a search or an exploration, which keep their own defaults. */
struct scenario *scenario_for_search(const char *path, const struct node *root, struct complaints *);
/* odd.c: what is legal there, and probably not meant. */
void warn_of(const struct reading *, const struct node *, const char *format, ...)
	printf_like(3, 4);
/* draw.c: can every value that may be drawn stand where it would? */
void check_draws(struct complaints *, const struct scenario *, const struct node *root);

#endif
