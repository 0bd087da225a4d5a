package org.lockstep.backup;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.zkfiles.io.ScratchFile;

/** Where in the backups each znode was deleted, in order. A queue in a temporary file. */
@NullMarked
final class DeleteLog implements AutoCloseable {
    /** In place of a request: the znode vanished in the gap after its backup. */
    static final long AFTER_END = Long.MAX_VALUE;
    /** In place of a deletion: the znode is above the subtree, or was an expired container or TTL znode. */
    static final long NO_DELETION = -1;

    private final ScratchFile file = new ScratchFile(ScratchFile.defaultDirectory(), bytes -> {});
    private final PathList entries = new PathList(file);

    /**
     * One deleted znode.
     *
     * @param backup the index of the backup, oldest first
     * @param request counts the requests in that backup
     * @param deletion a {@link Deletion#number}
     */
    record Entry(int backup, long request, long deletion, String path) {}

    void add(Entry entry) {
        entries.add(entry.backup() + " " + entry.request() + " " + entry.deletion() + " " + entry.path());
    }

    @Nullable
    Entry poll() {
        if (entries.isEmpty()) {
            return null;
        }
        String[] fields = entries.remove().split(" ", 4);
        return new Entry(Integer.parseInt(fields[0]), Long.parseLong(fields[1]), Long.parseLong(fields[2]), fields[3]);
    }

    @Override
    public void close() {
        file.close();
    }
}
