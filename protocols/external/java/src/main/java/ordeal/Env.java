package ordeal;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.List;
import java.util.Queue;
import java.util.Random;

/**
 * A node's access to the simulator, from its boot to its crash. The methods record effects, which
 * Ordeal performs in order after the handler returns. They copy their arguments, and a null array
 * of bytes is empty.
 */
public final class Env {
    /** The result of {@link #get}. */
    public record Result(long[] fields, byte[] data) {
        /** Returns the first integer, or 0 if there is none. */
        public long value() {
            return fields.length == 0 ? 0 : fields[0];
        }

        static Result of(Members event) {
            return new Result(event.numbers("fields"), event.bytes("data"));
        }
    }

    /** Leaves the handler of a node that has ended. */
    static final class Exit extends Error {
        private static final long serialVersionUID = 1;
    }

    private final Channel channel;
    private final Declarations declared;
    private final Members boot;
    private final int id;
    private final List<Integer> members;
    private final List<Integer> peers;
    private final Random random;
    private final Queue<Runnable> syncs = new ArrayDeque<>(); // The unfinished ones, oldest first.
    private Members current;
    private int atomicDepth;
    private boolean joined; // The next write is atomic with the previous one.

    Env(Channel channel, Declarations declared, Members boot) {
        this.channel = channel;
        this.declared = declared;
        this.boot = boot;
        current = boot;
        id = boot.node("node");
        members = boot.nodes("members");
        peers = members.stream().filter(member -> member != id).toList();
        random = new Random(boot.number("seed"));
    }

    /** Returns the bit set of the nodes, for use as a field. */
    public static long set(Collection<Integer> nodes) {
        long set = 0;
        for (int node : nodes) {
            set |= 1L << node;
        }
        return set;
    }

    /** Returns this node. Node 0 is n1 in scenarios and traces. */
    public int id() {
        return id;
    }

    /** Returns all nodes of the group. */
    public List<Integer> members() {
        return members;
    }

    /** Returns the members except this node. */
    public List<Integer> peers() {
        return peers;
    }

    /** Returns the initial voters. The other members are learners. */
    public List<Integer> voters() {
        return boot.nodes("voters");
    }

    /** Returns the generator that Ordeal has seeded. Use no other source of randomness. */
    public Random random() {
        return random;
    }

    /** Reads the monotonic clock. */
    public Duration now() {
        return current.duration("now");
    }

    /** Reads the wall clock, which faults can step. */
    public Duration wall() {
        return current.duration("wall");
    }

    /**
     * Returns the wall clock for a library. It starts in the year 2001, because libraries often use
     * the time 0 for "never".
     */
    public Clock clock() {
        InstantSource source = () -> Instant.ofEpochSecond(1_000_000_000).plus(wall());
        return source.withZone(ZoneOffset.UTC);
    }

    /** Returns the value of a declared option. */
    public <T> T option(Option<T> option) {
        return option.valueIn(boot);
    }

    /** Returns whether the planted bug is enabled. */
    public boolean bug(String name) {
        return boot.list("bugs").contains(name);
    }

    /** Returns whether the nodes are a quorum of the voters, in phase 1 or 2. */
    public boolean isQuorum(int phase, Collection<Integer> voters, Collection<Integer> nodes) {
        return get("is_quorum", null, phase, set(voters), set(nodes)).value() != 0;
    }

    /** Returns the size of the smallest quorum of the voters, in phase 1 or 2. */
    public int quorumSize(int phase, Collection<Integer> voters) {
        return (int) get("quorum_size", null, phase, set(voters)).value();
    }

    // ---- Network and timers ----

    /** Sends a message at once, even if earlier writes are not durable. */
    public void send(int to, String type, byte[] data, long... fields) {
        declared.messages.require(type, fields.length);
        channel.effect("send").number("to", Declarations.node(to)).text("type", type)
            .list("fields", fields).bytes("data", data);
    }

    /** Sets a timer that expires once, or moves the timer with the same name and key. */
    public void setTimer(String name, long key, Duration after) {
        setTimer(name, key, after, after);
    }

