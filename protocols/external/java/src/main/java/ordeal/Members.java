package ordeal;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/** An event, or an object inside one. An absent member is zero, false or empty. */
interface Members {
    /** Returns a member's value, or null if it is absent. */
    Object get(String name);

    private Object getOr(String name, Object absent) {
        Object value = get(name);
        return value == null ? absent : value;
    }

    private static long integer(Object value) {
        return value instanceof String digits ? Long.parseUnsignedLong(digits) : (Long) value;
    }

    default long number(String name) {
        return integer(getOr(name, 0L));
    }

    default int node(String name) {
        return (int) number(name);
    }

    default Duration duration(String name) {
        return Duration.ofNanos(number(name));
    }

    default boolean flag(String name) {
        return (Boolean) getOr(name, false);
    }

    default String text(String name) {
        return (String) getOr(name, "");
    }

    default byte[] bytes(String name) {
        return get(name) instanceof byte[] raw ? raw
            : Base64.getDecoder().decode(text(name));
    }

    /** Returns null if the member is absent. */
    default Members object(String name) {
        return (Members) get(name);
    }

    default List<?> list(String name) {
        return (List<?>) getOr(name, List.of());
    }

    default long[] numbers(String name) {
        if (get(name) instanceof long[] raw) {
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
    default List<Integer> nodes(String name) {
        List<Integer> nodes = new ArrayList<>();
        if (get(name) instanceof Long set) {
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
