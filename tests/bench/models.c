/* Speed of `ordeal check` on containers, locks, keys with versions and banks. */
#include "tests/bench/bench.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "sim/base/array.h"
#include "sim/base/memory.h"
#include "sim/histories/file_check.h"
#include "tests/consistency/families.h"

enum { CLIENTS = 10, UNKNOWN_ONE_IN = 200, PERMITS = 3, ACCOUNTS = 8, TEXT_MAX = 96 };

/* An operation is invoked, takes effect and returns in three separate steps. */
struct client {
	enum { IDLE, INVOKED, EXECUTED } phase;
	unsigned process, holds, seen;
	bool writes, failed;
	unsigned value, condition;
	unsigned from, to; /* The accounts of a transfer of `value`. */
	const char *name;
	char argument[TEXT_MAX], result[TEXT_MAX];
};

struct generator {
	const struct model *model; /* NULL for a bank. */
	uint64_t random;
	bool lies;          /* The next operation that can be wrong is wrong. */
	unsigned *elements; /* Of a container. */
	unsigned size;      /* Of `elements`, or the number of holds. */
	unsigned value, version;
	int balances[ACCOUNTS];
};

static unsigned below(struct generator *generator, unsigned limit)
{
	return (unsigned)(mixed(++generator->random) % limit);
}

static void choose_request(struct generator *generator, struct client *client, unsigned number)
{
	const struct model *model = generator->model;
	char *argument = client->argument;

	client->writes = below(generator, 2);
	client->value = number;
	client->condition = client->seen;
	snprintf(argument, TEXT_MAX, "nil");
	if (!model) {
		client->name = client->writes ? "transfer" : "read";
		client->value = 1 + below(generator, 5);
		client->from = below(generator, ACCOUNTS);
		client->to = (client->from + 1 + below(generator, ACCOUNTS - 1)) % ACCOUNTS;
		if (client->writes)
			snprintf(argument, TEXT_MAX, "{:from %u :to %u :amount %u}", client->from,
				 client->to, client->value);
	} else if (model_is_lock(model)) {
		client->writes = !client->holds || generator->lies ||
				 (model == &model_reentrant_lock && client->holds == 1 &&
				  below(generator, 2));
		client->name = client->writes ? "acquire" : "release";
		snprintf(argument, TEXT_MAX, "{:client %u}", client->process % CLIENTS);
	} else if (model_is_container(model)) {
		client->name = model->operations[!client->writes].name;
		if (client->writes)
			snprintf(argument, TEXT_MAX, "%u", number);
	} else {
		client->name = client->writes ? "put" : "get";
		if (client->writes && number % 2)
			snprintf(argument, TEXT_MAX, "{:value %u :version %u}", number,
				 client->seen);
		else if (client->writes)
			snprintf(argument, TEXT_MAX, "%u", number);
	}
}

static void execute_on_container(struct generator *generator, struct client *client)
{
	if (client->writes) {
		generator->elements[generator->size++] = client->value;
	} else if (generator->size) {
		const unsigned last = generator->size - 1;
		const unsigned at = generator->model == &model_stack ? last
								     : below(generator, last + 1);

		/* The element 0 is never added. */
		snprintf(client->result, TEXT_MAX, "%u",
			 generator->lies ? 0 : generator->elements[at]);
		generator->elements[at] = generator->elements[--generator->size];
	}
}

static void execute_on_lock(struct generator *generator, struct client *client)
{
	const bool allowed = generator->model == &model_semaphore
				     ? generator->size < PERMITS
				     : generator->size == client->holds;

	client->failed = client->writes && !allowed && !generator->lies;
	if (client->failed)
		return;
	client->holds = client->writes ? client->holds + 1 : client->holds - 1;
	generator->size = client->writes ? generator->size + 1 : generator->size - 1;
}

static void execute_on_key(struct generator *generator, struct client *client)
{
	if (client->writes && client->value % 2 && client->condition != generator->version) {
		snprintf(client->result, TEXT_MAX, ":ErrVersion");
		return;
	}
	if (client->writes) {
		generator->value = client->value;
		generator->version += generator->model == &model_versioned_kv
					      ? 1
					      : 1 + below(generator, 3);
	}
	client->seen = generator->version;
	if (generator->version)
		snprintf(client->result, TEXT_MAX, "{:value %u :version %u}", generator->value,
			 generator->version - (generator->lies ? 20 : 0));
}

