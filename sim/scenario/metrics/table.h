/*
 * The table of the built-in metrics. Each row is a column of runs.csv and sweep.csv, a key of
 * verdict.json and a quantity that a sweep can plot. tests/extending.md lists the steps to add one.
 *
 *     METRIC(ID, name, member, TYPE, QUANTITY, title, censored_by, fields...)
 *
 * ID           defines FIGURE_ID, the row's index in run_figures
 * name         the key; the column of a TIME has the suffix _ns
 * member       declares the member of struct metrics that holds the value
 * TYPE         TIME or COUNT (a 64-bit integer, -1 if absent), or RATIO (a double, NAN if absent)
 * QUANTITY, title, censored_by   describe an axis: see struct sweep_metric
 * fields       any of `held`, `needs_fault` and `over_time`: see struct run_figure
 *
 * A name has one definition. If that changes, stored_names.c gets a row for the stored values. To
 * expand the table, define METRIC and include this file.
 */
#ifndef METRIC
#define METRIC(...)
#endif

/* clang-format off */
/* Successes divided by the operations that were invoked or omitted: see struct timed_call. */
METRIC(AVAILABILITY, "availability", availability, RATIO,
       FRACTION, "availability", NULL, .held = true, .over_time = true)
/* Latencies of the successes and timeouts; absent if there is none. */
METRIC(P50, "latency_p50", p50, TIME,
       DURATION, "p50 latency", "deadline_ns", .held = true, .over_time = true)
METRIC(P95, "latency_p95", p95, TIME,
       DURATION, "p95 latency", "deadline_ns", .held = true, .over_time = true)
METRIC(P99, "latency_p99", p99, TIME,
       DURATION, "p99 latency", "deadline_ns", .held = true, .over_time = true)
METRIC(MAX, "latency_max", max, TIME,
       DURATION, "maximum latency", "deadline_ns", .held = false, .over_time = true)
METRIC(P999, "latency_p999", p999, TIME,
       DURATION, "p99.9 latency", "deadline_ns", .over_time = true)
METRIC(MEAN, "latency_mean", mean, TIME,
       DURATION, "mean latency", "latency_mean_censored", .over_time = true)
METRIC(MEAN_CENSORED, "latency_mean_censored", mean_censored, COUNT,
       FRACTION, "censored means", NULL, .held = false)
/* Refusals (see call_is_refusal()) divided by invoked operations. */
METRIC(REFUSALS, "refusals", refusals, RATIO,
       FRACTION, "refused operations", NULL, .held = false)
/* The longest time without service for some or all operations, or 0: see outage.c. */
METRIC(OUTAGE, "outage", outage, TIME,
       DURATION, "longest outage", "outage_censored", .held = true)
METRIC(OUTAGE_CENSORED, "outage_censored", outage_censored, COUNT,
       FRACTION, "censored outages", NULL, .held = false)
/* The fraction of the operations in that time that got no service; absent without an outage. */
METRIC(OUTAGE_SHARE, "outage_share", outage_share, RATIO,
       FRACTION, "unserved in the outage", NULL, .held = false)
/* 1 if the outages are absent because the run has too few operations to show one. */
METRIC(OUTAGE_TOO_FEW, "outage_too_few", outage_too_few, COUNT,
       FRACTION, "unmeasured outages", NULL, .needs_fault = true)
/* The longest outage of all reads, and of all writes. */
METRIC(READ_OUTAGE, "read_outage", read_outage, TIME,
       DURATION, "longest outage of reads", "read_outage_censored", .held = false)
METRIC(READ_OUTAGE_CENSORED, "read_outage_censored", read_outage_censored, COUNT,
       FRACTION, "censored read outages", NULL, .held = false)
METRIC(WRITE_OUTAGE, "write_outage", write_outage, TIME,
       DURATION, "longest outage of writes", "write_outage_censored", .held = true)
METRIC(WRITE_OUTAGE_CENSORED, "write_outage_censored", write_outage_censored, COUNT,
       FRACTION, "censored write outages", NULL, .held = false)
/* The time in which no live node that reaches a majority believed that it led. Absent if the run
 * took no series or ended in the warm-up, or if its protocol has no leaders. */
METRIC(LEADERLESS, "leaderless", leaderless, TIME,
       DURATION, "time without a leader", NULL, .held = false)
/* The sum over all buckets: see struct bucket. Absent if the run took no series. */
METRIC(AVOIDABLE, "avoidable_unavailability", avoidable, TIME,
       DURATION, "avoidable unavailability", NULL, .held = false,
       .needs_fault = true)
/* Totals of the measured interval, per success that completed in it. BYTES omits attached log
 * records, and LINK_BYTES has all that the links are charged for. */
METRIC(MESSAGES, "messages_per_operation", messages_per_operation, RATIO,
       NUMBER, "messages per operation", NULL, .held = true)
