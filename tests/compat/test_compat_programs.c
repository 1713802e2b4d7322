/* Programs that follow the manual of 1.10.0 keep working after recompiling. See README.md. */
#include "sim/base/version.h"
#include "tests/cli/shell.h"
#include "tests/compat/frozen.h"
#include "tests/tests.h"

#define RELEASED SAMPLES "/" LATEST

/* ---- Names ----------------------------------------------------------------------------------- */

static void the_plugin_api_remains(void)
{
	frozen_begin("");
	/* The changelog has the upgrade step for `plain_options` and its macro. */
	expect_exit(0, "grep -v 'protocol, plain_options' " RELEASED
		       "/interface.c | cc -I$HERE -DCOMMIT_PLAIN_OPTIONS -fsyntax-only -Wall "
		       "-Wextra -Werror -x c -");
	shell_end();
}

static void installed_files_remain(void)
{
	frozen_begin("");
	expect_exit(0, "cd $HERE/ && VERSION=0 sim/packaging/install.sh install $T /usr $ORDEAL");
	expect_exit(0, "cd usr/share/ordeal && xargs ls < " RELEASED "/installed.txt");
	shell_end();
}

static void flags_remain(void)
{
	frozen_begin(LATEST "/flags.txt");
	expect_exit(0,
		    "for command in $(cut -d' ' -f1 flags.txt | uniq); do $ORDEAL help $command | "
		    "grep -oE -- '--[a-z0-9-]+' | sed \"s/^/$command /\"; done > flags");
	expect_exit(1, "grep -vxFf flags flags.txt");
	shell_end();
}

static void listed_names_remain(void)
{
	frozen_begin("");
	expect_exit(0, "for kind in $(cut -d' ' -f1 " RELEASED "/lists.txt | sort -u); do "
		       "$ORDEAL list $kind --markdown | "
		       "sed -nE 's/^[|] `([^`]+)` .*/'$kind' \\1/p'; done > lists");
	/* The list has one name for each obligation, but run.waive accepts the former one too. */
	expect_exit(0, "grep ^obligations " RELEASED "/lists.txt | tee -a lists | cut -d' ' -f2 | "
		       "paste -sd, | xargs -I @ $ORDEAL show raft --set 'run.waive=[@]'");
	expect_exit(1, "grep -vxFf lists " RELEASED "/lists.txt");
	expect_exit(
		0,
		"$ORDEAL list keys --markdown | tr -d '`' | "
		"awk '/^### / { section = substr($0, 5) } /^[|] / { print section, $2 }' > keys");
	/* The changelog names these keys, and stored scenarios lose them on loading. */
	expect_exit(
		0, "printf '%%s\\n' 'regression release' 'server.client for program port' >> keys");
	expect_exit(1, "grep -vxFf keys " RELEASED "/keys.txt");
	shell_end();
}

static void exit_statuses_remain(void)
{
	frozen_begin(LATEST "/finding.yaml");
	expect_exit(0, "$ORDEAL run small.yaml");
	expect_exit(1, "sed '/^expect/,/violation/d' finding.yaml > bug.yaml && "
		       "$ORDEAL run bug.yaml");
	expect_exit(2, "$ORDEAL run missing.yaml");
	expect_exit(2, "$ORDEAL run small.yaml --no-such-flag");
	shell_end();
}

/* ---- Compiled plug-ins ----------------------------------------------------------------------- */

/* Compiles other.so with today's header after an edit by sed. */
static void check_other_header(const char *edit)
{
	static const char *const uses[] = {"--plugin ./other.so",
					   "--set cluster.protocol=./other.so", "--base ./other.so",
					   "--set base=./other.so"};

	expect_exit(0,
		    "mkdir -p sim && sed '%s' $HERE/sim/ordeal.h > sim/ordeal.h && "
		    "cc -I. -shared -fPIC -o other.so protocol.c",
		    edit);
	for (size_t i = 0; i < sizeof(uses) / sizeof(uses[0]); i++) {
		expect_exit(2, "$ORDEAL run scenario.yaml --no-plots %s", uses[i]);
		CONTAINS(shell_err(), "other.so");
		CONTAINS(shell_err(), "Recompile");
		CONTAINS(shell_err(), ORDEAL_RELEASE);
	}
}

