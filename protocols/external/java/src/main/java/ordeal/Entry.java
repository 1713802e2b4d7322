package ordeal;

/** A log entry. The tag is for your own use. If the entry is corrupt, only its index is valid. */
public record Entry(long index, long term, int tag, byte[] data, boolean corrupt) {
    /** Creates an intact entry with the tag 0. */
    public Entry(long index, long term, byte[] data) {
        this(index, term, 0, data, false);
    }

    static Entry of(Members entry) {
        return new Entry(entry.number("index"), entry.number("term"), (int) entry.number("tag"),
            entry.bytes("data"), entry.flag("corrupt"));
    }
}
