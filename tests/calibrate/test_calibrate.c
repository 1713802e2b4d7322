/* `ordeal calibrate` on systems whose times and limits are known by construction. */
#include "sim/base/json_read.h"
#include "sim/base/text_buffer.h"
#include "tests/cli/shell.h"
#include "tests/tests.h"

#define HTTP                                                                                       \
	"ports: {client: 7000}, client: {type: http, read: {path: '/{{key}}/0', refused: ^503}, "  \
	"write: {path: '/{{key}}/{{value}}', body: '', refused: ^503}}"
/* No computer is so slow that calibration would propose higher costs. */
#define COSTLY  "cost: {event: 100ms, boot: 1s, idle: 1s}, "
#define LIMITED "cluster: {nodes: 1}\nserver: {command: ./limited 3000 30, " COSTLY HTTP "}"
#define FRAGILE "--set workload.value_size_max=20B --set server.survives.restart=false "

static json_t *document;

static void begin(const char *system)
{
	char *text = text_printf("scenario: 1\nname: s\nworkload: {keys: 4}\n%s\n", system);

	shell_begin();
	shell_file("s.yaml", text);
	EQUAL(shell("cp $BUILT/selftest/awkward/* $BUILT/selftest/programs/limited ."), 0);
	free(text);
}

static void end(void)
{
	json_decref(document);
	document = NULL;
	shell_end();
}

static int calibrate(const char *options)
{
	char *command = text_printf("$ORDEAL calibrate s.yaml --json %s", options);
	const int status = shell(command);

	json_decref(document);
	document = json_loads(shell_out(), 0, NULL);
	EQUAL(json_get_integer(document, "version"), 1);
	EQUAL(json_get_integer(document, "status"), status);
	free(command);
	return status;
}

static json_t *member(const char *trial, const char *key)
{
	json_t *rows = json_object_get(document, "trials");

	for (size_t i = 0; i < json_array_size(rows); i++)
		if (!strcmp(json_get_text(json_array_get(rows, i), "name"), trial))
			return json_object_get(json_array_get(rows, i), key);
	return NULL;
}

static const char *text_of(const json_t *value)
{
	return json_is_string(value) ? json_string_value(value) : "";
}

static const char *setting(const char *path)
{
	return text_of(json_object_get(json_object_get(document, "settings"), path));
}

static void expect_between(const char *trial, const char *key, double least, double most)
{
	const double value = json_number_value(member(trial, key));

	if (value < least || value > most) {
		printf("\n%s: %s is %g, and not %g to %g\n", trial, key, value, least, most);
		CU_FAIL("the measurement differs from the design");
	}
}

/* Each system serves 20 requests per second, and has election timeouts of 20 to 40
 * s. */
static void expect_design(double boot, const char *system, const char *options)
{
	begin(system);
	EQUAL(calibrate(options), 0);
	expect_between("boot", "time", boot, boot + 43e9);
	expect_between("failover", "time", 15e9, 43e9);
	expect_between("restart-all", "time", boot, boot + 43e9);
	expect_between("load", "rate", 18, 20.1);
	CONTAINS("4/s 5/s", setting("workload.rate"));
	CONTAINS(setting("workload.arrival"), "poisson");
}

static void a_plugin_is_measured(void)
{
	expect_design(60e9,
		      "cluster: {nodes: 3, app: register, protocol: ./plugin.so, options: "
		      "{capacity: 20, boot_ms: 60000, failover_ms: 40000}}",
		      "");
	CU_ASSERT_STRING_EQUAL(setting("run.duration"), "");
	end();
}

static void programs_are_measured(void)
{
	expect_design(60e9,
		      "cluster: {nodes: 3, app: register, exec: './program external 20 0 60000 "
		      "40000 0 <&3 >&4'}",
		      "");
	end();
	expect_design(5e9,
		      "cluster: {nodes: 3}\nmaelstrom: {command: ./program maelstrom 20 0 5000 "
		      "40000 0, faults: [partition, kill]}",
		      "--set workload.skew=scrambled_zipf");
	CU_ASSERT(strtol(setting("run.duration"), NULL, 10) > 80);
	end();
	expect_design(60e9,
		      "cluster: {nodes: 3}\nserver: {command: './program {{id}} 20 0 60000 40000 "
		      "0', ready: ready, survives: {disk_errors: false}, " HTTP "}",
		      "--set workload.value_size_max=20B");
	CU_ASSERT(strtol(setting("server.timeout"), NULL, 10) >= 80);
	CONTAINS(text_of(member("timeout", "hint")), "only a cautious bound");
	end();
}

