/* `ordeal init --update`, on the frozen projects of earlier releases. */
#include "tests/tests.h"

#include "tests/cli/shell.h"

/* Unpacks the projects into $T, and again into $T/before. */
static void begin_with_released_projects(void)
{
	shell_begin();
	EQUAL(shell("mkdir before && for file in $HERE/tests/compat/samples/*/projects.tar.gz; do "
		    "tar xzf $file && tar xzf $file -C before || exit; done"),
	      0);
}

static void released_projects_get_the_sdk_of_a_new_one(void)
{
	begin_with_released_projects();
	EQUAL(shell("check() { p=$1 && shift && $ORDEAL init new/$p \"$@\" && "
		    "$ORDEAL init $p --update && "
		    "for name in $(ls -A $p); do case $name in "
		    "sdk | blocking | mitlab | ordeal*) diff -r $p/$name new/$p/$name ;; "
		    "*) diff -r $p/$name before/$p/$name ;; esac || exit; done && "
		    "$ORDEAL init $p --update | grep 'up to date' || exit; }; "
		    "for l in go java python rust; do check $l --language $l; done; "
		    "for l in go python; do check $l-blocking --language $l --blocking; done; "
		    "check lab --mit-lab labs"),
	      0);
	EQUAL(shell("ln -s missing raft/ordeal && $ORDEAL init raft --update && "
		    "test raft/ordeal -ef $ORDEAL && diff -r -x ordeal raft before/raft"),
	      0);
	CONTAINS(shell_out(), "has no copy of an SDK");
	shell_end();
}

static void only_a_change_gives_advice(void)
{
	begin_with_released_projects();
	EQUAL(shell("cd python && $ORDEAL init . --update"), 0);
	CONTAINS(shell_out(), "/python.\nFor GitHub Actions, set ORDEAL_VERSION");
	EQUAL(shell("$ORDEAL init python --update | grep ORDEAL_VERSION"), 1);
	shell_end();
}

static void the_upgrade_notes_are_those_of_the_old_sdk(void)
{
	begin_with_released_projects();
	EQUAL(shell("$ORDEAL init python-blocking --update >said && grep '^- .*timeout' said"), 0);
	CONTAINS(shell_text("said"), " 1.8.0");
	EQUAL(shell("test -f \"$(sed -n 's/[^/]*\\(.*\\)#upgrade-notes$/\\1/p' said)\""), 0);
	/* This SDK has no streams. */
	EQUAL(shell("$ORDEAL init python --update >said && ! grep '^- ' said"), 0);
	/* A note is printed only once. */
	EQUAL(shell("echo >>python-blocking/ordeal.py && "
		    "$ORDEAL init python-blocking --update >said && ! grep '^- ' said"),
	      0);
	shell_end();
}

static void edits_and_added_files_are_kept(void)
{
	begin_with_released_projects();
	shell_file("go/sdk/mine.go", "mine");
	EQUAL(shell("mkdir go/blocking && touch go/blocking/node.go && for edit in one two; do "
		    "echo $edit >go/sdk/env.go && $ORDEAL init go --update || exit; done"),
	      0);
	CONTAINS(shell_out(), "sdk/env.go had edits");
	CONTAINS(shell_text("go/sdk-edits-1/sdk/env.go.orig"), "one");
	CONTAINS(shell_text("go/sdk-edits-2/sdk/env.go.orig"), "two");
	EQUAL(shell("ls go/sdk/mine.go go/blocking/node.go && "
		    "cmp go/sdk/env.go $HERE/protocols/external/go/env.go"),
	      0);
	shell_end();
}

/* To the Go SDK, the released files of the Rust SDK are obsolete. */
static void obsolete_files_are_removed(void)
{
	begin_with_released_projects();
	EQUAL(shell("cp -R rust/sdk go && echo edit >go/sdk/Cargo.toml && $ORDEAL init go "
		    "--update"),
	      0);
	EQUAL(shell("find go -name '*.rs*' -o -name Cargo.toml | grep ."), 1);
	CONTAINS(shell_text("go/sdk-edits-1/sdk/Cargo.toml.orig"), "edit");
	shell_end();
}

static void a_failed_update_changes_nothing(void)
{
	begin_with_released_projects();
	EQUAL(shell("echo edit >go/sdk/env.go && rm go/sdk/wire.go && mkdir go/sdk/wire.go && "
		    "cp -R go copy && $ORDEAL init go --update"),
	      2);
	CONTAINS(shell_err(), "sdk/wire.go");
	EQUAL(shell("trap '' XFSZ && ulimit -f 8 && $ORDEAL init python --update"), 2);
	EQUAL(shell("mkdir linked && ln -s ../java/sdk linked && $ORDEAL init linked --update"), 2);
	CONTAINS(shell_err(), "is not a copy");
	EQUAL(shell("$ORDEAL init java --update --language go"), 2);
	EQUAL(shell("$ORDEAL init missing --update"), 2);
	EQUAL(shell("diff -r go copy && diff -r python before/python && diff -r java before/java"),
	      0);
	shell_end();
}

CU_TestInfo init_update_tests[] = {
	{"released projects get the SDK of a new one", released_projects_get_the_sdk_of_a_new_one},
	{"only a change gives advice", only_a_change_gives_advice},
	{"the upgrade notes are those of the old SDK", the_upgrade_notes_are_those_of_the_old_sdk},
	{"edits and added files are kept", edits_and_added_files_are_kept},
	{"obsolete files are removed", obsolete_files_are_removed},
	{"a failed update changes nothing", a_failed_update_changes_nothing},
	CU_TEST_INFO_NULL,
};
