package ordeal;

import java.io.ByteArrayOutputStream;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongToIntFunction;
import java.util.stream.IntStream;

/**
 * A node's methods for atomic commit. The manual page observations.md gives their order.
 *
 * <p>A command is a request's data, or a result of {@link #split}. A txn identifies one attempt to
 * commit it, and must be unique across nodes and restarts.
 */
public record Transactions(Env env) {
    /**
     * A participant's vote. After YES, it must be able to commit after any crash. READ_ONLY votes
     * to commit, and needs no record and no decision.
     */
    public enum TxnVote { NO, YES, READ_ONLY }

    /** A key that a command reads or writes. */
    public record KeyAccess(long key, boolean writes) { }

    /** Returns the keys that the command uses. */
    public List<KeyAccess> keys(byte[] command) {
        long[] result = env.get("keys", command).fields();
        return IntStream.range(0, result.length - 1)
            .mapToObj(i -> new KeyAccess(result[i + 1], (result[0] >>> i & 1) != 0)).toList();
    }

    /** Returns a command for each owner of a key, with only its keys. */
    public SortedMap<Integer, byte[]> split(byte[] command, LongToIntFunction owner) {
        List<KeyAccess> keys = keys(command);
        SortedMap<Integer, Long> sets = new TreeMap<>();
        for (int i = 0; i < keys.size(); i++) {
            sets.merge(owner.applyAsInt(keys.get(i).key()), 1L << i, (a, b) -> a | b);
        }
        SortedMap<Integer, byte[]> parts = new TreeMap<>();
        sets.forEach((shard, set) -> parts.put(shard, env.get("part", command, set).data()));
        return parts;
    }

    /** Returns false if the state machine would now reject the command, as for an overdraft. */
    public boolean allowed(byte[] command) {
        return env.get("allowed", command).value() != 0;
    }

    /** Returns a transaction's result for {@link #respond}, without applying its writes. */
    public byte[] read(byte[] command) {
        return env.get("query", command).data();
    }

    /** Applies a committed command without a log index, and returns its result. */
    public byte[] apply(byte[] command) {
        return env.get("apply", command, 0).data();
    }

    /** Responds with one result per shard, in any order, or none if {@link #allowed} failed. */
    public void respond(long request, Collection<byte[]> results) {
        ByteArrayOutputStream response = new ByteArrayOutputStream();
        results.forEach(response::writeBytes);
        env.call("reply", response.toByteArray(), request);
    }

    /** Reports "txn_begun": this node requests votes for a request's ID, or for 0 if none. */
    public void begun(long txn, Collection<Integer> participants, long request) {
        env.observe("txn_begun", txn, Env.set(participants), request);
    }

    /** Reports "txn_voted", in the handler that writes or recovers the vote. */
    public void voted(long txn, TxnVote vote) {
        env.observe("txn_voted", txn, vote.ordinal());
    }

    /** Reports "txn_decided", in the handler that makes, learns or recovers the decision. */
    public void decided(long txn, boolean commit) {
        env.observe("txn_decided", txn, commit ? 1 : 0);
    }

    /** Reports "txn_decided" for a participant in doubt that stops waiting. */
    public void decidedHeuristically(long txn, boolean commit) {
        env.observe("txn_decided", txn, commit ? 1 : 0, 1);
    }

    /** Reports "locked": this node takes a lock, or takes it again after a restart. */
    public void locked(long key, long txn, boolean exclusive) {
        env.observe("locked", key, txn, exclusive ? 1 : 0);
    }

    /** Reports "unlocked": this node releases a lock. */
    public void unlocked(long key, long txn) {
        env.observe("unlocked", key, txn);
    }
}
