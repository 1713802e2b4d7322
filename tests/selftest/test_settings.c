/*
 * No setting is silently ignored. Each case of tests/data/settings/cases.txt runs with and without
 * its setting, on each kind of system. The two runs must differ, or an error or a warning must name
 * the setting. If a warning says that it does not apply, the runs must be equal.
 * Each setting must also appear in the heading of a summary.
 *
 * A seeded sample runs, or all cases in make test-all. ONLY_SETTING=TEXT,... selects the cases
 * whose key contains one of the texts, and +TEXT the repeated cases whose settings contain it.
 */
#include <inttypes.h>
#include <unistd.h>

#include "protocols/common/mix.h"
#include "sim/base/input.h"
#include "sim/base/status.h"
#include "sim/cli/summary/summary_parts.h"
#include "sim/scenario/ignored/ignored.h"
#include "sim/search/frames.h"
#include "tests/cli/shell.h"
#include "tests/contended.h"
#include "tests/samples.h"
#include "tests/tests.h"

enum { SYSTEMS = 5, CASES_MAX = 2000, SAMPLED_SEEDS = 60 };
#define SAMPLE_ONE_IN by_level(200, 40, 1)

/* ---- The cases ------------------------------------------------------------------------------- */

static struct setting_case {
	const char *key, *value, *context, *output;
	const char *disabler; /* In a repeated case, the settings that may disable its key. */
	unsigned tries, refusals;
} cases[CASES_MAX];
static unsigned case_count, systems_tried, brief_faults;
static struct input case_file;

/* Returns the next field of a line without its spaces, or "" if there is none. */
static char *next_field(char **line)
{
	static char none[1];
	char *field = *line ? strsep(line, "|") : NULL;

	for (size_t end = field ? strlen(field) : 0; end && field[end - 1] == ' '; end--)
		field[end - 1] = '\0';
	return field ? field + strspn(field, " ") : none;
}

static bool starts_with(const char *text, const char *start)
{
	return strncmp(text, start, strlen(start)) == 0;
}

/* Repeats each earlier case whose key starts with one of the prefixes. */
static void repeat_cases(char *prefixes, const char *disabler)
{
	unsigned earlier = case_count;

	for (char *prefix; (prefix = strsep(&prefixes, " "));) {
		unsigned before = case_count;

		for (unsigned i = 0; i < earlier; i++) {
			if (cases[i].disabler || !starts_with(cases[i].key, prefix))
				continue;
			CU_ASSERT_FATAL(case_count < CASES_MAX);
			cases[case_count] = cases[i];
			cases[case_count++].disabler = disabler;
		}
		CU_ASSERT(case_count > before);
	}
}

static void read_cases(void)
{
	if (case_count)
		return;
	CU_ASSERT_FATAL(input_read("tests/data/settings/cases.txt", FILE_MAX, &case_file));
	for (char *rest = case_file.text, *line; (line = strsep(&rest, "\n"));) {
		if (!*line || *line == '#')
			continue;
		if (*line == '+') {
			char *prefixes = next_field(&line) + 1;

			repeat_cases(prefixes, next_field(&line));
			continue;
		}
		CU_ASSERT_FATAL(case_count < CASES_MAX);
		struct setting_case *added = &cases[case_count++];

		added->key = next_field(&line);
		added->value = next_field(&line);
		added->context = next_field(&line);
		added->output = next_field(&line);
	}
}

static const struct setting_case *case_named(const char *key)
{
	for (unsigned i = 0; i < case_count; i++)
		if (strcmp(cases[i].key, key) == 0)
			return &cases[i];
	return NULL;
}

/* ---- Completeness ---------------------------------------------------------------------------- */

static void require_case(const char *prefix, const char *name)
{
	char key[200];

	snprintf(key, sizeof(key), "%s%s", prefix, name);
	if (!case_named(key))
		printf("\n  tests/data/settings/cases.txt has no case for %s", key);
	CU_ASSERT_PTR_NOT_NULL(case_named(key));
}

/* Writes the start of the names of a section's cases. Those of "server.client.read for http" start
 * with "server.client.http.read.". */
static void case_prefix(enum section section, char *prefix, size_t room)
{
	const char *name = section_names[section], *type = strstr(name, " for ");
	const char *below = type ? name + strlen("server.client") : NULL;

	if (section == IN_SCENARIO)
		prefix[0] = '\0';
	else if (type)
		snprintf(prefix, room, "server.client.%s%.*s.", type + strlen(" for "),
			 (int)(type - below), below);
	else
		snprintf(prefix, room, "%s.", name);
}

