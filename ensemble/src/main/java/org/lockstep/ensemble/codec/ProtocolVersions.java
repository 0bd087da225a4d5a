package org.lockstep.ensemble.codec;

import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.Extent;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.Progress;
import org.lockstep.ensemble.core.ServerSettings;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.ensemble.core.StandbyReason;
import org.lockstep.ensemble.core.ViewRecord;

/**
 * The versions of the peer protocol that this build speaks, and what may be sent in each. Version 3 adds servers'
 * settings, views with settings, the duration of a lease, and the messages about standby voters. Version 4 adds
 * clock readings, the progress in a promise, the position in a join request, short streams, and the views and
 * settings of feature level 3. Version 5 adds the views of feature level 4, the promise after an orderly stop, and what
 * concerns slow disks. Version 6 adds the views of feature level 5, histories, the extent in a promise, and obstacles.
 * Version 7 adds the views of feature level 6, and the standby reasons for a low disk and a relapse.
 * Version 8 adds the views of feature level 7. Version 9 adds those of level 8, the trims of their histories,
 * the last index of each sender in a promise, and the standby reason for a recovery.
 * Version 10 adds the views of level 9.
 */
@NullMarked
public final class ProtocolVersions {
    public static final int OLDEST = 2;
    public static final int NEWEST = 10;

    private static final int WITH_SETTINGS = 3;
    private static final int WITH_CLOCKS = 4;
    private static final int WITH_TABLES = 4;
    private static final int WITH_SESSION_PROGRESS = 5;
    private static final int WITH_HISTORIES = 6;
    private static final int WITH_SESSION_STEPS = 7;
    private static final int WITH_LARGE_QUOTAS = 8;
    private static final int WITH_APPLIED_SLOTS = 9;
    private static final int WITH_RANDOM_PASSWORDS = 10;

    private ProtocolVersions() {}

    /** The oldest version in which a server can take part in an ensemble at this feature level. */
    public static int neededAt(int featureLevel) {
        if (featureLevel >= SharedSettings.LEVEL_RANDOM_PASSWORDS) {
            return WITH_RANDOM_PASSWORDS;
        }
        if (featureLevel >= SharedSettings.LEVEL_APPLIED_SLOTS) {
            return WITH_APPLIED_SLOTS;
        }
        if (featureLevel >= SharedSettings.LEVEL_LARGE_QUOTAS) {
            return WITH_LARGE_QUOTAS;
        }
        if (featureLevel >= SharedSettings.LEVEL_SESSION_STEPS) {
            return WITH_SESSION_STEPS;
        }
        if (featureLevel >= SharedSettings.LEVEL_HISTORIES) {
            return WITH_HISTORIES;
        }
        if (featureLevel >= SharedSettings.LEVEL_SESSION_PROGRESS) {
            return WITH_SESSION_PROGRESS;
        }
        if (featureLevel >= SharedSettings.LEVEL_TABLES) {
            return WITH_TABLES;
        }
        return featureLevel >= SharedSettings.LEVEL_REPLICATED ? WITH_SETTINGS : OLDEST;
    }

    /** What to send in place of {@code message} on a connection of this version; null if it has no equivalent there. */
    public static @Nullable Message translate(Message message, int version) {
        if (version >= NEWEST) {
            return message;
        }
        ViewRecord view = newestView(message);
        if (view != null && neededAt(view.featureLevel()) > version) {
            return null;
        }
        if (version >= WITH_APPLIED_SLOTS) {
            return message;
        }
        if (message instanceof Message.Status status
                && status.lineage().histories().stream().anyMatch(history -> history.trim() != null)) {
            return null;
        }
        if (message instanceof Message.Promise promise && ProgressCodec.hasSlots(promise.progress())) {
            return translate(withLastSlotOnly(promise), version);
        }
        if (message instanceof Message.Lag lag) {
            Map<Integer, StandbyReason> reasons = new TreeMap<>(lag.reasons());
            reasons.replaceAll((serverId, reason) -> translate(reason, version));
            return version >= WITH_SETTINGS ? new Message.Lag(reasons) : null;
        }
        return version >= WITH_HISTORIES ? message : translateVersion6(message, version);
    }

