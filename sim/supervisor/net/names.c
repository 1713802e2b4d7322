/*
 * The cluster's host names. glibc, Go and Java find them in /etc/hosts. A resolver that goes to DNS
 * finds them at 127.0.0.53, which serves the messages of RFC 1035, section 4.1.
 */
#include <arpa/inet.h>
#include <arpa/nameser.h>
#include <strings.h>

#include "sim/supervisor/net/internal.h"

/* Returns the IPv4 address of a host name in host byte order, or 0. */
static uint32_t resolve(const struct net *net, const char *host)
{
	char name[NET_TEXT_MAX];

	for (unsigned node = 0; node < net->setup.node_count; node++)
		if (strcasecmp(host, net_node_name(node, name)) == 0)
			return CLUSTER_NETWORK + node + 1;
	return strcasecmp(host, "localhost") == 0 ? INADDR_LOOPBACK : 0;
}

int net_find_node(struct machine *machine, const char *host)
{
	const struct net *net = net_of(machine);
	struct in_addr parsed;
	struct address address = address_from_ipv4(
		inet_pton(AF_INET, host, &parsed) == 1 ? ntohl(parsed.s_addr) : resolve(net, host));

	return address_node(net, &address);
}

bool net_etc_file(struct machine *machine, const char *name, struct text *out)
{
	static const struct {
		const char *name, *text;
	} fixed[] = {{"resolv.conf", "nameserver 127.0.0.53\n"},
		     {"nsswitch.conf",
		      "passwd: files\ngroup: files\nhosts: files\nnetworks: files\n"
		      "protocols: files\nservices: files\n"},
		     {"host.conf", "multi on\n"},
		     {"gai.conf", "\n"}};
	const struct net_setup *setup = &net_of(machine)->setup;
	char address[NET_TEXT_MAX], host[NET_TEXT_MAX];

	if (strcmp(name, "hostname") == 0) {
		text_add(out, "%s\n", net_node_name(setup->node, host));
		return true;
	}
	if (strcmp(name, "hosts") == 0) {
		text_add(out, "127.0.0.1 localhost\n::1 ip6-localhost ip6-loopback\n");
		for (unsigned node = 0; node < setup->node_count; node++)
			text_add(out, "%s %s\n", net_node_address(node, address),
				 net_node_name(node, host));
		return true;
	}
	for (size_t i = 0; i < sizeof(fixed) / sizeof(*fixed); i++) {
		if (strcmp(name, fixed[i].name) == 0) {
			text_add(out, "%s", fixed[i].text);
			return true;
		}
	}
	return false;
}

/* Reads the name of the first question. Returns the offset after the question, or 0. */
static size_t read_question(const uint8_t *query, size_t size, char name[NS_MAXDNAME])
{
	size_t at = NS_HFIXEDSZ, length = 0;

	for (; at < size && query[at]; at += 1 + query[at]) {
		if (query[at] > NS_MAXLABEL || at + query[at] >= size || length > NS_MAXCDNAME)
			return 0;
		if (length)
			name[length++] = '.';
		memcpy(name + length, query + at + 1, query[at]);
		length += query[at];
	}
	name[length] = '\0';
	return at + 1 + NS_QFIXEDSZ <= size ? at + 1 + NS_QFIXEDSZ : 0;
}

void names_respond(const struct net *net, const uint8_t *query, size_t size, struct text *response)
{
	/* A pointer to the question's name, type A, class IN, 60 seconds and 4 bytes. */
	static const uint8_t record[] = {0xC0, NS_HFIXEDSZ, 0, ns_t_a, 0, ns_c_in,
					 0,    0,           0, 60,     0, 4};
	char name[NS_MAXDNAME];
	size_t end = read_question(query, size, name);
	HEADER header;

	if (!end)
		return;
	uint32_t address = htonl(resolve(net, name));
	bool found = address && query[end - NS_QFIXEDSZ] == 0 &&
		     query[end - NS_QFIXEDSZ + 1] == ns_t_a;

	memcpy(&header, query, sizeof(header));
	header = (HEADER){.id = header.id,
			  .qr = 1,
			  .aa = 1,
			  .rd = header.rd,
			  .ra = 1,
			  .rcode = address ? ns_r_noerror : ns_r_nxdomain,
			  .qdcount = htons(1),
			  .ancount = htons(found)};
	text_append(response, &header, sizeof(header));
	text_append(response, query + NS_HFIXEDSZ, end - NS_HFIXEDSZ);
	if (found) {
		text_append(response, record, sizeof(record));
		text_append(response, &address, sizeof(address));
	}
}
