/*
 * The conditions that keys and faults need in order to have an effect. A key lists them in its row.
 *
 * A row is KEY_NEED(name, condition, reason, further members of struct key_need). The condition is
 * a trait that the system HAS or LACKS, or a function of needs.c for the values of other keys.
 * If several needs of a key are unmet, the warning gives the first reason.
 */
#ifndef KEY_NEED
#define KEY_NEED(name, ...)
#endif

/* clang-format off */

/* The system and its workload. */
KEY_NEED(SIMULATED_DISK, LACKS(own_files), "the program keeps its own files",
	.part = {IN_DISK, "crash", .only = "reorder"})
KEY_NEED(KNOWN_DATA, UNLESS(hides_its_files), "the program keeps its own files",
	.faults = KIND(ROT))
KEY_NEED(FILE_READS, HAS(visible_files), "only an unmodified server's reads can fail",
	.faults = KIND(READ_ERROR))
KEY_NEED(FILE_METADATA, HAS(visible_files), "only an unmodified server has a file system",
	.faults = KIND(METADATA_ERROR))
KEY_NEED(THREADS, HAS(threads), "only an unmodified server has threads", .faults = KIND(STALL))
KEY_NEED(SOCKETS, HAS(peer_sockets), "only unmodified servers have TCP connections",
	.faults = KIND(DEAD_CONNECTION) | KIND(RESET_CONNECTION))
KEY_NEED(TORN_ENTRIES, LACKS(drops_torn_entries),
	"Ordeal removes a torn entry before an external node boots")
KEY_NEED(LONG_VALUES, LACKS(short_values), "the program gets each value as a short number")
KEY_NEED(REAL_VALUES, HAS(real_values),
	"only an unmodified server stores values at their full size")
KEY_NEED(MEMBERSHIP, UNLESS(has_fixed_voters), "this cluster cannot change its voters")
KEY_NEED(PROGRAM, HAS(out_of_process), "only an external program reports the files that it uses")
KEY_NEED(BUGGIFY, HAS(buggify_points), "the protocol has no buggify points",
	.faults = KIND(BUGGIFY))
KEY_NEED(FREE_CLIENTS, LACKS(bound_clients), "a client of Maelstrom stays with one node")
KEY_NEED(LEADER, HAS(reports_leader), "the nodes report no leader")
KEY_NEED(SETTLING, LACKS(never_settles), "a program for Maelstrom need not settle after the heal")
KEY_NEED(ELECTIONS, HAS(reports_elections), "the nodes report no elections")
KEY_NEED(RECOVERY, UNLESS_ITEM(cannot_settle),
	"a program for Maelstrom need not settle after the heal; use after: fault")
KEY_NEED(TOPOLOGY, HAS(topology), "this workload suggests no neighbours")
KEY_NEED(KEYS, LACKS(keyless), "this workload has no keys", .accurate = "1")
KEY_NEED(NEW_KEYS, UNLESS(keeps_its_keys), "this workload never replaces a key")
KEY_NEED(STATEMENTS, HAS(statements), "only a server's transactions have statements")
KEY_NEED(FINAL_READS, LACKS(no_final_reads), "this workload has no final reads")
KEY_NEED(REPLICA_READS, UNLESS(awaits_no_replica),
	"no final read waits for a replica; see server.final_reads")
KEY_NEED(CLIENT_PROGRAM, HAS(client_programs), "there is no client program",
	.part = {IN_SERVER, "survives", .member = "client_crashes"})
KEY_NEED(FIXED_PORT, UNLESS(has_sentinel), "Sentinel names the master's port", CLIENT_KEY("port"))
KEY_NEED(WRITES, UNLESS(only_appends), "this workload only appends", CLIENT_KEY("write"))
KEY_NEED(CAS, UNLESS(never_compares), "this workload has no compare-and-set", CLIENT_KEY("cas"))
KEY_NEED(LISTS, UNLESS(has_no_lists), "this workload has no lists", CLIENT_KEY("append"))

/* Other keys. */
KEY_NEED(SCHEDULER, UNLESS(has_steps), "steps lists all events of the run", .accurate = "any")
KEY_NEED(BASE, UNLESS(has_no_base), "there is no base")
KEY_NEED(CLIENTS, UNLESS(has_no_clients), "there are no clients", .accurate = "any")
KEY_NEED(GENERATED_TIMES, UNLESS(has_script),
	"workload.script has the time and the server of each operation", .accurate = "any")
KEY_NEED(GENERATED_KEYS, UNLESS(has_script),
	"workload.script has the keys and the pauses of each operation")
KEY_NEED(PAUSES, UNLESS(never_pauses), "workload.pause is 0s", .resettable = true)
KEY_NEED(LIVENESS, UNLESS(skips_liveness), "run.safety_only is set", .resettable = true)
KEY_NEED(RETRIES, UNLESS(never_retries), "workload.patience is 0s", .resettable = true)
KEY_NEED(SHARED_ROUTES, UNLESS(scenario_cannot_share_routes),
	"workload.random_server is set, or a nemesis has split_clients", .resettable = true)
KEY_NEED(TRANSACTIONS, UNLESS(has_no_transactions), "the workload has no transactions")
KEY_NEED(LOCAL_TRANSACTIONS, UNLESS(ignores_partitions), "workload.local_transactions is not set")
KEY_NEED(WARMUP, UNLESS(has_no_warmup), "no operation may start during run.warmup")
KEY_NEED(LOST_WRITES, UNLESS(keeps_unsynced_writes), "disk.crash is keep", .resettable = true)
KEY_NEED(REORDERING, UNLESS(never_reorders),
	"no link or fault has `reorder`, unless fuzzing adds one")
KEY_NEED(BANDWIDTH, UNLESS(has_unlimited_links),
	"no link or fault has `bandwidth`, unless fuzzing adds one")
KEY_NEED(LINK_FAULTS, NEMESIS_UNLESS(has_no_link_faults), "this nemesis chooses no link fault")
KEY_NEED(PARTS, NEMESIS_UNLESS(has_no_parts),
	"this nemesis chooses no partition, bridge, ring or chain")
KEY_NEED(PARTITIONS, NEMESIS_UNLESS(has_no_partitions), "this nemesis chooses no partition")
KEY_NEED(FILE_DAMAGE, NEMESIS_UNLESS(damages_no_files), "this nemesis damages no file of a server")
KEY_NEED(AMOUNTS, NEMESIS_UNLESS(has_no_amounts),
	"the faults of this nemesis have no random amount")
KEY_NEED(DURATIONS, NEMESIS_UNLESS(has_no_durations),
	"the faults of this nemesis are instantaneous")
KEY_NEED(TRIGGER, NEMESIS_UNLESS(has_no_trigger), "this nemesis has no `after` or `before`")
KEY_NEED(END_EVENT, NEMESIS_UNLESS(has_no_end_event), "this nemesis has no `until`")
KEY_NEED(BURSTS, NEMESIS_UNLESS(has_no_bursts), "this nemesis has no `burst`")
KEY_NEED(SHARED_CHOICES, NEMESIS_UNLESS(shares_no_choices),
	"the run is not guided, and has no membership requests")
KEY_NEED(WAITING, NEMESIS_UNLESS(never_waits),
	"this nemesis has no `after`, `burst`, `repeat` or `pattern`")
