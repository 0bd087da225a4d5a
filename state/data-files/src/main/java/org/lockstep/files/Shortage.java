package org.lockstep.files;

import java.nio.file.Path;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** What a disk has run out of. The order gives the values of {@link #GAUGE}, from 1 on. */
@NullMarked
public enum Shortage {
    BYTES("space"),
    INODES("inodes"),
    QUOTA("disk quota");

    /** The name of the gauge that says why checkpoints fail. It is 0 while they do not. */
    public static final String GAUGE = "disk.shortage";

    /** The name of the line of {@code srvr} that says the same. */
    public static final String FIELD = "Out of";

    private static final int ENOSPC = 28;
    private static final int EDQUOT = 122;
    /** Some may have been freed since the failure, such as those of its unfinished files. */
    private static final int FEW_INODES = 16;

    private final String text;

    Shortage(String text) {
        this.text = text;
    }

    /** Null if the operation on {@code file} has failed for another reason. */
    public static @Nullable Shortage of(Path file, Throwable failure) {
        if (isQuota(failure)) {
            return QUOTA;
        }
        return !isCauseOf(failure) ? null : FreeInodes.at(file) < FEW_INODES ? INODES : BYTES;
    }

    /** The JDK reports no error number, only the C library's text for it, in the language of the locale. */
    public static boolean isCauseOf(Throwable failure) {
        return isQuota(failure) || mentions(failure, LibC.errorText(ENOSPC), "ENOSPC", "No space left", "enough space");
    }

    private static boolean isQuota(Throwable failure) {
        return mentions(failure, LibC.errorText(EDQUOT), "quota exceeded");
    }

    private static boolean mentions(Throwable failure, String... texts) {
        return Stream.of(texts).anyMatch(String.valueOf(failure.getMessage())::contains);
    }

    @Override
    public String toString() {
        return text;
    }
}
