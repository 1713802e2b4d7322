/*
 * Redirects. The clients follow a redirect within their node at once. A redirect to another node
 * goes back to the simulator's client, which only knows nodes. The port and the path wait in the
 * run's `client_redirects` until the operation arrives again.
 *
 * Some servers name only the host, or a port from behind a proxy. If nothing listens on the named
 * port, the clients therefore keep their own.
 */
#include "sim/supervisor/clients/internal.h"

struct client_redirect {
	struct client_redirect *next;
	uint64_t id; /* Of the request. */
	unsigned node;
	struct route route;
};

void route_clear(struct route *route)
{
	free(route->path);
	*route = (struct route){0};
}

static struct route copy_route(const struct route *route)
{
	struct route copy = *route;

	copy.path = route->path ? copy_text(route->path) : NULL;
	return copy;
}

int redirect_find_node(const struct connection *connection, const char *host)
{
	return net_find_node(connection->clients->machine,
			     strcmp(host, "::1") == 0 ? "localhost" : host);
}

static void remember(struct clients *clients, uint64_t id, unsigned node, const struct route *route)
{
	struct client_redirect *redirect = array_new(1, sizeof(*redirect));

	*redirect = (struct client_redirect){clients->setup.redirects->first, id, node,
					     copy_route(route)};
	clients->setup.redirects->first = redirect;
}

enum step_result redirect_follow(struct connection *connection, int node, const struct route *route,
				 const char *response)
{
	struct clients *clients = connection->clients;
	struct operation *operation = connection->operation;

	if (node < 0)
		return step_explain(connection, STEP_DECLINED, "%s, which is not in the cluster",
				    response);
	if ((unsigned)node != clients->setup.node) {
		/* The other node starts with the first step, and later requests depend on that. */
		if (route && operation->step == operation_first_step(clients, operation))
			remember(clients, operation->request.id, (unsigned)node, route);
		clients->redirect_to = (unsigned)node;
		return step_explain(connection, STEP_DECLINED, "%s", response);
	}
	uint16_t port = route && net_is_listening(clients->machine, route->port) ? route->port
										 : connection->port;

	if (!route || operation->hops == REDIRECT_HOPS_MAX ||
	    (port == connection->port && !route->path))
		return step_explain(connection, STEP_DECLINED,
				    "%s, which is a loop or a closed port", response);
	operation->hops++;
	route_clear(&operation->route);
	operation->route = copy_route(route);
	operation->route.port = port;
	return STEP_AGAIN;
}

void redirect_arrive(struct clients *clients, struct operation *operation)
{
	struct client_redirect **link = &clients->setup.redirects->first;

	while (*link && (*link)->id != operation->request.id)
		link = &(*link)->next;
	struct client_redirect *redirect = *link;

	if (!redirect)
		return;
	*link = redirect->next;
	operation->route = redirect->route;
	if (redirect->node != clients->setup.node)
		route_clear(&operation->route);
	if (!net_is_listening(clients->machine, operation->route.port))
		operation->route.port = 0;
	free(redirect);
}

void client_redirects_clear(struct client_redirects *redirects)
{
	for (struct client_redirect *redirect; (redirect = redirects->first);) {
		redirects->first = redirect->next;
		route_clear(&redirect->route);
		free(redirect);
	}
}
