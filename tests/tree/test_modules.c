/* Checks the includes and linked symbols of all modules against the table sim/modules.tsv. */
#include "tests/tests.h"

#include <ctype.h>
#include <fnmatch.h>
#include <limits.h>
#include <regex.h>
#include <unistd.h>

#include "sim/base/array.h"
#include "sim/base/input.h"
#include "sim/base/text_buffer.h"
#include "sim/workload/catalog/catalog.h"
#include "tests/cli/shell.h"
#include "tests/tree/objects.h"
#include "tests/tree/sources.h"

enum { MODULES_MAX = 100, FILE_SIZE_MAX = 1 << 22, FOLDER_FILES_MAX = 52 };

static struct module {
	char folder[64], private_headers[128];
	bool may_use[MODULES_MAX];
} modules[MODULES_MAX];
static size_t module_count;

/* ---- The table ------------------------------------------------------------------------------- */

static size_t module_named(const char *folder)
{
	size_t i = 0;

	while (i < module_count && strcmp(modules[i].folder, folder) != 0)
		i++;
	return i;
}

static bool is_pattern(const struct module *module)
{
	return strchr(module->folder, '*') != NULL;
}

static void add_module(char *row)
{
	struct module *module = &modules[module_count];
	const char *folder = strsep(&row, "\t");
	char *uses = strsep(&row, "\t");
	const char *private_headers = strsep(&row, "\t");

	CU_ASSERT_FATAL(row && module_count < MODULES_MAX);
	snprintf(module->folder, sizeof(module->folder), "%s", folder);
	snprintf(module->private_headers, sizeof(module->private_headers), " %s ", private_headers);
	for (const char *name; (name = strsep(&uses, " ")) && strcmp(name, "-") != 0;) {
		size_t used = module_named(name);

		/* A row names only earlier rows, so the table has no cycle. */
		CU_ASSERT_FATAL(used < module_count);
		module->may_use[used] = true;
		for (size_t i = 0; i < used && (is_pattern(module) || !is_pattern(&modules[used]));
		     i++)
			module->may_use[i] |= modules[used].may_use[i] && !is_pattern(&modules[i]);
	}
	module_count++;
}

static void read_table(void)
{
	struct input input;

	if (module_count)
		return;
	CU_ASSERT_FATAL(input_read("sim/modules.tsv", FILE_SIZE_MAX, &input));
	for (char *rest = input.text, *row; (row = strsep(&rest, "\n"));)
		if (*row && *row != '#')
			add_module(row);
	free(input.text);
}

/* Returns the row of a file's module, or module_count. Stores the module's folder. */
static size_t module_of(const char *path, char folder[PATH_MAX])
{
	snprintf(folder, PATH_MAX, "%s", path);
	for (char *slash; (slash = strrchr(folder, '/'));) {
		*slash = '\0';
		if (module_named(folder) < module_count)
			return module_named(folder);
		for (size_t i = 0; i < module_count; i++)
			if (!fnmatch(modules[i].folder, folder, FNM_PATHNAME))
				return i;
	}
	return module_count;
}

/* Returns true if the file `user` may include the file `used`, or link to its symbols. */
static bool may_use(const char *user, const char *used)
{
	char own[PATH_MAX], other[PATH_MAX], name[PATH_MAX];
	size_t from = module_of(user, own), to = module_of(used, other);

	if (!strcmp(used, "sim/ordeal.h"))
		return true;
	if (!strcmp(used, "sim/gnu.h"))
		return path_starts_with(user, "sim/");
	if (from == module_count || to == module_count)
		return false;
	if (!strcmp(own, other))
		return true;
	snprintf(name, sizeof(name), " %s ", strrchr(used, '/') + 1);
	return modules[from].may_use[to] && !strstr(modules[to].private_headers, name);
}

static void reject(const char *path, const char *problem, const char *subject)
{
	printf("\n  %s %s %s", path, problem, subject);
	CU_FAIL("see sim/modules.tsv");
}

