/* `ordeal init --update`, on the frozen projects of 1.10.0 and on new ones. */
#include "tests/tests.h"

#include "sim/base/text_buffer.h"
#include "sim/cli/project/sdk_checksums.h"
#include "tests/cli/shell.h"

#define PROJECTS "$HERE/tests/compat/samples/022f676d/projects.tar.gz"
#define GO_LIST  "go/" SDK_CHECKSUMS_FILE
#define OLD_TEXT "package ordeal\n// Another release wrote this.\n"

/* Unpacks the projects into $T, and again into $T/before. */
static void begin_with_released_projects(void)
{
	shell_begin();
	EQUAL(shell("mkdir before && tar xzf " PROJECTS " && tar xzf " PROJECTS " -C before"), 0);
}

/* Writes an intact list for the project `go`, in which each of `paths` has OLD_TEXT. */
static void write_list(const char *const *paths)
{
	struct text list = {0};

	for (; *paths; paths++)
		sdk_checksums_add(&list, *paths, OLD_TEXT, strlen(OLD_TEXT));
	sdk_checksums_finish(&list);
	shell_file(GO_LIST, list.bytes);
	free(list.bytes);
}

/* Creates the project `go` as another release could have: env.go differs, and gone.go is obsolete.
 * The project `new` is today's. */
static void begin_with_another_sdk(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL init go --language go && cp -R go new"), 0);
	shell_file("go/sdk/env.go", OLD_TEXT);
	shell_file("go/sdk/gone.go", OLD_TEXT);
	write_list((const char *[]){"sdk/env.go", "sdk/gone.go", NULL});
}

/* Any folder of saved edits would be a difference. */
static void released_projects_get_the_sdk_of_a_new_one(void)
{
	begin_with_released_projects();
	EQUAL(shell("check() { p=$1 && shift && $ORDEAL init new/$p \"$@\" && "
		    "$ORDEAL init new/$p --update | grep 'up to date' && "
		    "$ORDEAL init $p --update && "
		    "for name in $(ls -A $p) " SDK_CHECKSUMS_FILE "; do case $name in "
		    "sdk* | blocking | mitlab | ordeal*) diff -r $p/$name new/$p/$name ;; "
		    "*) diff -r $p/$name before/$p/$name ;; esac || exit; done && "
		    "$ORDEAL init $p --update | grep 'up to date' || exit; }; "
		    "for l in go java python rust; do check $l --language $l; done; "
		    "for l in go python; do check $l-blocking --language $l --blocking; done; "
		    "check python-twopc --from 2pc --language python; check lab --mit-lab labs"),
	      0);
	EQUAL(shell("ln -s missing c-raft/ordeal && $ORDEAL init c-raft --update && "
		    "test c-raft/ordeal -ef $ORDEAL && diff -r -x ordeal c-raft before/c-raft"),
	      0);
	CONTAINS(shell_out(), "has no copy of an SDK");
	CONTAINS(shell_out(), "ORDEAL_VERSION");
	shell_end();
}

/* The fixed list also matters for the files that are still the same today. */
static void the_fixed_list_has_every_released_file(void)
{
	begin_with_released_projects();
	EQUAL(shell("cd before && find */sdk */blocking */mitlab */ordeal* -type f | "
		    "while read -r file; do printf '%s %s\\n' ${file#*/} "
		    "$(gzip -1 <$file | tail -c 8 | od -An -tx4 -N4); done | LC_ALL=C sort -u "
		    ">../rows"),
	      0);
	EQUAL(shell("sed 1d $HERE/sim/cli/template/sdk-checksums-1.10.0.txt | diff rows -"), 0);
	shell_end();
}

static void only_a_change_gives_advice(void)
{
	begin_with_released_projects();
	EQUAL(shell("cd go && $ORDEAL init . --update"), 0);
	CONTAINS(shell_out(), "ORDEAL_VERSION");
	CONTAINS(shell_out(), "/sim/docs/changelog.md");
	EQUAL(shell("$ORDEAL init go --update | grep ORDEAL_VERSION"), 1);
	shell_end();
}

static void edits_and_added_files_are_kept(void)
{
	begin_with_released_projects();
	shell_file("go/sdk/mine.go", "mine");
	EQUAL(shell("mkdir go/blocking && touch go/blocking/node.go && for edit in one two; do "
		    "echo $edit >go/sdk/env.go && $ORDEAL init go --update || exit; done"),
	      0);
	CONTAINS(shell_out(), "sdk-edits-2/sdk/env.go.orig");
	CONTAINS(shell_text("go/sdk-edits-1/sdk/env.go.orig"), "one");
	CONTAINS(shell_text("go/sdk-edits-2/sdk/env.go.orig"), "two");
	EQUAL(shell("ls go/sdk/mine.go go/blocking/node.go && "
		    "cmp go/sdk/env.go $HERE/protocols/external/go/env.go"),
	      0);
	shell_end();
}

