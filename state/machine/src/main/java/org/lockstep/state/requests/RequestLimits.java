package org.lockstep.state.requests;

import java.util.function.LongSupplier;
import org.lockstep.state.HeapShare;
import org.lockstep.state.Node;
import org.lockstep.state.StateBase;
import org.lockstep.state.WriteRecord;
import org.lockstep.state.acl.Identities;
import org.lockstep.state.cache.Entry;
import org.lockstep.state.migration.MigrationRequest;
import org.lockstep.state.sessions.DiskLevel;
import org.lockstep.state.sessions.Session;
import org.lockstep.state.tree.NodeStore;
import org.lockstep.state.tree.QuotaRecord;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.WriteOperation;

/**
 * What a request may stand for beyond its own size. To be asked before a request is ordered: once it is, every server has to
 * apply it, and each one again after a restart, so what none of them can bear must not get that far. The answer changes nothing
 * that is replicated, so servers may have other limits. Not thread-safe.
 */
public final class RequestLimits {
    private static final int ALWAYS_ALLOWED_OPERATIONS = StateBase.ALWAYS_ALLOWED_CHANGES;
    /** While a disk is nearly full: 250 kB a second, and those of one second at once. */
    private static final long OVERWRITE_NANOS_PER_BYTE = 4_000;
    private static final long OVERWRITE_DEBT_NANOS_MAX = 1_000_000_000;
    private static final int OVERWRITE_OVERHEAD_BYTES = 200;
    private static final String AUTH = "auth";
    /**
     * What the {@code auth} entries of a request may come to, all lists together: so much, and so much for each byte of the
     * request. A batch holds a thousand small requests, and each node keeps a list of its own.
     */
    private static final long AUTH_BYTES_MIN = 16 << 10;
    private static final long AUTH_BYTES_PER_BYTE = 4;
    /** In a multi: each of them is filled with what its subtree holds, which somebody has to count. */
    private static final int QUOTAS_MAX = 1;

    private final int aclEntriesMax;
    private final HeapShare keptPaths;
    private final NodeStore store;
    private final LongSupplier watchBytes;
    private final JuteReader in = new JuteReader();
    /** The request from its start, for a second pass. */
    private final JuteReader whole = new JuteReader();
    private final WriteRecord record = new WriteRecord();
    private boolean isMulti;
    private Identities identities;
    private long authBytes;
    private long authBytesMax;
    private int quotas;
    private int removableZnodes;
    private int operations;
    /** 0 until it is needed for this request. */
    private long maxChanges;
    private long ephemeralBytes;
    private long otherKeptBytes;
    private String reason;
    private boolean growthRefused;
    private boolean overwritesRefused;
    /** How long it takes until what was written over lately is paid for, from {@link #toldNanos} on. */
    private long overwriteDebtNanos;
    private long toldNanos;
    /** By the request that is checked, while growth is refused. */
    private long overwrittenBytes;

    /**
     * @param aclEntriesMax the most entries that a list may have when each {@code auth} is replaced by who the sender is
     * @param keptPaths heap for the paths of ephemerals, containers, TTL nodes and quotas. A server that has no room for them
     *     would not start again either
     * @param store tells what they take now
     */
    public RequestLimits(int aclEntriesMax, HeapShare keptPaths, NodeStore store, LongSupplier watchBytes) {
        this.aclEntriesMax = aclEntriesMax;
        this.keptPaths = keptPaths;
        this.store = store;
        this.watchBytes = watchBytes;
    }

    /** Why the last request was refused, and what an operator can do about it. */
    public String reason() {
        return reason;
    }

    /**
     * From here on what adds to the data is refused, or taken again: disks have to keep it. Reads and deletes go on, and a little
     * may be written over unless the level is critical.
     *
     * @param nowNanos monotonic
     */
    public void setDiskLevel(DiskLevel level, long nowNanos) {
        growthRefused = level.isLow();
        overwritesRefused = level == DiskLevel.CRITICAL;
        overwriteDebtNanos = Math.max(0, overwriteDebtNanos - Math.max(0, nowNanos - toldNanos));
        toldNanos = nowNanos;
    }

    /** Whether the last request makes a quota, for which all that is below it has to be counted. */
    public boolean makesQuota() {
        return quotas > 0;
    }

    /** How many znodes the recursive removals of the last request may remove. */
    public int removableZnodes() {
        return removableZnodes;
    }

    /** How many of the {@link #removableZnodes} the disks have space for. The request's limits must be lowered to that. */
    public int affordableZnodes() {
        return removableZnodes <= ALWAYS_ALLOWED_OPERATIONS ? removableZnodes
                : (int) Math.min(removableZnodes, Math.max(ALWAYS_ALLOWED_OPERATIONS, maxChanges() - operations));
    }

