package ordeal;

import java.util.List;

/**
 * A checker of your own. Each run has one instance, which receives events from all nodes and
 * survives their crashes. Keep its state in its fields, and share none with a node.
 */
public interface Invariant {
    /** Returns "always", "eventually" or "sometimes". */
    default String kind() {
        return "always";
    }

    /**
     * Returns the types that {@link #onEvent} receives. "delivered_Vote" selects the deliveries of
     * the message "Vote". An empty list selects all events that the protocol declares.
     */
    default List<String> events() {
        return List.of();
    }

    /** Returns whether one instance covers all groups of the protocol. */
    default boolean acrossGroups() {
        return false;
    }

    /** Receives an event. */
    void onEvent(Monitor monitor, Event event);

    /**
     * For "eventually", it is called after the heal, until all its requirements are true. For the
     * other kinds it is optional, and is called after each event.
     */
    default void check(Monitor monitor) {
        if (kind().equals("eventually")) {
            throw new UnsupportedOperationException("an \"eventually\" invariant needs check");
        }
    }
}
