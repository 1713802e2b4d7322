/* Scenarios of earlier releases keep their meaning: see sim/scenario/stored. */
#include <glob.h>

#include "protocols/registry.h"
#include "sim/base/input.h"
#include "sim/results/metrics/baseline.h"
#include "sim/scenario/setting.h"
#include "sim/scenario/stored/old_defaults.h"
#include "sim/scenario/stored/unstamped.h"
#include "sim/scenario/yaml/tree_edit.h"
#include "tests/cli/shell.h"
#include "tests/tests.h"

#define LAST_RELEASE RELEASE(1, 10)
#define SAMPLES      "tests/compat/samples/"
#define FROZEN       SAMPLES "022f676d/"

/* ---- The table has every change -------------------------------------------------------------- */

/* The new or changed defaults that change no stored run. An open loop had to state its rate, and
 * no stored scenario has the expectation `limit`. */
static const char *const harmless[] = {"the scenario\trelease", "the scenario\tplots",
				       "workload\trate",        "expect.limit\tmetric",
				       "expect.limit\tmax",     "expect.limit\tmin",
				       "expect.limit\tskip",    "faults\tevery",
				       "faults\tuntil",         NULL};

static const struct old_default *row_since_last_release(const char *owner, const char *name)
{
	char *key = text_printf("%s.%s", owner, name);
	char *option = text_printf("cluster.options.%s", name);
	const struct old_default *row = old_defaults;

	while (row->path && (row->changed_in <= LAST_RELEASE ||
			     (row->protocol && strcmp(row->protocol, owner) != 0) ||
			     strcmp(row->path, row->protocol ? option : key) != 0))
		row++;
	free(option);
	free(key);
	return row->path ? row : NULL;
}

/* `frozen` has lines of a section or a protocol, a name, and a literal default or an asterisk. */
static bool is_accounted_for(const char *frozen, const char *owner, const struct key *key)
{
	const char *now = key->fallback && !key_derived(key) ? key->fallback : "*";
	const struct old_default *row = row_since_last_release(owner, key->name);
	char *name = text_printf("%s\t%s", owner, key->name);
	char *same = text_printf("\n%s\t%s\n", name, row && row->value ? row->value : now);
	char *any = text_printf("\n%s\t", name);
	const bool is_unchanged = strstr(frozen, same) || (row && row->value_for);
	const bool accounted = (strstr(frozen, any) ? is_unchanged : row != NULL) ||
			       text_is_among(name, harmless);

	free(any);
	free(same);
	free(name);
	return accounted;
}

static void require_row(const char *frozen, const char *owner, const struct key *key)
{
	const bool accounted = is_accounted_for(frozen, owner, key);

	if (!accounted)
		printf("\n  %s, %s: add its row to sim/scenario/stored/old_defaults.c", owner,
		       key->name);
	CU_ASSERT(accounted);
}

static void each_changed_default_has_a_row(void)
{
	struct input input;

	CU_ASSERT_FATAL(input_read(FROZEN "defaults.tsv", FILE_MAX, &input));
	char *frozen = text_printf("\n%s", input.text);

	for (enum section section = 0; section < SECTIONS; section++)
		for (const struct key *key = NULL; (key = key_next(section, key));)
			require_row(frozen, section_names[section], key);
	for (const struct protocol *const *protocol = protocols; *protocol; protocol++) {
		char *line = text_printf("\n%s\t", (*protocol)->name);

		for (const struct option *option = (*protocol)->options;
		     strstr(frozen, line) && option && option->name; option++) {
			const struct key key = key_of_option(option);

			require_row(frozen, (*protocol)->name, &key);
		}
		free(line);
	}
	CU_ASSERT(
		!is_accounted_for(frozen, "disk", &(struct key){.name = "sync", .fallback = "9s"}));
	CU_ASSERT(!is_accounted_for(frozen, "raft", &(struct key){.name = "new", .fallback = "1"}));
	free(frozen);
	free(input.text);
}

/* ---- Planted changes ------------------------------------------------------------------------- */

static const char *patience_of(const struct scenario *scenario)
{
	static char text[32];

	snprintf(text, sizeof(text), "%lldns", (long long)scenario->workload.timeout / 4);
	return text;
}

