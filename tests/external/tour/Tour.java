import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofNanos;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import ordeal.Boot;
import ordeal.Entry;
import ordeal.Env;
import ordeal.Event;
import ordeal.Invariant;
import ordeal.Message;
import ordeal.Monitor;
import ordeal.Node;
import ordeal.Option;
import ordeal.Ordeal;
import ordeal.Protocol;
import ordeal.Request;
import ordeal.Response;
import ordeal.Snapshot;
import ordeal.Transactions;
import ordeal.Transactions.KeyAccess;
import ordeal.Transactions.TxnVote;

/** The conformance protocol in Java. README.md describes it. */
public final class Tour implements Node {
    private static final long LARGE = -2;
    private static final int STORE = 0; // The node that layers.yaml asks.
    private static final byte[] EMPTY = {};
    private static final Option<Boolean> ON = Option.flag("on", true).help("A flag.");
    private static final Option<Long> COUNT = Option.count("count", 5, 1, 9);
    private static final Option<Duration> WAIT = Option
        .duration("wait", "2ms", ofMillis(1), ofMillis(9))
        .timeoutFactor(1).shortestTimeoutFactor(1);
    private static final Option<Option.Range> SPAN =
        Option.range("span", "1ms..3ms", ofMillis(1), ofMillis(9));
    private static final Option<String> KIND = Option.choice("kind", "b", List.of("a", "b"));

    private final Env env;
    private final Map<Long, long[]> values = new HashMap<>();

    private Tour(Env env, Boot disk) {
        this.env = env;
        if (env.id() != 0) {
            return;
        }
        env.status(1);
        env.observe("term_entered", 2);
        if (disk.reason().equals("first")) {
            noteOptions();
            writeDisk();
            env.setTimer("alarm", LARGE, ofMillis(1));
            env.setTimer("alarm", 1, ofMillis(20), ofMillis(21));
            env.setTimer("alarm", 2, ofMillis(1));
            env.cancelTimer("alarm", 2);
            return;
        }
        Entry last = disk.log().get(disk.log().size() - 1);
        note("%s: %s cells, %s", disk.reason(), disk.cells().size(), text(disk.cells().get(LARGE)));
        note("log %s to %s: %s %s %s", disk.logFirst(), last.index(), last.term(), last.tag(),
            text(last.data()));
        note("snapshot %s %s", disk.snapshot().index(), text(disk.snapshot().header()));
        env.restore(disk.snapshot().index(), disk.snapshot().data());
    }

    private static String text(byte[] data) {
        return new String(data, UTF_8);
    }

    private void note(String format, Object... arguments) {
        env.note(format.formatted(arguments));
    }

    private void noteOptions() {
        note("options %s %s %sms %sms %s \"quoted\"", env.option(ON), env.option(COUNT),
            env.option(WAIT).toMillis(), env.option(SPAN).most().toMillis(), env.option(KIND));
        note("peers %s voters %s", env.peers(), env.voters());
        note("quorum of %s, elects %s", env.quorumSize(2, env.members()),
            env.isQuorum(1, env.members(), env.voters()));
    }

    private void writeDisk() {
        env.put(1, EMPTY);
        env.put(2, EMPTY);
        env.put(LARGE, "cell".getBytes(UTF_8));
        env.drop(1, 2);
        for (int index = 1; index <= 4; index++) {
            env.append(new Entry(index, 2, 7, "entry".getBytes(UTF_8), false));
        }
        env.truncate(4);
        env.apply(1, EMPTY, 0);
        byte[] image = env.image();
        env.atomic(() -> {
            env.saveSnapshot(new Snapshot(1, image, "header".getBytes(UTF_8)));
            env.discard(1);
        });
        env.sync(() -> note("sync 1"));
        env.sync(() -> note("sync 2"));
    }

    @Override
    public void onMessage(Message m) {
        note("%s from %s: %s %s %s", m.type(), m.from(), Long.toUnsignedString(m.fields()[0]),
            m.fields()[1], Byte.toUnsignedInt(m.data()[1]));
        note("clocks %s %s", env.now().toNanos(), env.wall().toNanos());
        env.measureStopwatch("delay", LARGE);
        env.countStopwatches("samples");
        env.measure("samples", 10);
        env.measureRatio("ratio", 1, 4);
    }

    @Override
    public void onTimer(String name, long key) {
        env.send(1, "Large", new byte[] {0, -1}, LARGE, Env.set(List.of(0, 2)));
        env.cover("a timer expires");
        env.chargeCpu(ofNanos(7));
        env.call("stopwatch_start", EMPTY, LARGE);
        env.reportData("rang", "bell".getBytes(UTF_8), key);
        note("%s %s detour %s", name, Long.toUnsignedString(key), env.buggify("detour"));
        if (env.bug("panics")) {
            throw new IllegalStateException("planted panic");
        }
    }

    @Override
    public void onVoters(List<Integer> voters) {
        note("%s voters", voters.size());
        env.observe("voters_changed", 1, Env.set(voters));
    }

    @Override
    public void onDisconnected(int peer) {
        note("disconnected from %s", peer);
    }

    @Override
    public void onTransfer(int to) {
        note("transfer to %s", to);
        env.barrier();
        env.exit("transferred");
    }

    @Override
    public void onApplied(int group, long index, byte[] command) {
        note("group %s applied %s: %s", group, index, text(command));
    }

    @Override
    public void onReplied(Response r) {
        note("%s from %s to %s: %s bytes for %s", r.type(), r.from(), r.to(), r.data().length,
            r.id());
    }

    @Override
    public void onGroupChange(boolean joins) {
        note("joins %s", joins);
        env.placement(Env.set(env.members()));
        env.put(1, EMPTY);
        env.barrier();
        env.call("propose", "proposal".getBytes(UTF_8), env.get("base", EMPTY).value());
    }

