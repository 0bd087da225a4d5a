package org.lockstep.replica.sim;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.lockstep.ensemble.core.Position;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.replica.Replica;
import org.lockstep.replica.apply.Pending;
import org.lockstep.replica.disk.LostWrites;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.OpCode;

/** Stands between front end and replica, and tells the {@link Checker} of deliveries, expiries and barriers. It changes nothing. */
final class CheckedOrder implements InvocationHandler {
    private final Simulation simulation;
    private final Machine machine;
    private final Replica replica;
    private final LostWrites lostWrites;
    /** Where the syncs were applied whose answers have yet to leave, by xid. */
    private final Map<Integer, Position> syncs = new HashMap<>();
    /** By session: what its client had seen when it came here. */
    private final Map<Long, Long> zxidsSeen = new HashMap<>();
    /** The xids of the closes of sessions that were applied, and whose answers have yet to leave. */
    private final Set<Integer> closes = new HashSet<>();
    private int xids;

    CheckedOrder(Simulation simulation, Machine machine, Replica replica, LostWrites lostWrites) {
        this.simulation = simulation;
        this.machine = machine;
        this.replica = replica;
        this.lostWrites = lostWrites;
    }

    /** No two requests to one process have the same. */
    int newXid() {
        return ++xids;
    }

    void comes(Client client) {
        zxidsSeen.put(client.sessionId(), client.zxidSeen());
    }

    /** A barrier is judged at the socket, whatever the front end has waited for; in a step of its own, as Netty swallows failures. */
    void answerLeaves(int xid) {
        closes.remove(xid);
        Position at = syncs.remove(xid);
        if (at != null) {
            simulation.world().after(0, () -> simulation.checker().barrier(at));
        }
    }

    /** A server that has ceased to serve drops its clients, whatever they wait for. */
    boolean owesAnswerToClose(int xid) {
        return closes.contains(xid) && machine.isUp() && machine.replica() == replica && machine.frontend().isServing();
    }

    @Override
    public Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
        if (method.getName().equals("submit")) {
            arguments[0] = checked((Pending) arguments[0], (int) arguments[1], (long) arguments[2], (int) arguments[4]);
        } else if (method.getName().equals("setAroundDelivery")) {
            arguments[1] = checkedDelivery((Runnable) arguments[1]);
        }
        return Proxies.pass(replica.requests(), method, arguments);
    }

    private Runnable checkedDelivery(Runnable after) {
        return () -> {
            replica.requests().whenWhole(() -> simulation.checker().applied(machine, replica.status().applied(), replica.state()));
            after.run();
        };
    }

    private Pending checked(Pending pending, int opcode, long sessionId, int xid) {
        if (opcode == OpCode.SYNC) {
            return onSuccess(() -> {
                if (simulation.settings().policyOf(replica.state().lastZxid()) == FsyncPolicy.WRITE_BARRIER) {
                    syncs.put(xid, replica.status().applied());
                }
            }, pending);
        }
        if (opcode == OpCode.CLOSE_SESSION) {
            return onSuccess(() -> closes.add(xid), pending);
        }
        if (opcode == OpCode.EXPIRE_SESSION && !hasSeenLostWrites(sessionId) && !isTurnedAway(sessionId)) {
            int timeoutMillis = replica.state().sessionTimeoutMillis(sessionId);
            simulation.world().trace(machine.serverId(), "expires a session", sessionId);
            return onSuccess(() -> simulation.checker().expired(sessionId, timeoutMillis), pending);
        }
        return pending;
    }

    /** Such a session ends before its time, and must. */
    private boolean hasSeenLostWrites(long sessionId) {
        Long zxid = zxidsSeen.get(sessionId);
        return zxid != null && (lostWrites.includes(zxid) || hasLostItsReconnection(sessionId, zxid))
                || simulation.hasRestoredDisks() && replica.state().isCondemned(sessionId);
    }

    /** A reconnection is a write without a zxid. If it is the first one lost, its client has seen more than the state can explain. */
    private boolean hasLostItsReconnection(long sessionId, long zxid) {
        return lostWrites.includes(zxid + 1) && simulation.settings().policyOf(zxid).isLazy()
                && zxid > replica.state().highestVisibleZxid(sessionId);
    }

    /** So does one whose watches or Keeper requests are refused again and again, but only in answer to a handshake, so that its client knows. */
    private boolean isTurnedAway(long sessionId) {
        return simulation.clients().stream().anyMatch(client -> client.sessionId() == sessionId && (client.mayBeRefusedWatches() || simulation.config().hasKeeperRequests())
                && client.awaitsHandshakeAt(machine.serverId()));
    }

    private static Pending onSuccess(Runnable note, Pending pending) {
        return reply -> {
            if (reply.err == ErrorCode.OK) {
                note.run();
            }
            pending.onPlace(reply);
        };
    }
}
