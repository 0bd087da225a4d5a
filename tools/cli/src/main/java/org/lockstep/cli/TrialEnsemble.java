package org.lockstep.cli;

import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.lockstep.server.process.RunningServer;

/** The ensemble in the default directory of zkEnsemble.sh. Commands use it while it runs, unless there is a zoo.cfg. */
@NullMarked
final class TrialEnsemble {
    private static final int SERVERS_MAX = 9;

    private TrialEnsemble() {}

    /** The zoo.cfg of its first running server; empty if the trial ensemble is not to be used. */
    static Optional<Path> configFile(Path configDirectory) {
        if (!Target.file(null, configDirectory).endsWith("zoo_sample.cfg")) {
            return Optional.empty();
        }
        Path ensemble = configDirectory.toAbsolutePath().normalize().resolveSibling("ensemble-data");
        return IntStream.rangeClosed(1, SERVERS_MAX)
                .mapToObj(id -> ensemble.resolve(Integer.toString(id)))
                .filter(server -> isRunning(server.resolve("data/zookeeper_server.pid")))
                .map(server -> server.resolve("zoo.cfg"))
                .findFirst();
    }

    private static boolean isRunning(Path pidFile) {
        long pid = RunningServer.pidIn(pidFile);
        return pid != 0 && ProcessHandle.of(pid).isPresent();
    }
}
