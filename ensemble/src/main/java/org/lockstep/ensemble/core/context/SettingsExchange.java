package org.lockstep.ensemble.core.context;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.ServerSettings;
import org.lockstep.ensemble.core.ServerSettings.Activation;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.ensemble.core.ViewRecord;

/**
 * Sends this server's settings to the others, and derives the settings of the next view from everybody's.
 *
 * <p>One voter can make a setting stricter, but relaxing it takes all of them. So no voter ever serves with weaker
 * guarantees than it is configured for, and a rolling change switches exactly once. A voter that cannot be reached
 * counts as wanting what is in force. The level rises to the highest that all running servers allow. The successor
 * of a view that this release does not serve has the lowest level that it does, whoever is missing.
 */
@NullMarked
public final class SettingsExchange {
    private static final long NEVER = Long.MIN_VALUE / 2;

    private final Context context;
    private Message.@Nullable Settings own;
    private long sentAt = NEVER;

    SettingsExchange(Context context) {
        this.context = context;
    }

    /** Replaces this server's settings; the others receive them with the next tick. */
    public void configure(ServerSettings settings) {
        if (own == null || !own.settings().equals(settings)) {
            own = new Message.Settings(settings);
            sentAt = NEVER;
        }
    }

    /**
     * Repeats the settings in case they were lost: often outside a view, where a coordinator may need them at any time.
     */
    public void tick(boolean inView) {
        long interval = inView ? context.options.failureTimeoutNanos() : context.options.resendNanos();
        if (own != null && context.now - sentAt >= interval) {
            sentAt = context.now;
            context.broadcast(own);
        }
    }

    /** Sends the settings to one server, once the record {@code afterRecord} is stored (0: at once). */
    public void sendTo(int serverId, long afterRecord) {
        if (own != null && serverId != context.self.serverId()) {
            context.out.sendAfter(afterRecord, serverId, own);
        }
    }

    /** The settings of the process that runs on this server now; null if it is unreachable or has sent none. */
    public @Nullable ServerSettings of(int serverId) {
        if (serverId == context.self.serverId()) {
            return own == null ? null : own.settings();
        }
        Peers.Peer peer = context.peers.of(serverId);
        return peer != null && context.peers.hears(serverId) ? peer.settings : null;
    }

    /** Whether the successor of {@code view} would have other settings, so that a view change is worthwhile. */
    public boolean isChangeDue(ViewRecord view) {
        List<Integer> voterIds = context.electorate.voterIds();
        for (int serverId : voterIds) {
            ServerSettings settings = of(serverId);
            // Runs on every tick, and nearly always all voters want what is in force.
            if (settings != null && !settings.wanted().equals(view.settings())) {
                return !Objects.equals(next(view, voterIds), view.settings());
            }
        }
        return false;
    }

    /**
     * The settings of the next view.
     *
     * @param previous the view before it; null for the first
     * @param voterIds the voters of the next view; for the first view, its founders
     */
    public SharedSettings next(@Nullable ViewRecord previous, List<Integer> voterIds) {
        return next(previous, voterIds, false);
    }

    /** @param skipsDelay whether the level rises without waiting for {@code featureLevelDelay} */
    public SharedSettings next(@Nullable ViewRecord previous, List<Integer> voterIds, boolean skipsDelay) {
        List<ServerSettings> known = known(voterIds);
        boolean complete = known.size() == voterIds.size();
        SharedSettings current = previous == null ? null : previous.settings();
        SharedSettings wanted = known.stream()
                .map(ServerSettings::wanted)
                .reduce(SharedSettings::stricter)
                .orElseGet(() -> Objects.requireNonNullElse(
                        current, SharedSettings.of(SharedSettings.LEVEL_OLDEST_SERVED, context.options.policy())));
        if (current != null && current.keeperExtensions() && keepsKeeperExtensions(known, voterIds.size())) {
            wanted = wanted.withLevel3Settings(wanted.journalBytes(), true);
        }
        int level = Math.max(ViewRecord.levelOf(previous), SharedSettings.LEVEL_OLDEST_SERVED);
        if (complete && previous == null) {
            level = Math.max(level, wanted.featureLevel());
        } else if (complete && (skipsDelay || isActivationDue(known))) {
            level = Math.max(level, allowedByAll(wanted.featureLevel()));
        }
        return (complete || current == null ? wanted : wanted.stricter(current)).withFeatureLevel(level);
    }

    /** Whether a running server allows no level that this release serves. It must then choose the successor. */
    public boolean isHeldBack(ViewRecord view) {
        return ViewRecord.isOutdated(view)
                && known(List.copyOf(context.electorate.serverIds())).stream()
                        .anyMatch(server -> server.wanted().featureLevel() < SharedSettings.LEVEL_OLDEST_SERVED);
    }

    /** These settings, or stricter ones if that future member wanted them before it fell silent. */
    public SharedSettings heeding(MemberId member, SharedSettings settings) {
        Peers.Peer peer = context.peers.of(member.serverId());
        ServerSettings silent =
                peer != null && member.equals(peer.member) && !context.peers.hears(member) ? peer.settings : null;
        if (silent == null) {
            return settings;
        }
        SharedSettings wanted = silent.wanted();
        if (silent.lacksHeapForKeeper()) {
            wanted = wanted.withLevel3Settings(wanted.journalBytes(), true); // see keepsKeeperExtensions
        }
        return settings.stricter(wanted).withFeatureLevel(settings.featureLevel());
    }

    /** Turning them off disconnects their clients everywhere, so small heaps do that only if writes depend on them. */
    private boolean keepsKeeperExtensions(List<ServerSettings> known, int voters) {
        long others = voters
                - known.stream().filter(ServerSettings::lacksHeapForKeeper).count();
        return others >= Math.max(voters / 2 + 1, context.electorate.minView(voters))
                && known.stream().allMatch(voter -> voter.wanted().keeperExtensions() || voter.lacksHeapForKeeper());
    }

    private List<ServerSettings> known(List<Integer> serverIds) {
        List<ServerSettings> known = new ArrayList<>(serverIds.size());
        for (int serverId : serverIds) {
            ServerSettings settings = of(serverId);
            if (settings != null) {
                known.add(settings);
            }
        }
        return known;
    }

    private static boolean isActivationDue(List<ServerSettings> voters) {
        return voters.stream().anyMatch(voter -> voter.activation() == Activation.REQUESTED)
                || voters.stream().noneMatch(voter -> voter.activation() == Activation.WAITING);
    }

    /** A running observer is not cut off by an upgrade, and a departing voter has to accept the view. */
    private int allowedByAll(int wantedLevel) {
        int level = wantedLevel;
        for (int serverId : context.electorate.serverIds()) {
            ServerSettings settings = of(serverId);
            if (settings != null) {
                level = Math.min(level, settings.wanted().featureLevel());
            } else if (context.peers.hears(serverId)) {
                return SharedSettings.LEVEL_OLDEST_SERVED; // its settings have not arrived yet
            }
        }
        return level;
    }
}
