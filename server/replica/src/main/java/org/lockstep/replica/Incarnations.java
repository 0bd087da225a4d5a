package org.lockstep.replica;

import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.Input;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.Recovered;
import org.lockstep.ensemble.core.Role;
import org.lockstep.ensemble.core.Transport;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.member.EnsembleMember;
import org.lockstep.replica.apply.Applier;
import org.lockstep.replica.catchup.FollowedCopy;
import org.lockstep.replica.catchup.SupersededState;
import org.lockstep.replica.checkpoint.Checkpoints;
import org.lockstep.replica.disk.LogSide;
import org.lockstep.replica.disk.LostWrites;
import org.lockstep.replica.loop.FailStop;
import org.lockstep.replica.loop.MainLoop;
import org.lockstep.replica.replay.Replay;
import org.lockstep.replica.view.CurrentView;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.state.membership.Membership;

/**
 * Starts and ends this server's incarnations. After an exclusion the next one starts in the same replica. A new state,
 * or a change between voter and observer, needs a new replica. On the main event loop, except for {@link #start}.
 */
@NullMarked
final class Incarnations {
    /** Connects a new core to the parts that execute its effects. */
    interface Factory {
        Incarnation create(Incarnations incarnations, EnsembleMember core, FollowedCopy followed);
    }

    private final MainLoop loop;
    private final CurrentIncarnation current;
    private final Factory factory;
    private final ReplicaResources resources;
    private final StateMachine state;
    private final LogSide log;
    private final Applier applier;
    private final CurrentView view;
    private final Checkpoints checkpoints;
    private final Replay replay;
    private final CatchUp catchUp;
    private final FailStop fatal;
    private long membershipVersion;
    /** The decided view at the last {@link #followMembership}. */
    private @Nullable ViewRecord checkedView;

    Incarnations(
            MainLoop loop,
            CurrentIncarnation current,
            Factory factory,
            ReplicaResources resources,
            StateMachine state,
            LogSide log,
            Applier applier,
            CurrentView view,
            Checkpoints checkpoints,
            Replay replay,
            CatchUp catchUp,
            FailStop fatal) {
        this.loop = loop;
        this.current = current;
        this.factory = factory;
        this.resources = resources;
        this.state = state;
        this.log = log;
        this.applier = applier;
        this.view = view;
        this.checkpoints = checkpoints;
        this.replay = replay;
        this.catchUp = catchUp;
        this.fatal = fatal;
    }

    void start(Recovered found, Runnable startTimers) {
        membershipVersion = state.membership().version();
        Incarnation first = create(found);
        Transport connections = resources.connect(first.core(), first);
        loop.execute(fatal.guard("start", () -> {
            startTimers.run();
            begin(first, connections);
        }));
    }

    private Incarnation create(Recovered found) {
        Position applied = applier.applied();
        EnsembleMember core = resources.begin(found.withApplied(applier.appliedSlots()));
        Incarnation created = factory.create(this, core, catchUp.begin(applied));
        current.set(created);
        created.reset(found);
        return created;
    }

    private void begin(Incarnation created, @Nullable Transport connections) {
        created.start(
                connections,
                catchUp.newTransfers(created, applier.lostWrites(), this::stateReceived, this::discardStateFor, fatal));
    }

    /** Passes a change of membership on to the core. To be called after requests were applied. */
    void followMembership() {
        Membership now = state.membership();
        EnsembleMember core = current.core();
        ViewRecord decided = core.status().decided();
        boolean changed = now.version() != membershipVersion;
        if (applier.isInSlot() || !changed && decided == checkedView) {
            return;
        }
        membershipVersion = now.version();
        checkedView = decided;
        if (changed) {
            core.handle(new Input.Adopt(resources.adopt(now)));
        }
        // An exclusion that waits behind deliveries makes this check itself.
        if (!current.get().isLive()
                && !(core.status().role() instanceof Role.Excluded)
                && resources.hasOtherRole(decided)) {
            switchVoterAndObserver();
        }
    }

    void excluded(Role.Excluded role, String cause, @Nullable ViewRecord decided) {
        current.get().abort();
        checkpoints.enter(null);
        view.leave(role, cause);
        if (!current.core().isOutvoted() && resources.hasOtherRole(decided)) {
            switchVoterAndObserver();
            return;
        }
        log.reopen(found -> log.execute(stored -> {
            stored.flushAll();
            loop.execute(fatal.guard("new incarnation", () -> checkpointThenBegin(found)));
        }));
    }

    /** What the next incarnation follows is stored from its checkpoint on, so that must be up to date. */
    private void checkpointThenBegin(Recovered found) {
        if (current.isStopping()) {
            return;
        }
        checkpoints.writeAll(() -> {
            if (current.isStopping()) {
                return;
            }
            if (current.core().isOutvoted()) {
                startOver("it is reinitializing, to move its data aside");
            } else if (checkpoints.lacksSpace()) {
                startOver("it is reinitializing from its last checkpoint, because it has no space for a new one");
            } else {
                Incarnation next = create(found);
                begin(next, resources.connect(next.core(), next));
            }
        });
    }

    /** Another server's state has arrived, as of {@code at}. */
    private void stateReceived(Position at, LostWrites before) {
        endReplica("it is reinitializing with the state of another server, as of " + at);
        applier.lostWrites().addAll(before);
        byte[] lost = applier.lostWrites().encode();
        log.execute(stored -> {
            stored.putRecord(LostWrites.RECORD, lost);
            stored.beginCopy(at);
            resources.startOver();
        });
    }

    private Optional<String> discardStateFor(Position evidence, Position offered) {
        EnsembleMember core = current.core();
        Optional<String> reasonToKeep = SupersededState.reasonToKeep(
                core.status().decided(),
                core.self().serverId(),
                core.standing().contacts().heardProcesses(),
                evidence,
                applier.applied(),
                offered);
        if (reasonToKeep.isPresent()) {
            return reasonToKeep;
        }
        endReplica("it is reinitializing, to make room for the state of another server");
        log.execute(stored -> {
            resources.discardStateOnClose();
            resources.startOver();
        });
        return Optional.empty();
    }

    /** Reopens everything as a restart would, which finds out what on this disk is still of use. */
    void startOver() {
        startOver("it is reinitializing, because its state does not fit the log");
    }

    private void startOver(String cause) {
        endReplica(cause);
        log.execute(stored -> resources.startOver());
    }

    /** An observer's state moves on without its log, which must record from where, or it looks like an old copy. */
    private void switchVoterAndObserver() {
        Position checkpointed = checkpoints.durableState();
        endReplica("it is reinitializing, because it has changed between voter and observer");
        log.execute(stored -> {
            FollowedCopy.goOn(stored, checkpointed);
            resources.startOver();
        });
    }

    private void endReplica(String cause) {
        current.get().end();
        replay.end();
        view.reinitialize(cause);
    }

    /** After a fatal error nothing more is sent, applied or answered. */
    void abandon() {
        current.setStopping();
        if (current.exists()) {
            current.get().abort();
            replay.end();
            view.abandon();
        }
    }
}