static const struct old_default planted[] = {
	{RELEASE(1, 9), "disk.sync", .value = "9ms"},
	{RELEASE(2, 0), "disk.sync", .value = "7ms"},
	{RELEASE(2, 0), "workload.patience", .value_for = patience_of},
	{RELEASE(2, 0), "cluster.options.heartbeat", .value = "33ms", .protocol = "raft"},
	{RELEASE(2, 0), "server.time_wait", .value = "false"},
	{.path = NULL},
};

static struct scenario *parse(const char *release, const char *keys)
{
	char *text = text_printf("scenario: 1\nname: s\n%s%s\n%s\n", release ? "release: " : "",
				 release ? release : "", keys);
	struct complaints complaints;
	struct scenario *scenario = scenario_parse("s", text, strlen(text), &complaints);

	if (!scenario)
		printf("\n  %s%s", text, complaints.list[0].text);
	free(text);
	CU_ASSERT_PTR_NOT_NULL_FATAL(scenario);
	return scenario;
}

/* The keys `old` of `release` must give the same scenario as `now` in a user's file. */
static void check_meaning(const char *release, const char *old, const char *now)
{
	struct scenario *upgraded = parse(release, old), *expected = parse(NULL, now);
	char *text = scenario_emit(upgraded), *wanted = scenario_emit(expected);

	CONTAINS(text, wanted);
	CONTAINS(text, "release: " ORDEAL_RELEASE "\n");
	EQUAL(upgraded->hash, expected->hash);
	free(wanted);
	free(text);
	scenario_free(expected);
	scenario_free(upgraded);
}

#define SINGLE   "cluster: {protocol: single}\n"
#define PATIENCE "workload: {patience: 250ms}\n"
#define SERVER   "server: {command: x, client: {type: redis, port: 1}"
#define GROUPS(options)                                                                            \
	"cluster: [{group: a, protocol: multipaxos}, {group: b, protocol: raft" options "}]\n"

static void omitted_keys_get_the_defaults_of_their_release(void)
{
	static const char *const cases[][3] = {
		{ORDEAL_RELEASE, SINGLE, SINGLE},
		{"1.10.0", SINGLE, SINGLE PATIENCE "disk: {sync: 7ms}"},
		{"1.9", SINGLE, SINGLE PATIENCE "disk: {sync: 7ms}"},
		{"1.8.3", SINGLE, SINGLE PATIENCE "disk: {sync: 9ms}"},
		{"1.8.0", SINGLE "disk: {sync: 1ms}\nworkload: {timeout: 8s}",
		 SINGLE "disk: {sync: 1ms}\nworkload: {timeout: 8s, patience: 2s}"},
		{"1.10.0", "cluster: {protocol: raft}",
		 "cluster: {protocol: raft, options: {heartbeat: 33ms}}\n" PATIENCE
		 "disk: {sync: 7ms}"},
		{"1.10.0", GROUPS(""),
		 GROUPS(", options: {heartbeat: 33ms}") PATIENCE "disk: {sync: 7ms}"},
		{"1.10.0", GROUPS(", options: {heartbeat: 50ms}"),
		 GROUPS(", options: {heartbeat: 50ms}") PATIENCE "disk: {sync: 7ms}"},
		{"1.10.0", SERVER "}\ncluster: {nodes: 1}\nworkload: {patience: 0s}",
		 SERVER ", time_wait: false}\ncluster: {nodes: 1}\nworkload: {patience: 0s}\n"
			"disk: {sync: 7ms}"},
	};
	const struct old_default *real = old_defaults;

	old_defaults = planted;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++)
		check_meaning(cases[i][0], cases[i][1], cases[i][2]);
	old_defaults = real;
}

static void an_old_default_follows_a_sampled_key(void)
{
	const struct old_default *real = old_defaults;

	old_defaults = planted;
	struct scenario *scenario = parse("1.10.0", SINGLE "draw: {workload.timeout: [4s, 8s]}");

	for (uint64_t seed = 1; seed <= 4; seed++) {
		struct scenario *drawn = scenario_drawn(scenario, &(struct choices){.seed = seed});

		EQUAL(drawn->workload.patience.a, drawn->workload.timeout / 4);
		EQUAL(drawn->disk.sync.a, 7000000);
		scenario_free(drawn);
	}
	scenario_free(scenario);
	old_defaults = real;
}

