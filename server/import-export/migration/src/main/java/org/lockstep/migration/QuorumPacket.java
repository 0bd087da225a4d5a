package org.lockstep.migration;

import java.io.IOException;
import org.lockstep.wire.JuteWriter;
import org.lockstep.zkfiles.io.JuteInput;

/**
 * What ZooKeeper's servers send each other, one behind the other without a length in front.
 *
 * @param type one of the constants here
 * @param zxid its meaning depends on the type
 * @param data null for none
 */
record QuorumPacket(int type, long zxid, byte[] data) {
    static final int REQUEST = 1;
    static final int PROPOSAL = 2;
    static final int ACK = 3;
    static final int COMMIT = 4;
    static final int PING = 5;
    static final int SYNC = 7;
    static final int INFORM = 8;
    static final int COMMIT_AND_ACTIVATE = 9;
    static final int NEW_LEADER = 10;
    static final int UP_TO_DATE = 12;
    static final int DIFF = 13;
    static final int SNAP = 15;
    static final int OBSERVER_INFO = 16;
    static final int LEADER_INFO = 17;
    static final int ACK_EPOCH = 18;
    static final int INFORM_AND_ACTIVATE = 19;

    static QuorumPacket read(JuteInput in) throws IOException {
        QuorumPacket packet = new QuorumPacket(in.readInt(), in.readLong(), in.readBuffer());
        for (int left = in.readCount(); left > 0; left--) { // who is behind a request, which only learners say
            in.readString();
            in.readString();
        }
        return packet;
    }

    byte[] encode() {
        return new JuteWriter().writeInt(type).writeLong(zxid).writeBuffer(data).writeInt(0).toByteArray();
    }
}
