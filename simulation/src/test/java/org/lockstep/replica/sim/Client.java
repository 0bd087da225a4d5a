package org.lockstep.replica.sim;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import org.lockstep.replica.sim.Operation.Kind;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.Perms;

/**
 * A client that asks for one thing after the other, and goes from server to server as they fail. What it may expect of the
 * answers it has checked.
 */
final class Client {
    private static final int EPHEMERAL = 1;
    private static final int ANY_VERSION = -1;
    private static final byte[] IN_BETWEEN = {};

    /** Hears an answer. */
    interface Answer {
        void came(int err, long zxid, byte[] body);
    }

    private final Simulation simulation;
    private final World world;
    private final Checker checker;
    private final Farewells farewells;
    private final int number;
    private final int timeoutMillis;
    private final Map<String, Long> watched = new TreeMap<>();
    /** Its own nodes, by what is known of them. */
    private final Map<String, Boolean> nodes = new TreeMap<>();
    private WireLine connection;
    private int server;
    /** 0 for a random one. */
    private int chosenServer;
    private long sessionId;
    private long zxidSeen;
    private long heardAt;
    private long asked;
    private long answered;
    private long asksOnConnection;
    private long answersOnConnection;
    private long nodesMade;
    private boolean welcome;
    private boolean silent;
    private boolean onlyPings;
    /** It has asked for the end of its session, and says no more on this connection. */
    private boolean closing;
    /** It has found Keeper's feature flags with the first request of this connection. */
    private boolean usesKeeperForm;

    Client(Simulation simulation, int number, int timeoutMillis) {
        this.simulation = simulation;
        this.world = simulation.world();
        this.checker = simulation.checker();
        this.farewells = simulation.farewells();
        this.number = number;
        this.timeoutMillis = timeoutMillis;
    }

    int number() {
        return number;
    }

    long sessionId() {
        return sessionId;
    }

    long zxidSeen() {
        return zxidSeen;
    }

    int timeoutMillis() {
        return timeoutMillis;
    }

    long answered() {
        return answered;
    }

    boolean isOn(WireLine which) {
        return connection == which;
    }

    /** It does nothing any more: its session is to end. */
    void fallSilent() {
        silent = true;
        connection = null;
        checker.silent(sessionId);
    }

    /** It holds a session and sends no request, as the holder of a lock does. */
    void onlyPing() {
        onlyPings = true;
    }

    /** Gives up its connection, and from now on connects only to that server. */
    void moveTo(int serverId) {
        chosenServer = serverId;
        if (connection != null) {
            connection.close();
            connection = null;
        }
        connect();
    }

    /** Whether it sends requests. */
    boolean isActive() {
        return !silent && !onlyPings;
    }

    boolean isConnected() {
        return connection != null && welcome && canSend();
    }

    boolean awaitsHandshakeAt(int serverId) {
        return connection != null && !welcome && server == serverId;
    }

    boolean isReady() {
        return isActive() && isConnected();
    }

    boolean isAtObserver() {
        return simulation.machine(server).isObserver();
    }

    boolean usesKeeperForm() {
        return usesKeeperForm;
    }

    boolean mayBeRefusedWatches() {
        return simulation.config().hasFleet();
    }

    boolean watches(String path) {
        return watched.containsKey(path);
    }

    void watchSet(String path, long zxid) {
        watched.put(path, zxid);
    }

    void start() {
        connectSoon();
        look();
    }

    private void connectSoon() {
        world.after(world.some(100 * World.MILLI), this::connect);
    }

    private void connect() {
        if (silent || connection != null) {
            return;
        }
        server = chosenServer > 0 ? chosenServer : 1 + world.random().nextInt(simulation.servers());
        heardAt = world.now();
        welcome = false;
        closing = false;
        SimFrontend frontend = simulation.machine(server).frontend();
        if (frontend == null) {
            connectSoon();
            return;
        }
        connection = frontend.accept(this);
    }

    /** Says now and then that it lives; goes elsewhere when nothing comes for too long. */
    private void look() {
        if (silent) {
            return;
        }
        if (connection != null && world.now() - heardAt > timeoutMillis * World.MILLI * 2 / 3) {
            SimulationFailure.require(!closing || !farewells.isClosed(sessionId), "%s stays connected after its close", this);
            WireLine left = connection;
            connection = null;
            left.close();
            connectSoon();
        } else if (isConnected()) {
            connection.ping();
        }
        world.after(timeoutMillis * World.MILLI / 4, this::look);
    }

