/*
 * Runs the frozen samples of each release: see README.md. These tests assert only on interfaces
 * that programs use, and must keep passing without edits.
 */
#include <jansson.h>
#include <sqlite3.h>
#include <stdarg.h>

#include "sim/gnu.h"
#include "tests/cli/shell.h"
#include "tests/tests.h"

static const char *const releases[] = {"08a0b99",  "417869f",  "96aba79",  "11997ba5", "90c6f51d",
				       "737a3950", "72b5c77c", "7c0186e5", "b0888bfd", "49a3fbaa"};
enum { RELEASES = sizeof(releases) / sizeof(releases[0]), LINE_SIZE = 1000 };
enum {
	FIRST_NUMBERED = 2
}; /* The releases from here on have a version number, and more samples. */

/* The frozen samples, for commands that only read them. */
#define SAMPLES "\"$HERE\"/tests/compat/samples"
/* For searches whose minimization is not the subject. */
#define BRIEFLY "--jobs 1 --shrink-budget 20"

/* Each boot of a node starts Python. This avoids wrapper scripts, and compiles the SDK once. */
#define FAST_PYTHON "PATH=/usr/bin:$PATH PYTHONDONTWRITEBYTECODE= "

/* Runs a shell command and prints its output if the exit status is not `status`. */
static void expect(int status, const char *format, ...) printf_like(2, 3);
static void expect(int status, const char *format, ...)
{
	char line[LINE_SIZE];
	va_list arguments;

	va_start(arguments, format);
	vsnprintf(line, sizeof(line), format, arguments);
	va_end(arguments);
	int actual = shell(line);

	if (actual != status)
		printf("\n  %s\n%s%s", line, shell_out(), shell_err());
	EQUAL(actual, status);
}

/* Begins a test with copies of the shared samples, and of the samples that `paths` names. */
static void begin(const char *paths)
{
	shell_begin();
	expect(0, "cd " SAMPLES " && cp -RL *.* %s \"$T\"", paths);
}

/* Calls `check` in a fresh folder for each numbered release, whose name is in the variable $R.
 * The quick level takes only the latest. */
static void for_numbered_releases(void (*check)(void))
{
	for (unsigned i = by_level(RELEASES - 1, FIRST_NUMBERED, FIRST_NUMBERED); i < RELEASES;
	     i++) {
		setenv("R", releases[i], 1);
		begin("$R");
		check();
		shell_end();
	}
	unsetenv("R");
}

static void unpack_plugins(void)
{
	expect(0, "cd $R && tar -xzf installed.tar.gz && tar -xzf plugins.tar.gz -C ..");
}

/* Several releases have the plug-ins and nodes of the latest. Returns true if $R is one of them, so
 * that a check of the current helper files or SDK would only be repeated. */
static bool shares_latest_plugins(void)
{
	char line[LINE_SIZE];
	const char *latest = releases[RELEASES - 1];

	snprintf(line, sizeof(line),
		 "[ $R != %s ] && cmp $R/plugins.tar.gz " SAMPLES "/%s/plugins.tar.gz", latest,
		 latest);
	return shell(line) == 0;
}

/* ---- Plug-ins -------------------------------------------------------------------------------- */

static void check_plugins(const char *folder, const char *flags)
{
	begin(folder);
	expect(0, "cc -shared -fPIC %s mirror.c -o mirror.so", flags);
	expect(0, "cc -shared -fPIC %s tally.c -o tally.so", flags);
	expect(0, "$ORDEAL run mirror.yaml --plugin ./mirror.so");
	expect(0, "$ORDEAL run tally.yaml --plugin ./tally.so");
	expect(1, "$ORDEAL run mirror.yaml --plugin ./mirror.so --bug mirror.answers-wrongly "
		  "--seed 1");
	expect(1, "$ORDEAL run tally.yaml --plugin ./tally.so --bug tally-keeper.forgets --seed 1");
	/* The plug-in's own app has 16-byte commands, after a head whose size the release fixes. */
	expect(0, "cc -shared -fPIC %s -DCOMMAND_SIZE=%d mirror.c -o mirror.so", flags,
	       strstr(flags, "08a0b99") ? 8 + 16 : 24 + 16);
	expect(0, "sed 's/app: register/app: tally/; s/keys: 2, mix: {[^}]*}/keys: 1/' mirror.yaml "
		  "> sum.yaml");
	expect(0, "$ORDEAL run sum.yaml --plugin ./tally.so --plugin ./mirror.so --seed 1");
	shell_end();
}

static void binaries_of_08a0b99(void)
{
	check_plugins("08a0b99", "-I08a0b99 -DOLDEST");
}

/* In that release, a promise rested on all earlier writes of its sender. */
static void promises_of_08a0b99(void)
{
	begin("08a0b99");
	expect(0, "cc -shared -fPIC -I08a0b99 -DOLDEST mirror.c -o mirror.so");
	expect(0, "sed 's/^expect:.*/expect: [violation: {of: persist-before-send, within: 1}]/' "
		  "mirror.yaml > early.yaml");
	expect(0, "$ORDEAL run early.yaml --plugin ./mirror.so --bug mirror.acks-early");
	shell_end();
}

static void binaries_of_417869f(void)
{
	check_plugins("417869f", "-I417869f");
}

static void sources_of_08a0b99(void)
{
	check_plugins("", "-I\"$HERE\" -DOLDEST -Wall -Wextra -Werror");
}

static void layered_binary_of_08a0b99(void)
{
	begin("08a0b99");
	expect(0, "cc -shared -fPIC -I08a0b99 -DOLDEST mirror.c -o mirror.so");
	expect(0, "cc -shared -fPIC -I08a0b99 layer.c -o layer.so");
	expect(0, "$ORDEAL run layer.yaml --plugin ./layer.so --plugin ./mirror.so");
	expect(0, "sed 's/protocol: mirror/protocol: raft/' layer.yaml > on-raft.yaml");
	expect(0, "$ORDEAL run on-raft.yaml --plugin ./layer.so");
	expect(0, "sed 's/protocol: layer/protocol: counter/' layer.yaml > under.yaml");
	expect(0, "$ORDEAL run under.yaml --plugin ./mirror.so");
	shell_end();
}

static void binaries_of_numbered_releases(void)
{
	check_plugins("96aba79", "-I96aba79");
	check_plugins("11997ba5", "-I11997ba5"); /* 90c6f51d and 737a3950 have the same header. */
	check_plugins("72b5c77c", "-I72b5c77c");
}

