package org.lockstep.state.requests;

import org.jspecify.annotations.NullMarked;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;

/** The decoded fields of a read of one path, alone or as a part of a multiRead. Reused; not thread-safe. */
@NullMarked
final class ReadRequest {
    // Which children a filtered list returns.
    static final byte ALL = 0;
    static final byte PERSISTENT_ONLY = 1;
    static final byte EPHEMERAL_ONLY = 2;

    int opcode;
    String path = "";
    boolean watch;
    byte filter;

    private final PathDecoder paths;

    ReadRequest(PathDecoder paths) {
        this.paths = paths;
    }

    static boolean listsChildren(int opcode) {
        return opcode == OpCode.GET_CHILDREN || opcode == OpCode.GET_CHILDREN2 || opcode == OpCode.FILTERED_LIST;
    }

    /** Whether the read shows only one znode and the names of its children. */
    static boolean showsOneZnode(int opcode) {
        return hasWatchFlag(opcode) || opcode == OpCode.GET_ACL;
    }

    static boolean hasWatchFlag(int opcode) {
        return opcode == OpCode.GET_DATA || opcode == OpCode.EXISTS || listsChildren(opcode);
    }

    void decode(int type, JuteReader in) throws MalformedRecordException {
        opcode = type;
        String decoded = paths.read(in);
        if (decoded == null) {
            throw new MalformedRecordException("null path");
        }
        path = decoded;
        watch = hasWatchFlag(type) && in.readBoolean();
        filter = type == OpCode.FILTERED_LIST ? in.readByte() : ALL;
        if (filter < ALL || filter > EPHEMERAL_ONLY) {
            throw new MalformedRecordException("unknown list filter " + filter);
        }
    }

    /** Decodes the next part of a multiRead with its header. Returns false at the end of the multiRead. */
    boolean decodePart(JuteReader in) throws MalformedRecordException {
        int type = in.readInt();
        boolean done = in.readBoolean();
        in.readInt();
        if (!done) {
            decode(type, in);
        }
        return !done;
    }
}
