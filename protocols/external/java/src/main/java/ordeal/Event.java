package ordeal;

import java.time.Duration;

/**
 * An event that a node or the simulator has reported to an {@link Invariant}.
 *
 * @param id identifies the event in its run
 * @param digest of the data, or of the command of a built-in event; 0 if there is none
 * @param time true simulated time
 */
public record Event(long id, String type, int node, long[] fields, byte[] data, long digest,
        Duration time) {
    static Event of(Members event) {
        return new Event(event.number("id"), event.text("type"), event.node("node"),
            event.numbers("fields"), event.bytes("data"), event.number("digest"),
            event.duration("now"));
    }
}
