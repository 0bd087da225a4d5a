package org.lockstep.server.sessions;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.server.admin.Facts;
import org.lockstep.server.admin.ServerFacts;
import org.lockstep.state.acl.Identities;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;

/** Connects ephemeral znodes and their sessions, as far as the caller could find and read those znodes as a client. */
@NullMarked
public final class Ephemerals {
    private static final int SEQUENCE_DIGITS = 10;
    private static final int REPLY_BYTES_MAX = 8 << 20;
    /** In a stat, the owner follows four times or zxids, and three versions. */
    private static final int OWNER_OFFSET = 4 * Long.BYTES + 3 * Integer.BYTES;

    /** @param sessionId 0 if the znode is not ephemeral, or the caller may not read it */
    public record Owned(String path, long sessionId, boolean isReadable) {}

    /**
     * @param error that of reading the znode or listing its children
     * @param count the number of all its children, or 1 for an ephemeral znode
     */
    public record Owners(int error, List<Owned> znodes, int count) {}

    private record Reply(int error, byte[] body) {}

    private Ephemerals() {}

    /**
     * The znode itself if it is ephemeral. Otherwise its first children by their sequence numbers, which is the order
     * in which they get a lock. Null if there is no server to ask.
     */
    public static @Nullable Owners at(Facts facts, String path, int limit, Identities caller) {
        Owned self = facts.ask(server -> owned(server, path, caller));
        if (self != null && self.sessionId() != 0) {
            return new Owners(ErrorCode.OK, List.of(self), 1);
        }
        Reply children = facts.ask(server -> read(server, OpCode.GET_CHILDREN, path, caller));
        if (self == null || children == null) {
            return null;
        }
        List<String> names = children.error() == ErrorCode.OK ? names(children.body()) : List.of();
        List<String> paths = names.stream()
                .sorted(Comparator.comparing(Ephemerals::sequence).thenComparing(Comparator.naturalOrder()))
                .limit(limit)
                .map(name -> (path.equals("/") ? "" : path) + "/" + name)
                .toList();
        List<Owned> znodes = facts.ask(server -> {
            List<Owned> found = new ArrayList<>();
            for (String child : paths) {
                if (server.exists(child, caller) != ErrorCode.NO_NODE) {
                    found.add(owned(server, child, caller));
                }
            }
            return found;
        });
        return znodes == null ? null : new Owners(children.error(), znodes, names.size());
    }

    /** Those of a session's first ephemerals that the caller may see. On the main event loop. */
    public static List<String> of(ServerFacts server, long sessionId, int limit, Identities caller) {
        return server.ephemeralsOf(sessionId, limit).stream()
                .filter(path -> isVisible(server, path, caller))
                .sorted()
                .toList();
    }

    private static boolean isVisible(ServerFacts server, String path, Identities caller) {
        for (int slash = 0; slash >= 0; slash = path.indexOf('/', slash + 1)) {
            if (server.exists(path.substring(0, Math.max(1, slash)), caller) != ErrorCode.OK) {
                return false;
            }
        }
        return server.exists(path, caller) == ErrorCode.OK;
    }

    private static Owned owned(ServerFacts server, String path, Identities caller) {
        Reply stat = read(server, OpCode.EXISTS, path, caller);
        boolean isReadable = stat.error() == ErrorCode.OK;
        return new Owned(path, isReadable ? ByteBuffer.wrap(stat.body()).getLong(OWNER_OFFSET) : 0, isReadable);
    }

    private static Reply read(ServerFacts server, int opcode, String path, Identities caller) {
        JuteWriter out = new JuteWriter().limit(REPLY_BYTES_MAX);
        byte[] request = new JuteWriter().writeString(path).writeBoolean(false).toByteArray();
        int error = server.read(opcode, caller, request, out);
        return new Reply(error, error == ErrorCode.OK ? out.toByteArray() : new byte[0]);
    }

    private static List<String> names(byte[] reply) {
        try {
            return new JuteReader().wrap(reply, 0, reply.length).readStrings();
        } catch (MalformedRecordException e) {
            throw new IllegalStateException("cannot parse this server's own response", e);
        }
    }

    /** Names without a sequence number come last. */
    private static String sequence(String name) {
        String end = name.substring(Math.max(0, name.length() - SEQUENCE_DIGITS));
        return end.length() == SEQUENCE_DIGITS && end.chars().allMatch(c -> c >= '0' && c <= '9') ? end : "~";
    }
}
