package org.lockstep.replica.sim;

import static org.lockstep.replica.sim.SimulationFailure.require;
import static org.lockstep.replica.sim.SubtreeRequests.getData;
import static org.lockstep.replica.sim.SubtreeRequests.listPersistent;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.lockstep.replica.sim.SubtreeRequests.Request;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;

/** One read of a {@link Subtree}: alone, or as a multiRead in the form of its connection. */
final class SubtreeRead {
    private static final int STAT_BYTES = 68;

    private final Subtree subtree;
    private final Client client;
    private final String leaf;
    private boolean watches;
    private final List<Request> parts = new ArrayList<>();

    SubtreeRead(World world, Subtree subtree, Client client) {
        this.subtree = subtree;
        this.client = client;
        leaf = subtree.leaf(world.random().nextInt(subtree.leafNames.size()));
        boolean isMulti = world.oneIn(2);
        boolean lists = client.usesKeeperForm() && world.oneIn(2);
        watches = (isMulti ? client.usesKeeperForm() : !lists) && world.oneIn(2);
        if (isMulti) {
            parts.add(getData(subtree.top, false)); // it is deleted last
        }
        if (lists) {
            parts.add(listPersistent(subtree.inner));
        }
        if (isMulti || !lists) {
            parts.add(getData(leaf, watches));
        }
    }

    Request request() {
        return parts.size() == 1 ? parts.get(0) : SubtreeRequests.multiRead(parts);
    }

    /** Checks the reply, and returns whether it shows the subtree. */
    boolean showsSubtree(int error, long zxid, byte[] body) {
        boolean isPresent;
        try {
            JuteReader in = new JuteReader(body);
            require(parts.size() == 1 || error == ErrorCode.OK, "a multiRead of %s fails: %d", subtree.top, error);
            isPresent = parts.size() == 1 ? readResult(parts.get(0), error, in) : readParts(in);
        } catch (MalformedRecordException e) {
            throw new SimulationFailure("a reply about " + subtree.top + " cannot be read: " + e.getMessage());
        }
        require(isPresent || !client.watches(leaf), "%s is not told that %s was removed", client, leaf);
        if (isPresent && watches) {
            client.watchSet(leaf, zxid);
        }
        return isPresent;
    }

    private boolean readParts(JuteReader in) throws MalformedRecordException {
        int present = 0;
        int answered = 0;
        for (Request part : parts) {
            int type = in.readInt();
            in.readBoolean();
            int error = in.readInt();
            if (error != ErrorCode.OK) {
                require(
                        client.usesKeeperForm() != (type == OpCode.ERROR),
                        "%s gets the other form of multiRead",
                        client);
                error = type == OpCode.ERROR ? in.readInt() : error;
            }
            boolean isLeaf = part == parts.get(parts.size() - 1);
            if (isLeaf && watches && error == ErrorCode.BAD_ARGUMENTS && client.mayBeRefusedWatches()) {
                watches = false;
                continue;
            }
            answered++;
            present += readResult(part, error, in) ? 1 : 0;
        }
        require(present == 0 || present == answered, "%s sees a part of %s", client, subtree.top);
        return present > 0;
    }

    private boolean readResult(Request part, int error, JuteReader in) throws MalformedRecordException {
        if (error == ErrorCode.NO_NODE) {
            return false;
        }
        require(error == ErrorCode.OK, "reading %s fails: %d", subtree.top, error);
        if (part.opcode() == OpCode.FILTERED_LIST) {
            boolean hasAllLeaves = Set.copyOf(in.readStrings()).equals(Set.copyOf(subtree.leafNames));
            require(hasAllLeaves, "%s sees a part of %s", client, subtree.top);
        } else {
            require(subtree.top.equals(in.readString()), "the data in %s was overwritten", subtree.top);
        }
        for (int i = 0; i < STAT_BYTES; i++) {
            in.readByte();
        }
        return true;
    }
}
