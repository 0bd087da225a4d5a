package org.lockstep.server.admin;

import org.jspecify.annotations.NullMarked;
import org.lockstep.state.requests.KeeperFeature;

/** ClickHouse Keeper's four-letter words. They report no features while the setting has not taken effect. */
@NullMarked
final class KeeperText {
    private KeeperText() {}

    static String ftfl(ServerFacts server) {
        boolean active = server.settings().keeperExtensionsActive();
        StringBuilder text = new StringBuilder();
        for (KeeperFeature feature : KeeperFeature.values()) {
            text.append(feature.label()).append(active && feature.isAdvertised() ? "\t1\n" : "\t0\n");
        }
        return text.toString();
    }

    static String apiv(ServerFacts server) {
        return server.settings().keeperExtensionsActive() ? KeeperFeature.API_VERSION : "0";
    }
}
