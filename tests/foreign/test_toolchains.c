/* Plug-ins as different compilers, linkers and flags produce them. */
#include "tests/tests.h"

#include "tests/plugin/outsiders.h"

static const char *const linkers[] = {"bfd", "lld", "gold"};
enum { LINKER_COUNT = sizeof(linkers) / sizeof(linkers[0]) };

/* Compiles mine.c with `compiler`, which may include flags. Returns the status of loading it. */
static int build_and_load(const char *compiler)
{
	char command[300];

	snprintf(command, sizeof(command), "%s -w -shared -fPIC -I$HERE -o mine.so mine.c",
		 compiler);
	EQUAL(shell(command), 0);
	return shell("$ORDEAL list protocols --plugin ./mine.so");
}

static void stripped_plugins_load(void)
{
	outsiders_begin();
	plug_in_write("", "", "");
	EQUAL(build_and_load("cc -s -fuse-ld=bfd"), 0);
	EQUAL(build_and_load("cc -Wl,--discard-all"), 0);
	EQUAL(build_and_load("cc -s -nostartfiles"), 0);
	shell_end();
}

static void stripped_plugins_of_other_linkers_load(void)
{
	REQUIRE("lld gold");
	outsiders_begin();
	plug_in_write("", "", "");
	EQUAL(build_and_load("cc -s -fuse-ld=lld"), 0);
	EQUAL(build_and_load("cc -s -fuse-ld=gold"), 0);
	shell_end();
}

static void stripping_hides_no_constructor_or_destructor(void)
{
	outsiders_begin();
	plug_in_write("__attribute__((constructor)) static void run(void) {}", "", "");
	EQUAL(build_and_load("cc -s"), 2);
	CONTAINS(shell_err(), "has a constructor, which would run");
	EQUAL(build_and_load("cc -s -nostartfiles"), 2);
	CONTAINS(shell_err(), "has a constructor, which would run");
	plug_in_write("__attribute__((destructor)) static void run(void) {}", "", "");
	EQUAL(build_and_load("cc -s"), 2);
	CONTAINS(shell_err(), "has a destructor, which would run");
	shell_end();
}

static void static_data_of_a_stripped_plugin_is_monitored(void)
{
	outsiders_begin();
	EQUAL(shell("make -s counting.so && strip counting.so && sed s/NAME/counting/ trial.yaml > "
		    "counting.yaml"),
	      0);
	EQUAL(shell("$ORDEAL run counting.yaml --plugin ./counting.so --seed 1"), 1);
	CONTAINS(shell_out(), "FAIL: seed 1 violated no-hidden-state");
	shell_end();
}

static void global_stack_guard_is_provided(void)
{
	const char *compiler = "cc -fstack-protector-all -mstack-protector-guard=global";

	outsiders_begin();
	shell_file("tally.yaml", tally_yaml);
	EQUAL(shell("cp tally.c mine.c"), 0);
	EQUAL(build_and_load(compiler), 0);
	EQUAL(shell("nm -D mine.so | grep -q 'U __stack_chk_guard'"), 0);
	EQUAL(shell("$ORDEAL run tally.yaml --plugin ./mine.so --seed 1"), 0);
	/* A plug-in may also define the variable itself. */
	plug_in_write("uintptr_t __stack_chk_guard = 0x1234500;", "", "");
	EQUAL(build_and_load(compiler), 0);
	shell_end();
}

/* Without constructors, the section that constructors.ld creates holds only its terminator. */
static void foreign_mk_links_c_libraries_with_every_linker(void)
{
	REQUIRE("g++ lld gold");
	char command[200];

	outsiders_begin();
	plug_in_write("", "", ".library = true,");
	shell_file("Makefile", "mine.so: mine.c\ninclude $(HERE)/protocols/foreign/foreign.mk\n");
	for (unsigned i = 0; i < LINKER_COUNT; i++) {
		snprintf(command, sizeof(command),
			 "make -sB CFLAGS='-O0 -fuse-ld=%s' && $ORDEAL list protocols --plugin "
			 "./mine.so",
			 linkers[i]);
		EQUAL(shell(command), 0);
	}
	shell_end();
}

CU_TestInfo toolchains_tests[] = {
	{"stripped plug-ins load", stripped_plugins_load},
	{"stripped plug-ins from lld and gold load", stripped_plugins_of_other_linkers_load},
	{"stripping hides no constructor or destructor",
	 stripping_hides_no_constructor_or_destructor},
	{"the static data of a stripped plug-in is monitored",
	 static_data_of_a_stripped_plugin_is_monitored},
	{"the global stack guard is provided", global_stack_guard_is_provided},
	{"foreign.mk links C libraries with every linker",
	 foreign_mk_links_c_libraries_with_every_linker},
	CU_TEST_INFO_NULL,
};