/* It declares learners and enforces guards, and reports the observations that those need. */
static void raft_of_7c0186e5(void)
{
	begin("7c0186e5");
	expect(0, "tar -xzf 7c0186e5/projects.tar.gz raft && cd raft && "
		  "cc -shared -fPIC -Isrc -I../7c0186e5 -o protocol.so $(find src -name '*.c')");
	expect(0, "cd raft && $ORDEAL run scenario.yaml --seed 1 --no-plots");
	shell_end();
}

/* It declares a faulty member and charges CPU time. */
static void hotstuff_of_72b5c77c(void)
{
	begin("72b5c77c");
	expect(0, "cd 72b5c77c && tar -xzf installed.tar.gz && cd protocols/examples/hotstuff && "
		  "cc -shared -fPIC -I$T/72b5c77c -o hotstuff.so *.c && "
		  "$ORDEAL run *.yaml --plugin ./hotstuff.so --seed 1 --no-plots");
	shell_end();
}

static void additions_compile(void)
{
	begin("");
	expect(0,
	       "cc -I$HERE -fsyntax-only -Wall -Wextra -Werror " SAMPLES "/49a3fbaa/additions.c");
	shell_end();
}

/* Each plug-in has only the helper files that it needed in that release. With the default options,
 * the built-in protocol must still have its runs. */
static void commit_protocols_of_49a3fbaa(void)
{
	static const char *const plugins[][2] = {
		{"twopc", "work.c manager.c"},
		{"paxoscommit", "work.c manager.c invariants.c"},
		{"threepc", "work.c manager.c invariants.c table.c"}};

	begin("");
	expect(0, "tar -xzf " SAMPLES "/49a3fbaa/commit.tar.gz");
	for (size_t i = 0; i < sizeof(plugins) / sizeof(*plugins); i += by_level(3, 1, 1)) {
		setenv("P", plugins[i][0], 1);
		expect(0,
		       "sed -i \"s/\\.name = \\\"$P/&-frozen/\" protocols/$P/$P.c && "
		       "cc -shared -fPIC -Wall -Wextra -Werror -I. -I$HERE -o $P.so "
		       "protocols/$P/*.c "
		       "-D${P}_protocol=ordeal_protocol $(printf \"$HERE/protocols/common/%%s \" "
		       "%s)",
		       plugins[i][1]);
		expect(0, "for name in $P ./$P.so; do "
			  "$ORDEAL run commit/$P-chaos --set cluster.protocol=$name --seeds 1..3 "
			  "--jobs 1 --no-plots --verbose >out.txt && "
			  "grep ' events in ' out.txt || exit; "
			  "done >runs.txt && test $(uniq runs.txt | wc -l) = 1");
	}
	unsetenv("P");
	shell_end();
}

/* Without `needs_first_member`, this run of a template violates `progress`. */
#define RUN_WITHOUT_PRIMARY                                                                        \
	"$ORDEAL run scenario.yaml --seed 1 --no-plots --set workload.rate=10/s "                  \
	"--set 'faults=[{at: 1s, crash: n1, for: 10s}]' --set 'run={duration: 13s, heal: 12s}'"

static void fixed_primary_of_49a3fbaa(void)
{
	begin("");
	expect(0, "tar -xzf " SAMPLES "/49a3fbaa/projects.tar.gz c");
	expect(0, "cd c && cc -shared -fPIC -I" SAMPLES "/49a3fbaa protocol.c -o protocol.so");
	expect(0, "cd c && " RUN_WITHOUT_PRIMARY);
	shell_end();
}

/* Builds the plug-ins that use installed helper files against the data directory `tree`. */
static void check_helper_plugins(const char *tree)
{
	unpack_plugins();
	/* GCC 14.2 miscompiles this expression, so the copy gets an equivalent one. */
	expect(0,
	       "sed -i 's/= 1 + (counted ? \\(.*\\) : 0);/= 1; if (counted) single->term += \\1;/' "
	       "plugins/*.c");
	expect(0, "cc -I%s -fsyntax-only -Wall -Wextra -Werror plugins/interface.c", tree);
	expect(0, "cd plugins && MAKEFLAGS= make -s TREE=%s CC=cc CFLAGS=-O0 LDFLAGS=", tree);
	expect(0, "cd plugins && for plugin in *.so; do "
		  "$ORDEAL run ${plugin%%.so}.yaml --quiet || exit; done");
	expect(1, "cd plugins && $ORDEAL run template.yaml --bug primary-backup.reads-from-backup "
		  "--seeds 1..20 --stop-on-violation --jobs 1");
}

static void check_helper_binaries(void)
{
	check_helper_plugins("$T/$R");
}

static void helper_binaries_run(void)
{
	REQUIRE("g++");
	for_numbered_releases(check_helper_binaries);
}

static void check_helper_sources(void)
{
	if (!shares_latest_plugins())
		check_helper_plugins("$HERE");
}

static void helper_sources_run(void)
{
	REQUIRE("g++");
	for_numbered_releases(check_helper_sources);
}

static void installed_files_remain(void)
{
	begin("");
	expect(0, "cd $HERE/ && VERSION=0 sim/packaging/install.sh install $T /usr $ORDEAL");
	expect(0, "cd usr/share/ordeal && cat " SAMPLES "/*/installed.txt | sort -u | xargs ls");
	shell_end();
}

/* The release's SDK tests the wire protocol. The current SDK tests the calls of the node. */
static void check_external_node(void)
{
	unpack_plugins();
	expect(0, "cp $R/protocols/external/python/ordeal.py plugins");
	expect(0, "cd plugins && " FAST_PYTHON "$ORDEAL run node.yaml");
	if (shares_latest_plugins())
		return;
	expect(0, "cp $HERE/protocols/external/python/ordeal.py plugins");
	expect(0, "cd plugins && rm -rf __pycache__ && " FAST_PYTHON "$ORDEAL run node.yaml");
}

static void external_nodes_run(void)
{
	for_numbered_releases(check_external_node);
}

#define MAKE                                                                                       \
	FAST_PYTHON                                                                                \
	"MAKEFLAGS= GOPROXY=off CARGO_HOME=$T/cargo CARGO_PROFILE_DEV_OPT_LEVEL=0 make -s"

/* Fuzzes a project of 7c0186e5 with its own copy of the SDK, and then with the current one. These
 * SDKs use binary frames. All but Java's are also libraries, and Ordeal warns if one is unusable.
 */
static void check_project(const char *language, const char *sdk)
{
	static const char fuzz[] = MAKE
		" -C %s fuzz ORDEAL=$ORDEAL FUZZ_RUNS=4 FUZZ_FLAGS='--jobs 1'";

	begin("7c0186e5");
	expect(0, "tar -xzf 7c0186e5/projects.tar.gz %s", language);
	expect(0, fuzz, language);
	CU_ASSERT_PTR_NULL(strstr(shell_err(), "pipes"));
	expect(0, "$ORDEAL init now --language %s", language);
	expect(0, "cd %s && rm -rf __pycache__ && rm -r %s && cp -R ../now/%s .", language, sdk,
	       sdk);
	expect(0, fuzz, language);
	CU_ASSERT_PTR_NULL(strstr(shell_err(), "pipes"));
	shell_end();
}

