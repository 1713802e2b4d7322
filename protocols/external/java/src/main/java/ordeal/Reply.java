package ordeal;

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

    /** A binary frame, which starts with its size. A ByteBuffer is slower at these small writes. */
    final class Frame implements Reply {
        private static final byte INTEGER = 1;
        private static final byte FLAG = 4;
        private static final byte TEXT = 5;
        private static final byte BYTES = 6;
        private static final byte INTEGERS = 7;
        private static final int MEMBER_OVERHEAD = 8;

        private byte[] frame = new byte[1 << 12];
        private int end = Integer.BYTES;

        @Override
        public byte[] finish() {
            int size = end;
            end = put(0, size - Integer.BYTES, Integer.BYTES);
            return Arrays.copyOf(frame, size);
        }

        @Override
        public Reply begin(String action) {
            putAscii(member(TEXT, "do", action.length()), action);
            return this;
        }

        @Override
        public Reply number(String name, long value) {
            put(member(INTEGER, name, Long.BYTES), value, Long.BYTES);
            return this;
        }

        @Override
        public Reply flag(String name, boolean value) {
            put(member(FLAG, name, Long.BYTES), value ? 1 : 0, Long.BYTES);
            return this;
        }

        @Override
        public Reply text(String name, String value) {
            return copy(TEXT, name, value.getBytes(StandardCharsets.UTF_8));
        }

        @Override
        public Reply list(String name, long[] values) {
            int at = member(INTEGERS, name, values.length * Long.BYTES);
            for (long value : values) {
                at = put(at, value, Long.BYTES);
            }
            return this;
        }

        @Override
        public Reply requiredBytes(String name, byte[] value) {
            return copy(BYTES, name, value);
        }

        private Reply copy(byte kind, String name, byte[] value) {
            int at = member(kind, name, value.length);
            System.arraycopy(value, 0, frame, at, value.length);
            return this;
        }

        /** Appends a member except for its value, and returns the offset of that. */
        private int member(byte kind, String name, int size) {
            int at = end;
            end += MEMBER_OVERHEAD + name.length() + size;
            if (end > frame.length) {
                frame = Arrays.copyOf(frame, 2 * end);
            }
            frame[at++] = kind;
            frame[at++] = (byte) (name.length() + 1);
            at = putAscii(put(at, size, Integer.BYTES), name);
            frame[at++] = 0;
            frame[end - 1] = 0;
            return at;
        }

        /** Writes a little-endian integer, and returns the offset after it. */
        private int put(int at, long value, int size) {
            for (int i = 0; i < size; i++) {
                frame[at + i] = (byte) (value >>> Byte.SIZE * i);
            }
            return at + size;
        }

        private int putAscii(int at, String text) {
            for (int i = 0; i < text.length(); i++) {
                frame[at + i] = (byte) text.charAt(i);
            }
            return at + text.length();
        }
    }
}
