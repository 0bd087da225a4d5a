package org.lockstep.replica.sim;

import static org.lockstep.replica.sim.World.MILLI;
import static org.lockstep.replica.sim.World.SECOND;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;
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
    private static final int PERSISTENT_SEQUENTIAL = 2;
    private static final int QUEUE_LENGTH = 4;
    private static final int EPHEMERAL_SEQUENTIAL = 3;
    private static final int UNANSWERED = Integer.MIN_VALUE;
    private static final long PAUSE_NANOS = 20 * MILLI;

    private final Simulation simulation;
    private final World world;
    private final Queue<String> items = new ArrayDeque<>();
    private Line line;
    private int count;
    private int jobs;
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
        return create(0) && set(leakPath(count - 1));
    }

    private boolean create(int bytes) {
        int error = create(leakPath(count), bytes, 0);
        boolean exists = error == ErrorCode.OK || error == ErrorCode.NODE_EXISTS;
        count += exists ? 1 : 0;
        return exists;
    }

    /** Creates an ephemeral without data. */
    boolean register() {
        return create("/instance", 0, EPHEMERAL_SEQUENTIAL) == ErrorCode.OK;
    }

    /** Creates a large ephemeral. */
    boolean publish() {
        return create("/instance", VALUE_BYTES, EPHEMERAL_SEQUENTIAL) == ErrorCode.OK;
    }

    boolean publishBriefly() {
        boolean isPublished = publish();
        closeSession();
        return isPublished;
    }

    void closeSession() {
        call(ClientLine.request(XID, OpCode.CLOSE_SESSION));
        line = null;
    }

    /** Adds an item to a queue, and deletes the oldest if there are more than a few. */
    boolean passThroughQueue() {
        boolean isAdded = enqueue();
        if (items.size() > QUEUE_LENGTH) {
            dequeue();
        }
        return isAdded;
    }

    boolean enqueue() {
        boolean isAdded = create("/item", VALUE_BYTES, PERSISTENT_SEQUENTIAL) == ErrorCode.OK;
        if (isAdded) {
            items.add(line.createdPath);
        }
        return isAdded;
    }

    boolean dequeue() {
        int error = delete(items.element());
        boolean isGone = error == ErrorCode.OK || error == ErrorCode.NO_NODE;
        if (isGone) {
            items.remove();
        }
        return isGone;
    }

    /** Acts as a consumer that has lost the race for an item. */
    boolean deleteAgain() {
        return delete("/item-taken") == ErrorCode.NO_NODE;
    }

    /** Adds an item, and fails to delete it. */
    boolean enqueueAndFailToDelete() {
        return enqueue() && call(request(OpCode.DELETE, line.createdPath).writeInt(1)) == ErrorCode.BAD_VERSION;
    }

    /** Creates a znode, fills it and deletes it. */
    boolean useAndDelete() {
        String path = "/job" + jobs++;
        return create(path, 0, 0) == ErrorCode.OK && set(path) && delete(path) == ErrorCode.OK;
    }

    /** Adds to the log, but not to the state. */
    boolean overwrite() {
        return set(leakPath(0));
    }

    boolean overwriteInMulti() {
        JuteWriter multi = ClientLine.request(XID, OpCode.MULTI);
        multi.writeInt(OpCode.SET_DATA).writeBoolean(false).writeInt(-1);
        multi.writeString("/leak0").writeBuffer(new byte[VALUE_BYTES]).writeInt(-1);
        return call(multi.writeInt(-1).writeBoolean(true).writeInt(-1)) == ErrorCode.OK;
    }

    private boolean set(String path) {
        JuteWriter setData = request(OpCode.SET_DATA, path).writeBuffer(new byte[VALUE_BYTES]);
        return call(setData.writeInt(-1)) == ErrorCode.OK;
    }

    boolean delete() {
        int error = delete(leakPath(count - 1));
        boolean isGone = count > 0 && (error == ErrorCode.OK || error == ErrorCode.NO_NODE);
        count -= isGone ? 1 : 0;
        return isGone;
    }

    private int create(String path, int bytes, int flags) {
        JuteWriter create = request(OpCode.CREATE, path).writeBuffer(new byte[bytes]);
        create.writeInt(1).writeInt(Perms.ALL).writeString("world").writeString("anyone");
        return call(create.writeInt(flags));
    }

    private int delete(String path) {
        return call(request(OpCode.DELETE, path).writeInt(-1));
    }

    private static String leakPath(int number) {
        return "/leak" + number;
    }

    private static JuteWriter request(int opcode, String path) {
        return ClientLine.request(XID, opcode).writeString(path);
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
        private boolean isCreate;
        private String createdPath;

        Line(SimFrontend frontend) {
            super(world);
            socket = frontend.accept(this::written, () -> dropsInput = true);
            sendHandshake(0, TIMEOUT_MILLIS, 0);
        }

        int call(JuteWriter request) {
            error = UNANSWERED;
            isCreate = ByteBuffer.wrap(request.array()).getInt(Integer.BYTES) == OpCode.CREATE;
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
                createdPath = isCreate && error == ErrorCode.OK ? frame.readString() : null;
            }
            isWelcome = true;
        }
    }
}
