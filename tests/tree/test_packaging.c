/* The scripts behind make install, make deps and the last line of make test. */
#include "tests/tests.h"

#include "tests/cli/shell.h"

#define IN_TREE(script) "cd $HERE/ && VERSION=1.2.3 sim/packaging/" script " "

static void installed_tree_works(void)
{
	shell_begin();
	EQUAL(shell(IN_TREE("install.sh") "install '' \"$T/a prefix\" $ORDEAL"), 0);
	EQUAL(shell("'a prefix/bin/ordeal' run raft/calm --seed 1 --no-plots"), 0);
	EQUAL(shell("'a prefix/bin/ordeal' --data-dir"), 0);
	CONTAINS(shell_out(), "/a prefix/share/ordeal\n");
	CONTAINS(shell_text("a prefix/share/ordeal/protocols/servers/raftkv/main.go"), "raft");
	shell_file("mine.c", "#include <ordeal.h>\n#include \"sim/ordeal.h\"\n"
			     "#include \"protocols/common/sessions.h\"\n");
	EQUAL(shell("export PKG_CONFIG_PATH=\"$T/a prefix/lib/pkgconfig\" && "
		    "pkg-config --modversion ordeal && "
		    "eval cc -fsyntax-only \"$(pkg-config --cflags ordeal)\" mine.c"),
	      0);
	CONTAINS(shell_out(), "1.2.3\n");
	CONTAINS(shell_text("a prefix/share/man/man1/ordeal.1"), ".TH ");
	CONTAINS(shell_text("a prefix/share/bash-completion/completions/ordeal"), "complete ");
	shell_end();
}

static void declare_h_is_installed_and_optional(void)
{
	shell_begin();
	EQUAL(shell(IN_TREE("install.sh") "install '' $T/prefix $ORDEAL"), 0);
	shell_file("uses.c", "#include \"protocols/common/declare.h\"\n"
			     "struct mine { struct { int64_t last; } log; int64_t batch; };\n"
			     "SEE_AS(last, struct mine, log.last)\n"
			     "const struct inspector inspectors[] = {{\"last\", see_last, NULL}};\n"
			     "const struct option options[] = {\n"
			     "{OPTION(struct mine, batch, OPT_COUNT, \"8\"), .max = 64}};\n");
	/* A plug-in that includes every other header may use the names of declare.h itself. */
	shell_file("own.c", "#define OPTION(member) #member\n#define SEE_AS 1\n"
			    "const char *const see_last_index = OPTION(batch);\n");
	EQUAL(shell("export PKG_CONFIG_PATH=$T/prefix/lib/pkgconfig && "
		    "cc=\"cc -fsyntax-only -Wall -Wextra -Werror $(pkg-config --cflags ordeal)\" "
		    "&& "
		    "$cc uses.c && for header in prefix/share/ordeal/protocols/common/*.h; do "
		    "[ ${header##*/} = declare.h ] || $cc -include $header own.c || exit 1; done"),
	      0);
	shell_end();
}

static void uninstall_keeps_other_files(void)
{
	shell_begin();
	EQUAL(shell(IN_TREE("install.sh") "install $T/stage /opt $ORDEAL"), 0);
	CONTAINS(shell_text("stage/opt/lib/pkgconfig/ordeal.pc"), "prefix=/opt\n");
	shell_file("stage/opt/share/ordeal/scenarios/mine.yaml", "");
	EQUAL(shell(IN_TREE("install.sh") "uninstall $T/stage /opt"), 0);
	EQUAL(shell("find stage ! -type d"), 0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "stage/opt/share/ordeal/scenarios/mine.yaml\n");
	shell_end();
}

static void missing_dependencies_are_listed(void)
{
	shell_begin();
	EQUAL(shell(IN_TREE("dependencies.sh") "check build"), 0);
	EQUAL(shell("export CC=absent-cc PKG_CONFIG=false; " IN_TREE(
		      "dependencies.sh") "check build"),
	      1);
	CONTAINS(shell_err(), "absent-cc");
	CONTAINS(shell_err(), "libyaml-dev");
	EQUAL(shell("export CC=absent-clang; " IN_TREE("dependencies.sh") "probe compiler"), 1);
	CU_ASSERT_STRING_EQUAL(shell_out(), "clang-22\n");
	EQUAL(shell(IN_TREE("lto.sh") "false"), 0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "");
	shell_end();
}

