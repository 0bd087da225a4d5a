package org.lockstep.replica.sim;

import java.nio.ByteBuffer;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.Perms;

/** A simulated client's connection. It carries whole frames, in order and with random delays. */
abstract class ClientLine {
    static final int EVENT_XID = -1;
    static final int PING_XID = -2;
    static final int WATCHES_XID = -8;
    /** Far above the xids of the other clients, by which CheckedOrder recognizes their replies. */
    static final int ADD_WATCH_XID = 1 << 30;

    private static final long DELAY_NANOS = 400_000;
    private static final int EPHEMERAL = 1;

    SimSocket socket;
    long heardAt;
    long sentAt;
    long eventZxid;
    boolean isWelcome;
    boolean dropsInput;
    boolean dropsOutput;

    private final World world;
    private final ReplyOrder replyOrder;
    private long lastAtServer;
    private long lastAtClient;

    ClientLine(World world) {
        this.world = world;
        replyOrder = new ReplyOrder(world);
        heardAt = world.now();
    }

    static JuteWriter request(int xid, int opcode) {
        return new JuteWriter().writeInt(xid).writeInt(opcode);
    }

    static JuteWriter createEphemeral(int xid, String path, int valueBytes) {
        JuteWriter create = request(xid, OpCode.CREATE).writeString(path).writeBuffer(new byte[valueBytes]);
        create.writeInt(1).writeInt(Perms.ALL).writeString("world").writeString("anyone");
        return create.writeInt(EPHEMERAL);
    }

    abstract void receive(JuteReader frame) throws MalformedRecordException;

    void sendHandshake(long lastZxid, int timeoutMillis, long sessionId) {
        JuteWriter hello = new JuteWriter().writeInt(0).writeLong(lastZxid);
        hello.writeInt(timeoutMillis).writeLong(sessionId);
        send(hello.writeBuffer(world.passwords.of(sessionId)).writeBoolean(false));
    }

    void send(JuteWriter frame) {
        sentAt = world.now();
        replyOrder.onRequest(frame);
        byte[] bytes = new JuteWriter().writeBuffer(frame.toByteArray()).toByteArray();
        atServer(() -> socket.arrive(bytes, 0, bytes.length));
    }

    void close() {
        atServer(socket::end);
        dropsInput = true;
    }

    /** Takes the server's output. */
    void written(byte[] bytes) {
        for (ByteBuffer in = ByteBuffer.wrap(bytes); in.hasRemaining(); ) {
            byte[] frame = new byte[in.getInt()];
            in.get(frame);
            replyOrder.onOutput(frame);
            atClient(() -> {
                heardAt = world.now();
                try {
                    receive(new JuteReader(frame));
                } catch (MalformedRecordException e) {
                    throw new SimulationFailure("a client cannot read a frame", e);
                }
            });
        }
    }

    void atClient(Runnable arrival) {
        lastAtClient = Math.max(lastAtClient + 1, world.now() + world.some(DELAY_NANOS));
        world.at(lastAtClient, () -> {
            if (!dropsInput) {
                arrival.run();
            }
        });
    }

    private void atServer(Runnable arrival) {
        if (!dropsOutput) {
            lastAtServer = Math.max(lastAtServer + 1, world.now() + world.some(DELAY_NANOS));
            world.at(lastAtServer, arrival);
        }
    }
}
