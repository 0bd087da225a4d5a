package org.lockstep.ensemble.sim;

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

    /** The exceptions are spread out, so that three quarters of even a few seeds have the newest level. */
    public static LevelPlan ofSeed(long seed) {
        int number = Math.floorMod(seed, RANGE);
        return switch (number % CYCLE) {
            case 4, 14, 25 -> upgradeFrom(1);
            case 9, 22 -> upgradeFrom(2);
            case 19, 28 -> new LevelPlan(Release.ALL.get(1 + number / CYCLE % (Release.ALL.size() - 1)), false);
            default -> NEWEST;
        };
    }

    /** @param releasesBack 1 for the last release before this build's level */
    public static LevelPlan upgradeFrom(int releasesBack) {
        return new LevelPlan(Release.ALL.get(releasesBack), true);
    }

    public int firstLevel() {
        return start.level();
    }

    public int lastLevel() {
        return upgrades ? NEWEST.firstLevel() : firstLevel();
    }

    /** Stays at the first level. */
    public LevelPlan withoutUpgrade() {
        return new LevelPlan(start, false);
    }
}
