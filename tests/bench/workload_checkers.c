/* Speed of the checkers of Maelstrom's workloads, on valid histories of two sizes. */
#include "tests/bench/bench.h"

#include <stdlib.h>

#include "sim/base/memory.h"
#include "sim/histories/workloads/checker.h"

static constexpr int OPERATIONS = 100000;
static constexpr int GROWTH = 4;
static constexpr int ROUNDS = 3;
static constexpr int SET_READS = 20;
static constexpr int KEY_MESSAGES = 16;
static const double growth_max = 2;

static void event(FILE *out, unsigned index, const char *type, const char *f)
{
	fprintf(out, "{:time %u000, :process %u, :type :%s, :f :%s, :value ", index, index % 5,
		type, f);
}

static void operation(FILE *out, unsigned index, const char *f, const char *argument,
		      const char *type, const char *result)
{
	event(out, index, "invoke", f);
	fprintf(out, "%s}\n", argument);
	event(out, index, type, f);
	fprintf(out, "%s}\n", result);
}

static void write_echo(FILE *out, unsigned index, unsigned count)
{
	(void)count;
	operation(out, index, "echo", "\"Please echo 7\"", "ok", "{:echo \"Please echo 7\"}");
}

static void write_id(FILE *out, unsigned index, unsigned count)
{
	char id[32];

	(void)count;
	snprintf(id, sizeof(id), "\"n1-%u\"", index);
	operation(out, index, "generate", "nil", "ok", id);
}

/* A read returns the whole set, so the number of reads is fixed to keep the file's size linear. */
static void write_broadcast(FILE *out, unsigned index, unsigned count)
{
	const unsigned period = count / SET_READS;
	char element[16];

	snprintf(element, sizeof(element), "%u", index);
	if ((index + 1) % period) {
		operation(out, index, "broadcast", element, "ok", element);
		return;
	}
	event(out, index, "invoke", "read");
	fputs("nil}\n", out);
	event(out, index, "ok", "read");
	fputc('[', out);
	for (unsigned i = 0; i < index; i++)
		if ((i + 1) % period)
			fprintf(out, "%u ", i);
	fputs("]}\n", out);
}

/* A quarter of all operations are adds with unknown outcomes, so the last read needs their sums. */
static void write_counter(FILE *out, unsigned index, unsigned count)
{
	char number[16];

	if (index % 2) {
		snprintf(number, sizeof(number), "%u", index + 1 == count ? count / 4 + 101 : 0);
		operation(out, index, "read", "nil", "ok", number);
		return;
	}
	snprintf(number, sizeof(number), "%d", index % 4 ? (int)(index / 4 % 10) - 5 : 1);
	operation(out, index, "add", number, index % 4 ? "info" : "ok", number);
}

/* Each send is followed by a poll that returns its message. */
static void write_kafka(FILE *out, unsigned index, unsigned count)
{
	const unsigned key = index / 2 / KEY_MESSAGES, offset = index / 2 % KEY_MESSAGES;
	char argument[64], result[64];

	(void)count;
	snprintf(argument, sizeof(argument), "[[:send \"%u\" %u]]", key, offset);
	if (index % 2)
		snprintf(result, sizeof(result), "[[:poll {\"%u\" [[%u %u]]}]]", key, offset,
			 offset);
	else
		snprintf(result, sizeof(result), "[[:send \"%u\" [%u %u]]]", key, offset, offset);
	operation(out, 5 * index, index % 2 ? "poll" : "send", index % 2 ? "[[:poll]]" : argument,
		  "ok", result);
}

static const struct benchmark {
	const struct workload_checker *checker;
	void (*write)(FILE *out, unsigned index, unsigned count);
} benchmarks[] = {
	{&checker_of_echo, write_echo},           {&checker_of_unique_ids, write_id},
	{&checker_of_broadcast, write_broadcast}, {&checker_of_pn_counter, write_counter},
	{&checker_of_kafka, write_kafka},
};

/* Returns the least CPU time to parse and check a history, in seconds. */
static double measure(const struct benchmark *benchmark, unsigned count)
{
	char *text = NULL;
	size_t size = 0;
	FILE *out = memory_checked(open_memstream(&text, &size));
	double best = 0;

	for (unsigned i = 0; i < count; i++)
		benchmark->write(out, i, count);
	fclose(out);
	for (unsigned round = 0; round < ROUNDS; round++) {
		const double start = bench_cpu_seconds();
		struct recording recording;
		struct workload_finding finding;
		struct trouble trouble;

		if (!recording_read(&recording, FORMAT_EDN, text, size) ||
		    !workload_check(benchmark->checker, &recording, true, &finding, &trouble) ||
		    finding.legality != LEGAL) {
			printf("%s: NOT THE RIGHT VERDICT\n", benchmark->checker->name);
			bench_failed = true;
		}
		const double seconds = bench_cpu_seconds() - start;

		best = !round || seconds < best ? seconds : best;
		recording_free(&recording);
	}
	free(text);
	return best;
}

void bench_workload_checkers(void)
{
	for (size_t i = 0; i < sizeof(benchmarks) / sizeof(benchmarks[0]); i++) {
		char name[64];

		snprintf(name, sizeof(name), "check_workload_%s", benchmarks[i].checker->name);
		if (!bench_wanted(name))
			continue;
		const double seconds = measure(&benchmarks[i], OPERATIONS);
		const double growth = measure(&benchmarks[i], GROWTH * OPERATIONS) / GROWTH /
				      seconds;

		bench_report_time(name, seconds, "s to read and check 100,000 operations",
				  BENCH_WORKLOAD_SECONDS_MAX);
		snprintf(name, sizeof(name), "check_workload_%s.growth",
			 benchmarks[i].checker->name);
		bench_report_at_most(name, growth, "x the time per operation at 400,000",
				     growth_max);
	}
}
