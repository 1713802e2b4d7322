package ordeal;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * A client's operation. The components from {@code op} on need a state machine of your own.
 *
 * @param read whether the command changes nothing
 * @param data the command for Ordeal's state machine
 * @param seenIndex with sequential consistency, the index that a local read must reflect
 */
public record Request(long id, boolean read, byte[] data, long seenIndex,
        String op, long key, long value, long expected, long[] expectedList) {
    /** Returns the ID of the request whose data is this command. */
    public static long idOf(byte[] command) {
        return ByteBuffer.wrap(command).order(ByteOrder.LITTLE_ENDIAN).getLong();
    }

    static Request of(Members event) {
        return new Request(event.number("id"), event.flag("read"), event.bytes("data"),
            event.number("seen_index"), event.text("op"), event.number("key"),
            event.number("value"), event.number("expected"), event.numbers("expected_list"));
    }
}