/* Reads the baseline of 1.10.0 for its scenario with further keys. Returns -1 if it is refused, and
 * otherwise whether it excludes a metric because of disk.sync. */
static int baseline_with(const char *keys)
{
	char *path = text_printf("%s/held.yaml", getenv("T")), why[BASELINE_WHY_MAX];
	struct baseline baseline;
	int result = -1;

	EQUAL(shell_taking(text_printf("cp $HERE/" FROZEN "held.* . && printf '%s\\n' >> held.yaml",
				       keys)),
	      0);
	struct scenario *scenario = scenario_read(path, &(struct complaints){0});

	CU_ASSERT_PTR_NOT_NULL_FATAL(scenario);
	if (baseline_read(scenario, &baseline, why)) {
		result = baseline.excluded[FIGURE_ELECTIONS] &&
			 strstr(baseline.excluded[FIGURE_ELECTIONS], "disk.sync");
		baseline_free(&baseline);
	}
	scenario_free(scenario);
	free(path);
	return result;
}

/* The sample omits disk.sync, so its hash is that of a file which states the old default. */
static void a_baseline_is_matched_under_its_own_defaults(void)
{
	struct old_default sync_changed[64] = {0};
	const struct old_default *real = old_defaults;
	size_t count = 0;

	for (; real[count].path; count++)
		sync_changed[count] = real[count];
	sync_changed[count] = (struct old_default){RELEASE(2, 0), "disk.sync", .value = "7ms"};
	char *today = text_printf("disk: {sync: \"%s\"}", key_named(IN_DISK, "sync")->fallback);

	shell_begin();
	old_defaults = sync_changed;
	EQUAL(baseline_with(""), true);
	EQUAL(baseline_with("disk: {sync: 7ms}"), false);
	EQUAL(baseline_with("release: 1.10.0"), false);
	EQUAL(baseline_with(today), -1);
	EQUAL(baseline_with("release: " ORDEAL_RELEASE), true);
	EQUAL(baseline_with("release: " ORDEAL_RELEASE "\\ndisk: {sync: 7ms}"), false);
	EQUAL(baseline_with("disk: {sync: 8ms}"), -1);
	old_defaults = real;
	free(today);
	shell_end();
}

/* ---- Real changes ---------------------------------------------------------------------------- */

#define PROGRAM_WITH(keys)                                                                         \
	"server: {command: x, client: {type: program, command: y" keys "}}\ncluster: {nodes: 1}\n"
#define REGIONS                                                                                    \
	"cluster: {protocol: raft}\nnetwork: {regions: {a: [n1, n2, c1], b: [n3, c2]}, "           \
	"rtt: {a: {a: 1ms, b: 9ms}, b: {b: 1ms}}}\nworkload: {clients: 2, arrival: poisson, "      \
	"rate: 9/s"

#define OLD_CLIENTS "shared_routing: false, patience: 'uniform(50ms, 100ms)'"
#define LENIENT     "run: {strict: false}\n"

static void only_a_stored_program_may_have_a_port(void)
{
	static const char text[] = "scenario: 1\n" PROGRAM_WITH(", port: 1");

	CU_ASSERT_PTR_NULL(scenario_parse("s", text, strlen(text), &(struct complaints){0}));
	check_meaning("1.10.0", PROGRAM_WITH(", port: 1"),
		      LENIENT "server: {command: x, client: {type: program, command: y}, "
			      "time_wait: false}\ncluster: {nodes: 1}");
	check_meaning("1.10.0", SERVER "}\ncluster: {nodes: 1}",
		      LENIENT SERVER ", time_wait: false}\ncluster: {nodes: 1}");
}

