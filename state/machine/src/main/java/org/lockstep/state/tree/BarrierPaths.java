package org.lockstep.state.tree;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Notices writes at or below the paths of the {@code barrierPaths} setting. It changes no result and no digest: it only
 * tells the replica to fsync, and the request handler to delay the reply. Not thread-safe.
 */
@NullMarked
public final class BarrierPaths {
    private String[] roots = {};
    private boolean inRequest;
    private int sinceAsked;

    /** Sets the paths. Each is absolute and, except for the root, has no trailing slash. */
    public void set(List<String> paths) {
        roots = paths.toArray(String[]::new);
    }

    /** How many requests since the last call wrote to one of the paths, or tried to. */
    public int takeWriteCount() {
        int written = sinceAsked;
        sinceAsked = 0;
        return written;
    }

    /** The current request writes to {@code path}, or tries to. The path is the client's, and may be invalid. */
    public void onWrite(@Nullable String path) {
        for (String root : roots) {
            if (path != null && isAtOrBelow(path, root)) {
                inRequest = true;
                return;
            }
        }
    }

    /** The current request removes everything below {@code path}, or tries to. */
    public void onSubtreeWrite(String path) {
        for (String root : roots) {
            inRequest |= isAtOrBelow(root, path);
        }
    }

    /** Ends the current request, and returns whether its reply needs a barrier. */
    public boolean endRequest() {
        boolean written = inRequest;
        inRequest = false;
        sinceAsked += written ? 1 : 0;
        return written;
    }

    private static boolean isAtOrBelow(String path, String root) {
        int length = root.length();
        return path.startsWith(root) && (length == 1 || path.length() == length || path.charAt(length) == '/');
    }
}