static void the_build_does_not_need_libdw(void)
{
	shell_begin();
	EQUAL(shell("${CC:-cc} -std=c23 -D_GNU_SOURCE -I\"$HERE\" -c \"$HERE/sim/code/lines.c\" && "
		    "! nm -u lines.o | grep dwarf"),
	      0);
	shell_end();
}

/* The time limit, not the number of runs, must end the fuzzing of a slow node. */
static void the_workflow_fits_its_time_limit(void)
{
	shell_begin();
	EQUAL(shell("for kind in language=c language=go language=python language=rust "
		    "language=java server; do "
		    "rm -rf p; $ORDEAL init p --$kind || exit; "
		    "workflow=p/.github/workflows/ci.yml; "
		    "limit=$(sed -n 's/.*timeout-minutes: //p' $workflow); "
		    "export FUZZ_TIME=$(grep FUZZ_TIME: $workflow | cut -d \\' -f 4); "
		    "minutes=$(MAKEFLAGS= make -n -C p fuzz | "
		    "sed -n 's/.*--for \\([0-9]*\\)m .*/\\1/p'); "
		    "test $((2 * ${minutes:?})) -le $limit || exit; done"),
	      0);
	shell_end();
}

/* A small program with symbols takes the place of the executable. */
#define BUILD_PACKAGE "export DPKG_DEB_COMPRESSOR_TYPE=none; " IN_TREE("deb.sh") "$T/program $T"

static void the_package_follows_debian_policy(void)
{
	REQUIRE("deb viewer");
	shell_begin();
	EQUAL(shell("echo 'int main(void) { return 0; }' | cc -g -x c - -o program"), 0);
	EQUAL(shell("export DEBFULLNAME= DEBEMAIL='A B <a@example.org>'; " BUILD_PACKAGE), 0);
	EQUAL(shell("dpkg-deb -f *.deb Maintainer && dpkg-deb -x *.deb x && "
		    "gzip -dc x/usr/share/doc/ordeal/changelog.gz | dpkg-parsechangelog -l -"),
	      0);
	CONTAINS(shell_out(), "A B <a@example.org>\nSource: ordeal\nVersion: 1.2.3\n");
	CONTAINS(shell_out(), "\nMaintainer: A B <a@example.org>\n");
	EQUAL(shell("nm x/usr/bin/ordeal | grep main"), 1);
	CONTAINS(shell_text("x/usr/share/doc/ordeal/copyright"), "MIT License");
	CONTAINS(shell_text("x/usr/share/doc/ordeal/copyright"), "Yann Collet");
	CONTAINS(shell_text("x/usr/share/doc/ordeal/copyright"), "Mike Bostock");
	shell_end();
}

static void failures_are_counted(void)
{
	shell_begin();
	EQUAL(shell("$HERE/tests/summary.sh . 0"), 1);
	EQUAL(shell("$HERE/tests/step.sh ./good echo '  tests  7  7  7  0  0'"), 0);
	EQUAL(shell("$HERE/tests/step.sh ./plain true && $HERE/tests/summary.sh . 0"), 0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "8 passed, 0 failed, 0 skipped\n");
	EQUAL(shell("$HERE/tests/summary.sh . 2"), 1);
	CU_ASSERT_STRING_EQUAL(shell_out(), "8 passed, 1 failed, 0 skipped\n");
	EQUAL(shell("$HERE/tests/step.sh ./bad sh -c 'echo tests 5 5 3 2 0; exit 1'"), 1);
	EQUAL(shell("$HERE/tests/step.sh ./crash sh -c 'kill -KILL $$'"), 137);
	EQUAL(shell("$HERE/tests/summary.sh . 2"), 1);
	CU_ASSERT_STRING_EQUAL(shell_out(), "11 passed, 3 failed, 0 skipped\n");
	shell_end();
}

