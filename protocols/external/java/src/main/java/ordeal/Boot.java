package ordeal;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The reason for a boot, and the contents of the disk. The node may keep and change them.
 *
 * @param reason "first", "restart" or "wiped"
 * @param logFirst the index of the first entry, or of the next one if the log is empty
 * @param snapshot null if there is none
 */
public record Boot(String reason, SortedMap<Long, byte[]> cells, List<Long> corruptCells,
        long logFirst, List<Entry> log, Snapshot snapshot) {
    static Boot of(Members event) {
        Members snapshot = event.object("snapshot");
        var boot = new Boot(event.text("reason"), new TreeMap<>(Long::compareUnsigned),
            new ArrayList<>(), event.number("log_first"), new ArrayList<>(),
            snapshot == null ? null : Snapshot.of(snapshot));
        for (Object item : event.list("cells")) {
            var cell = (Members) item;
            if (cell.flag("corrupt")) {
                boot.corruptCells.add(cell.number("key"));
            } else {
                boot.cells.put(cell.number("key"), cell.bytes("data"));
            }
        }
        for (Object entry : event.list("log")) {
            boot.log.add(Entry.of((Members) entry));
        }
        return boot;
    }
}