static void a_stored_file_keeps_its_load(void)
{
	static const char *const cases[][2] = {
		{"cluster: {protocol: single}",
		 "cluster: {protocol: single}\nworkload: {arrival: closed, keys: 5, " OLD_CLIENTS
		 ", read_after_write: 0%, mix: {get: 20%, put: 20%, append: 20%, cas: 20%, delete: "
		 "20%}}\n"
		 "run: {strict: false, warmup: 0s, seeds: 1, fit: none}"},
		{"cluster: {protocol: single}\nworkload: {arrival: poisson, rate: 9/s, mix: "
		 "ycsb-a}\n"
		 "run: {warmup: 1s}\nexpect: [availability: {min: 1%}]",
		 "cluster: {protocol: single}\nworkload: {rate: 9/s, mix: ycsb-a, starts: 0s, "
		 "connect: false, shuffle: false, " OLD_CLIENTS "}\n"
		 "run: {strict: false, warmup: 1s, seeds: 1, fit: none}\nexpect: [availability: "
		 "{min: 1%}]"}};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++)
		check_meaning("1.10.0", cases[i][0], cases[i][1]);
}

static void a_limited_load_keeps_its_start(void)
{
	struct scenario *scenario = parse("1.10.0",
					  SINGLE "workload: {operations: 9}\nrun: {warmup: 1s}");

	CU_ASSERT(!scenario->workload.starts && scenario->workload.connect &&
		  !scenario->workload.shuffle);
	scenario_free(scenario);
}

static void a_stored_file_with_draw_keeps_its_release(void)
{
	struct scenario *scenario = parse(
		"1.10.0", "cluster: {protocol: raft}\ndraw: {cluster.app: [register]}");
	char *text = scenario_emit(scenario);
	struct scenario *again = scenario_parse("s", text, strlen(text), &(struct complaints){0});

	CU_ASSERT(again && again->release == scenario->release && again->hash == scenario->hash);
	scenario_free(again);
	scenario_free(scenario);
	free(text);
}

/* A saved sweep of a protocol's name has this key. */
static void a_stored_fit_scales_as_it_did(void)
{
	static const struct {
		unsigned latency, timeout, deadline; /* In milliseconds. */
	} cases[] = {{74, 300, 1000}, {75, 900, 3000}};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		char *keys = text_printf(
			"cluster: {protocol: raft}\nnetwork: {default: {latency: %ums}}\n"
			"run: {warmup: 2s, fit: minimal}",
			cases[i].latency);
		struct scenario *scenario = parse("1.10.0", keys);

		EQUAL(scenario->groups[0].patience, cases[i].timeout * INT64_C(1000000));
		EQUAL(scenario->workload.timeout, cases[i].deadline * INT64_C(1000000));
		EQUAL(scenario->workload.starts, scenario->warmup / 2);
		scenario_free(scenario);
		free(keys);
	}
}

static void the_released_rows_apply(void)
{
	struct scenario *before = parse("1.5.0", PROGRAM_WITH("")),
			*after = parse("1.6.0", PROGRAM_WITH(""));

	CU_ASSERT(before->kill_on_timeout && !after->kill_on_timeout);
	scenario_free(before);
	scenario_free(after);
	before = parse("1.7.0", REGIONS "}");
	after = parse("1.8.0", REGIONS "}");
	CU_ASSERT(!before->workload.shuffle && after->workload.shuffle);
	scenario_free(before);
	scenario_free(after);
}

static void a_stored_connection_keeps_its_repair_of_losses(void)
{
	static const struct {
		const char *release, *keys;
		bool is_fast, is_adaptive;
	} cases[] = {
		{"1.9.0", "", false, false},
		{"1.10.0", "", true, false},
		{"1.10.0", ", retransmit: 200ms", false, false},
		{"1.10.0", ", retransmit: 60ms", false, false},
		{"1.10.0", ", retransmit: 60ms, fast_retransmit: true", true, false},
		{ORDEAL_RELEASE, ", retransmit: 60ms", true, true},
	};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		char *keys = text_printf(SINGLE "network: {mode: connections%s}", cases[i].keys);
		struct scenario *scenario = parse(cases[i].release, keys);

		EQUAL(scenario->fast_retransmit, cases[i].is_fast);
		EQUAL(scenario->adaptive_retransmit, cases[i].is_adaptive);
		scenario_free(scenario);
		free(keys);
	}
}