    /**
     * Looks at a write as its client sent it.
     *
     * @param sessionId the session that asks
     * @param sender the identities that {@code auth} will stand for
     * @return OK, or the error with which the request is to be refused. Also OK for what cannot be decoded: that has an error of
     *     its own
     */
    public int check(int opcode, long sessionId, Identities sender, byte[] body, int offset, int length) {
        in.wrap(body, offset, length);
        whole.wrap(body, offset, length);
        isMulti = opcode == OpCode.MULTI;
        identities = sender;
        authBytes = 0;
        authBytesMax = AUTH_BYTES_MIN + AUTH_BYTES_PER_BYTE * length;
        quotas = 0;
        removableZnodes = 0;
        operations = 0;
        maxChanges = 0;
        ephemeralBytes = 0;
        otherKeptBytes = 0;
        overwrittenBytes = 0;
        try {
            int err = switch (opcode) {
                case OpCode.MULTI -> multi();
                case OpCode.MIGRATE -> growthRefused && MigrationRequest.writesZnodes(in.readInt()) ? refuseGrowth() : ErrorCode.OK;
                default -> WriteOperation.of(opcode) == null ? ErrorCode.OK : single(opcode);
            };
            if (err == ErrorCode.OK && overwrittenBytes > 0) {
                return overwrite();
            }
            return err != ErrorCode.OK || ephemeralBytes + otherKeptBytes == 0 ? err : keptPaths(sessionId);
        } catch (MalformedRecordException e) {
            return ErrorCode.OK;
        }
    }

    private int refuse(int err, String why) {
        reason = why;
        return err;
    }

    private int refuseGrowth() {
        return refuse(ErrorCode.SYSTEM_ERROR, "the disk of this server is nearly full; delete znodes, or free up disk space");
    }

    private int single(int opcode) throws MalformedRecordException {
        record.read(opcode, in);
        return operation();
    }

    private int multi() throws MalformedRecordException {
        while (record.readPart(in)) {
            int err = operation();
            if (err != ErrorCode.OK) {
                return err;
            }
        }
        return ErrorCode.OK;
    }

    /** Checks the operation in {@link #record}. */
    private int operation() throws MalformedRecordException {
        removableZnodes += (int) Math.min(record.limit(), RemovalBudget.MAX_ZNODES - removableZnodes);
        if (++operations > ALWAYS_ALLOWED_OPERATIONS && operations > maxChanges()) {
            return refuse(ErrorCode.SYSTEM_ERROR, "a server has too little free disk space for a multi of more than "
                    + maxChanges() + " operations; send smaller ones, or free up disk space");
        }
        if (writesQuotaText() && !isValidQuota()) {
            return refuse(ErrorCode.BAD_ARGUMENTS, "its quota is malformed, longer than " + Node.QUOTA_TEXT_BYTES_MAX
                    + " bytes, or for the root; use setquota on a znode below the root");
        }
        return switch (record.operation().effect()) {
            case CREATE -> growthRefused ? createOnLowDisk() : create();
            case SET_ACL -> growthRefused ? refuseGrowth() : acl();
            case SET_DATA -> growthRefused ? setDataOnLowDisk() : ErrorCode.OK;
            case DELETE, DELETE_SUBTREE, NONE -> ErrorCode.OK;
        };
    }

    private boolean writesQuotaText() {
        return record.operation().has(WriteOperation.Field.DATA) && !CreateFlags.isSequential(record.flags()) && isBelowQuota()
                && (pathEndsWith(NodeStore.LIMITS_NAME) || pathEndsWith(NodeStore.STATS_NAME))
                && record.buffer()[record.pathStart() + NodeStore.QUOTA_ROOT.length()] == '/';
    }

    /** The state machine stores any other, and ignores it, because old log entries must keep their meaning. */
    private boolean isValidQuota() {
        return record.decodePath().lastIndexOf('/') > NodeStore.QUOTA_ROOT.length() && QuotaRecord.isValid(record.copyData());
    }

    private long maxChanges() {
        if (maxChanges == 0) { // the low disk may be that of another server, whose free space is unknown here
            long fitting = growthRefused ? 0 : store.overlay.base().maxChanges(isMulti ? RewrittenZnodes.count(whole) : 1);
            maxChanges = Math.max(ALWAYS_ALLOWED_OPERATIONS, fitting);
        }
        return maxChanges;
    }

