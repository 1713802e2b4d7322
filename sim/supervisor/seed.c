/* See seed.h. */
#include "sim/supervisor/seed.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/base/memory.h"
#include "sim/server_config/placeholders.h"
#include "sim/supervisor/effects.h"
#include "sim/supervisor/host_limits.h"
#include "sim/supervisor/net/net.h"
#include "sim/supervisor/search_path.h"
#include "sim/supervisor/seed_cache.h"

enum { OUTPUT_LINES = 30, OUTPUT_LINE_BYTES = 1000 };
/* The wall clock starts early, so that the time stamps of the files are in the past of a run. */
enum { DURATION_MAX_S = 120, HEAD_START_S = 3600, UPTIME_S = 100, RANDOM_SEED = 1 };
enum { SLICE_NS = 500000 };

struct inputs {
	struct files_input *list; /* It owns the paths. */
	size_t count;
};

struct seed {
	json_t *settings; /* All that the commands can see: `seed`, `files` and `env`. */
	unsigned node;    /* The first node of the group, whose name and texts the machine has. */
	struct files_archive archive;
};

/* The machine that runs the commands. */
struct preparation {
	struct node_program program; /* The first member, so that on_line() finds the others. */
	struct host host;
	struct supervised_node node;
	unsigned pending_syncs;
	char lines[OUTPUT_LINES][OUTPUT_LINE_BYTES]; /* A ring with the end of the output. */
	size_t line_count;
};

/* ---- Host files ------------------------------------------------------------------------------ */

static struct inputs take_inputs(void)
{
	struct inputs inputs;
	const struct files_input *taken = files_take_inputs(&inputs.count);

	inputs.list = array_new(inputs.count + 1, sizeof(*inputs.list));
	for (size_t i = 0; i < inputs.count; i++) {
		inputs.list[i] = taken[i];
		inputs.list[i].path = copy_text(taken[i].path);
	}
	return inputs;
}

static void repeat_inputs(const struct inputs *inputs)
{
	for (size_t i = 0; i < inputs->count; i++)
		files_repeat_input(&inputs->list[i]);
}

static void free_inputs(struct inputs *inputs)
{
	for (size_t i = 0; i < inputs->count; i++)
		free((char *)inputs->list[i].path);
	free(inputs->list);
}

/* ---- Running the commands -------------------------------------------------------------------- */

static void on_line(void *program, const char *line, size_t size)
{
	struct preparation *preparation = program;

	(void)size;
	search_path_check_line(&preparation->node, line);
	snprintf(preparation->lines[preparation->line_count++ % OUTPUT_LINES], OUTPUT_LINE_BYTES,
		 "%s", line);
}

static void on_exec(const struct machine *machine, const char *name, const char *path)
{
	const struct preparation *preparation = machine->config.host;

	search_path_check(&preparation->node, name, path);
}

static void on_sync(struct machine *machine)
{
	struct preparation *preparation = machine->config.host;

	preparation->pending_syncs++;
}

static void drop_packet(struct machine *machine, const struct net_packet *packet)
{
	(void)machine;
	(void)packet;
}

static bool refuses_closed_port(struct machine *machine, uint16_t port)
{
	(void)machine;
	(void)port;
	return false;
}

static void power_on(struct preparation *preparation)
{
	struct supervised_node *node = &preparation->node;
	char name[NET_TEXT_MAX];

	node->machine = machine_create(
		&(struct machine_config){.hostname = net_node_name(node->number, name),
					 .seed = RANDOM_SEED,
					 .monotonic_ns = UPTIME_S * SECOND,
					 .realtime_ns = NODE_EPOCH - HEAD_START_S * SECOND,
					 .spin_limit_ms = node->host->spin_limit_ms,
					 .host = preparation});
	node->machine->on_exec = on_exec;
	net_boot(node->machine, &(struct net_setup){.node = node->number,
						    .node_count = node->number + 1,
						    .seed = RANDOM_SEED,
						    .send = drop_packet,
						    .refuses_closed_port = refuses_closed_port});
	files_boot(node->files, node->machine);
}

/* Runs the machine until the command has ended or the time is up. Syncs finish at once. */
static void await_end(struct preparation *preparation)
{
	const int64_t limit = (UPTIME_S + DURATION_MAX_S) * SECOND;
	struct machine *machine = preparation->node.machine;

	while (!preparation->program.ended && machine_now(machine) <= limit) {
		uint64_t calls = machine->calls;
		int64_t deadline = machine_run(machine, machine_now(machine) + SLICE_NS);
		bool idle = calls == machine->calls && !preparation->pending_syncs;

		net_flush(machine);
		for (; preparation->pending_syncs; preparation->pending_syncs--)
			files_sync_done(preparation->node.files, FILES_SYNCED);
		if (idle && !preparation->program.ended)
			machine_advance(machine, deadline <= limit ? deadline : limit + 1);
	}
}