    private static StandbyReason translate(StandbyReason reason, int version) {
        return switch (reason) {
            case LOW_DISK -> version >= WITH_SESSION_STEPS ? reason : StandbyReason.PINNED;
            case RELAPSED -> version >= WITH_SESSION_STEPS ? reason : StandbyReason.STALLED;
            case RECOVERED -> StandbyReason.STALLED;
            case SLOW_DISK -> version >= WITH_SESSION_PROGRESS ? reason : StandbyReason.BUSY;
            default -> reason;
        };
    }

    private static @Nullable Message translateVersion6(Message message, int version) {
        if (message instanceof Message.Status status) {
            return new Message.Status(
                    status.liveViewId(), status.decidedViewId(), status.blank(), status.cutOff(), status.answers());
        }
        if (message instanceof Message.Promise promise && promise.progress().extent() != null) {
            Progress progress = promise.progress();
            return translate(
                    withProgress(
                            promise, new Progress(progress.applied(), progress.formerMark(), progress.closedCleanly())),
                    version);
        }
        if (message instanceof Message.Obstacle) {
            return null;
        }
        return version >= WITH_SESSION_PROGRESS ? message : translateVersion5(message, version);
    }

    private static @Nullable Message translateVersion5(Message message, int version) {
        if (message instanceof Message.Promise promise && promise.progress().closedCleanly()) {
            Progress progress = promise.progress();
            return translate(withProgress(promise, new Progress(progress.applied(), progress.formerMark())), version);
        }
        if (message instanceof Message.CommitLimit) {
            return null;
        }
        if (version >= WITH_CLOCKS) {
            return message;
        }
        if (message instanceof Message.ClockQuery || message instanceof Message.ClockReading) {
            return null;
        }
        if (message instanceof Message.Promise promise && !promise.progress().equals(Progress.NONE)) {
            return withProgress(promise, Progress.NONE);
        }
        if (message instanceof Message.JoinRequest request) {
            return new Message.JoinRequest(request.decidedViewId(), request.ifNeeded());
        }
        if (version >= WITH_SETTINGS) {
            return message instanceof Message.Settings sent ? withoutLevel3Settings(sent.settings()) : message;
        }
        if (message instanceof Message.Lease lease) {
            return new Message.Lease(lease.asked(), lease.granted(), lease.grantedTo());
        }
        boolean tooNew = message instanceof Message.Settings || message instanceof Message.Ping;
        return tooNew ? null : message;
    }

    private static Message withLastSlotOnly(Message.Promise promise) {
        Progress progress = promise.progress();
        Extent extent = Objects.requireNonNull(progress.extent());
        Extent older = new Extent(extent.installedViewId(), extent.stable().lastSlotOnly());
        return withProgress(
                promise, new Progress(progress.applied(), progress.formerMark(), progress.closedCleanly(), older));
    }

    private static Message withProgress(Message.Promise promise, Progress progress) {
        return new Message.Promise(
                promise.viewId(),
                promise.ballot(),
                promise.report(),
                promise.acceptedBallot(),
                promise.accepted(),
                progress);
    }

    private static Message withoutLevel3Settings(ServerSettings settings) {
        return new Message.Settings(new ServerSettings(
                settings.wanted().withoutLevel3Settings(), settings.activation(), settings.details()));
    }

    private static @Nullable ViewRecord newestView(Message message) {
        if (message instanceof Message.Prepare prepare) {
            return prepare.previous();
        } else if (message instanceof Message.Promise promise) {
            return promise.accepted();
        } else if (message instanceof Message.Accept accept) {
            return accept.value();
        } else if (message instanceof Message.Decided decided) {
            return decided.view();
        } else if (message instanceof Message.TransferRequest request) {
            return request.value();
        } else if (message instanceof Message.Feed feed && !feed.views().isEmpty()) {
            return feed.views().get(feed.views().size() - 1);
        }
        return null;
    }
}
