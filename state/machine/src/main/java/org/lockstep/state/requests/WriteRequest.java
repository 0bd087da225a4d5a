package org.lockstep.state.requests;

import org.lockstep.state.AclList;
import org.lockstep.state.WriteRecord;
import org.lockstep.state.acl.AccessControl;
import org.lockstep.state.acl.Caller;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.WriteOperation;
import org.lockstep.wire.WriteOperation.Field;

/** The fields of one write request, decoded. Reused for each; not thread-safe. */
final class WriteRequest {
    /** The kind of request; in a multi not always the one its header names. */
    WriteOperation operation;
    String path;
    /** The part of {@link #path} before its last slash; null without a slash. For creates and deletes. */
    String parentPath;
    byte[] data;
    /** The list as a node keeps it; null when what was sent is not acceptable. */
    AclList acl;
    int flags;
    long ttlMillis;
    int version;
    long limit;

    private final WriteRecord record = new WriteRecord();
    private final PathDecoder paths;
    private final AccessControl access;

    WriteRequest(PathDecoder paths, AccessControl access) {
        this.paths = paths;
        this.access = access;
    }

    /** Reads the record of a request of type {@code type}. */
    void decode(int type, JuteReader in, Caller caller) throws MalformedRecordException {
        record.read(type, in);
        decodeFields(caller);
    }

    /** Reads the next part of a multi with its header; false at the end of the multi. */
    boolean decodePart(JuteReader in, Caller caller) throws MalformedRecordException {
        boolean found = record.readPart(in);
        if (found) {
            decodeFields(caller);
        }
        return found;
    }

    private void decodeFields(Caller caller) throws MalformedRecordException {
        operation = record.operation();
        int length = record.pathLength();
        if (length < 0 && operation == WriteOperation.DELETE_CONTAINER) {
            throw new MalformedRecordException("null path");
        }
        path = length < 0 ? null : paths.decode(record.buffer(), record.pathStart(), length);
        parentPath = operation.effect().changesParent() ? paths.decodeParent(record.buffer(), record.pathStart(), length) : null;
        data = operation.has(Field.DATA) ? record.copyData() : null;
        acl = operation.has(Field.ACL) ? access.read(record.acl(), caller) : null;
        flags = record.flags();
        ttlMillis = record.ttlMillis();
        version = record.version();
        limit = record.limit();
    }
}