    /** Sets a timer whose delay Ordeal samples. A negative delay counts as zero. */
    public void setTimer(String name, long key, Duration after, Duration latest) {
        declared.timers.require(name, 0);
        channel.effect("timer").text("name", name).number("key", key).duration("after", after)
            .duration("latest", latest);
    }

    /** Cancels a timer if it is set. */
    public void cancelTimer(String name, long key) {
        declared.timers.require(name, 0);
        channel.effect("cancel").text("name", name).number("key", key);
    }

    // ---- Disk. A crash can lose any write that has not been synced. ----

    /** Writes a log entry, after removing any entries from its index on. */
    public void append(Entry entry) {
        write("append").number("index", entry.index()).number("term", entry.term())
            .number("tag", Integer.toUnsignedLong(entry.tag())).bytes("data", entry.data());
    }

    /** Removes the log entries from the index on. */
    public void truncate(long index) {
        write("truncate").number("index", index);
    }

    /** Removes the log entries up to and including the index. */
    public void discard(long index) {
        write("discard").number("index", index);
    }

    /** Replaces a cell atomically. */
    public void put(long key, byte[] data) {
        write("put").number("key", key).bytes("data", data);
    }

    /** Removes the cells from first to last, inclusive. */
    public void drop(long first, long last) {
        write("drop").number("key", first).number("last", last);
    }

    /** Replaces the snapshot atomically. */
    public void saveSnapshot(Snapshot snapshot) {
        write("snapshot").number("index", snapshot.index()).bytes("data", snapshot.data())
            .bytes("header", snapshot.header());
    }

    /** Runs the code. A crash keeps all of its writes, or none of them. */
    public void atomic(Runnable writes) {
        atomicDepth++;
        try {
            writes.run();
        } finally {
            atomicDepth--;
            joined &= atomicDepth > 0;
        }
    }

    /**
     * Starts an fsync. The callback, which may be null, runs after all writes so far are durable.
     */
    public void sync(Runnable then) {
        syncs.add(then == null ? () -> { } : then);
        channel.effect("sync");
    }

    /** Performs a blocking fsync: later effects happen after all writes so far are durable. */
    public void barrier() {
        channel.effect("barrier");
    }

    // ---- Clients and Ordeal's state machine ----

    /**
     * Applies a request's data, or a no-op if the command is empty. Unless {@code respondTo} is 0,
     * the client of that request gets the result.
     */
    public void apply(long index, byte[] command, long respondTo) {
        Reply effect = channel.effect("apply").number("index", index).bytes("data", command);
        if (respondTo != 0) {
            effect.number("id", respondTo);
        }
    }

    /** Responds to a read from the current state of the state machine. */
    public void query(Request request) {
        channel.effect("query").number("id", request.id()).bytes("data", request.data());
    }

    /** Returns the state of the state machine, for a snapshot. */
    public byte[] image() {
        channel.effect("image");
        return channel.query().bytes("data");
    }

    /** Replaces the state of the state machine with an image that was taken at the index. */
    public void restore(long index, byte[] image) {
        channel.effect("restore").number("index", index).bytes("data", image);
    }

    /** Responds to a write, if the protocol has a state machine of its own. */
    public void replyOk(long request, boolean ok) {
        channel.effect("reply").number("id", request).flag("ok", ok);
    }

    /** Responds to the operation "read" of the state machine "register". */
    public void replyValue(long request, long value) {
        channel.effect("reply").number("id", request).number("value", value);
    }

    /** Responds to the operation "get" of the state machine "kv". */
    public void replyList(long request, long... list) {
        channel.effect("reply").number("id", request).list("list", list);
    }

    /** Sends the client to another node. If that is this node, the client tries again later. */
    public void redirect(long request, int to) {
        channel.effect("redirect").number("id", request).number("to", Declarations.node(to));
    }

    /** Responds that the request has not taken effect and never will. */
    public void refuse(long request) {
        channel.effect("refuse").number("id", request);
    }

    /** Responds that the outcome of the request is unknown. */
    public void abandon(long request) {
        channel.effect("abandon").number("id", request);
    }

