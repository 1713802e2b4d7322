/* The client type `http`: sends the request templates, and matches the response patterns. */
#include <ctype.h>
#include <strings.h>

#include "sim/base/encoding.h"
#include "sim/server_config/http_template.h"
#include "sim/supervisor/clients/internal.h"
#include "sim/supervisor/clients/location.h"

/* Appends text with the characters of base64 that have a meaning in a URL percent-encoded. */
static void append_to_path(struct text *out, const char *text)
{
	for (; *text; text++)
		text_add(out, strchr("+/=", *text) ? "%%%02X" : "%c", *text);
}

static void expand(const char *text, const struct operation *operation, bool is_path,
		   struct text *out)
{
	char key[24];
	const char *values[PLACEHOLDERS] = {key, operation->value.bytes, operation->expected.bytes,
					    operation->version.size ? operation->version.bytes
								    : "0"};
	struct text value = {0};
	enum placeholder which;
	const bool is_json = !is_path && strchr("{[", *text) && strchr(text, '"');
	bool is_base64, is_quoted = false;

	snprintf(key, sizeof(key), "%" PRIu64, operation->request.key);
	client_set_text(out, "", 0);
	for (size_t length; *text; text += length ? length : 1) {
		if (!(length = http_placeholder_at(text, &which, &is_base64))) {
			is_quoted ^= *text == '"';
			text_append(out, text, 1);
			continue;
		}
		client_set_text(&value, values[which], is_base64 ? 0 : strlen(values[which]));
		if (is_base64)
			base64_append(&value, values[which], strlen(values[which]));
		text_append(&value, "", 0);
		/* A number in JSON may have leading spaces, but no leading zeros. */
		for (char *at = value.bytes;
		     is_json && !is_quoted && *at == '0' && isdigit((unsigned char)at[1]); at++)
			*at = ' ';
		if (is_path)
			append_to_path(out, value.bytes);
		else
			text_append(out, value.bytes, value.size);
	}
	free(value.bytes);
}

/* Sets `path` to the path and query of the operation's current request. */
static void request_path(const struct operation *operation, struct text *path)
{
	if (operation->route.path)
		client_set_text(path, operation->route.path, strlen(operation->route.path));
	else
		expand(connection_config(operation->connection)->templates[operation->step]->path,
		       operation, true, path);
}

static void send_request(struct connection *connection, struct operation *operation)
{
	const struct client_config *config = connection_config(connection);
	const struct http_template *template = config->templates[operation->step];
	struct text path = {0}, body = {0};

	request_path(operation, &path);
	expand(operation->route.is_see_other ? "" : template->body, operation, false, &body);
	http_send(connection, operation->route.is_see_other ? "GET" : template->method, path.bytes,
		  json_object_get(config->mapping, "headers"), &body);
	free(path.bytes);
	free(body.bytes);
}

/* Stores the first group of a match in `group`, unless that is NULL. */
static bool matches(const struct http_template *template, enum pattern pattern, const char *subject,
		    struct text *group)
{
	regmatch_t found;

	if (!http_template_match(template, pattern, subject, group ? &found : NULL))
		return false;
	if (group && found.rm_so >= 0)
		client_set_text(group, subject + found.rm_so, (size_t)(found.rm_eo - found.rm_so));
	return true;
}

static enum step_result take_value(struct connection *connection, struct operation *operation,
				   const char *subject)
{
	const struct http_template *template = connection_config(connection)->templates[CLIENT_GET];
	struct text *found = &operation->found;

	if (!matches(template, PATTERN_VALUE, subject, found))
		return step_explain(connection, STEP_BROKEN,
				    "neither `read.value` nor `read.missing` matches: %s", subject);
	if (template->has[PATTERN_VERSION] &&
	    !matches(template, PATTERN_VERSION, subject, &operation->version))
		return step_explain(connection, STEP_BROKEN, "`read.version` does not match: %s",
				    subject);
	if (template->is_base64 && !base64_decode(found->bytes, &found->size))
		return step_explain(connection, STEP_BROKEN, "the value is not base64: %s",
				    subject);
	found->bytes[found->size] = '\0';
	return STEP_DONE;
}

/* The host in the configured field `Host` is another name of the node. */
static int location_node(const struct connection *connection, const struct location *location)
{
	json_t *headers = json_object_get(connection_config(connection)->mapping, "headers"),
	       *value;
	size_t length = strlen(location->host);
	int node = redirect_find_node(connection, location->host);
	bool is_here = !location->has_host;
	const char *name;

	json_object_foreach (headers, name, value) {
		const char *host = json_string_value(value);

		is_here |= node < 0 && strcasecmp(name, "Host") == 0 &&
			   strcspn(host, ":") == length &&
			   strncasecmp(host, location->host, length) == 0;
	}
	return is_here ? (int)connection->clients->setup.node : node;
}

