/* The clients of unmodified servers: their configuration, and their histories. */
#include "sim/base/text_buffer.h"
#include "sim/results/formats/program_errors.h"
#include "sim/scenario/scenario.h"
#include "sim/supervisor/clients/location.h"
#include "tests/cli/shell.h"
#include "tests/tests.h"

#define READ  "read: {path: '/kv/{{key}}', value: 'value=([0-9,]*)', version: 'version=([0-9]+)'}, "
#define WRITE "write: {path: '/kv/{{key}}', body: '{{value}}'}, "
#define CAS(condition)                                                                             \
	"cas: {path: '/kv/{{key}}?" condition "={{" condition "}}', body: '{{value}}'}"
#define HTTP(templates) "{type: http, " templates "}"
#define PROGRAM(mode)   "{type: program, command: '/usr/bin/python3 -S {{cwd}}/client.py " mode "'}"

static void begin(void)
{
	shell_begin();
	EQUAL(shell("cp $BUILT/supervisor/clients/store . && "
		    "cp \"$HERE/tests/supervisor/clients/client.py\" ."),
	      0);
}

/* Runs a scenario with contention on two keys, and returns the exit status. */
static int run_server(const char *server, const char *client, const char *app, unsigned nodes)
{
	struct text scenario = {0};

	text_add(&scenario,
		 "scenario: 1\nname: clients\ncluster: {nodes: %u, app: %s}\n"
		 "workload: {clients: 4, rate: 100/s, arrival: poisson, keys: 2, timeout: 250ms, "
		 "mix: {%s}}\n"
		 "run: {duration: 1s, seeds: 1..1}\n"
		 "server: {name: store, timeout: 100ms, split_reads: false, %s, client: %s}\n",
		 nodes, app,
		 strcmp(app, "kv") ? "read: 40%, write: 20%, cas: 40%"
				   : "get: 30%, put: 10%, cas: 30%, append: 20%, delete: 10%",
		 server, client);
	shell_file("clients.yaml", scenario.bytes);
	free(scenario.bytes);
	return shell("$ORDEAL run clients.yaml --jobs 1 --no-plots");
}

static int run_store(const char *mode, const char *client, const char *app)
{
	char server[200];

	snprintf(server, sizeof(server), "command: ./store %s, ports: {client: 8080}", mode);
	return run_server(server, client, app, 2);
}

/* Returns the number of the latest history's records that match an extended regular expression. */
static long count_records(const char *pattern)
{
	char command[200];

	snprintf(command, sizeof(command), "tr -d ' ' <out/latest/history.jsonl | grep -Ec '%s'",
		 pattern);
	shell(command);
	return strtol(shell_out(), NULL, 10);
}

static void check_both_apps(const char *server, const char *client, unsigned nodes)
{
	for (int lists = 0; lists < 2; lists++) {
		EQUAL(run_server(server, client, lists ? "kv" : "register", nodes), 0);
		CU_ASSERT(count_records("\"ok\".*\"cas\".*],\"operation") > 0);
		CU_ASSERT(count_records("\"cas\".*\"result\":false") > 0);
		CU_ASSERT(!lists || count_records("\"type\":\"ok\".*\"append\"") > 0);
		EQUAL(count_records("\"type\":\"info\""), 0);
	}
}

static void test_http(void)
{
	static const char server[] = "command: ./store, ports: {client: 8080}";

	begin();
	check_both_apps(server, HTTP(READ WRITE CAS("expected")), 2);
	check_both_apps(server, HTTP(READ WRITE CAS("version")), 2);
	shell_end();
}