    // ---- Reports ----

    /** Reports an observation to the checkers. */
    public void observe(String observation, long... fields) {
        observeCommand(observation, null, fields);
    }

    /** Reports an observation that includes a command, such as "chosen". */
    public void observeCommand(String observation, byte[] command, long... fields) {
        declared.observations.require(observation, 0);
        channel.effect("observe").text("type", observation).list("fields", fields)
            .bytes("data", command);
    }

    /** Reports a declared event to the custom invariants. */
    public void report(String type, long... fields) {
        reportData(type, null, fields);
    }

    /** Reports an event that includes bytes. */
    public void reportData(String type, byte[] data, long... fields) {
        declared.events.require(type, fields.length);
        channel.effect("report").text("type", type).list("fields", fields).bytes("data", data);
    }

    /** Reports the values of all inspectors, in the order of their declaration. */
    public void status(long... values) {
        declared.inspectors.require("status", values.length);
        channel.effect("status").list("fields", values);
    }

    /** Reports the placement of the data, as {@link #set}s of nodes. */
    public void placement(long... sets) {
        channel.effect("placement").list("fields", sets);
    }

    /** Reports that a coverage point was reached. */
    public void cover(String name) {
        declared.coverage.require(name, 0);
        channel.effect("cover").text("name", name);
    }

    /** Adds a sample to a declared metric. */
    public void measure(String metric, long value) {
        callForMetric("measure", metric, value);
    }

    /** Adds to the numerator and the denominator of a metric. */
    public void measureRatio(String metric, long part, long whole) {
        callForMetric("measure_ratio", metric, part, whole);
    }

    /** Adds the time of a stopwatch to a metric. */
    public void measureStopwatch(String metric, long key) {
        callForMetric("stopwatch_measure", metric, key);
    }

    /** Adds the number of running stopwatches to a metric. */
    public void countStopwatches(String metric) {
        callForMetric("stopwatch_count", metric);
    }

    /** Adds a line to the trace. */
    public void note(String text) {
        channel.effect("note").text("text", text);
    }

    // ---- Control ----

    /** Occupies the node's CPU. Later messages and writes wait for it. */
    public void chargeCpu(Duration duration) {
        channel.effect("charge_cpu").duration("value", duration);
    }

    /** Returns whether the node should take this unusual path now. */
    public boolean buggify(String name) {
        if (!current.list("buggify").contains(name)) {
            return false;
        }
        channel.effect("buggify").text("name", name);
        return channel.query().flag("fire");
    }

    /** Calls a function of the plug-in API that has no method here. */
    public void call(String function, byte[] data, long... fields) {
        channel.effect("call").text("function", function).list("fields", fields)
            .bytes("data", data);
    }

    /** Like {@link #call}, but waits for the result. */
    public Result get(String function, byte[] data, long... fields) {
        channel.effect("get").text("function", function).list("fields", fields).bytes("data", data);
        Result result = Result.of(channel.query());
        if (result.fields().length == 0) { // The node has crashed in an earlier barrier.
            throw leaveHandler();
        }
        return result;
    }

    /** Ends the node on purpose, and does not return. Its writes survive, and it restarts. */
    public void exit(String reason) {
        channel.effect("exit").text("text", reason);
        throw leaveHandler();
    }

    /**
     * Makes the handler fail after it returns, as if it had thrown the exception. Use it in a
     * logger or a future's callback, if a library catches its own failed assertions.
     */
    public void fail(Throwable exception) {
        channel.fail(exception);
    }

    void begin(Members event) {
        current = event;
    }

    void finishSync() {
        syncs.remove().run();
    }

    private Exit leaveHandler() {
        var exit = new Exit();
        channel.fail(exit); // A library may catch or wrap it.
        return exit;
    }

    private void callForMetric(String function, String metric, long... fields) {
        channel.effect("call").text("function", function).text("name", metric)
            .list("fields", fields);
    }

    private Reply write(String action) {
        Reply effect = channel.effect(action);
        if (joined) {
            effect.flag("joined", true);
        }
        joined = atomicDepth > 0;
        return effect;
    }
}
