/*
 * The disk: the half of raft_io that must outlast a crash.
 *
 * Term and vote are durable when set_term and set_vote return, says the interface. A handler can't
 * wait for a disk; but whatever leaves this server afterwards can, and does. All else is
 * asynchronous here as there: the library is called back when it is durable, or has failed.
 */
#include <string.h>

#include "protocols/foreign/libraft/libraft.h"

enum { VOTE_CELL };

struct write { /* one that the library waits for */
	struct write *next;
	ticket_t ticket;
	struct raft_io_append *append;    /* either this */
	struct raft_io_snapshot_put *put; /* or this */
};

static void wait_for(struct server *server, struct write write)
{
	struct write *waiting = raft_malloc(sizeof(*waiting));

	*waiting = write;
	*server->writes_end = waiting;
	server->writes_end = &waiting->next;
}

/* ---- Term and vote --------------------------------------------------------------------------- */

static int put_vote(struct server *server, struct vote vote)
{
	server->vote = vote;
	env_observe(env_current(), SAW_VOTE_STORED, vote.term,
		    vote.whom ? vote.whom - 1 : NO_PROCESS, 0, NULL, 0);
	server->synchronous = env_cell_put(env_current(), VOTE_CELL, &vote, sizeof(vote));
	server->untold = server->synchronous;
	return 0;
}

static int set_term(struct raft_io *io, raft_term term)
{
	env_observe(env_current(), SAW_TERM_ENTERED, term, 0, 0, NULL, 0);
	return put_vote(io->impl, (struct vote){.term = term});
}

static int set_vote(struct raft_io *io, raft_id whom)
{
	struct server *server = io->impl;

	if (whom)
		env_observe(env_current(), SAW_VOTED, server->vote.term, whom - 1, 0, NULL, 0);
	return put_vote(server, (struct vote){server->vote.term, whom});
}

/* ---- The log --------------------------------------------------------------------------------- */

static ticket_t append_entry(struct server *server, const struct raft_entry *entry)
{
	struct written written = env_log_append(env_current(), entry->term, entry->buf.base,
						entry_size(entry));

	env_tag(env_current(), entry->type);
	if (entry->type == RAFT_CHANGE)
		server->last_change = written.index;
	return written.ticket;
}

static int append(struct raft_io *io, struct raft_io_append *request,
		  const struct raft_entry *entries, unsigned count, raft_io_append_cb done)
{
	ticket_t ticket = 0;

	request->cb = done;
	for (unsigned i = 0; i < count; i++)
		ticket = append_entry(io->impl, &entries[i]);
	wait_for(io->impl, (struct write){.ticket = ticket, .append = request});
	return 0;
}

static int truncate(struct raft_io *io, raft_index first)
{
	struct server *server = io->impl;

	if (first <= env_log_last(env_current()))
		server->untold = env_log_truncate(env_current(), first);
	return 0;
}

/* The first entry of all logs. In one write with the term: else a crash between them would leave a
 * server that can't begin any more. */
static int bootstrap(struct raft_io *io, const struct raft_configuration *members)
{
	struct raft_entry entry = {.term = 1, .type = RAFT_CHANGE};
	struct server *server = io->impl;

	if (server->vote.term)
		return RAFT_CANTBOOTSTRAP;
	set_term(io, 1);
	raft_configuration_encode(members, &entry.buf);
	append_entry(server, &entry);
	raft_free(entry.buf.base);
	env_write_as_one(env_current(), server->synchronous);
	return 0;
}

/* Nobody here asks for it: it is for who has lost a majority. */
static int recover(struct raft_io *io, const struct raft_configuration *members)
{
	(void)io, (void)members;
	return RAFT_INVALID;
}

/* ---- Snapshots ------------------------------------------------------------------------------- */

struct header { /* and the members behind it */
	uint64_t term, changed;
};

static ticket_t commit_snapshot(struct env *env, const struct raft_snapshot *snapshot, size_t size)
{
	struct raft_buffer members;

	raft_configuration_encode(&snapshot->configuration, &members);
	struct header *header = raft_malloc(sizeof(*header) + members.len);

	*header = (struct header){snapshot->term, snapshot->configuration_index};
	memcpy(header + 1, members.base, members.len);
	ticket_t ticket = env_snapshot_commit(env, snapshot->index, size, header,
					      sizeof(*header) + members.len);

	raft_free(header);
	raft_free(members.base);
	return ticket;
}

/* Without `trailing` entries it comes from a leader, and replaces the log: in one write, for what a
 * crash left between them nobody could tell from a log that goes on. */
