/*
 * Seeded random sequences of system calls, for a comparison of Linux with the supervisor.
 *
 * A sequence prints only results that are the same on every Linux system, for every user, on every
 * common file system and under any load. So no call blocks, and each waits for its effects.
 */
#ifndef TESTS_SUPERVISOR_SEQUENCES_SEQUENCE_H
#define TESTS_SUPERVISOR_SEQUENCES_SEQUENCE_H

#include <errno.h>
#include <fcntl.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

/* The calls use only these descriptors. Each may be open or closed. */
enum { FIRST_SLOT = 20, SLOTS = 4 };
enum { PAGE = 4096, DATA_MAX = 80000 };

/* A list of calls ends with a weight of 0. */
struct call {
	unsigned weight;
	void (*make)(int fd); /* `fd` is a random slot. */
};

/* A kind of sequence. */
struct family {
	const char *name;
	void (*begin)(void);
	const struct call *calls[3]; /* Each step picks one of the lists that are not NULL. */
	void (*settle)(void);        /* Waits for the effects of a call. May be NULL. */
	void (*end)(void);           /* May be NULL. */
};

extern const struct family file_family, name_family, full_disk_family, pipe_family, unix_family,
	tcp_family, udp_family, signal_family, restart_family;

/* ---- main.c ---- */

/* Whether the program runs on Linux. Only the filling of the disk may depend on it. */
extern bool on_linux;

/* Returns a random number below `limit`. */
unsigned below(unsigned limit);
#define COUNT(array) (sizeof(array) / sizeof(*(array)))
#define ONE_OF(...)  ((const long[]){__VA_ARGS__}[below(COUNT(((const long[]){__VA_ARGS__})))])
int random_slot(void);
/* Returns `size` random bytes, which are valid until the next call. */
char *random_bytes(size_t size);
unsigned checksum(const void *bytes, long size);

/* Prints a line. */
__attribute__((format(printf, 1, 2))) void note(const char *format, ...);
/* Prints a call with its result, or with errno if that is -1. Returns the result. */
__attribute__((format(printf, 2, 3))) long report(long result, const char *format, ...);
/* Ends the sequence with status 1 if a call that must succeed has returned -1. */
long must(long result);
/* Moves a new descriptor to a slot, and closes the slot's old one. Does nothing for -1. */
void put_in_slot(long fd, int slot);
/* Makes one random call of a list, and waits for its effects. */
void step(const struct call *calls, int fd);
/* The same, with one of the lists of the sequence's family. */
void random_step(int fd);

/* ---- descriptors.c ---- */

/* The calls that apply to any descriptor, including its transfer to a peer process. */
extern const struct call descriptor_calls[];
/* The sizes of reads and writes are in [transfer_least, transfer_limit), up to DATA_MAX. */
extern unsigned transfer_least, transfer_limit;
/* A peer process makes a few of these calls on its descriptor. */
extern const struct call *peer_calls;
size_t random_size(void);
void call_read(int fd);
void call_write(int fd);
void call_close(int fd);
void kill_peer(int fd);

/* ---- signals.c ---- */

/* Installs the handler that prints each delivery. */
void handle_signal(int signal);

#endif
