package org.lockstep.bench.greedy;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.ObjIntConsumer;
import java.util.stream.IntStream;
import org.lockstep.compat.wire.FrameSocket;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.Perms;

/** The requests of greedy clients, encoded once and outside the heap, so that sending one copies nothing. */
final class GreedyFrames {
    static final String PARENT = "/greedy/many";
    static final String OWN = "/greedy/own";
    static final int CHILDREN = 100_000;
    static final int BATCH = 5000;
    static final int PERSISTENT = 0;
    static final int EPHEMERAL = 1;
    private static final int XID = 1;
    private static final int RECURSIVE = 1;

    private GreedyFrames() {}

    static ByteBuffer list() {
        return sealed(request(OpCode.GET_CHILDREN).writeString(PARENT).writeBoolean(false));
    }

    static ByteBuffer count() {
        return sealed(request(OpCode.GET_ALL_CHILDREN_NUMBER).writeString(PARENT));
    }

    static ByteBuffer create(String path, int bytes) {
        return sealed(node(request(OpCode.CREATE), path, bytes, PERSISTENT));
    }

    static ByteBuffer delete(String path) {
        return sealed(request(OpCode.DELETE).writeString(path).writeInt(-1));
    }

    /** Multis that create {@code count} children, a {@link #BATCH} each. */
    static List<ByteBuffer> children(String parent, int count, int flags) {
        return IntStream.range(0, count / BATCH).mapToObj(batch ->
                multi(OpCode.CREATE, BATCH, (out, i) -> node(out, child(parent, batch * BATCH + i), 0, flags))).toList();
    }

    static ByteBuffer sets(String path, int count) {
        return multi(OpCode.SET_DATA, count, (out, i) -> out.writeString(path).writeBuffer(new byte[1]).writeInt(-1));
    }

    /** Watches on the data of children; only those of nodes that do not exist fire. */
    static ByteBuffer setWatches(String parent, int first, int count) {
        List<String> paths = IntStream.range(first, first + count).mapToObj(i -> child(parent, i)).toList();
        return sealed(request(OpCode.SET_WATCHES).writeLong(Long.MAX_VALUE).writeStrings(paths).writeInt(0).writeInt(0));
    }

    static ByteBuffer watchBelow(String path) {
        return sealed(request(OpCode.ADD_WATCH).writeString(path).writeInt(RECURSIVE));
    }

    /** A request without a body. */
    static ByteBuffer bare(int opcode) {
        return sealed(request(opcode));
    }

    private static String child(String parent, int number) {
        return parent + "/c" + (CHILDREN + number);
    }

    private static ByteBuffer multi(int opcode, int count, ObjIntConsumer<JuteWriter> body) {
        JuteWriter out = request(OpCode.MULTI);
        for (int i = 0; i < count; i++) {
            body.accept(out.writeInt(opcode).writeBoolean(false).writeInt(-1), i);
        }
        return sealed(out.writeInt(-1).writeBoolean(true).writeInt(-1));
    }

    private static JuteWriter node(JuteWriter out, String path, int bytes, int flags) {
        return out.writeString(path).writeBuffer(new byte[bytes])
                .writeInt(1).writeInt(Perms.ALL).writeString("world").writeString("anyone").writeInt(flags);
    }

    private static JuteWriter request(int opcode) {
        return FrameSocket.newFrame().writeInt(XID).writeInt(opcode);
    }

    private static ByteBuffer sealed(JuteWriter frame) {
        return ByteBuffer.allocateDirect(frame.length()).put(FrameSocket.sealed(frame).array(), 0, frame.length()).flip();
    }
}
