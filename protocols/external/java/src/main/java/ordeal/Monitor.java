package ordeal;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** An {@link Invariant}'s access to one run. */
public final class Monitor {
    /** One call of the invariant. Its first false requirement freezes the message and the links. */
    private static final class Call {
        private final List<Event> linked = new ArrayList<>();
        private int lasting; // The number of links that apply to all requirements of the call.
        private Event event; // Null outside onEvent.
        private long passed;
        private String violation;
    }

    private final Channel channel;
    private final Invariant invariant;
    private final Members start;
    private final Map<Object, Event> firsts = new HashMap<>();
    private Members current;
    private Call call;

    Monitor(Channel channel, Invariant invariant, Members start) {
        this.channel = channel;
        this.invariant = invariant;
        this.start = start;
    }

    /** Returns the monitored nodes. */
    public List<Integer> members() {
        return start.nodes("members");
    }

    /** Returns the running nodes. For "eventually", {@code check} sees only the healed ones. */
    public List<Integer> up() {
        return current.nodes("up");
    }

    /** Returns the true simulated time. */
    public Duration now() {
        return current.duration("now");
    }

    /** Returns the value of a declared option. */
    public <T> T option(Option<T> option) {
        return option.valueIn(start);
    }

    /** Returns the current value of a node's inspector. */
    public long inspect(int node, String name) {
        channel.effect("get").text("function", "inspect").text("name", name)
            .list("fields", new long[] {node});
        return Env.Result.of(channel.query()).value();
    }

    /**
     * Counts one check, and returns the condition. If that is false, the formatted message
     * describes the violation. For "sometimes", one true condition is enough.
     */
    public boolean require(boolean condition, String format, Object... arguments) {
        if (condition) {
            call.passed++;
        } else if (call.violation == null) {
            call.violation = arguments.length == 0 ? format
                : String.format(Locale.ROOT, format, arguments);
        }
        if (call.violation == null) {
            call.linked.subList(call.lasting, call.linked.size()).clear();
        }
        return condition;
    }

    /** Adds an earlier event to the report of the next {@link #require}. It ignores null. */
    public void link(Event event) {
        if (event != null && call.violation == null) {
            call.linked.add(event);
        }
    }

    /**
     * Returns the first event that had an equal key, and links it to a violation in this call of
     * {@code onEvent}. If there is none, it stores the current event and returns null. For a key of
     * several values, use a list or a record.
     */
    public Event first(Object key) {
        if (call.event == null) {
            throw new IllegalStateException("first is allowed only in onEvent");
        } else if (key.getClass().isArray()) {
            throw new IllegalArgumentException("an array equals no other key; use a list");
        }
        Event first = firsts.putIfAbsent(key, call.event);
        link(first);
        call.lasting = call.linked.size();
        return first;
    }

    void dispatch(Members event) {
        boolean afterHeal = event.text("event").equals("check");
        current = event;
        call = new Call();
        if (!afterHeal) {
            call.event = Event.of(event);
            invariant.onEvent(this, call.event);
            call.event = null;
        }
        if (afterHeal || !invariant.kind().equals("eventually")) {
            invariant.check(this);
        }
        channel.effect("assert").flag("ok", true).number("value", call.passed);
        if (call.violation != null) {
            channel.effect("assert").flag("ok", false).text("text", call.violation)
                .list("list", call.linked.stream().mapToLong(Event::id).toArray());
        }
    }
}
