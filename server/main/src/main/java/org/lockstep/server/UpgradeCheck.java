package org.lockstep.server;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.lockstep.directory.DataDirectory;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.ensemble.tcp.ReleaseProbe;
import org.lockstep.ensemble.tcp.ReleaseProbe.Finding;
import org.lockstep.ensemble.tcp.TcpOptions;
import org.lockstep.files.FeatureLevelMark;
import org.lockstep.node.host.Closer;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.EnsembleConfig;
import org.lockstep.server.config.ServerConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds a rolling upgrade that cannot work, while the data still suits the release that wrote it. A server that misses
 * such a peer here is still safe: it connects to no older release, and lives in no view of a lower level.
 */
@NullMarked
public final class UpgradeCheck {
    private static final Logger LOG = LoggerFactory.getLogger(UpgradeCheck.class);

    private UpgradeCheck() {}

    /** Why this server must not start now, with the remedy. Changes nothing. */
    public static Optional<String> refusal(ServerConfig config) throws ConfigException {
        int level = FeatureLevelMark.read(config.dataDir());
        EnsembleConfig ensemble = config.ensemble();
        // No release before 0.9.0 knows level 8.
        if (level >= SharedSettings.LEVEL_APPLIED_SLOTS
                || ensemble.standalone()
                || !DataDirectory.exists(config.dataDir())) {
            return Optional.empty();
        }
        List<Finding> findings = probe(config, ReleaseProbe::ask);
        List<Integer> older = serversWith(Finding.OLDER_RELEASE, findings, ensemble);
        List<Integer> lower = serversWith(Finding.LOWER_LEVEL, findings, ensemble);
        // Beside data that needs no change, such peers are merely behind, unless they are the ensemble.
        boolean wouldChangeData = level < SharedSettings.LEVEL_OLDEST_SERVED;
        long olderVoters = older.stream().filter(ensemble.voterIds()::contains).count();
        if (!older.isEmpty()
                && (wouldChangeData || 2 * olderVoters >= ensemble.voterIds().size())) {
            return explain("server " + older.getFirst() + " runs a release before 0.9.0");
        }
        if (!lower.isEmpty() && wouldChangeData) {
            return explain(
                    "server " + lower.getFirst() + " runs below feature level " + SharedSettings.LEVEL_OLDEST_SERVED);
        }
        return Optional.empty();
    }

    private static List<Integer> serversWith(Finding finding, List<Finding> findings, EnsembleConfig ensemble) {
        return IntStream.range(0, findings.size())
                .filter(i -> findings.get(i) == finding)
                .mapToObj(i -> ensemble.peers().get(i).serverId())
                .toList();
    }

    private static Optional<String> explain(String problem) {
        return Optional.of(problem + ", so this release cannot join it. No data was changed, and you can start the"
                + " previous release again. " + SharedSettings.UPGRADE_ADVICE);
    }

    /** Runs a probe of the peers, with the keys and logins that this server would dial them with. */
    public static <T> T probe(ServerConfig config, Function<TcpOptions, T> probe) throws ConfigException {
        Closer closer = new Closer();
        try {
            EnsembleConfig ensemble = config.ensemble();
            return probe.apply(TcpOptions.of(ensemble.self().peerAddress(), ensemble.peers())
                    .withSecurity(new Credentials(config, new Surfaces()::ask, closer).openPeerSecurity()));
        } finally {
            closer.closeAll(e -> LOG.debug("Cannot release the credentials of a probe", e));
        }
    }

    /** @throws StartException with the {@link #refusal}, and a code after which systemd does not try again */
    static void require(ServerConfig config) {
        try {
            refusal(config).ifPresent(reason -> {
                throw new StartException(ExitCode.INVALID_INVOCATION, reason, null);
            });
        } catch (ConfigException e) {
            throw new StartException(ExitCode.INVALID_INVOCATION, e.getMessage(), e);
        }
    }
}
