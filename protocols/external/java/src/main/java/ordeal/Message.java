package ordeal;

/** A message from a node, with one integer for each declared field. */
public record Message(int from, String type, long[] fields, byte[] data) {
    static Message of(Members event) {
        return new Message(event.node("from"), event.text("type"), event.numbers("fields"),
            event.bytes("data"));
    }
}