/* The examples of RFC 3986, section 5.4, and then authorities. */
static void test_locations(void)
{
	static const struct {
		const char *reference, *path, *host;
		unsigned port;
	} cases[] = {{"g", "/b/c/g", "", 0},
		     {"./g", "/b/c/g", "", 0},
		     {"g/", "/b/c/g/", "", 0},
		     {"/g", "/g", "", 0},
		     {"//g", "/", "g", 80},
		     {"?y", "/b/c/d;p?y", "", 0},
		     {"#s", "/b/c/d;p?q", "", 0},
		     {"g?y#s", "/b/c/g?y", "", 0},
		     {".", "/b/c/", "", 0},
		     {"..", "/b/", "", 0},
		     {"../g", "/b/g", "", 0},
		     {"../..", "/", "", 0},
		     {"../../../g", "/g", "", 0},
		     {"/./g", "/g", "", 0},
		     {"..g", "/b/c/..g", "", 0},
		     {"./g/.", "/b/c/g/", "", 0},
		     {"g;x=1/../y", "/b/c/y", "", 0},
		     {"g?y/../x", "/b/c/g?y/../x", "", 0},
		     {"/a?to=http://n2/", "/a?to=http://n2/", "", 0},
		     {"HTTP://me:x@n2:81?a b", "/?a%20b", "n2", 81},
		     {"http://[::1]:81/a//b", "/a//b", "::1", 81},
		     {"http://[::1]", "/", "::1", 80},
		     {"http://n2:/a", "/a", "n2", 80},
		     {"http://n2:65536/a", "/a", "n2", 0},
		     {"https://n2:81/a", "/a", "n2", 0}};

	for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
		struct location location = location_resolve(cases[i].reference, "/b/c/d;p?q");

		CU_ASSERT_STRING_EQUAL(location.path.bytes, cases[i].path);
		CU_ASSERT_STRING_EQUAL(location.host, cases[i].host);
		EQUAL(location.port, cases[i].port);
		free(location.path.bytes);
	}
}

/* Runs templates whose paths the store redirects. `read` and `write` are further keys. */
static int run_moved(const char *redirect, const char *read, const char *write, unsigned nodes)
{
	char server[200], client[400];

	snprintf(server, sizeof(server), "command: './store moved %s', ports: {client: 8080}",
		 redirect);
	snprintf(client, sizeof(client),
		 HTTP("read: {path: '/old/{{key}}', value: 'value=([0-9]*)', version: "
		      "'version=([0-9]+)', %s}, write: {path: '/old/{{key}}', body: '{{value}}', "
		      "%s}, "
		      "cas: {path: '/old/{{key}}?version={{version}}', body: '{{value}}', %s}"),
		 read, write, write);
	return run_server(server, client, "register", nodes);
}

static bool is_logged(const char *pattern)
{
	char command[200];

	snprintf(command, sizeof(command), "grep -q '%s' out/latest/node-log.txt", pattern);
	return shell(command) == 0;
}

static void test_redirects(void)
{
	static const struct {
		const char *redirect, *read, *write, *logged;
		unsigned nodes;
	} cases[] = {{"308 /kv/", "", "", "8080 PUT /kv/1?version=", 1},
		     {"307 ../kv/", "", "", "8080 PUT /kv/1 ", 1},
		     {"307 //localhost:8081/kv/", "", "", "8081 PUT /kv/1?version=", 1},
		     {"307 http://n1:8081/{{node}}/kv/", "", "", "8081 .* /n2/kv/", 2},
		     {"308 http://n1/{{node}}/kv/", "", "", "8080 .* /n2/kv/", 2},
		     {"301 /kv/", "", "refused: ^301", "8080 PUT /kv/1 ", 1},
		     {"302 http://n1:8081/{{node}}/kv/", "", "refused: ^302", "8081 .* /n2/kv/", 2},
		     {"303 /kv/", "method: POST", "refused: ^303", "8080 GET /kv/1 ", 1}};

	begin();
	for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
		EQUAL(run_moved(cases[i].redirect, cases[i].read, cases[i].write, cases[i].nodes),
		      0);
		EQUAL(count_records("\"type\":\"info\""), 0);
		CU_ASSERT(is_logged(cases[i].logged));
	}
	shell_end();
}

static void test_unusable_redirects(void)
{
	begin();
	EQUAL(run_moved("301 /kv/", "", "", 1), 3);
	CONTAINS(shell_out(), "Location /kv/");
	EQUAL(run_moved("308 https://n1/kv/", "", "", 1), 3);
	CONTAINS(shell_out(), "Location https://n1/kv/");
	EQUAL(run_moved("307 /old/0", "", "", 1), 3);
	CONTAINS(shell_out(), "Location /old/0");
	shell_end();
}