static void every_key_and_fault_has_a_case(void)
{
	char prefix[100];

	read_cases();
	for (const struct key *key = schema; key->name; key++) {
		case_prefix(key->section, prefix, sizeof(prefix));
		/* The case of `server.client` changes its `type`. */
		if (key->type != TYPE_SECTION && key->type != TYPE_SERVER_SECTION &&
		    key->type != TYPE_SERVER && key->type != TYPE_MAELSTROM &&
		    key->type != TYPE_CLIENT_REQUEST && key->section != IN_CLIENT)
			require_case(prefix, key->name);
	}
	for (unsigned kind = 0; kind < FAULT_KINDS; kind++)
		require_case("fault ", fault_name(kind));
}

/* ---- The systems ----------------------------------------------------------------------------- */

/* The default warm-up ends at the first fault, so even a fault without an effect would change it.
 */
#define COMMON                                                                                     \
	"scenario: 1\nname: s\nplots: []\nworkload: {clients: 3, timeout: 300ms}\n"                \
	"run: {duration: 300ms, warmup: 0s, seeds: 1, max_events: 2000}\n"

struct system {
	const char *name, *build, *scenario;
	bool explores;
};

static const struct system plugin = {
	"plug-in",
	"cc -shared -fPIC -I$HERE $D/plugin.c -o p.so && "
	"cc -shared -fPIC -I$HERE $D/plugin.c -DREFUSES -o refuses.so",
	COMMON "cluster: {protocol: ./p.so, nodes: 3, app: register}\n", false};
static const struct system external = {
	"external", "cc $D/node.c -o node",
	COMMON "cluster: {exec: ./node <&3 >&4, nodes: 3, app: register}\n", false};
static const struct system server = {
	"server",
	"cp $BUILT/supervisor/clients/store $BUILT/selftest/programs/workload_server . && "
	"cc $D/witness.c -o witness && cc -shared -fPIC $HERE/tests/sql/mock/library.c -o "
	"libpq.so.5 && cp libpq.so.5 libmariadb.so.3",
	COMMON "cluster: {nodes: 3}\nserver:\n  command: ./store\n  timeout: 50ms\n"
	       "  split_reads: false\n  ports: {client: 8080}\n"
	       "  processes: [{name: witness, command: ./witness all}]\n"
	       "  client:\n    type: http\n"
	       "    read: {path: \"/kv/{{key}}\", value: \"value=([^ ]*)\"}\n"
	       "    write: {path: \"/kv/{{key}}\", body: \"{{value}}\"}\n",
	false};
static const struct system maelstrom = {
	"maelstrom",
	"cp $BUILT/maelstrom/programs/store . && "
	"cp $BUILT/maelstrom/programs/workloads recorded && cc $D/witness.c -o witness && "
	"cp $BUILT/selftest/programs/stalling_maelstrom stalling && "
	"cp $D/maelstrom.sh .",
	COMMON "cluster: {nodes: 3}\nmaelstrom:\n  command: ./maelstrom.sh store synced\n"
	       "  faults: [partition, kill, power-cut, pause, clock, loss, duplicate]\n",
	false};
static const struct system exploration = {
	"explore", "cc -shared -fPIC -I$HERE $HERE/sim/cli/template/protocol.c -o p.so",
	"scenario: 1\nname: s\nworkload: {clients: 3}\n"
	"cluster: {protocol: ./p.so, nodes: 3, app: register}\n",
	true};

/* ---- One run --------------------------------------------------------------------------------- */

struct settings {
	char *list[SETTINGS_MAX];
	unsigned count;
	bool elsewhere; /* The context is for another system. */
};

static void add_setting(struct settings *settings, const char *path, const char *value)
{
	struct text text = {0};

	CU_ASSERT_FATAL(settings->count < SETTINGS_MAX);
	text_add(&text, "%s%s%s", path, value ? "=" : "", value ? value : "");
	unsigned i = 0;

	while (i < settings->count &&
	       strncmp(settings->list[i], text.bytes, strcspn(text.bytes, "=") + 1) != 0)
		i++;
	settings->count += i == settings->count;
	free(settings->list[i]); /* It replaces an earlier setting of the same key. */
	settings->list[i] = text.bytes;
}

