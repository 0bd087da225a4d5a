package org.lockstep.replica.view;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.Input;
import org.lockstep.ensemble.core.Role;
import org.lockstep.ensemble.core.member.EnsembleMember;

/**
 * Rule P8: all writes wait while a server joins, so a new process first runs that code elsewhere. It does so only if it
 * finds a running view, so no full-cluster restart waits for this. On the main event loop.
 */
@NullMarked
public final class JoinWarmUp {
    /** A slow or stuck warm-up must not keep a voter out. */
    private static final long WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

    /** Runs the code of a join on another thread, at most once in a process. */
    public interface Rehearsal {
        Rehearsal NONE = wanted -> false;

        /**
         * The first call decides whether it runs at all. Returns whether it is running.
         *
         * @param wanted false once the join no longer waits for it. It must then not pause this process
         */
        boolean run(boolean wanted);
    }

    private final RunningCore current;
    private final LongSupplier nanoTime;
    private Rehearsal rehearsal = Rehearsal.NONE;
    private @Nullable EnsembleMember heldCore;
    private long heldSinceNanos;

    public JoinWarmUp(RunningCore current, LongSupplier nanoTime) {
        this.current = current;
        this.nanoTime = nanoTime;
    }

    /** Before the replica starts. */
    public void setRehearsal(Rehearsal value) {
        rehearsal = value;
    }

    /** To be called after each tick of the core. */
    public void tick() {
        EnsembleMember core = current.core();
        Role role = core.status().role();
        if (heldCore != null) {
            boolean isOverdue = nanoTime.getAsLong() - heldSinceNanos > WAIT_NANOS_MAX;
            boolean isRunning = rehearsal.run(!isOverdue && !role.isInView());
            if (isOverdue || !isRunning) {
                if (heldCore == core) {
                    core.handle(new Input.WarmingUp(false));
                }
                heldCore = null;
                rehearsal = Rehearsal.NONE;
            }
        } else if (role.servesClients()) {
            rehearsal.run(false);
        } else if (role instanceof Role.CatchingUp && rehearsal.run(true)) {
            heldCore = core;
            heldSinceNanos = nanoTime.getAsLong();
            core.handle(new Input.WarmingUp(true));
        }
    }
}
