package ordeal;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** An event, or an object inside one. An absent member is zero, false or empty. */
record Members(Map<String, Object> values) {
    private static final String[] FRAME_KINDS = {
        "", "message", "timer", "durable", "request", "monitor",
    };
    private static final String[] FRAME_INTEGERS = {"now", "wall", "key", "id", "digest", "up"};

    /** Decodes a binary frame, after its size. */
    static Members ofFrame(ByteBuffer frame) {
        Map<String, Object> values = new HashMap<>(32);
        values.put("event", FRAME_KINDS[frame.get()]);
        values.put("node", Byte.toUnsignedLong(frame.get()));
        values.put("from", Byte.toUnsignedLong(frame.get()));
        values.put("read", frame.get() != 0);
        values.put("group", Byte.toUnsignedLong(frame.get()));
        var fields = new long[Byte.toUnsignedInt(frame.get())];
        int nameSize = Byte.toUnsignedInt(frame.get());
        int typeSize = Byte.toUnsignedInt(frame.get());
        for (String name : FRAME_INTEGERS) {
            values.put(name, frame.getLong());
        }
        var data = new byte[(int) frame.getLong()];
        for (int i = 0; i < fields.length; i++) {
            fields[i] = frame.getLong();
        }
        values.put("fields", fields);
        values.put("name", takeText(frame, nameSize));
        values.put("type", takeText(frame, typeSize));
        frame.get(data);
        values.put("data", data);
        if (frame.hasRemaining()) {
            values.putAll(Json.parse(takeText(frame, frame.remaining())).values);
        }
        return new Members(values);
    }

    private static String takeText(ByteBuffer frame, int size) {
        frame.position(frame.position() + size);
        return new String(frame.array(), frame.position() - size, size, StandardCharsets.UTF_8);
    }

    private static long integer(Object value) {
        return value instanceof String digits ? Long.parseUnsignedLong(digits) : (Long) value;
    }

    long number(String name) {
        return integer(values.getOrDefault(name, 0L));
    }

    int node(String name) {
        return (int) number(name);
    }

    Duration duration(String name) {
        return Duration.ofNanos(number(name));
    }

    boolean flag(String name) {
        return (Boolean) values.getOrDefault(name, false);
    }

    String text(String name) {
        return (String) values.getOrDefault(name, "");
    }

    byte[] bytes(String name) {
        return values.get(name) instanceof byte[] raw ? raw
            : Base64.getDecoder().decode(text(name));
    }

    /** Returns null if the member is absent. */
    Members object(String name) {
        return (Members) values.get(name);
    }

    List<?> list(String name) {
        return (List<?>) values.getOrDefault(name, List.of());
    }

    long[] numbers(String name) {
        if (values.get(name) instanceof long[] raw) {
            return raw;
        }
        List<?> items = list(name);
        var numbers = new long[items.size()];
        for (int i = 0; i < numbers.length; i++) {
            numbers[i] = integer(items.get(i));
        }
        return numbers;
    }

    /** Reads an array of nodes, or a frame's bit set. */
    List<Integer> nodes(String name) {
        List<Integer> nodes = new ArrayList<>();
        if (values.get(name) instanceof Long set) {
            for (long rest = set; rest != 0; rest &= rest - 1) {
                nodes.add(Long.numberOfTrailingZeros(rest));
            }
        } else {
            for (long node : numbers(name)) {
                nodes.add((int) node);
            }
        }
        return List.copyOf(nodes);
    }
}
