package org.lockstep.state.machine;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.lockstep.state.acl.Identities;
import org.lockstep.state.tree.Opening;
import org.lockstep.state.tree.SystemNodes;
import org.lockstep.wire.ClientText;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;

/** What clients have stored in a tree: znodes, quotas, and the data or ACL of a system znode. Sessions do not count. */
@NullMarked
public final class UserData {
    private static final List<String> SYSTEM_PATHS =
            List.of("/", "/zookeeper", "/zookeeper/quota", Opening.CONFIG_PATH);
    /** A stat begins with two zxids and two times. */
    private static final int LONGS_BEFORE_VERSION = 4;

    private UserData() {}

    public static boolean isIn(StateMachine state) {
        boolean hasOtherZnodes = state.nodeCount() != SystemNodes.COUNT + 1; // that count has the root twice
        return hasOtherZnodes || SYSTEM_PATHS.stream().anyMatch(path -> wasChanged(state, path));
    }

    private static boolean wasChanged(StateMachine state, String path) {
        JuteReader request = new JuteReader(
                new JuteWriter().writeString(path).writeBoolean(false).toByteArray());
        JuteWriter reply = new JuteWriter();
        try {
            if (state.read(OpCode.EXISTS, 0, Identities.NONE, request, null, reply) != ErrorCode.OK) {
                return true;
            }
            JuteReader stat = new JuteReader(reply.toByteArray());
            for (int i = 0; i < LONGS_BEFORE_VERSION; i++) {
                stat.readLong();
            }
            int dataVersion = stat.readInt();
            stat.readInt(); // cversion, which children that are gone have raised
            int aclVersion = stat.readInt();
            return dataVersion != 0 || aclVersion != (path.equals(Opening.CONFIG_PATH) ? -1 : 0);
        } catch (MalformedRecordException e) {
            throw new IllegalStateException("cannot read the stat of " + ClientText.shown(path), e);
        }
    }
}
