package org.lockstep.server;

import org.jspecify.annotations.NullMarked;
import org.lockstep.server.admin.ServerFacts;
import org.lockstep.server.admin.SettingsStatus;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.state.acl.Identities;
import org.lockstep.state.requests.KeeperNodes;
import org.lockstep.wire.ErrorCode;

/**
 * Refuses a reload that turns {@code keeperExtensions} on while the tree has its own {@code /keeper}, so that the
 * operator learns of it at once. Safety does not depend on this check: the state machine keeps the extensions off
 * whenever that znode exists.
 */
@NullMarked
final class KeeperReload {
    private KeeperReload() {}

    static void check(ServerHost host, ServerConfig next) throws ConfigException {
        boolean turnsOn = next.sharedSettings().keeperExtensions()
                && !host.config().sharedSettings().keeperExtensions();
        if (turnsOn && Boolean.TRUE.equals(host.ask(KeeperReload::hasOwnKeeperZnode))) {
            throw new ConfigException(SettingsStatus.KEEPER_REFUSAL);
        }
    }

    private static boolean hasOwnKeeperZnode(ServerFacts server) {
        return !server.settings().keeperExtensionsActive()
                && server.exists(KeeperNodes.ROOT, Identities.NONE) != ErrorCode.NO_NODE;
    }
}