static void test_redirect_after_write(void)
{
	static const char repeats[] =
		"grep -o 'executed.*' out/latest/node-log.txt | sort | uniq -d";
	char server[80];

	begin();
	for (int status = 301; status <= 303; status++) {
		snprintf(server, sizeof(server), "command: ./store after %d, ports: {client: 8080}",
			 status);
		EQUAL(run_server(server,
				 HTTP(READ
				      "write: {path: '/kv/{{key}}', body: '{{value}}', ok: ^30}, "
				      "cas: {path: '/kv/{{key}}?version={{version}}', "
				      "body: '{{value}}', ok: ^30}"),
				 "register", 1),
		      0);
		EQUAL(count_records("\"type\":\"info\""), 0);
		/* Without a pattern, no write is confirmed, and none is repeated. */
		EQUAL(run_server(server, HTTP(READ WRITE CAS("version")), "register", 1), 3);
		CONTAINS(shell_out(), "Location /kv/");
		CU_ASSERT(status == 301 || count_records("\"type\":\"info\"") > 0);
		CU_ASSERT(is_logged("executed"));
		shell(repeats);
		CU_ASSERT_STRING_EQUAL(shell_out(), "");
	}
	shell_end();
}

static void test_redis_ports(void)
{
	static const struct {
		const char *response, *keys;
		unsigned nodes;
	} cases[] = {{"-MOVED 1 10.0.0.1:8081,", "", 2},
		     {"-MOVED 1 :8081,", "", 1},
		     {"-MOVED 1 ::1:8081,", "", 1},
		     {"-ASK 1 n1:8081,", "", 2},
		     {"*5,$5,slave,$2,n1,:8081,$9,connected,:0,", "", 2},
		     {"*2,$2,n1,$4,8081,", "master_name: main, sentinel_port: 8082", 2}};
	char scenario[500];

	begin();
	for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
		snprintf(scenario, sizeof(scenario),
			 "scenario: 1\nname: s\ncluster: {nodes: %u}\nrun: {duration: 300ms}\n"
			 "workload: {clients: 4, rate: 100/s, arrival: poisson, mix: {read: 50%%, "
			 "write: 50%%}}\n"
			 "server: {command: [./store, redis, '%s'], ports: {client: 8080}, "
			 "timeout: 100ms, split_reads: false, client: {type: redis, %s}}\n",
			 cases[i].nodes, cases[i].response, cases[i].keys);
		shell_file("s.yaml", scenario);
		EQUAL(shell("$ORDEAL run s.yaml --jobs 1 --no-plots"), 0);
		EQUAL(count_records("\"type\":\"(info|fail)\""), 0);
	}
	shell_end();
}

static void test_unknown_outcomes(void)
{
	begin();
	EQUAL(run_store("doubt", HTTP(READ WRITE CAS("expected")), "register"), 3);
	CU_ASSERT(count_records("\"type\":\"info\"") > 0);
	/* A client that takes the error for a refusal repeats a CAS that has succeeded. */
	EQUAL(run_store("doubt",
			HTTP(READ WRITE "cas: {path: '/kv/{{key}}?expected={{expected}}', "
					"body: '{{value}}', refused: ^500}"),
			"register"),
	      1);
	CONTAINS(shell_out(), "violated lineariz");
	shell_end();
}

static void test_wrong_templates(void)
{
	begin();
	EQUAL(run_store("", HTTP("read: {path: '/kv/{{key}}'}, " WRITE CAS("expected")),
			"register"),
	      3);
	CONTAINS(shell_out(), "version=");
	EQUAL(run_store(
		      "",
		      HTTP(READ "write: {path: '/k/{{key}}', body: '{{value}}'}, " CAS("version")),
		      "register"),
	      3);
	CONTAINS(shell_out(), "405");
	shell_end();
}

static void test_faulty_responses(void)
{
	begin();
	/* The copy of a read's response must not count as the success of the following CAS. */
	check_both_apps("command: ./store twice, ports: {client: 8080}",
			HTTP(READ WRITE CAS("version")), 1);
	EQUAL(run_server("command: ./store zeros, ports: {client: 8080}",
			 HTTP("read: {path: '/kv/{{key}}'}, " WRITE CAS("expected")), "register",
			 1),
	      3);
	CONTAINS(shell_out(), "\"?value=");
	shell_end();
}

