package org.lockstep.state.migration;

import java.util.ArrayList;
import java.util.List;
import org.lockstep.state.Command;
import org.lockstep.state.Node;
import org.lockstep.state.NodeCodec;
import org.lockstep.state.acl.DigestAuth;
import org.lockstep.state.acl.Identities;
import org.lockstep.state.cache.Entry;
import org.lockstep.state.sessions.Session;
import org.lockstep.state.sessions.SessionListener;
import org.lockstep.state.sessions.SessionOwner;
import org.lockstep.state.tables.MigrationStatus;
import org.lockstep.state.tables.MigrationStatus.Phase;
import org.lockstep.state.tables.OptionsInForce;
import org.lockstep.state.tree.NodeStore;
import org.lockstep.state.tree.Opening;
import org.lockstep.state.tree.SourceDigest;
import org.lockstep.state.tree.SystemNodes;
import org.lockstep.state.tree.Tree;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;

/**
 * Takes over a running ZooKeeper by ordered requests, so that every server has the same copy and any of them may fail. As long as
 * the old ensemble has the say, its numbers stand in the nodes, and this ensemble's own zxids go on apart from them. Not
 * thread-safe.
 */
public final class Migration {
    private static final long COUNTER_MASK = 0xffff_ffffL;
    /** Elections of the old ensemble that nobody here has heard of may have used up epochs, and clients have seen them. */
    private static final int SPARE_EPOCHS = 1024;
    /** Leaves half of all views for the time after. */
    private static final long EPOCH_MAX = 1L << 30;
    private static final int RESTORE_LEVEL = 4;
    /** From this feature level on, a restore into an ensemble in use lowers no version. */
    private static final int RISING_VERSIONS_LEVEL = 9;

    private final Tree tree;
    private final NodeStore store;
    private final OptionsInForce options;
    private final SourceTree source;
    private final Transactions transactions;
    private final NodeCodec codec = new NodeCodec();

    private Phase phase = Phase.NONE;
    private String sourceName = "";
    private long copyId;
    private int batches;
    private long zxid;
    private long epoch;
    private long timeMillis;
    private long comparedZxid;
    private long differsZxid;
    private long viewOffset;
    private long currentMillis;
    private boolean toTakeOver;
    /** The highest zxid that the last request has restored. */
    private long restoredZxid;

    public Migration(Tree tree, OptionsInForce options) {
        this.tree = tree;
        this.options = options;
        this.store = tree.store;
        this.source = new SourceTree(tree);
        this.transactions = new Transactions(source);
    }

    /** Goes on from what a checkpoint has. */
    public void restore(MigrationStatus kept) {
        phase = kept.phase();
        sourceName = kept.source();
        copyId = kept.copyId();
        batches = kept.batches();
        zxid = kept.zxid();
        epoch = kept.epoch();
        timeMillis = kept.timeMillis();
        comparedZxid = kept.comparedZxid();
        differsZxid = kept.differsZxid();
        viewOffset = kept.viewOffset();
        currentMillis = kept.currentMillis();
        source.restore(kept.foreignSchemes());
        store.sourceDigest = phase.isFollower() ? new SourceDigest(kept.digest()) : null;
    }

    public MigrationStatus status() {
        return new MigrationStatus(phase, sourceName, copyId, batches, zxid, epoch, timeMillis, digest(), comparedZxid,
                differsZxid, viewOffset, source.foreignSchemes(), store.nodeCount, store.sessions.size(), currentMillis);
    }

    private long digest() {
        return store.sourceDigest == null ? 0 : store.sourceDigest.value();
    }

    public boolean isFollower() {
        return phase.isFollower();
    }

    /** See {@link MigrationStatus#viewOffset}. */
    public long viewOffset() {
        return viewOffset;
    }

    /** Whether {@code command} has to wait until this ensemble has the say. Sessions of its own clients come and go meanwhile. */
    public boolean refuses(Command command) {
        return phase.isFollower() && switch (command.opcode) {
            case OpCode.SYNC, OpCode.CREATE_SESSION, OpCode.MARKER, OpCode.SESSIONS_HEARD, OpCode.DISK_ROOM, OpCode.MIGRATE,
                    OpCode.SESSIONS_SILENT, OpCode.EVENTS_READ ->
                    false;
            case OpCode.ATTACH_SESSION, OpCode.CLOSE_SESSION, OpCode.EXPIRE_SESSION -> !isOwn(command.sessionId);
            default -> true;
        };
    }

    private boolean isOwn(long sessionId) {
        Session session = store.sessions.get(sessionId);
        return session != null && !session.owner.equals(SessionOwner.NOBODY);
    }

    /** Whether the time of this session does not count yet: it belongs to the old ensemble. */
    public boolean keepsTimeOf(long sessionId) {
        return phase.isFollower() && !isOwn(sessionId);
    }

