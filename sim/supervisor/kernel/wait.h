/* Wait queues and alarms: the two ways in which something that waits is woken. */
#ifndef SIM_SUPERVISOR_KERNEL_WAIT_H
#define SIM_SUPERVISOR_KERNEL_WAIT_H

#include <stddef.h>
#include <stdint.h>

struct machine;

/* All times are nanoseconds. A deadline is a reading of the machine's monotonic clock. */
#define TIME_NEVER  INT64_MAX
#define MICROSECOND INT64_C(1000)
#define MILLISECOND INT64_C(1000000)
#define SECOND      INT64_C(1000000000)

/* A subscription to a wait queue. It starts zeroed; the owner sets `wake` and `context`. */
struct waiter {
	/* May remove its own waiter from the queue, but no other. */
	void (*wake)(struct waiter *waiter, unsigned events);
	void *context;
	struct wait_queue *queue; /* NULL if the waiter is in no queue. */
	struct waiter *previous, *next;
};

/* Starts zeroed. It must not move while it has waiters. */
struct wait_queue {
	struct waiter *first, *last;
};

/* The event with which a queue ends. The waiter has already been removed. */
enum { WAIT_QUEUE_CLOSED = 1 << 27 };

void wait_queue_add(struct wait_queue *queue, struct waiter *waiter);
/* Does nothing if the waiter is in no queue. */
void wait_queue_remove(struct waiter *waiter);
/* Calls each waiter, oldest first. `events` is passed on: POLLIN and so on, for a file. */
void wait_queue_wake(struct wait_queue *queue, unsigned events);
/* Removes each waiter and wakes it with WAIT_QUEUE_CLOSED. Call this before freeing a queue. */
void wait_queue_close(struct wait_queue *queue);

/* A callback at a simulated time. It starts zeroed; the owner sets `ring` and `context`. */
struct alarm {
	void (*ring)(struct alarm *alarm); /* Called from machine_run(), with the alarm unset. */
	void *context;
	bool follows_realtime;   /* A step of the wall clock moves `deadline` the opposite way. */
	int64_t deadline;        /* Read only. */
	struct machine *machine; /* Read only. NULL if the alarm is not set. */
	uint64_t order;
	size_t position;
};

/* Sets or moves an alarm. TIME_NEVER cancels it. Equal deadlines ring in the order of setting. */
void alarm_set(struct alarm *alarm, struct machine *machine, int64_t deadline);
/* Does nothing if the alarm is not set. Call this before freeing an alarm. */
void alarm_cancel(struct alarm *alarm);

#endif
