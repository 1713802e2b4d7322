package ordeal;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** An event as a binary frame, after its size. Members are decoded on demand, for speed. */
final class EventFrame implements Members {
    private static final String[] KINDS = {"", "message", "timer", "durable", "request", "monitor"};
    private static final int HEAD_BYTES = 64;

    private final ByteBuffer frame;
    // The offsets of the parts after the fields.
    private final int nameAt;
    private final int typeAt;
    private final int dataAt;
    private final int restAt;
    private final Members rest; // The members in JSON, or null.

    EventFrame(ByteBuffer frame) {
        this.frame = frame;
        nameAt = HEAD_BYTES + Long.BYTES * headByte(5);
        typeAt = nameAt + headByte(6);
        dataAt = typeAt + headByte(7);
        restAt = dataAt + (int) frame.getLong(56);
        rest = restAt == frame.limit() ? null : Json.parse(textBetween(restAt, frame.limit()));
    }

    @Override
    public Object get(String name) {
        Object value = rest == null ? null : rest.get(name);
        return value != null ? value : switch (name) {
            case "event" -> KINDS[headByte(0)];
            case "node" -> (long) headByte(1);
            case "from" -> (long) headByte(2);
            case "read" -> headByte(3) != 0;
            case "group" -> (long) headByte(4);
            case "now" -> frame.getLong(8);
            case "wall" -> frame.getLong(16);
            case "key" -> frame.getLong(24);
            case "id" -> frame.getLong(32);
            case "digest" -> frame.getLong(40);
            case "up" -> frame.getLong(48);
            case "fields" -> fields();
            case "name" -> textBetween(nameAt, typeAt);
            case "type" -> textBetween(typeAt, dataAt);
            case "data" -> Arrays.copyOfRange(frame.array(), dataAt, restAt);
            default -> null;
        };
    }

    private int headByte(int offset) {
        return Byte.toUnsignedInt(frame.get(offset));
    }

    private long[] fields() {
        var fields = new long[(nameAt - HEAD_BYTES) / Long.BYTES];
        for (int i = 0; i < fields.length; i++) {
            fields[i] = frame.getLong(HEAD_BYTES + i * Long.BYTES);
        }
        return fields;
    }

    private String textBetween(int start, int end) {
        return new String(frame.array(), start, end - start, StandardCharsets.UTF_8);
    }
}