    // ---- what servers say

    void heard() {
        heardAt = world.now();
    }

    /** The answer to a ping, too, promises that the session lasts for another timeout. */
    void pinged() {
        heard();
        checker.pinged(sessionId);
    }

    void welcomed(WireLine on, long id) {
        heard();
        SimulationFailure.require(!farewells.isClosed(id), "%s is given a session that was closed", this);
        if (sessionId != id) {
            nodes.keySet().removeIf(path -> path.startsWith("/e"));
            watched.clear();
        }
        sessionId = id;
        welcome = true;
        asksOnConnection = 0;
        answersOnConnection = 0;
        usesKeeperForm = false;
        if (simulation.config().hasKeeperRequests() && number % 2 == 1) {
            watched.clear(); // ClickHouse never sets its watches again
            sendBeside(SubtreeRequests.readFeatureFlags(), (err, zxid, body) -> usesKeeperForm = err == ErrorCode.OK);
        } else if (!watched.isEmpty()) {
            on.watchAgain(watched.keySet());
        }
        for (int i = 0; i < simulation.config().pipeline(); i++) {
            ask();
        }
    }

    void expired(WireLine on) {
        checker.toldOfExpiry(sessionId);
        connection = null;
        sessionId = 0;
        zxidSeen = 0;
        connectSoon();
    }

    void disconnected(WireLine on) {
        connection = null;
        connectSoon();
    }

    void onEvent(String path, long zxid) {
        heard();
        watched.remove(path);
    }

    // ---- requests

    private void ask() {
        if (!isActive() || connection == null) {
            return;
        }
        WireLine on = connection;
        SimConfig config = simulation.config();
        boolean idles = config.hasLongLags() && number % 3 == 0 && world.now() < config.calmNanos();
        world.after(idles ? config.calmNanos() - world.now() : world.some(simulation.thinkNanos()), () -> {
            if (on == connection && !silent) {
                askNow();
            }
        });
    }

    private void askNow() {
        JuteWriter reconfig = canSend() ? simulation.operator().reconfigAt(simulation.machine(server)) : null;
        if (reconfig != null) {
            send(OpCode.RECONFIG, reconfig, simulation.operator().reconfigAnswer());
            return;
        }
        if (simulation.subtrees().isRunning() && canSend() && world.oneIn(2)) {
            simulation.subtrees().sendAny(this);
            ask();
            return;
        }
        if (simulation.config().hasFarewells() && world.oneIn(3)) {
            if (world.oneIn(8)) {
                closeSession();
            } else {
                watchEphemeral();
            }
            return;
        }
        SplittableRandom random = world.random();
        String register = "/r" + random.nextInt(simulation.config().registers());
        switch (random.nextInt(simulation.config().hasLongRequests() ? 14 : 12)) {
            case 0, 1, 2 -> read(register, random.nextInt(4) == 0);
            case 3, 4 -> write(register, ANY_VERSION);
            case 5, 6 -> write(register, checker.versionOf(register));
            case 7, 8 -> create(0);
            case 9 -> create(EPHEMERAL);
            case 10 -> lookAtOwn();
            case 12, 13 -> writeTogether(register, "/r" + random.nextInt(simulation.config().registers()));
            default -> send(OpCode.SYNC, new JuteWriter().writeString(register), (err, zxid, body) -> checker.synced(zxid));
        }
    }

    private boolean canSend() {
        return !closing && simulation.machine(server).frontend() != null;
    }

    /** A request that goes into the history of {@code register}. */
    private void send(String register, Operation operation, int opcode, JuteWriter body, Answer answer) {
        if (canSend()) {
            // A register's create comes on top of the pipeline. While it is refused, each attempt would add to the load for good.
            send(opcode, body, simulation.histories().note(register, operation, answer), opcode != OpCode.CREATE);
        }
    }

    private void send(int opcode, JuteWriter body, Answer answer) {
        send(opcode, body, answer, true);
    }

