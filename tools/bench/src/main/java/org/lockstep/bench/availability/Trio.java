package org.lockstep.bench.availability;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.support.Sleep;
import org.lockstep.compat.servers.EnsembleProcesses;
import org.lockstep.compat.servers.FourLetterWord;
import org.lockstep.compat.servers.ServerProcess;

/**
 * Three running servers and their parts in a trial. At ZooKeeper, only followers have faults. At Lockstep, the victim
 * is server 1, which would coordinate a view change.
 *
 * @param victim fails or is stopped
 * @param healthy takes the writes
 * @param spare is slow or distant, and at Lockstep goes on standby
 */
@NullMarked
public record Trio(EnsembleProcesses ensemble, boolean isLockstep, int victim, int healthy, int spare) {
    public static final int SIZE = 3;

    private static final Duration PATIENCE = Duration.ofSeconds(20);
    private static final int ASK_MILLIS = 5000;
    private static final int POLL_MILLIS = 50;

    public static Trio ofLockstep(EnsembleProcesses ensemble) {
        return new Trio(ensemble, true, 0, 1, 2);
    }

    public static Trio ofZooKeeper(EnsembleProcesses ensemble) throws IOException {
        int leader = ensemble.leader(PATIENCE);
        if (leader < 0) {
            throw new IOException("no server is the leader");
        }
        return new Trio(ensemble, false, (leader + 1) % SIZE, leader, (leader + 2) % SIZE);
    }

    ServerProcess server(int index) {
        return ensemble.server(index);
    }

    InetSocketAddress address(int index) {
        return ensemble.addresses().get(index);
    }

    /** Whether the spare is a member of a view of all three, or at ZooKeeper a follower. */
    boolean isComplete() {
        boolean isServing = ensemble.mode(spare).matches("follower|leader");
        return isServing && (!isLockstep || viewHas(SIZE) && "0".equals(figure(spare, "zk_lockstep_standby")));
    }

    /** Whether the spare is on standby beside a view of two. ZooKeeper has no standby, so there it must follow. */
    boolean isSpareOnStandby() {
        return isLockstep ? viewHas(SIZE - 1) && "1".equals(figure(spare, "zk_lockstep_standby")) : isComplete();
    }

    /** Pauses the spare for {@code millis}, and at Lockstep until the others have left it out. */
    void demoteSpare(int millis) throws IOException {
        server(spare).freeze();
        try {
            Sleep.millis(millis);
            require("the paused server leaves the view", () -> !isLockstep || viewHas(SIZE - 1));
        } finally {
            server(spare).thaw();
        }
        require("the paused server goes on standby", this::isSpareOnStandby);
    }

    /** Sends SIGTERM. Returns whether the server has exited in time. */
    boolean terminate(int index) throws IOException {
        ProcessHandle.of(server(index).pid()).ifPresent(ProcessHandle::destroy);
        return await(PATIENCE, () -> !server(index).isAlive());
    }

    /** Waits for a precondition of a trial. */
    static void require(String what, Sleep.Condition condition) throws IOException {
        if (!await(PATIENCE, condition)) {
            throw new IOException("waited " + PATIENCE.toSeconds() + " s in vain until " + what);
        }
    }

    static boolean await(Duration limit, Sleep.Condition condition) throws IOException {
        return Sleep.until(limit, POLL_MILLIS, condition);
    }

    private boolean viewHas(int members) {
        return Integer.toString(members).equals(figure(healthy, "zk_lockstep_view_members"));
    }

    /** Empty if the server does not answer. */
    private String figure(int index, String name) {
        try {
            return FourLetterWord.monitor(server(index).host(), server(index).port(), ASK_MILLIS)
                    .getOrDefault(name, "");
        } catch (IOException silent) {
            return "";
        }
    }
}
