package org.lockstep.server.config;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Properties;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Where a zoo.cfg puts its server: data directory, client address and peers. It uses the server's parsers, but checks
 * no other setting, so a running server can still be found after a bad edit, or by a user who cannot read its keys.
 */
@NullMarked
public final class ConfigOutline {
    private static final int PORT_MAX = 65_535;

    private final ConfigFile zooCfg;
    private final @Nullable Path dataDir;
    private final List<EnsembleServer> servers;
    private final @Nullable EnsembleServer self;

    /**
     * The address at which clients reach the server.
     *
     * @param host as written, so it may be a wildcard; localhost if none is written
     */
    public record ClientAddress(String host, int port, boolean tls) {}

    private ConfigOutline(ConfigFile zooCfg) throws ConfigException {
        this.zooCfg = zooCfg;
        String directory = ConfigQuery.directory(zooCfg, "dataDir");
        dataDir = directory.isEmpty() ? null : Path.of(directory);
        servers = readServers();
        OptionalLong myId = readMyId(dataDir);
        self = servers.stream()
                .filter(server -> servers.size() == 1 || myId.equals(OptionalLong.of(server.configuredId())))
                .findFirst()
                .orElse(null);
    }

    public static ConfigOutline read(String zooCfg) throws ConfigException {
        return new ConfigOutline(ConfigQuery.read(zooCfg));
    }

    public Optional<Path> dataDir() {
        return Optional.ofNullable(dataDir);
    }

    public List<EnsembleServer> voters() {
        return servers.stream().filter(server -> !server.observer()).toList();
    }

    /** This server's line. Empty if there is none, or if myid cannot be read. */
    public Optional<EnsembleServer> self() {
        return Optional.ofNullable(self);
    }

    public boolean hasDynamicFile() {
        return !text(Setting.DYNAMIC_CONFIG_FILE).isEmpty();
    }

    /** Empty unless zoo.cfg sets it to a number from 0 to 65535. */
    public OptionalInt number(Setting setting) {
        String text = text(setting);
        return text.matches("\\+?[0-9]{1,9}") && Integer.parseInt(text) <= PORT_MAX
                ? OptionalInt.of(Integer.parseInt(text))
                : OptionalInt.empty();
    }

    /** Prefers the plain port to the one for TLS. Empty if the configuration has neither. */
    public Optional<ClientAddress> clientAddress() {
        EnsembleServer line = ownLine();
        Optional<ClientAddress> plain = address(
                Setting.CLIENT_PORT,
                line == null ? -1 : line.clientPort(),
                Setting.CLIENT_PORT_ADDRESS,
                self == null ? null : self.clientHost());
        return plain.filter(address -> address.port() != 0)
                .or(this::secureAddress)
                .or(() -> plain);
    }

    /** The port for TLS. Empty if the configuration has none. */
    public Optional<ClientAddress> secureAddress() {
        EnsembleServer line = ownLine();
        return address(
                Setting.SECURE_CLIENT_PORT,
                line == null ? -1 : line.securePort(),
                Setting.SECURE_CLIENT_PORT_ADDRESS,
                self == null ? null : self.secureHost());
    }

    /** Without myid, the best guess is that all servers use the same port. */
    private @Nullable EnsembleServer ownLine() {
        return self != null || servers.isEmpty() ? self : servers.get(0);
    }

    private Optional<ClientAddress> address(
            Setting portSetting, int linePort, Setting hostSetting, @Nullable String lineHost) {
        boolean lineAddsNothing =
                "0.0.0.0".equals(lineHost) && number(portSetting).isPresent();
        String host = lineHost == null || lineAddsNothing ? text(hostSetting) : lineHost;
        int port = number(portSetting).orElse(linePort);
        return port < 0
                ? Optional.empty()
                : Optional.of(new ClientAddress(
                        host.isEmpty() ? "localhost" : host, port, portSetting == Setting.SECURE_CLIENT_PORT));
    }

    /** Unreadable server lines are an error only if the client port has to come from them. */
    private List<EnsembleServer> readServers() throws ConfigException {
        try {
            ConfigFile listing = hasDynamicFile() ? ConfigQuery.read(text(Setting.DYNAMIC_CONFIG_FILE)) : zooCfg;
            return parse(listing.name(), listing.values());
        } catch (ConfigException e) {
            if (number(Setting.CLIENT_PORT).isEmpty()
                    && number(Setting.SECURE_CLIENT_PORT).isEmpty()) {
                throw e;
            }
            return List.of();
        }
    }

    private static List<EnsembleServer> parse(String name, Properties settings) throws ConfigException {
        ConfigSource source = new ConfigSource(name, settings, new Properties());
        List<EnsembleServer> servers = new ArrayList<>();
        for (String key : settings.stringPropertyNames()) {
            if (ServerLines.isServerKey(key)) {
                servers.add(ServerLines.parse(
                        source, key, settings.getProperty(key, "").trim()));
            }
        }
        servers.sort(Comparator.comparingLong(EnsembleServer::configuredId));
        return List.copyOf(servers);
    }

    private String text(Setting setting) {
        return zooCfg.values().getProperty(setting.key, "").trim();
    }

    private static OptionalLong readMyId(@Nullable Path dataDir) {
        try {
            return dataDir == null
                    ? OptionalLong.empty()
                    : ServerIds.parse(EnsembleReader.readMyId(dataDir.resolve("myid")));
        } catch (IOException missingOrNotPermitted) {
            return OptionalLong.empty();
        }
    }
}
