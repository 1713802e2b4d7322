/* `ordeal view` and `run --viewer`. The browser tests check the pages themselves. */
#include "tests/tests.h"

#include <stdlib.h>

#include "sim/base/text_buffer.h"
#include "sim/results/html/viewer_page.h"
#include "tests/cli/shell.h"

#define SHORT "--seeds 1..2 --duration 2s --no-plots"

/* Expects the path of a page, whose run then is in the file `verdict`. */
static void expect_page(const char *arguments)
{
	EQUAL(shell_taking(text_printf("page=$($ORDEAL view %s) && test -s \"$page\" && "
				       "cp \"${page%%/*}/verdict.json\" verdict",
				       arguments)),
	      0);
}

static void a_protocol_alone_gets_one_write(void)
{
	static const char *const protocols[] = {"raft", "paxos", "2pc", "synod"};

	REQUIRE("viewer");
	shell_begin();
	for (size_t i = 0; i < sizeof(protocols) / sizeof(protocols[0]); i++) {
		expect_page(protocols[i]);
		EQUAL(shell("test $(grep -c '\"type\":\"ok\"' out/latest/history.jsonl) = 1 && "
			    "! grep '\"get\"' out/latest/history.jsonl && "
			    "test $(grep -c ' -> ' out/latest/trace.txt) -le 40"),
		      0);
	}
	shell_end();
}

static void it_takes_what_run_takes(void)
{
	REQUIRE("viewer");
	shell_begin();
	EQUAL(shell("$ORDEAL run raft --crash leader --seed 4 --duration 2s --no-plots --out "
		    "plain"),
	      0);
	expect_page("raft --crash leader --seed 4 --duration 2s --no-plots");
	EQUAL(shell("grep -xF \"$(grep fingerprint verdict)\" plain/latest/verdict.json"), 0);
	expect_page("zoo/06-ignores-log --set expect=[safe] --no-plots");
	CONTAINS(shell_text("verdict"), "\"verdict\": \"violated\"");
	EQUAL(shell("$ORDEAL run raft --viewer --out asked " SHORT
		    " | grep -F asked/raft+duration=2s/seed-1/run.html && "
		    "test -s asked/latest/run.html"),
	      0);
	shell_end();
}

static void the_default_is_the_latest_result(void)
{
	REQUIRE("viewer");
	shell_begin();
	EQUAL(shell("$ORDEAL view"), 2);
	EQUAL(shell("$ORDEAL run 2pc " SHORT " && test ! -e out/latest/run.html"), 0);
	expect_page("");
	EQUAL(shell("cmp verdict out/latest/verdict.json"), 0);
	EQUAL(shell("$ORDEAL run raft --out elsewhere " SHORT), 0);
	expect_page("elsewhere/raft+duration=2s");
	CONTAINS(shell_text("verdict"), "\"scenario\": \"raft\"");
	EQUAL(shell("$ORDEAL run abd --out elsewhere " SHORT
		    " && $ORDEAL run synod --out elsewhere " SHORT),
	      0);
	expect_page("elsewhere");
	CONTAINS(shell_text("verdict"), "\"scenario\": \"synod\"");
	expect_page("elsewhere/latest/run.html");
	EQUAL(shell("$ORDEAL view out --seed 2"), 2);
	EQUAL(shell("mkdir empty && $ORDEAL view empty"), 2);
	EQUAL(shell("$ORDEAL view raft paxos"), 2);
	shell_end();
}

static void the_path_keeps_its_meaning(void)
{
	static const char *const operands[] = {"",
					       "out",
					       "out/latest",
					       "out/latest/",
					       "$T/out/latest/verdict.json",
					       "out/latest/run.html"};

	REQUIRE("viewer");
	shell_begin();
	EQUAL(shell("$ORDEAL run 2pc " SHORT), 0);
	for (size_t i = 0; i < sizeof(operands) / sizeof(operands[0]); i++)
		EQUAL(shell_taking(text_printf("$ORDEAL view %s >>pages", operands[i])), 0);
	EQUAL(shell("cp out/latest/run.html first && $ORDEAL view raft && "
		    "for page in $(cat pages); do cmp first $page || exit; done"),
	      0);
	shell_end();
}

static void the_variable_browser_is_enough(void)
{
	REQUIRE("viewer");
	shell_begin();
	shell_file("browse", "#!/bin/sh\necho \"$*\" >opened.new && /bin/mv opened.new opened\n");
	shell_file("xdg-open", "#!/bin/sh\nexec ./browse xdg \"$1\"\n");
	EQUAL(shell("chmod +x browse xdg-open && $ORDEAL view 2pc --out 'a $b;c'"), 0);
	static const char *const cases[][2] = {
		{"PATH=$T BROWSER=x", "xdg $page"},
		{"PATH=/nonexistent BROWSER=./browse", "$page"},
		{"PATH=/nonexistent BROWSER='./absent:./browse -n %s -z'", "-n $page -z"}};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		EQUAL(shell_taking(text_printf("rm -f opened; %s $ORDEAL view a*", cases[i][0])),
		      0);
		EQUAL(shell_until("test -e opened"), 1);
		EQUAL(shell_taking(text_printf("page=$(realpath a*/latest/run.html); "
					       "test \"$(cat opened)\" = \"%s\"",
					       cases[i][1])),
		      0);
	}
	shell_end();
}

static void only_a_desktop_opens_the_browser(void)
{
	REQUIRE("viewer");
	shell_begin();
	shell_file("xdg-open", "#!/bin/sh\necho \"$1\" >opened.new && mv opened.new opened\n");
	EQUAL(shell("chmod +x xdg-open && PATH=$T:$PATH $ORDEAL view 2pc && test ! -e opened"), 0);
	EQUAL(shell("PATH=$T:$PATH DISPLAY=:0 $ORDEAL view"), 0);
	EQUAL(shell_until("test -e opened"), 1);
	EQUAL(shell("test \"$(cat opened)\" = \"$(realpath out/latest/run.html)\""), 0);
	EQUAL(shell("PATH=/nonexistent WAYLAND_DISPLAY=w $ORDEAL view"), 0);
	CONTAINS(shell_out(), VIEWER_FILE);
	shell_end();
}

CU_TestInfo view_tests[] = {
	{"a protocol alone gets a run with one write", a_protocol_alone_gets_one_write},
	{"view takes what run takes", it_takes_what_run_takes},
	{"the default is the latest result", the_default_is_the_latest_result},
	{"the printed path keeps its meaning after the next run", the_path_keeps_its_meaning},
	{"BROWSER is enough to open the page", the_variable_browser_is_enough},
	{"without BROWSER, only a desktop opens the page", only_a_desktop_opens_the_browser},
	CU_TEST_INFO_NULL,
};
