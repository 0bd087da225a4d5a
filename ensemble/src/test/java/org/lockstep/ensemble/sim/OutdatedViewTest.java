package org.lockstep.ensemble.sim;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.lockstep.ensemble.core.member.PlantedBug.edit;
import static org.lockstep.ensemble.sim.SimConfig.SECOND;

import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.member.PlantedBug;
import org.lockstep.fsync.FsyncPolicy;

/**
 * An ensemble at feature level 1 to 6 is killed at some step of a view change, and starts again with this release. The
 * core cannot make such views, so a copy of it is edited to make them on the servers that have not been upgraded.
 */
@Tag("slow")
public class OutdatedViewTest {
    private static final long SEEDS = Long.getLong("sim.outdatedViewSeeds", 120);
    private static final String LEVEL = OutdatedViewTest.class.getName() + ".oldLevelOf(context.self)";
    private static final String LIVES = "lives && ViewRecord.isOutdated(decided)";
    private static final String FOLLOWS = "ViewRecord.isOutdated(decided)) {\n            follower";
    private static final String JOINS = "!isNear || ViewRecord.isOutdated(decided)";
    private static final String HELD_BACK = "return ViewRecord.isOutdated(view)";
    private static final List<SourceEdit> OLD_RELEASE = List.of(
            edit("context/SettingsExchange", "List<ServerSettings> known = known(voterIds);", """
                    int old = %s;
                    if (old > 0 && (previous == null || ViewRecord.isOutdated(previous))) {
                        return old == 1 ? null : SharedSettings.of(old, context.options.policy());
                    }
                    List<ServerSettings> known = known(voterIds);""".formatted(LEVEL)),
            edit("context/SettingsExchange", "own = new Message.Settings(settings);", """
                    int old = %s;
                    SharedSettings held = settings.wanted().withFeatureLevel(Math.max(old, 2));
                    own = new Message.Settings(
                            old == 0 ? settings : new ServerSettings(held, settings.activation(), settings.details()));
                    """.formatted(LEVEL)),
            edit("context/SettingsExchange", "if (silent == null)", "if (silent == null || settings == null)"),
            edit("election/ViewChoice", "mayHaveRival ?", """
                    mayHaveRival && settings != null && settings.featureLevel() >= SharedSettings.LEVEL_HISTORIES ?"""),
            edit("context/SettingsExchange", HELD_BACK, HELD_BACK + " && " + LEVEL + " == 0"),
            edit("member/Lifecycle", LIVES, LEVEL + " == 0 && " + LIVES),
            edit("following/Outside", FOLLOWS, LEVEL + " == 0 && " + FOLLOWS),
            edit("following/Outside", JOINS, JOINS + " && " + LEVEL + " == 0"));
    private static final List<Class<? extends Message>> STEPS = List.of(
            Message.Accepted.class,
            Message.Accepted.class,
            Message.Accept.class,
            Message.Decided.class,
            Message.Promise.class,
            Message.JoinReady.class,
            Message.Data.class);

    /** By server id; 0 once it is upgraded. Each edited copy of the core has its own. */
    private static final int[] OLD_LEVELS = new int[8];

    private enum Bug {
        ACCEPTED_VIEW_SKIPPED(
                "is chosen twice|two values of view",
                edit(
                        "election/Proposer",
                        "ViewRecord highestAccepted(",
                        "ViewRecord highestAccepted(List<Vote> all) { ViewRecord view = any(all);"
                                + " return ViewRecord.isOutdated(view) ? null : view; } static ViewRecord any(")),
        LEVEL_WAITS_FOR_ALL(
                "no view",
                edit(
                        "context/SettingsExchange",
                        "levelOf(previous), SharedSettings.LEVEL_OLDEST_SERVED",
                        "levelOf(previous), 2")),
        IGNORES_THE_OTHERS_LIMIT("the level rises", edit("context/SettingsExchange", HELD_BACK, "return false")),
        LIVES_IN_OLD_VIEW("serves at feature level", edit("member/Lifecycle", LIVES, "false")),
        FOLLOWS_OLD_VIEW(
                "serves at feature level", edit("following/Outside", FOLLOWS, "false) {\n            follower"));