METRIC(BYTES, "bytes_per_operation", bytes_per_operation, RATIO,
       NUMBER, "bytes per operation", NULL, .held = true)
METRIC(LINK_BYTES, "link_bytes_per_operation", link_bytes_per_operation, RATIO,
       NUMBER, "link bytes per operation", NULL, .held = true)
/* Writes that a message waited for. */
METRIC(FORCED, "forced_writes_per_operation", forced_writes_per_operation, RATIO,
       NUMBER, "forced writes per operation", NULL, .held = true)
METRIC(FSYNCS, "fsyncs_per_operation", fsyncs_per_operation, RATIO,
       NUMBER, "fsyncs per operation", NULL, .held = false)
/* The simulator's work in the whole run, per success. Events include timers, disk completions and
 * messages of a node to itself. */
METRIC(EVENTS, "events_per_operation", events_per_operation, RATIO,
       NUMBER, "events per operation, whole run", NULL, .held = true)
/* Elections that a node won. */
METRIC(ELECTIONS, "elections", elections, COUNT,
       NUMBER, "elections", NULL, .held = true)
/* The time for which running members waited for the outcome of a transaction after their vote: the
 * total and the longest. Absent if no member voted. */
METRIC(BLOCKED, "in_doubt", blocked, TIME,
       DURATION, "total time in doubt", NULL, .held = false)
METRIC(BLOCKED_LONGEST, "in_doubt_longest", blocked_longest, TIME,
       DURATION, "longest time in doubt", "in_doubt_longest_censored", .held = true)
METRIC(BLOCKED_CENSORED, "in_doubt_longest_censored", blocked_censored, COUNT,
       FRACTION, "censored waits in doubt", NULL, .held = false)
/* Heuristic decisions that differed from the outcome. */
METRIC(WRONG_GUESSES, "wrong_guesses", wrong_guesses, COUNT,
       NUMBER, "wrong heuristic decisions", NULL, .held = false,
       .needs_fault = true)
/* Successful responses per second that arrived in the measured interval. */
METRIC(THROUGHPUT, "throughput", throughput, RATIO,
       RATE, "throughput", NULL, .held = false, .over_time = true)
/* From the loss of the leader (struct failover) until a node leads again, and until the other
 * voters have a message from it. These and their counts are absent if no leader was lost. */
METRIC(FAILOVER, "failover", failover, TIME,
       DURATION, "failover time", "failover_censored", .held = false,
       .needs_fault = true)
METRIC(FAILOVER_KNOWN, "failover_known", failover_known, TIME,
       DURATION, "time until the leader is known", "failover_known_censored", .held = false,
       .needs_fault = true)
METRIC(FAILOVER_TERMS, "failover_terms", failover_terms, COUNT,
       NUMBER, "terms per failover", "failover_censored", .held = false,
       .needs_fault = true)
/* 1 if the metric is a lower bound because the measurement ended first, and 0 otherwise. */
METRIC(FAILOVER_CENSORED, "failover_censored", failover_censored, COUNT,
       FRACTION, "censored failovers", NULL, .held = false,
       .needs_fault = true)
METRIC(FAILOVER_KNOWN_CENSORED, "failover_known_censored", failover_known_censored, COUNT,
       FRACTION, "leader never known", NULL, .held = false,
       .needs_fault = true)
/* The fraction of successful reads that missed an acknowledged write, the mean and the greatest age
 * of those reads, and the keys whose final read did. See storage_metrics.h. */
METRIC(STALE_READS, "stale_reads", stale_reads, RATIO,
       FRACTION, "stale reads", NULL, .held = false)
METRIC(STALE_AGE, "stale_age", stale_age, TIME,
       DURATION, "mean age of stale reads", NULL, .held = false)
METRIC(STALE_AGE_MAX, "stale_age_max", stale_age_max, TIME,
       DURATION, "greatest age of a stale read", NULL, .held = false)
METRIC(LOST_KEYS, "lost_keys", lost_keys, COUNT,
       NUMBER, "keys that lost a write", NULL, .held = false,
       .needs_fault = true)
/* Of the clients on each side of a partition, while it lasts. */
METRIC(AVAILABILITY_MAJORITY, "availability_majority", availability_majority, RATIO,
       FRACTION, "availability, majority side", NULL, .held = false,
       .needs_fault = true)
METRIC(AVAILABILITY_MINORITY, "availability_minority", availability_minority, RATIO,
       FRACTION, "availability, minority side", NULL, .held = false,
       .needs_fault = true)
/* Of a program for Maelstrom: messages per invoked operation, including the final reads. The second
 * excludes those of clients. They correspond to its `msgs-per-op` for `all` and for `servers`. */
METRIC(MESSAGES_PER_INVOCATION, "messages_per_invocation", messages_per_invocation, RATIO,
       NUMBER, "messages per invocation", NULL, .held = false)
METRIC(SERVER_MESSAGES, "server_messages_per_invocation", server_messages_per_invocation, RATIO,
       NUMBER, "server messages per invocation", NULL, .held = false)