static void the_table_forbids_dependencies(void)
{
	read_table();
	CU_ASSERT(may_use("sim/run/run.c", "sim/world/world.h"));
	CU_ASSERT(may_use("sim/world/disk/disk.c", "sim/world/guard/internal.h"));
	CU_ASSERT(may_use("sim/cli/main.c", "protocols/registry.h"));
	CU_ASSERT(may_use("protocols/raft/raft.c", "protocols/common/mix.h"));
	CU_ASSERT(may_use("protocols/registry.c", "protocols/raft/table.c"));
	CU_ASSERT_FALSE(may_use("sim/world/world.c", "sim/check/check.h"));
	CU_ASSERT_FALSE(may_use("sim/run/run.c", "sim/histories/workloads/internal.h"));
	CU_ASSERT_FALSE(may_use("sim/world/world.c", "sim/consistency/consistency.h"));
	CU_ASSERT_FALSE(may_use("sim/world/core/quorum.c", "sim/world/world.h"));
	CU_ASSERT_FALSE(may_use("sim/scenario/read.c", "sim/supervisor/kernel/machine.h"));
	CU_ASSERT_FALSE(may_use("sim/check/check.c", "sim/faults/faults.h"));
	CU_ASSERT_FALSE(may_use("sim/faults/faults.c", "sim/check/check.h"));
	CU_ASSERT_FALSE(may_use("sim/results/io/csv.c", "sim/results/plots/plots.h"));
	CU_ASSERT_FALSE(may_use("sim/run/run.c", "sim/world/kernel.h"));
	CU_ASSERT_FALSE(may_use("sim/transactions/core.c", "sim/consistency/engines.h"));
	CU_ASSERT_FALSE(may_use("sim/run/run.c", "protocols/raft/raft.h"));
	CU_ASSERT_FALSE(may_use("sim/run/run.c", "protocols/common/mix.h"));
	CU_ASSERT_FALSE(may_use("sim/unlisted/new.c", "sim/base/array.h"));
	CU_ASSERT_FALSE(may_use("protocols/raft/raft.c", "sim/world/world.h"));
	CU_ASSERT_FALSE(may_use("protocols/raft/raft.c", "protocols/single/single.h"));
	CU_ASSERT_FALSE(may_use("protocols/foreign/time.c", "sim/world/world.h"));
}

/* ---- Includes -------------------------------------------------------------------------------- */

/* Returns true if the line includes a file of this tree, and stores its path. The top folder is on
 * the include path, so angle brackets find such a file too. */
static bool includes_own_file(const char *line, char header[256])
{
	return sscanf(line, " # include \"%255[^\"]", header) == 1 ||
	       (sscanf(line, " # include <%255[^>]", header) == 1 && access(header, F_OK) == 0);
}

static void check_includes(const char *path)
{
	struct input input;
	char header[256];

	CU_ASSERT_FATAL(input_read(path, FILE_SIZE_MAX, &input));
	for (char *rest = input.text, *line; (line = strsep(&rest, "\n"));)
		if (includes_own_file(line, header) && !may_use(path, header))
			reject(path, "may not include", header);
	free(input.text);
}

static void includes_follow_the_table(void)
{
	char header[256];

	CU_ASSERT(includes_own_file("#  include <sim/gnu.h>", header));
	CU_ASSERT_FALSE(includes_own_file("#include <stdio.h>", header));
	read_table();
	CU_ASSERT(sources_visit("sim", check_includes) > 500);
	CU_ASSERT(sources_visit("protocols", check_includes) > 100);
}

/* ---- Symbols --------------------------------------------------------------------------------- */

static struct symbol {
	char *name, *path;
	char type; /* As nm prints it: U is undefined, and T is a function. */
} * symbols;
static size_t symbol_count;
static struct text test_sources;

