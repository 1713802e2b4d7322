/* Describes the overrides of a scenario for a report. */
#ifndef SIM_SCENARIO_OVERRIDES_H
#define SIM_SCENARIO_OVERRIDES_H

struct scenario;

/* Returns their effects, such as "2 lost Vote messages, 1 slow sync". The scenario must have an
 * override. The caller frees the text. */
char *overrides_describe(const struct scenario *scenario);

#endif