static void python_project_runs(void)
{
	REQUIRE("libpython");
	check_project("python", "ordeal.py");
}

static void java_project_runs(void)
{
	REQUIRE("java");
	check_project("java", "sdk");
}

static void go_project_runs(void)
{
	REQUIRE("go");
	check_project("go", "sdk");
}

static void rust_project_runs(void)
{
	REQUIRE("lint");
	check_project("rust", "sdk");
}

/* Runs a project of a release with its own copy of the SDK, and then with the current one. */
static void check_project_run(const char *release, const char *project, const char *init,
			      const char *sdk)
{
	static const char run[] = MAKE " -C %s run ORDEAL=$ORDEAL RUN_FLAGS='--seed 1 --no-plots'";

	begin("");
	expect(0, "tar -xzf " SAMPLES "/%s/projects.tar.gz && $ORDEAL init now %s", release, init);
	expect(0, run, project);
	expect(0, "for part in %s; do rm -r %s/$part && cp -R now/$part %s || exit; done", sdk,
	       project, project);
	expect(0, "rm -rf %s/__pycache__", project);
	expect(0, run, project);
	shell_end();
}

static void asyncio_project_runs(void)
{
	check_project_run("b0888bfd", "python-blocking", "--language python --blocking",
			  "ordeal.py ordeal_asyncio");
}

static void goroutine_projects_run(void)
{
	REQUIRE("go");
	check_project_run("b0888bfd", "go-blocking", "--language go --blocking", "sdk blocking");
	check_project_run("b0888bfd", "lab", "--mit-lab labs", "sdk blocking mitlab");
}

static void python_projects_of_49a3fbaa(void)
{
	check_project_run("49a3fbaa", "python-twopc", "--language python", "ordeal.py");
	begin("");
	expect(0, "tar -xzf " SAMPLES "/49a3fbaa/projects.tar.gz python-log");
	expect(0, "cd python-log && " FAST_PYTHON RUN_WITHOUT_PRIMARY);
	shell_end();
}

/* Each tour calls every method of its SDK's `Transactions`. */
static void go_transactions_run(void)
{
	REQUIRE("go");
	check_project_run("49a3fbaa", "go-tour", "--language go", "sdk");
}

static void java_transactions_run(void)
{
	REQUIRE("java");
	check_project_run("49a3fbaa", "java-tour", "--language java", "sdk");
}

static void rust_transactions_run(void)
{
	REQUIRE("lint");
	check_project_run("49a3fbaa", "rust-tour", "--language rust", "sdk");
}

/* `{{cwd}}` is the working directory, also if the scenario is in another one. */
static void server_of_11997ba5(void)
{
	begin("11997ba5");
	expect(0, "tar -xzf 11997ba5/plugins.tar.gz && mv plugins/server.py .");
	expect(0, "$ORDEAL run plugins/server.yaml --no-plots");
	expect(0, "gzip -d 11997ba5/server.db.gz && $ORDEAL merge 11997ba5/server.db");
	shell_end();
}

/* With `directory: .`, `{{cwd}}` is the scenario's folder. */
static void server_of_90c6f51d(void)
{
	begin("90c6f51d");
	expect(0, "tar -xzf 90c6f51d/plugins.tar.gz");
	expect(0,
	       "$ORDEAL run plugins/server.yaml --no-plots --set faults=[] --set run.duration=1s");
	shell_end();
}

static void client_programs_run(void)
{
	static const char *const cases[][2] = {{"workload", "txn-list-append"},
					       {"workload", "txn-rw-register"},
					       {"workload", "g-set"},
					       {"workload", "broadcast"},
					       {"workload", "pn-counter"},
					       {"workload", "kafka"},
					       {"workload", "unique-ids"},
					       {"workload", "echo"},
					       {"lock", "locks"},
					       {"watch", "revisions"},
					       {"watch", "watches"}};

	begin("90c6f51d");
	expect(0, "tar -xzf 90c6f51d/programs.tar.gz --strip-components 1");
	expect(0,
	       "for c in *_server.c; do cc -D_GNU_SOURCE $c -ljansson -o ${c%%.c} || exit; done");
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++)
		expect(0,
		       "$ORDEAL run %s_server.yaml --set server.workload=%s "
		       "--set run.duration=800ms --no-plots",
		       cases[i][0], cases[i][1]);
	shell_end();
}

/* ---- Scenarios, flags and names -------------------------------------------------------------- */

static void scenarios_lint(void)
{
	begin("*/");
	for (unsigned i = 0; i < RELEASES; i++) {
		expect(0, "cd %s && tar -xzf scenarios.tar.gz && $ORDEAL lint scenarios/*/*.yaml",
		       releases[i]);
		expect(0, "$ORDEAL run %s/results/small/seed-1/scenario.yaml", releases[i]);
	}
	expect(0, "$ORDEAL run 417869f/finding.yaml");
	expect(0, "$ORDEAL run 96aba79/finding.yaml --no-plots");
	expect(0, "$ORDEAL run 11997ba5/finding.yaml --no-plots");
	expect(0, "$ORDEAL run 90c6f51d/finding.yaml --no-plots");
	expect(0, "$ORDEAL run 08a0b99/scenarios/zoo/counter-counts-twice.yaml --no-plots");
	shell_end();
}

/* Each line of `file` has two words. The output of `ordeal COMMAND FIRST` must have the second. */
static void check_words(const char *command, const char *file)
{
	expect(0,
	       "for first in $(cut -d' ' -f1 %s | uniq); do $ORDEAL %s $first > $first.txt; done; "
	       "awk '$1 != first { first = $1; text = \"\"; "
	       "while ((getline line < (first \".txt\")) > 0) text = text \" \" line } "
	       "text \" \" !~ \"[^a-z.-]\" $2 \"[^a-z-]\" { print; exit 1 }' %s",
	       file, command, file);
}

static void flags_and_names_remain(void)
{
	begin("");
	expect(0, "sort -u " SAMPLES "/*/flags.txt > flags && sort -u " SAMPLES
		  "/*/names.txt > names");
	check_words("help", "flags");
	check_words("list", "names");
	shell_end();
}