static void skips_are_named_and_counted(void)
{
	shell_begin();
	shell_file("suite.sh", "echo 'SKIPPED: needs c'; echo tests 7 7 7 0 0\n");
	EQUAL(shell("$HERE/tests/step.sh ./suite sh suite.sh"), 0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "SKIPPED: needs c\n");
	EQUAL(shell("D3=nowhere $HERE/tests/step.sh --require viewer ./steps/page.txt false"), 0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "SKIPPED: needs node-d3-scale, node-d3-zoom\n");
	EQUAL(shell("$HERE/tests/step.sh --require build ./met touch ran && test -e ran"), 0);
	EQUAL(shell("$HERE/tests/summary.sh . 0"), 0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "skipped 1: needs c\nskipped 1: needs node-d3-scale, "
					    "node-d3-zoom\n7 passed, 0 failed, 2 skipped\n");
	EQUAL(shell("grep -c '^[0-9]*[.][0-9] [.]/' times.txt"), 0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "3\n");
	EQUAL(shell("$HERE/tests/summary.sh --no-skips . 0"), 1);
	CONTAINS(shell_out(), "\n7 passed, 2 failed, 0 skipped\n");
	EQUAL(shell("$HERE/tests/step.sh --require misspelled ./typo true"), 2);
	CONTAINS(shell_out(), "unknown group misspelled");
	shell_end();
}

static void a_probe_compares_library_versions(void)
{
	shell_begin();
	shell_file("raft.pc", "Name: raft\nDescription: raft\nVersion: 0.22.1\n");
	EQUAL(shell("export PKG_CONFIG_PATH=$T; " IN_TREE("dependencies.sh") "probe libraft"), 1);
	CONTAINS(shell_out(), "libraft-dev 0.15\n");
	shell_file("raft.pc", "Name: raft\nDescription: raft\nVersion: 0.15.0\n");
	shell("export PKG_CONFIG_PATH=$T; " IN_TREE("dependencies.sh") "probe libraft");
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "libraft-dev"));
	shell_end();
}

/* Follows the names in the recipe, without building the image. */
static void the_container_recipe_matches_the_tree(void)
{
	shell_begin();
	shell_file("check",
		   "file=$(sed -n 's/^docker build .*-f \\([^ ]*\\) [.]$/\\1/p' "
		   "sim/docs/reference/containers.md)\n"
		   "ls \"$file\" $(awk '$1 == \"COPY\" && $2 !~ /^--/ { print $2 }' \"$file\")\n"
		   "value() { sed -n \"s/.*\\\"$1\\\": \\\"\\([^\\\"]*\\).*/\\1/p\" "
		   ".devcontainer/*.json; }\n"
		   "test \".devcontainer/$(value dockerfile)\" -ef \"$file\"\n"
		   "test \".devcontainer/$(value context)\" -ef .\n"
		   "grep \"^$(sed -n 's/^RUN make .* \\([a-z]*\\) DESTDIR=.*/\\1/p' \"$file\"):\" "
		   "Makefile\n"
		   "grep -x build .dockerignore\n"
		   "groups=$(sed -n 's/.*dependencies.sh install\\([^$]*\\).*/\\1/p' \"$file\")\n"
		   "sim/packaging/dependencies.sh probe $groups || test $? = 1\n"
		   "needed=$(sed -n '/^deps:/ { n; s/.* install //p; }' Makefile)\n"
		   "for group in ${needed:?}; do echo \"$groups\" | grep -w $group; done\n"
		   "for name in $(sed -n 's/^ARG \\([A-Z_]*\\).*/\\1/p' \"$file\"); do\n"
		   "  grep \"^| .$name. |\" sim/docs/reference/containers.md\n"
		   "done\n");
	EQUAL(shell("cd $HERE/ && sh -e $T/check"), 0);
	shell_end();
}

CU_TestInfo packaging_tests[] = {
	{"an installed tree runs scenarios and compiles plug-ins", installed_tree_works},
	{"declare.h is installed and optional", declare_h_is_installed_and_optional},
	{"uninstall removes only the installed files", uninstall_keeps_other_files},
	{"missing dependencies are listed", missing_dependencies_are_listed},
	{"the build does not need libdw", the_build_does_not_need_libdw},
	{"the workflow of ordeal init fits its time limit", the_workflow_fits_its_time_limit},
	{"the Debian package has a maintainer, a changelog and all notices, and is stripped",
	 the_package_follows_debian_policy},
	{"the summary counts failed tests, crashes and build errors", failures_are_counted},
	{"skipped tests are named and counted, and can be failures", skips_are_named_and_counted},
	{"a probe compares library versions", a_probe_compares_library_versions},
	{"the container recipe matches the tree", the_container_recipe_matches_the_tree},
	CU_TEST_INFO_NULL,
};
