/* Speed of reading and checking histories. */
#include "tests/bench/bench.h"

#include <glob.h>
#include <inttypes.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include "sim/base/input.h"
#include "sim/histories/operations.h"

/* Checks a history and explains the verdict. Adds the CPU seconds of each phase to the totals. */
static enum legality check_text(char *text, size_t size, double *reading, double *checking)
{
	const struct judge_limits limits = {.core = true};
	struct finding finding = {.legality = UNDECIDED};
	struct recording recording;
	struct subject subject = {0};
	struct object_history object = {0};
	struct trouble trouble;
	enum format format = FORMAT_EDN;
	struct room *room = room_open();
	double start = bench_cpu_seconds();

	format_guess(text, size, &format);
	bool good = recording_read(&recording, format, text, size) &&
		    subject_guess(&recording, &subject, &trouble);

	*reading += bench_cpu_seconds() - start;
	start = bench_cpu_seconds();
	if (good && !subject.name)
		finding.legality = LEGAL; /* The history is empty. */
	else if (good && subject.model &&
		 operations_of_calls(&recording, subject.model, &object, &trouble))
		judge(room, subject.model, &object.history, &limits, &finding);
	*checking += bench_cpu_seconds() - start;
	object_history_free(&object);
	recording_free(&recording);
	room_close(room);
	return finding.legality;
}

/* Runs in a child process, to measure its memory. `illegal` files must have a violation. */
[[noreturn]] static void check_files(const char *pattern, unsigned illegal, int answer)
{
	double took[2] = {0};
	unsigned found = 0;
	glob_t files = {0};

	if (glob(pattern, 0, NULL, &files) != 0)
		_exit(1);
	for (size_t i = 0; i < files.gl_pathc; i++) {
		struct input input;

		if (!input_read(files.gl_pathv[i], INT32_MAX, &input))
			_exit(1);
		found += check_text(input.text, input.size, &took[0], &took[1]) == ILLEGAL;
		free(input.text);
	}
	_exit(found != illegal || write(answer, took, sizeof(took)) != sizeof(took));
}

static void recorded(const char *name, const char *pattern, unsigned illegal)
{
	double took[2] = {0};
	struct rusage usage = {0};
	int ends[2], status = 1;
	char full[64];

	if (!bench_wanted(name) || pipe(ends) != 0)
		return;
	fflush(NULL);
	pid_t child = fork();

	if (child == 0)
		check_files(pattern, illegal, ends[1]);
	if (child < 0 || wait4(child, &status, 0, &usage) != child || status != 0 ||
	    read(ends[0], took, sizeof(took)) != sizeof(took)) {
		printf("%s: NOT THE RIGHT VERDICTS\n", name);
		bench_failed = true;
	}
	close(ends[0]);
	close(ends[1]);
	bench_report(name, took[1] * 1e3, "ms to check");
	snprintf(full, sizeof(full), "%s.read", name);
	bench_report(full, took[0] * 1e3, "ms");
	snprintf(full, sizeof(full), "%s.memory", name);
	bench_report(full, (double)usage.ru_maxrss / 1024, "MiB, peak of the process");
}

/* Returns a malloced history of one register whose clients always have an operation open. */
static char *register_history(unsigned operations, unsigned clients, size_t *size)
{
	static const char *const types[] = {"invoke", "ok"};
	char *text = NULL;
	FILE *out = open_memstream(&text, size);
	uint64_t value = 0, time = 0;

	if (!out)
		exit(70);
	for (unsigned i = 0; i < 2 * (operations + clients); i++) {
		/* All clients invoke an operation, and then all operations return. */
		unsigned client = i % clients, turn = i / clients;
		bool writes = (turn / 2 + client) % 2, ends = turn % 2;

		if (ends && writes)
			value = turn / 2 * clients + client + 1;
		fprintf(out,
			"{\"index\":%u,\"process\":%u,\"type\":\"%s\",\"f\":\"%s\",\"key\":\"k0\","
			"\"value\":",
			i, client, types[ends], writes ? "write" : "read");
		if (writes)
			fprintf(out, "%u", turn / 2 * clients + client + 1);
		else if (ends && value)
			fprintf(out, "%" PRIu64, value);
		else
			fputs("null", out);
		fprintf(out, ",\"time\":%" PRIu64 "}\n", time += 100);
	}
	fclose(out);
	return text;
}

static void a_million_operations(void)
{
	enum { OPERATIONS = 1000000, CLIENTS = 50 };
	double reading = 0, checking = 0;
	size_t size;

	if (!bench_wanted("check_jsonl_1m"))
		return;
	char *text = register_history(OPERATIONS, CLIENTS, &size);

	if (check_text(text, size, &reading, &checking) != LEGAL) {
		printf("check_jsonl_1m: NOT THE RIGHT VERDICT\n");
		bench_failed = true;
	}
	free(text);
	bench_report("check_jsonl_1m.read", reading, "s");
	bench_report("check_jsonl_1m.read_pace", (double)size / reading / 1e6, "MB/s");
	bench_report("check_jsonl_1m", checking, "s to check");
}

void bench_histories(void)
{
	recorded("check_etcd_30", "tests/data/histories/porcupine/jepsen/*.log", 17);
	recorded("check_redis_latency", "tests/data/histories/redis/redis-extreme*/history.txt", 1);
	a_million_operations();
}

/* Reports the cost of checking a run's history as a percentage of the cost of the run. */
void bench_witness(struct theatre *theatre)
{
	enum { RUNS = 1000 };
	static double shares[RUNS];

	if (!bench_wanted("check_witness"))
		return;
	struct linearizability_room *room = linearizability_room();
	struct scenario *scenario = bench_raft_scenario("nodes: 3", BENCH_WRITES_100,
							"run: {duration: 10s}");

	for (unsigned i = 0; i < RUNS; i++) {
		struct run_options options = {.seed = i + 1, .duration_max = scenario->duration};
		struct run_result result;
		struct linearizability found;
		struct operation *operations;
		double start = bench_cpu_seconds();

		run_scenario(theatre, scenario, &options, &result);
		double ran = bench_cpu_seconds();
		size_t count = operations_of(theatre_world(theatre), room, &operations);

		linearizable(room, scenario->groups[0].app->model, operations, count, 1000, &found);
		shares[i] = 100 * (bench_cpu_seconds() - ran) / (ran - start);
		bench_must_hold("check_witness", &result);
		bench_failed |= !found.by_witness;
	}
	bench_sort(shares, RUNS);
	bench_report("check_witness", (shares[RUNS / 2 - 1] + shares[RUNS / 2]) / 2,
		     "% of the cost of a 10 s run, median");
	bench_report("check_witness.p99", shares[RUNS * 99 / 100], "%");
	linearizability_room_free(room);
	scenario_free(scenario);
}