static void report_failure(const struct preparation *preparation, size_t step)
{
	const struct machine *machine = preparation->node.machine;
	const struct unsupported_call *call = machine_unsupported(machine, 0);
	const json_t *commands = json_object_get(preparation->node.settings, "seed");
	const char *name = json_string_value(json_array_get(json_array_get(commands, step), 0));
	const json_t *settings = settings_of_node(preparation->host.settings,
						  preparation->node.number);
	const char *install = json_string_value(json_object_get(settings, "install"));
	size_t count = preparation->line_count;
	char end[NODE_CAUSE_MAX];

	for (size_t i = count > OUTPUT_LINES ? count - OUTPUT_LINES : 0; i < count; i++)
		effect_with_text("log", NULL, "seed: %s", preparation->lines[i % OUTPUT_LINES]);
	if (machine->failure)
		snprintf(end, sizeof(end), "cannot continue: ");
	else if (preparation->program.ended)
		programs_describe_end(preparation->program.status, end, sizeof(end));
	else
		snprintf(end, sizeof(end), "did not end within %d simulated seconds",
			 DURATION_MAX_S);
	effect_with_text("error", NULL, "command %zu of server.seed (%.40s) %s%s%s%s%s%s", step + 1,
			 name, end, machine->failure ? machine->failure : "",
			 call ? "; it used the unsupported call " : "", call ? call->name : "",
			 install ? "; if a program is missing or the wrong one: " : "",
			 install ? install : "");
}

/* A command that expands to no words is skipped. */
static bool run_commands(struct preparation *preparation)
{
	struct supervised_node *node = &preparation->node;
	struct node_program *program = &preparation->program;
	json_t *commands = json_object_get(node->settings, "seed");

	for (size_t step = 0; step < json_array_size(commands); step++) {
		if (!json_array_size(json_array_get(commands, step)))
			continue;
		*program = (struct node_program){node, "seed", .output = on_line};
		if (!programs_start(program, json_array_get(commands, step), NULL, NULL))
			return false;
		await_end(preparation);
		if (!node->machine->failure && host_limits_report(node))
			return false;
		if (node->machine->failure || !program->ended || program->status != 0) {
			report_failure(preparation, step);
			return false;
		}
	}
	return true;
}

/* Fills `files`. Processes that the commands have left behind are killed. */
static bool prepare(struct files *files, const struct seed *seed, const struct host *host)
{
	struct preparation *preparation = array_new(1, sizeof(*preparation));
	struct supervised_node *node = &preparation->node;

	preparation->host = (struct host){.settings = host->settings,
					  .spin_limit_ms = host->spin_limit_ms};
	node->host = &preparation->host;
	node->number = seed->node;
	node->settings = seed->settings;
	node->files = files;
	bool done = programs_install(node);

	if (done) {
		power_on(preparation);
		done = run_commands(preparation);
		machine_kill(node->machine);
		net_shutdown(node->machine);
		machine_destroy(node->machine);
	}
	free(preparation);
	return done;
}

/* ---- Seeds ----------------------------------------------------------------------------------- */

/* Runs the commands, and adds their files to the cache under `key`. */
static bool create(struct seed *seed, const char *key, const struct host *host)
{
	struct inputs of_run = take_inputs();
	struct text lookups = {0};
	struct files *files = files_new(
		&(struct files_setup){.sync = on_sync, .lookups = &lookups});
	bool done = prepare(files, seed, host);
	struct inputs inputs = take_inputs();

	if (done &&
	    !seed_cache_add(key, &lookups, inputs.list, inputs.count, files, &seed->archive)) {
		effect_with_text("error", NULL, "server.seed: too many files are open");
		done = false;
	}
	files_free(files);
	free(lookups.bytes);
	repeat_inputs(&of_run);
	repeat_inputs(&inputs);
	free_inputs(&of_run);
	free_inputs(&inputs);
	return done;
}

/* The directory counts, because relative commands start from it. The caller frees the text. */
static char *key_for(const struct seed *seed, const struct host *host)
{
	char *directory = placeholders_directory(host->settings);
	char *json = memory_checked(json_dumps(seed->settings, JSON_COMPACT));
	struct text key = {0};

	text_add(&key, "%u %s %s", seed->node, json, directory ? directory : "");
	free(json);
	free(directory);
	return key.bytes;
}

struct seed *seed_acquire(const struct host *host, unsigned node, unsigned node_count)
{
	const json_t *settings = settings_of_node(host->settings, node);
	const unsigned first = settings_peers(host->settings, node, node_count).first;
	struct placeholder_scope scope = {host->settings, first, node_count, false, ""};
	json_t *used = json_pack("{s:O, s:O*, s:O*}", "seed", json_object_get(settings, "seed"),
				 "files", json_object_get(settings, "files"), "env",
				 json_object_get(settings, "env"));
	json_t *expanded = placeholders_expand(&scope, used);

	json_decref(used);
	if (!expanded) {
		effect_with_text("error", NULL, "server: %s", scope.why);
		return NULL;
	}
	struct seed seed = {.settings = expanded, .node = first};
	char *key = key_for(&seed, host);
	bool ready = seed_cache_find(key, &seed.archive) || create(&seed, key, host);

	free(key);
	if (ready)
		return memcpy(array_new(1, sizeof(seed)), &seed, sizeof(seed));
	json_decref(expanded);
	return NULL;
}

void seed_release(struct seed *seed)
{
	if (!seed)
		return;
	seed_cache_release();
	json_decref(seed->settings);
	free(seed);
}

bool seed_install(const struct seed *seed, struct supervised_node *node)
{
	files_unpack(node->files, seed->archive);
	return programs_write_files(node, seed->settings);
}
