package org.lockstep.server.history;

import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.lockstep.server.admin.ServerFacts;
import org.lockstep.state.acl.DigestAuth;
import org.lockstep.state.acl.Identities;
import org.lockstep.state.journal.JournalRecord;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.EventType;
import org.lockstep.wire.Paths;

/**
 * Decides which changes a caller sees. It must have had READ permission on the znode at the time. A path also reveals
 * names, so the caller must be able to list each znode from the requested root down to the parent: now if that znode
 * exists, and otherwise when it was deleted.
 */
@NullMarked
final class Visibility {
    private static final int HIDDEN_BYTES_MAX = 8 << 20;
    private static final int ENTRY_OVERHEAD_BYTES = 100;

    private final String root;
    private final Identities caller;
    /** Unreadable znodes whose deletion the scan has passed, but not yet their creation. */
    private final Set<String> hidden = new HashSet<>();

    private long hiddenBytes;

    Visibility(String root, Identities caller) {
        this.root = root;
        this.caller = caller;
    }

    /** Must be called for every record at or below the root, newest first. */
    boolean allows(JournalRecord record, ServerFacts server) {
        String path = record.path();
        boolean readable = server.mayRead(record.acl(), path, caller);
        if (record.type() == EventType.NODE_DELETED && !readable && hidden.add(path)) {
            hiddenBytes += path.length() + ENTRY_OVERHEAD_BYTES;
        } else if (record.type() == EventType.NODE_CREATED && hidden.remove(path)) {
            hiddenBytes -= path.length() + ENTRY_OVERHEAD_BYTES;
        }
        return readable && (path.equals(root) || mayListAncestors(record, server));
    }

    /** Whether the scan must stop, because too many unreadable znodes have to be remembered. */
    boolean isFull() {
        return hiddenBytes > HIDDEN_BYTES_MAX;
    }

    /**
     * Whether the caller may learn that changes at or below the root are hidden from it. Otherwise it could test
     * guesses of the names that a protected znode once had below it.
     */
    boolean mayKnowOfRoot(ServerFacts server) {
        return caller.contains(DigestAuth.SUPER)
                || server.exists(root, caller) != ErrorCode.NO_NODE
                || server.exists(Paths.parentOf(root), caller) == ErrorCode.OK;
    }

    private boolean mayListAncestors(JournalRecord record, ServerFacts server) {
        String path = record.path();
        String ancestor = root;
        for (int slash = root.equals("/") ? 0 : root.length(); slash >= 0; slash = path.indexOf('/', slash + 1)) {
            ancestor = path.substring(0, Math.max(1, slash));
            if (hidden.contains(ancestor) || isUnreadableNow(ancestor, server)) {
                return false;
            }
        }
        return server.mayRead(record.parentAcl(), ancestor, caller);
    }

    private boolean isUnreadableNow(String path, ServerFacts server) {
        return server.exists(path, caller) == ErrorCode.NO_AUTH;
    }
}