    private void send(int opcode, JuteWriter body, Answer answer, boolean asksAfterRefusal) {
        sendOnce(opcode, body, (err, zxid, reply) -> {
            if (err != ErrorCode.SYSTEM_ERROR || !simulation.hasHadLowDisk()) {
                answer.came(err, zxid, reply);
                ask();
            } else if (asksAfterRefusal) {
                ask();
            }
        });
    }

    /** Sends a request beside those that follow each other's answers. */
    void sendBeside(SubtreeRequests.Request request, Answer answer) {
        sendOnce(request.opcode(), request.body(), answer);
    }

    private void sendOnce(int opcode, JuteWriter body, Answer answer) {
        if (!canSend()) {
            return; // it will be told
        }
        asked++;
        long turn = ++asksOnConnection;
        boolean wasOver = checker.isOver(sessionId);
        byte[] bytes = body.toByteArray();
        connection.request(opcode, bytes, (err, zxid, reply) -> {
            heard();
            checker.answered(sessionId);
            answered++;
            SimulationFailure.require(!wasOver, "client %d is served in session 0x%x, which had expired", number, sessionId);
            SimulationFailure.require(turn == ++answersOnConnection, "client %d hears answer %d before answer %d", number, turn,
                    answersOnConnection);
            if (err == ErrorCode.UNIMPLEMENTED && simulation.settings().changesKeeperExtensions()) {
                return; // this reply has no zxid, and the server closes the connection
            }
            SimulationFailure.require(zxid >= zxidSeen,
                    "client %d goes back in time: from 0x%x to 0x%x at server %d", number, zxidSeen, zxid, server);
            zxidSeen = zxid;
            farewells.requireTold(this, watched.keySet(), zxid);
            answer.came(err, zxid, reply);
        });
    }

    private static JuteWriter node(String path, byte[] data, int flags) {
        return new JuteWriter().writeString(path).writeBuffer(data).writeInt(1).writeInt(Perms.ALL).writeString("world")
                .writeString("anyone").writeInt(flags);
    }

    private byte[] data() {
        return ByteBuffer.allocate(16).putLong(number).putLong(asked).array();
    }

    private void write(String register, int version) {
        byte[] data = data();
        JuteWriter request = new JuteWriter().writeString(register).writeBuffer(data).writeInt(version);
        LongConsumer checkMtime = simulation.wallClocks().writeBegins(simulation.machine(server));
        send(register, new Operation(Kind.SET, version, data, world.now()), OpCode.SET_DATA, request, (err, zxid, body) -> {
            if (err == ErrorCode.OK) {
                checkMtime.accept(Stat.mtimeOf(body));
                checker.written(register, zxid, Stat.read(new JuteReader(body)), version);
            } else if (err == ErrorCode.NO_NODE) {
                checker.absent(register, -1);
                send(register, new Operation(Kind.CREATE, ANY_VERSION, data, world.now()), OpCode.CREATE, node(register, data, 0),
                        (error, at, reply) -> checker.made(register, error, at));
            } else {
                SimulationFailure.require(err == ErrorCode.BAD_VERSION && version != ANY_VERSION,
                        "writing %s fails: %d", register, err);
            }
        });
    }

    /** A multi that writes one register thrice, and may fail at its end: nobody must see what stands there in between. */
    private void writeTogether(String register, String checked) {
        JuteWriter multi = new JuteWriter();
        for (byte[] data : List.of(IN_BETWEEN, IN_BETWEEN, data())) {
            multi.writeInt(OpCode.SET_DATA).writeBoolean(false).writeInt(-1).writeString(register).writeBuffer(data).writeInt(ANY_VERSION);
        }
        multi.writeInt(OpCode.CHECK).writeBoolean(false).writeInt(-1).writeString(checked).writeInt(world.oneIn(3) ? 0 : ANY_VERSION);
        Operation write = new Operation(Kind.MULTI, ANY_VERSION, data(), world.now());
        send(register, write, OpCode.MULTI, multi.writeInt(-1).writeBoolean(true).writeInt(-1), (err, zxid, body) -> {
            SimulationFailure.require(err == ErrorCode.OK, "a multi on %s fails: %d", register, err);
            if (ByteBuffer.wrap(body).getInt() == OpCode.SET_DATA) {
                checker.made(register, err, zxid);
            }
        });
    }

