package org.lockstep.ensemble.sim;

import java.util.Arrays;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.lockstep.ensemble.codec.MessageTranslator;
import org.lockstep.ensemble.codec.ProtocolVersions;
import org.lockstep.ensemble.core.EnsembleOptions;
import org.lockstep.ensemble.core.Input;
import org.lockstep.ensemble.core.LagOptions;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.ServerSettings;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.member.EnsembleMember;
import org.lockstep.fsync.FsyncPolicy;

/**
 * Each server's configuration and release. {@link Fault#OTHER_SETTINGS} restarts a server with another fsync policy and
 * failure timeout. In an upgrade run it restarts the server with the other release instead; the older one speaks
 * protocol version 2 and knows feature level 1, or version 3 and level 2.
 */
final class SimSettings {
    private static final long LONG_TIMEOUT_NANOS = 4 * SimConfig.SECOND;

    private final Simulation simulation;
    private final SimConfig config;
    private final boolean upgrades;
    private final int level;
    private final int oldLevel;
    private final FsyncPolicy[] policies;
    private final boolean[] patient;
    private final boolean[] old;
    private final MessageTranslator[][] translators;
    private FsyncPolicy target;
    private int pinnedId = -1;
    private long restartGraceNanos = SimConfig.RESTART_GRACE_NANOS;

    SimSettings(Simulation simulation, SimConfig config) {
        this.simulation = simulation;
        this.config = config;
        boolean changes = config.trouble().faults().contains(Fault.OTHER_SETTINGS);
        upgrades = changes && !config.changesVoters() && config.seed() % 20 == 0;
        int needed = config.changesVoters() ? config.levelOfChanges() : changes || config.hasStandby() ? 2 : 0;
        boolean isNewest =
                needed == 2 ? config.seed() % 4 != 3 : needed == 0 && config.endNanos() > 0 && config.seed() % 2 == 0;
        level = isNewest ? SharedSettings.LEVEL_MAX : needed;
        oldLevel = config.seed() % 40 == 0 ? SharedSettings.LEVEL_MIN : SharedSettings.LEVEL_REPLICATED;
        policies = new FsyncPolicy[config.servers() + 1];
        patient = new boolean[policies.length];
        old = new boolean[policies.length];
        Arrays.fill(policies, config.policy());
        Arrays.fill(old, upgrades);
        target = config.policy();
        translators = new MessageTranslator[policies.length][policies.length];
        for (int a = 1; a < policies.length; a++) {
            for (int b = a; b < policies.length; b++) {
                connected(a, b);
            }
        }
    }

    EnsembleOptions options(int serverId) {
        long timeoutNanos = patient[serverId] ? LONG_TIMEOUT_NANOS : SimConfig.FAILURE_TIMEOUT_NANOS;
        EnsembleOptions options = config.options(serverId, policies[serverId], timeoutNanos, restartGraceNanos);
        return serverId == pinnedId
                ? options.withLag(new LagOptions(options.lag().timeoutNanos(), true))
                : options;
    }

    /** That server has standby=true from its next start on. */
    void pin(int serverId) {
        pinnedId = serverId;
    }

    /** For the processes that start from now on. */
    void setRestartGrace(long nanos) {
        restartGraceNanos = nanos;
    }

    void configure(int serverId, EnsembleMember core) {
        if (old[serverId] ? oldLevel > SharedSettings.LEVEL_MIN : level > 0) {
            SharedSettings wanted = SharedSettings.of(old[serverId] ? oldLevel : level, policies[serverId]);
            core.handle(new Input.Configure(new ServerSettings(wanted, ServerSettings.Activation.READY, Map.of())));
        }
    }

    /** What arrives when {@code message} is sent between these servers; null for nothing. */
    Message translate(int from, int to, Message message) {
        return old[from] || old[to] ? translators[from][to].translate(message) : message;
    }

    /** These servers have a new connection. */
    void connected(int a, int b) {
        translators[a][b] = new MessageTranslator(ProtocolVersions.neededAt(oldLevel));
        translators[b][a] = new MessageTranslator(ProtocolVersions.neededAt(oldLevel));
    }

    /** Chooses the release of a server that is down. */
    void setOldRelease(int serverId, boolean isOld) {
        old[serverId] = isOld;
    }

    /** Changes the configuration of a server that has just been stopped. */
    void change(int serverId) {
        SplittableRandom random = simulation.random();
        if (upgrades) {
            // Going back is safe only while another voter holds the level down.
            boolean heldBack = IntStream.rangeClosed(1, config.members()).anyMatch(id -> id != serverId && old[id]);
            old[serverId] = heldBack && random.nextInt(4) == 0;
            return;
        }
        patient[serverId] = random.nextInt(3) == 0;
        if (level >= 2) {
            target =
                    random.nextInt(4) == 0 ? FsyncPolicy.values()[random.nextInt(FsyncPolicy.values().length)] : target;
            policies[serverId] = target;
        }
    }

    /** The faults end: long timeouts would only slow the recovery, and an old observer could not follow. */
    void calm() {
        for (int id = 1; id < policies.length; id++) {
            if (patient[id] || old[id]) {
                simulation.node(id).kill(false);
                patient[id] = false;
                old[id] = false;
            }
        }
    }

    /** No voter serves under a weaker policy than it is configured for. */
    void checkMember(int serverId, ViewRecord view) {
        if (ViewRecord.policyOf(view, policies[serverId]).number() > policies[serverId].number()) {
            throw new SimulationFailure(
                    "server " + serverId + " is configured for " + policies[serverId] + ", but begins " + view);
        }
        if (old[serverId] && view.featureLevel() > oldLevel) {
            throw new SimulationFailure("server " + serverId + " runs the old release, but begins " + view);
        }
    }
}
