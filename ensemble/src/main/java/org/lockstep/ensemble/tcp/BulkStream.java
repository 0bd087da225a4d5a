package org.lockstep.ensemble.tcp;

/** Either end of a bulk stream, as its peer knows it. */
interface BulkStream {
    /** How many chunks may be under way, not yet taken by the receiver. */
    int WINDOW_CHUNKS = 8;
    /** No further stream is accepted from a server with which there are so many. */
    int STREAMS_MAX = 8;
    /** A frame that is due may keep the reader waiting for so many times {@link TcpOptions#silenceMillis}. */
    int FRAME_SILENCES = 5;
    /** The same between two frames. */
    int IDLE_SILENCES = 150;

    /** Called often, like {@link PeerConnection#checkSilence}. A handshake has its own time limit. */
    default void checkSilence(long nowNanos, long sleptNanos, long silenceNanos) {}

    /** Ends it and tells its owner that it has failed. */
    void end(String why);

    /** Ends it and tells nobody. */
    void close();
}
