package org.lockstep.server;

import org.lockstep.frontend.config.AuthRules;
import org.lockstep.frontend.config.ClientLimits;
import org.lockstep.frontend.config.FrontendOptions;
import org.lockstep.frontend.config.SessionPasswords;
import org.lockstep.replica.settings.ReplicaOptions;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.server.config.SessionSecrets;
import org.lockstep.wire.door.DoorOptions;

/** What the parts of a server are told of its configuration. */
final class ConfiguredOptions {
    private ConfiguredOptions() {}

    static FrontendOptions desk(ServerConfig config) {
        return new FrontendOptions(config.serverId(), config.tickTimeMillis(), config.minSessionTimeoutMillis(),
                config.maxSessionTimeoutMillis(), config.maxClientCnxns(), config.maxCnxns(),
                config.handshakeTimeoutMillis(), config.digestAuthEnabled(), config.digestAlgorithm(), config.superDigest(),
                config.readOnlyModeEnabled(),
                ClientLimits.of(config.maxIdentities(), config.maxAclEntries(), config.watchBytes(),
                        config.ephemeralBytes()).withEventReplay(config.eventReplay(), config.expireOnEventGap())
                        .withMultiReads(config.multiReadMaxOps(), config.multiReadMaxResponseBytes()),
                new AuthRules(config.requiredAuthSchemes(), config.saslFailedClientsAllowed(),
                        config.saslSuperUsers(), config.ensembleNames(), config.certificateRules().pluggedScheme()),
                config.topSamplesPerSecond(), config.slowRequestMillis(), passwords(config), config.throttles(),
                (long) config.ensemble().syncLimitTicks() * config.tickTimeMillis());
    }

    private static SessionPasswords passwords(ServerConfig config) {
        SessionSecrets secrets = config.sessionSecrets();
        if (secrets.secret() == null) {
            return SessionPasswords.ZOOKEEPERS;
        }
        SessionPasswords passwords = SessionPasswords.of(secrets.secret().text(), secrets.isIssued(), secrets.isRequired());
        return secrets.accepted() == null ? passwords : passwords.alsoAccepting(secrets.accepted().text());
    }

    static ReplicaOptions replica(ServerConfig config, int slotBytesMax) {
        long checkpointMillis = config.hasFixedCheckpointInterval() ? config.checkpointMillis() : ReplicaOptions.CHECKPOINTS_AS_NEEDED;
        return new ReplicaOptions(config.fsyncPolicy(), config.maxUnsyncedBytes(), checkpointMillis,
                config.checkpointBytes(), config.logKeptBytes(), config.globalOutstandingLimit(),
                Long.getLong("lockstep.zxidsPerView", ReplicaOptions.ZXIDS_PER_VIEW), slotBytesMax,
                config.fsyncWarningMillis(), config.localReads(),
                Runtime.getRuntime().maxMemory());
    }

    static DoorOptions door(ServerConfig config) {
        return new DoorOptions(config.bindAddress(), config.listenBacklog(), config.juteMaxBufferBytes(),
                config.clientTcpKeepAlive());
    }
}