static void test_etcd_not_capable(void)
{
	begin();
	shell_file("s.yaml", "scenario: 1\nname: s\ncluster: {nodes: 1}\nexpect: [safe]\n"
			     "workload: {clients: 1, timeout: 20ms, mix: {write: 100%}}\n"
			     "run: {duration: 100ms, safety_only: true}\n"
			     "server: {command: ./store incapable, ports: {client: 8080}, "
			     "client: etcd, timeout: 10ms}\n");
	EQUAL(shell("$ORDEAL run s.yaml --jobs 1 --no-plots --set run.strict=true"), 3);
	CONTAINS(shell_text("out/latest/verdict.json"), "operation-never-succeeded");
	CU_ASSERT(count_records("\"type\":\"info\"") > 0);
	shell_end();
}

static void test_wrong_leader_pattern(void)
{
	begin();
	EQUAL(run_server("command: ./store, ports: {client: 8080}, roles: {leader: typo}",
			 HTTP(READ WRITE CAS("expected")), "register", 1),
	      3);
	CONTAINS(shell_out(), "server.roles.leader");
	shell_end();
}

static void test_program(void)
{
	begin();
	check_both_apps("command: ./store, ports: {client: 8080}", PROGRAM(""), 1);
	/* Some encoders write 7 as 7.0. */
	check_both_apps("command: ./store, ports: {client: 8080}", PROGRAM("reals"), 1);
	/* Two processes serve 36 operations before both have failed. */
	EQUAL(run_store("", PROGRAM("exits"), "register"), 3);
	CU_ASSERT(count_records("\"type\":\"ok\"") > 45);
	EQUAL(run_store("", PROGRAM("hangs"), "register"), 3);
	CU_ASSERT(count_records("\"type\":\"ok\"") > 45);
	EQUAL(run_store("", PROGRAM("chatty"), "register"), 3);
	CONTAINS(shell_out(), "connected!");
	EQUAL(run_store("", "{type: program, command: 'false'}", "register"), 3);
	CONTAINS(shell_out(), "init_ok");
	shell_end();
}

static void test_redis(void)
{
	REQUIRE("redis");
	shell_begin();
	check_both_apps("command: redis-server --requirepass secret, ports: {client: 6379}",
			"{type: redis, password: secret}", 1);
	shell_end();
}

/* Only n2's Sentinel monitors the master. */
static void test_sentinel(void)
{
	static const char server[] =
		"command: redis-server --protected-mode no, "
		"processes: [{name: sentinel, command: redis-server s.conf --sentinel}], "
		"files: {s.conf: 'sentinel monitor {{group}} {{n1.address}} 6379 1'}, "
		"vars: {group: {n1: other, n2: main}}";

	REQUIRE("redis");
	shell_begin();
	EQUAL(run_server(server, "{type: redis, master_name: main}", "register", 2), 0);
	EQUAL(run_server(server, "{type: redis, master_name: typo}", "register", 2), 3);
	CONTAINS(shell_out(), "\"typo\"");
	shell_end();
}

/* The replica gets altered bytes, but no altered header may reach TCP. */
static void test_corrupt_packets(void)
{
	REQUIRE("redis");
	shell_begin();
	shell_file("s.yaml", "scenario: 1\nname: s\ncluster: {nodes: 2}\nexpect: [safe]\n"
			     "run: {duration: 1s, seeds: 1..4, safety_only: true}\n"
			     "faults: [{at: 0s, corrupt_undetected: n1 <-> n2, share: 30%}]\n"
			     "server:\n  command: redis-server --protected-mode no {{replica}}\n"
			     "  vars: {replica: {n1: [], n2: [--replicaof, n1, 6379]}}\n"
			     "  client: redis\n");
	EQUAL(shell("$ORDEAL run s.yaml --jobs 1 --no-plots"), 0);
	shell_end();
}

static void test_etcd(void)
{
	REQUIRE("etcd-server");
	shell_begin();
	check_both_apps("command: etcd --election-timeout 50 --heartbeat-interval 10, ready: ready "
			"to serve client",
			"{type: etcd}", 1);
	shell_end();
}

