package org.lockstep.files;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/** Counts how many more files a file system can hold. */
@NullMarked
public final class FreeInodes {
    private FreeInodes() {}

    /** Where {@code path} is or would be created. {@link Long#MAX_VALUE} if there is no limit, or none is reported. */
    public static long at(Path path) {
        try {
            boolean isLinux = System.getProperty("os.name").equals("Linux");
            return isLinux ? LibC.freeInodes(FreeBytes.nearestExisting(path)) : Long.MAX_VALUE;
        } catch (IOException e) {
            return Long.MAX_VALUE;
        }
    }
}