/* Of Maelstrom's sets: the time until every read returns an element, in whole milliseconds. */
METRIC(STABLE_P50, "stable_latency_p50", stable_p50, TIME,
       DURATION, "median stable latency", NULL, .held = false)
METRIC(STABLE_P95, "stable_latency_p95", stable_p95, TIME,
       DURATION, "p95 stable latency", NULL, .held = false)
METRIC(STABLE_P99, "stable_latency_p99", stable_p99, TIME,
       DURATION, "p99 stable latency", NULL, .held = false)
METRIC(STABLE_MAX, "stable_latency_max", stable_max, TIME,
       DURATION, "maximum stable latency", NULL, .held = false)
/* The latency breakdown: means over the successes. The parts follow enum path_part. */
METRIC(PATH_LATENCY, "path_latency", path_latency, TIME,
       DURATION, "mean latency of successes", NULL, .held = false)
METRIC(PATH_NETWORK, "path_network", path_network, TIME,
       DURATION, "network time", NULL, .held = false)
METRIC(PATH_FSYNC, "path_fsync", path_fsync, TIME,
       DURATION, "fsync time", NULL, .held = false)
METRIC(PATH_DISK_WAIT, "path_disk_wait", path_disk_wait, TIME,
       DURATION, "disk wait", NULL, .held = false)
METRIC(PATH_CPU, "path_cpu", path_cpu, TIME,
       DURATION, "CPU time", NULL, .held = false)
METRIC(PATH_CPU_WAIT, "path_cpu_wait", path_cpu_wait, TIME,
       DURATION, "CPU wait", NULL, .held = false)
METRIC(PATH_TIMER, "path_timer", path_timer, TIME,
       DURATION, "timer wait", NULL, .held = false)
METRIC(PATH_CLIENT, "path_client", path_client, TIME,
       DURATION, "client time", NULL, .held = false)
METRIC(PATH_NODE_WAIT, "path_node_wait", path_node_wait, TIME,
       DURATION, "node wait", NULL, .held = false)
METRIC(PATH_MESSAGES, "path_messages", path_messages, RATIO,
       NUMBER, "message delays", NULL, .held = true)
METRIC(PATH_FSYNCS, "path_fsyncs", path_fsyncs, RATIO,
       NUMBER, "fsyncs on the path", NULL, .held = true)
/* The same for the slowest 1% of them. */
METRIC(TAIL_LATENCY, "tail_latency", tail_latency, TIME,
       DURATION, "mean latency, slowest 1%", NULL, .held = false)
METRIC(TAIL_NETWORK, "tail_network", tail_network, TIME,
       DURATION, "network time, slowest 1%", NULL, .held = false)
METRIC(TAIL_FSYNC, "tail_fsync", tail_fsync, TIME,
       DURATION, "fsync time, slowest 1%", NULL, .held = false)
METRIC(TAIL_DISK_WAIT, "tail_disk_wait", tail_disk_wait, TIME,
       DURATION, "disk wait, slowest 1%", NULL, .held = false)
METRIC(TAIL_CPU, "tail_cpu", tail_cpu, TIME,
       DURATION, "CPU time, slowest 1%", NULL, .held = false)
METRIC(TAIL_CPU_WAIT, "tail_cpu_wait", tail_cpu_wait, TIME,
       DURATION, "CPU wait, slowest 1%", NULL, .held = false)
METRIC(TAIL_TIMER, "tail_timer", tail_timer, TIME,
       DURATION, "timer wait, slowest 1%", NULL, .held = false)
METRIC(TAIL_CLIENT, "tail_client", tail_client, TIME,
       DURATION, "client time, slowest 1%", NULL, .held = false)
METRIC(TAIL_NODE_WAIT, "tail_node_wait", tail_node_wait, TIME,
       DURATION, "node wait, slowest 1%", NULL, .held = false)
METRIC(TAIL_MESSAGES, "tail_messages", tail_messages, RATIO,
       NUMBER, "message delays, slowest 1%", NULL, .held = false)
METRIC(TAIL_FSYNCS, "tail_fsyncs", tail_fsyncs, RATIO,
       NUMBER, "fsyncs on the path, slowest 1%", NULL, .held = false)
METRIC(PATH_APPROXIMATE, "path_approximate", path_approximate, COUNT,
       FRACTION, "approximate breakdowns", NULL, .held = false)
/* 1 if the final service is as good as that before the faults, and 0 if not: see recovery.c. */
METRIC(RECOVERED, "recovered", recovered, COUNT,
       FRACTION, "recovered runs", NULL, .held = false, .needs_fault = true)
/* 1 if a violation ended the run before the end of its measured interval, and 0 otherwise. */
METRIC(TRUNCATED, "truncated", truncated, COUNT,
       FRACTION, "runs that a violation ended", NULL, .held = false)
/* clang-format on */

#undef METRIC
