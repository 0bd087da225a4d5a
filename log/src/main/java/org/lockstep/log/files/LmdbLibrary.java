package org.lockstep.log.files;

/** The library that the data is kept with. */
public final class LmdbLibrary {
    private LmdbLibrary() {}

    /**
     * Loads it into the process, which takes some hundred milliseconds at its first use: call it early on a thread of its own. Does
     * nothing when that has happened; what goes wrong is told when a directory is opened. Nothing is logged here, so that it may run
     * while logging is being set up.
     */
    public static void load() {
        try {
            NativeLibrary.load();
        } catch (LinkageError e) {
            return;
        }
    }
}