static void limits_are_found_and_failures_replay(void)
{
	begin(LIMITED);
	EQUAL(calibrate("--set workload.value_size_max=10KB"), 1);
	expect_between("clock-skew", "time", 20e9, 20e9);
	expect_between("value-size", "bytes", 2000, 2000);
	CONTAINS(text_of(member("restart-one", "finding")), "linearizability");
	CONTAINS(text_of(member("restart-one", "hint")), "--known");
	CU_ASSERT(json_is_false(
		json_object_get(member("restart-one", "exclusion"), "server.survives.restart")));
	CONTAINS(text_of(json_object_get(member("clock-skew", "exclusion"),
					 "server.survives.clock_skew")),
		 "5s");
	CONTAINS(setting("workload.value_size_max"), "2KB");
	EQUAL(json_object_size(json_object_get(document, "settings")), 1);
	EQUAL(shell("cd out && $ORDEAL run --no-plots s+calibrate/restart-one-*"), 1);
	EQUAL(shell("$ORDEAL run --no-plots out/s+calibrate/clock-skew-*"), 1);
	EQUAL(calibrate("--set workload.value_size_max=2KB --set 'server.survives={restart: false, "
			"clock_skew: 5s}'"),
	      0);
	EQUAL(json_object_size(json_object_get(document, "settings")), 0);
	CONTAINS(text_of(member("restart-one", "observed")), "outside the fault model");
	end();
}

/* The server forgets its only key, and nearly every operation overwrites that key. */
static void new_writes_do_not_hide_lost_data(void)
{
	begin(LIMITED);
	EQUAL(calibrate("--set 'workload={keys: 1, mix: {read: 1%, write: 99%}, value_size_max: "
			"20B}' "
			"--set 'server.survives={disk_errors: false, clock_skew: 1s}'"),
	      1);
	CONTAINS(text_of(member("restart-one", "finding")), "linearizability");
	CONTAINS(text_of(member("power-cut", "finding")), "linearizability");
	EQUAL(shell("$ORDEAL run --no-plots out/s+calibrate/restart-one-*"), 1);
	end();
}

static void wrong_patterns_and_clients_are_named(void)
{
	begin(LIMITED);
	EQUAL(calibrate("--set server.ready=up"), 2);
	CONTAINS(text_of(member("patterns", "observed")), "`ready: up`");
	CONTAINS(text_of(json_array_get(member("patterns", "lines"), 0)), "listening on 7000");
	EQUAL(calibrate("--set server.roles.leader=boss"), 2);
	CONTAINS(text_of(member("patterns", "observed")), "`roles.leader: boss`");
	EQUAL(calibrate("--set server.client=redis"), 2);
	CONTAINS(text_of(member("boot", "hint")), "server.client");
	end();
}

/* The client program is the register: it keeps each key in a file. */
static void only_a_stated_value_size_causes_a_warning(void)
{
	begin("cluster: {nodes: 1}\nserver:\n  command: sh -c 'echo ready; exec sleep 9999'\n"
	      "  ready: ready\n  survives: {restart: false, disk_errors: false, clock_skew: 0s}\n"
	      "  client: {type: program, command: sh client, operations: [read, write]}\n"
	      "  files:\n    client: |\n"
	      "      while read -r line; do\n"
	      "        id=${line#*msg_id\\\":} type=${line#*type\\\":\\\"}\n"
	      "        key=${line#*key\\\":} new=${line#*value\\\":} value=null\n"
	      "        file=k${key%%[!0-9]*}\n"
	      "        case $type in write*) printf '%9s\\n' ${new%%[!0-9]*} 1<>$file; esac\n"
	      "        test -s $file && read -r value <$file\n"
	      "        printf '{\"type\":\"%s_ok\",\"in_reply_to\":%s,\"value\":%s}\\n' \\\n"
	      "          ${type%%\\\"*} ${id%%[!0-9]*} $value\n"
	      "      done");
	EQUAL(calibrate(""), 0);
	CONTAINS(text_of(member("value-size", "observed")), "only short values");
	CU_ASSERT_PTR_NULL(strstr(shell_err(), "value_size"));
	EQUAL(calibrate("--set workload.value_size=1KB"), 0);
	CONTAINS(shell_err(), "value_size does not apply");
	end();
}