/* The object of a unit has the path of its first source, with the suffix .unit.c. */
static void add_symbol(const char *source, const char *name, char type)
{
	if (!strchr("UTDRB", type))
		return;
	symbols = array_reserve(symbols, symbol_count, 1, sizeof(*symbols));
	symbols[symbol_count++] = (struct symbol){copy_text(name), copy_text(source), type};
}

/* Orders by name, with the definition before its uses. */
static int compare_symbols(const void *a, const void *b)
{
	const struct symbol *x = a, *y = b;
	int order = strcmp(x->name, y->name);

	return order ? order : (x->type == 'U') - (y->type == 'U');
}

static void append_test_source(const char *path)
{
	struct input input;

	CU_ASSERT_FATAL(input_read(path, FILE_SIZE_MAX, &input));
	text_append(&test_sources, input.text, input.size);
	free(input.text);
}

/* The symbols of sim/ordeal.h, the overrides of libc and of the sanitizers, and main(). */
static bool is_public(const char *name)
{
	static struct input exports;
	char line[300];

	if (!exports.text)
		CU_ASSERT_FATAL(input_read("sim/plugin/exports.list", FILE_SIZE_MAX, &exports));
	snprintf(line, sizeof(line), "\t%s;", name);
	return path_starts_with(name, "env_") || path_starts_with(name, "__") ||
	       path_starts_with(name, "_dl_") || !strcmp(name, "main") ||
	       strstr(exports.text, line);
}

static bool is_tested(const char *function)
{
	size_t length = strlen(function);

	for (const char *at = test_sources.bytes + 1; (at = strstr(at, function)); at++)
		if (strchr(" \t(!&*", at[-1]) && strchr("(,)", at[length]))
			return true;
	return false;
}

static void symbols_follow_the_table(void)
{
	unsigned links = 0;

	read_table();
	objects_visit_symbols(add_symbol);
	sources_visit("tests", append_test_source);
	CU_ASSERT_FATAL(symbol_count > 0);
	qsort(symbols, symbol_count, sizeof(*symbols), compare_symbols);
	for (size_t first = 0, end; first < symbol_count; first = end) {
		const struct symbol *defined = &symbols[first];
		bool checked = defined->type != 'U' && !is_public(defined->name);

		for (end = first + 1;
		     end < symbol_count && !strcmp(symbols[end].name, defined->name); end++) {
			links += checked;
			if (checked && !may_use(symbols[end].path, defined->path))
				reject(symbols[end].path, "may not use", defined->name);
		}
		/* A unit hides the references between its files, so other variants check those. */
		if (checked && defined->type == 'T' && end == first + 1 &&
		    !strstr(defined->path, ".unit.") && !is_tested(defined->name))
			reject(defined->path, "exports the unreferenced function", defined->name);
	}
	CU_ASSERT(links > 1000);
}

/* ---- Folders --------------------------------------------------------------------------------- */

static struct folder_size {
	char *path;
	unsigned files;
} * folders;
static size_t folder_count;

static void count_file(const char *path)
{
	char *folder = copy_text(path);
	size_t i = 0;

	*strrchr(folder, '/') = '\0';
	while (i < folder_count && strcmp(folders[i].path, folder) != 0)
		i++;
	if (i < folder_count) {
		folders[i].files++;
		free(folder);
		return;
	}
	folders = array_reserve(folders, folder_count, 1, sizeof(*folders));
	folders[folder_count++] = (struct folder_size){folder, 1};
}

static void folders_are_small_and_have_a_readme(void)
{
	sources_visit("sim", count_file);
	sources_visit("protocols", count_file);
	sources_visit("tests", count_file);
	CU_ASSERT(folder_count > 50);
	for (size_t i = 0; i < folder_count; i++) {
		char readme[PATH_MAX];

		snprintf(readme, sizeof(readme), "%s/README.md", folders[i].path);
		if (folders[i].files > FOLDER_FILES_MAX)
			reject(folders[i].path, "has too many C files:", "give a module a folder");
		if (!path_starts_with(readme, "tests/") && access(readme, R_OK) != 0)
			reject(folders[i].path, "has no", "README.md");
	}
}