static void free_settings(struct settings *settings)
{
	while (settings->count)
		free(settings->list[--settings->count]);
}

static void add_context(struct settings *settings, const struct system *system, const char *context)
{
	char *copy = copy_text(context);

	for (char *part = copy, *next; part && *part; part = next) {
		next = strstr(part, " ; ");
		if (next) {
			*next = '\0';
			next += strlen(" ; ");
		}
		if (starts_with(part, "only "))
			settings->elsewhere |= strcmp(part + strlen("only "), system->name) != 0;
		else if (*part == '@')
			add_context(settings, system, case_named(part)->value);
		else
			add_setting(settings, part, NULL);
	}
	free(copy);
}

/* Adds the case's own setting. A fault comes before those of the context. */
static void add_case(struct settings *settings, const struct setting_case *tried)
{
	const char *key = tried->key, *others = strstr(tried->context, "faults=[");
	struct text path = {0}, value = {0};

	if (starts_with(key, "fault ")) {
		text_add(&path, "faults");
		text_add(&value, "[{at: 60ms, %s}%s%s", tried->value, others ? ", " : "]",
			 others ? others + strlen("faults=[") : "");
	} else if (starts_with(key, "per_node.NODE")) {
		text_add(&path, "per_node.n1%s", key + strlen("per_node.NODE"));
	} else if (starts_with(key, "process.messages.KIND")) {
		text_add(&path, "process.messages.clients%s", strrchr(key, '.'));
	} else if (starts_with(key, "server.commands.NAME")) {
		text_add(&path, "server.commands.a%s", key + strlen("server.commands.NAME"));
	} else if (starts_with(key, "server.client.")) {
		text_add(&path, "server.client%s", strchr(key + strlen("server.client."), '.'));
	} else if (starts_with(key, "workload.rate.")) {
		text_add(&path, "workload.rate.2%s", key + strlen("workload.rate"));
	}
	add_setting(settings, path.size ? path.bytes : key,
		    value.size ? value.bytes : tried->value);
	free(path.bytes);
	free(value.bytes);
}

/* Returns a digest of the sampled configurations, from `disk` on. The setting itself precedes
 * that section. No sampled configuration may have a setting that does not apply. */
static uint64_t sample(const struct settings *settings)
{
	static struct complaints complaints;
	char error[SETTING_ERROR_MAX], here[4096];
	struct setting_list list = {0};
	uint64_t digest = 0;

	for (unsigned i = 0; i < settings->count; i++)
		CU_ASSERT(setting_list_add(&list, settings->list[i], error));
	complaints.count = complaints.odd_count = 0;
	CU_ASSERT_FATAL(getcwd(here, sizeof(here)) && chdir(getenv("T")) == 0);
	struct scenario *frame = frame_read("s.yaml", &list, &complaints);

	for (uint64_t seed = 1; frame && seed <= SAMPLED_SEEDS; seed++) {
		char *text = world_text(frame, seed);

		const char *disk = strstr(text, "\ndisk:");

		for (const char *at = disk ? disk : strstr(text, "\nworkload:"); at && *at; at++)
			digest = digest * 31 + (unsigned char)*at;
		scenario_free(contended_parse("s.yaml", text, strlen(text), &complaints));
		for (unsigned i = 0; i < complaints.odd_count; i++) {
			const char *warning = complaints.odd[i].text;
			bool ignored = strstr(warning, "does not apply") ||
				       strstr(warning, "has no effect");

			if (ignored)
				printf("\n  sample %" PRIu64 ": %s", seed, warning);
			CU_ASSERT(!ignored);
		}
		free(text);
	}
	CU_ASSERT(chdir(here) == 0);
	scenario_free(frame);
	setting_list_free(&list);
	return digest;
}

/* Leaves the observations in the file `result`, and the messages in `result`.err. */
static int run(const struct system *system, const struct settings *settings, const char *output,
	       const char *result)
{
	struct text line = {0};

	text_add(&line, "$HERE/tests/data/settings/observe.sh %s %s",
		 system->explores ? "explore"
		 : *output        ? output
				  : "behaviour",
		 result);
	for (unsigned i = 0; i < settings->count; i++) {
		CU_ASSERT_PTR_NULL(strchr(settings->list[i], '\''));
		text_add(&line, " --set '%s'", settings->list[i]);
	}
	int status = shell(line.bytes);

	free(line.bytes);
	return status;
}

/* ---- The comparison -------------------------------------------------------------------------- */