/* The client program is the set: it keeps the elements in a file, and does not pad them. */
static void a_set_takes_a_value_size_and_gets_a_hint(void)
{
	begin("cluster: {nodes: 1}\nserver:\n  command: sh -c 'echo ready; exec sleep 9999'\n"
	      "  ready: ready\n  survives: {restart: false, disk_errors: false, clock_skew: 0s}\n"
	      "  workload: g-set\n  client: {type: program, command: sh client}\n"
	      "  files:\n    client: |\n"
	      "      while read -r line; do\n"
	      "        id=${line#*msg_id\\\":} type=${line#*type\\\":\\\"}\n"
	      "        new=${line#*element\\\":} all=\n"
	      "        case $type in add*) printf ,${new%%[!0-9]*} >>set; esac\n"
	      "        test -s set && read -r all <set\n"
	      "        printf '{\"type\":\"%s_ok\",\"in_reply_to\":%s,\"value\":[%s]}\\n' \\\n"
	      "          ${type%%\\\"*} ${id%%[!0-9]*} ${all#,}\n"
	      "      done");
	EQUAL(shell("$ORDEAL lint s.yaml | grep workload.rate"), 0);
	EQUAL(shell("$ORDEAL run s.yaml --rate 5/s --set workload.value_size=1KB --no-plots"), 0);
	CU_ASSERT_PTR_NULL(strstr(shell_err(), "workload.rate"));
	EQUAL(calibrate(""), 0);
	CU_ASSERT_STRING_EQUAL(text_of(member("value-size", "outcome")), "skipped");
	end();
}

/* The protocol has no timer, so no event follows the last response. */
static void printed_advice_can_be_merged(void)
{
	shell_begin();
	shell_file("s.yaml", "scenario: 1\nname: s\nprocess: {service: 20ms}\ncluster: {protocol: "
			     "single, nodes: 1, app: register}\n");
	EQUAL(shell("$ORDEAL calibrate s.yaml >a && $ORDEAL calibrate s.yaml | cmp - a && "
		    "sed -n '/^# Proposed/,$p' a >>s.yaml && $ORDEAL calibrate s.yaml && ! test -e "
		    "out"),
	      0);
	CONTAINS(shell_text("s.yaml"), "workload:\n  rate: 12/s\n");
	CONTAINS(shell_out(), "needs no new settings");
	EQUAL(shell("$ORDEAL calibrate s.yaml --set cluster.nodes=0"), 2);
	CONTAINS(shell_err(), "--set cluster.nodes");
	shell_end();
}

static void the_disk_fills_despite_short_records(void)
{
	begin(LIMITED);
	EQUAL(calibrate(FRAGILE "--set 'server.command=./limited 3000 9999 log'"), 1);
	CONTAINS(text_of(member("full-disk", "outcome")), "failed");
	CONTAINS(text_of(member("full-disk", "log_error")), "n1: error: cannot append");
	CONTAINS(text_of(member("full-disk", "hint")), "finding ID");
	CONTAINS(text_of(member("nodes", "observed")), "every node serves");
	EQUAL(shell("$ORDEAL run --no-plots out/s+calibrate/full-disk-*"), 1);
	end();
}

static void standbys_get_a_waiver(void)
{
	begin("cluster: {nodes: 3}\nrun: {strict: true, waive: [no-failover]}\n"
	      "server: {command: './limited 3000 {{skew}}', vars: {skew: {n1: 9999, default: -1}}, "
	      "survives: {needs_everyone_back: true, disk_errors: false}, " COSTLY HTTP "}");
	EQUAL(calibrate(FRAGILE), 0);
	CU_ASSERT_STRING_EQUAL(text_of(member("nodes", "not_serving")), "n2, n3");
	CU_ASSERT_STRING_EQUAL(text_of(json_object_get(member("nodes", "exclusion"), "run.waive")),
			       "[no-failover, not-served]");
	EQUAL(shell("$ORDEAL run s.yaml --no-plots"), 3);
	EQUAL(shell("$ORDEAL run s.yaml --no-plots --set 'run.waive=[not-served]'"), 0);
	end();
}

