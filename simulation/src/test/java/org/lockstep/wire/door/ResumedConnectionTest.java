package org.lockstep.wire.door;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;

/**
 * The front end reads its clock once per burst of requests. If a burst had no end, the next request of any client
 * would get that burst's time, and its session could expire early.
 */
class ResumedConnectionTest {
    private static final String END_OF_BURST = "end of burst";

    private final List<String> calls = new ArrayList<>();

    @Test
    void requestsThatWaitedDuringAPauseEndTheirBurstWithoutAnotherRead() {
        EmbeddedChannel socket = new EmbeddedChannel();
        socket.freezeTime(); // a slow request would wait for a time slice, which ends the burst by itself
        ClientConnection connection =
                (ClientConnection) new SimDoor(socket.eventLoop(), new Recorder()).newConnection();
        socket.pipeline().addLast(connection).fireChannelActive();
        receive(
                socket,
                new JuteWriter()
                        .writeInt(0)
                        .writeLong(0)
                        .writeInt(10_000)
                        .writeLong(0)
                        .writeInt(0));
        connection.pauseReading(ClientConnection.Pause.BLOCKED);
        receive(socket, new JuteWriter().writeInt(1).writeInt(OpCode.PING));
        calls.clear();

        connection.resumeReading(ClientConnection.Pause.BLOCKED);

        assertEquals(List.of("request 1", END_OF_BURST), calls);
        socket.finishAndReleaseAll();
    }

    private static void receive(EmbeddedChannel socket, JuteWriter frame) {
        byte[] bytes = frame.toByteArray();
        socket.writeInbound(Unpooled.buffer().writeInt(bytes.length).writeBytes(bytes));
    }

    private final class Recorder implements Reception {
        private final Refusals refusals = new Refusals();

        @Override
        public Refusals refusals() {
            return refusals;
        }

        @Override
        public boolean onAccept(ClientConnection connection) {
            return true;
        }

        @Override
        public void onConnect(ClientConnection connection, ConnectRequest request) {
            connection.acceptSession(request.timeoutMillis(), 7, new byte[16], false);
        }

        @Override
        public InputBudget inputBudget() {
            throw new UnsupportedOperationException("SimDoor has its own");
        }

        @Override
        public void onMemoryReserved(ClientConnection connection) {}

        @Override
        public void onRequest(ClientConnection connection, int xid, int opcode, byte[] frame, int offset, int length) {
            calls.add("request " + xid);
        }

        @Override
        public void onReadComplete(ClientConnection connection) {
            calls.add(END_OF_BURST);
        }

        @Override
        public WordAnswer onFourLetterWord(ClientConnection connection, String word) {
            return null;
        }

        @Override
        public void onWritabilityChanged(ClientConnection connection) {}

        @Override
        public void onClosed(ClientConnection connection) {}
    }
}