/* The mix of `watches` omits `compact`, after which etcd 3.4.23 can miss a deletion. */
static void test_etcd_workloads(void)
{
	static const struct {
		const char *workload, *settings, *evidence;
	} cases[] = {{"txn-list-append", "", "\"ok\".*\"r\",\"k[0-9]+\",.[0-9]+,"},
		     {"txn-rw-register", "", "\"ok\".*\"r\",\"k[0-9]+\",[0-9]"},
		     {"revisions", "", "\"ok\".*\"compact\""},
		     {"watches",
		      ", mix: {write: 20%, delete: 10%, batch: 20%, watch: 5%, poll: 45%}",
		      "\"events\":..[0-9]"},
		     {"locks", "", "\"held\":true"}};
	char text[600];

	REQUIRE("etcd-server");
	shell_begin();
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		snprintf(text, sizeof(text),
			 "scenario: 1\nname: s\ncluster: {nodes: 1}\nrun: {duration: 1s}\n"
			 "workload: {clients: 4, rate: 100/s, arrival: poisson%s}\n"
			 "server: {command: etcd --election-timeout 50 --heartbeat-interval 10,\n"
			 "  ready: ready to serve client, timeout: 100ms, client: {type: etcd},\n"
			 "  workload: %s}\n",
			 cases[i].settings, cases[i].workload);
		shell_file("s.yaml", text);
		EQUAL(shell("$ORDEAL run s.yaml --jobs 1 --no-plots"), 0);
		CU_ASSERT(count_records(cases[i].evidence) > 0);
		EQUAL(count_records("\"type\":\"info\""), 0);
	}
	shell_end();
}

/* Reads a scenario whose client starts in line 8. The caller frees the result. */
static struct scenario *parse_client(const char *client, struct complaints *complaints)
{
	struct text text = {0};

	text_add(&text,
		 "scenario: 1\nname: s\ncluster: {nodes: 3}\n"
		 "workload: {mix: {read: 50%%, write: 50%%}}\nrun: {duration: 1s}\n"
		 "server: {command: s, vars: {kind: etcd, both: [read, write], p: {n3: x, default: "
		 "1}},\n"
		 "  client:\n  %s}\n",
		 client);
	struct scenario *scenario = scenario_parse("s.yaml", text.bytes, text.size, complaints);

	free(text.bytes);
	return scenario;
}

static void test_configuration(void)
{
	static const struct {
		const char *client;
		unsigned line;
		const char *text;
	} cases[] = {
		{"{}", 8, "missing the required key \"type\"; accepted: one of http, etcd"},
		{"Etcd", 8, "did you mean \"etcd\"?"},
		{"redsi", 8, "did you mean \"redis\"?"},
		{"{type: etcd,\n  reads: sync}", 9, "linearizable, serializable"},
		{"{type: etcd,\n  reads: Serializable}", 9, "did you mean \"serializable\"?"},
		{"{type: etcd,\n  password: x}", 9,
		 "server.client for etcd; accepted: port, reads"},
		{"{type: redis,\n  pasword: x}", 9, "did you mean \"password\"?"},
		{"{type: redis,\n  password: [x]}", 9, "found a list; accepted: text"},
		{"{type: redis,\n  port: 65536}", 9, "from 1 to 65535"},
		{"{type: redis,\n  port: 6K}", 9, "digits alone"},
		{"{type: redis,\n  port: 6_379}", 9, "digits alone"},
		{"{type: redis,\n  port: '{{p}}'}", 9, "port: \"x\" is"},
		{"{type: redis,\n  sentinel_port: 1}", 9, "needs `master_name`"},
		{"program", 8, "missing the required key \"command\""},
		{"{type: program, command: x,\n  operations: [read]}", 9, "read and write"},
		{"{type: program, command: x,\n  operations: [raed]}", 9, "did you mean \"read\"?"},
		{"{type: program, command: x,\n  port: 1}", 9, "\"port\""},
		{HTTP(READ WRITE), 8, "needs `port`"},
		{HTTP(READ "port: 1"), 8, "missing the required key \"write\""},
		{HTTP(READ WRITE "port: 1,\n  headers: {A: \"b\\nc\"}"), 9, "one line"},
		{HTTP(READ WRITE "port: 1,\n  headers: {A: '{{version}}'}"), 9, "only in"},
		{HTTP(WRITE "port: 1, read: {path: /k,\n  refused: '5\\d'}"), 9, "[0-9]"},
		{HTTP(WRITE "port: 1,\n  read: {path: /k}"), 9, "needs {{key}}"},
		{HTTP(WRITE "port: 1,\n  read: {path: /a b}"), 9, "no spaces"},
		{HTTP(WRITE "port: 1, read: {path: /k,\n  ok: (}"), 9, "regular expression"},
		{HTTP(WRITE "port: 1, read: {path: /k,\n  value: x}"), 9, "needs a group"},
		{HTTP(WRITE "port: 1, read: {path: /k,\n  mismatch: x}"), 9, "unknown key"},
		{HTTP(READ "port: 1,\n  write: {path: '/{{key}}'}"), 9, "needs {{value}}"}};

	for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
		struct complaints complaints;

		CU_ASSERT_PTR_NULL(parse_client(cases[i].client, &complaints));
		EQUAL(complaints.count, 1);
		EQUAL(complaints.list[0].line, cases[i].line);
		CONTAINS(complaints.list[0].text, cases[i].text);
	}
}

