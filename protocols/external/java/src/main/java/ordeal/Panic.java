package ordeal;

import java.lang.management.ManagementFactory;
import java.util.List;

/** Reports an exception with a text that is the same in every JVM and class loader. */
final class Panic {
    private static final int CAUSES_MAX = 16;
    private static final String LIBRARY_CLASS = "(java|javax|jdk|sun|kotlin|scala)\\..*"
        + "|ordeal\\.[^.]*|(.*\\.)?(com\\.google\\.common|io\\.netty\\.util|junit"
        + "|org\\.(apache\\.commons|assertj|hamcrest))\\..*";
    /** Assertion helpers fail on behalf of their callers. A method such as checkQuorum is none. */
    private static final String HELPER_CLASS = "(.*[.$])?(Preconditions?|Assert(ion)?s?|Checks?"
        + "|Requires?|Invariants?|Validate|Verify)(Utils?|Kt)?";
    private static final String HELPER_METHOD = "(assert|check|ensure|require|verify)"
        + "(State|Argument|That|True|False|Equals?|Null|No[nt]Null)?"
        + "|invariant|fail|fatal|panic|unreachable";
    /** An identity hash code, the name of a lambda's class, and the loaders of a failed cast. */
    private static final String VARYING_TEXT = "@[0-9a-f]{4,8}\\b|\\$\\$Lambda[$0-9]*/0x[0-9a-f]+"
        + "| \\(\\S+ (is|and \\S+ are) in .*loader.*\\)";

    private Panic() { }

    /** By default, HotSpot's optimizing compiler omits the stack trace of a recurring exception. */
    static boolean isRepeatable() {
        List<String> flags = ManagementFactory.getRuntimeMXBean().getInputArguments();
        return flags.contains("-XX:TieredStopAtLevel=1")
            || flags.contains("-XX:-OmitStackTraceInFastThrow");
    }

    /** Prints the stack trace, and adds the effect that describes the innermost cause. */
    static void report(Throwable thrown, Reply reply) {
        thrown.printStackTrace();
        Throwable cause = thrown;
        for (int i = 0; i < CAUSES_MAX && cause.getCause() != null; i++) {
            cause = cause.getCause();
        }
        if (cause instanceof UnsatisfiedLinkError && cause.toString().contains("already loaded")) {
            cause = new BootLoader.Failure("native code cannot be loaded", cause);
        }
        if (cause instanceof BootLoader.Failure) {
            reply.begin("error").text("text", cause.getMessage());
            return;
        }
        String message = cause.toString().replaceAll(VARYING_TEXT, "");
        StackTraceElement site = siteOf(cause);
        if (site == null) {
            reply.begin("panic").text("text", message);
            return;
        }
        // The compiler numbers lambdas and anonymous classes, so an unrelated edit renames them.
        String function = (site.getClassName() + "." + site.getMethodName())
            .replaceAll("\\$[0-9]+", "");
        String place = site.getFileName() + ":" + site.getLineNumber();
        reply.begin("panic").text("text", site.getMethodName() + " (" + place + "): " + message)
            .text("name", message).text("function", function);
    }

    private static boolean isHelper(StackTraceElement frame) {
        return frame.getClassName().matches(HELPER_CLASS)
            || frame.getMethodName().matches(HELPER_METHOD);
    }

    /** Returns the user's innermost frame outside assertion helpers, or null if there is none. */
    private static StackTraceElement siteOf(Throwable cause) {
        if (cause instanceof VirtualMachineError) { // The stack or the heap ends anywhere.
            return null;
        }
        for (StackTraceElement frame : cause.getStackTrace()) {
            if (!frame.getClassName().matches(LIBRARY_CLASS) && !isHelper(frame)) {
                return frame;
            }
        }
        return null;
    }
}
