package org.lockstep.ensemble.codec;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.ViewRecord;

/** Keeps the views that a peer's release cannot decode off one connection. */
@NullMarked
public final class MessageFilter {
    private final int version;
    private boolean droppedFeed;

    public MessageFilter(int version) {
        this.version = version;
    }

    /**
     * {@link Message.Fenced} tells a follower to resend the writes that it has not seen in its feed. After a dropped
     * feed some of those may be in the log already, so no fence follows on this connection. On the next one, the
     * follower subscribes again and ignores the fences of its earlier streams.
     */
    public boolean passes(Message message) {
        if (version == ProtocolVersions.NEWEST) {
            return true;
        }
        ViewRecord view = newestView(message);
        if (view != null && ProtocolVersions.neededAt(view.featureLevel()) > version) {
            droppedFeed |= message instanceof Message.Feed;
            return false;
        }
        return !(droppedFeed && message instanceof Message.Fenced);
    }

    private static @Nullable ViewRecord newestView(Message message) {
        return switch (message) {
            case Message.Data _, Message.RowUpdate _, Message.Lease _, Message.Ping _, Message.ToFeeder _ -> null;
            case Message.Feed feed ->
                feed.views().isEmpty() ? null : feed.views().getLast();
            case Message.Prepare prepare -> prepare.previous();
            case Message.Promise promise -> promise.accepted();
            case Message.Accept accept -> accept.value();
            case Message.Decided decided -> decided.view();
            case Message.TransferRequest request -> request.value();
            case Message.Transfer transfer -> transfer.value();
            case Message.Refused _, Message.Accepted _, Message.JoinReady _, Message.JoinRequest _ -> null;
            case Message.Behind _, Message.Fenced _, Message.Lacking _, Message.Resume _, Message.Status _ -> null;
            case Message.Settings _, Message.Lag _, Message.CommitLimit _, Message.Obstacle _, Message.Clock _ -> null;
        };
    }
}
