package org.lockstep.cli;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.cli.connect.Connector;
import org.lockstep.cli.status.Discovery;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.ConfigQuery;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments by which a command such as status finds its servers: addresses, or a configuration file. */
@NullMarked
final class Target {
    /** The exit code of these commands for invalid arguments or an unusable configuration. */
    static final int INVALID = 3;

    @Parameters(
            arity = "0..1",
            paramLabel = "FILE|ADDRESS",
            description =
                    "A configuration file, or the same as --server (default: zoo.cfg; without one, the running ensemble of zkEnsemble.sh, or zoo_sample.cfg).")
    private @Nullable String argument;

    @Option(names = "--config", paramLabel = "DIR", description = "The configuration directory.")
    private Path directory = defaultDirectory();

    static Path defaultFile() {
        return defaultFile(defaultDirectory());
    }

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

    /** The admin servers at the given addresses, or else the one in the configuration. */
    List<AdminAddress> adminServers(ServerOption server, Tool command, Connector connector, boolean sendsPassword) {
        List<String> given = addresses(server);
        List<String> addresses = given.isEmpty() ? configuredAdminServers() : given;
        for (String address : addresses) {
            if (AdminUrl.parse(address, "").isEmpty()) {
                throw command.usageError("There is no address in '" + address + "'; expected HOST:PORT.");
            }
        }
        return addresses.stream()
                .map(address -> new AdminAddress(address, !given.isEmpty(), connector, sendsPassword))
                .toList();
    }

    /** With {@code admin.serverPort=0}, only a client port can tell which port the server has chosen. */
    private List<String> configuredAdminServers() {
        Properties settings = settings();
        String admin = AdminUrl.configuredAddress(settings);
        try {
            return admin.endsWith(":0") ? Discovery.clientAddresses(withDynamicFile(settings), false) : List.of(admin);
        } catch (ConfigException e) {
            throw new CommandFailure(INVALID, e);
        }
    }

    /** The configuration file that is named, or else the default one, even where addresses are given. */
    Path configFile(ServerOption server) {
        return argument == null || !addresses(server).isEmpty() ? defaultFile(directory) : file(argument, directory);
    }

    /** The settings of the configuration file. They are not validated: the file may be another machine's. */
    Properties settings() {
        Path file = argument == null ? defaultFile(directory) : file(argument, directory);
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

    /** Adds the server lines of the dynamic configuration file, if the settings name one. */
    static Properties withDynamicFile(Properties settings) {
        String dynamicFile = settings.getProperty("dynamicConfigFile", "");
        if (!dynamicFile.isEmpty()) {
            settings.putAll(read(Path.of(dynamicFile)));
        }
        return settings;
    }

    /** The client ports of the servers in a zoo.cfg. Of a server's two, it takes that for TLS if {@code tls}. */
    static String connectString(Path file, boolean tls) {
        try {
            return String.join(",", Discovery.clientAddresses(withDynamicFile(read(file)), tls));
        } catch (ConfigException e) {
            throw new CommandFailure(INVALID, e);
        }
    }

    /** zoo.cfg, that of the running trial ensemble, or the sample, in that order. */
    static Path defaultFile(Path directory) {
        return TrialEnsemble.configFile(directory).orElseGet(() -> file(null, directory));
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
