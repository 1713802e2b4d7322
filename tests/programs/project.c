/* See project.h. The programs are shell scripts where possible, because they start quickly. */
#include "tests/programs/project.h"

#include <stdarg.h>

#include "tests/cli/shell.h"
#include "tests/tests.h"

#define NO_CLIENTS                                                                                 \
	"workload: {clients: 0}\nrun: {duration: 1s, safety_only: true, seeds: 1}\nexpect: "       \
	"[safe]\n"
#define ONE_CLIENT "workload: {clients: 1, rate: 5/s, arrival: poisson}\n"

/* Responds to each request of Maelstrom's protocol. A client program speaks a similar one. */
static const char responder[] =
	"import json, os, sys\n"
	"from lib import helper\n"
	"for line in sys.stdin:\n"
	"    message = json.loads(line)\n"
	"    body = message.get('body', message)\n"
	"    reply = dict(body, type=body['type'] + '_ok', in_reply_to=body['msg_id'])\n"
	"    if os.environ.get('BROKEN'):\n"
	"        reply.update(echo='wrong', value=99)\n"
	"    elif body['type'] == 'read':\n"
	"        reply['value'] = None\n"
	"    if 'body' in message:\n"
	"        reply = dict(src=message['dest'], dest=message['src'], body=reply)\n"
	"    print(json.dumps(reply), flush=True)\n";

#define PYTHON_FILES                                                                               \
	"mkdir -p v1/lib && ln -s v1/lib lib && echo 'X = 1' >lib/helper.py && "                   \
	"cp ../responder.py . && /usr/bin/python3 -m compileall -q v1"

const struct project projects[] = {
	{"server",
	 "mkdir conf && echo true >conf/a.sh && cp /bin/sleep server && "
	 "echo 'for f in \"$1\"/*; do . \"$f\"; done; [ -z \"$BROKEN\" ] && exec \"$2\" 1000; "
	 "sleep 0.001; exit 1' "
	 ">start.sh",
	 "server: {command: 'sh {{cwd}}/start.sh {{cwd}}/conf {{cwd}}/server'}\n"
	 "cluster: {nodes: 1}\n" NO_CLIENTS,
	 "--set server.env.BROKEN=1",
	 {"start.sh", "server", "conf/", "conf/a.sh"}},
	{"client program",
	 PYTHON_FILES,
	 "server:\n  command: sleep 1000\n  client: {type: program, operations: [read, write], "
	 "command: "
	 "'/usr/bin/python3 -S {{cwd}}/responder.py'}\ncluster: {nodes: 1}\n"
	 "workload: {clients: 1, rate: 5/s, arrival: poisson, mix: {read: 100%}}\n"
	 "run: {duration: 1s, safety_only: true, seeds: 1}\n",
	 "--set server.env.BROKEN=1",
	 {"responder.py", "lib/helper.py"}},
	{"program for Maelstrom",
	 PYTHON_FILES,
	 "maelstrom: {command: '/usr/bin/python3 -S {{cwd}}/responder.py', workload: echo}\n"
	 "cluster: {nodes: 1}\n" ONE_CLIENT "run: {duration: 1s}\n",
	 "--set maelstrom.env.BROKEN=1",
	 {"responder.py", "lib", "lib/helper.py"}},
	{"external node",
	 "cp $HERE/sim/cli/template/python/node.py $HERE/protocols/external/python/ordeal.py . && "
	 "mkdir PATH && cp /bin/sh PATH && echo 'int x;' | cc -shared -o libx.so -xc - && "
	 "echo 'x=x; LD_PRELOAD=./lib$x.so exec /usr/bin/python3 -S node.py' >start.sh",
	 "cluster: {exec: sh start.sh 2>>errors.txt, nodes: 3, app: register}\n"
	 "workload: {clients: 2, rate: 10/s, arrival: poisson}\nrun: {duration: 1s, seeds: 1}\n",
	 "--bug replicated-log.no-fsync --set 'disk.sync=200ms' "
	 "--set 'faults=[{at: 900ms, power_cut: all, for: 50ms}]' --set run.heal=1s",
	 {"start.sh", "PATH/sh", "libx.so", "node.py", "ordeal.py"}},
	{"plug-in",
	 "cc -shared -fPIC -I$HERE -o protocol.so $HERE/sim/cli/template/protocol.c",
	 "cluster: {protocol: ./protocol.so, nodes: 3, app: register}\n"
	 "workload: {clients: 4, rate: 200/s, arrival: poisson, keys: 1, random_server: true}\n"
	 "run: {duration: 1s, seeds: 1}\n",
	 "--bug primary-backup.reads-from-backup",
	 {"protocol.so"}},
	{NULL, NULL, NULL, NULL, {NULL}}};

void project_expect(int status, const char *format, ...)
{
	va_list arguments;
	char line[2000];

	va_start(arguments, format);
	vsnprintf(line, sizeof(line), format, arguments);
	va_end(arguments);
	int actual = shell(line);

	if (actual != status)
		printf("\n$ %s\n%s%s", line, shell_out(), shell_err());
	EQUAL(actual, status);
}

void project_begin(const struct project *project, const char *directory)
{
	char text[1000];

	shell_begin();
	shell_file("responder.py", responder);
	project_expect(0, "mkdir project && cd project && %s && rm ../responder.py",
		       project->create);
	snprintf(text, sizeof(text), "scenario: 1\nname: s\n%s\n%s", directory, project->keys);
	shell_file("project/s.yaml", text);
}
