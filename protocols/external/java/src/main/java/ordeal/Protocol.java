package ordeal;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** The declarations of the hello reply. Each method adds one, and returns this object. */
public final class Protocol {
    private static final int VERSION = 1;
    private static final int FRAMES_VERSION = 1;

    final Declarations declarations = new Declarations();
    private final Map<String, Object> members = new HashMap<>();
    private final Map<String, List<Object>> lists = new HashMap<>();
    private final Map<String, Object> faultModel = new HashMap<>();
    private final Map<String, Supplier<Invariant>> invariants = new HashMap<>();

    /** Names the protocol and its longest timeout, to which options can add. */
    public Protocol(String name, Duration timeout) {
        set("version", VERSION).set("sdk", "java").set("name", name).set("timeout", timeout);
        features("costly_start");
        if (Panic.isRepeatable()) {
            features("survives_panic");
        }
    }

    /** Describes the protocol in one line. */
    public Protocol summary(String text) {
        return set("summary", text);
    }

    /** Cites the protocol's source. */
    public Protocol paper(String citation) {
        return set("paper", citation);
    }

    /** Names the protocol whose requests this one serves, such as "coordination". */
    public Protocol implementsProtocol(String name) {
        return set("implements", name);
    }

    /** Cites the source of one of the protocol's rules. */
    public Protocol rule(String name, String cite) {
        return add("rules", Map.of("name", name, "cite", cite));
    }

    /** Declares features, such as "transfer" or "learners". */
    public Protocol features(String... names) {
        return addAll("features", names);
    }

    // ---- Messages, timers and reports ----

    /**
     * Declares a message. A field is a name, or a name and a kind: "last:durable_index". The kinds
     * are number, flag, node, request, term, ballot, durable_index and durable_cell.
     */
    public Protocol message(String name, String... fields) {
        declarations.messages.fields().put(name, fields.length);
        return add("messages", Map.of("name", name, "fields", withKinds(fields)));
    }

    /** Declares a {@link #message} that is a vote or acknowledges durable data. */
    public Protocol promise(String name, String... fields) {
        declarations.messages.fields().put(name, fields.length);
        return add("messages", Map.of("name", name, "fields", withKinds(fields), "promises", true));
    }

    /** Names declared messages that no node sends. */
    public Protocol unusedMessages(String... names) {
        return addAll("unused_messages", names);
    }

    /** Declares timers. */
    public Protocol timers(String... names) {
        declarations.timers.addAll(names);
        return addAll("timers", names);
    }

    /** Declares a number of {@link Env#status}, and optionally the names of its values from 0. */
    public Protocol inspector(String name, String... values) {
        declarations.inspectors.fields().merge("status", 1, Integer::sum);
        return add("inspectors",
            values.length == 0 ? name : Map.of("name", name, "values", List.of(values)));
    }

    /** Declares the observations that the nodes report every time. */
    public Protocol observes(String... observations) {
        declarations.observations.addAll(observations);
        return addAll("observes", observations);
    }

    /** Declares an event for {@link Env#report}, with the names of its integers. */
    public Protocol event(String name, String... fields) {
        declarations.events.fields().put(name, fields.length);
        return add("events", Map.of("name", name, "fields", List.of(fields)));
    }

    /** Declares an event that waits for the node's requested syncs. A crash discards it. */
    public Protocol durableEvent(String name, String... fields) {
        declarations.events.fields().put(name, fields.length);
        return add("events", Map.of("name", name, "fields", List.of(fields), "durable", true));
    }

    /**
     * Declares a checker. Its name has lower-case letters, digits and hyphens. The summary states
     * the property in one sentence. The factory creates an instance for each run.
     */
    public Protocol invariant(String name, String summary, Supplier<Invariant> factory) {
        Invariant sample = factory.get();
        Map<String, Object> declared = new HashMap<>(Map.of("name", name, "summary", summary,
            "kind", sample.kind(), "across_groups", sample.acrossGroups()));
        if (!sample.events().isEmpty()) {
            declared.put("events", sample.events());
        }
        invariants.put(name, factory);
        return add("invariants", declared);
    }

    /** Declares a metric for {@link Env#measure}. */
    public Protocol metric(String name, String unit, String statistic) {
        return add("metrics", Map.of("name", name, "unit", unit, "statistic", statistic));
    }

    // ---- Fuzzing ----

    /** Declares options. */
    public Protocol options(Option<?>... options) {
        for (Option<?> option : options) {
            add("options", option.members);
        }
        return this;
    }

    /** Declares a variant, with the members that the wire protocol specifies. */
    public Protocol variant(Map<String, ?> variant) {
        return add("variants", variant);
    }

    /** Declares a planted bug, and the checker that should detect it. */
    public Protocol bug(String name, String breaks) {
        return add("bugs", Map.of("name", name, "breaks", breaks));
    }

    /** Declares a planted bug with its source. */
    public Protocol bug(String name, String breaks, String cite) {
        return add("bugs", Map.of("name", name, "breaks", breaks, "cite", cite));
    }

    /** Declares coverage points, each a short sentence. */
    public Protocol coverage(String... points) {
        declarations.coverage.addAll(points);
        return addAll("coverage", points);
    }

    /** Declares a legal but unusual code path that the fuzzer may select. */
    public Protocol buggify(String name, String help, boolean hindersProgress) {
        return add("buggify",
            Map.of("name", name, "help", help, "hinders_progress", hindersProgress));
    }

    /** Declares the texts of the scenarios from which the fuzzer starts. */
    public Protocol fuzzScenarios(String... scenarios) {
        return addAll("fuzz_scenarios", scenarios);
    }

