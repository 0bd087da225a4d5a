package org.lockstep.ensemble.core.member;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.Input;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.Slot;
import org.lockstep.ensemble.core.Standing;
import org.lockstep.ensemble.core.context.Context;
import org.lockstep.ensemble.core.context.Peers;
import org.lockstep.ensemble.core.election.Joining;
import org.lockstep.ensemble.core.following.Outside;

/** A process outside every view. It waits, catches up, follows a member, or installs a view from its disk. */
@NullMarked
final class OutOfView implements RoleHandler {
    private final Context context;
    private final Lifecycle lifecycle;
    private final Outside outside;
    private final Joining joining;

    OutOfView(Context context, Lifecycle lifecycle, Outside outside, Joining joining) {
        this.context = context;
        this.lifecycle = lifecycle;
        this.outside = outside;
        this.joining = joining;
    }

    @Override
    public void tick(boolean diskIsStuck) {
        if (outside.onlyFollows() && lifecycle.role().servesClients() && outside.isUpToDate()) {
            context.schedule.tickBy(context.now + context.options.resendNanos());
        } else {
            context.schedule.unsettle();
        }
        if (lifecycle.isInstalling()) {
            outside.greet(lifecycle.greeting()); // the others wait for it to begin the view
            return;
        }
        Outside.Wish wish = outside.tick(lifecycle.greeting(), lifecycle.decided());
        if (outside.feederId() != Peers.NOBODY && isFeederOfKnownView()) {
            lifecycle.bindToHistory();
        }
        if (wish == Outside.Wish.COORDINATE && lifecycle.mayCoordinate()) {
            outside.backOff();
            lifecycle.coordinate(null, () -> outside.waitedNanos() > context.options.restartGraceNanos());
        }
    }

    private boolean isFeederOfKnownView() {
        return context.peers.liveViewOf(outside.feederId()) <= lifecycle.decidedViewId();
    }

    @Override
    public void onData(MemberId from, Message.Data data) {
        if (!lifecycle.isInstalling()) {
            joining.mending().onData(data);
        }
    }

    @Override
    public void onLacking(MemberId from, Message.Lacking lacking) {
        if (!lifecycle.isInstalling()) {
            joining.mending().onLacking(from, lacking);
        }
    }

    @Override
    public void onTransfer(Message.Transfer transfer) {
        if (lifecycle.isElecting(transfer.value().viewId())) {
            outside.postponeProbes();
            lifecycle.bindToHistory();
            joining.onTransfer(transfer);
        }
    }

    @Override
    public void onToFollower(MemberId from, Message.ToFollower message) {
        if (lifecycle.isInstalling()) {
            if (message instanceof Message.Feed feed) {
                outside.skip(from, feed); // it is requested again if the view does not begin here
            }
            return;
        }
        outside.onMessage(from, message, lifecycle.decided());
        if (outside.newestView() != null) {
            lifecycle.learnDecided(outside.newestView());
        }
    }

    @Override
    public void onConnection(int serverId, boolean up) {
        outside.onConnection(serverId, up);
    }

    @Override
    public void handle(Input.OfOutsider input) {
        switch (input) {
            case Input.SkippedFeed skipped -> outside.skip(skipped.from(), skipped.feed());
            case Input.Staged(Message.Transfer transfer) -> {
                if (lifecycle.isElecting(transfer.value().viewId())) {
                    joining.onStaged(transfer);
                }
            }
            case Input.FetchFailed failed -> outside.onFetchFailed(failed.stream());
            case Input.MissingRead read -> {
                if (!lifecycle.isInstalling()) {
                    sendMissing(read);
                }
            }
        }
    }

    private void sendMissing(Input.MissingRead read) {
        long[] last = read.lacking().has().toArray();
        for (Slot slot : read.slots()) {
            int rank = slot.position().rank();
            context.out.send(read.serverId(), new Message.Data(slot, last[rank]));
            last[rank] = slot.position().index();
        }
    }

    @Override
    public void onFlushedAll(long token) {
        if (!lifecycle.isInstalling()) {
            joining.flushedAll(token);
        }
        outside.flushedAll(token);
    }

    @Override
    public boolean mayTakeMore() {
        return outside.mayTakeMore();
    }

    @Override
    public void submit(byte[] payload) {
        if (lifecycle.role().servesClients()) {
            outside.submit(payload);
        } else {
            RoleHandler.super.submit(payload);
        }
    }

    @Override
    public void ownAttemptFailed() {
        outside.failed();
    }

    @Override
    public void rivalIsActive() {
        outside.postponeProbes();
        outside.backOff();
    }

    @Override
    public Standing standing(Standing.Contacts contacts) {
        return new Standing(
                List.of(),
                List.of(),
                List.of(),
                outside.feederId(),
                context.lagReports.standbys(true),
                false,
                contacts);
    }
}