/* ---- Files ----------------------------------------------------------------------------------- */

/* Returns the release that the reader finds for a file, or for its `regression.original`. */
static unsigned release_of(const char *path, const char *key)
{
	struct node *root = scenario_read_tree(path, &(struct complaints){0});

	CU_ASSERT_PTR_NOT_NULL_FATAL(root);
	const struct node *release = tree_path_find(root, key);
	const unsigned number = release_number(release ? release->text : NULL);

	tree_free(root);
	return number;
}

static void check_files(const char *pattern, unsigned least, unsigned most)
{
	char *all = text_printf("%s/%s", getenv("T"), pattern);
	glob_t files;

	CU_ASSERT_FATAL(glob(all, GLOB_BRACE, NULL, &files) == 0);
	for (size_t i = 0; i < files.gl_pathc; i++) {
		const unsigned release = release_of(files.gl_pathv[i], "release");

		if (release < least || release > most)
			printf("\n  %s has the release %u", files.gl_pathv[i], release);
		CU_ASSERT(release >= least && release <= most);
	}
	globfree(&files);
	free(all);
}

static void files_of_earlier_releases_are_recognized(void)
{
	shell_begin();
	EQUAL(shell("cp -RL $HERE/" SAMPLES "*/ . && for file in */found.tar.gz */report.tar.gz "
		    "*/store.tar.gz */comparison.tar.gz 022f676d/scenarios.tar.gz; do "
		    "tar -xzf $file -C ${file%/*} || exit; done"),
	      0);
	check_files("*/{results/*/seed-*,results/sweep,wide,report,comparison,store/latest}/"
		    "scenario.yaml",
		    RELEASE(1, 5), LAST_RELEASE);
	check_files("{417869f,96aba79,11997ba5,90c6f51d}/finding.yaml", LAST_RELEASE, LAST_RELEASE);
	check_files("{737a3950,72b5c77c,7c0186e5,b0888bfd,49a3fbaa}/{finding,found/*}.yaml",
		    RELEASE(1, 5), RELEASE(1, 9));
	check_files("022f676d/{*finding,found/*}.yaml", LAST_RELEASE, LAST_RELEASE);
	check_files("*/{held,study,volatile,outage,baselines/*,scenarios/*/*}.yaml", 0, 0);
	/* A user's file may lie beside a verdict, quote a finding, or have a date in its name. */
	EQUAL(shell("mkdir -p own/found && cp 022f676d/held.yaml own/scenario.yaml && "
		    ": > own/verdict.json && cp own/scenario.yaml own/found/run-20270105.yaml && "
		    "grep '^#' 96aba79/finding.yaml | cat - own/scenario.yaml > own/quotes.yaml && "
		    "cp own/scenario.yaml 022f676d/results/small/seed-1/mine.yaml"),
	      0);
	check_files("{own/*,own/found/*,022f676d/results/small/seed-1/mine}.yaml", 0, 0);
	shell_end();
}

static void an_original_has_the_release_of_its_finding(void)
{
	static const struct {
		const char *keys;
		unsigned finding, original;
	} cases[] = {{"regression: {timeout: 1s, ", RELEASE(1, 5), RELEASE(1, 9)},
		     {"regression: {timeout: 1s, release: 1.10.0, ", LAST_RELEASE, LAST_RELEASE},
		     {"release: 2.0.0\nregression: {timeout: 1s, ", RELEASE(2, 0), RELEASE(2, 0)}};

	shell_begin();
	char *path = text_printf("%s/f.yaml", getenv("T"));

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		char *text = text_printf("scenario: 1\n" SINGLE "%soriginal: {scenario: 1}}\n",
					 cases[i].keys);
		char *stored = unstamped_text(text);

		shell_file("f.yaml", text);
		EQUAL(release_of(path, "release"), cases[i].finding);
		EQUAL(release_of(path, "regression.original.release"), cases[i].original);
		/* A database has such a text. */
		struct scenario *scenario = scenario_parse("db", stored, strlen(stored),
							   &(struct complaints){0});

		EQUAL(scenario ? scenario->release : 0, cases[i].finding);
		scenario_free(scenario);
		free(stored);
		free(text);
	}
	free(path);
	shell_end();
}