/* Returns whether a message that only the second run has matches the pattern. */
static bool is_reported(const char *pattern, const char *name)
{
	char line[400];

	snprintf(line, sizeof(line), "grep -vxFf before.err after.err | grep -E '%s' | grep -qF %s",
		 pattern, name);
	return shell(line) == 0;
}

/* Returns whether the warning of `explore` names the key, or a section that contains it. */
static bool exploration_warns(const char *key)
{
	const char *warning = strstr(shell_text("after.err"), "exploration ignores");
	char *copy = copy_text(warning ? warning : ""), *rest = copy, *name;
	bool found = false;

	if (starts_with(key, "fault "))
		key = "faults";
	else if (strcmp(key, "expect") == 0)
		key = "expect.latency";
	while ((name = strsep(&rest, ", \n")))
		found |= *name && starts_with(key, name) &&
			 (!key[strlen(name)] || key[strlen(name)] == '.');
	free(copy);
	return found;
}

/* Returns whether a warning says that a section with the key does not apply. */
static bool section_is_reported(const char *key)
{
	const char *messages = shell_text("after.err");
	char warning[200];

	for (const char *dot = key; (dot = strchr(dot + 1, '.'));) {
		snprintf(warning, sizeof(warning), " %.*s does not apply", (int)(dot - key), key);
		if (strstr(messages, warning))
			return true;
	}
	return false;
}

static const char *flaw_of_label(const struct setting_case *tried, bool differs)
{
	if (differs)
		return "the label changes the run";
	return strstr(shell_text("out/latest/scenario.yaml"), tried->value) ? NULL
									    : "the label is lost";
}

/* Returns what is wrong with the outcome of a case, or NULL. */
static const char *flaw(const struct system *system, struct setting_case *tried,
			struct settings *settings)
{
	static char cached[2000];
	const char *name = tried->key + strlen(tried->key), *output = tried->output;
	char key[sizeof(cached)];

	while (name > tried->key && name[-1] != '.' && name[-1] != ' ')
		name--;
	snprintf(key, sizeof(key), "%s|%s|%s|%s", getenv("T"), tried->context, output,
		 tried->disabler ? tried->disabler : "");
	if (strcmp(key, cached) != 0)
		run(system, settings, output, "before");
	memcpy(cached, key, strlen(key) + 1);
	bool samples = strcmp(output, "samples") == 0 && !system->explores;
	uint64_t before = samples ? sample(settings) : 0;

	add_case(settings, tried);
	tried->tries++;
	if (run(system, settings, output, "after") == STATUS_UNUSABLE) {
		tried->refusals++;
		return NULL;
	}
	bool differs = shell("cmp -s before after") != 0 || (samples && sample(settings) != before);

	/* A release acts through the keys whose old defaults it selects. */
	const char *acting = strcmp(tried->key, "release") != 0 ? tried->key
								: "network.fast_retransmit";

	if (system->explores)
		return differs || exploration_warns(acting) ? NULL : "it is ignored";
	if (strcmp(output, "label") == 0)
		return flaw_of_label(tried, differs);
	if (strcmp(output, "origin") == 0)
		return differs || strstr(shell_text("out/latest/scenario.yaml"), "\nregression:")
			       ? "the origin reaches the run"
			       : NULL;
	if (section_is_reported(tried->key))
		return differs && !*output ? "it has an effect despite the warning" : NULL;
	if (differs && is_reported("does not apply|ha[sd] no effect", name))
		return strcmp(output, "partial") == 0 ? NULL
						      : "it has an effect despite the warning";
	return differs || is_reported("warning|never fired|had no effect", name) ? NULL
										 : "it is ignored";
}

/* A fault that lasts for a nanosecond rarely meets anything. The conditions of the run may say that
 * it had no effect only if that is true. */
static const char *flaw_of_brief_fault(const struct system *system,
				       const struct setting_case *tried, struct settings *settings)
{
	if (!starts_with(tried->key, "fault ") || strcmp(tried->output, "partial") == 0 ||
	    !strstr(tried->value, "for:") || system->explores)
		return NULL;
	add_setting(settings, "faults.1.for", "1ns");
	if (run(system, settings, "", "after") == STATUS_UNUSABLE ||
	    !is_reported("had no effect", tried->key + strlen("fault ")))
		return NULL;
	brief_faults++;
	return shell("cmp -s before after") ? "the conditions deny its effect" : NULL;
}

