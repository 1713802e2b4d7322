package ordeal;

/** Another group's response to a request. The target of a redirect is in {@code to}. */
public record Response(int from, long id, String type, int to, byte[] data) {
    static Response of(Members event) {
        return new Response(event.node("from"), event.number("id"), event.text("type"),
            event.node("to"), event.bytes("data"));
    }
}
