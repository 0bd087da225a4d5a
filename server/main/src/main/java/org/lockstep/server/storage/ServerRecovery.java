package org.lockstep.server.storage;

import java.io.IOException;
import java.time.Instant;
import org.jspecify.annotations.NullMarked;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.server.config.ServerList;
import org.lockstep.zkfiles.recovery.Findings;
import org.lockstep.zkfiles.recovery.Recovery;
import org.lockstep.zkfiles.recovery.RecoveryException;
import org.lockstep.zkfiles.recovery.Survivor;

/** The steps of a {@link Recovery} that depend on the server's configuration. */
@NullMarked
public final class ServerRecovery {
    private ServerRecovery() {}

    public static Survivor.Settings settings(ServerConfig config) {
        return new Survivor.Settings(config.sharedSettings(), config.leaveOutRequests());
    }

    /** Prepares a new ensemble in which this server is the first voter. */
    public static Findings prepare(Recovery recovery, ServerConfig config) throws IOException {
        if (config.ensemble().isObserver()) {
            throw new RecoveryException("the configuration lists server " + config.serverId() + " as an observer, but"
                    + " the recovered server must vote: remove :observer from its line on every server");
        }
        String serverLines = config.ensemble().size() == 1
                ? null
                : ServerList.write(config.ensemble().servers());
        return recovery.prepareFromSurvivor(config.serverId(), serverLines, settings(config), Instant.now());
    }
}
