package org.lockstep.replica.sim;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.lockstep.ensemble.core.ServerSettings.Activation;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.sim.LevelPlan;
import org.lockstep.ensemble.sim.Rollout;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.replica.Replica;
import org.lockstep.state.StateOptions;
import org.lockstep.state.acl.Identities;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;

/**
 * Plays the operator who upgrades the servers and edits their replicated settings. The seed's {@link LevelPlan} gives
 * the releases and levels. In some runs the other settings change all the time, on one server or on all in turn.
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
    private final Map<Long, FsyncPolicy> policyOfView = new HashMap<>();
    private LevelPlan plan;
    private Rollout rollout;

    SimSettings(Simulation simulation, SimConfig config) {
        this.simulation = simulation;
        this.config = config;
        random = new SplittableRandom(~config.seed());
        wanted = new SharedSettings[config.servers() + 1];
        follow(LevelPlan.NEWEST);
    }

    private void follow(LevelPlan levels) {
        plan = levels;
        rollout = new Rollout(plan, config.servers());
        Arrays.fill(wanted, usualSettings(plan.firstLevel()));
    }

    /** Makes a script stay at the first level of that seed. Other scripts run the newest. */
    void stayAtLevelOf(long seed) {
        follow(LevelPlan.ofSeed(seed).withoutUpgrade());
    }

    /** Makes a script stay in the middle of an upgrade from the last release. */
    void keepLastReleaseOn(IntPredicate isOld) {
        follow(LevelPlan.upgradeFrom(1));
        IntStream.rangeClosed(1, config.servers()).filter(isOld.negate()).forEach(rollout::switchRelease);
    }

    Rollout rollout() {
        return rollout;
    }

    private SharedSettings usualSettings(int level) {
        boolean reconfig = config.changesMembership(); // which any client may ask for, because ACLs are skipped
        SharedSettings usual =
                new SharedSettings(level, config.policy(), List.of(), reconfig, true, true, true, reconfig);
        return withKeeperExtensions(usual, config.hasKeeperRequests());
    }

    private static SharedSettings withKeeperExtensions(SharedSettings settings, boolean on) {
        return settings.withLevel3Settings(settings.journalBytes(), on);
    }

    private boolean changesOften() {
        return config.seed() % 4 == 1 && !config.changesMembership();
    }

    /** Whether ClickHouse Keeper's extensions may be off for a part of the run. */
    boolean changesKeeperExtensions() {
        return changesOften();
    }

    /** Begins a random run, before any server starts. */
    void start() {
        follow(LevelPlan.ofSeed(config.seed()));
        World world = simulation.world();
        rollout.schedule(
                config.seed(),
                config.changesMembership() ? 0 : config.voters(),
                config.calmNanos() * 3 / 4,
                (action, nanos) -> world.after(nanos, action),
                simulation.nemesis()::restart);
        if (plan.upgrades()) {
            // The operator allows the new level before the last restart, or after it.
            world.after(random.nextLong(config.calmNanos()), () -> roll(usualSettings(plan.lastLevel())));
        }
        if (changesOften()) {
            changeLater();
            probeLater();
        }
    }

    /** Whether this server has reached the level that the run is to end at. */
    boolean hasLastLevel(Machine machine) {
        return machine.state().featureLevel() == plan.lastLevel();
    }

    private void changeLater() {
        later(3 * World.SECOND, () -> {
            SharedSettings drawn = new SharedSettings(
                    plan.lastLevel(),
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
        int level = Math.min(wanted[serverId].featureLevel(), rollout.levelOf(serverId));
        replica.configuration().configure(wanted[serverId].withFeatureLevel(level), Activation.READY);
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
