package org.lockstep.files;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A new file could not be created or written for lack of space, so the work may be tried again. An fsync never throws
 * this, because nobody knows what a failed one has stored.
 */
@NullMarked
public final class NoSpaceException extends IOException {
    private static final long serialVersionUID = 1;

    public final Shortage shortage;
    /** Whether an existing file could not grow. Otherwise only a new one was refused. */
    public final boolean isWrite;

    private NoSpaceException(IOException cause, Shortage shortage, boolean isWrite) {
        super(cause.getMessage(), cause);
        this.shortage = shortage;
        this.isWrite = isWrite;
    }

    /** Returns {@code failure} itself if it has another cause. */
    static IOException classify(Path file, IOException failure, boolean isWrite) {
        Shortage shortage = Shortage.of(file, failure);
        return shortage == null ? failure : new NoSpaceException(failure, shortage, isWrite);
    }

    /** The direct cause of {@code failure}, if it is of this kind. */
    public static @Nullable NoSpaceException behind(Throwable failure) {
        return failure.getCause() instanceof NoSpaceException cause ? cause : null;
    }
}
