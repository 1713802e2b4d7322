package ordeal;

import java.util.HashMap;
import java.util.Map;

/**
 * The declared names of a protocol, which reject an invalid effect at the call. That exception has
 * the caller's line, which Ordeal's own checks lack.
 */
final class Declarations {
    /** The names of one kind, each with its number of fields. */
    record Names(String kind, Map<String, Integer> fields) {
        Names(String kind) {
            this(kind, new HashMap<>());
        }

        void addAll(String[] names) {
            for (String name : names) {
                fields.put(name, 0);
            }
        }

        void require(String name, int count) {
            Integer declared = fields.get(name);
            if (declared == null) {
                throw new IllegalArgumentException(name + " is not a declared " + kind);
            }
            if (declared != count) {
                throw new IllegalArgumentException(
                    name + " has " + count + " values, but the protocol declares " + declared);
            }
        }
    }

    final Names messages = new Names("message");
    final Names events = new Names("event");
    final Names timers = new Names("timer");
    final Names observations = new Names("observation");
    final Names coverage = new Names("coverage point");
    final Names inspectors = new Names("call", new HashMap<>(Map.of("status", 0)));

    static int node(int node) {
        if (node < 0) {
            throw new IllegalArgumentException("the node is " + node + "; accepted: 0 or more");
        }
        return node;
    }
}
