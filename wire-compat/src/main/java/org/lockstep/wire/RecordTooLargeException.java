package org.lockstep.wire;

/** A record has outgrown the {@link JuteWriter#limit} of its writer, or would cost too much to build. */
public final class RecordTooLargeException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    RecordTooLargeException(int bytesMax) {
        this("it would take more than " + bytesMax + " bytes");
    }

    public RecordTooLargeException(String why) {
        super(why);
    }
}
