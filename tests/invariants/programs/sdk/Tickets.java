import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import ordeal.Boot;
import ordeal.Env;
import ordeal.Event;
import ordeal.Invariant;
import ordeal.Message;
import ordeal.Monitor;
import ordeal.Node;
import ordeal.Ordeal;
import ordeal.Protocol;
import ordeal.Request;

/** The protocol of tickets.c as an external node. The argument "panics" makes a monitor panic. */
final class Tickets implements Node {
    private static final Duration PERIOD = Duration.ofMillis(10);
    private static final long LAST_TICKET_MS = 305;
    private static final byte[] DATA = "ticket".getBytes(StandardCharsets.UTF_8);

    private record Unique(boolean panics) implements Invariant {
        @Override
        public List<String> events() {
            return List.of("issued");
        }

        @Override
        public void onEvent(Monitor monitor, Event event) {
            if (panics || !Arrays.equals(event.data(), DATA)) {
                throw new IllegalStateException("planted");
            }
            long issued = event.fields()[0];
            monitor.require(monitor.first(issued) == null, "ticket %d was issued twice", issued);
        }
    }

    private static final class AllLearn implements Invariant {
        private final long[] known = new long[3];
        private Event last;

        @Override
        public String kind() {
            return "eventually";
        }

        @Override
        public void onEvent(Monitor monitor, Event event) {
            known[event.node()] = event.fields()[0];
            if (event.type().equals("issued")) {
                last = event;
            }
        }

        @Override
        public void check(Monitor monitor) {
            if (last == null) {
                return;
            }
            for (int node : monitor.up()) {
                monitor.link(last);
                monitor.require(known[node] >= last.fields()[0],
                    "n%d has not learned the last ticket", node + 1);
            }
        }
    }

    private static final class Skips implements Invariant {
        private boolean skipped;

        @Override
        public String kind() {
            return "sometimes";
        }

        @Override
        public List<String> events() {
            return List.of("learned");
        }

        @Override
        public void onEvent(Monitor monitor, Event event) {
            skipped = event.fields()[0] > event.fields()[1] + 1;
        }

        @Override
        public void check(Monitor monitor) {
            monitor.require(skipped, "no gap");
        }
    }

    private final Env env;
    private long ticket;

    private Tickets(Env env, Boot disk) {
        this.env = env;
        if (disk.cells().containsKey(0L) && !env.bug("forgets-counter")) {
            ticket = ByteBuffer.wrap(disk.cells().get(0L)).getLong();
        }
        if (env.id() == 0) {
            env.setTimer("tick", 0, PERIOD);
        }
    }

    @Override
    public void onRequest(Request request) { }

    @Override
    public void onTimer(String name, long key) {
        boolean issues = env.now().toMillis() < LAST_TICKET_MS && !env.bug("never-issues");
        if (issues) {
            ticket++;
            env.put(0, ByteBuffer.allocate(Long.BYTES).putLong(ticket).array());
            env.barrier();
            env.reportData("issued", DATA, ticket);
        }
        if (issues || !env.bug("announces-once")) {
            env.peers().forEach(peer -> env.send(peer, "Announce", null, ticket));
        }
        env.setTimer("tick", 0, PERIOD);
    }

    @Override
    public void onMessage(Message message) {
        if (message.fields()[0] > ticket) {
            env.report("learned", message.fields()[0], ticket);
            ticket = message.fields()[0];
        }
    }

    public static void main(String[] args) {
        boolean panics = args.length > 0;
        Protocol protocol = new Protocol("tickets", PERIOD)
            .message("Announce", "ticket")
            .timers("tick")
            .survives("needs_everyone_back", true)
            .bug("forgets-counter", "unique-tickets")
            .bug("announces-once", "all-learn")
            .bug("never-issues", "skips-tickets")
            .durableEvent("issued", "ticket")
            .event("learned", "ticket", "previous")
            .invariant("unique-tickets", "No ticket is issued twice.", () -> new Unique(panics))
            .invariant("all-learn", "Every node learns the last ticket.", AllLearn::new)
            .invariant("skips-tickets", "A node misses a ticket and catches up.", Skips::new);
        Ordeal.serve(args, protocol, Tickets::new);
    }
}
