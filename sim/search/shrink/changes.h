/*
 * What can be taken from a scenario, or made plainer in it, one thing at a time. Each change is
 * made in a scenario that was just read, and may be legal or not: the reader says so afterwards.
 */
#ifndef SIM_SEARCH_CHANGES_H
#define SIM_SEARCH_CHANGES_H

#include "sim/scenario/scenario.h"

/* False where there is nothing (any more) to change; `which` and `how` are the change's own. */
typedef bool change_maker(struct scenario *, unsigned which, unsigned how);

/* The first of `how` + 1 items that go, and more than one only of lists. */
change_maker drop_faults, drop_steps, drop_overrides;
change_maker drop_script;  /* all is healed at once, and then clients ask on their own */
change_maker drop_member;  /* of the cluster, and what befalls it or is asked of it */
change_maker drop_setting; /* that key has its default; or (1) always the same value */
change_maker drop_bug;     /* every judge ends the run (0); or that planted bug is off (from 1) */
change_maker drop_target;  /* `how`-th of whom that fault hits */
/* Item `which` in time, and all behind it: at once after what is before, or (1, 2) by a step. */
change_maker closer;
change_maker rounder; /* item `which` and all behind it come with the next whole millisecond */
change_maker shorter; /* that fault lasts until the heal; or (1, 2) is shorter by a step */
change_maker certain; /* that fault takes all in place of a share; or tenths, or percents */
/* That fault's trigger waits for an earlier match, or does without `at`, `wait` or `where`. */
enum { SIMPLER_CUES = 7 };
change_maker simpler_cue;
/* Replaces the state machine with `register`: without transactions, or (1) with them. */
enum { SIMPLER_APPS = 2 };
change_maker simpler_app;
/* Replaces that fault with a milder kind, such as a power cut with a kill. */
enum { MILDER_FAULTS = 6 };
change_maker milder_fault;
change_maker rounder_choice; /* that override's duration is whole: in ms; or (1, 2) less so */
/* Clients and keys that nobody asks are none; or (from 1) few such clients are left, then more:
 * each of them asks once more when all is healed. Without a script they ask half as often; or (1,
 * 2) are half as many, or one less. */
enum { FEWER_NAMES = 16 };
change_maker fewer_names;
change_maker fewer_behind; /* clients (0) or keys (1) behind the last that is named: likewise */

/* Divides the rate of an open-loop workload at all times. */
void lower_rate(struct workload_setup *, unsigned divisor);
/* Resets the network, disks, clocks and processors at once, and makes the latency constant. */
change_maker plain_settings;
/* Drops a stall, and lets the later triggers count earlier by its duration. */
change_maker drop_stall;

#endif
