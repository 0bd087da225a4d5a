package org.lockstep.state.requests;

import java.util.List;
import org.lockstep.state.StateOptions;
import org.lockstep.wire.Acl;
import org.lockstep.wire.Id;
import org.lockstep.wire.OpCode;

/** Builds the requests of the tests of ClickHouse Keeper's extensions. */
final class KeeperRequests {
    /** A request alone, or a part of a multi. */
    record Part(int opcode, byte[] body) {}

    private KeeperRequests() {}

    static StateOptions options(boolean keeperExtensions, long cacheBytes) {
        return new StateOptions(false, true, true, false, true, 1 << 20, keeperExtensions, cacheBytes);
    }

    static Rig newRig(long cacheBytes) {
        Rig rig = new Rig(options(false, cacheBytes));
        rig.machine.useOptions(3, options(true, cacheBytes));
        return rig;
    }

    static List<Acl> everybody(int permissions) {
        return List.of(new Acl(permissions, new Id("world", "anyone")));
    }

    static Part create(int opcode, String path) {
        return new Part(opcode, Rig.createBody(path, "d", Rig.OPEN, 0));
    }

    static Part check(String path) {
        return new Part(OpCode.CHECK, Rig.pathVersion(path, -1));
    }

    static Part remove(String path, int limit) {
        return new Part(OpCode.REMOVE_RECURSIVE, Rig.pathVersion(path, limit));
    }

    static Part read(int opcode, String path, boolean watch) {
        return new Part(opcode, Rig.body(out -> out.writeString(path).writeBoolean(watch)));
    }

    static Part list(String path, int filter) {
        return new Part(
                OpCode.FILTERED_LIST,
                Rig.body(out -> out.writeString(path).writeBoolean(false).writeRaw(new byte[] {(byte) filter}, 0, 1)));
    }

    static Part multi(List<Part> parts) {
        return new Part(OpCode.MULTI, Rig.body(out -> {
            for (Part part : parts) {
                MultiWrites.writeHeader(out, part.opcode(), false, -1);
                out.writeRaw(part.body(), 0, part.body().length);
            }
            MultiWrites.writeHeader(out, -1, true, -1);
        }));
    }

    static int apply(Rig rig, Part request) {
        return rig.apply(request.opcode(), request.body());
    }

    /** The first failed part of a multi, and its error. */
    record Failure(int part, int error) {}

    /** For the multi that was applied last; null if it has succeeded. */
    static Failure failureOf(Rig rig) {
        return rig.replyReader(in -> {
            for (int part = 0; in.readInt() == OpCode.ERROR && !in.readBoolean(); part++) {
                in.readInt();
                int error = in.readInt();
                if (error != 0) {
                    return new Failure(part, error);
                }
            }
            return null;
        });
    }
}