/* Handles a redirect (RFC 9110, section 15.4). `may_repeat` is false if the request is a write that
 * the server may have executed. */
static enum step_result follow(struct connection *connection, struct operation *operation,
			       const struct http_response *response, bool may_repeat)
{
	struct text path = {0}, quote = {0};
	enum step_result result;

	request_path(operation, &path);
	text_add(&quote, "%d with Location %s", response->status, response->location);
	struct location location = location_resolve(response->location, path.bytes);
	int node = location_node(connection, &location);
	bool is_here = node == (int)connection->clients->setup.node;
	struct route route = {
		.port = location.has_host ? location.port : connection->port,
		.path = location.path.bytes,
		.is_see_other = operation->route.is_see_other ||
				(response->status == 303 && operation->step == CLIENT_GET)};
	bool is_same = is_here && route.port == connection->port &&
		       strcmp(route.path, path.bytes) == 0 &&
		       route.is_see_other == operation->route.is_see_other;

	if (location.has_host && strcmp(route.path, "/") == 0) /* It only names a server. */
		route = (struct route){.port = route.port};
	/* Every write would meet a permanent redirect within the node again. */
	if (!may_repeat)
		result = step_error(
			connection,
			is_here && response->status == 301 ? ERROR_MISCONFIGURED : ERROR_CLIENT,
			"%s may follow the execution of a %s; let `ok` or `refused` match it",
			quote.bytes, client_op_names[operation->step]);
	else if (is_here && !route.port)
		result = step_explain(connection, STEP_BROKEN, "%s; accepted: a valid http: URL",
				      quote.bytes);
	else if (is_here && operation->hops == REDIRECT_HOPS_MAX)
		result = step_explain(connection, STEP_BROKEN, "%s follows %d other redirects",
				      quote.bytes, REDIRECT_HOPS_MAX);
	else
		result = redirect_follow(connection, node, is_same ? NULL : &route, quote.bytes);
	free(location.path.bytes);
	free(quote.bytes);
	free(path.bytes);
	return result;
}

/* `subject` is the status, a space and the body. */
static enum step_result interpret(struct connection *connection, struct operation *operation,
				  const struct http_response *response, const char *subject)
{
	const struct http_template *template =
		connection_config(connection)->templates[operation->step];
	int status = response->status;
	/* Only these two demand the same request again. The others may follow its execution. */
	bool is_unexecuted = status == 307 || status == 308;
	bool is_redirect = *response->location &&
			   (is_unexecuted || (status >= 301 && status <= 303));

	if (operation->step == CLIENT_GET) {
		client_set_text(&operation->found, "", 0);
		client_set_text(&operation->version, "", 0);
	}
	if ((is_redirect && is_unexecuted) || matches(template, PATTERN_REFUSED, subject, NULL))
		return is_redirect ? follow(connection, operation, response, true)
				   : step_error(connection, ERROR_NOT_EXECUTED, "%s", subject);
	if (matches(template, PATTERN_MISSING, subject, NULL))
		return STEP_DONE;
	if (matches(template, PATTERN_MISMATCH, subject, NULL))
		return STEP_MISMATCH;
	if (matches(template, PATTERN_OK, subject, NULL))
		return operation->step == CLIENT_GET ? take_value(connection, operation, subject)
						     : STEP_DONE;
	if (is_redirect)
		return follow(connection, operation, response, operation->step == CLIENT_GET);
	if (http_error_class(status) == ERROR_DENIED)
		return step_error(connection, ERROR_DENIED,
				  "check the request of `%s`, or let `refused` match: %s",
				  client_op_names[operation->step], subject);
	return step_error(connection, http_error_class(status), "%s", subject);
}

static enum step_result receive(struct connection *connection, struct operation *operation)
{
	struct http_response response;
	struct text subject = {0};
	enum step_result result = http_receive(connection, &response);

	if (result == STEP_DONE) {
		for (size_t i = 0; i < response.body.size; i++)
			if (!response.body.bytes[i]) /* It would hide the rest from the patterns. */
				response.body.bytes[i] = '?';
		text_add(&subject, "%03d %s", response.status, response.body.bytes);
		result = interpret(connection, operation, &response, subject.bytes);
	}
	free(subject.bytes);
	free(response.body.bytes);
	free(response.location);
	return result;
}

const struct client_protocol http_protocol = {
	.open = connection_open, .send = send_request, .receive = receive};
