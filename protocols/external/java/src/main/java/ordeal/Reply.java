package ordeal;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.StringJoiner;

/** Encodes the effects of one reply. The methods after {@code begin} add a member to an effect. */
interface Reply {
    /** Returns the encoded reply, and starts the next one. */
    byte[] finish();

    Reply begin(String action);

    Reply number(String name, long value);

    Reply flag(String name, boolean value);

    Reply text(String name, String value);

    Reply list(String name, long[] values);

    Reply requiredBytes(String name, byte[] value);

    default Reply bytes(String name, byte[] value) {
        return value == null || value.length == 0 ? this : requiredBytes(name, value);
    }

    default Reply duration(String name, Duration value) {
        return number(name, value.isNegative() ? 0 : value.toNanos());
    }

    /** A line of JSON. */
    final class Line implements Reply {
        private final StringBuilder line = new StringBuilder();

        @Override
        public byte[] finish() {
            String whole = line.append(line.length() == 0 ? "[]\n" : "}]\n").toString();
            line.setLength(0);
            return whole.getBytes(StandardCharsets.UTF_8);
        }

        @Override
        public Reply begin(String action) {
            line.append(line.length() == 0 ? "[" : "},").append("{\"do\":" + Json.format(action));
            return this;
        }

        @Override
        public Reply number(String name, long value) {
            return member(name, integer(value));
        }

        @Override
        public Reply flag(String name, boolean value) {
            return member(name, Boolean.toString(value));
        }

        @Override
        public Reply text(String name, String value) {
            return member(name, Json.format(value));
        }

        @Override
        public Reply list(String name, long[] values) {
            var items = new StringJoiner(",", "[", "]");
            for (long value : values) {
                items.add(integer(value));
            }
            return member(name, items.toString());
        }

        @Override
        public Reply requiredBytes(String name, byte[] value) {
            return text(name, Base64.getEncoder().encodeToString(value));
        }

        /** Follows Ordeal's notation, so that a replay repeats the recorded replies exactly. */
        private static String integer(long value) {
            String digits = Long.toUnsignedString(value);
            return value >>> 53 == 0 ? digits : Json.format(digits);
        }

        private Reply member(String name, String json) {
            line.append(",\"").append(name).append("\":").append(json);
            return this;
        }
    }

    /** A binary frame, which starts with its size. */
    final class Frame implements Reply {
        private static final byte INTEGER = 1;
        private static final byte FLAG = 4;
        private static final byte TEXT = 5;
        private static final byte BYTES = 6;
        private static final byte INTEGERS = 7;
        private static final byte END = 0;
        private static final int MEMBER_OVERHEAD = 8;

        private ByteBuffer frame = allocate(1 << 12).putInt(0);

        private static ByteBuffer allocate(int size) {
            return ByteBuffer.allocate(size).order(ByteOrder.LITTLE_ENDIAN);
        }

        @Override
        public byte[] finish() {
            int size = frame.position();
            frame.clear().putInt(size - Integer.BYTES);
            return Arrays.copyOf(frame.array(), size);
        }

        @Override
        public Reply begin(String action) {
            return text("do", action);
        }

        @Override
        public Reply number(String name, long value) {
            member(INTEGER, name, Long.BYTES).putLong(value).put(END);
            return this;
        }

        @Override
        public Reply flag(String name, boolean value) {
            member(FLAG, name, Long.BYTES).putLong(value ? 1 : 0).put(END);
            return this;
        }

        @Override
        public Reply text(String name, String value) {
            byte[] bytes = value.getBytes(StandardCharsets.UTF_8);
            member(TEXT, name, bytes.length).put(bytes).put(END);
            return this;
        }

        @Override
        public Reply list(String name, long[] values) {
            member(INTEGERS, name, values.length * Long.BYTES);
            for (long value : values) {
                frame.putLong(value);
            }
            frame.put(END);
            return this;
        }

        @Override
        public Reply requiredBytes(String name, byte[] value) {
            member(BYTES, name, value.length).put(value).put(END);
            return this;
        }

        /** Writes a member's head, and returns the buffer with room for the value and its end. */
        private ByteBuffer member(byte kind, String name, int size) {
            int needed = MEMBER_OVERHEAD + name.length() + size;
            if (frame.remaining() < needed) {
                frame = allocate(2 * frame.capacity() + needed).put(frame.flip());
            }
            return frame.put(kind).put((byte) (name.length() + 1)).putInt(size)
                .put(name.getBytes(StandardCharsets.ISO_8859_1)).put(END);
        }
    }
}