/* Returns true if a word of the text names a source or its header. It may be a pattern: `plot*.c`.
 */
static bool names_file(const char *text, const char *name)
{
	static const char letters[] = "abcdefghijklmnopqrstuvwxyz0123456789_.*/";
	char word[NAME_MAX];

	for (size_t length; *text; text += length ? length : 1) {
		length = strspn(text, letters);
		snprintf(word, sizeof(word), "%.*s", (int)length, text);
		if (fnmatch("*.h", word, 0) == 0)
			word[strlen(word) - 1] = 'c';
		if (isalnum((unsigned char)word[0]) && fnmatch(word, name, 0) == 0)
			return true;
	}
	return false;
}

static void check_readme_names(const char *path)
{
	const char *name = strrchr(path, '/') + 1;
	char readme[PATH_MAX];
	struct input input;

	if (fnmatch("*.c", name, 0) != 0)
		return;
	snprintf(readme, sizeof(readme), "%.*sREADME.md", (int)(name - path), path);
	CU_ASSERT_FATAL(input_read(readme, FILE_SIZE_MAX, &input));
	if (!names_file(input.text, name))
		reject(readme, "does not name", name);
	free(input.text);
}

static void a_readme_names_each_source_of_its_folder(void)
{
	CU_ASSERT(names_file("| `plot.c`, `tail*.c` |", "tail_cdf.c"));
	CU_ASSERT(names_file("[plot.h](plot.h)", "plot.c"));
	CU_ASSERT_FALSE(names_file("`replot.c`, `other/plot.c`, `plot.md` and `*.c`", "plot.c"));
	CU_ASSERT(sources_visit("sim", check_readme_names) > 0);
	CU_ASSERT(sources_visit("protocols", check_readme_names) > 0);
}

/* A stale path would exempt a new file of that name from the linters. */
static void lint_exemptions_name_existing_files(void)
{
	struct input input;

	CU_ASSERT_FATAL(input_read("tests/lint-exempt.txt", FILE_SIZE_MAX, &input));
	for (char *rest = input.text, *path; (path = strsep(&rest, "\n"));)
		if (*path && access(path, F_OK) != 0) {
			printf("\n  %s does not exist", path);
			CU_FAIL("see tests/lint-exempt.txt");
		}
	free(input.text);
}

/* Replaces the comments of C code with spaces. Strings remain. */
static void blank_comments(char *code)
{
	for (char *at = code; *at; at++) {
		if (*at == '"' || *at == '\'') {
			for (char quote = *at++; *at != quote; at += 1 + (*at == '\\'))
				CU_ASSERT_FATAL(*at);
		} else if (at[0] == '/' && at[1] == '*') {
			char *end = strstr(at + 2, "*/");

			CU_ASSERT_FATAL(end != NULL);
			memset(at, ' ', (size_t)(end + 2 - at));
		}
	}
}

/* Returns a workload's name that is a string in the code, or "maelstrom" if the code has that word
 * anywhere, or NULL. It changes the code. */
static const char *named_workload(char *code)
{
	char quoted[64];

	blank_comments(code);
	for (char *at = code; *at; at++)
		*at = (char)tolower((unsigned char)*at);
	for (const char *const *name = catalog_workload_names; *name; name++) {
		snprintf(quoted, sizeof(quoted), "\"%s\"", *name);
		if (strstr(code, quoted))
			return *name;
	}
	return strstr(code, "maelstrom") ? "maelstrom" : NULL;
}

static void check_no_workload(const char *path)
{
	struct input input;

	if (!strcmp(path, "sim/check/table.h")) /* It has the help texts of the checkers. */
		return;
	CU_ASSERT_FATAL(input_read(path, FILE_SIZE_MAX, &input));
	const char *name = named_workload(input.text);

	if (name)
		reject(path, "must test a property of struct system_traits, and not name", name);
	free(input.text);
}

