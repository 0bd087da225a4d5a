package org.lockstep.state.requests;

import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.state.AclList;
import org.lockstep.state.Node;
import org.lockstep.state.Owner;
import org.lockstep.state.cache.Entry;
import org.lockstep.wire.Acl;
import org.lockstep.wire.Id;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.Paths;
import org.lockstep.wire.Perms;

/**
 * The znodes from which ClickHouse learns a server's features. They are never stored, and the root does not list them,
 * so backups, exports and tools that walk the tree do not meet them.
 */
@NullMarked
public final class KeeperNodes {
    public static final String ROOT = "/keeper";
    private static final String API_VERSION = ROOT + "/api_version";
    private static final String FEATURE_FLAGS = ROOT + "/feature_flags";
    static final List<String> CHILDREN = List.of(Paths.nameOf(API_VERSION), Paths.nameOf(FEATURE_FLAGS));

    private static final AclList READ_ONLY = AclList.of(List.of(new Acl(Perms.READ, new Id("world", "anyone"))));

    private KeeperNodes() {}

    /** Whether {@code path} is {@link #ROOT} or below it. */
    static boolean covers(String path) {
        return path.startsWith(ROOT) && (path.length() == ROOT.length() || path.charAt(ROOT.length()) == '/');
    }

    static @Nullable Entry find(String path) {
        return switch (path) {
            case ROOT -> entry(path, CHILDREN.size(), new byte[0]);
            case API_VERSION -> entry(path, 0, KeeperFeature.API_VERSION.getBytes(StandardCharsets.US_ASCII));
            case FEATURE_FLAGS -> entry(path, 0, KeeperFeature.bitSet());
            default -> null;
        };
    }

    private static Entry entry(String path, int children, byte[] data) {
        return Entry.detached(
                path, new Node(0, 0, 0, 0, 0, 0, children, 0, children, Owner.PERSISTENT, READ_ONLY, data));
    }

    /** Whether this is the read with which ClickHouse begins a connection. */
    public static boolean isFeatureQuery(int opcode, JuteReader in) {
        try {
            String path = opcode == OpCode.GET_DATA ? in.readString() : null;
            return FEATURE_FLAGS.equals(path) || API_VERSION.equals(path);
        } catch (MalformedRecordException e) {
            return false;
        }
    }
}
