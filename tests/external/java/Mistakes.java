import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import ordeal.Env;
import ordeal.Message;
import ordeal.Node;
import ordeal.Ordeal;
import ordeal.Protocol;
import ordeal.Request;

/** A node whose timer does what its argument names. check.sh has the expected results. */
record Mistakes(Env env) implements Node {
    private static String mode; // Each class loader must get it from main.

    private static final class Owner {
        private static int node;
    }

    private static final class Unloadable {
        private static final int VALUE = Integer.parseInt("none");
    }

    private static final class Preconditions {
        static void positive(long number) {
            require(number > 0);
        }
    }

    Mistakes {
        if (env.id() % 2 == 0) { // These nodes share a process in a repeated run too.
            Owner.node = env.id();
        }
        env.setTimer("tick", 0, Duration.ofMillis(100));
    }

    @Override
    public void onRequest(Request request) { }

    @Override
    public void onMessage(Message message) { }

    @Override
    public void onTimer(String name, long key) {
        switch (mode) {
            case "static" -> env.put(env.id() % 2 == 0 ? Owner.node : 0, null);
            case "identity" -> env.put(new Object().hashCode(), null);
            case "origin" -> env.put(0, (getClass().getProtectionDomain().getCodeSource()
                + getClass().getPackage().getImplementationVersion()).getBytes());
            case "cast" -> env.note((String) (Object) this);
            case "address" -> throw new IllegalStateException("lost " + new Object());
            case "initializer" -> env.put(Unloadable.VALUE, null);
            case "recursion" -> onTimer(name, key);
            case "logged" -> env.fail(new AssertionError("only logged"));
            case "helper" -> Preconditions.positive(key);
            case "quorum" -> checkQuorum();
            case "exit" -> exitInsideFuture();
            default -> System.out.print("caf\u00e9 in " + env.clock().instant());
        }
    }

    private static void require(boolean condition) {
        if (!condition) {
            throw new IllegalStateException();
        }
    }

    private static void checkQuorum() {
        require(false);
    }

    private void exitInsideFuture() {
        if (env.wall().toMillis() < 150) {
            CompletableFuture.runAsync(() -> env.exit("on purpose"), Runnable::run).join();
        }
    }

    public static void main(String[] args) {
        mode = args[0];
        if (mode.equals("once") && System.setProperty("started", "yes") != null) {
            throw new IllegalStateException("started twice");
        }
        try {
            Ordeal.serve(args, new Protocol("mistakes", Duration.ofSeconds(1)).timers("tick"),
                (env, disk) -> new Mistakes(env));
        } catch (Throwable error) {
            if (mode.equals("quits")) {
                System.exit(1);
            }
            throw new IllegalStateException(error);
        }
    }
}
