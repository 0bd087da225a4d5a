package org.lockstep.frontend.audit;

import java.util.ArrayList;
import java.util.List;
import org.lockstep.state.WriteRecord;
import org.lockstep.state.acl.Identities;
import org.lockstep.wire.Acl;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.WriteOperation;
import org.lockstep.wire.WriteOperation.Effect;

/** What a client wants to change, kept until it is known what has become of it. */
public final class AuditedRequest {
    private static final int STAT_BYTES = 68;
    /** By the create flags of the wire. */
    private static final List<String> ZNODE_TYPES = List.of("persistent", "ephemeral", "persistent_sequential",
            "ephemeral_sequential", "container", "persistent_with_ttl", "persistent_sequential_with_ttl");

    /** One node's; {@code type} is null but for a create, {@code acl} but for an ACL. */
    private record Change(int opcode, String operation, String path, String type, List<Acl> acl) {}

    private final AuditLog log;
    private final long sessionId;
    private final Identities identities;
    private final boolean multi;
    private final List<Change> changes;

    private AuditedRequest(AuditLog log, long sessionId, Identities identities, boolean multi, List<Change> changes) {
        this.log = log;
        this.sessionId = sessionId;
        this.identities = identities;
        this.multi = multi;
        this.changes = changes;
    }

    /** Null for a request that changes no node, or that nobody can read. */
    public static AuditedRequest of(AuditLog log, long sessionId, Identities identities, int opcode, byte[] frame, int offset,
            int length) {
        List<Change> changes = new ArrayList<>();
        WriteRecord write = new WriteRecord();
        JuteReader in = new JuteReader().wrap(frame, offset, length);
        try {
            if (opcode == OpCode.MULTI) {
                while (write.readPart(in)) {
                    changes.add(changeOf(write));
                }
            } else if (opcode == OpCode.RECONFIG) {
                changes.add(new Change(opcode, "reconfig", "/zookeeper/config", null, null));
            } else if (WriteOperation.of(opcode) != null) {
                write.read(opcode, in);
                changes.add(changeOf(write));
                changes.removeIf(change -> change.operation() == null);
            }
        } catch (MalformedRecordException e) {
            return null;
        }
        return changes.isEmpty() ? null : new AuditedRequest(log, sessionId, identities, opcode == OpCode.MULTI, changes);
    }

    /** A check has no operation name, and gets no entry. */
    private static Change changeOf(WriteRecord write) throws MalformedRecordException {
        WriteOperation operation = write.operation();
        Effect effect = operation.effect();
        int flags = write.flags();
        String type = effect == Effect.CREATE && flags >= 0 && flags < ZNODE_TYPES.size() ? ZNODE_TYPES.get(flags) : null;
        return new Change(operation.opcode(), effect == Effect.NONE ? null : operation.auditName(), write.decodePath(), type,
                effect == Effect.SET_ACL ? write.acl().readAcls() : null);
    }

    /** It was never ordered. */
    public void refused() {
        answered(ErrorCode.SYSTEM_ERROR, null);
    }

    /** @param body the reply's record; it is read, and not kept */
    public void answered(int err, JuteWriter body) {
        try {
            JuteReader in = body == null ? null : new JuteReader().wrap(body.array(), 0, body.length());
            if (multi) {
                answeredMulti(err, in);
            } else {
                Change change = changes.get(0);
                log(change, err == ErrorCode.OK ? pathMade(change, change.opcode(), in) : change.path(), err == ErrorCode.OK);
            }
        } catch (MalformedRecordException e) {
            throw new IllegalStateException("the reply to a client cannot be read", e);
        }
    }

    private void answeredMulti(int err, JuteReader in) throws MalformedRecordException {
        int result = err == ErrorCode.OK ? in.readInt() : OpCode.ERROR;
        if (result == OpCode.ERROR) {
            log.add(entry("multiOperation").result(false));
            return;
        }
        for (int i = 0; i < changes.size(); i++) {
            result = i > 0 ? in.readInt() : result;
            in.readBoolean();
            in.readInt();
            Change change = changes.get(i);
            String path = pathMade(change, result, in);
            if (change.operation() != null) {
                log(change, path, true);
            }
        }
    }

    /**
     * The path that a create has come to, which may have got a number; leaves {@code in} behind the result.
     *
     * @param result its type: in a multi it is not always that of the request, whose flags count
     */
    private static String pathMade(Change change, int result, JuteReader in) throws MalformedRecordException {
        String path = change.type() != null ? in.readString() : change.path();
        boolean hasStat = switch (result) {
            case OpCode.CREATE2, OpCode.CREATE_CONTAINER, OpCode.CREATE_TTL, OpCode.SET_DATA, OpCode.SET_ACL -> true;
            default -> false;
        };
        for (int i = 0; hasStat && i < STAT_BYTES; i += Integer.BYTES) {
            in.readInt();
        }
        return path;
    }

    private AuditEntry entry(String operation) {
        return new AuditEntry().session(sessionId).user(identities).operation(operation);
    }

    private void log(Change change, String path, boolean success) {
        AuditEntry entry = entry(change.operation()).znode(path).znodeType(change.type());
        log.add((change.acl() == null ? entry : entry.acl(change.acl())).result(success));
    }
}
