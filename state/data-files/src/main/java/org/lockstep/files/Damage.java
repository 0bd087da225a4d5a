package org.lockstep.files;

import java.nio.file.Path;
import org.lockstep.ensemble.core.LogDamagedException;

/** What operators are told of a file that fails its checks. */
public final class Damage {
    private static final String ADVICE = "; nothing was changed: restore the data directory from a backup, run zkServer.sh "
            + "recover to keep what is intact and accept the loss of the rest, or move it away to let this server rejoin its ensemble with an empty one";

    private Damage() {}

    static String text(Path file, String what) {
        return file + " is damaged: " + what + ADVICE;
    }

    /** For a state that fails its content digest. */
    public static DataDirectoryException ofContent(Path file) {
        return MetaPages.damaged(file, "its znodes do not match their digest, so some are missing or outdated");
    }

    /** What {@link #text} says without its advice: for a server that mends itself. */
    public static String reason(String text) {
        return text.replace(ADVICE, "");
    }

    /** For what other servers of an ensemble can make good: the order of slots. */
    public static LogDamagedException ofLog(Path file, String what) {
        GuardedFiles.requireNoneMissing(file); // a member would give up its slots for a file that is about to come back
        return new LogDamagedException(text(file, what));
    }
}