    /**
     * Does what one request says, for a caller who may; returns the error code.
     *
     * @param nowMillis of the request
     */
    public int execute(Identities caller, long requestZxid, long nowMillis, JuteReader in, JuteWriter out) throws MalformedRecordException {
        if (!caller.contains(DigestAuth.SUPER)) {
            return ErrorCode.NO_AUTH;
        }
        source.commandBegins();
        restoredZxid = 0;
        int err = switch (in.readInt()) {
            case MigrationRequest.STATUS -> heard(nowMillis, in);
            case MigrationRequest.BEGIN -> begin(in.readLong(), in.readString());
            case MigrationRequest.CLEAR -> clear(in.readLong(), in.readInt());
            case MigrationRequest.LOAD -> load(in);
            case MigrationRequest.LOADED -> loaded(in.readLong(), in.readLong(), in.readLong(), in.readLong());
            case MigrationRequest.APPLY -> apply(in);
            case MigrationRequest.CANCEL -> cancel();
            case MigrationRequest.TAKE_OVER -> mayTakeOver(in.readLong());
            case MigrationRequest.RESTORE_STATS ->
                    options.featureLevel() < RESTORE_LEVEL ? ErrorCode.UNIMPLEMENTED : restoreStats(requestZxid, in);
            case MigrationRequest.LOWERS_NO_VERSION ->
                    options.featureLevel() < RISING_VERSIONS_LEVEL ? ErrorCode.UNIMPLEMENTED : ErrorCode.OK;
            default -> ErrorCode.UNIMPLEMENTED;
        };
        if (err == ErrorCode.OK) {
            status().writeTo(out);
        }
        return err;
    }

    private int heard(long nowMillis, JuteReader in) throws MalformedRecordException {
        if (in.remaining() >= Long.BYTES && phase == Phase.FOLLOWING) {
            currentMillis = Math.max(currentMillis, nowMillis - in.readLong());
        }
        return ErrorCode.OK;
    }

    private boolean isBlank() {
        return store.nodeCount == SystemNodes.COUNT;
    }

    private int begin(long newCopyId, String name) {
        if (newCopyId == copyId && phase.isFollower()) {
            return ErrorCode.OK;
        }
        if (phase == Phase.CANCELLING || newCopyId == copyId) {
            return ErrorCode.BAD_VERSION; // it was called off
        }
        if (!phase.isFollower() && !isBlank()) {
            return ErrorCode.NOT_EMPTY;
        }
        phase = Phase.COPYING;
        sourceName = name == null ? "" : name;
        copyId = newCopyId;
        batches = 0;
        zxid = 0;
        epoch = 0;
        timeMillis = 0;
        comparedZxid = 0;
        differsZxid = 0;
        currentMillis = 0;
        source.restore(List.of());
        store.sourceDigest = store.sourceDigest == null ? SystemNodes.digest(store) : store.sourceDigest;
        return ErrorCode.OK;
    }

    /** Nodes before sessions: an ephemeral has to have one. */
    private int clear(long ofCopy, int nodesMax) {
        boolean due = phase == Phase.CANCELLING || phase == Phase.COPYING && ofCopy == copyId && batches == 0;
        if (!due) {
            return phase.isFollower() && ofCopy != copyId ? ErrorCode.BAD_VERSION : ErrorCode.OK;
        }
        new Clearing(tree, nodesMax).run();
        if (isBlank()) {
            store.forEachSession(id -> {
                if (!isOwn(id)) {
                    store.removeSession(id);
                }
            });
            SystemNodes.reset(store);
            store.sourceDigest = SystemNodes.digest(store);
            if (phase == Phase.CANCELLING) {
                phase = Phase.NONE;
                sourceName = "";
                store.sourceDigest = null;
            }
        }
        return ErrorCode.OK;
    }

    private int load(JuteReader in) throws MalformedRecordException {
        long ofCopy = in.readLong();
        int number = in.readInt();
        boolean known = phase.isFollower() && ofCopy == copyId && number < batches;
        if (known) {
            return ErrorCode.OK;
        }
        if (phase != Phase.COPYING || ofCopy != copyId || number > batches) {
            return ErrorCode.BAD_VERSION;
        }
        if (number == 0 && !isBlank()) {
            return ErrorCode.NOT_EMPTY;
        }
        batches++;
        for (int left = in.readCount(Long.BYTES + Integer.BYTES); left > 0; left--) {
            source.createSession(in.readLong(), in.readInt());
        }
        for (int left = in.readCount(2 * Integer.BYTES); left > 0; left--) {
            String path = in.readString();
            int length = in.skipBuffer();
            Node node = codec.decode(in.buffer(), in.position() - length, length);
            source.load(path, node);
        }
        return ErrorCode.OK;
    }

    private int loaded(long ofCopy, long lastZxid, long ofEpoch, long nodeCount) {
        if (ofCopy != copyId || phase != Phase.COPYING && phase != Phase.FOLLOWING) {
            return ErrorCode.BAD_VERSION;
        }
        if (phase == Phase.COPYING) {
            if (nodeCount != store.nodeCount) {
                return ErrorCode.BAD_VERSION;
            }
            phase = Phase.FOLLOWING;
            zxid = lastZxid;
            epoch = ofEpoch;
        }
        return ErrorCode.OK;
    }

