package org.lockstep.ensemble.core;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.lockstep.fsync.FsyncPolicy;

/**
 * The settings that decide the result of a request or the meaning of an acknowledgement. From feature level 2 on they
 * are part of each {@link ViewRecord}, so every server uses the same values for the same slot.
 *
 * @param featureLevel which formats and rules the servers may use
 * @param barrierPaths normalized absolute paths; kept sorted, without paths that another one covers
 * @param journalBytes the size of the event journal; 0 in a view below feature level 3
 * @param keeperExtensions whether ClickHouse Keeper's requests are served; false in a view below feature level 3
 */
@NullMarked
public record SharedSettings(
        int featureLevel,
        FsyncPolicy fsyncPolicy,
        List<String> barrierPaths,
        boolean skipAcl,
        boolean enforceQuota,
        boolean extendedTypes,
        boolean digestAuth,
        boolean reconfigEnabled,
        int journalBytes,
        boolean keeperExtensions) {
    /** The level at which views carry no settings, and each server uses its own. */
    public static final int LEVEL_MIN = 1;
    /** The first level at which views carry settings. */
    public static final int LEVEL_REPLICATED = 2;
    /** The first level at which the state is stored in tables that are written once. */
    public static final int LEVEL_TABLES = 3;
    /** The first level at which views carry a {@link Lineage}. */
    public static final int LEVEL_HISTORIES = 5;

    /** The lowest level at which this build serves. Views of lower levels are only read from disks, and replaced. */
    public static final int LEVEL_OLDEST_SERVED = 7;

    /** The first level at which checkpoints and histories record the last index of each sender. */
    public static final int LEVEL_APPLIED_SLOTS = 8;

    /** The first level at which each new session gets a random password, and the state keeps its hash. */
    public static final int LEVEL_RANDOM_PASSWORDS = 9;

    /** The highest level that this build supports. */
    public static final int LEVEL_MAX = 9;

    /** For the operator of an ensemble that this release cannot join. */
    public static final String UPGRADE_ADVICE = "Either upgrade all servers to 0.9.0 first, and wait there for feature"
            + " level 7 or 8; or stop all servers, and start them all with the new release (docs/tasks/upgrading.md)";

    public static final int DEFAULT_JOURNAL_BYTES = 8 << 20;

    public SharedSettings {
        barrierPaths = roots(barrierPaths);
    }

    /** With the defaults of the settings that feature level 3 adds. */
    public SharedSettings(
            int featureLevel,
            FsyncPolicy fsyncPolicy,
            List<String> barrierPaths,
            boolean skipAcl,
            boolean enforceQuota,
            boolean extendedTypes,
            boolean digestAuth,
            boolean reconfigEnabled) {
        this(
                featureLevel,
                fsyncPolicy,
                barrierPaths,
                skipAcl,
                enforceQuota,
                extendedTypes,
                digestAuth,
                reconfigEnabled,
                featureLevel >= LEVEL_TABLES ? DEFAULT_JOURNAL_BYTES : 0,
                false);
    }

    /** The default of every other setting. */
    public static SharedSettings of(int featureLevel, FsyncPolicy fsyncPolicy) {
        return new SharedSettings(featureLevel, fsyncPolicy, List.of(), false, false, false, true, false);
    }

    private static List<String> roots(List<String> paths) {
        List<String> roots = new ArrayList<>();
        for (String path : paths.stream().sorted().toList()) {
            if (roots.stream().noneMatch(root -> root.equals("/") || (path + "/").startsWith(root + "/"))) {
                roots.add(path);
            }
        }
        return List.copyOf(roots);
    }

    /** A copy with another feature level, in which the settings that this level lacks are off. */
    public SharedSettings withFeatureLevel(int level) {
        SharedSettings copy = copy(level, fsyncPolicy, journalBytes, keeperExtensions);
        return level >= LEVEL_TABLES ? copy : copy.withLevel3Settings(0, false);
    }

    /** A copy with other values for the settings that feature level 3 adds. */
    public SharedSettings withLevel3Settings(int newJournalBytes, boolean newKeeperExtensions) {
        return copy(featureLevel, fsyncPolicy, newJournalBytes, newKeeperExtensions);
    }

    /** A copy with another fsync policy. */
    public SharedSettings withFsyncPolicy(FsyncPolicy policy) {
        return copy(featureLevel, policy, journalBytes, keeperExtensions);
    }

    private SharedSettings copy(int level, FsyncPolicy policy, int journal, boolean keeper) {
        return new SharedSettings(
                level,
                policy,
                barrierPaths,
                skipAcl,
                enforceQuota,
                extendedTypes,
                digestAuth,
                reconfigEnabled,
                journal,
                keeper);
    }

    /** For each setting, the value that loses less or permits less. */
    public SharedSettings stricter(SharedSettings other) {
        List<String> paths = new ArrayList<>(barrierPaths);
        paths.addAll(other.barrierPaths);
        return new SharedSettings(
                Math.min(featureLevel, other.featureLevel),
                fsyncPolicy.number() <= other.fsyncPolicy.number() ? fsyncPolicy : other.fsyncPolicy,
                paths,
                skipAcl && other.skipAcl,
                enforceQuota || other.enforceQuota,
                extendedTypes && other.extendedTypes,
                digestAuth && other.digestAuth,
                reconfigEnabled && other.reconfigEnabled,
                Math.min(journalBytes, other.journalBytes),
                keeperExtensions && other.keeperExtensions);
    }

    /** Keys and values as zoo.cfg spells them, without the feature level. */
    public Map<String, String> asConfig() {
        Map<String, String> values = new LinkedHashMap<>();
        values.put("fsyncPolicy", fsyncPolicy.key());
        values.put("barrierPaths", String.join(",", barrierPaths));
        values.put("skipACL", skipAcl ? "yes" : "no");
        values.put("enforceQuota", String.valueOf(enforceQuota));
        values.put("extendedTypesEnabled", String.valueOf(extendedTypes));
        values.put("DigestAuthenticationProvider.enabled", String.valueOf(digestAuth));
        values.put("reconfigEnabled", String.valueOf(reconfigEnabled));
        values.put("eventJournalBytes", String.valueOf(journalBytes));
        values.put("keeperExtensions", String.valueOf(keeperExtensions));
        return values;
    }
}