static void listed_names_remain(void)
{
	begin("");
	expect(0, "for kind in $(cut -d' ' -f1 " SAMPLES "/*/lists.txt | sort -u); do "
		  "$ORDEAL list $kind --markdown | "
		  "sed -nE 's/^[|] `([^`]+)` .*/'$kind' \\1/p'; done > lists");
	expect(1, "grep -vxFf lists " SAMPLES "/*/lists.txt");
	expect(0, "$ORDEAL list keys --markdown | tr -d '`' | "
		  "awk '/^### / { section = substr($0, 5) } /^[|] / { print section, $2 }' > keys");
	expect(1, "grep -vxFf keys " SAMPLES "/*/keys.txt");
	shell_end();
}

static void exit_statuses_remain(void)
{
	begin("417869f");
	expect(0, "$ORDEAL run small.yaml");
	expect(1, "sed '/^expect/,/violation/d' 417869f/finding.yaml > bug.yaml && "
		  "$ORDEAL run bug.yaml");
	expect(2, "$ORDEAL run missing.yaml");
	expect(2, "$ORDEAL run small.yaml --no-such-flag");
	shell_end();
}

/* ---- JSON keys and CSV columns --------------------------------------------------------------- */

static bool is_identifier_key(const char *key)
{
	return !strcmp(key, "judge") || !strcmp(key, "expected") || !strcmp(key, "outcome") ||
	       !strcmp(key, "scenario") || !strcmp(key, "format") || !strcmp(key, "model") ||
	       !strcmp(key, "status");
}

static const char *first_missing(json_t *old, json_t *now, const char *key);

static const char *missing_element(json_t *old, json_t *now, const char *key)
{
	const char *missing = NULL;

	for (size_t i = 0; !missing && i < json_array_size(old); i++) {
		missing = key;
		for (size_t k = 0; missing && k < json_array_size(now); k++)
			missing = first_missing(json_array_get(old, i), json_array_get(now, k),
						key);
	}
	return missing;
}

/* Returns a key of `old` that is absent from `now` or has changed its type or identifier. */
static const char *first_missing(json_t *old, json_t *now, const char *key)
{
	const char *missing = NULL, *name;
	json_t *value;

	if (!now)
		return key;
	if (json_is_null(old) || json_is_null(now) || (json_is_number(old) && json_is_number(now)))
		return is_identifier_key(key) && !json_equal(old, now) ? key : NULL;
	if (json_typeof(old) != json_typeof(now))
		return json_is_boolean(old) && json_is_boolean(now) ? NULL : key;
	if (json_is_string(old))
		return is_identifier_key(key) && !json_equal(old, now) ? key : NULL;
	if (json_is_array(old))
		return missing_element(old, now, key);
	json_object_foreach (old, name, value)
		if (!missing)
			missing = first_missing(value, json_object_get(now, name), name);
	return missing;
}

static void check_json(const char *release, const char *sample, const char *current)
{
	char path[LINE_SIZE];

	snprintf(path, sizeof(path), "%s/%s", release, sample);
	json_t *old = json_loads(shell_text(path), 0, NULL);
	json_t *now = json_loads(shell_text(current), 0, NULL);

	/* A server's verdict has the host's paths, and the limits of its processor. */
	json_object_clear(json_object_get(old, "inputs"));
	if (json_object_get(json_object_get(old, "results"), "host_limits"))
		json_object_del(old, "results");
	const char *missing = old ? first_missing(old, now, "the document") : "the sample";

	if (missing)
		printf("\n  %s: %s is missing or has changed", path, missing);
	CU_ASSERT_PTR_NULL(missing);
	CU_ASSERT(json_equal(json_object_get(old, "verdict"), json_object_get(now, "verdict")) ||
		  !json_object_get(old, "verdict"));
	json_decref(old);
	json_decref(now);
}

static void json_keys_remain(void)
{
	begin("*/");
	expect(0, "$ORDEAL run small.yaml --json > run.json");
	for (unsigned i = 0; i < RELEASES; i++) {
		expect(0, "$ORDEAL check %s/results/small/seed-1/history.jsonl --json > check.json",
		       releases[i]);
		check_json(releases[i], "check.json", "check.json");
		check_json(releases[i], "run.json", "run.json");
		check_json(releases[i], "results/small/seed-1/verdict.json",
			   "out/small/seed-1/verdict.json");
	}
	shell_end();
}

/* Returns the set of "KIND.KEY:TYPE" over the lines of a JSON Lines file, as an object's keys. */
static json_t *record_keys(const char *path)
{
	char *text = strdup(shell_text(path)), name[LINE_SIZE];
	json_t *keys = json_object(), *value;
	const char *key;

	for (char *rest = text, *line; (line = strsep(&rest, "\n"));) {
		json_t *record = json_loads(line, 0, NULL);
		const char *kind = json_string_value(json_object_get(record, "kind"));

		json_object_foreach (record, key, value) {
			snprintf(name, sizeof(name), "%s.%s:%d", kind ? kind : "", key,
				 json_is_boolean(value) ? JSON_TRUE : (int)json_typeof(value));
			if (!json_is_null(value))
				json_object_set_new(keys, name, json_true());
		}
		json_decref(record);
	}
	free(text);
	return keys;
}

static void check_records(const char *sample, const char *current)
{
	json_t *old = record_keys(sample), *now = record_keys(current);
	const char *missing = json_object_size(old) ? first_missing(old, now, "") : "the sample";

	if (missing)
		printf("\n  %s: %s is missing or has changed", sample, missing);
	CU_ASSERT_PTR_NULL(missing);
	json_decref(old);
	json_decref(now);
}

static void check_further_json(void)
{
	expect(0, "mv $R old && mv old/results/finding/seed-* old/finding");
	expect(0, "$ORDEAL run small.yaml");
	check_json("old", "results/small/pooled.json", "out/small/pooled.json");
	check_records("old/results/small/seed-1/history.jsonl", "out/latest/history.jsonl");
	expect(0, "$ORDEAL run old/finding.yaml --no-plots");
	check_json("old", "finding/verdict.json", "out/latest/verdict.json");
	check_records("old/finding/trace.jsonl", "out/latest/trace.jsonl");
	check_records("old/finding/messages.jsonl", "out/latest/messages.jsonl");
	expect(0, "cp old/held.yaml . && $ORDEAL run held.yaml --save-baseline");
	check_json("old", "held.baseline.json", "held.baseline.json");
}

static void further_json_keys_remain(void)
{
	for_numbered_releases(check_further_json);
}

