package org.lockstep.migration;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.lockstep.state.migration.Transactions;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;
import org.lockstep.zkfiles.io.JuteInput;

/** The test is the leader here, packet by packet: for what a real one does seldom, or would suffer without a word. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class LearnerTest {
    private static final long EPOCH_START = 3L << Integer.SIZE;

    private FutureTask<Learner> joining;
    private Socket socket;
    private JuteInput in;

    @AfterEach
    void close() throws IOException {
        socket.close();
    }

    /** Returns the number that the learner has given as its own. */
    private long greet(long lastZxid) throws Exception {
        try (ServerSocket port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            InetSocketAddress address = (InetSocketAddress) port.getLocalSocketAddress();
            joining = new FutureTask<>(() -> Learner.join(address, lastZxid, Long.MAX_VALUE));
            new Thread(joining, "joining").start();
            socket = port.accept();
        }
        in = new JuteInput(socket.getInputStream());
        long serverId = new JuteReader(expect(QuorumPacket.OBSERVER_INFO).data()).readLong();
        send(QuorumPacket.LEADER_INFO, EPOCH_START, null);
        assertEquals(lastZxid, expect(QuorumPacket.ACK_EPOCH).zxid());
        return serverId;
    }

    private void send(int type, long zxid, byte[] data) throws IOException {
        socket.getOutputStream().write(new QuorumPacket(type, zxid, data).encode());
    }

    private QuorumPacket expect(int type) throws IOException {
        QuorumPacket packet = QuorumPacket.read(in);
        assertEquals(type, packet.type());
        return packet;
    }

    @Test
    void itHasTheNumberOfNoVoter() throws Exception {
        assertTrue(greet(0) > Integer.MAX_VALUE);
    }

    @Test
    void whoHasNothingTakesOnlyASnapshot() throws Exception {
        greet(0);
        send(QuorumPacket.DIFF, EPOCH_START + 7, null);
        socket.shutdownOutput();
        assertEquals("the leader sent no snapshot", assertThrows(ExecutionException.class, joining::get).getCause().getMessage());
    }

    /** Else the leader would give it up by initLimit or syncLimit, and keep on its heap until then what no socket holds. */
    @Test
    void theLeaderIsAnsweredThoughNothingIsTakenAndNoSessionIsKeptAlive() throws Exception {
        greet(EPOCH_START);
        send(QuorumPacket.DIFF, EPOCH_START, null);
        send(QuorumPacket.NEW_LEADER, EPOCH_START, null);
        expect(QuorumPacket.ACK);
        int count = 300;
        for (int i = 1; i <= count; i++) {
            send(QuorumPacket.INFORM, EPOCH_START + i, new JuteWriter().writeLong(1).writeInt(i).writeLong(EPOCH_START + i)
                    .writeLong(0).writeInt(OpCode.SET_DATA).writeString("/a").writeBuffer(new byte[100_000]).writeInt(i).toByteArray());
        }
        send(QuorumPacket.PING, EPOCH_START + count, null);
        assertArrayEquals(new byte[0], expect(QuorumPacket.PING).data());
        try (Learner learner = joining.get()) {
            for (int i = 1; i <= count; i++) {
                assertEquals(EPOCH_START + i, Transactions.zxidOf(learner.next(0)));
            }
        }
    }
}
