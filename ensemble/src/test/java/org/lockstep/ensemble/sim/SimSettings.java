package org.lockstep.ensemble.sim;

import java.util.Arrays;
import java.util.Map;
import java.util.SplittableRandom;
import org.lockstep.ensemble.core.EnsembleOptions;
import org.lockstep.ensemble.core.Input;
import org.lockstep.ensemble.core.LagOptions;
import org.lockstep.ensemble.core.ServerSettings;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.member.EnsembleMember;
import org.lockstep.fsync.FsyncPolicy;

/**
 * Each server's configuration and release. {@link Fault#OTHER_SETTINGS} restarts a server with another fsync policy and
 * failure timeout.
 */
final class SimSettings {
    private static final long LONG_TIMEOUT_NANOS = 4 * SimConfig.SECOND;

    private final Simulation simulation;
    private final SimConfig config;
    private final FsyncPolicy[] policies;
    private final boolean[] patient;
    private Rollout rollout;
    private FsyncPolicy target;
    private int pinnedId = -1;
    private long failureTimeoutNanos = SimConfig.FAILURE_TIMEOUT_NANOS;
    private long restartGraceNanos = SimConfig.RESTART_GRACE_NANOS;

    SimSettings(Simulation simulation, SimConfig config) {
        this.simulation = simulation;
        this.config = config;
        policies = new FsyncPolicy[config.servers() + 1];
        patient = new boolean[policies.length];
        Arrays.fill(policies, config.policy());
        target = config.policy();
        follow(config.levels());
    }

    /** Replaces the seed's feature levels, before any server starts. */
    void follow(LevelPlan plan) {
        rollout = new Rollout(plan, config.servers());
    }

    Rollout rollout() {
        return rollout;
    }

    EnsembleOptions options(int serverId) {
        long timeoutNanos = patient[serverId] ? LONG_TIMEOUT_NANOS : failureTimeoutNanos;
        EnsembleOptions options = config.options(serverId, policies[serverId], timeoutNanos, restartGraceNanos);
        return serverId == pinnedId
                ? options.withLag(new LagOptions(options.lag().timeoutNanos(), true))
                : options;
    }

    /** From that server's next start on. */
    void setPolicy(int serverId, FsyncPolicy policy) {
        policies[serverId] = policy;
    }

    /** That server has standby=true from its next start on. */
    void pin(int serverId) {
        pinnedId = serverId;
    }

    /** For the processes that start from now on. */
    void setRestartGrace(long nanos) {
        restartGraceNanos = nanos;
    }

    /** For the processes that start from now on. */
    void setFailureTimeout(long nanos) {
        failureTimeoutNanos = nanos;
    }

    void configure(int serverId, EnsembleMember core) {
        rollout.started(serverId);
        SharedSettings wanted = SharedSettings.of(rollout.levelOf(serverId), policies[serverId]);
        core.handle(new Input.Configure(new ServerSettings(wanted, ServerSettings.Activation.READY, Map.of())));
    }

    /** Changes the configuration of a server that has just been stopped. */
    void change(int serverId) {
        SplittableRandom random = simulation.random();
        patient[serverId] = random.nextInt(3) == 0;
        target = random.nextInt(4) == 0 ? FsyncPolicy.values()[random.nextInt(FsyncPolicy.values().length)] : target;
        policies[serverId] = target;
    }

    /** The faults end: long timeouts would only slow the recovery. */
    void calm() {
        for (int id = 1; id < policies.length; id++) {
            if (patient[id]) {
                simulation.node(id).kill(false);
                patient[id] = false;
            }
        }
    }

    /** No voter serves under a weaker policy than it is configured for. */
    void checkMember(int serverId, ViewRecord view) {
        if (ViewRecord.policyOf(view, policies[serverId]).number() > policies[serverId].number()) {
            throw new SimulationFailure(
                    "server " + serverId + " is configured for " + policies[serverId] + ", but begins " + view);
        }
        if (view.featureLevel() > rollout.levelOf(serverId)) {
            throw new SimulationFailure("server " + serverId + " allows only a lower level, but begins " + view);
        }
    }
}