static void exploration_keys_remain(void)
{
	begin("11997ba5 90c6f51d");
	expect(0,
	       "$ORDEAL explore --protocol synod --requests 1 --timeouts 0 --crashes 0 --delays 0 "
	       "--json > now.json");
	check_json("11997ba5", "explore.json", "now.json");
	check_json("90c6f51d", "explore.json", "now.json");
	expect(1, "$ORDEAL explore --protocol twopc --bug twopc.forgets-locks --requests 2 "
		  "--timeouts 0 --crashes 1 --delays 0 --json > now.json");
	check_json("11997ba5", "explore-violated.json", "now.json");
	check_json("90c6f51d", "explore-violated.json", "now.json");
	shell_end();
}

/* More runs than in the sample, so that other configurations exercise its checkers too. The budget
 * suffices for tested needs and for further examples. */
static void fuzzing_keys_remain(void)
{
	begin("49a3fbaa 72b5c77c 737a3950 7c0186e5 90c6f51d b0888bfd");
	expect(1, "PATH= $ORDEAL fuzz --protocol raft --bug raft.ignores-log --runs 24 --jobs 1 "
		  "--shrink-budget 300 --db now.db --json > now.json");
	check_json("90c6f51d", "fuzz.json", "now.json");
	check_json("737a3950", "fuzz.json", "now.json");
	check_json("72b5c77c", "fuzz.json", "now.json");
	check_json("7c0186e5", "fuzz.json", "now.json");
	check_json("b0888bfd", "fuzz.json", "now.json");
	check_json("49a3fbaa", "fuzz.json", "now.json");
	CONTAINS(shell_text("now.json"), "\"version\": 1,");
	expect(1, "$ORDEAL merge now.db --json > now.json");
	check_json("737a3950", "merge.json", "now.json");
	check_json("72b5c77c", "merge.json", "now.json");
	check_json("7c0186e5", "merge.json", "now.json");
	check_json("b0888bfd", "merge.json", "now.json");
	check_json("49a3fbaa", "merge.json", "now.json");
	CONTAINS(shell_text("now.json"), "\"version\": 1,");
	shell_end();
}

static void calibration_keys_remain(void)
{
	begin("49a3fbaa 72b5c77c 7c0186e5 b0888bfd");
	expect(0, "$ORDEAL calibrate small.yaml --json > now.json");
	check_json("72b5c77c", "calibrate.json", "now.json");
	check_json("7c0186e5", "calibrate.json", "now.json");
	check_json("b0888bfd", "calibrate.json", "now.json");
	check_json("49a3fbaa", "calibrate.json", "now.json");
	CONTAINS(shell_text("now.json"), "\"version\": 1,");
	shell_end();
}

/* The columns of `sample` must be the first columns of `current`. */
static void check_columns(const char *sample, const char *current)
{
	expect(0, "head -n 1 %s | tr , '\\n' > old && test -s old", sample);
	expect(0, "head -n 1 %s | tr , '\\n' | head -n $(wc -l < old) | diff old -", current);
}

static void check_further_columns(void)
{
	expect(0, "$ORDEAL run small.yaml");
	check_columns("$R/results/small/runs.csv", "out/small/runs.csv");
	check_columns("$R/results/small/seed-1/metrics.csv", "out/latest/metrics.csv");
	check_columns("$R/results/small/seed-1/series.csv", "out/latest/series.csv");
	expect(0, "$ORDEAL run $R/study.yaml --set sweep=null --seed 1");
	check_columns("$R/transactions.csv", "out/latest/transactions.csv");
	expect(0, "$ORDEAL sweep $R/study.yaml --dir sweep --no-plots --jobs 1");
	check_columns("$R/results/sweep/sweep.csv", "sweep/sweep.csv");
	expect(0, "$ORDEAL zoo zoo/01-vote-not-persisted --streams 1 --jobs 1 --csv zoo.csv");
	check_columns("$R/zoo.csv", "zoo.csv");
}

static void further_csv_columns_remain(void)
{
	for_numbered_releases(check_further_columns);
}

static void csv_columns_remain(void)
{
	static const char *const tables[] = {"runs.csv", "seed-1/metrics.csv", "seed-1/series.csv"};

	begin("08a0b99 417869f");
	expect(0, "$ORDEAL run small.yaml");
	for (size_t i = 0; i < sizeof(tables) / sizeof(tables[0]); i++) {
		/* The columns of 417869f keep their positions. Those of 08a0b99 keep their names.
		 */
		expect(0, "head -n 1 out/small/%s | tr , '\\n' > now", tables[i]);
		expect(0, "head -n 1 417869f/results/small/%s | tr , '\\n' > old", tables[i]);
		expect(0, "head -n $(wc -l < old) now | diff old -");
		expect(1, "head -n 1 08a0b99/results/small/%s | tr , '\\n' | grep -vxFf now",
		       tables[i]);
	}
	shell_end();
}

/* ---- Stored data ----------------------------------------------------------------------------- */

static void result_folders_open(void)
{
	begin("08a0b99 417869f");
	expect(0, "$ORDEAL report 08a0b99/results/small/seed-1 --plots latency");
	expect(0, "$ORDEAL report 417869f/results/small/seed-1 --plots leaders");
	expect(0, "$ORDEAL report 417869f/results/finding/seed-1 --plots messages");
	expect(0, "$ORDEAL report 08a0b99/results/small 417869f/results/small --compare --out d");
	expect(0, "ls 08a0b99/results/small/seed-1/latency.dat "
		  "417869f/results/small/seed-1/leaders.dat "
		  "417869f/results/finding/seed-1/messages.dat d/compare.dat");
	shell_end();
}

static void baseline_is_compared(void)
{
	begin("417869f");
	expect(0, "$ORDEAL run 417869f/held.yaml");
	expect(1, "cd 417869f && sed -i 's/\\(\"latency_p50_ns\": \\)[0-9]*/\\11000/' "
		  "held.baseline.json && $ORDEAL run held.yaml");
	shell_end();
}

/* Each scenario meets a correction that Ordeal can undo, so every metric is still compared. */
static void corrected_baselines_are_compared(void)
{
	static const char *const cases[][2] = {{"7c0186e5/baselines/regions", "latency_p50_ns"},
					       {"7c0186e5/baselines/queues", "path_fsyncs"},
					       {"b0888bfd/baselines/regions", "latency_p50_ns"},
					       {"b0888bfd/baselines/heal", "latency_p99_ns"}};

	begin("7c0186e5 b0888bfd");
	expect(0, "cp -R 7c0186e5/baselines c && sed -i 's/clients:/shuffle: false, &/' "
		  "c/regions.yaml && $ORDEAL run c/regions.yaml");
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		expect(0, "cp %s.yaml s.yaml && cp %s.baseline.json s.baseline.json", cases[i][0],
		       cases[i][0]);
		expect(0, "$ORDEAL run s.yaml");
		expect(1,
		       "sed 's/app: kv/&, options: {%s: 2ms}/' s.yaml > slow.yaml && "
		       "cp s.baseline.json slow.baseline.json && $ORDEAL run slow.yaml",
		       strstr(cases[i][0], "queues") ? "tick" : "heartbeat");
		expect(1, "sed -i '/\"%s\"/s/,/e-1,/' s.baseline.json && $ORDEAL run s.yaml",
		       cases[i][1]);
	}
	shell_end();
}

