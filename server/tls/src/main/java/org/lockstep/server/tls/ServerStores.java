package org.lockstep.server.tls;

import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.ConfigOutline;
import org.lockstep.server.config.ConfigQuery;
import org.lockstep.server.config.EnsembleServer;
import org.lockstep.server.config.PeerTlsConfig;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.server.config.StoreConfig;
import org.lockstep.server.config.TlsConfig;

/**
 * What a command can borrow from the configuration of the server on its machine.
 *
 * @param hosts those of the {@code server.N} lines
 * @param tlsOnly whether that server has no plaintext client port
 */
@NullMarked
public record ServerStores(
        List<StoreConfig> keyStores, List<StoreConfig> trustStores, List<String> hosts, boolean tlsOnly) {
    public static final ServerStores NONE = new ServerStores(List.of(), List.of(), List.of(), false);

    /** Empty if the file cannot be read: commands also run where there is no server. */
    public static ServerStores of(Path zooCfg) {
        try {
            Properties settings = ConfigQuery.values(zooCfg);
            ConfigOutline outline = ConfigOutline.read(zooCfg.toString());
            return new ServerStores(
                    stores(settings, "keyStore", "client.keyStore"),
                    stores(settings, "trustStore"),
                    hostsOf(Stream.concat(outline.voters().stream(), outline.self().stream())),
                    outline.clientAddress()
                            .filter(ConfigOutline.ClientAddress::tls)
                            .isPresent());
        } catch (ConfigException e) {
            return NONE;
        }
    }

    public static ServerStores of(ServerConfig config) {
        PeerTlsConfig peers = config.peerTls();
        List<TlsConfig> all = Stream.of(config.tls(), peers == null ? null : peers.keys())
                .filter(Objects::nonNull)
                .toList();
        return new ServerStores(
                all.stream().map(TlsConfig::keyStore).filter(Objects::nonNull).toList(),
                all.stream().map(TlsConfig::trustStore).filter(Objects::nonNull).toList(),
                hostsOf(config.ensemble().servers().stream()),
                config.bindAddress() == null);
    }

    private static List<StoreConfig> stores(Properties settings, String... kinds) {
        return Stream.of("ssl.", "ssl.quorum.")
                .flatMap(prefix -> Stream.of(kinds).map(kind -> prefix + kind))
                .flatMap(key -> ToolStores.zooKeeperStore(settings, key).stream())
                .toList();
    }

    /** A standalone server without a {@code server.N} line has no address. */
    private static List<String> hostsOf(Stream<EnsembleServer> servers) {
        return servers.filter(server -> !server.addresses().isEmpty())
                .map(server -> server.address().host())
                .toList();
    }
}
