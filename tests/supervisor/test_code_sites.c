/* sim/code against binutils, and on damaged files. */
#include "tests/tests.h"

#include <fcntl.h>
#include <inttypes.h>
#include <unistd.h>

#include "sim/code/code.h"
#include "sim/world/core/pcg.h"
#include "tests/cli/shell.h"
#include "tests/samples.h"

#define RACES "\"$HERE\"/tests/supervisor/races/"

static const char *path_of(const char *name)
{
	static char path[1000];

	snprintf(path, sizeof(path), "%s/%s", getenv("T"), name);
	return path;
}

/* Writes the file "sites", with the address, name and line of each site of "program". Returns their
 * number. */
static size_t list_sites(void)
{
	struct code *code = code_read(path_of("program"));
	FILE *out = fopen(path_of("sites"), "w");
	size_t count = code->site_count;

	for (size_t i = 0; i < count; i++) {
		const struct code_site *site = &code->sites[i];
		char name[SITE_NAME_BYTES], line[CODE_LINE_BYTES] = "";

		CU_ASSERT(code_site_at(code, site->address) == site);
		code_site_name(code, site, name);
		code_line(code->path, site->address, line);
		fprintf(out, "%" PRIx64 " %s %s\n", site->address, name, line);
	}
	fclose(out);
	code_free(code);
	return count;
}

/* Each site is an instruction, and has a name of its own. */
static void check_boundaries(void)
{
	CU_ASSERT(list_sites() > 5);
	EQUAL(shell("objdump -d --no-show-raw-insn program | sed -n 's/^ *\\([0-9a-f]*\\):/\\1/p' "
		    "> code && "
		    "cut -f1 code > starts && cut -d' ' -f1 sites > addresses && ! grep -vxFf "
		    "starts addresses && "
		    "! cut -d' ' -f2 sites | sort | uniq -d | grep ."),
	      0);
}

static void test_against_binutils(void)
{
	REQUIRE("x86-64 libdw");
	shell_begin();
	EQUAL(shell("cc -gdwarf-4 -pthread -o program " RACES "lost_wakeup.c"), 0);
	check_boundaries();
	EQUAL(shell("awk '/call.*mutex_lock/ || after { print $1 } { after = /call.*mutex_unlock/ "
		    "}' code > wanted && "
		    "test $(wc -l < wanted) = 6 && ! grep -vxFf addresses wanted"),
	      0);
	EQUAL(shell("addr2line -pfse program < addresses | cut -d' ' -f1,3 > lines && "
		    "sed 's/^[^ ]* //; s/@[^ ]*//' sites | cmp - lines"),
	      0);
	EQUAL(shell("mv addresses before && strip program"), 0);
	check_boundaries();
	EQUAL(shell("awk 'NR == FNR { had[$1]; next } !($1 in had) { exit 1 }' addresses before"),
	      0);
	if (by_level(false, true, true)) {
		EQUAL(shell("cp $(cc -print-file-name=libsqlite3.so) program"), 0);
		check_boundaries();
	}
	shell_end();
}

/* Overwrites random bytes, half of them near the section headers, and then truncates the file. */
static void damage(unsigned rounds, uint32_t bytes_per_change)
{
	struct pcg32 random = pcg32_seeded(samples_seed(1), 1);
	int file = open(path_of("program"), O_RDWR);
	uint32_t size = (uint32_t)lseek(file, 0, SEEK_END);
	uint8_t *original = malloc(size);
	size_t intact = list_sites(), changed = 0;

	EQUAL(pread(file, original, size, 0), size);
	for (unsigned round = 0; round < rounds; round++) {
		close(file);
		unlink(path_of("program")); /* code_line() keeps the old file mapped. */
		file = open(path_of("program"), O_RDWR | O_CREAT, 0600);
		EQUAL(pwrite(file, original, size, 0), size);
		for (uint32_t i = 0; i < size / bytes_per_change; i++)
			EQUAL(pwrite(file, &(uint32_t){pcg32_next(&random)}, 1,
				     size - 1 - pcg32_below(&random, i % 2 ? size : 2500)),
			      1);
		changed += list_sites() != intact;
	}
	CU_ASSERT(changed > 0);
	for (; size; size /= 8) {
		EQUAL(ftruncate(file, size / 8), 0);
		EQUAL(list_sites(), 0);
	}
	close(file);
	free(original);
}

static void test_damaged_files(void)
{
	REQUIRE("x86-64");
	shell_begin();
	EQUAL(shell("cc -g -pthread -o program " RACES "lost_wakeup.c"), 0);
	damage(samples_count(50, 500, 5000), 500);
	shell_end();
}

