package org.lockstep.replica;

import static java.util.Objects.requireNonNull;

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
import org.lockstep.replica.catchup.BaseTransfers;
import org.lockstep.replica.catchup.FollowedCopy;
import org.lockstep.replica.catchup.StateTransfers;
import org.lockstep.replica.catchup.SupersededState;
import org.lockstep.replica.catchup.TransferHolds;
import org.lockstep.replica.clock.SkewLog;
import org.lockstep.replica.disk.LostWrites;
import org.lockstep.state.membership.Membership;

/**
 * Starts and ends this server's incarnations. After an exclusion the next one starts in the same replica. A new state,
 * or a change between voter and observer, needs a new replica. On the main event loop, except for {@link #start}.
 */
@NullMarked
final class Incarnations {
    private final ReplicaParts parts;
    private final SkewLog skewLog = new SkewLog();
    private @Nullable Incarnation current;
    private long membershipVersion;
    /** The decided view at the last {@link #followMembership}. */
    private @Nullable ViewRecord checkedView;

    Incarnations(ReplicaParts parts) {
        this.parts = parts;
    }

    Incarnation current() {
        return requireNonNull(current, "the replica has not been started");
    }

    void start(Recovered found) {
        membershipVersion = parts.state.membership().version();
        Incarnation first = create(found);
        Transport connections = parts.resources.connect(first.core(), first);
        parts.loop.execute(parts.fatal.guard("start", () -> {
            parts.background.startTimers();
            begin(first, connections);
        }));
    }

    private Incarnation create(Recovered found) {
        Position applied = parts.applier.applied();
        EnsembleMember core = parts.resources.begin(found.withApplied(applied));
        FollowedCopy followed = new FollowedCopy(
                parts.log,
                parts.medium::durableState,
                applied,
                parts.background::checkpoint,
                parts.outstandingBytesMax);
        Incarnation created = new Incarnation(parts, core, followed, skewLog);
        current = created;
        parts.role.reset();
        parts.catchUpReports.reset();
        parts.settings.setCore(core);
        parts.settings.enter(found.decided());
        parts.logEffects.useInstalled(found.installed());
        parts.medium.setIncarnation(created, null);
        parts.replay.end();
        parts.own.nameOrigin(core.self().incarnation());
        return created;
    }

    private void begin(Incarnation created, @Nullable Transport connections) {
        TransferHolds holds = new TransferHolds(
                parts.loop,
                parts.medium::hold,
                parts.pacing::appliedBytes,
                parts.options.logKeptBytes(),
                parts.medium::heldBytesMax,
                (serverId, from) -> TransferHolds.hasCaughtUp(created.core(), serverId, from));
        StateTransfers states = new StateTransfers(
                parts.loop,
                parts.resources,
                holds,
                parts.catchUpReports::tookIn,
                parts.lostWrites,
                this::stateReceived,
                this::discardStateFor,
                stream -> {
                    created.core().handle(new Input.FetchFailed(stream));
                    created.scheduleTurn();
                });
        BaseTransfers bases = new BaseTransfers(
                parts.loop,
                created.core(),
                parts.log,
                created.followed(),
                parts.fatal,
                parts.options.slotBytesMax(),
                parts.options.policy(),
                states,
                parts.held,
                parts.notes,
                parts.metrics.logSyncs,
                parts.metrics.stateSyncs,
                created::scheduleTurn);
        created.start(connections, bases);
    }

    /** Passes a change of membership on to the core. To be called after requests were applied. */
    void followMembership() {
        Membership now = parts.state.membership();
        EnsembleMember core = parts.core();
        ViewRecord decided = core.status().decided();
        boolean changed = now.version() != membershipVersion;
        if (parts.applier.isInSlot() || !changed && decided == checkedView) {
            return;
        }
        membershipVersion = now.version();
        checkedView = decided;
        if (changed) {
            core.handle(new Input.Adopt(parts.resources.adopt(now)));
        }
        // An exclusion that waits behind deliveries makes this check itself.
        if (!current().isLive()
                && !(core.status().role() instanceof Role.Excluded)
                && parts.resources.hasOtherRole(decided)) {
            switchVoterAndObserver();
        }
    }

    void excluded(Role.Excluded role, String cause, ViewRecord decided) {
        current().end();
        parts.medium.setIncarnation(current(), null);
        parts.applyEffects.abort();
        parts.view.leave(role, cause);
        if (parts.resources.hasOtherRole(decided)) {
            switchVoterAndObserver();
            return;
        }
        parts.log.reopen(found -> parts.log.execute(log -> {
            log.flushAll();
            parts.loop.execute(parts.fatal.guard("new incarnation", () -> checkpointThenBegin(found, role)));
        }));
    }

    /** What the next incarnation follows is stored from its checkpoint on, so that must be up to date. */
    private void checkpointThenBegin(Recovered found, Role.Excluded before) {
        if (parts.shutdown.isStopping()) {
            return;
        }
        parts.medium.bringTo(parts.applier.applied(), () -> {
            if (!parts.shutdown.isStopping()) {
                Incarnation next = create(found);
                next.core().handle(new Input.EarlierExclusions(before.exclusions()));
                begin(next, parts.resources.connect(next.core(), next));
            }
        });
    }

    /** Another server's state has arrived, as of {@code at}. */
    private void stateReceived(Position at, LostWrites before) {
        int exclusions = endReplica("it is reinitializing with the state of another server, as of " + at);
        parts.lostWrites.addAll(before);
        byte[] lost = parts.lostWrites.encode();
        parts.log.execute(log -> {
            log.putRecord(LostWrites.RECORD, lost);
            log.beginCopy(at);
            parts.resources.startOver(exclusions);
        });
    }

    private Optional<String> discardStateFor(Position evidence, Position offered) {
        EnsembleMember core = parts.core();
        Optional<String> reasonToKeep = SupersededState.reasonToKeep(
                core.status().decided(),
                core.self().serverId(),
                core.standing().contacts().heardProcesses(),
                evidence,
                parts.applier.applied(),
                offered);
        if (reasonToKeep.isPresent()) {
            return reasonToKeep;
        }
        int exclusions = endReplica("it is reinitializing, to make room for the state of another server");
        parts.log.execute(log -> {
            parts.resources.discardStateOnClose();
            parts.resources.startOver(exclusions);
        });
        return Optional.empty();
    }

    /** Reopens everything as a restart would, which finds out what on this disk is still of use. */
    void startOver() {
        int exclusions = endReplica("it is reinitializing, because its state does not fit the log");
        parts.log.execute(log -> parts.resources.startOver(exclusions));
    }

    /** An observer's state moves on without its log, which must record from where, or it looks like an old copy. */
    private void switchVoterAndObserver() {
        Position checkpointed = parts.medium.durableState();
        int exclusions = endReplica("it is reinitializing, because it has changed between voter and observer");
        parts.log.execute(log -> {
            FollowedCopy.goOn(log, checkpointed);
            parts.resources.startOver(exclusions);
        });
    }

    /** Returns the count of exclusions for the next replica's core. */
    private int endReplica(String cause) {
        int exclusions = parts.core().status().exclusions();
        current().end();
        parts.replay.end();
        parts.view.leave(new Role.Excluded(exclusions), cause);
        return exclusions;
    }

    /** After a fatal error nothing more is sent, applied or answered. */
    void abandon() {
        if (current != null) {
            current.end();
            parts.replay.end();
            parts.applyEffects.abort();
            parts.view.abandon();
        }
    }
}
