package ordeal;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;

/**
 * Rewrites a class file so that one exception type skips all its catch and finally blocks.
 *
 * <p>Each method with handlers gets a final {@code athrow}. Each row of its exception table gets a
 * preceding row, which sends that type there. Other exceptions are handled as before. Section 4 of
 * the Java Virtual Machine Specification defines the format.
 */
final class HandlerBypass {
    private static final int UTF8 = 1, LONG = 5, DOUBLE = 6, CLASS = 7;
    /** The bytes of each other constant after its tag, by tag. */
    private static final int[] CONSTANT_BYTES =
        {0, 0, 0, 4, 4, 8, 8, 2, 2, 4, 4, 4, 4, 0, 0, 3, 2, 4, 4, 2, 2};
    private static final int ALOAD = 0x19, ASTORE = 0x3a, ATHROW = 0xbf, MONITOREXIT = 0xc3;
    /** The first frame type of each form in a StackMapTable. */
    private static final int ONE_ITEM = 64, RESERVED = 128, ONE_ITEM_EXTENDED = 247, APPEND = 252,
        FULL = 255;
    /** The first verification type that has an operand. */
    private static final int OBJECT = 7;

    private final ByteBuffer in;
    private final Map<Integer, String> strings = new HashMap<>();
    private ByteArrayOutputStream out = new ByteArrayOutputStream();
    /** The exception type's index in the constant pool. */
    private int type;

    private HandlerBypass(byte[] file) {
        in = ByteBuffer.wrap(file);
    }

    /** Returns a rewritten copy of a valid class file. The exception's class must be public. */
    static byte[] add(byte[] file, Class<? extends Throwable> exception) {
        var bypass = new HandlerBypass(file);
        bypass.copyClass(exception.getName().replace('.', '/'));
        return bypass.out.toByteArray();
    }

    private void copyClass(String exception) {
        copy(8); // The magic number and the version.
        int count = in.getChar();
        type = count + 1;
        write(2, count + 2);
        for (int index = 1; index < count; index++) {
            int tag = copyNumber(1);
            byte[] value = copy(tag == UTF8 ? copyNumber(2) : CONSTANT_BYTES[tag]);
            if (tag == UTF8) {
                strings.put(index, new String(value, StandardCharsets.ISO_8859_1));
            }
            index += tag == LONG || tag == DOUBLE ? 1 : 0;
        }
        write(1, UTF8);
        write(2, exception.length());
        out.writeBytes(exception.getBytes(StandardCharsets.US_ASCII));
        write(1, CLASS);
        write(2, count);
        copy(6); // The flags, the class and its superclass.
        copy(2 * copyNumber(2)); // The interfaces.
        copyMembers(); // The fields.
        copyMembers(); // The methods.
        copy(in.remaining());
    }

    private void copyMembers() {
        for (int count = copyNumber(2); count > 0; count--) {
            copy(6); // The flags, the name and the descriptor.
            copyAttributes("Code", this::copyCode);
        }
    }

    /** Lets `editor` copy the start of the attribute that has this name. */
    private void copyAttributes(String name, Runnable editor) {
        for (int count = copyNumber(2); count > 0; count--) {
            boolean isEdited = name.equals(strings.get(copyNumber(2)));
            int size = in.getInt(), end = in.position() + size;
            ByteArrayOutputStream outer = out;
            out = new ByteArrayOutputStream();
            if (isEdited) {
                editor.run();
            }
            copy(end - in.position());
            byte[] attribute = out.toByteArray();
            out = outer;
            write(4, attribute.length);
            out.writeBytes(attribute);
        }
    }

    private void copyCode() {
        copy(4); // The sizes of the stack and of the variables.
        int size = in.getInt(in.position());
        if (in.getChar(in.position() + Integer.BYTES + size) == 0) {
            return;
        }
        write(4, in.getInt() + 1);
        byte[] code = copy(size);
        write(1, ATHROW);
        int count = in.getChar();
        write(2, 2 * count);
        for (; count > 0; count--) {
            int range = in.getInt(), handler = in.getChar(), caught = in.getChar();
            write(4, range);
            write(2, caught == 0 && releasesMonitor(code, handler) ? handler : size);
            write(2, type);
            write(4, range);
            write(2, handler);
            write(2, caught);
        }
        copyAttributes("StackMapTable", () -> copyFrames(size));
    }

    /** The handler of a synchronized block must run: astore, aload, monitorexit. It rethrows. */
    private static boolean releasesMonitor(byte[] code, int handler) {
        int at = handler + (code[handler] == ASTORE ? 2 : 1);
        at += at < code.length && code[at] == ALOAD ? 2 : 1;
        return at < code.length && code[at] == (byte) MONITOREXIT;
    }

    /** Appends the frame of the new handler, which has only the exception and no variables. */
    private void copyFrames(int handler) {
        int count = in.getChar(), offset = -1;
        write(2, count + 1);
        for (; count > 0; count--) {
            int form = copyNumber(1);
            offset += 1 + (form < RESERVED ? form % ONE_ITEM : copyNumber(2));
            if (form == FULL) {
                copyTypes(copyNumber(2));
                copyTypes(copyNumber(2));
            } else if (form >= APPEND) {
                copyTypes(form - APPEND + 1);
            } else if (form == ONE_ITEM_EXTENDED || form >= ONE_ITEM && form < RESERVED) {
                copyTypes(1);
            }
        }
        write(1, FULL);
        write(2, handler - offset - 1);
        write(2, 0);
        write(2, 1);
        write(1, OBJECT);
        write(2, type);
    }

    private void copyTypes(int count) {
        for (int i = 0; i < count; i++) {
            copy(copyNumber(1) >= OBJECT ? 2 : 0);
        }
    }

    private byte[] copy(int size) {
        var bytes = new byte[size];
        in.get(bytes);
        out.writeBytes(bytes);
        return bytes;
    }

    private int copyNumber(int size) {
        int number = size == 1 ? Byte.toUnsignedInt(in.get()) : in.getChar();
        write(size, number);
        return number;
    }

    private void write(int size, int number) {
        for (int i = size - 1; i >= 0; i--) {
            out.write(number >> Byte.SIZE * i);
        }
    }
}
