package org.lockstep.state.watches;

import java.util.Arrays;
import org.lockstep.state.AclList;
import org.lockstep.state.Turn;
import org.lockstep.state.cache.Entry;
import org.lockstep.state.journal.Journal;
import org.lockstep.wire.EventType;

/** Collects the current command's changes, and passes them to the journal and the watches if it succeeds. Not thread-safe. */
public final class Events {
    private static final byte CREATED = EventType.NODE_CREATED;
    private static final byte DELETED = EventType.NODE_DELETED;
    private static final byte DATA_CHANGED = EventType.NODE_DATA_CHANGED;

    public final Journal journal;
    private final Watches watches;
    private byte[] kinds = new byte[16];
    private Entry[] entries = new Entry[16];
    private Entry[] parents = new Entry[16];
    private AclList[] acls = new AclList[16];
    private AclList[] parentAcls = new AclList[16];
    private int count;
    private int fired;

    public Events(Watches watches, Journal journal) {
        this.journal = journal;
        this.watches = watches;
    }

    public void created(Entry entry, AclList acl, Entry parent) {
        add(CREATED, entry, acl, parent);
    }

    public void deleted(Entry entry, AclList acl, Entry parent) {
        add(DELETED, entry, acl, parent);
    }

    public void dataChanged(Entry entry, AclList acl) {
        add(DATA_CHANGED, entry, acl, null);
    }

    private void add(byte kind, Entry entry, AclList acl, Entry parent) {
        if (watches.isEmpty() && !journal.isEnabled()) {
            return;
        }
        if (count == kinds.length) {
            grow();
        }
        kinds[count] = kind;
        entries[count] = entry;
        acls[count] = acl;
        parents[count] = parent;
        parentAcls[count++] = parent == null ? AclList.OPEN : parent.node().acl;
    }

    private void grow() {
        int size = count * 2;
        kinds = Arrays.copyOf(kinds, size);
        entries = Arrays.copyOf(entries, size);
        parents = Arrays.copyOf(parents, size);
        acls = Arrays.copyOf(acls, size);
        parentAcls = Arrays.copyOf(parentAcls, size);
    }

    /** Journals the changes and fires the watches, in the order of the changes; false when the turn has ended before the last. */
    public boolean fire(long zxid, Turn turn) {
        while (fired < count) {
            int i = fired++;
            String path = entries[i].path;
            int journalBytes = journal.append(zxid, kinds[i], path, acls[i], parentAcls[i]);
            if (!watches.isEmpty()) {
                switch (kinds[i]) {
                    case CREATED -> watches.created(path, acls[i], parents[i].path, parentAcls[i], zxid);
                    case DELETED -> watches.deleted(path, acls[i], parents[i].path, parentAcls[i], zxid);
                    default -> watches.dataChanged(path, acls[i], zxid);
                }
            }
            entries[i] = null;
            parents[i] = null;
            if (turn.isOver(watches.takeSteps() + journalBytes / Turn.BYTES_PER_STEP + (i == 0 ? 0 : 1)) && fired < count) {
                return false;
            }
        }
        count = 0;
        fired = 0;
        return true;
    }

    /** Forgets what a failed command did. */
    public void clear() {
        Arrays.fill(entries, 0, count, null);
        Arrays.fill(parents, 0, count, null);
        count = 0;
    }
}