    private int setDataOnLowDisk() {
        if (record.pathLength() <= 0) {
            return ErrorCode.OK;
        }
        if (overwritesRefused && record.dataLength() > 0) {
            return refuse(ErrorCode.SYSTEM_ERROR, "a disk is nearly full, and the space of earlier updates is not reclaimed yet; "
                    + "try again, delete znodes, or free up disk space");
        }
        Entry entry = store.find(record.decodePath());
        countOverwrite();
        return entry != null && record.dataLength() > entry.node().dataLength() ? refuseGrowth() : ErrorCode.OK;
    }

    /** ClickHouse makes sure of existing znodes this way before it does anything else, deletes included. */
    private int createOnLowDisk() throws MalformedRecordException {
        if (record.operation() != WriteOperation.CREATE_IF_NOT_EXISTS || record.pathLength() <= 0
                || store.find(record.decodePath()) == null) {
            return refuseGrowth();
        }
        countOverwrite();
        return create();
    }

    private void countOverwrite() {
        overwrittenBytes += record.pathLength() + Math.max(record.dataLength(), 0) + OVERWRITE_OVERHEAD_BYTES;
    }

    /** The data does not grow by it, but the log does, and the state's file while it has the old pages too. */
    private int overwrite() {
        if (overwriteDebtNanos > OVERWRITE_DEBT_NANOS_MAX) {
            return refuseGrowth();
        }
        overwriteDebtNanos += overwrittenBytes * OVERWRITE_NANOS_PER_BYTE;
        return ErrorCode.OK;
    }

    private int create() throws MalformedRecordException {
        boolean quota = isBelowQuota();
        if (quota && pathEndsWith(NodeStore.STATS_NAME) && ++quotas > QUOTAS_MAX) {
            return refuse(ErrorCode.BAD_ARGUMENTS, "it creates several quotas at once; send a separate request for each");
        }
        int err = acl();
        if (err != ErrorCode.OK) {
            return err;
        }
        WriteOperation operation = record.operation();
        if (CreateFlags.isEphemeral(record.flags())) {
            ephemeralBytes += HeapShare.costBytes(record.pathLength());
        } else if (quota || operation == WriteOperation.CREATE_CONTAINER || operation == WriteOperation.CREATE_TTL
                || record.flags() == CreateFlags.CONTAINER) {
            otherKeptBytes += HeapShare.costBytes(record.pathLength());
        }
        return ErrorCode.OK;
    }

    private int keptPaths(long sessionId) {
        Session session = store.sessions.get(sessionId);
        long ofSession = session == null ? 0 : session.ephemeralBytes();
        long ofAll = store.keptBytes();
        boolean fits = (ephemeralBytes == 0 || keptPaths.haveRoom(ephemeralBytes, ofSession, ofAll, watchBytes.getAsLong()))
                && (otherKeptBytes == 0 || keptPaths.haveRoomInAll(otherKeptBytes, store.otherKeptBytes, ofAll, watchBytes.getAsLong()));
        return fits ? ErrorCode.OK : refuse(ErrorCode.BAD_ARGUMENTS,
                "the memory limit for ephemerals, containers, TTL nodes and quotas is reached; delete some, or raise "
                + "the heap or ephemeralBytes");
    }

    private int acl() throws MalformedRecordException {
        if (aclFits(record.acl())) {
            return ErrorCode.OK;
        }
        return refuse(ErrorCode.INVALID_ACL, authBytes > authBytesMax
                ? "its auth entries stand for more than " + authBytesMax + " bytes of identities; use fewer auth entries in one "
                        + "request, or name the identities in the ACL"
                : "its ACL expands to too many entries; use fewer, or raise maxAclEntries");
    }

    /** Steps over an ACL; false as soon as it is too long. */
    private boolean aclFits(JuteReader in) throws MalformedRecordException {
        int count = in.readInt();
        long entries = 0;
        for (int i = 0; i < count; i++) {
            in.readInt();
            int schemeLength = in.skipBuffer();
            if (schemeLength == AUTH.length() && stands(AUTH, in.position() - schemeLength)) {
                entries += identities.ids().size();
                authBytes += identities.encoded().length;
            } else {
                entries++;
            }
            in.skipBuffer();
            if (entries > aclEntriesMax || authBytes > authBytesMax) {
                return false;
            }
        }
        return true;
    }

    private boolean isBelowQuota() {
        return record.pathLength() > NodeStore.QUOTA_ROOT.length() && stands(NodeStore.QUOTA_ROOT, record.pathStart());
    }

    private boolean pathEndsWith(String name) {
        return record.pathLength() > name.length() && stands(name, record.pathStart() + record.pathLength() - name.length());
    }

    /** Whether {@code text}, which is ASCII, stands at {@code start}. */
    private boolean stands(String text, int start) {
        for (int i = 0; i < text.length(); i++) {
            if (in.buffer()[start + i] != text.charAt(i)) {
                return false;
            }
        }
        return true;
    }
}
