package org.lockstep.server;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.ServerSettings;
import org.lockstep.ensemble.core.ServerSettings.Activation;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.metrics.EventTag;
import org.lockstep.metrics.Events;
import org.lockstep.replica.Replica;
import org.lockstep.server.admin.SettingsStatus;
import org.lockstep.server.config.FeatureLevelConfig;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.server.config.Setting;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes this server's replicated settings to the replica, and logs what is in force and who disagrees. On the main
 * loop.
 */
@NullMarked
final class SettingsWatch {
    private static final Logger LOG = LoggerFactory.getLogger(SettingsWatch.class);
    /** A difference that ends sooner than this was only a change on its way into force. */
    private static final int CHECKS_BEFORE_WARNING = 8;

    private static final String MAX_UNSYNCED_KEY = "maxUnsyncedMillis";

    private final Supplier<ServerConfig> config;
    private final Replica replica;
    private final long startNanos;
    private final IntConsumer levelReached;
    private @Nullable SharedSettings logged;
    private List<String> differences = List.of();
    private int unchangedChecks;
    private boolean warned;

    /**
     * Configures {@code replica}, which has not started yet.
     *
     * @param startNanos when this server was started, by {@link System#nanoTime}
     * @param levelReached receives the feature level that the data directory must be marked with
     */
    SettingsWatch(Supplier<ServerConfig> config, Replica replica, long startNanos, IntConsumer levelReached) {
        this.config = config;
        this.replica = replica;
        this.startNanos = startNanos;
        this.levelReached = levelReached;
        configure();
        replica.configuration()
                .announce(MAX_UNSYNCED_KEY, Integer.toString(config.get().maxUnsyncedMillis()));
    }

    private void configure() {
        ServerConfig now = config.get();
        FeatureLevelConfig level = now.featureLevel();
        boolean waited = System.nanoTime() - startNanos >= TimeUnit.MILLISECONDS.toNanos(level.delayMillis());
        Activation automatic = waited ? Activation.READY : Activation.WAITING;
        replica.configuration()
                .announce(ServerSettings.LACKS_HEAP_FOR_KEEPER, Boolean.toString(now.lacksHeapForKeeper()));
        replica.configuration().configure(now.sharedSettings(), level.automatic() ? automatic : Activation.REQUESTED);
    }

    /** To be called periodically, and several times a second after a change. */
    void check() {
        try {
            step();
        } catch (RuntimeException e) {
            LOG.warn("Cannot check the replicated settings", e);
        }
    }

    private void step() {
        configure();
        int level = replica.state().featureLevel();
        if (level > SharedSettings.LEVEL_MIN) { // a blank state has the lowest level, whatever its ensemble has
            levelReached.accept(level);
        }
        if (replica.status().decided() == null) {
            return;
        }
        SettingsStatus status = status(config.get(), replica);
        logChanges(status.inForce());
        logDifferences(status);
    }

    static SettingsStatus status(ServerConfig config, Replica replica) {
        List<Integer> serverIds =
                config.ensemble().servers().stream().map(server -> server.id()).toList();
        return SettingsStatus.of(
                replica.configuration().inForce(),
                serverIds,
                replica.configuration()::announced,
                maxUnsyncedMillis(config, replica),
                replica.state().keeperExtensions().isBlocked());
    }

    private static int maxUnsyncedMillis(ServerConfig config, Replica replica) {
        return config.ensemble().voterIds().stream()
                .map(replica.configuration()::announced)
                .filter(Objects::nonNull)
                .map(settings -> settings.details().getOrDefault(MAX_UNSYNCED_KEY, ""))
                .filter(text -> text.matches("[0-9]{1,9}"))
                .mapToInt(Integer::parseInt)
                .max()
                .orElse(config.maxUnsyncedMillis());
    }

    private void logChanges(SharedSettings inForce) {
        ViewRecord newest = replica.status().decided();
        if (newest == null || ViewRecord.isOutdated(newest) || newest.featureLevel() != inForce.featureLevel()) {
            return; // an empty or lagging server does not know yet what is in force
        }
        SharedSettings before = logged;
        logged = inForce;
        if (before == null || before.featureLevel() != inForce.featureLevel()) {
            logLevel(inForce.featureLevel());
        }
        if (before == null || before.equals(inForce)) {
            return;
        }
        inForce.asConfig().forEach((key, value) -> {
            boolean refused = key.equals(Setting.KEEPER_EXTENSIONS.key())
                    && replica.state().keeperExtensions().isBlocked();
            if (!refused && !value.equals(before.asConfig().get(key))) {
                Events.info(
                        LOG,
                        EventTag.SETTINGS.withKey(key + "=" + value + " in view " + newest.viewId()),
                        "{}={} is now in force, was {}",
                        key,
                        value,
                        before.asConfig().get(key));
            }
        });
        FsyncPolicy policy = inForce.fsyncPolicy();
        if (policy != before.fsyncPolicy() && policy.isLazy()) {
            LOG.warn(
                    "fsync policy {} is UNSAFE: {}",
                    policy.key(),
                    policy.loss(maxUnsyncedMillis(config.get(), replica)));
        }
    }

    private void logLevel(int level) {
        FeatureLevelConfig configured = config.get().featureLevel();
        EventTag tag = EventTag.SETTINGS.withKey("level " + level);
        if (level > configured.highest()) {
            Events.warn(
                    LOG,
                    tag,
                    "Feature level {} is active and cannot be lowered: featureLevel={} has no effect",
                    level,
                    configured.highest());
        } else if (level == SharedSettings.LEVEL_MAX) {
            Events.info(LOG, tag, "Feature level {} is active", level);
        } else if (configured.automatic()) {
            Events.info(
                    LOG,
                    tag,
                    "Feature level {} is active, so you can still go back to a release that supports it. The highest"
                            + " level that all servers allow, at most {}, is activated once every voter has run for"
                            + " {} s; featureLevel={} prevents that",
                    level,
                    configured.highest(),
                    configured.delayMillis() / 1000,
                    level);
        } else {
            Events.info(
                    LOG,
                    tag,
                    "Feature level {} is active. This server has featureLevel={}, so the level rises no higher than"
                            + " that; this release supports level {}",
                    level,
                    configured.highest(),
                    SharedSettings.LEVEL_MAX);
        }
    }

    private void logDifferences(SettingsStatus status) {
        if (!status.differences().equals(differences)) {
            differences = status.differences();
            unchangedChecks = 0;
        } else if (unchangedChecks < CHECKS_BEFORE_WARNING && ++unchangedChecks == CHECKS_BEFORE_WARNING) {
            if (!differences.isEmpty()) {
                LOG.warn("Replicated settings differ: {}. {}", String.join("; ", differences), status.remedy());
            } else if (warned) {
                LOG.info("All reachable servers now agree on the replicated settings");
            }
            warned = !differences.isEmpty();
        }
    }
}