static void test_go_dependencies(void)
{
	REQUIRE("x86-64 go");
	shell_begin();
	shell_file("go.mod", "module example.com/own\ngo 1.18\nrequire example.com/other v1.0.0\n"
			     "replace example.com/other => ./other\n");
	shell_file("main.go", "package main\nimport \"example.com/other\"\n"
			      "func main() { other.Work() }\n");
	EQUAL(shell("mkdir other && echo module example.com/other >other/go.mod"), 0);
	shell_file("other/other.go", "package other\n//go:noinline\nfunc Work() { print(1) }\n");
	EQUAL(shell("go mod vendor && go build -ldflags=-s -o program"), 0);
	struct code *code = code_read(path_of("program"));
	unsigned seen = 0;

	for (size_t i = 0; i < code->function_count; i++) {
		const bool is_other = !strcmp(code->functions[i].name, "other.Work");

		if (!is_other && strcmp(code->functions[i].name, "main.main") != 0)
			continue;
		EQUAL(code->functions[i].is_dependency, is_other);
		seen++;
	}
	EQUAL(seen, 2);
	code_free(code);
	shell_end();
}

static void test_go(void)
{
	REQUIRE("x86-64 go");
	shell_begin();
	EQUAL(shell("go build -ldflags=-s -o program " RACES "window.go"), 0);
	check_boundaries();
	EQUAL(shell("go tool addr2line program < addresses | sed 's,.*/,,' | paste - - sites | "
		    "awk '$2 ~ /^window/ { n++; bad += $2 != $5 } END { exit bad || n < 3 }'"),
	      0);
	damage(samples_count(5, 10, 100), 1000);
	shell_end();
}

static void count_site(const struct code_site *site, void *context)
{
	((unsigned *)context)[site->in_allocator]++;
}

/* Returns 1 if all sites with the name belong to an allocator, and 0 if none does. */
static int is_in_allocator(const char *file, const char *name)
{
	struct code *code = code_read(path_of(file));
	unsigned counts[2] = {0};

	code_find_sites(code, name, count_site, counts);
	code_free(code);
	return !counts[0] == !counts[1] ? -1 : !counts[0];
}

/* The allocator's sites keep their names, because saved scenarios contain them. */
static void test_allocators(void)
{
	REQUIRE("x86-64");
	shell_begin();
	shell_file("a.c",
		   "#include <pthread.h>\n"
		   "pthread_mutex_t m; char heap[999], *next = heap, *kept;\n"
		   "#define LOCKED(s) pthread_mutex_lock(&m); s; pthread_mutex_unlock(&m)\n"
		   "static char *refill(void) { LOCKED(next++); return next; }\n"
		   "static char *carve(void) { char *(*f)(void) = refill; return f(); }\n"
		   "void *ENTRY(unsigned long size) { LOCKED(next += size); return carve(); }\n"
		   "void mi_write(void) { LOCKED(kept = 0); }\n"
		   "int main(void) { mi_write(); kept = ENTRY(1); return 0; }\n");
	EQUAL(shell("for name in malloc je_mallocx mi_malloc take; do "
		    "cc -fPIE -fno-builtin -DENTRY=$name a.c -o $name -pthread || exit; done; "
		    "cp take libjemalloc.so.2"),
	      0);
	for (const char *const *file = (const char *[]){"malloc", "je_mallocx", "mi_malloc", NULL};
	     *file; file++) {
		EQUAL(is_in_allocator(*file, *file), 1);
		EQUAL(is_in_allocator(*file, "refill@lock1"), 1);
		EQUAL(is_in_allocator(*file, "mi_write"), 0);
		EQUAL(is_in_allocator(*file, "main@lock1"), 0);
		EQUAL(is_in_allocator(*file, "main@lock2"), 1);
	}
	EQUAL(is_in_allocator("take", "refill"), 0);
	EQUAL(is_in_allocator("libjemalloc.so.2", "refill"), 1);
	shell_end();
}

CU_TestInfo code_sites_tests[] = {
	{"sites and lines agree with objdump and addr2line", test_against_binutils},
	{"the sites of allocators are marked, and keep their names", test_allocators},
	{"a damaged ELF file is read safely", test_damaged_files},
	{"the table of a stripped Go program gives its lines", test_go},
	{"the functions of a Go dependency are told from the program's own", test_go_dependencies},
	CU_TEST_INFO_NULL,
};
