/* The files that commands write: full disks, users' files, and the names and locks of databases. */
#include "tests/tests.h"

#include "tests/cli/shell.h"

enum { LINE_SIZE = 1000 };

#define SWEEP "$ORDEAL sweep tiny.yaml --jobs 1 --no-plots --dir sweep --vary disk.sync="
#define FUZZ  "$ORDEAL fuzz tiny.yaml --runs 1 --jobs 1"
#define FIND  "$ORDEAL fuzz $HERE/tests/compat/samples/417869f/finding.yaml --runs 8 --jobs 1"

static void begin(void)
{
	shell_begin();
	shell_file("tiny.yaml", "scenario: 1\nname: tiny\n"
				"cluster: {protocol: raft, nodes: 1, app: kv}\n"
				"workload: {clients: 1, rate: 10/s, arrival: poisson}\n"
				"run: {duration: 1s, seeds: 1}\nplots: [latency]\n");
	EQUAL(shell("$ORDEAL run tiny.yaml --no-plots --out saved"), 0);
}

/* Runs a command that may write files of `blocks` times 512 bytes. Its output has no limit. */
static void check_too_large(unsigned blocks, const char *command)
{
	char line[LINE_SIZE];

	snprintf(line, sizeof(line), "(ulimit -f %u; %s; echo status $?) 2>&1 | tr -s ' \\n' ' '",
		 blocks, command);
	EQUAL(shell(line), 0);
	CONTAINS(shell_out(), "File too large");
	CONTAINS(shell_out(), "status 2 ");
	EQUAL(shell("find * -name '.ordeal-tmp-*' -o -type f -size 0 | grep ."), 1);
}

static void every_command_reports_a_file_size_limit(void)
{
	static const char *const commands[] = {
		"$ORDEAL run tiny.yaml --no-plots",
		"$ORDEAL run tiny.yaml --no-plots --trace",
		"$ORDEAL report saved/latest --plots latency",
		"$ORDEAL check saved/latest/history.jsonl --out checked",
		"$ORDEAL merge whole.db --into merged.db",
		"$ORDEAL merge whole.db --junit junit.xml",
		"$ORDEAL zoo zoo/01-vote-not-persisted --streams 1 --jobs 1 --csv zoo.csv",
		"$ORDEAL init project",
		(SWEEP "1ms,2ms"),
		(FUZZ " --db fuzz.db"),
		FIND,
	};

	begin();
	EQUAL(shell(FUZZ " --db whole.db"), 0);
	for (size_t i = 0; i < sizeof(commands) / sizeof(commands[0]); i++)
		check_too_large(0, commands[i]);
	EQUAL(shell("ls -d project fuzz.db merged.db junit.xml zoo.csv | grep ."), 1);
	check_too_large(4, "$ORDEAL run tiny.yaml --no-plots");
	check_too_large(4, FUZZ " --db fuzz.db");
	check_too_large(4, "$ORDEAL schema > schema.json");
	shell_end();
}

static void lost_results_of_a_finding_are_an_error(void)
{
	begin();
	check_too_large(20, "PATH= " FIND " --findings-exit 0");
	EQUAL(shell("$ORDEAL lint found/*.yaml"), 0);
	shell_end();
}

/* Installs a gnuplot that writes complete images, and then runs `damage`. */
static void install_gnuplot(const char *damage)
{
	char script[LINE_SIZE];

	snprintf(script, sizeof(script),
		 "#!/bin/sh\nprintf '<svg>GNUPLOT</svg>\\n' > latency.svg\n"
		 "printf '\\211PNG IEND\\256B`\\202' > latency.png\n"
		 "printf '%%%%PDF /CreationDate (D:20240229123456Z)\\n%%%%%%%%EOF\\n' > "
		 "latency.pdf\n"
		 "%s\nexit 0\n",
		 damage);
	shell_file("gnuplot", script);
	EQUAL(shell("chmod +x gnuplot"), 0);
}

static void incomplete_images_are_not_kept(void)
{
	static const struct {
		const char *damage, *error;
	} cases[] = {
		{"truncate -s -4 latency.svg", "latency.svg: gnuplot left the image incomplete"},
		{"truncate -s -1 latency.png", "latency.png: gnuplot left the image incomplete"},
		{": > latency.pdf", "latency.pdf: gnuplot left the image incomplete"},
		{"ln -sf /dev/full latency.png", "latency.png: No space left on device"},
		{"ln -sf /dev/full latency.svg; exit 1", "latency.svg: No space left on device"},
	};

	begin();
	install_gnuplot("");
	EQUAL(shell("PATH=$T:$PATH $ORDEAL report saved/latest --plots latency"), 0);
	CONTAINS(shell_text("saved/latest/latency.pdf"), "(D:20000101000000Z)");
	EQUAL(shell("cp -R saved before"), 0);
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		install_gnuplot(cases[i].damage);
		EQUAL(shell("PATH=$T:$PATH $ORDEAL report saved/latest --plots latency"), 2);
		CONTAINS(shell_err(), cases[i].error);
		EQUAL(shell("diff -r before saved"), 0);
		EQUAL(shell("PATH=$T:$PATH $ORDEAL run tiny.yaml"), 2);
		EQUAL(shell("find out -name 'latency.*' -o -name '.ordeal-tmp-*' | grep ."), 1);
	}
	shell_end();
}

