package org.lockstep.replica.sim;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.lockstep.frontend.Frontend;
import org.lockstep.frontend.SimFrontends;
import org.lockstep.node.host.Backend;
import org.lockstep.node.host.LowDiskWiring;
import org.lockstep.replica.Replica;
import org.lockstep.replica.disk.LostWrites;
import org.lockstep.replica.intake.RequestOrder;
import org.lockstep.replica.view.EnsembleView;
import org.lockstep.replica.view.ViewListener;
import org.lockstep.wire.door.Reception;
import org.lockstep.wire.door.Refusal;
import org.lockstep.wire.door.SimDoor;

/** The real front end behind the listener's real connections, in a simulated process. */
final class SimFrontend {
    /** In one of so many runs there is next to no room for reads that wait. */
    private static final int TIGHT_SEEDS = 3;

    private static final int DRAIN_MILLIS = 3_000;
    /** One connection's largest buffer, together with the one that it has outgrown. */
    private static final int GROWING_BUFFER_BYTES = 384 << 10;

    private final World world;
    private final SimProcess process;
    private final LostWrites lostWrites;
    private final SimEventLoop loop;
    private final CheckedOrder order;
    private final Frontend frontend;
    private final SimDoor door;
    private final ViewListener viewListener;
    private final List<WireLine> lines = new ArrayList<>();
    private final List<Runnable> deathListeners = new ArrayList<>();
    private final Map<Object, Runnable> requestListeners = new HashMap<>();
    private boolean isMember;

    SimFrontend(Simulation simulation, Machine machine, SimProcess process, Backend backend) {
        this.world = simulation.world();
        this.process = process;
        this.lostWrites = backend.lostWrites();
        this.loop = new SimEventLoop(world, process);
        this.order = new CheckedOrder(simulation, machine, backend.replica(), lostWrites);
        this.frontend = SimFrontends.open(machine.serverId(), loop, process, Proxies.of(RequestOrder.class, order), lostWrites,
                simulation.config().seed() % TIGHT_SEEDS == 0, machine.overrides.budgets);
        frontend.setOutages(backend.replica().status().outages());
        LowDiskWiring.connect(machine.volume(), backend.replica(), frontend, process::execute);
        this.door = new SimDoor(loop, Proxies.of(Reception.class, this::receive));
        if (backend.reconfig() != null) {
            frontend.offerReconfig(backend.reconfig());
        }
        viewListener = Proxies.of(ViewListener.class, (proxy, method, arguments) -> {
            if (method.getName().equals("viewBegan")) {
                boolean wasMember = isMember && frontend.isServing();
                isMember = ((EnsembleView) arguments[0]).isMember();
                if (wasMember && !isMember) {
                    simulation.noteDemotion();
                }
            }
            return Proxies.pass(frontend, method, arguments);
        });
    }

    ViewListener viewListener() {
        return viewListener;
    }

    /** Of what the front end throws the door would only close one connection: here it fails the run. */
    private Object receive(Object proxy, Method method, Object[] arguments) {
        try {
            Object result = Proxies.pass(frontend.reception(), method, arguments);
            if (method.getName().equals("onRequest")) {
                requireFreshClock();
                requestListeners.getOrDefault(arguments[0], () -> {}).run();
            } else if (method.getName().equals("onClosed")) {
                requestListeners.getOrDefault(arguments[0], () -> {}).run();
                SimulationFailure.require(frontend.refusals().count(Refusal.INTERNAL_ERROR) == 0,
                        "a connection is closed after an internal error");
                SimulationFailure.require(frontend.refusals().count(Refusal.SESSION_PASSWORD) == 0, "a session's own password is refused");
            }
            return result;
        } catch (Throwable e) {
            SimulationFailure failure = new SimulationFailure("the front end fails in " + method.getName() + ": " + e, e);
            process.execute(() -> { // never, if it was killed
                throw failure;
            });
            throw failure;
        }
    }

    /** A session's timeout runs from the time that the front end puts down for its request. */
    private void requireFreshClock() {
        long ageNanos = world.now() + process.machine().clockNanos() - SimFrontends.burstNanos(frontend);
        SimulationFailure.require(ageNanos < World.MILLI, "a request is dated %d ms before it was read", ageNanos / World.MILLI);
    }

    WireLine accept(Client client) {
        WireLine line = new WireLine(world, client, process, order);
        lines.removeIf(old -> !old.socket().isOpen());
        lines.add(line);
        order.comes(client);
        register(line.socket());
        line.hello();
        return line;
    }

    /** For a client that writes its own frames. It is not told if the server dies. */
    SimSocket accept(Consumer<byte[]> written, Runnable closed) {
        SimSocket socket = new SimSocket(process, written, closed);
        register(socket);
        return socket;
    }

    /** As above, for a client that can be told of a half-close. */
    SimSocket accept(Consumer<byte[]> written, Runnable halfClosed, Runnable closed) {
        SimSocket socket = new DuplexSocket(process, written, halfClosed, closed);
        register(socket);
        return socket;
    }

    private void register(SimSocket socket) {
        door.accept(socket);
        process.execute(() -> loop.register(socket));
    }

    /** The first steps of a planned stop. */
    void drain(Replica replica) {
        process.await(done -> process.execute(() -> replica.shutdown().leave(() -> frontend.drain(DRAIN_MILLIS, done))));
    }

    boolean isServing() {
        return frontend.isServing();
    }

    LostWrites lostWrites() {
        return lostWrites;
    }

    boolean refusesGrowth() {
        return frontend.isDiskLow();
    }

    long refusals(Refusal reason) {
        return frontend.refusals().count(reason);
    }

    /** Holds the output budget against the capacity of the buffers. */
    void checkMemory() {
        long budgetBytes = process.machine().overrides.budgets.outputBytes();
        long peakBytes = process.buffers().peakBytes();
        SimulationFailure.require(peakBytes <= budgetBytes + GROWING_BUFFER_BYTES, "the buffers of server %d take %d bytes, and its budget is %d",
                process.machine().serverId(), peakBytes, budgetBytes);
    }

    /** Runs {@code listener} whenever the server takes in a request from that socket, and when it closes that. */
    void onRequest(SimSocket socket, Runnable listener) {
        requestListeners.put(socket.pipeline().last(), listener);
    }

    void onDeath(Runnable listener) {
        deathListeners.add(listener);
    }

    void die() {
        deathListeners.forEach(Runnable::run);
        world.after(world.some(300 * World.MILLI), () -> lines.forEach(WireLine::broken));
    }

    String keptSessions() {
        List<String> kept = new ArrayList<>();
        frontend.sessions().forEachExpiry((id, due) -> kept.add("0x" + Long.toHexString(id)));
        return kept.toString();
    }
}
