package org.lockstep.replica.sim;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.lockstep.ensemble.core.ServerSettings.Activation;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.replica.Replica;
import org.lockstep.state.StateOptions;
import org.lockstep.state.acl.Identities;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;

/**
 * Plays the operator who edits the servers' replicated settings. By seed, a run stays at feature level 1, is upgraded
 * on the way, stays at level 2 or 3 with equal settings, or has its settings changed all the time, on one server or on
 * all in turn.
 */
final class SimSettings {
    private static final byte[] RECONFIG = new JuteWriter()
            .writeString(null)
            .writeString(null)
            .writeString(null)
            .writeLong(-1)
            .toByteArray();

    private final Simulation simulation;
    private final SimConfig config;
    private final SplittableRandom random;
    private final SharedSettings[] wanted;
    private final int highestLevel;
    private final Map<Long, FsyncPolicy> policyOfView = new HashMap<>();

    SimSettings(Simulation simulation, SimConfig config) {
        this.simulation = simulation;
        this.config = config;
        random = new SplittableRandom(~config.seed());
        wanted = new SharedSettings[config.servers() + 1];
        highestLevel = highestLevel(config);
        boolean startsLow = config.hasKeeperRequests() ? isUpgraded() : config.seed() % 4 == 3;
        int level = startsLow ? SharedSettings.LEVEL_MIN : highestLevel;
        boolean reconfig = config.changesMembership(); // which any client may ask for, because ACLs are skipped
        SharedSettings first =
                new SharedSettings(level, config.policy(), List.of(), reconfig, true, true, true, reconfig);
        Arrays.fill(wanted, withKeeperExtensions(first, config.hasKeeperRequests()));
    }

    private static SharedSettings withKeeperExtensions(SharedSettings settings, boolean on) {
        return settings.withLevel3Settings(
                settings.journalBytes(), on && settings.featureLevel() >= SharedSettings.LEVEL_TABLES);
    }

    private boolean isUpgraded() {
        return config.seed() % 8 == 3;
    }

    private boolean changesOften() {
        return config.seed() % 4 == 1 && !config.changesMembership();
    }

    /** Whether ClickHouse Keeper's extensions may be off for a part of the run. */
    boolean changesKeeperExtensions() {
        return isUpgraded() || changesOften();
    }

    static int highestLevel(SimConfig config) {
        return config.hasKeeperRequests() || config.seed() / 8 % 2 == 0
                ? SharedSettings.LEVEL_MAX
                : SharedSettings.LEVEL_REPLICATED;
    }

    void start() {
        if (config.faults().isEmpty()) {
            return;
        }
        if (changesOften()) {
            changeLater();
            probeLater();
        } else if (isUpgraded()) {
            SharedSettings next =
                    withKeeperExtensions(wanted[1].withFeatureLevel(highestLevel), config.hasKeeperRequests());
            simulation.world().after(random.nextLong(config.calmNanos()), () -> roll(next));
        }
    }

    private void changeLater() {
        later(3 * World.SECOND, () -> {
            SharedSettings drawn = new SharedSettings(
                    highestLevel,
                    FsyncPolicy.values()[random.nextInt(FsyncPolicy.values().length)],
                    List.of(),
                    random.nextBoolean(),
                    random.nextBoolean(),
                    random.nextBoolean(),
                    random.nextBoolean(),
                    random.nextBoolean());
            SharedSettings next = withKeeperExtensions(drawn, config.hasKeeperRequests() && random.nextInt(3) > 0);
            if (random.nextInt(3) == 0) {
                set(1 + random.nextInt(config.servers()), next);
            } else {
                roll(next);
            }
            changeLater();
        });
    }

    /**
     * Orders a request whose result depends on a setting, so that servers that use different values get different
     * digests.
     */
    private void probeLater() {
        later(World.SECOND, () -> {
            Machine machine = simulation.machine(1 + random.nextInt(config.servers()));
            if (machine.isUp()) {
                machine.process().execute(() -> probe(machine));
            }
            probeLater();
        });
    }

    private static void probe(Machine machine) {
        if (machine.frontend() != null && machine.frontend().isServing()) {
            machine.replica()
                    .requests()
                    .submit(
                            reply -> {},
                            OpCode.RECONFIG,
                            0,
                            0,
                            0,
                            Identities.NONE.encoded(),
                            RECONFIG,
                            0,
                            RECONFIG.length);
        }
    }

    private void later(long nanosMax, Runnable action) {
        if (simulation.world().now() < config.calmNanos()) {
            simulation.world().after(1 + random.nextLong(nanosMax), action);
        }
    }

    private void roll(SharedSettings next) {
        for (int id = 1; id <= config.servers(); id++) {
            int serverId = id;
            simulation.world().after(1 + random.nextLong(World.SECOND), () -> set(serverId, next));
        }
    }

    private void set(int serverId, SharedSettings next) {
        wanted[serverId] = next;
        Machine machine = simulation.machine(serverId);
        if (machine.isUp()) {
            machine.process().execute(() -> configure(serverId, machine.replica()));
        }
    }

    void configure(int serverId, Replica replica) {
        replica.configuration().configure(wanted[serverId], Activation.READY);
    }

    /** What this server opens its state with. */
    StateOptions stateOptions(int serverId) {
        SharedSettings own = wanted[serverId];
        return new StateOptions(
                own.skipAcl(),
                own.extendedTypes(),
                own.enforceQuota(),
                own.reconfigEnabled(),
                own.digestAuth(),
                1 << 20);
    }

    void installed(ViewRecord view) {
        policyOfView.put(view.viewId(), ViewRecord.policyOf(view, config.policy()));
    }

    /** The policy under which this write was acknowledged. */
    FsyncPolicy policyOf(long zxid) {
        return policyOfView.getOrDefault(zxid >>> Integer.SIZE, config.policy());
    }
}
