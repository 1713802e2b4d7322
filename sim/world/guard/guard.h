/*
 * What a protocol or an app is asked where no run is under way: it may crash, or not return, and
 * whoever asked is told.
 */
#ifndef SIM_WORLD_GUARD_H
#define SIM_WORLD_GUARD_H

enum { GUARD_HOW_MAX = 320 };

/* Install and remove the signal handlers. Calls nest, and every open world holds one. A caller can
 * put a pair around many calls of guard_call(), each of which would make 17 system calls. */
void guard_open(void);
void guard_close(void);

/* Restores the handlers of fatal signals from before guard_open(). */
void guard_stand_down(void);
/* Ends the process after a failed assertion of Ordeal's own code at `site`. */
[[noreturn]] void guard_abort(const void *site);

/* False: it did not return. `how` (GUARD_HOW_MAX bytes) then says what it did: "died of ...". */
bool guard_call(void (*call)(void *context), void *context, char *how);

#endif