static int put_snapshot(struct raft_io *io, unsigned trailing, struct raft_io_snapshot_put *request,
			const struct raft_snapshot *snapshot, raft_io_snapshot_put_cb done)
{
	struct env *env = env_current();
	struct server *server = io->impl;
	ticket_t first = 0, last;
	size_t size = 0;

	request->cb = done;
	for (unsigned i = 0; i < snapshot->n_bufs; i++) {
		const struct raft_buffer *part = &snapshot->bufs[i];

		last = env_snapshot_stage(env, size, part->base, part->len);
		first = first ? first : last;
		size += part->len;
	}
	last = commit_snapshot(env, snapshot, size);
	if (trailing == 0) {
		if (env_log_last(env) > snapshot->index)
			env_log_truncate(env, snapshot->index + 1);
		last = env_log_discard(env, snapshot->index);
		env_write_as_one(env, first);
		server->image_index = snapshot->index;
	} else if (snapshot->index > trailing + env_log_first(env)) {
		last = env_log_discard(env, snapshot->index - trailing - 1);
	}
	wait_for(server, (struct write){.ticket = last, .put = request});
	return 0;
}

static struct raft_snapshot *read_snapshot(const struct env *env)
{
	struct snapshot_view view;

	if (env_snapshot_get(env, &view) != WHOLE)
		return NULL;
	const struct header *header = view.header;
	struct raft_buffer members = {(void *)(uintptr_t)(header + 1),
				      view.header_size - sizeof(*header)};
	struct raft_snapshot *snapshot = raft_calloc(1, sizeof(*snapshot));

	snapshot->index = view.index;
	snapshot->term = header->term;
	snapshot->configuration_index = header->changed;
	configurationDecode(&members, &snapshot->configuration);
	snapshot->n_bufs = 1;
	snapshot->bufs = raft_malloc(sizeof(*snapshot->bufs));
	*snapshot->bufs = (struct raft_buffer){raft_malloc(view.image_size), view.image_size};
	memcpy(snapshot->bufs->base, view.image, view.image_size);
	return snapshot;
}

static void got_snapshot(struct env *env, void *state, void *argument)
{
	struct raft_io_snapshot_get *request = argument;
	struct raft_snapshot *snapshot = read_snapshot(env);

	request->cb(request, snapshot, snapshot ? 0 : RAFT_NOTFOUND);
	tell(env, state);
}

static int get_snapshot(struct raft_io *io, struct raft_io_snapshot_get *request,
			raft_io_snapshot_get_cb done)
{
	request->cb = done;
	(void)io;
	env_later(env_current(), got_snapshot, request);
	return 0;
}

/* ---- What a start finds ---------------------------------------------------------------------- */

static int load(struct raft_io *io, raft_term *term, raft_id *vote, struct raft_snapshot **snapshot,
		raft_index *start, struct raft_entry **entries, size_t *count)
{
	const struct env *env = env_current();
	struct server *server = io->impl;

	*term = server->vote.term;
	*vote = server->vote.whom;
	*snapshot = read_snapshot(env);
	if (*snapshot)
		server->image_index = (*snapshot)->index;
	*start = env_log_first(env);
	*count = env_log_last(env) + 1 - *start;
	*entries = *count ? raft_malloc(*count * sizeof(**entries)) : NULL;
	for (size_t i = 0; i < *count; i++) {
		struct record_view record;

		env_log_read(env, *start + i, &record);
		if (record.tag == RAFT_CHANGE)
			server->last_change = record.index;
		(*entries)[i] = entry_of(&record, raft_malloc(entry_room(&record)));
		(*entries)[i].batch = (*entries)[i].buf.base;
	}
	return 0;
}

void disk_boot(struct env *env, struct server *server)
{
	struct record_view record;
	const void *vote;
	size_t size;

	server->writes_end = &server->writes;
	if (env_cell_get(env, VOTE_CELL, &vote, &size) == WHOLE)
		memcpy(&server->vote, vote, sizeof(server->vote));
	/* The last write was under way: nobody was told of it. */
	while (env_log_read(env, env_log_last(env), &record) == TORN)
		env_log_truncate(env, env_log_last(env));
	server->io.load = load;
	server->io.bootstrap = bootstrap;
	server->io.recover = recover;
	server->io.set_term = set_term;
	server->io.set_vote = set_vote;
	server->io.append = append;
	server->io.truncate = truncate;
	server->io.snapshot_put = put_snapshot;
	server->io.snapshot_get = get_snapshot;
}

/* ---- Done, or not ---------------------------------------------------------------------------- */

static void call_back(struct env *env, struct server *server, ticket_t up_to, int status)
{
	struct write *write = server->writes, *rest = write;

	while (rest && rest->ticket <= up_to)
		rest = rest->next;
	server->writes = rest; /* the library may ask for more while it is called back */
	if (!rest)
		server->writes_end = &server->writes;
	while (write != rest) {
		struct write done = *write;

		raft_free(write);
		if (done.append)
			done.append->cb(done.append, status);
		else
			done.put->cb(done.put, status);
		tell(env, server);
		write = done.next;
	}
}

void disk_durable(struct env *env, struct server *server, ticket_t ticket)
{
	call_back(env, server, ticket, 0);
}

void disk_failed(struct env *env, void *state, ticket_t failed, enum disk_error error)
{
	struct server *server = state;

	call_back(env, server, failed - 1, 0);
	if (server->untold >= failed)
		env_exit(env, "a write failed that the library already considers durable");
	call_back(env, server, UINT64_MAX, error == DISK_FULL ? RAFT_NOSPACE : RAFT_IOERR);
}