static void plugins_for_another_header_are_refused(void)
{
	frozen_begin("");
	expect_exit(0, "tar -xzf " RELEASED "/projects.tar.gz --strip-components 1 c && "
		       "cc -I$HERE -shared -fPIC -o protocol.so protocol.c");
	check_other_header("s/^#define ORDEAL_VERSION .*/& + 1/");
	check_other_header("/^struct protocol {/,/^};/s/^};/uint64_t added; &/");
	shell_end();
}

/* ---- Projects -------------------------------------------------------------------------------- */

/* This uses Debian's Python and Rust, compiles the Python SDK once, and downloads nothing. */
#define MAKE_TEST                                                                                  \
	"CC=$(command -v cc) "                                                                     \
	"PATH=/usr/bin:$PATH PYTHONDONTWRITEBYTECODE= MAKEFLAGS= GOPROXY=off CARGO_HOME=$T/cargo " \
	"make -s -C %s test"

/* The project first runs with its own copy of the SDK, and then with today's. A project without an
 * SDK must stay as it is, so it runs only once. */
static void check_project(const char *name)
{
	frozen_begin("");
	expect_exit(0,
		    "tar -xzf " RELEASED
		    "/projects.tar.gz && cp -R %s before && ln -s $ORDEAL %s/ordeal",
		    name, name);
	expect_exit(0, "cp -R before updated && $ORDEAL init updated --update");
	const bool has_sdk = shell("diff -r before updated") != 0;

	expect_exit(0, MAKE_TEST, name);
	/* Ordeal warns of this fallback if an SDK's library is unusable. */
	CU_ASSERT_PTR_NULL(strstr(shell_err(), "pipes"));
	if (has_sdk) {
		expect_exit(0, "$ORDEAL init %s --update && ! ls -d %s/sdk-edits-*", name, name);
		expect_exit(0, MAKE_TEST, name);
		CU_ASSERT_PTR_NULL(strstr(shell_err(), "pipes"));
	}
	shell_end();
}

static void c_project_passes(void)
{
	check_project("c");
}

static void c_raft_project_passes(void)
{
	check_project("c-raft");
}

static void python_project_passes(void)
{
	REQUIRE("libpython");
	check_project("python");
}

static void python_twopc_project_passes(void)
{
	REQUIRE("libpython");
	check_project("python-twopc");
}

static void python_blocking_project_passes(void)
{
	REQUIRE("libpython");
	check_project("python-blocking");
}

static void server_project_passes(void)
{
	check_project("server");
}

static void go_project_passes(void)
{
	REQUIRE("go");
	check_project("go");
}

static void go_blocking_project_passes(void)
{
	REQUIRE("go");
	check_project("go-blocking");
}

static void lab_project_passes(void)
{
	REQUIRE("go");
	check_project("lab");
}

static void java_project_passes(void)
{
	REQUIRE("java");
	check_project("java");
}

static void rust_project_passes(void)
{
	REQUIRE("lint");
	check_project("rust");
}

CU_TestInfo compat_programs_tests[] = {
	{"the names of the plug-in API remain", the_plugin_api_remains},
	{"installed helper files and SDKs remain", installed_files_remain},
	{"flags remain", flags_remain},
	{"listed names and scenario keys remain", listed_names_remain},
	{"exit statuses remain", exit_statuses_remain},
	{"a plug-in for another header is refused", plugins_for_another_header_are_refused},
	{"the project c passes", c_project_passes},
	{"the project c-raft passes", c_raft_project_passes},
	{"the project python passes", python_project_passes},
	{"the project python-twopc passes", python_twopc_project_passes},
	{"the project python-blocking passes", python_blocking_project_passes},
	{"the project server passes", server_project_passes},
	{"the project go passes", go_project_passes},
	{"the project go-blocking passes", go_blocking_project_passes},
	{"the project lab passes", lab_project_passes},
	{"the project java passes", java_project_passes},
	{"the project rust passes", rust_project_passes},
	CU_TEST_INFO_NULL,
};