        final String violation;
        final SourceEdit edit;

        Bug(String violation, SourceEdit edit) {
            this.violation = violation;
            this.edit = edit;
        }
    }

    /** Called by the edited core. */
    public static int oldLevelOf(MemberId process) {
        return OLD_LEVELS[process.serverId()];
    }

    @Test
    void theEnsembleComesUpAtAServedLevelWithEveryWrite() {
        PlantedCore core = new PlantedCore(OLD_RELEASE);
        for (long next = 1; next <= SEEDS; next++) {
            long seed = next;
            assertDoesNotThrow(() -> core.run(() -> run(seed)), "seed " + seed);
        }
    }

    @Tag("planted")
    @ParameterizedTest
    @EnumSource
    void theSimulatorFinds(Bug bug) {
        new PlantedCore(Stream.concat(OLD_RELEASE.stream(), Stream.of(bug.edit)).toList())
                .assertFinds(bug.violation, SEEDS, OutdatedViewTest::run);
    }

    private static void run(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        Arrays.fill(OLD_LEVELS, 1 + (int) (seed % 6));
        int voters = random.nextInt(4) == 0 ? 5 : 3;
        int observers = random.nextInt(2);
        int[] all = IntStream.rangeClosed(1, voters + observers).toArray();
        FsyncPolicy policy = FsyncPolicy.values()[random.nextInt(FsyncPolicy.values().length)];
        ScriptedRun run = new ScriptedRun(seed, voters, observers, policy, PlantedBug.NONE);
        Checker.require(ViewRecord.isOutdated(run.node(1).view()), "the old release serves a new level");

        int victim = 1 + random.nextInt(voters);
        run.kill(victim);
        run.simulation.after(random.nextLong(SECOND), run.node(victim)::start);
        Class<? extends Message> step = STEPS.get(random.nextInt(STEPS.size()));
        int[] left = {1 + random.nextInt(voters)};
        run.simulation.network().watch((message, _) -> left[0] -= step.isInstance(message) ? 1 : 0);
        run.simulation.runUntil(run.simulation.now() + 2 * SECOND, () -> left[0] <= 0);
        boolean losesPower = random.nextBoolean();
        IntStream.of(all).forEach(id -> run.node(id).kill(losesPower));

        if (random.nextInt(3) == 0) {
            upgradeOneTooEarly(run, all, 1 + random.nextInt(all.length));
        }
        run.kill(all);
        Arrays.fill(OLD_LEVELS, 0);
        int late = random.nextInt(3) == 0 && !losesPower ? 1 + random.nextInt(voters) : 0;
        int[] first = IntStream.of(all).filter(id -> id != late).toArray();
        run.start(first);
        run.await("view of those who have started", () -> {
            IntStream.of(first).forEach(id -> requireServedLevel(run, id));
            return IntStream.of(first).allMatch(id -> run.node(id).serves());
        });
        run.awaitRecovery();
        run.simulation.demandAnswers();
    }

    /** That server has not noticed the others at its start. */
    private static void upgradeOneTooEarly(ScriptedRun run, int[] all, int serverId) {
        run.kill(all);
        OLD_LEVELS[serverId] = 0;
        run.start(all);
        run.simulation.runUntil(run.simulation.now() + 3 * SECOND, () -> {
            requireServedLevel(run, serverId);
            Checker.require(!run.node(serverId).serves(), "the level rises past the others' limit");
            return false;
        });
    }

    private static void requireServedLevel(ScriptedRun run, int serverId) {
        SimNode node = run.node(serverId);
        if (node.serves()) {
            int level = node.decided().featureLevel();
            Checker.require(
                    level >= SharedSettings.LEVEL_OLDEST_SERVED,
                    "server %d serves at feature level %d",
                    serverId,
                    level);
        }
    }
}
