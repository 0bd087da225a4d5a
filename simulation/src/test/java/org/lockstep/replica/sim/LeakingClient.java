package org.lockstep.replica.sim;

import static org.lockstep.replica.sim.World.MILLI;
import static org.lockstep.replica.sim.World.SECOND;

import java.util.stream.IntStream;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.Perms;

/** An application that piles up large znodes. Each call tries one write, through any server, and lets time pass. */
final class LeakingClient {
    static final int VALUE_BYTES = 64 << 10;

    private static final int XID = ClientLine.ADD_WATCH_XID;
    private static final int TIMEOUT_MILLIS = 10_000;
    private static final int EPHEMERAL_SEQUENTIAL = 3;
    private static final int UNANSWERED = Integer.MIN_VALUE;
    private static final long PAUSE_NANOS = 20 * MILLI;

    private final Simulation simulation;
    private final World world;
    private Line line;
    private int count;
    private int firstServerId = 1;

    LeakingClient(Simulation simulation) {
        this.simulation = simulation;
        this.world = simulation.world();
    }

    /** The size of the znodes that it knows to exist. */
    long leakedBytes() {
        return (long) count * VALUE_BYTES;
    }

    /** Its next connection goes to this server, if that serves. */
    void prefer(int serverId) {
        firstServerId = serverId;
    }

    boolean create() {
        return create(VALUE_BYTES);
    }

    /** Creates an empty znode, and then sets its data. */
    boolean createAndFill() {
        return create(0) && set(count - 1);
    }

    private boolean create(int bytes) {
        JuteWriter create = request(OpCode.CREATE, count).writeBuffer(new byte[bytes]);
        create.writeInt(1).writeInt(Perms.ALL).writeString("world").writeString("anyone");
        int error = call(create.writeInt(0));
        boolean exists = error == ErrorCode.OK || error == ErrorCode.NODE_EXISTS;
        count += exists ? 1 : 0;
        return exists;
    }

    /** Creates an ephemeral without data. */
    boolean register() {
        JuteWriter create = ClientLine.request(XID, OpCode.CREATE).writeString("/instance");
        create.writeBuffer(new byte[0]);
        create.writeInt(1).writeInt(Perms.ALL).writeString("world").writeString("anyone");
        return call(create.writeInt(EPHEMERAL_SEQUENTIAL)) == ErrorCode.OK;
    }

    /** Adds to the log, but not to the state. */
    boolean overwrite() {
        return set(0);
    }

    boolean overwriteInMulti() {
        JuteWriter multi = ClientLine.request(XID, OpCode.MULTI);
        multi.writeInt(OpCode.SET_DATA).writeBoolean(false).writeInt(-1);
        multi.writeString("/leak0").writeBuffer(new byte[VALUE_BYTES]).writeInt(-1);
        return call(multi.writeInt(-1).writeBoolean(true).writeInt(-1)) == ErrorCode.OK;
    }

    private boolean set(int number) {
        JuteWriter setData = request(OpCode.SET_DATA, number).writeBuffer(new byte[VALUE_BYTES]);
        return call(setData.writeInt(-1)) == ErrorCode.OK;
    }

    boolean delete() {
        int error = call(request(OpCode.DELETE, count - 1).writeInt(-1));
        boolean isGone = count > 0 && (error == ErrorCode.OK || error == ErrorCode.NO_NODE);
        count -= isGone ? 1 : 0;
        return isGone;
    }

    private static JuteWriter request(int opcode, int number) {
        return ClientLine.request(XID, opcode).writeString("/leak" + number);
    }

    private int call(JuteWriter request) {
        world.runUntil(world.now() + PAUSE_NANOS);
        if (line == null || line.dropsInput) {
            line = IntStream.range(0, simulation.servers())
                    .map(offset -> (firstServerId - 1 + offset) % simulation.servers() + 1)
                    .mapToObj(id -> simulation.machine(id).frontend())
                    .filter(frontend -> frontend != null && frontend.isServing())
                    .findFirst()
                    .map(Line::new)
                    .orElse(null);
        }
        return line == null ? UNANSWERED : line.call(request);
    }

    private final class Line extends ClientLine {
        private int error;

        Line(SimFrontend frontend) {
            super(world);
            socket = frontend.accept(this::written, () -> dropsInput = true);
            sendHandshake(0, TIMEOUT_MILLIS, 0);
        }

        int call(JuteWriter request) {
            error = UNANSWERED;
            if (world.runTo(() -> isWelcome || dropsInput, SECOND) && !dropsInput) {
                send(request);
                world.runTo(() -> error != UNANSWERED || dropsInput, SECOND);
            }
            if (error == UNANSWERED) {
                close();
            }
            return error;
        }

        @Override
        void receive(JuteReader frame) throws MalformedRecordException {
            if (isWelcome) {
                frame.readInt();
                frame.readLong();
                error = frame.readInt();
            }
            isWelcome = true;
        }
    }
}
