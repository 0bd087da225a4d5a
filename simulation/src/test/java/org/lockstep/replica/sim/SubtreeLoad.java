package org.lockstep.replica.sim;

import static org.lockstep.replica.sim.SimulationFailure.require;
import static org.lockstep.replica.sim.SubtreeRequests.checkNotExists;
import static org.lockstep.replica.sim.SubtreeRequests.createIfNotExists;
import static org.lockstep.replica.sim.SubtreeRequests.multi;
import static org.lockstep.replica.sim.SubtreeRequests.remove;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.lockstep.replica.sim.SubtreeRequests.Request;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.OpCode;

/** Has clients create, read and remove shared {@link Subtree}s with ClickHouse Keeper's requests. */
final class SubtreeLoad {
    /** Clients work on this many of the newest subtrees. */
    private static final int RECENT = 2;

    private static final int MAX_LEAVES = 8;
    private static final long BURST_NANOS = 20 * World.MILLI;
    /** The header of a multi's result, and the error code that is a failed one's body. */
    private static final int ERROR_RESULT_BYTES = 13;

    private final Simulation simulation;
    private final World world;
    private final List<Subtree> subtrees = new ArrayList<>();

    /** Checks the outcome of a write: its error, which for a multi is that of the part that failed. */
    private interface Outcome {
        void check(Subtree.Question question, int error, long zxid);
    }

    SubtreeLoad(Simulation simulation) {
        this.simulation = simulation;
        this.world = simulation.world();
    }

    /** How many subtrees are known to have been removed. */
    long removals() {
        return subtrees.stream().filter(Subtree::isKnownGone).count();
    }

    /** It ends with the faults, if there are any, because a server with a tiny heap could never catch up with it. */
    boolean isRunning() {
        SimConfig config = simulation.config();
        return config.hasKeeperRequests() && (config.faults().isEmpty() || world.now() < config.calmNanos());
    }

    void sendAny(Client client) {
        int count = subtrees.size();
        if (count == 0 || world.oneIn(4)) {
            create(client, 1 + world.random().nextInt(MAX_LEAVES));
            return;
        }
        Subtree subtree = subtrees.get(count - 1 - world.random().nextInt(Math.min(count, RECENT)));
        switch (world.random().nextInt(8)) {
            case 0, 1 ->
                removeAll(client, subtree, world.oneIn(2) ? subtree.persistentZnodes() + 1 : SubtreeRequests.NO_LIMIT);
            case 2 -> removeAndRollBack(client, subtree);
            case 3 ->
                ask(
                        client,
                        subtree,
                        remove(subtree.top, subtree.persistentZnodes() - 1),
                        ErrorCode.NOT_EMPTY,
                        ErrorCode.OK);
            case 4 -> ask(client, subtree, checkNotExists(subtree.leaf(0)), ErrorCode.NODE_EXISTS, ErrorCode.OK);
            case 5 ->
                ask(
                        client,
                        subtree,
                        createIfNotExists(subtree.leaf(0), "other", SubtreeRequests.PERSISTENT),
                        ErrorCode.OK,
                        ErrorCode.NO_NODE);
            default -> read(client, subtree);
        }
    }

    Subtree create(Client client, int leaves) {
        Subtree subtree = new Subtree(simulation.checker(), "/t" + subtrees.size(), leaves);
        subtrees.add(subtree);
        write(client, subtree, subtree.creation(), (question, error, zxid) -> {
            require(error == ErrorCode.OK, "%s cannot be created: %d", subtree.top, error);
            question.answer(true, zxid);
        });
        return subtree;
    }

    void removeAll(Client client, Subtree subtree, int limit) {
        Request removal = remove(subtree.top, limit);
        subtree.removalSent();
        readSoon(subtree, BURST_NANOS);
        write(client, subtree, world.oneIn(2) ? removal : multi(List.of(removal)), (question, error, zxid) -> {
            require(error == ErrorCode.OK, "%s cannot be removed: %d", subtree.top, error);
            question.answer(false, zxid);
            readSoon(subtree, 1);
        });
    }

    /** Nobody may see what the multi has removed before it fails. */
    private void removeAndRollBack(Client client, Subtree subtree) {
        readSoon(subtree, BURST_NANOS);
        Request request = multi(List.of(remove(subtree.top, SubtreeRequests.NO_LIMIT), checkNotExists("/zookeeper")));
        write(
                client,
                subtree,
                request,
                (question, error, zxid) ->
                        require(error == ErrorCode.NODE_EXISTS, "a multi that must fail ends with %d", error));
    }

    /** Sends a write that changes nothing, and whose result tells whether the subtree is there. */
    private void ask(Client client, Subtree subtree, Request request, int ifPresent, int ifAbsent) {
        write(client, subtree, request, (question, error, zxid) -> {
            require(
                    error == ifPresent || error == ifAbsent,
                    "request %d on %s ends with %d",
                    request.opcode(),
                    subtree.top,
                    error);
            question.answer(error == ifPresent, zxid);
        });
    }

    private void write(Client client, Subtree subtree, Request request, Outcome outcome) {
        Subtree.Question question = subtree.ask(false);
        client.sendBeside(request, (error, zxid, body) -> {
            int result = request.opcode() == OpCode.MULTI && error == ErrorCode.OK ? errorOfMulti(body) : error;
            if (!isRefusal(result)) {
                outcome.check(question, result, zxid);
            }
        });
    }

    private static int errorOfMulti(byte[] body) {
        ByteBuffer results = ByteBuffer.wrap(body);
        int error = ErrorCode.OK;
        for (int at = 0; error == ErrorCode.OK && results.getInt(at) == OpCode.ERROR; at += ERROR_RESULT_BYTES) {
            error = results.getInt(at + ERROR_RESULT_BYTES - Integer.BYTES);
        }
        return error;
    }

    /** Whether a write may have failed because the extensions were off, or a disk was low. */
    private boolean isRefusal(int error) {
        return error == ErrorCode.MARSHALLING_ERROR && simulation.settings().changesKeeperExtensions()
                || error == ErrorCode.SYSTEM_ERROR && simulation.hasHadLowDisk();
    }

    /** Reads go wrong while a removal is applied, and right after its reply. */
    private void readSoon(Subtree subtree, long withinNanos) {
        for (Client client : simulation.clients()) {
            world.after(world.some(withinNanos), () -> read(client, subtree));
        }
    }

    private void read(Client client, Subtree subtree) {
        if (!client.isReady()) {
            return;
        }
        SubtreeRead read = new SubtreeRead(world, subtree, client);
        Subtree.Question question = subtree.ask(client.isAtObserver());
        client.sendBeside(
                read.request(), (error, zxid, body) -> question.answer(read.showsSubtree(error, zxid, body), zxid));
    }

    /** What was acknowledged is still true of {@code state}, which has applied everything. */
    void checkFinalState(StateMachine state) {
        for (Subtree subtree : subtrees) {
            boolean isPresent = Checker.exists(state, subtree.top);
            require(isPresent == Checker.exists(state, subtree.leaf(0)), "a part of %s is left", subtree.top);
            subtree.ask(false).answer(isPresent, state.lastZxid());
        }
    }
}
