package org.lockstep.node.host;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.NullMarked;
import org.lockstep.frontend.Frontend;
import org.lockstep.replica.Replica;
import org.lockstep.replica.space.LowDiskPolicy;
import org.lockstep.replica.space.WatchedDisk;

/** Connects a server's disk, its replica and its front end, for production and for the simulator. */
@NullMarked
public final class LowDiskWiring {
    private LowDiskWiring() {}

    /** To be called before the replica starts. */
    public static void connect(WatchedDisk disk, Replica replica, Frontend frontend, Executor mainLoop) {
        LowDiskPolicy policy = replica.lowDisk();
        policy.connect(disk, frontend::isOtherDiskLow, frontend::diskLevelChanged);
        frontend.setDiskLevel(policy::level);
        replica.setRoomIsScarce(disk::isScarce);
        replica.setAnyDiskIsLow(frontend::isDiskLow);
        disk.setLevelListener(() -> {
            try {
                mainLoop.execute(policy::spaceChanged);
            } catch (RejectedExecutionException e) {
                // The server has stopped.
            }
        });
    }
}
