/* See awkward_scenario.h. */
#include "tests/selftest/awkward_scenario.h"

void awkward_write_system(FILE *file, enum awkward_kind kind, const struct design *design)
{
	char words[100];

	snprintf(words, sizeof(words), "%ld %ld %ld %ld %ld", design->capacity, design->queueing,
		 design->boot_ms, design->failover_ms, design->dropping);
	fprintf(file, "cluster:\n  nodes: %d\n", design->failover_ms ? 3 : 1);
	if (kind == PLUGIN)
		fprintf(file,
			"  app: register\n  protocol: ./plugin.so\n  options: {capacity: %ld, "
			"queueing: %ld, boot_ms: %ld, failover_ms: %ld, dropping: %ld}\n",
			design->capacity, design->queueing, design->boot_ms, design->failover_ms,
			design->dropping);
	else if (kind == EXTERNAL)
		fprintf(file, "  app: register\n  exec: ./program external %s <&3 >&4\n", words);
	else if (kind == MAELSTROM)
		fprintf(file,
			"maelstrom:\n  command: ./program maelstrom %s\n"
			"  faults: [partition, kill, pause, clock, loss]\n",
			words);
	else
		fprintf(file,
			"server:\n  command: ./program {{id}} %s\n  ports: {client: 7000}\n"
			"  ready: ready\n  roles: {leader: 'leads ([0-9]+)', follower: follows}\n"
			"  client: {type: http, read: {path: '/{{key}}/0', refused: ^503},\n"
			"    write: {path: '/{{key}}/{{value}}', refused: ^503}}\n"
			"  survives: {disk_errors: false}\n  timeout: %ldms\n",
			words, design_timeout(design) / NS_PER_MS);
	if (kind == SERVER && design->failover_ms)
		fprintf(file, "  shortest_timeout: %ldms\n", design->failover_ms / 2);
}