    @Override
    public void onRequest(Request r) {
        long[] old = values.getOrDefault(r.key(), new long[0]);
        if (r.op().isEmpty() && r.read()) {
            env.call("ask", r.data(), STORE, 0, 1);
            note("a result of %s bytes after index %s", env.get("query", r.data()).data().length,
                r.seenIndex());
            env.query(r);
        } else if (r.op().isEmpty()) {
            env.abandon(r.id());
        } else if (env.id() != 0) {
            env.redirect(r.id(), 0);
        } else if (r.op().equals("get")) {
            env.replyList(r.id(), old);
        } else if (r.op().equals("read")) {
            env.replyValue(r.id(), old.length > 0 ? old[0] : 0);
        } else if (r.op().equals("put") || r.op().equals("write")) {
            values.put(r.key(), new long[] {r.value()});
            env.replyOk(Request.idOf(r.data()), true);
        } else {
            env.refuse(r.id());
        }
    }

    private record Store(Transactions txns) implements Node {
        @Override
        public void onRequest(Request r) {
            long txn = r.id();
            List<KeyAccess> keys = txns.keys(r.data());
            boolean allowed = txns.allowed(r.data());
            keys.forEach(access -> txns.locked(access.key(), txn, access.writes()));
            txns.begun(txn, txns.env().members(), r.id());
            List<byte[]> results = new ArrayList<>();
            if (allowed) {
                txns.voted(txn, keys.get(0).writes() ? TxnVote.YES : TxnVote.READ_ONLY);
                txns.decided(txn, true);
                for (byte[] part : txns.split(r.data(), key -> (int) (key % 2)).values()) {
                    results.add(keys.get(0).writes() ? txns.apply(part) : txns.read(part));
                }
            } else {
                txns.voted(txn, TxnVote.NO);
                txns.decidedHeuristically(txn, false);
            }
            txns.respond(r.id(), results);
            keys.forEach(access -> txns.unlocked(access.key(), txn));
            txns.env().note(keys.size() + " keys, " + results.size() + " results");
        }

        @Override
        public void onMessage(Message message) { }

        @Override
        public void onTimer(String name, long key) { }
    }

    private static final class Rings implements Invariant {
        private boolean rang;

        @Override
        public String kind() {
            return "eventually";
        }

        @Override
        public List<String> events() {
            return List.of("rang");
        }

        @Override
        public boolean acrossGroups() {
            return true;
        }

        @Override
        public void onEvent(Monitor m, Event e) {
            Event first = m.first(0);
            rang = true;
            m.link(e);
            m.require(first == null || m.option(COUNT) != 9,
                "%s on %s of %s, %s up, role %s: %s %s %s at %s %s", e.type(), e.node(),
                m.members().size(), m.up().size(), m.inspect(e.node(), "role"), e.fields()[0],
                text(e.data()), Long.toUnsignedString(e.digest()), e.time().toNanos(),
                m.now().toNanos());
        }

        @Override
        public void check(Monitor m) {
            m.require(rang || m.members().get(0) != 0, "silence");
        }
    }

    private static void declareTheRest(Protocol protocol) {
        protocol.summary("A tour.").paper("A paper.").app("kv").isolation("serializable")
            .rule("vote-once", "5.2").inapplicableCheckers("commit-rule").nodesMin(2)
            .observes("fast_accepted").ballots("fast").fastQuorums(1, 2)
            .tolerates(0, 1).fewestServing(1).shortestTimeout(ofMillis(1))
            .eventCost(ofNanos(1)).bootCost(ofNanos(2)).idleCost(ofNanos(3))
            .writeCopies(4).ackCopies(5).nonblockingCrashes(6)
            .repairDelay(ofNanos(7)).scrubInterval(ofNanos(8))
            .implementsProtocol("single").askedProtocols("single").askedApp("kv")
            .unusedMessages("Ack").fuzzScenarios("cluster: {protocol: $self}");
    }

    /** Serves the mode that the first argument names. */
    public static void main(String[] args) {
        if (args[0].equals("transactions")) {
            Ordeal.serve(args, new Protocol("tour", ofMillis(1000)).features("own_logs")
                .observes("txn_begun", "txn_voted", "txn_decided", "locked", "unlocked"),
                (env, disk) -> new Store(new Transactions(env)));
            return;
        }
        Protocol protocol = new Protocol("tour", ofMillis(1000))
            .nodesMax(2).witnesses(-3).faulty(2).learnersMax(1)
            .message("Large", "a", "b").promise("Ack", "last:durable_index")
            .timers("alarm").inspector("role", "follower", "leader")
            .options(ON, COUNT, WAIT, SPAN, KIND).bug("panics", "protocol-crashed", "1")
            .coverage("a timer expires").buggify("detour", "Does nothing.", true)
            .survives("loss", false).survives("clock_drift_ppm", 100).survives("rot", "no")
            .metric("delay", "duration", "max").metric("samples", "number", "sum")
            .metric("ratio", "fraction", "mean").durableEvent("rang", "key")
            .invariant("rings", "The leader's alarm rings.", Rings::new)
            .variant(Map.of("when", Map.of("count", 9), "unsound", "Nine is too many."));
        if (args[0].equals("register") || args[0].equals("kv")) {
            protocol.stateMachine(args[0]).features("voters", "transfer", "disconnected");
        } else {
            protocol.consistency("sequential")
                .features("applied", "replied", "changes_groups", "placement", "learners");
        }
        if (args[0].equals("declarations")) {
            declareTheRest(protocol);
        } else {
            protocol.observes("term_entered", "voters_changed")
                .electionQuorums(1, 2).commitQuorums(1, 1);
        }
        Ordeal.serve(args, protocol, Tour::new);
    }
}