static void each_stored_scenario_names_its_release(void)
{
	shell_begin();
	shell_file("s.yaml", "scenario: 1\ncluster: {protocol: raft}\nrun: {duration: 1s}\n");
	EQUAL(shell("export PATH=; $ORDEAL run s.yaml --seed 1 && $ORDEAL show s.yaml > a.yaml && "
		    "$ORDEAL show raft --set 'sweep.vary.disk.sync=[1ms, 2ms]' > b.yaml && "
		    "$ORDEAL sweep s.yaml --loss 0%,1% --seeds 1 --dir sweep --db sweep.db && "
		    "$ORDEAL merge sweep.db --dir merged && "
		    "$ORDEAL compare raft 2pc --duration 1s --seeds 1 --dir compare && "
		    "! $ORDEAL explore twopc --bug twopc.forgets-locks --requests 2 --timeouts 0 "
		    "--crashes 1 --delays 0 && "
		    "! $ORDEAL fuzz raft --bug raft.ignores-log --runs 200 --fail-fast --jobs 1 "
		    "--shrink-budget 20 --db fuzz.db"),
	      0);
	check_files("{a,b,found/*,{sweep,merged,compare,out/latest}/scenario}.yaml",
		    release_current(), release_current());
	EQUAL(shell("grep -q 'release: " ORDEAL_RELEASE "' fuzz.db"), 0);
	/* A counterexample without the key is recognized under any name. */
	EQUAL(shell("grep -v ^release: found/*-explored-*.yaml > renamed.yaml"), 0);
	check_files("renamed.yaml", LAST_RELEASE, LAST_RELEASE);
	/* The merge of an old database does not pass for a new one. */
	EQUAL(shell("gzip -dc $HERE/" FROZEN "sweep.db.gz > old.db && "
		    "PATH= $ORDEAL merge old.db --dir old && grep -x 'release: 1.10.0' "
		    "old/scenario.yaml && $ORDEAL lint old/scenario.yaml"),
	      0);
	shell_end();
}

static void an_unknown_release_is_refused(void)
{
	static const char *const wrong[] = {"99.0.0", "2", "two", "v2.0.0", "0.9", "[2.0.0]", ""};

	shell_begin();
	for (size_t i = 0; i < sizeof(wrong) / sizeof(wrong[0]); i++) {
		char *text = text_printf("scenario: 1\nrelease: %s\n" SINGLE, wrong[i]);

		shell_file("s.yaml", text);
		EQUAL(shell("$ORDEAL lint s.yaml"), 2);
		CONTAINS(shell_err(), "s.yaml:2:");
		free(text);
	}
	shell_end();
}

CU_TestInfo old_defaults_tests[] = {
	{"each changed default has a row", each_changed_default_has_a_row},
	{"omitted keys get the defaults of their release",
	 omitted_keys_get_the_defaults_of_their_release},
	{"an old default follows a sampled key", an_old_default_follows_a_sampled_key},
	{"a baseline is matched under its own defaults",
	 a_baseline_is_matched_under_its_own_defaults},
	{"the released rows apply", the_released_rows_apply},
	{"a stored file keeps its load", a_stored_file_keeps_its_load},
	{"a limited load keeps its start", a_limited_load_keeps_its_start},
	{"a stored file with draw keeps its release", a_stored_file_with_draw_keeps_its_release},
	{"a stored fit scales as it did", a_stored_fit_scales_as_it_did},
	{"a stored connection keeps its repair of losses",
	 a_stored_connection_keeps_its_repair_of_losses},
	{"only a stored program may have a port", only_a_stored_program_may_have_a_port},
	{"files of earlier releases are recognized", files_of_earlier_releases_are_recognized},
	{"an original has the release of its finding", an_original_has_the_release_of_its_finding},
	{"each stored scenario names its release", each_stored_scenario_names_its_release},
	{"an unknown release is refused", an_unknown_release_is_refused},
	CU_TEST_INFO_NULL,
};
