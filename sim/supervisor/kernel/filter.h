/*
 * The seccomp filter of a traced program. A call normally stops with SECCOMP_RET_TRACE, but an
 * error from a container's filter outranks that action. Calls that a container may deny therefore
 * raise SIGSYS, which outranks the error. The supervisor emulates them, and Linux never runs them.
 */
#ifndef SIM_SUPERVISOR_KERNEL_FILTER_H
#define SIM_SUPERVISOR_KERNEL_FILTER_H

/* The event message of a call that stops only to show whether a limit on memory refuses it. */
enum { FILTER_WATCHED = 1 };

/* Makes every call of this process stop, except those of bypass.h or, on a carrier, those from the
 * gate of switch.h. Returns false if Linux refuses the filter. */
bool filter_install(bool watch_allocations);

#endif