static void only_affected_baselines_are_excused(void)
{
	begin("b0888bfd");
	expect(0, "cp b0888bfd/baselines/* . && $ORDEAL run commits.yaml fsyncs.yaml");
	expect(0, "sed -i '/\"latency_p99_ns\"/s/,/e-1,/' commits.*.json fsyncs.*.json");
	expect(1, "$ORDEAL run commits.yaml");
	expect(1, "$ORDEAL run fsyncs.yaml");
	expect(0, "sed -i '/\"latency_p99_ns\"/s/,/e-1,/' restarts.*.json && $ORDEAL run "
		  "restarts.yaml --json > now.json && grep -q 'not judged' now.json");
	expect(0, "sed -i '/\"path_/s/,/e-1,/' restarts.*.json && $ORDEAL run restarts.yaml");
	expect(1, "sed -i '/\"latency_p50_ns\"/s/,/e-2,/' restarts.*.json && $ORDEAL run "
		  "restarts.yaml");
	expect(0, "sed -i 's/\"version\"/\"release\": \"1.9.0\", &/' *.baseline.json");
	expect(1, "$ORDEAL run heal.yaml");
	expect(2, "sed -i 's/\"1.9.0\"/9/' heal.baseline.json && $ORDEAL run heal.yaml");
	shell_end();
}

/* The corrections of 1.9.0 excuse a baseline only if it lacks that release's key `release`. */
static void baseline_names_its_release(void)
{
	begin("49a3fbaa/baselines");
	expect(0, "cd baselines && $ORDEAL run restarts.yaml");
	expect(1, "cd baselines && sed -i '/\"latency_p99_ns\"/s/,/e-1,/' *.json && "
		  "$ORDEAL run restarts.yaml");
	expect(0, "cd baselines && sed -i 's/\"release\"/\"unknown\"/' *.json && "
		  "$ORDEAL run restarts.yaml");
	shell_end();
}

static void series_keep_their_keys(void)
{
	static const char *const releases[] = {"7c0186e5", "b0888bfd", "49a3fbaa"};

	for (size_t i = 0; i < sizeof(releases) / sizeof(releases[0]); i++) {
		begin(releases[i]);
		expect(0,
		       "mv %s/results/sweep old && $ORDEAL sweep old/scenario.yaml --dir now "
		       "--no-plots --jobs 1",
		       releases[i]);
		expect(0, "for d in old now; do grep -o '[a-z_0-9]*\"\":' $d/sweep.csv | sort -u > "
			  "$d.keys; done && test -s old.keys && ! grep -vxFf now.keys old.keys");
		shell_end();
	}
}

static void database_and_known_file_open(void)
{
	begin("417869f");
	expect(0, "gzip -dc 417869f/fuzz.db.gz > fuzz.db");
	expect(1, "$ORDEAL merge fuzz.db");
	expect(0, "$ORDEAL merge fuzz.db --known 417869f/known.txt");
	expect(0, "sed '/^expect/,/violation/d' 417869f/finding.yaml > bug.yaml");
	expect(1, "$ORDEAL fuzz bug.yaml --runs 8 " BRIEFLY);
	expect(0, "$ORDEAL fuzz bug.yaml --runs 8 --jobs 1 --known 417869f/known.txt");
	shell_end();
}

/* Without gnuplot on PATH, a report writes only the data of its plots. */
static void check_stored_data(void)
{
	expect(0, "cd $R/results && PATH= $ORDEAL report . --html ../index.html && "
		  "ls small/tail.dat small/seed-1/leaders.dat finding/seed-*/messages.dat "
		  "sweep/latency_p50-vs-sync.dat");
	expect(0, "cp -R " SAMPLES "/08a0b99/results first && "
		  "PATH= $ORDEAL report first/small $R/results/small --compare --out d && "
		  "ls d/compare.dat");
	expect(0, "$ORDEAL run $R/held.yaml");
	expect(1, "cd $R && sed -i 's/\\(\"latency_p50_ns\": \\)[0-9]*/\\11000/' "
		  "held.baseline.json && $ORDEAL run held.yaml");
}

static void stored_data_opens(void)
{
	for_numbered_releases(check_stored_data);
}

static void check_trace(void)
{
	expect(0, "$ORDEAL report $R/results/finding/seed-* --viewer");
	expect(0, "grep -q RequestVote $R/results/finding/seed-*/run.html");
}

static void traces_open(void)
{
	REQUIRE("viewer");
	for_numbered_releases(check_trace);
}

static void check_databases(void)
{
	expect(0, "gzip -d $R/fuzz.db.gz && gzip -dc $R/sweep.db.gz > sweep.db");
	expect(1, "$ORDEAL merge $R/fuzz.db");
	expect(0, "$ORDEAL merge $R/fuzz.db --known $R/known.txt");
	expect(0, "PATH= $ORDEAL merge sweep.db --dir sweep");
	expect(0, "cmp sweep/sweep.csv $R/results/sweep/sweep.csv && "
		  "ls sweep/latency_p50-vs-sync.dat");
}

static void databases_open(void)
{
	for_numbered_releases(check_databases);
}

static void wide_references_keep_their_points(void)
{
	begin("7c0186e5");
	expect(0, "cd 7c0186e5/wide && PATH= $ORDEAL report . && cat inferred.dat declared.dat | "
		  "sed -n '/^# reference-/,/^NaN/p' | grep '^[0-9]' | diff points.txt -");
	shell_end();
}

/* The series is long enough to have parts. The plots are rendered from the database, and then from
 * its sweep.csv. */
static void subsets_keep_their_values(void)
{
	static const char *const commands[] = {"merge sweep.db --dir now", "report now"};

	begin("b0888bfd");
	expect(0, "gzip -dc b0888bfd/subsets/sweep.db.gz > sweep.db");
	for (size_t i = 0; i < sizeof(commands) / sizeof(commands[0]); i++) {
		expect(0, "PATH= $ORDEAL %s", commands[i]);
		expect(0, "diff b0888bfd/subsets/periods.runs.csv now && "
			  "diff b0888bfd/subsets/tails.runs.csv now");
		expect(0, "grep -q '^# part-01' now/paths.dat && rm now/*.dat now/*.runs.csv");
	}
	shell_end();
}

