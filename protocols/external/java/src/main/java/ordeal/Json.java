package ordeal;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;

/** The JSON of the wire protocol, in which every number is an integer. */
final class Json {
    private static final int DEPTH_MAX = 64;

    private final String text;
    private final boolean hasEscapes;
    private int at;

    private Json(String text) {
        this.text = text;
        hasEscapes = text.indexOf('\\') >= 0;
    }

    /** Writes a duration in nanoseconds. It sorts maps, whose order can differ between JVMs. */
    static String format(Object value) {
        if (value instanceof Map<?, ?> map) {
            var members = new StringJoiner(",", "{", "}");
            for (Map.Entry<?, ?> member : new TreeMap<Object, Object>(map).entrySet()) {
                members.add(format(member.getKey()) + ":" + format(member.getValue()));
            }
            return members.toString();
        } else if (value instanceof Collection<?> collection) {
            var items = new StringJoiner(",", "[", "]");
            for (Object item : collection) {
                items.add(format(item));
            }
            return items.toString();
        } else if (value instanceof int[] numbers) {
            return Arrays.toString(numbers).replace(" ", "");
        } else if (value instanceof Duration duration) {
            return Long.toString(duration.toNanos());
        }
        return value instanceof String string ? quote(string) : String.valueOf(value);
    }

    private static String quote(String string) {
        var quoted = new StringBuilder("\"");
        for (char next : string.toCharArray()) {
            if (next < ' ') {
                quoted.append(String.format("\\u%04x", (int) next));
            } else {
                quoted.append(next == '"' || next == '\\' ? "\\" : "").append(next);
            }
        }
        return quoted.append('"').toString();
    }

    /** Reads an object, or throws an IllegalArgumentException. */
    static Members parse(String text) {
        var json = new Json(text);
        json.expect("{");
        Members object = json.object(0);
        if (!text.substring(json.at).isBlank()) {
            throw json.expected("the end of the line");
        }
        return object;
    }

    private Object value(int depth) {
        if (depth > DEPTH_MAX) {
            throw expected("less nesting");
        } else if (accept("\"")) {
            return string();
        } else if (accept("{")) {
            return object(depth);
        } else if (accept("[")) {
            return array(depth);
        } else if (accept("true")) {
            return true;
        } else if (accept("false")) {
            return false;
        }
        return accept("null") ? null : integer();
    }

    private Members object(int depth) {
        Map<String, Object> members = new HashMap<>();
        for (String separator = ""; !accept("}"); separator = ",") {
            expect(separator);
            expect("\"");
            String name = string();
            expect(":");
            members.put(name, value(depth + 1));
        }
        return members::get;
    }

    private List<Object> array(int depth) {
        List<Object> items = new ArrayList<>();
        for (String separator = ""; !accept("]"); separator = ",") {
            expect(separator);
            items.add(value(depth + 1));
        }
        return items;
    }

    private Long integer() {
        boolean negative = accept("-");
        int start = at;
        while (at < text.length() && Character.isDigit(text.charAt(at))) {
            at++;
        }
        if (at == start) {
            throw expected("a value");
        }
        long magnitude = Long.parseUnsignedLong(text, start, at, 10);
        return negative ? -magnitude : magnitude;
    }

    private String string() {
        int end = text.indexOf('"', at);
        if (end >= 0 && !hasEscapes) { // The usual case, and the bulk of a boot event.
            String plain = text.substring(at, end);
            at = end + 1;
            return plain;
        }
        var string = new StringBuilder();
        for (char next = take(); next != '"'; next = take()) {
            string.append(next == '\\' ? unescape(take()) : next);
        }
        return string.toString();
    }

    private char unescape(char letter) {
        if (letter == 'u') {
            char[] digits = {take(), take(), take(), take()};
            return (char) Integer.parseInt(new String(digits), 16);
        }
        int known = "bfnrt".indexOf(letter);
        return known < 0 ? letter : "\b\f\n\r\t".charAt(known);
    }

    private char take() {
        if (at == text.length()) {
            throw expected("the end of a string");
        }
        return text.charAt(at++);
    }

    private boolean accept(String token) {
        while (at < text.length() && text.charAt(at) <= ' ') {
            at++;
        }
        boolean found = text.startsWith(token, at);
        at += found ? token.length() : 0;
        return found;
    }

    private void expect(String token) {
        if (!accept(token)) {
            throw expected(token);
        }
    }

    private IllegalArgumentException expected(String what) {
        return new IllegalArgumentException("column " + (at + 1) + ": expected " + what);
    }
}
