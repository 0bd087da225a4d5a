package org.lockstep.state.tree;

import org.lockstep.state.HeapShare;
import org.lockstep.state.StateBase;
import org.lockstep.state.journal.Journal;
import org.lockstep.state.journal.JournalChanges;
import org.lockstep.state.membership.Membership;
import org.lockstep.state.sessions.Session;
import org.lockstep.state.tables.Meta;
import org.lockstep.state.tables.MigrationStatus;
import org.lockstep.state.tables.OptionsInForce;
import org.lockstep.state.tables.StoredContent;
import org.lockstep.state.tables.TableChanges;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.MalformedRecordException;

/** Fills a store from its base, or plants a fresh tree when the base is empty. */
public final class Opening {
    /** The node in which clients find the membership. */
    public static final String CONFIG_PATH = "/zookeeper/config";

    private final StateBase base;
    private final NodeStore store;
    private final OptionsInForce options;
    private final Journal.Stored journal = new Journal.Stored();
    private Meta meta;
    private MigrationStatus migration = MigrationStatus.NONE;
    private Membership membership = Membership.CONFIGURED;
    private byte[] mark;

    public Opening(StateBase base, NodeStore store, OptionsInForce options) {
        this.base = base;
        this.options = options;
        this.store = store;
    }

    /** @throws IllegalStateException naming the damage when the base contradicts itself */
    public void run() {
        base.forEach(StateBase.Table.META, this::readMeta);
        if (meta == null) {
            SystemNodes.plant(store);
            return;
        }
        base.forEach(StateBase.Table.SESSIONS, this::readSession);
        base.forEach(StateBase.Table.EPHEMERALS, this::readEphemeral);
        base.forEach(StateBase.Table.REAPABLES, (key, value) -> store.addReapable(readPath("container or TTL node", value)));
        base.forEach(StateBase.Table.QUOTAS, (key, value) -> store.addQuotaPath(readPath("quota", value)));
        store.nodeCount = meta.nodeCount();
        store.dataBytes = meta.dataBytes();
        store.digest.reset(meta.digest());
        restoreContentDigest();
        if (store.overlay.find("/") == null) {
            throw damage("the root node is missing", null);
        }
    }

    /** The zxid of the last request in the base. */
    public long lastZxid() {
        return meta == null ? 0 : meta.lastZxid();
    }

    public byte[] mark() {
        return mark;
    }

    /** Whether this state was, or is, another ensemble's. */
    public MigrationStatus migration() {
        return migration;
    }

    /** Who belongs to the ensemble, if a request has changed that. */
    public Membership membership() {
        return membership;
    }

    public Journal.Stored journal() {
        return journal;
    }

    private void readMeta(byte[] key, byte[] value) {
        try {
            if (Meta.isCounters(key)) {
                meta = Meta.read(value);
            } else if (Meta.isMark(key)) {
                mark = value;
            } else if (Meta.isMigration(key)) {
                migration = MigrationStatus.read(new JuteReader(value));
            } else if (Meta.isMembership(key)) {
                membership = Membership.read(value);
            } else if (Meta.isOptions(key)) {
                options.restore(value);
            } else if (JournalChanges.isKey(key)) {
                readJournalChunk(key, value);
            }
        } catch (MalformedRecordException e) {
            throw damage("the counters cannot be read", e);
        }
    }

    private void readJournalChunk(byte[] key, byte[] value) {
        try {
            journal.add(key, value);
        } catch (MalformedRecordException e) {
            throw damage("the event journal cannot be read", e);
        }
    }

    private void restoreContentDigest() {
        try {
            store.overlay.content.restore(StoredContent.read(base.contentDigest(), meta));
        } catch (MalformedRecordException e) {
            throw damage("the content digest cannot be read", e);
        }
    }

    private void readSession(byte[] key, byte[] value) {
        try {
            Session session = TableChanges.readSession(key, value);
            store.sessions.put(session.id, session);
            store.overlay.content.sessionChanged(session);
        } catch (MalformedRecordException e) {
            throw damage("a session record cannot be read", e);
        }
    }

    private void readEphemeral(byte[] key, byte[] value) {
        long owner;
        String path;
        try {
            JuteReader in = new JuteReader(value);
            owner = in.readLong();
            path = in.readString();
        } catch (MalformedRecordException e) {
            throw damage("the record of an ephemeral node cannot be read", e);
        }
        Session session = store.sessions.get(owner);
        if (session == null) {
            throw damage("ephemeral node " + path + " belongs to session 0x" + Long.toHexString(owner)
                    + ", which does not exist", null);
        }
        session.addEphemeral(path);
        store.ephemeralCount++;
        store.ephemeralBytes += HeapShare.costBytes(path);
    }

    private static String readPath(String what, byte[] value) {
        try {
            return TableChanges.readPath(value);
        } catch (MalformedRecordException e) {
            throw damage("the path of a " + what + " cannot be read", e);
        }
    }

    private static IllegalStateException damage(String what, Exception cause) {
        return new IllegalStateException("damaged state: " + what, cause);
    }
}
