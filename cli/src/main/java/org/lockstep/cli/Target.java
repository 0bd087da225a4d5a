package org.lockstep.cli;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Properties;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.ConfigQuery;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments by which status and top find their servers: addresses, or a configuration file. */
@NullMarked
final class Target {
    /** The exit code of both commands for invalid arguments or an unusable configuration. */
    static final int INVALID = 3;

    @Parameters(
            arity = "0..1",
            paramLabel = "FILE|ADDRESS",
            description = "A configuration file or an address (default: zoo.cfg, or zoo_sample.cfg if there is none).")
    private @Nullable String argument;

    @Option(names = "--config", paramLabel = "DIR", description = "The configuration directory.")
    private Path directory = defaultDirectory();

    static Path defaultDirectory() {
        return Path.of(System.getProperty("lockstep.configDir", "conf"));
    }

    /** The argument, unless it names a file. */
    Optional<String> address() {
        return Optional.ofNullable(argument).filter(text -> text.contains(":") && !Files.exists(Path.of(text)));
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
        return file(argument, directory);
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