/* The search was interrupted, so its database also has candidates for further examples. */
static void examples_of_a_finding_open(void)
{
	begin("b0888bfd");
	expect(0, "gzip -dc b0888bfd/examples.db.gz > examples.db");
	expect(1, "$ORDEAL merge examples.db --json > now.json");
	check_json("b0888bfd", "examples.json", "now.json");
	shell_end();
}

/* Gives the finding of now.db the budget of the finding in outage.db that repeats an outage. */
static void import_budget(void)
{
	char path[LINE_SIZE];
	sqlite3 *database = NULL;
	char *statements = sqlite3_mprintf(
		"ATTACH '%q/outage.db' AS old; DELETE FROM main.budgets;"
		"INSERT INTO main.budgets (id, work_left, tried_runs, same_outage)"
		" SELECT (SELECT id FROM main.findings), work_left, tried_runs, same_outage"
		" FROM old.budgets WHERE same_outage != ''",
		getenv("T"));

	snprintf(path, sizeof(path), "%s/now.db", getenv("T"));
	EQUAL(sqlite3_open(path, &database), SQLITE_OK);
	EQUAL(sqlite3_exec(database, statements, NULL, NULL, NULL), SQLITE_OK);
	sqlite3_close(database);
	sqlite3_free(statements);
}

/* Only --resume reads the table `budgets`, and only in a database of the same build. */
static void budgets_open(void)
{
	static const char fuzz[] =
		"PATH= $ORDEAL fuzz --protocol raft --bug raft.ignores-log --runs 6 " BRIEFLY
		" --db now.db %s";

	begin("49a3fbaa/outage.*");
	expect(1, "gzip -d outage.db.gz && $ORDEAL merge outage.db --json > now.json");
	check_json(".", "outage.json", "now.json");
	CONTAINS(shell_text("now.json"), "server/liveness/no-response-when-settled");
	CONTAINS(shell_text("now.json"), "server/usefulness/never-succeeds/write");
	expect(1, fuzz, "");
	import_budget();
	expect(1, fuzz, "--resume");
	CONTAINS(shell_out(), "[server/liveness/no-response-when-settled]");
	shell_end();
}

/* Each path below the folder `old` must also exist below `now`. */
static void check_paths(const char *old, const char *now)
{
	expect(0, "(cd %s && find .) > paths && cd %s && xargs ls -d < \"$T\"/paths", old, now);
}

/* Selects the values of the curves, without the positions of labels. */
#define PLOTTED "awk '/^# [a-z0-9-]*$/ { on = /(line|points|bounds)-/ } on && /^[0-9]/'"

/* The plots are rendered from the database, and then from its sweep.csv. */
static void comparison_opens(void)
{
	static const char *const commands[] = {"merge comparison/sweep.db --dir now", "report now"};

	begin("49a3fbaa/comparison.tar.gz");
	expect(0, "tar -xzf comparison.tar.gz && cat comparison/*.dat | " PLOTTED
		  " > points && test -s points");
	for (size_t i = 0; i < sizeof(commands) / sizeof(commands[0]); i++) {
		expect(0, "rm -f now/*.dat now/*.txt && PATH= $ORDEAL %s", commands[i]);
		expect(0, "cat now/availability.dat now/latency.dat | " PLOTTED " | diff points -");
		CONTAINS(shell_text("now/latency.txt"), "2pc does not replicate");
	}
	expect(0, "cmp comparison/sweep.csv now/sweep.csv");
	expect(0, "PATH= $ORDEAL compare raft 2pc --crash leader --seeds 1..2 --duration 2s "
		  "--rate 20/s --jobs 1 --dir new");
	check_paths("comparison", "new");
	check_columns("comparison/sweep.csv", "new/sweep.csv");
	check_json("comparison", "plots.json", "new/plots.json");
	shell_end();
}

static void bug_report_opens(void)
{
	begin("90c6f51d");
	expect(0, "tar -xzf 90c6f51d/report.tar.gz");
	expect(1, "$ORDEAL check report/history.jsonl");
	expect(1, "$ORDEAL run report/scenario.yaml --no-plots");
	check_paths("report", "out/latest/report");
	check_records("report/history.jsonl", "out/latest/report/history.jsonl");
	expect(1, "$ORDEAL run 90c6f51d/volatile.yaml --no-plots");
	check_json("90c6f51d", "server-verdict.json", "out/latest/verdict.json");
	shell_file("known", "server/linearizability/not-linearizable\n");
	expect(0, "gzip -dc 90c6f51d/server.db.gz > server.db");
	expect(1, "$ORDEAL merge server.db");
	expect(0, "$ORDEAL merge server.db --known known");
	shell_end();
}

static void maelstrom_store_opens(void)
{
	begin("90c6f51d");
	expect(0, "tar -xzf 90c6f51d/store.tar.gz && tar -xzf 90c6f51d/programs.tar.gz");
	expect(0, "$ORDEAL check store/latest && ln -s $(realpath store/latest) old");
	expect(0, "cc programs/ids.c -ljansson -o ids && $ORDEAL maelstrom test -w unique-ids "
		  "--bin ./ids --node-count 2 --time-limit 1 --rate 5 --no-plots -- clock");
	expect(0, "! test store/latest -ef old && test store/latest -ef store/current && "
		  "test store/latest -ef store/unique-ids/latest");
	check_paths("old", "store/latest");
	check_json("old", "verdict.json", "store/latest/verdict.json");
	check_records("old/history.jsonl", "store/latest/history.jsonl");
	/* The keys of results.edn keep their order, and scripts read its last line. */
	expect(0, "grep -o ':[a-z?-]*' old/results.edn > keys");
	expect(1, "grep -o ':[a-z?-]*' store/latest/results.edn | diff keys - | grep '^<'");
	expect(0,
	       "tail -n 1 old/results.edn > last && tail -n 1 store/latest/results.edn | cmp last");
	shell_end();
}

static void check_saved_findings(const char *release, const char *flags)
{
	begin(release);
	expect(0, "tar -xzf %s/found.tar.gz && cp -R found old", release);
	/* The replay renews the results, and needs gnuplot for their diagram. */
	expect(1, "$ORDEAL fuzz --protocol raft --bug raft.ignores-log --runs 6 %s", flags);
	CONTAINS(shell_out(), "still failing");
	check_paths("old", "found");
	expect(0, "for file in old/*.yaml; do cmp $file found/${file#old/} || exit; done");
	shell_end();
}

static void saved_findings_are_replayed(void)
{
	static const char *const earlier[] = {"b0888bfd", "7c0186e5", "737a3950", "72b5c77c"};
	enum { EARLIER = sizeof(earlier) / sizeof(earlier[0]) };

	/* Even a complete minimization, with further examples, must replace no file. */
	check_saved_findings("49a3fbaa", "--jobs 1");
	for (unsigned i = 0; i < by_level(0, EARLIER, EARLIER); i++)
		check_saved_findings(earlier[i], BRIEFLY);
}

