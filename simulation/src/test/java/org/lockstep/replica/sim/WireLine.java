package org.lockstep.replica.sim;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;

/** A client's end of a connection to the front end: ZooKeeper's frames, late and now and then in pieces. */
final class WireLine {
    private static final long DELAY_NANOS = 400_000;
    /** As of a packet that is sent again: what follows it piles up, and comes in one burst. */
    private static final long LONG_DELAY_NANOS = 200 * World.MILLI;
    private static final int EVENT_XID = -1;
    private static final int PING_XID = -2;
    private static final int WATCHES_XID = -8;
    private static final int REPLY_HEADER_BYTES = 16;

    private final World world;
    private final Client client;
    private final CheckedOrder order;
    private final SimSocket socket;
    private final ReplyOrder replyOrder;
    private final Map<Integer, Client.Answer> awaited = new HashMap<>();
    private long lastAtServer;
    private long lastAtClient;
    private boolean welcome;
    /** Of the request that closes the session; 0 without one. */
    private int closeXid;
    /** The server did not know a request, so it closes the connection as ZooKeeper does. */
    private boolean isRejected;

    WireLine(World world, Client client, SimProcess process, CheckedOrder order) {
        this.world = world;
        this.client = client;
        this.order = order;
        this.replyOrder = new ReplyOrder(world);
        this.socket = new SimSocket(process, this::written, this::closed);
    }

    SimSocket socket() {
        return socket;
    }

    // ---- to the server

    void hello() {
        send(new JuteWriter().writeInt(0).writeLong(client.zxidSeen()).writeInt(client.timeoutMillis())
                .writeLong(client.sessionId()).writeBuffer(world.passwords.of(client.sessionId())).writeBoolean(false));
    }

    void ping() {
        send(new JuteWriter().writeInt(PING_XID).writeInt(OpCode.PING));
    }

    void request(int opcode, byte[] body, Client.Answer answer) {
        int xid = order.newXid();
        awaited.put(xid, answer);
        closeXid = opcode == OpCode.CLOSE_SESSION ? xid : closeXid;
        JuteWriter frame = new JuteWriter().writeInt(xid).writeInt(opcode);
        frame.writeRaw(body, 0, body.length);
        send(frame);
    }

    /** Sets the watches that the client had on its last connection. */
    void watchAgain(Collection<String> paths) {
        JuteWriter frame = new JuteWriter().writeInt(WATCHES_XID).writeInt(OpCode.SET_WATCHES).writeLong(client.zxidSeen())
                .writeInt(paths.size());
        paths.forEach(frame::writeString);
        send(frame.writeInt(0).writeInt(0));
    }

    /** The server may never hear of it. */
    void close() {
        if (world.oneIn(2)) {
            atServer(socket::end);
        }
    }

    private void send(JuteWriter frame) {
        replyOrder.onRequest(frame);
        byte[] bytes = new JuteWriter().writeBuffer(frame.toByteArray()).toByteArray();
        int cut = world.oneIn(10) ? world.random().nextInt(bytes.length) : 0;
        if (cut > 0) {
            atServer(() -> socket.arrive(bytes, 0, cut));
        }
        atServer(() -> socket.arrive(bytes, cut, bytes.length));
    }

    private void atServer(Runnable arrival) {
        lastAtServer = Math.max(lastAtServer + 1, world.now() + world.some(world.oneIn(20) ? LONG_DELAY_NANOS : DELAY_NANOS));
        world.at(lastAtServer, arrival);
    }

    // ---- to the client

    /** Judged in a step of its own, as Netty swallows failures. */
    private void closed() {
        if (closeXid != 0 && !isRejected && !client.mayBeRefusedWatches()) { // a refusal ends the connection before any later answer
            world.after(0, () -> SimulationFailure.require(!client.isOn(this) || !order.owesAnswerToClose(closeXid),
                    "%s loses its connection before the answer to its close", client));
        }
        broken();
    }

    /** The server has closed the connection, or is gone. */
    void broken() {
        atClient(() -> client.disconnected(this));
    }

    /** The door writes whole frames. */
    private void written(byte[] bytes) {
        world.trace(0, "bytes for client " + client.number(), Arrays.hashCode(bytes));
        for (ByteBuffer in = ByteBuffer.wrap(bytes); in.hasRemaining();) {
            byte[] frame = new byte[in.getInt()];
            in.get(frame);
            replyOrder.onOutput(frame);
            ByteBuffer header = ByteBuffer.wrap(frame);
            int xid = header.getInt();
            isRejected |= awaited.containsKey(xid) && header.getInt(REPLY_HEADER_BYTES - Integer.BYTES) == ErrorCode.UNIMPLEMENTED;
            order.answerLeaves(xid);
            atClient(() -> hear(frame));
        }
    }

    private void atClient(Runnable arrival) {
        lastAtClient = Math.max(lastAtClient + 1, world.now() + world.some(DELAY_NANOS));
        world.at(lastAtClient, () -> {
            if (client.isOn(this)) {
                arrival.run();
            }
        });
    }

    private void hear(byte[] frame) {
        try {
            if (welcome) {
                hearReply(frame);
            } else {
                hearHandshake(new JuteReader(frame));
            }
        } catch (MalformedRecordException e) {
            throw new SimulationFailure(client + " cannot read a frame", e);
        }
    }

    private void hearHandshake(JuteReader in) throws MalformedRecordException {
        in.readInt();
        welcome = in.readInt() > 0;
        if (welcome) {
            long sessionId = in.readLong();
            world.trace(0, "a session for client " + client.number(), sessionId);
            client.welcomed(this, sessionId);
        } else {
            client.expired(this);
        }
    }

    private void hearReply(byte[] frame) throws MalformedRecordException {
        JuteReader in = new JuteReader(frame);
        int xid = in.readInt();
        long zxid = in.readLong();
        int err = in.readInt();
        if (xid == EVENT_XID) {
            in.readLong(); // type and state
            client.onEvent(in.readString(), zxid);
        } else if (xid == WATCHES_XID && err == ErrorCode.BAD_ARGUMENTS && client.mayBeRefusedWatches()) {
            client.heard(); // the server closes the connection
        } else if (xid == PING_XID || xid == WATCHES_XID) {
            SimulationFailure.require(err == ErrorCode.OK, "%s: request %d fails with %d", client, xid, err);
            client.pinged();
        } else {
            Client.Answer answer = awaited.remove(xid);
            SimulationFailure.require(answer != null, "%s hears answer %d, and waits for no such", client, xid);
            answer.came(err, zxid, Arrays.copyOfRange(frame, REPLY_HEADER_BYTES, frame.length));
        }
    }
}
