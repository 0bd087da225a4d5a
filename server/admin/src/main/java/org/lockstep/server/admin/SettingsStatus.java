package org.lockstep.server.admin;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.ServerSettings;
import org.lockstep.ensemble.core.SharedSettings;

/**
 * The replicated settings as one server sees them.
 *
 * @param differences one phrase for each setting that a reachable server has configured differently from what is in
 *     force
 * @param levelLimitedBy the reachable servers whose release or {@code featureLevel} allows no higher feature level
 * @param maxUnsyncedMillis the largest value of any reachable voter: how long a write may stay off some member's disk
 * @param keeperExtensionsBlocked whether that setting is in force, but the tree has its own {@code /keeper}
 */
@NullMarked
public record SettingsStatus(
        SharedSettings inForce,
        List<String> differences,
        List<Integer> levelLimitedBy,
        int maxUnsyncedMillis,
        boolean keeperExtensionsBlocked) {
    public static final String KEEPER_REFUSAL = "keeperExtensions=true is refused, because the tree has its own"
            + " /keeper (move or delete that znode, or leave the setting off)";

    public SettingsStatus {
        differences = List.copyOf(differences);
        levelLimitedBy = List.copyOf(levelLimitedBy);
    }

    /** Compares what is in force with what each of the servers has configured, as far as that is known. */
    public static SettingsStatus of(
            SharedSettings inForce,
            List<Integer> serverIds,
            IntFunction<@Nullable ServerSettings> configured,
            int maxUnsyncedMillis,
            boolean keeperExtensionsBlocked) {
        Map<String, String> values = inForce.asConfig();
        List<String> differences = new ArrayList<>();
        List<Integer> levelLimitedBy = new ArrayList<>();
        for (int serverId : serverIds) {
            ServerSettings settings = configured.apply(serverId);
            if (settings == null) {
                continue;
            }
            if (settings.wanted().featureLevel() <= inForce.featureLevel()) {
                levelLimitedBy.add(serverId);
            }
            settings.wanted()
                    .withFeatureLevel(inForce.featureLevel())
                    .asConfig()
                    .forEach((key, value) -> {
                        String current = values.getOrDefault(key, "");
                        if (!value.equals(current)) {
                            differences.add(
                                    "server " + serverId + " has " + (value.isEmpty() ? "no " + key : key + "=" + value)
                                            + ", but " + (current.isEmpty() ? "none" : current) + " is in force");
                        }
                    });
        }
        if (keeperExtensionsBlocked) {
            differences.add(KEEPER_REFUSAL);
        }
        return new SettingsStatus(inForce, differences, levelLimitedBy, maxUnsyncedMillis, keeperExtensionsBlocked);
    }

    public boolean keeperExtensionsActive() {
        return inForce.keeperExtensions() && !keeperExtensionsBlocked;
    }

    /** What the differences mean, and what to do about them. */
    public String remedy() {
        if (keeperExtensionsBlocked && differences.size() == 1) {
            return "The extensions stay off as long as that znode exists";
        }
        return "The stricter value stays in force until all voters are running with the other one";
    }
}
