/* One-line descriptions of a scenario, for people. The caller frees each returned string. */
#ifndef SIM_CLI_SCENARIO_TEXT_H
#define SIM_CLI_SCENARIO_TEXT_H

struct scenario;

/* "3 nodes, operations at 100/s, delay 1ms, loss 10%". `omitted` is a set of enum setup_part. */
char *scenario_text_brief(const struct scenario *scenario, unsigned omitted);

/* "raft, 5 nodes, app kv". Semicolons separate the groups. */
char *scenario_text_cluster(const struct scenario *scenario);

/* "4 clients, 100/s (poisson), 5 keys, timeout 1s; get, put". It states the effective operations,
 * and nothing about the cluster, so different texts mean different workloads. */
char *scenario_text_load(const struct scenario *scenario);

/* "latency 1ms, loss 10%". */
char *scenario_text_network(const struct scenario *scenario);

/* "crash leader from 2s to 4s", or "none". Semicolons separate the scheduled faults and the sources
 * of random ones. A long schedule ends with the number of omitted faults. */
char *scenario_text_faults(const struct scenario *scenario);
/* Returns the durations that `run.fit` has scaled, or NULL if it has scaled none. */
char *scenario_text_scaled(const struct scenario *scenario);

#endif
