package ordeal;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/** The two streams, and the reply to the current event. An I/O error ends the program. */
final class Channel {
    private static final String USAGE = "This program is an Ordeal node. Run it with `ordeal fuzz "
        + "--exec COMMAND`, or replay\na recorded run with `COMMAND 3<node-events.jsonl "
        + "4>/dev/null`.";

    private final InputStream events;
    private final OutputStream replies;
    private Reply reply = new Reply.Line();
    private Throwable failure;

    private Channel(InputStream events, OutputStream replies) {
        this.events = events;
        this.replies = replies;
    }

    /** If the caller has not opened descriptor 4, it can be a file that the JVM is reading. */
    static Channel open() {
        try (var info = new FileInputStream("/proc/self/fdinfo/4")) {
            String text = new String(info.readAllBytes(), StandardCharsets.US_ASCII);
            var events = new BufferedInputStream(new FileInputStream("/dev/fd/3"));
            if (text.matches("(?s).*flags:\\s*[0-7]*[12]\\n.*") && startsWithObject(events)) {
                return new Channel(events, new FileOutputStream("/dev/fd/4", true));
            }
            throw quit(USAGE);
        } catch (IOException closed) {
            throw quit(USAGE);
        }
    }

    private static boolean startsWithObject(InputStream events) throws IOException {
        events.mark(1);
        int first = events.read();
        events.reset();
        return first == '{';
    }

    private static Error quit(String message) {
        System.err.println(message);
        System.exit(1);
        return new AssertionError("System.exit does not return");
    }

    /** Returns the next event, or null after the last one. */
    Members read() {
        try {
            return reply instanceof Reply.Frame ? readFrame() : readLine();
        } catch (IOException | IllegalArgumentException error) {
            throw quit("ordeal: cannot read an event: " + error.getMessage());
        }
    }

    private Members readLine() throws IOException {
        var line = new ByteArrayOutputStream();
        for (int next = events.read(); next >= 0 && next != '\n'; next = events.read()) {
            line.write(next);
        }
        return line.size() == 0 ? null : Json.parse(line.toString(StandardCharsets.UTF_8));
    }

    private Members readFrame() throws IOException {
        ByteBuffer size = readBytes(Integer.BYTES);
        ByteBuffer frame = size == null ? null : readBytes(size.getInt());
        return frame == null ? null : new EventFrame(frame);
    }

    private ByteBuffer readBytes(int count) throws IOException {
        var bytes = new byte[count];
        boolean complete = events.readNBytes(bytes, 0, count) == count;
        return complete ? ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN) : null;
    }

    private void write(byte[] bytes) {
        System.out.flush(); // Ordeal attributes output to the event whose reply follows it.
        System.err.flush();
        try {
            replies.write(bytes);
        } catch (IOException error) {
            throw quit("ordeal: cannot write a reply: " + error.getMessage());
        }
    }

    void writeLine(String json) {
        write((json + "\n").getBytes(StandardCharsets.UTF_8));
    }

    void switchToFrames() {
        writeLine("{}");
        reply = new Reply.Frame();
    }

    /** Starts the next effect of the reply. */
    Reply effect(String action) {
        return reply.begin(action);
    }

    /** Ends the reply, whose last effect is a query, and returns the event that responds to it. */
    Members query() {
        write(reply.finish());
        Members response = read();
        if (response == null) {
            System.exit(0);
        }
        return response;
    }

    /** Records the first exception of the current event. */
    void fail(Throwable thrown) {
        if (failure == null) {
            failure = thrown;
        }
    }

    /** Returns that exception, or null. */
    Throwable failure() {
        return failure;
    }

    /** Sends the reply. After an exception, a panic replaces its effects. */
    void finishEvent() {
        if (failure != null && !(failure instanceof Env.Exit)) {
            reply.finish();
            Panic.report(failure, reply);
        }
        failure = null;
        write(reply.finish());
    }
}
