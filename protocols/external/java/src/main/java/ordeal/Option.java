package ordeal;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;

/**
 * A key of a scenario's cluster.options. Declare it with {@link Protocol#options}, and read it with
 * {@link Env#option}. The fuzzer samples all values between its inclusive bounds.
 *
 * @param <T> the type of its value
 */
public final class Option<T> {
    /** The value of a range. */
    public record Range(Duration least, Duration most) { }

    final Map<String, Object> members = new HashMap<>();
    private final String name;
    private final BiFunction<Members, String, T> reader;

    private Option(String name, String type, Object initial, BiFunction<Members, String, T> read) {
        this.name = name;
        reader = read;
        members.putAll(Map.of("name", name, "type", type, "default", initial));
    }

    /** Creates a flag with its default. */
    public static Option<Boolean> flag(String name, boolean initial) {
        return new Option<>(name, "flag", initial, Members::flag);
    }

    /** Creates a count with its default. */
    public static Option<Long> count(String name, long initial, long min, long max) {
        return new Option<>(name, "count", initial, Members::number).between(min, max);
    }

    /** Creates a duration. Its default is written as in a scenario: "150ms". */
    public static Option<Duration> duration(String name, String initial, Duration min,
            Duration max) {
        return new Option<>(name, "duration", initial, Members::duration).between(min, max);
    }

    /** Creates a range. Its default is written as in a scenario: "150ms..300ms". */
    public static Option<Range> range(String name, String initial, Duration min, Duration max) {
        return new Option<>(name, "range", initial, Option::readRange).between(min, max);
    }

    /** Creates a choice. The choices include the default. */
    public static Option<String> choice(String name, String initial, List<String> choices) {
        return new Option<>(name, "choice", initial, Members::text).set("choices", choices);
    }

    /** Sets one line of description. */
    public Option<T> help(String text) {
        return set("help", text);
    }

    /** Adds this multiple of the (upper) value to the protocol's timeout. */
    public Option<T> timeoutFactor(int factor) {
        return set("timeout_factor", factor);
    }

    /** Adds this multiple of the (lower) value to the protocol's shortest timeout. */
    public Option<T> shortestTimeoutFactor(int factor) {
        return set("shortest_timeout_factor", factor);
    }

    T valueIn(Members event) {
        Members options = event.object("options");
        if (options == null || options.get(name) == null) {
            throw new IllegalArgumentException("the option " + name + " is not declared");
        }
        return reader.apply(options, name);
    }

    private static Range readRange(Members options, String name) {
        long[] ends = options.numbers(name);
        return new Range(Duration.ofNanos(ends[0]), Duration.ofNanos(ends[1]));
    }

    private Option<T> between(Object min, Object max) {
        return set("min", min).set("max", max);
    }

    private Option<T> set(String member, Object value) {
        members.put(member, value);
        return this;
    }
}