static void images_replace_only_plots(void)
{
	REQUIRE("plots");
	begin();
	EQUAL(shell("cd saved/latest && $ORDEAL report . --plots latency && rm latency.gp && "
		    "$ORDEAL report . --plots latency"),
	      0);
	EQUAL(shell("cd saved/latest && rm latency.gp && for kind in pdf png; do "
		    "echo mine > latency.$kind; $ORDEAL report . --plots latency; "
		    "[ $? = 2 ] && grep -x mine latency.$kind && rm latency.$kind || exit 1; done"),
	      0);
	CONTAINS(shell_err(), "it exists and is not a plot");
	shell_end();
}

static void coverage_replaces_only_a_tracefile(void)
{
	begin();
	EQUAL(shell("cp tiny.yaml notes.txt; " FUZZ " --lcov notes.txt"), 2);
	CONTAINS(shell_err(), "it exists and is not an lcov tracefile");
	EQUAL(shell("cmp tiny.yaml notes.txt"), 0);
	shell_end();
}

/* The first sweep is stopped as soon as its database exists, before it commits a run. */
static void a_running_sweep_keeps_its_database(void)
{
	begin();
	EQUAL(shell(SWEEP "1ms,2ms --seeds 1..100000000 & first=$!\n"
			  "until [ -s sweep/sweep.db ] || ! kill -0 $first; do sleep 0.01; done\n"
			  "kill -STOP $first; " SWEEP "1ms,3ms; echo second $?\n"
			  "kill -TERM $first; kill -CONT $first; wait $first"),
	      130);
	CONTAINS(shell_out(), "second 2\n");
	CONTAINS(shell_err(), "sweep/sweep.db is in use by another ordeal command");
	EQUAL(shell("$ORDEAL merge sweep/sweep.db"), 3);
	EQUAL(shell("rm sweep/sweep.db && " SWEEP "1ms,3ms && " SWEEP "1ms,4ms"), 0);
	shell_end();
}

static void database_names_are_file_names(void)
{
	begin();
	EQUAL(shell("for name in :memory: file:q.db 'file:r.db?mode=memory'; do " FUZZ
		    " --db \"$name\" && test -s \"$name\" && " FUZZ " --db \"$name\" --resume && "
		    "$ORDEAL merge \"$name\" --into \"$name-2\" && test -s \"$name-2\" && "
		    "$ORDEAL merge \"$name-2\" | grep ' in 1 run$' || exit 1; done"),
	      0);
	EQUAL(shell("$ORDEAL sweep tiny.yaml --vary disk.sync=1ms,2ms --no-plots --jobs 1 "
		    "--dir file:d && test -s file:d/sweep.db && $ORDEAL merge file:d"),
	      0);
	EQUAL(shell("ls -d q.db r.db d | grep ."), 1);
	shell_end();
}

static void shrink_reports_an_omitted_timeline(void)
{
	shell_begin();
	EQUAL(shell("(ulimit -f 1; $ORDEAL shrink zoo/06-ignores-log --jobs 1) | cat"), 0);
	CONTAINS(shell_out(),
		 "# The timeline is omitted: cannot write a temporary file: File too large\n");
	CONTAINS(shell_out(), "\nscenario: 1\n");
	shell_end();
}

CU_TestInfo output_files_tests[] = {
	{"every command reports a limit on file sizes", every_command_reports_a_file_size_limit},
	{"losing the results of a finding is an error", lost_results_of_a_finding_are_an_error},
	{"an incomplete image is an error and is not kept", incomplete_images_are_not_kept},
	{"a plot's images never replace a user's file", images_replace_only_plots},
	{"--lcov never replaces a user's file", coverage_replaces_only_a_tracefile},
	{"a second sweep cannot delete the database of a running one",
	 a_running_sweep_keeps_its_database},
	{"SQLite's special names are ordinary file names", database_names_are_file_names},
	{"shrink reports an omitted timeline", shrink_reports_an_omitted_timeline},
	CU_TEST_INFO_NULL,
};
