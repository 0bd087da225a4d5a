package org.lockstep.replica.sim;

import java.nio.charset.StandardCharsets;
import java.util.List;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.Perms;

/** Encodes the requests that simulated clients send about subtrees. Most are ClickHouse Keeper's. */
final class SubtreeRequests {
    static final int PERSISTENT = 0;
    static final int EPHEMERAL = 1;
    static final int NO_LIMIT = -1;

    private static final int ANY_VERSION = -1;
    private static final byte[] PERSISTENT_ONLY = {1};

    /** A request alone, or a part of a multi. */
    record Request(int opcode, JuteWriter body) {}

    private SubtreeRequests() {}

    static Request readFeatureFlags() {
        return getData("/keeper/feature_flags", false);
    }

    static Request getData(String path, boolean watch) {
        return new Request(OpCode.GET_DATA, new JuteWriter().writeString(path).writeBoolean(watch));
    }

    static Request listPersistent(String path) {
        JuteWriter body = new JuteWriter().writeString(path).writeBoolean(false);
        return new Request(OpCode.FILTERED_LIST, body.writeRaw(PERSISTENT_ONLY, 0, 1));
    }

    static Request checkNotExists(String path) {
        return new Request(
                OpCode.CHECK_NOT_EXISTS, new JuteWriter().writeString(path).writeInt(ANY_VERSION));
    }

    static Request createIfNotExists(String path, String data, int flags) {
        JuteWriter body = new JuteWriter().writeString(path).writeBuffer(data.getBytes(StandardCharsets.UTF_8));
        body.writeInt(1).writeInt(Perms.ALL).writeString("world").writeString("anyone");
        return new Request(OpCode.CREATE_IF_NOT_EXISTS, body.writeInt(flags));
    }

    static Request create(String path) {
        return new Request(OpCode.CREATE, createIfNotExists(path, "", PERSISTENT).body);
    }

    static Request remove(String path, int limit) {
        return new Request(
                OpCode.REMOVE_RECURSIVE, new JuteWriter().writeString(path).writeInt(limit));
    }

    static Request multi(List<Request> parts) {
        return join(OpCode.MULTI, parts);
    }

    static Request multiRead(List<Request> parts) {
        return join(OpCode.MULTI_READ, parts);
    }

    private static Request join(int opcode, List<Request> parts) {
        JuteWriter all = new JuteWriter();
        for (Request part : parts) {
            all.writeInt(part.opcode).writeBoolean(false).writeInt(-1);
            all.writeRaw(part.body.array(), 0, part.body.length());
        }
        return new Request(opcode, all.writeInt(-1).writeBoolean(true).writeInt(-1));
    }
}