static void try_case(const struct system *system, struct setting_case *tried)
{
	struct settings settings = {0};

	add_context(&settings, system, tried->context);
	add_context(&settings, system, tried->disabler ? tried->disabler : "");
	const char *wrong = settings.elsewhere ? NULL : flaw(system, tried, &settings);

	if (!wrong && !settings.elsewhere && !tried->disabler)
		wrong = flaw_of_brief_fault(system, tried, &settings);
	if (wrong) {
		shell("cat after.err; diff before after | head -4 | cut -c-200");
		printf("\n  %s, %s = %s%s%s: %s\n%s", system->name, tried->key, tried->value,
		       tried->disabler ? " after " : "", tried->disabler ? tried->disabler : "",
		       wrong, shell_out());
	}
	CU_ASSERT_PTR_NULL(wrong);
	free_settings(&settings);
}

/* Returns the heading of the summary, or NULL if the scenario is invalid. The caller frees it. */
static char *heading_of(const struct settings *settings, uint64_t *hash)
{
	static struct complaints complaints;
	char error[SETTING_ERROR_MAX], here[4096];
	struct setting_list list = {0};
	struct text_stream heading = {0};

	for (unsigned i = 0; i < settings->count; i++)
		CU_ASSERT(setting_list_add(&list, settings->list[i], error));
	CU_ASSERT_FATAL(getcwd(here, sizeof(here)) && chdir(getenv("T")) == 0);
	struct scenario *scenario = scenario_read_with("s.yaml", &list, &complaints);

	if (scenario) {
		*hash = scenario->hash;
		FILE *out = text_stream_open(&heading);

		summary_print_heading(out, out, scenario, false);
		text_stream_close(&heading);
	}
	CU_ASSERT(chdir(here) == 0);
	scenario_free(scenario);
	setting_list_free(&list);
	return heading.text;
}

/* A setting that changes the runs must change the heading, unless that hides the key's value. */
static void check_heading(const struct system *system, const struct setting_case *tried)
{
	static const char *const unstated[] = {
		"name",  "shows",        "expect",     "plots",   "regression",   "run.seeds",
		"sweep", "faults.label", "host_files", "plugins", "cluster.group"};
	/* Only these keys may leave "no faults" in the heading. */
	static const char *const brief[] = {"cluster.nodes",
					    "cluster.protocol",
					    "workload.clients",
					    "workload.rate",
					    "workload.arrival",
					    "network.default.latency",
					    NULL};
	struct settings settings = {0};
	uint64_t old_hash = 0, new_hash = 0;
	bool is_exempt = *tried->key == '@' || tried->disabler ||
			 (system != &plugin && !strcmp(tried->key, "bugs")); /* It has none. */

	for (size_t i = 0; i < sizeof(unstated) / sizeof(unstated[0]); i++)
		is_exempt |= setting_is_within(tried->key, unstated[i]);
	add_context(&settings, system, is_exempt ? "" : tried->context);
	if (!is_exempt && !settings.elsewhere) {
		char *before = heading_of(&settings, &old_hash);

		add_case(&settings, tried);
		char *after = heading_of(&settings, &new_hash);
		char *hidden = text_printf("%s=...", tried->key);
		const bool is_brief = text_is_among(tried->key, brief);
		const bool is_wrong = before && after && old_hash != new_hash &&
				      ((!strcmp(before, after) && !strstr(after, hidden)) ||
				       (strstr(after, "no faults") && !is_brief));

		if (is_wrong)
			printf("\n  %s, %s = %s: %s", system->name, tried->key, tried->value,
			       after);
		CU_ASSERT(!is_wrong);
		free(hidden);
		free(after);
		free(before);
	}
	free_settings(&settings);
}

static bool is_selected(unsigned number)
{
	const char *only = getenv("ONLY_SETTING");
	char *copy = copy_text(only ? only : ""), *rest = copy, *part;
	bool selected = !only &&
			mix_after(samples_seed(1) + systems_tried, number) % SAMPLE_ONE_IN == 0;

	while (only && (part = strsep(&rest, ",")))
		selected |= strstr(cases[number].key, part) ||
			    (cases[number].disabler && *part == '+' &&
			     strstr(cases[number].disabler, part + 1));
	free(copy);
	return selected && cases[number].key[0] != '@';
}