static void the_core_names_no_workload(void)
{
	CU_ASSERT(named_workload((char[]){"is('\"', \"/*\", \"kafka\");"}) != NULL);
	CU_ASSERT(named_workload((char[]){"return machine.maelstrom;"}) != NULL);
	CU_ASSERT(named_workload((char[]){"/* Maelstrom's \"kafka\" */ broadcast();"}) == NULL);
	CU_ASSERT(sources_visit("sim/world", check_no_workload) > 0);
	CU_ASSERT(sources_visit("sim/faults", check_no_workload) > 0);
	CU_ASSERT(sources_visit("sim/check", check_no_workload) > 0);
}

/* Matches the tests for a section, an external program or a plug-in, and the names of the kinds. */
static const char kind_pattern[] =
	"(scenario|frame|base|sampled)(->|\\.)server([^-_a-z]|$)|server->maelstrom|"
	"is_(server|maelstrom)([^_]|$)|"
	"(group->|]\\.)exec([^_a-z]|$)|exec_group\\(|external_command\\(|"
	"plugin_path\\(0\\)|SYSTEM_(BUILT_IN|PLUGIN|EXTERNAL|SERVER|MAELSTROM)";
static regex_t kind_regex;
static unsigned kind_lines;

/* Returns the number of lines that ask for the kind of system. It changes the code. */
static unsigned lines_asking_kind(char *code)
{
	unsigned count = 0;

	blank_comments(code);
	for (char *line; (line = strsep(&code, "\n"));)
		count += regexec(&kind_regex, line, 0, NULL, 0) == 0;
	return count;
}

static void count_kind_lines(const char *path)
{
	/* They compute the traits, or implement one kind. */
	static const char *const owners[] = {"sim/system/",         "sim/scenario/traits.c",
					     "sim/scenario/server", "sim/scenario/maelstrom.",
					     "sim/scenario/exec.",  "sim/plugin/",
					     "sim/external/",       "sim/supervisor/"};
	struct input input;

	for (size_t i = 0; i < sizeof(owners) / sizeof(*owners); i++)
		if (path_starts_with(path, owners[i]))
			return;
	CU_ASSERT_FATAL(input_read(path, FILE_SIZE_MAX, &input));
	kind_lines += lines_asking_kind(input.text);
	free(input.text);
}

static void few_lines_ask_for_the_kind_of_system(void)
{
	enum { KIND_LINES_MAX = 40 };

	CU_ASSERT_FATAL(regcomp(&kind_regex, kind_pattern, REG_EXTENDED | REG_NOSUB) == 0);
	CU_ASSERT(lines_asking_kind((char[]){"if (frame->server)\n\treturn group->exec;"}) == 2);
	CU_ASSERT(lines_asking_kind((char[]){"/* is_server */ ask(record->server);"}) == 0);
	CU_ASSERT(sources_visit("sim", count_kind_lines) > 0);
	regfree(&kind_regex);
	if (kind_lines > KIND_LINES_MAX)
		printf("\n  %u lines ask for the kind of system; test a member of "
		       "sim/system/traits.h",
		       kind_lines);
	CU_ASSERT(kind_lines <= KIND_LINES_MAX);
}

CU_TestInfo modules_tests[] = {
	{"the table of modules forbids wrong dependencies", the_table_forbids_dependencies},
	{"includes follow the table", includes_follow_the_table},
	{"linked symbols follow the table, and no function is unreferenced",
	 symbols_follow_the_table},
	{"the core names no workload", the_core_names_no_workload},
	{"few lines ask for the kind of system", few_lines_ask_for_the_kind_of_system},
	{"folders are small and have a README", folders_are_small_and_have_a_readme},
	{"a README names each source of its folder", a_readme_names_each_source_of_its_folder},
	{"every file that is exempt from the linters exists", lint_exemptions_name_existing_files},
	CU_TEST_INFO_NULL,
};