static void listed_files_are_replaced_or_removed(void)
{
	begin_with_another_sdk();
	EQUAL(shell("cp -R go crlf && sed -i 's/$/\\r/' crlf/sdk/* crlf/" SDK_CHECKSUMS_FILE), 0);
	EQUAL(shell("cp -R go edited && echo edit >>edited/sdk/gone.go"), 0);
	EQUAL(shell("for p in go crlf edited; do $ORDEAL init $p --update || exit; done"), 0);
	EQUAL(shell("diff -r new go && diff -r -x 'sdk-edits-*' new crlf"), 0);
	EQUAL(shell("find crlf -name env.go.orig -o -name gone.go.orig -o -name '*.txt.orig' | "
		    "grep ."),
	      1);
	EQUAL(shell("diff -r -x sdk-edits-1 new edited"), 0);
	CONTAINS(shell_text("edited/sdk-edits-1/sdk/gone.go.orig"), "edit");
	shell_end();
}

static void a_damaged_list_is_saved_and_not_trusted(void)
{
	static const char *const damages[] = {
		"truncate -s 0", "truncate -s -5",          "truncate -s +9",
		"sed -i 2d",     "sed -i '$a sdk/mine.go'", "sed -i '1i <<<<<<< HEAD'",
	};

	begin_with_another_sdk();
	for (size_t i = 0; i < sizeof(damages) / sizeof(damages[0]); i++) {
		EQUAL(shell_taking(
			      text_printf("rm -rf p && cp -R go p && cd p && %s " SDK_CHECKSUMS_FILE
					  " && cp " SDK_CHECKSUMS_FILE " ../damaged && "
					  "$ORDEAL init . --update",
					  damages[i])),
		      0);
		EQUAL(shell("cmp damaged p/sdk-edits-1/" SDK_CHECKSUMS_FILE ".orig && "
			    "cmp go/sdk/env.go p/sdk-edits-1/sdk/env.go.orig && "
			    "rm -r p/sdk/gone.go p/sdk-edits-1 && diff -r new p"),
		      0);
	}
	shell_end();
}

static void a_list_cannot_remove_other_files(void)
{
	begin_with_another_sdk();
	char *absolute = text_printf("%s/outside", getenv("T"));

	shell_file("outside", OLD_TEXT);
	EQUAL(shell("mkdir go/src go/sdk/folder && ln -s ../.. go/sdk/link && "
		    "cp outside go/node.go && cp outside go/src/mine.go"),
	      0);
	write_list((const char *[]){"sdk/env.go", "node.go", "src/mine.go", "../outside", absolute,
				    "sdk/../node.go", "sdk/./env.go", "sdk/link/outside",
				    "sdk/link", "sdk/folder", "sdk", "sdk/", "sdk/missing", NULL});
	EQUAL(shell("$ORDEAL init go --update"), 0);
	EQUAL(shell("cmp outside go/node.go && cmp outside go/src/mine.go && "
		    "rm -d go/sdk/link go/sdk/folder go/sdk/gone.go && diff -r go/sdk new/sdk"),
	      0);
	free(absolute);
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
	EQUAL(shell("mkdir python/" SDK_CHECKSUMS_FILE " && $ORDEAL init python --update"), 2);
	CONTAINS(shell_err(), SDK_CHECKSUMS_FILE);
	EQUAL(shell("rmdir python/" SDK_CHECKSUMS_FILE), 0);
	EQUAL(shell("cp -R java/sdk shared && echo edit >shared/ordeal/Env.java && "
		    "mkdir linked && ln -s ../shared linked/sdk && $ORDEAL init linked --update"),
	      2);
	CONTAINS(shell_err(), "is not a copy");
	EQUAL(shell("$ORDEAL init java --update --language go"), 2);
	EQUAL(shell("$ORDEAL init missing --update"), 2);
	EQUAL(shell("diff -r go copy && diff -r python before/python && diff -r java before/java"),
	      0);
	shell_end();
}

CU_TestInfo init_update_tests[] = {
	{"released projects get the SDK of a new one", released_projects_get_the_sdk_of_a_new_one},
	{"the fixed list has every released file", the_fixed_list_has_every_released_file},
	{"only a change gives advice", only_a_change_gives_advice},
	{"edits and added files are kept", edits_and_added_files_are_kept},
	{"listed files are replaced or removed", listed_files_are_replaced_or_removed},
	{"a damaged list is saved and not trusted", a_damaged_list_is_saved_and_not_trusted},
	{"a list cannot remove other files", a_list_cannot_remove_other_files},
	{"a failed update changes nothing", a_failed_update_changes_nothing},
	CU_TEST_INFO_NULL,
};