    /** Estimates the CPU time of an event. The fuzzer sizes its runs by the three costs. */
    public Protocol eventCost(Duration cost) {
        return set("event_cost", cost);
    }

    /** Estimates the CPU time of a node's boot, without the start of the JVM. */
    public Protocol bootCost(Duration cost) {
        return set("boot_cost", cost);
    }

    /** Estimates the CPU time of a simulated second of an idle node. */
    public Protocol idleCost(Duration cost) {
        return set("idle_cost", cost);
    }

    // ---- Clients ----

    /** Selects "ordeal" (the default), "register" or "kv". */
    public Protocol stateMachine(String name) {
        return set("state_machine", name);
    }

    /** Restricts Ordeal's state machine to one app, such as "kv". */
    public Protocol app(String name) {
        return set("app", name);
    }

    /** Selects "linearizable" (the default), "sequential" or "eventual". */
    public Protocol consistency(String model) {
        return set("consistency", model);
    }

    /** Sets the isolation level of transactions, such as "snapshot-isolation". */
    public Protocol isolation(String level) {
        return set("isolation", level);
    }

    /** Names the app of the groups to which the nodes send requests. */
    public Protocol askedApp(String name) {
        return set("asked_app", name);
    }

    /** Names the protocols of those groups. */
    public Protocol askedProtocols(String... names) {
        return addAll("asked_protocols", names);
    }

    // ---- Members and quorums. A list of sizes has an item for 1, 2, 3, ... members. ----

    /** Sets the size of the smallest supported group. */
    public Protocol nodesMin(int count) {
        return set("nodes_min", count);
    }

    /** Sets the size of the largest supported group. */
    public Protocol nodesMax(int count) {
        return set("nodes_max", count);
    }

    /** Limits the learners. It needs the feature "learners" or "voters". */
    public Protocol learnersMax(int count) {
        return set("learners_max", count);
    }

    /** Sets the number of voters that elect a leader. The default is a majority. */
    public Protocol electionQuorums(int... sizes) {
        return set("election_quorums", sizes);
    }

    /** Sets the number of voters that commit an entry. The default is a majority. */
    public Protocol commitQuorums(int... sizes) {
        return set("commit_quorums", sizes);
    }

    /** Sets the number of voters in a fast quorum. */
    public Protocol fastQuorums(int... sizes) {
        return set("fast_quorums", sizes);
    }

    /** Selects "classic" (the default), "fast", "preaccept" or "rewritable". */
    public Protocol ballots(String rules) {
        return set("ballots", rules);
    }

    /** Without quorums: sets the number of members that may be down. */
    public Protocol tolerates(int... sizes) {
        return set("tolerates", sizes);
    }

    /** Without quorums: sets the fewest members that can serve clients. */
    public Protocol fewestServing(int... sizes) {
        return set("fewest_serving", sizes);
    }

    /** Lists the members that hold no data. 0 is the first member, and -1 the last. */
    public Protocol witnesses(int... positions) {
        return set("witnesses", positions);
    }

    /** Lists the members that may break the protocol, like {@link #witnesses}. */
    public Protocol faulty(int... positions) {
        return set("faulty", positions);
    }

    // ---- Guarantees ----

    /** Overrides a member of the default fault model, such as "needs_first_member". */
    public Protocol survives(String member, Object value) {
        faultModel.put(member, value);
        return set("survives", faultModel);
    }

    /** Names the checkers whose rules the protocol does not keep by design. */
    public Protocol inapplicableCheckers(String... names) {
        return addAll("inapplicable_checkers", names);
    }

    /** Sets the least time after which a node gives up on a peer. */
    public Protocol shortestTimeout(Duration timeout) {
        return set("shortest_timeout", timeout);
    }

    /** Promises the number of nodes that store each acknowledged write. */
    public Protocol writeCopies(int count) {
        return set("write_copies", count);
    }

    /** Promises the number of logs in which each acknowledged write is durable. */
    public Protocol ackCopies(int count) {
        return set("ack_copies", count);
    }

    /** Promises that transactions finish despite this many crashes. */
    public Protocol nonblockingCrashes(int count) {
        return set("nonblocking_crashes", count);
    }

    /** Promises the longest time until a block store notices a missing fragment. */
    public Protocol repairDelay(Duration delay) {
        return set("repair_delay", delay);
    }

    /** Promises the time between that store's searches for silent corruption. */
    public Protocol scrubInterval(Duration interval) {
        return set("scrub_interval", interval);
    }

    String hello(Members event) {
        Map<String, Object> reply = new HashMap<>(members);
        reply.putAll(lists);
        if (event.number("frames") >= FRAMES_VERSION) {
            reply.put("frames", FRAMES_VERSION);
        }
        return Json.format(reply);
    }

    Invariant newInvariant(String name) {
        return invariants.get(name).get();
    }

    private static List<Object> withKinds(String[] fields) {
        List<Object> declared = new ArrayList<>();
        for (String field : fields) {
            String[] parts = field.split(":", 2);
            declared.add(parts.length == 1 ? field : Map.of("name", parts[0], "kind", parts[1]));
        }
        return declared;
    }

    private Protocol set(String member, Object value) {
        members.put(member, value);
        return this;
    }

    private Protocol add(String member, Object item) {
        lists.putIfAbsent(member, new ArrayList<>());
        lists.get(member).add(item);
        return this;
    }

    private Protocol addAll(String member, String[] names) {
        for (String name : names) {
            add(member, name);
        }
        return this;
    }
}
