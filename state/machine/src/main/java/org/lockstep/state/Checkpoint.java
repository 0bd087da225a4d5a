package org.lockstep.state;

/**
 * Everything that changed between two freezes, to be written atomically together with the position it stands for.
 *
 * <p>Made by {@code StateMachine.freeze} on the state machine's thread; {@link #writeTo} may then run on another thread
 * while the state machine goes on applying. Afterwards {@code StateMachine.checkpointDone} must be called on its own thread.
 */
public interface Checkpoint {
    /** The caller's mark given to {@code StateMachine.freeze}: where in the total order this state stands. */
    byte[] mark();

    /** To be stored with the changes for {@link StateBase#contentDigest}, but not copied to other servers; null for none. */
    default byte[] contentDigest() {
        return null;
    }

    /** Number of changed nodes, for batch sizing and metrics. */
    int nodeCount();

    /** Writes every change, each key once, nodes in no particular order. */
    void writeTo(Sink sink);

    /** What a checkpoint is written into. */
    interface Sink {
        /**
         * Stores {@code node} at {@code path}, or removes what is there when {@code node} is null. The node's data and ACL may be
         * {@linkplain Node#isDataUnloaded unloaded}. Together they can exceed the heap, so read them one node at a time.
         */
        void node(String path, Node node);

        /** As {@link #node}, for a loaded node that the last checkpoint also has, and that had no large data there. */
        default void update(String path, Node node) {
            node(path, node);
        }

        /** Stores {@code value} under {@code key}, or removes the entry when {@code value} is null. */
        void entry(StateBase.Table table, byte[] key, byte[] value);
    }
}