    private void read(String register, boolean watch) {
        long floor = simulation.machine(server).isObserver() ? checker.floorOf(register, zxidSeen) : checker.floorOf(register);
        // An observer may be behind: as if the read had been under way for ever.
        Operation read = new Operation(Kind.READ, ANY_VERSION, null, simulation.machine(server).isObserver() ? 0 : world.now());
        send(register, read, OpCode.GET_DATA, new JuteWriter().writeString(register).writeBoolean(watch), (err, zxid, body) -> {
            if (err == ErrorCode.NO_NODE) {
                checker.absent(register, floor);
                return;
            }
            JuteReader in = new JuteReader(body);
            byte[] data = readBuffer(in);
            Stat stat = Stat.read(in);
            SimulationFailure.require(data.length > IN_BETWEEN.length, "client %d sees half a multi at %s", number, register);
            checker.seen(register, floor, stat, data);
            Long known = watched.get(register);
            SimulationFailure.require(known == null || known >= stat.mzxid(),
                    "client %d sees %s as of 0x%x, and heard of no change since 0x%x", number, register, stat.mzxid(), known);
            if (watch) {
                watched.put(register, stat.mzxid());
            }
        });
    }

    private static byte[] readBuffer(JuteReader in) {
        try {
            return in.readBuffer();
        } catch (MalformedRecordException e) {
            throw new SimulationFailure("a reply cannot be read: " + e.getMessage());
        }
    }

    /** A node of its own, that nobody else touches. */
    private void create(int flags) {
        String path = (flags == EPHEMERAL ? "/e" : "/n") + number + "-" + ++nodesMade;
        long session = sessionId;
        send(OpCode.CREATE, node(path, data(), flags), (err, zxid, body) -> {
            SimulationFailure.require(err == ErrorCode.OK, "client %d cannot create %s: %d", number, path, err);
            if (session == sessionId) {
                nodes.put(path, true);
                checker.keeps(path, session, zxid);
            }
            if (flags == EPHEMERAL) {
                farewells.made(path, session);
            }
        });
    }

    /** One of its nodes is there, or is deleted. */
    private void lookAtOwn() {
        if (nodes.isEmpty()) {
            read("/r0", false);
            return;
        }
        String path = nodes.keySet().stream().skip(world.random().nextInt(nodes.size())).findFirst().orElseThrow();
        if (world.oneIn(2)) {
            send(OpCode.EXISTS, new JuteWriter().writeString(path).writeBoolean(false), (err, zxid, body) ->
                    SimulationFailure.require(err == ErrorCode.OK || !checker.isKept(path),
                            "client %d made %s, and it is gone: %d", number, path, err));
        } else {
            nodes.remove(path);
            checker.mayBeGone(path);
            send(OpCode.DELETE, new JuteWriter().writeString(path).writeInt(ANY_VERSION), (err, zxid, body) ->
                    checker.deleted(path, err, zxid));
        }
    }

    /** It then asks for that session again, to hear that it is over. */
    private void closeSession() {
        send(OpCode.CLOSE_SESSION, new JuteWriter(), (err, zxid, body) -> {
            SimulationFailure.require(err == ErrorCode.OK, "%s cannot close its session: %d", this, err);
            farewells.closed(sessionId, zxid);
        });
        closing = true;
    }

    private void watchEphemeral() {
        String path = farewells.someEphemeral(world);
        if (path == null) {
            create(EPHEMERAL);
            return;
        }
        boolean wasGone = !simulation.machine(server).isObserver() && farewells.isGone(path, Long.MAX_VALUE);
        send(OpCode.GET_DATA, new JuteWriter().writeString(path).writeBoolean(true), (err, zxid, body) -> {
            if (err != ErrorCode.NO_NODE) {
                SimulationFailure.require(!farewells.isGone(path, wasGone ? Long.MAX_VALUE : zxid),
                        "%s finds %s, whose session is closed", this, path);
                watched.put(path, zxid);
            }
        });
    }

    @Override
    public String toString() {
        return "client " + number + " at server " + server + (connection == null ? ", not connected" : "")
                + (welcome ? "" : ", not welcome") + ", session 0x" + Long.toHexString(sessionId)
                + ", answered " + answered + " of " + asked;
    }
}
