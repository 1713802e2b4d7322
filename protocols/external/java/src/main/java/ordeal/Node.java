package ordeal;

import java.util.List;

/** Handles the events of one node, from its boot to its crash. It may keep their arrays. */
public interface Node {
    /** Usually a constructor, such as {@code Replica::new}. */
    @FunctionalInterface
    interface Factory {
        /** Creates a node from its disk. */
        Node boot(Env env, Boot disk) throws Exception;
    }

    /** A client invokes an operation. */
    void onRequest(Request request) throws Exception;

    /** A message arrives. */
    void onMessage(Message message) throws Exception;

    /** A timer has expired. */
    void onTimer(String name, long key) throws Exception;

    /** With the feature "voters": an operator requests a membership change. */
    default void onVoters(List<Integer> voters) throws Exception {
        throw missing("onVoters");
    }

    /** With the feature "transfer": an operator requests a leadership transfer. */
    default void onTransfer(int to) throws Exception {
        throw missing("onTransfer");
    }

    /** With the feature "disconnected": a connection broke, and messages may be lost. */
    default void onDisconnected(int peer) throws Exception {
        throw missing("onDisconnected");
    }

    /** In a layered group: the base group has applied a command. */
    default void onApplied(int group, long index, byte[] data) throws Exception {
        throw missing("onApplied");
    }

    /** Another group responds to a request of this node. */
    default void onReplied(Response response) throws Exception {
        throw missing("onReplied");
    }

    /** An operator asks this node's group to join or to leave the cluster. */
    default void onGroupChange(boolean joins) throws Exception {
        throw missing("onGroupChange");
    }

    private static RuntimeException missing(String handler) {
        return new UnsupportedOperationException("the protocol's declarations need " + handler);
    }
}