static void execute_on_bank(struct generator *generator, struct client *client)
{
	int *balances = generator->balances;

	if (client->writes) {
		balances[client->from] -= generator->lies ? 0 : (int)client->value;
		balances[client->to] += (int)client->value;
		return;
	}
	size_t used = 0;

	for (unsigned i = 0; i < ACCOUNTS && used < TEXT_MAX; i++)
		used += (size_t)snprintf(client->result + used, TEXT_MAX - used, "%s%u %d%s",
					 i ? "" : "{", i, balances[i],
					 i + 1 < ACCOUNTS ? " " : "}");
}

static void execute(struct generator *generator, struct client *client)
{
	memcpy(client->result, client->argument, TEXT_MAX);
	client->failed = false;
	if (!generator->model)
		execute_on_bank(generator, client);
	else if (model_is_lock(generator->model))
		execute_on_lock(generator, client);
	else if (model_is_container(generator->model))
		execute_on_container(generator, client);
	else
		execute_on_key(generator, client);
}

static void print_event(FILE *out, const struct client *client, const char *type, const char *value)
{
	fprintf(out, "{:process %u :type :%s :f :%s :value %s}\n", client->process, type,
		client->name, value);
}

/* Writes a history of one object. In a broken one, the last 1,000 operations may be wrong. */
static void generate(FILE *out, const struct model *model, unsigned operations, bool broken)
{
	struct generator generator = {.model = model,
				      .elements = array_new(operations, sizeof(unsigned))};
	struct client clients[CLIENTS] = {0};

	for (unsigned i = 0; i < CLIENTS; i++)
		clients[i].process = i;
	for (unsigned invoked = 0; invoked < operations;) {
		struct client *client = &clients[below(&generator, CLIENTS)];

		generator.lies = broken && invoked + 1000 > operations;
		if (client->phase == IDLE) {
			choose_request(&generator, client, ++invoked);
			print_event(out, client, "invoke", client->argument);
			client->phase = INVOKED;
			continue;
		}
		const bool times_out = !below(&generator, 2 * UNKNOWN_ONE_IN);

		if (client->phase == INVOKED && !times_out) {
			execute(&generator, client);
			client->phase = EXECUTED;
			continue;
		}
		print_event(out, client,
			    times_out        ? "info"
			    : client->failed ? "fail"
					     : "ok",
			    times_out ? client->argument : client->result);
		client->process += times_out ? CLIENTS : 0;
		client->phase = IDLE;
	}
	free(generator.elements);
}

/* Returns the CPU seconds to read and check a generated history, and to explain a violation. */
static double measure(const char *model, unsigned operations, bool broken)
{
	struct file_check_options options = {.size_max = INT32_MAX,
					     .budget_units = CHECK_BUDGET_FILE};
	struct file_check *checked = array_new(1, sizeof(*checked));
	struct file_check_error error;
	struct room *room = room_open();
	char path[] = "/tmp/ordeal-bench-XXXXXX";
	FILE *out = memory_checked(fdopen(mkstemp(path), "w"));

	subject_named(model, &options.subject);
	options.permits = options.subject.model == &model_semaphore ? PERMITS : 0;
	generate(out, options.subject.model, operations, broken);
	checked->path = path;
	const double start = bench_cpu_seconds();
	const bool ran = fclose(out) == 0 && file_check_read(checked, &options, &error) &&
			 file_check_run(room, checked, &options, &error);
	const double seconds = bench_cpu_seconds() - start;

	if (!ran || file_check_verdict(checked).legality != (broken ? ILLEGAL : LEGAL)) {
		printf("%s, %u operations: NOT THE RIGHT VERDICT\n", model, operations);
		bench_failed = true;
	}
	unlink(path);
	file_check_free(checked);
	free(checked);
	room_close(room);
	return seconds;
}

void bench_models(void)
{
	enum { OPERATIONS = 100000, GROWTH_MAX = 8 };
	static const char *const names[] = {"versioned-kv", "revisioned-kv",  "unordered-queue",
					    "total-queue",  "stack",          "semaphore",
					    "owned-mutex",  "reentrant-lock", "overdraft-bank"};

	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
		char name[64], full[80];

		snprintf(name, sizeof(name), "check_model_%s", names[i]);
		if (!bench_wanted(name))
			continue;
		const double valid = measure(names[i], OPERATIONS, false);
		const double invalid = measure(names[i], OPERATIONS, true);

		bench_report_time(name, valid * 1e3, "ms for 100,000 operations",
				  BENCH_MODEL_MS_MAX);
		snprintf(full, sizeof(full), "%s.invalid", name);
		bench_report_time(full, invalid * 1e3, "ms", BENCH_MODEL_MS_MAX);
		snprintf(full, sizeof(full), "%s.growth", name);
		bench_report_at_most(full, measure(names[i], 4 * OPERATIONS, false) / valid,
				     "times as long for 4 times the operations", GROWTH_MAX);
	}
}
