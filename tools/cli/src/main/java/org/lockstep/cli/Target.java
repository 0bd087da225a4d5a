package org.lockstep.cli;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.ConfigQuery;
import org.lockstep.server.doctor.RunningServer;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments by which status, top and history find their servers: addresses, or a configuration file. */
@NullMarked
final class Target {
    /** The exit code of these commands for invalid arguments or an unusable configuration. */
    static final int INVALID = 3;

    private static final int TRIAL_SERVERS_MAX = 9;

    @Parameters(
            arity = "0..1",
            paramLabel = "FILE|ADDRESS",
            description =
                    "A configuration file, or the same as --server (default: zoo.cfg; without one, the running ensemble of zkEnsemble.sh, or zoo_sample.cfg).")
    private @Nullable String argument;

    @Option(names = "--config", paramLabel = "DIR", description = "The configuration directory.")
    private Path directory = defaultDirectory();

    static Path defaultDirectory() {
        return Path.of(System.getProperty("lockstep.configDir", "conf"));
    }

    /** The addresses of {@code --server}, or of the argument unless it names a file. Empty if there are none. */
    List<String> addresses(ServerOption server) {
        if (server.value().isPresent() && argument != null) {
            throw new CommandFailure(INVALID, "give either --server or '" + argument + "', not both");
        }
        return server.value()
                .or(() -> Optional.ofNullable(argument)
                        .filter(text -> text.contains(":") && !Files.exists(Path.of(text))))
                .map(ServerOption::split)
                .orElse(List.of());
    }

    /** The settings of the configuration file. They are not validated: the file may be another machine's. */
    Properties settings() {
        Path file = file();
        if (!Files.isReadable(file) || Files.isDirectory(file)) {
            throw new CommandFailure(INVALID, "cannot read " + file + "; name a zoo.cfg, or give HOST:PORT");
        }
        return read(file);
    }

    /** Reads a zoo.cfg or a dynamic configuration file. */
    static Properties read(Path file) {
        try {
            return ConfigQuery.values(file);
        } catch (ConfigException e) {
            throw new CommandFailure(INVALID, e);
        }
    }

    private Path file() {
        Path file = file(argument, directory);
        return argument == null && file.endsWith("zoo_sample.cfg")
                ? runningTrialServer().orElse(file)
                : file;
    }

    /** The zoo.cfg of a running server in the default directory of zkEnsemble.sh. */
    private Optional<Path> runningTrialServer() {
        Path ensemble = directory.toAbsolutePath().normalize().resolveSibling("ensemble-data");
        return IntStream.rangeClosed(1, TRIAL_SERVERS_MAX)
                .mapToObj(id -> ensemble.resolve(Integer.toString(id)))
                .filter(server -> isRunning(server.resolve("data/zookeeper_server.pid")))
                .map(server -> server.resolve("zoo.cfg"))
                .findFirst();
    }

    private static boolean isRunning(Path pidFile) {
        long pid = RunningServer.pidIn(pidFile);
        return pid != 0 && ProcessHandle.of(pid).isPresent();
    }

    /** The configuration file that {@code argument} names, or the default one. */
    static Path file(@Nullable String argument, Path directory) {
        if (argument != null) {
            Path named = Path.of(argument);
            return argument.contains("/") || Files.exists(named) ? named : directory.resolve(named);
        }
        Path usual = directory.resolve("zoo.cfg");
        Path file = Path.of(System.getProperty("lockstep.configFile", usual.toString()));
        Path sample = directory.resolve("zoo_sample.cfg");
        return file.equals(usual) && !Files.exists(file) && Files.exists(sample) ? sample : file;
    }
}