static void test_unusual_values(void)
{
	static const char *const clients[] = {
		"'{{kind}}'",
		"{type: '{{kind}}', port: '237{{id}}'}",
		"{type: redis, port: '06379', password: 1.50, master_name: true}",
		"{type: program, command: x, operations: ['{{both}}']}",
		HTTP(READ WRITE "port: 1, headers: {=: x}"),
		HTTP(WRITE "port: 1, read: {path: '/{{key}}', missing: '', ok: 200}")};

	for (size_t i = 0; i < sizeof(clients) / sizeof(*clients); i++) {
		struct complaints complaints;
		struct scenario *scenario = parse_client(clients[i], &complaints);

		CU_ASSERT_PTR_NOT_NULL_FATAL(scenario);
		scenario_free(scenario);
	}
}

/* Leaves the client errors that a report of the latest run prints in `printed`. */
static void print_client_errors(char *printed, size_t size)
{
	char *folder = text_printf("%s/out/latest", getenv("T"));
	FILE *out = fmemopen(printed, size, "w");

	printed[0] = '\0';
	program_errors_print_client_errors(out, folder);
	fclose(out);
	free(folder);
}

static void test_followed_redirect_is_no_error(void)
{
	char printed[1000];

	begin();
	EQUAL(run_moved("308 http://n1/{{node}}/kv/", "", "", 2), 0);
	CONTAINS(shell_text("out/latest/verdict.json"), "\"redirect\": true");
	print_client_errors(printed, sizeof(printed));
	CU_ASSERT(!strstr(printed, "308"));
	CU_ASSERT(run_moved("307 http://elsewhere/kv/", "", "", 2) > 0);
	print_client_errors(printed, sizeof(printed));
	CONTAINS(printed, "307");
	shell_end();
}

CU_TestInfo server_clients_tests[] = {
	{"an invalid client names its key and what is accepted", test_configuration},
	{"a client's values may be placeholders, or look like other types", test_unusual_values},
	{"HTTP templates perform every operation, and follow redirects", test_http},
	{"Location is resolved as in RFC 3986", test_locations},
	{"the HTTP client follows the node, port and path of a redirect", test_redirects},
	{"the report quotes a redirect that cannot be followed", test_unusable_redirects},
	{"a redirect with 301, 302 or 303 does not repeat a write", test_redirect_after_write},
	{"the Redis client follows the ports of its redirects", test_redis_ports},
	{"an error leaves a write's outcome unknown", test_unknown_outcomes},
	{"a wrong template makes the run inconclusive, and the response is quoted",
	 test_wrong_templates},
	{"stray bytes are no response, and a zero byte hides nothing", test_faulty_responses},
	{"etcd's error \"not capable\" does not end the run", test_etcd_not_capable},
	{"a leader's pattern that never matches makes the run inconclusive",
	 test_wrong_leader_pattern},
	{"a client program performs every operation, and is replaced if it fails", test_program},
	{"the Redis client performs every operation", test_redis},
	{"the Redis client tries the next Sentinel if one does not know the name", test_sentinel},
	{"undetected corruption of packets does not break TCP", test_corrupt_packets},
	{"the etcd client performs every operation", test_etcd},
	{"the etcd client runs each of its workloads", test_etcd_workloads},
	{"only a redirect that cannot be followed is a client error",
	 test_followed_redirect_is_no_error},
	CU_TEST_INFO_NULL};
