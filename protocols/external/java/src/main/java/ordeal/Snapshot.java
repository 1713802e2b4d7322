package ordeal;

/** A snapshot. The header is for your metadata. If it is corrupt, no other component is valid. */
public record Snapshot(long index, byte[] data, byte[] header, boolean corrupt) {
    /** Creates an intact snapshot. */
    public Snapshot(long index, byte[] data, byte[] header) {
        this(index, data, header, false);
    }

    static Snapshot of(Members snapshot) {
        return new Snapshot(snapshot.number("index"), snapshot.bytes("data"),
            snapshot.bytes("header"), snapshot.flag("corrupt"));
    }
}