    private int apply(JuteReader in) throws MalformedRecordException {
        if (phase != Phase.FOLLOWING) {
            return ErrorCode.BAD_VERSION;
        }
        epoch = Math.max(epoch, in.readLong());
        for (int left = in.readCount(Integer.BYTES); left > 0; left--) {
            byte[] transaction = in.readBuffer();
            if (!Transactions.isWhole(transaction)) {
                return ErrorCode.BAD_ARGUMENTS;
            }
            long next = Transactions.zxidOf(transaction);
            if (next <= zxid) {
                continue;
            }
            if (!follows(next)) {
                return ErrorCode.BAD_VERSION;
            }
            zxid = next;
            applyOne(transaction);
        }
        return ErrorCode.OK;
    }

    /** Within an epoch no number is left out. */
    private boolean follows(long next) {
        return next >>> Integer.SIZE == zxid >>> Integer.SIZE ? next == zxid + 1 : (next & COUNTER_MASK) <= 1;
    }

    private void applyOne(byte[] transaction) {
        long misfits = source.misfits();
        TreeDigest before = transactions.digest();
        boolean fits = true;
        try {
            transactions.apply(transaction);
            timeMillis = transactions.timeMillis();
        } catch (MalformedRecordException e) {
            fits = false; // of a version that is not known here: whoever takes over has to hear of it
        }
        TreeDigest told = transactions.digest();
        boolean compares = told != before && told.zxid() == zxid;
        fits &= source.misfits() == misfits && (!compares || told.value() == digest());
        if (!fits) {
            differsZxid = differsZxid == 0 ? zxid : differsZxid;
        } else if (compares) {
            comparedZxid = zxid;
        }
    }

    private int cancel() {
        if (phase == Phase.TAKEN_OVER) {
            return ErrorCode.BAD_VERSION;
        }
        phase = phase.isFollower() ? Phase.CANCELLING : phase;
        return ErrorCode.OK;
    }

    private int mayTakeOver(long expectedZxid) {
        if (phase == Phase.TAKEN_OVER && expectedZxid == zxid) {
            return ErrorCode.OK;
        }
        if (phase != Phase.FOLLOWING || expectedZxid != zxid) {
            return ErrorCode.BAD_VERSION;
        }
        toTakeOver = epoch <= EPOCH_MAX;
        return toTakeOver ? ErrorCode.OK : ErrorCode.BAD_ARGUMENTS;
    }

    /** Whether enough epochs are left above this zxid to {@linkplain RestoredStat.Scope#ZXIDS restore} it. */
    public static boolean canRestore(long zxid) {
        return zxid >>> Integer.SIZE <= EPOCH_MAX;
    }

    private int restoreStats(long requestZxid, JuteReader in) throws MalformedRecordException {
        if (phase.isFollower()) {
            return ErrorCode.NOT_READ_ONLY;
        }
        List<RestoredStat> stats = new ArrayList<>();
        for (int left = in.readCount(Integer.BYTES); left > 0; left--) {
            stats.add(RestoredStat.read(in));
        }
        long highest = stats.stream().mapToLong(RestoredStat::highestZxid).max().orElse(0);
        if (!canRestore(highest)) {
            return ErrorCode.BAD_ARGUMENTS;
        }
        restoredZxid = highest;
        stats.forEach(stat -> stat.applyTo(tree, requestZxid, options.featureLevel() >= RISING_VERSIONS_LEVEL));
        return ErrorCode.OK;
    }

    /** The zxid to go on from after a successful request: no znode may have a higher one. */
    public long passRestoredZxids(long lastZxid) {
        if (restoredZxid < lastZxid) {
            return lastZxid;
        }
        long nextEpoch = (restoredZxid >>> Integer.SIZE) + 1;
        viewOffset += nextEpoch - (lastZxid >>> Integer.SIZE);
        return (nextEpoch << Integer.SIZE) + 1;
    }

    /** Whether the last request was the one to take over. */
    public boolean isToTakeOver() {
        return toTakeOver;
    }

    /**
     * From here on this ensemble has the say.
     *
     * @param lastZxid its own last zxid
     * @return the one to go on from: above all that the clients of either have seen
     */
    public long takeOver(long lastZxid, long nowMillis, SessionListener listener) {
        toTakeOver = false;
        phase = Phase.TAKEN_OVER;
        store.sourceDigest = null;
        long added = Math.max(epoch, zxid >>> Integer.SIZE) + SPARE_EPOCHS;
        viewOffset += added;
        long next = ((lastZxid >>> Integer.SIZE) + added << Integer.SIZE) + 1;
        tree.events.journal.clear(next - 1); // ZooKeeper's clients bring zxids that mean nothing in the journal
        Entry config = store.find(Opening.CONFIG_PATH);
        tree.setData(config, new byte[0], config.node().version, next, nowMillis); // who watches it hears of the new servers
        store.forEachSession(id -> {
            if (!isOwn(id)) {
                listener.sessionAttached(id, SessionOwner.NOBODY);
            }
        });
        return next;
    }
}
