/*
 * The meaning of a text that the supervisor sends in a note, a rejection or a panic. Such a text
 * may quote a server, so readers test the effect's `tag` and never search the text. The values
 * appear in node-replies.jsonl: only append.
 */
#ifndef SIM_BASE_TEXT_TAG_H
#define SIM_BASE_TEXT_TAG_H

enum text_tag {
	TEXT_UNTAGGED,
	TEXT_READY,             /* The node accepts requests. */
	TEXT_MESSAGE,           /* The text ends with a Maelstrom message, which may be cut. */
	TEXT_SETUP_MESSAGE,     /* Likewise, from or to the client that sends `init`. */
	TEXT_LOST_WRITE,        /* A power cut has undone an unsynced change. */
	TEXT_TIMEOUT,           /* A client got no response. */
	TEXT_CONNECTION_CLOSED, /* The server closed the connection without a response. */
	TEXT_HTTP_REDIRECT,     /* Only in recordings of 1.4.0; now TEXT_CLIENT_FAILED. */
	TEXT_EXIT,              /* A program exited, and was not killed by a signal. */
	TEXT_CLIENT_FAILED,     /* The client or its configuration has caused the error. */
	TEXT_CLIENT_CRASHED,    /* Likewise, by a memory fault or a failed assertion. */
	TEXT_NEVER_CONNECTED,   /* The server listens, but no client has connected so far. */
	TEXT_BLOCKING_SYNC,     /* The simulator's own note of env_sync(). */
	TEXT_RACE,              /* The finding is a race detector's report. */
	TEXT_ASSERTION,         /* The finding is a failed assertion. */
	TEXT_READ_FAILED,       /* The same error would leave the outcome of a write unknown. */
	TEXT_CLIENT_KILLED,     /* A client program was killed during an operation. */
	TEXT_FAILED_CALL,       /* An injected disk error has failed a system call. */
	TEXT_FURTHER_LOSSES,    /* The simulator's own note that a report omits lost writes. */
};

#endif
