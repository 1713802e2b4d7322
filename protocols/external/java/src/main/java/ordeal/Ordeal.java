package ordeal;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;

/**
 * Runs Java code as nodes of Ordeal, a deterministic simulator.
 *
 * <p>Implement {@link Node}, describe it with a {@link Protocol}, and call {@link #serve}. The
 * manual page reference/wire-protocol.md specifies the events and effects. Their integers are
 * unsigned, so a negative {@code long} stands for 2^63 or more. The SDK needs only Java 17.
 *
 * <p>One JVM hosts every node of many runs, so keep all state in the node. Do not use threads, the
 * real clock, unseeded generators, identity hash codes (which enums have too), or the iteration
 * order of {@code Set.of} and {@code Map.of}.
 */
public final class Ordeal {
    private record Hosted(Env env, Node node, ClassLoader loader) { }

    private record MonitorKey(String name, long group) { }

    private final Channel channel = Channel.open();
    private final Map<Integer, Hosted> nodes = new HashMap<>();
    private final Map<MonitorKey, Monitor> monitors = new HashMap<>();
    private Program program;
    private volatile boolean isReloading;

    private Ordeal(Program program) {
        this.program = program;
    }

    /**
     * Hosts nodes until the events end. Call it from {@code main}, with the arguments of that
     * method. An exception in a handler violates {@code protocol-crashed}.
     *
     * <p>In a repeated run, each boot loads your classes again and runs {@code main} up to this
     * call, so no two nodes share a static field. This method leaves that copy of {@code main} with
     * an {@link Error}, whose handlers must not call {@code System.exit}. The system property
     * {@code ordeal.shared} exempts classes, such as those with native code:
     * {@code -Dordeal.shared=org.rocksdb.,io.netty.}
     */
    public static void serve(String[] args, Protocol protocol, Node.Factory factory) {
        Program program = Program.ofCaller(args, protocol, factory);
        System.setOut(utf8(FileDescriptor.out));
        System.setErr(utf8(FileDescriptor.err));
        new Ordeal(program).run();
    }

    private static PrintStream utf8(FileDescriptor descriptor) {
        return new PrintStream(new FileOutputStream(descriptor), true, StandardCharsets.UTF_8);
    }

    private Program reload() {
        isReloading = true;
        try {
            return program.reload();
        } finally {
            isReloading = false;
        }
    }

    /** An exit of a repeated {@code main} is no crash of the protocol. */
    private void reportExit() {
        if (isReloading) {
            channel.fail(new BootLoader.Failure("main called System.exit when it was repeated. "
                + "Ordeal.serve leaves it with an Error, so catch Exception, not Throwable, "
                + "and do not exit in a finally block"));
            channel.finishEvent();
        }
    }

    private void run() {
        Runtime.getRuntime().addShutdownHook(new Thread(this::reportExit));
        for (Members event = channel.read(); event != null; event = channel.read()) {
            switch (event.text("event")) {
                case "hello" -> channel.writeLine(program.protocol().hello(event));
                case "frames" -> channel.switchToFrames();
                default -> handle(event);
            }
        }
    }

    private void handle(Members event) {
        try {
            dispatch(event);
        } catch (Throwable thrown) {
            channel.fail(thrown);
        }
        // A class whose initializer has failed would throw another error in the next run.
        if (channel.failure() instanceof LinkageError) {
            program = reload();
        }
        channel.finishEvent();
    }

    private void dispatch(Members event) throws Exception {
        switch (event.text("event")) {
            case "monitor", "check" -> monitor(event).dispatch(event);
            case "boot" -> boot(event);
            default -> deliver(nodes.get(event.node("node")), event);
        }
    }

    private Monitor monitor(Members event) {
        var key = new MonitorKey(event.text("name"), event.number("group"));
        Thread.currentThread().setContextClassLoader(program.loader());
        if (event.flag("start")) {
            Invariant invariant = program.protocol().newInvariant(key.name());
            monitors.put(key, new Monitor(channel, invariant, event));
        }
        return monitors.get(key);
    }

    private void boot(Members event) throws Exception {
        Program own = event.flag("isolate") ? reload() : program;
        var env = new Env(channel, own.protocol().declarations, event);
        Thread.currentThread().setContextClassLoader(own.loader());
        nodes.put(env.id(), new Hosted(env, own.factory().boot(env, Boot.of(event)), own.loader()));
    }

    private static void deliver(Hosted hosted, Members event) throws Exception {
        Node node = hosted.node();
        Thread.currentThread().setContextClassLoader(hosted.loader());
        hosted.env().begin(event);
        switch (event.text("event")) {
            case "message" -> node.onMessage(Message.of(event));
            case "timer" -> node.onTimer(event.text("name"), event.number("key"));
            case "request" -> node.onRequest(Request.of(event));
            case "durable" -> hosted.env().finishSync();
            case "voters" -> node.onVoters(event.nodes("voters"));
            case "transfer" -> node.onTransfer(event.node("to"));
            case "disconnected" -> node.onDisconnected(event.node("from"));
            case "applied" ->
                node.onApplied(event.node("group"), event.number("index"), event.bytes("data"));
            case "replied" -> node.onReplied(Response.of(event));
            case "join" -> node.onGroupChange(true);
            case "leave" -> node.onGroupChange(false);
            default -> { } // Machine events need no effects.
        }
    }
}