/* Release 1.6.0 printed these IDs. */
static void illegal_calls_keep_their_ids(void)
{
	begin("72b5c77c");
	expect(0, "cp 72b5c77c/misuse.* . && cc -shared -fPIC -I72b5c77c -o misuse.so misuse.c");
	expect(0, "PATH= $ORDEAL fuzz misuse.yaml --runs 100 --jobs 1 --allow-unknown "
		  "--known misuse.txt");
	CONTAINS(shell_out(), " 14 known");
	shell_end();
}

static void stall_sites_keep_their_names(void)
{
	begin("737a3950");
	expect(0, "cp 737a3950/site.* . && cc -pthread site.c -o site");
	expect(1, "$ORDEAL run site.yaml --no-plots");
	expect(0, "sed -i s/lock2/lock1/ site.yaml && $ORDEAL run site.yaml");
	shell_end();
}

static void stored_formats_have_versions(void)
{
	static const char *const files[] = {
		"417869f/held.baseline.json", "out/held/seed-1/verdict.json",
		"out/held/seed-1/history.jsonl", "out/held/seed-1/trace.jsonl"};

	begin("417869f");
	expect(0, "$ORDEAL run 417869f/held.yaml --save-baseline");
	expect(0, "$ORDEAL run 417869f/held.yaml --seed 1 --trace");
	for (size_t i = 0; i < sizeof(files) / sizeof(files[0]); i++)
		expect(0, "grep -qE '\"(version|ordeal_history)\": ?[1-9]' %s", files[i]);
	expect(0, "grep -q '^scenario: [1-9]' out/held/seed-1/scenario.yaml");
	expect(0, "$ORDEAL fuzz --protocol single --runs 1 --jobs 1 --db new.db");
	/* SQLite stores PRAGMA user_version in bytes 60 to 63, most significant first. */
	expect(0, "test $(od -An -tu1 -j63 -N1 new.db) -ge 1");
	shell_end();
}

CU_TestInfo compat_tests[] = {
	{"plug-ins compiled for 08a0b99 run", binaries_of_08a0b99},
	{"a premature promise of 08a0b99 is still detected", promises_of_08a0b99},
	{"plug-ins compiled for 417869f run", binaries_of_417869f},
	{"plug-ins written for 08a0b99 compile and run", sources_of_08a0b99},
	{"plug-ins compiled for 08a0b99 work in layered groups", layered_binary_of_08a0b99},
	{"plug-ins compiled for a numbered release run", binaries_of_numbered_releases},
	{"plug-ins compiled with released helper files run", helper_binaries_run},
	{"plug-ins written for released helper files compile and run", helper_sources_run},
	{"installed helper files and SDKs remain", installed_files_remain},
	{"an external node runs with its release's SDK and with the current one",
	 external_nodes_run},
	{"a server's scenario and database of 11997ba5 work", server_of_11997ba5},
	{"the shipped scenarios of each release lint", scenarios_lint},
	{"flags, checker names and bug names remain", flags_and_names_remain},
	{"exit statuses remain", exit_statuses_remain},
	{"JSON keys remain", json_keys_remain},
	{"CSV columns remain", csv_columns_remain},
	{"result folders open", result_folders_open},
	{"a baseline is still compared", baseline_is_compared},
	{"a database and a known file open", database_and_known_file_open},
	{"listed names and scenario keys remain", listed_names_remain},
	{"the JSON keys of findings, traces and baselines remain", further_json_keys_remain},
	{"the JSON keys of exploration remain", exploration_keys_remain},
	{"the CSV columns of numbered releases remain", further_csv_columns_remain},
	{"result folders and baselines of numbered releases open", stored_data_opens},
	{"their traces open in the viewer", traces_open},
	{"their databases and known files open", databases_open},
	{"a server's scenario of 90c6f51d runs", server_of_90c6f51d},
	{"client programs of 90c6f51d run", client_programs_run},
	{"the JSON keys of fuzzing remain", fuzzing_keys_remain},
	{"a server's bug report and database open, and keep their files", bug_report_opens},
	{"a Maelstrom store opens, and a new test adds the same files", maelstrom_store_opens},
	{"a released folder of findings is replayed and kept", saved_findings_are_replayed},
	{"a stall site of 737a3950 names the same place", stall_sites_keep_their_names},
	{"HotStuff compiled for 72b5c77c runs", hotstuff_of_72b5c77c},
	{"the JSON keys of calibration remain", calibration_keys_remain},
	{"illegal calls keep their finding IDs", illegal_calls_keep_their_ids},
	{"Raft compiled for 7c0186e5 runs", raft_of_7c0186e5},
	{"a Python project of 7c0186e5 runs as a library", python_project_runs},
	{"a Java project of 7c0186e5 runs", java_project_runs},
	{"a Go project of 7c0186e5 runs as a library", go_project_runs},
	{"a Rust project of 7c0186e5 runs as a library", rust_project_runs},
	{"wide reference files keep their points", wide_references_keep_their_points},
	{"an asyncio project of b0888bfd runs", asyncio_project_runs},
	{"goroutine and lab projects of b0888bfd run", goroutine_projects_run},
	{"subsets of b0888bfd keep their values", subsets_keep_their_values},
	{"the examples of a finding of b0888bfd open", examples_of_a_finding_open},
	{"baselines are compared despite later corrections", corrected_baselines_are_compared},
	{"only a correction that applies excuses a baseline", only_affected_baselines_are_excused},
	{"the column series keeps its keys", series_keep_their_keys},
	{"the additions to the headers of 49a3fbaa remain", additions_compile},
	{"the commit protocols of 49a3fbaa build on today's helpers", commit_protocols_of_49a3fbaa},
	{"a fixed primary compiled for 49a3fbaa runs", fixed_primary_of_49a3fbaa},
	{"Python projects of 49a3fbaa run", python_projects_of_49a3fbaa},
	{"Go transactions of 49a3fbaa run", go_transactions_run},
	{"Java transactions of 49a3fbaa run", java_transactions_run},
	{"Rust transactions of 49a3fbaa run", rust_transactions_run},
	{"a baseline of 49a3fbaa names its release", baseline_names_its_release},
	{"a database of 49a3fbaa with budgets opens", budgets_open},
	{"a comparison of 49a3fbaa opens, and a new one has its files", comparison_opens},
	{"every stored format has a version", stored_formats_have_versions},
	CU_TEST_INFO_NULL,
};