/* The election timeouts are 200 to 400 ms. */
static void a_fast_failover_lowers_the_shortest_timeout(void)
{
	static const char *const options[] = {FRAGILE, FRAGILE "--set server.roles.leader=leads"};

	begin("cluster: {nodes: 3}\nserver: {command: './program {{id}} 1000 0 0 400 0', "
	      "ready: ready, survives: {disk_errors: false}, " COSTLY HTTP "}");
	for (size_t i = 0; i < sizeof(options) / sizeof(options[0]); i++) {
		EQUAL(calibrate(options[i]), 0);
		const long milliseconds = strtol(setting("server.shortest_timeout"), NULL, 10);

		CONTAINS(text_of(member("timeout", "outcome")), "warning");
		CU_ASSERT(milliseconds >= 50 && milliseconds <= 400);
	}
	end();
}

/* Each poll starts a process. On any computer, that costs more than the scenario states. */
static void polling_is_measured(void)
{
	begin("cluster: {nodes: 1}\nrun: {duration: 1s, safety_only: true}\nfaults: []\nexpect: "
	      "[safe]\n"
	      "server: {command: [sh, -c, 'while sleep 0.5; do :; done'], timeout: 100ms, "
	      "cost: {event: 1us}, survives: {restart: false, disk_errors: false}}");
	EQUAL(calibrate("--set 'workload={clients: 0}'"), 0);
	CU_ASSERT(json_number_value(member("cost", "runs_per_cpu_minute")) > 0);
	CU_ASSERT(json_get_integer(member("cost", "cost"), "idle") > 0);
	CONTAINS(text_of(member("cost", "observed")), "runs per CPU minute");
	char *command = text_printf("$ORDEAL run s.yaml --no-plots --set 'workload={clients: 0}' "
				    "--set 'server.cost={event: %s, boot: %s, idle: %s}'",
				    setting("server.cost.event"), setting("server.cost.boot"),
				    setting("server.cost.idle"));

	CU_ASSERT(strtol(setting("server.cost.event"), NULL, 10) > 0);
	EQUAL(shell(command), 0);
	free(command);
	end();
}

/* The boot loops in a process that stays alive. Its native CPU time is the oracle. */
static void a_running_server_counts(void)
{
	begin("cluster: {nodes: 1}\nrun: {duration: 1s, safety_only: true}\nfaults: []\n"
	      "server: {command: 'sh {{cwd}}/boot sleep 9999', "
	      "survives: {restart: false, disk_errors: false}}");
	shell_file("boot", "i=0; while [ $i -lt 100000 ]; do i=$((i + 1)); done; \"$@\"\n");
	EQUAL(shell("sh boot times | cut -dm -f2"), 0);
	const double native = 1e9 * strtod(shell_out(), NULL);

	CU_ASSERT(native > 0);
	EQUAL(calibrate("--set 'workload={clients: 0}'"), 0);
	CU_ASSERT((double)json_get_integer(member("cost", "cost"), "boot") > native / 4);
	end();
}

CU_TestInfo calibrate_tests[] = {
	{"a plug-in's boot, failover and capacity are measured", a_plugin_is_measured},
	{"external nodes, Maelstrom programs and servers are measured", programs_are_measured},
	{"limits are found, and failed trials replay", limits_are_found_and_failures_replay},
	{"new writes do not hide lost data", new_writes_do_not_hide_lost_data},
	{"wrong patterns and clients are named", wrong_patterns_and_clients_are_named},
	{"only a stated value size causes a warning", only_a_stated_value_size_causes_a_warning},
	{"a set takes a value size, and gets a hint", a_set_takes_a_value_size_and_gets_a_hint},
	{"the printed advice can be merged", printed_advice_can_be_merged},
	{"the disk fills despite short records", the_disk_fills_despite_short_records},
	{"standbys get a waiver", standbys_get_a_waiver},
	{"a fast failover lowers the shortest timeout",
	 a_fast_failover_lowers_the_shortest_timeout},
	{"polling is measured", polling_is_measured},
	{"a running server counts", a_running_server_counts},
	CU_TEST_INFO_NULL};
