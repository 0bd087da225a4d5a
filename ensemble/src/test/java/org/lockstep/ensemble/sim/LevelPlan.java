package org.lockstep.ensemble.sim;

import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The feature levels of one run of a simulator or of the crash test.
 *
 * @param start the run begins at this release's level
 * @param upgrades whether the servers begin as that release, and are upgraded to this build. Otherwise they all run
 *     this build, and the level never changes.
 */
public record LevelPlan(Release start, boolean upgrades) {
    public static final LevelPlan NEWEST = new LevelPlan(Release.ALL.get(0), false);

    /** A prime, so that the plan is independent of whatever else goes by a seed's remainders. */
    private static final int CYCLE = 29;
    /** Ranges of special seeds start at multiples of this. */
    private static final int RANGE = 10_000_000;

    /** Staying at a level before the last release's, and upgrading from a release before the last two. */
    private static final List<LevelPlan> OLDER = Stream.concat(
                    Release.ALL.stream().skip(2).map(release -> new LevelPlan(release, false)),
                    Release.ALL.stream().skip(3).map(release -> new LevelPlan(release, true)))
            .toList();

    /** The exceptions are spread out, so that three quarters of even a few seeds have the newest level. */
    public static LevelPlan ofSeed(long seed) {
        int number = Math.floorMod(seed, RANGE);
        return switch (number % CYCLE) {
            case 4, 14, 25 -> upgradeFrom(1);
            case 9, 22 -> upgradeFrom(2);
            case 19, 28 -> OLDER.get((number / CYCLE * 2 + number % CYCLE / 28) % OLDER.size());
            default -> NEWEST;
        };
    }

    /** @param releasesBack 1 for the last release before this build's level */
    public static LevelPlan upgradeFrom(int releasesBack) {
        return new LevelPlan(Release.ALL.get(releasesBack), true);
    }

    /** Stays at this level. */
    public static LevelPlan at(int level) {
        return new LevelPlan(
                Release.ALL.stream()
                        .filter(release -> release.level() == level)
                        .findFirst()
                        .orElseThrow(),
                false);
    }

    /** These seeds. {@code -Dsim.olderLevels=true} adds one and a half times as many later ones of older levels. */
    public static LongStream seeds(long first, long last) {
        long extra = Boolean.getBoolean("sim.olderLevels") ? (last - first + 1) * 3 / 2 : 0;
        LongStream older = LongStream.iterate(last + 1, seed -> seed + 1).filter(seed -> OLDER.contains(ofSeed(seed)));
        // An array splits evenly in a parallel stream.
        return LongStream.of(LongStream.concat(LongStream.rangeClosed(first, last), older.limit(extra))
                .toArray());
    }

    public int firstLevel() {
        return start.level();
    }

    public int lastLevel() {
        return upgrades ? NEWEST.firstLevel() : firstLevel();
    }

    /** For a run that needs this level: the newest plan replaces one that starts below it. */
    public LevelPlan atLeast(int level) {
        return firstLevel() >= level ? this : NEWEST;
    }

    /** Stays at the first level. */
    public LevelPlan withoutUpgrade() {
        return new LevelPlan(start, false);
    }
}