static void try_cases(const struct system *system)
{
	/* Fuzzing must not sample the keys that these settings disable. */
	static const char *const frames[] = {"cluster.protocol=raft ; run.duration=20s",
					     "@script",
					     "workload={clients: 0}",
					     "run.safety_only=true",
					     "disk.crash=keep",
					     "workload.patience=0s"};
	char line[1000];

	read_cases();
	shell_begin();
	snprintf(line, sizeof(line), "D=$HERE/tests/data/settings; %s", system->build);
	EQUAL(shell(line), 0);
	shell_file("s.yaml", system->scenario);
	/* Without a setting, two runs must be equal. Otherwise every setting would seem to work. */
	EQUAL(run(system, &(struct settings){0}, "report", "before"), 0);
	EQUAL(run(system, &(struct settings){0}, "report", "after"), 0);
	EQUAL(shell("test -s before && cmp before after"), 0);
	CU_ASSERT_STRING_EQUAL(system->explores ? "" : shell_text("before.err"), "");
	CU_ASSERT(sample(&(struct settings){0}) != 0);
	for (unsigned i = 0; system == &plugin && i < sizeof(frames) / sizeof(frames[0]); i++) {
		struct settings settings = {0};

		add_context(&settings, system, frames[i]);
		CU_ASSERT(sample(&settings) != 0);
		free_settings(&settings);
	}
	for (unsigned i = 0; !system->explores && i < case_count; i++)
		check_heading(system, &cases[i]);
	systems_tried++;
	for (unsigned i = 0; i < case_count; i++)
		if (is_selected(i))
			try_case(system, &cases[i]);
	shell_end();
}

static void try_plugin(void)
{
	try_cases(&plugin);
}

static void try_external(void)
{
	try_cases(&external);
}

static void try_server(void)
{
	try_cases(&server);
}

static void try_maelstrom(void)
{
	try_cases(&maelstrom);
}

static void try_exploration(void)
{
	try_cases(&exploration);
}

/* Returns whether a case has the key, and is for this system. */
static bool is_tried(const char *key, const struct system *system)
{
	bool tried = false;

	for (unsigned i = 0; i < case_count && !tried; i++) {
		struct settings settings = {0};

		if (strcmp(cases[i].key, key) != 0)
			continue;
		add_context(&settings, system, cases[i].context);
		tried = !settings.elsewhere;
		free_settings(&settings);
	}
	return tried;
}

/* The section `server` or `maelstrom` makes a scenario one of that system. */
static void every_key_is_tried_on_every_system(void)
{
	static const struct system *const systems[SYSTEMS] = {&plugin, &external, &server,
							      &maelstrom, &exploration};

	read_cases();
	for (unsigned i = 0; i < case_count * SYSTEMS; i++) {
		const struct system *system = systems[i % SYSTEMS];
		const char *key = cases[i / SYSTEMS].key;

		if (*key == '@' || (starts_with(key, "server.") && system != &server) ||
		    (starts_with(key, "maelstrom.") && system != &maelstrom))
			continue;
		if (!is_tried(key, system))
			printf("\n  %s has no case for the system %s", key, system->name);
		CU_ASSERT(is_tried(key, system));
	}
}

/* A misspelled case would be refused everywhere, and test nothing. */
static void some_system_accepts_each_case(void)
{
	bool complete = test_level() == LEVEL_ALL && systems_tried == SYSTEMS;

	CU_ASSERT(!complete || getenv("ONLY_SETTING") || brief_faults > FAULT_KINDS);
	for (unsigned i = 0; complete && i < case_count; i++) {
		bool refused = cases[i].refusals == cases[i].tries;
		bool expected = strcmp(cases[i].output, "refused") == 0;

		if (!cases[i].tries || cases[i].disabler)
			continue;
		if (refused != expected)
			printf("\n  %s = %s is %s", cases[i].key, cases[i].value,
			       refused ? "refused by every system" : "not always refused");
		CU_ASSERT(refused == expected);
	}
}

CU_TestInfo settings_tests[] = {
	{"every key and fault has a case", every_key_and_fault_has_a_case},
	{"every key is tried on every system", every_key_is_tried_on_every_system},
	{"no setting is silently ignored with a plug-in", try_plugin},
	{"no setting is silently ignored with an external node", try_external},
	{"no setting is silently ignored with a server", try_server},
	{"no setting is silently ignored with a program for Maelstrom", try_maelstrom},
	{"no setting is silently ignored by exploration", try_exploration},
	{"some system accepts each case", some_system_accepts_each_case},
	CU_TEST_INFO_NULL};
