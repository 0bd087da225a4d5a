package org.lockstep.wire.door;

/**
 * Who receives what clients send. Every call comes on the event loop that owns the connection, and a connection's calls come
 * in the order of its bytes.
 */
public interface Reception {
    /** Where the door counts whom it refuses; always the same. May be asked on any thread. */
    Refusals refusals();

    /** The memory for the input of all connections; always the same. */
    InputBudget inputBudget();

    /** A connection was accepted; false to close it at once without a byte (limits). */
    boolean onAccept(ClientConnection connection);

    /**
     * The first frame arrived. The connection reads nothing more until {@link ClientConnection#acceptSession} or a close.
     */
    void onConnect(ClientConnection connection, ConnectRequest request);

    /**
     * A request frame arrived.
     *
     * @param frame holds the request record from {@code offset}, {@code length} bytes; valid only during the call
     */
    void onRequest(ClientConnection connection, int xid, int opcode, byte[] frame, int offset, int length);

    /** Whether {@link #prefetch} is worth a second pass over the input. */
    default boolean wantsPrefetch() {
        return false;
    }

    /** A hint that requests will follow for paths with these {@linkplain String#hashCode hashes}. The array is reused. */
    default void prefetch(int[] pathHashes, int count) {}

    /** Everything that had arrived has been handed over; a good moment to flush. */
    void onReadComplete(ClientConnection connection);

    /**
     * A four-letter word arrived instead of a handshake.
     *
     * @return the answer, or null when there is no such word (the bytes are then read as a frame length)
     */
    WordAnswer onFourLetterWord(ClientConnection connection, String word);

    /** The connection can be written again after its buffers had been full, or not any more. */
    void onWritabilityChanged(ClientConnection connection);

    /** A connection no longer waits for memory. The reception must end its {@link ClientConnection.Pause#MEMORY} pause. */
    void onMemoryReserved(ClientConnection connection);

    /** The connection is gone. Called once for every accepted connection. */
    void onClosed(ClientConnection connection);
}
