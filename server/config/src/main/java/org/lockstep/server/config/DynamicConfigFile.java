package org.lockstep.server.config;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.server.config.ConfigSyntax.Entry;

/**
 * Keeps the file that {@code dynamicConfigFile} names current, as ZooKeeper does: each version goes to a new file,
 * {@code zoo.cfg.dynamic.VERSION}, and zoo.cfg is then changed to name it. Both files appear atomically.
 */
@NullMarked
public final class DynamicConfigFile {
    private static final String KEY = "dynamicConfigFile";

    private final Path zooCfg;
    private final ServerConfig config;
    private final EnsembleServer self;
    private final DirectorySync sync;

    /** Makes a directory's entries durable. */
    public interface DirectorySync {
        void run(Path directory) throws IOException;
    }

    private DynamicConfigFile(Path zooCfg, ServerConfig config, DirectorySync sync) {
        this.zooCfg = zooCfg.toAbsolutePath();
        this.config = config;
        this.self = config.ensemble().self();
        this.sync = sync;
    }

    /** Null if the files are the operator's alone: reconfig is off, or zoo.cfg has the server lines itself. */
    public static @Nullable DynamicConfigFile of(ServerConfig config, @Nullable Path zooCfg, DirectorySync sync) {
        boolean managed = config.reconfigEnabled()
                && !config.ensemble().standalone()
                && !config.text(Setting.DYNAMIC_CONFIG_FILE).isEmpty();
        return zooCfg != null && managed ? new DynamicConfigFile(zooCfg, config, sync) : null;
    }

    /** Returns the new file, or nothing if zoo.cfg names this version already, or no longer names any dynamic file. */
    public Optional<Path> update(List<EnsembleServer> servers, long version) throws IOException {
        Path dynamic = zooCfg.resolveSibling(zooCfg.getFileName() + ".dynamic." + Long.toHexString(version));
        Path realZooCfg = zooCfg.toRealPath();
        byte[] bytes = Files.readAllBytes(realZooCfg);
        String decoded = TextFiles.decode(bytes);
        List<Entry> entries = parse(decoded);
        List<Entry> pointers = entries.stream()
                .filter(entry -> entry.key().equalsIgnoreCase(KEY))
                .toList();
        if (pointers.isEmpty() || pointers.get(pointers.size() - 1).plain().equals(dynamic.toString())) {
            return Optional.empty();
        }
        if (!Files.isWritable(realZooCfg)) {
            throw new AccessDeniedException(realZooCfg.toString());
        }
        // ISO 8859-1 passes every byte through, so the other lines stay as they are. UTF-16 becomes UTF-8.
        String raw = new String(bytes, StandardCharsets.ISO_8859_1);
        boolean wide = raw.indexOf('\0') >= 0;
        String text = repointed(wide ? decoded : raw, pointers, dynamic);
        Set<String> keys = entries.stream()
                .map(entry -> entry.key().toLowerCase(Locale.ROOT))
                .collect(Collectors.toSet());
        String lines = ServerList.write(
                servers.stream().map(server -> startable(server, keys)).toList());
        replace(dynamic, lines.getBytes(StandardCharsets.UTF_8), realZooCfg);
        replace(realZooCfg, text.getBytes(wide ? StandardCharsets.UTF_8 : StandardCharsets.ISO_8859_1), realZooCfg);
        return Optional.of(dynamic);
    }

    private List<Entry> parse(String text) throws IOException {
        try {
            return ConfigSyntax.parse(zooCfg.toString(), text);
        } catch (ConfigException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** The new line goes last, where ZooKeeper puts it and where start scripts look for it. */
    private static String repointed(String text, List<Entry> pointers, Path dynamic) {
        List<String> kept = new ArrayList<>();
        List<String> lines = text.lines().toList();
        boolean dropping = false;
        for (int i = 0; i < lines.size(); i++) {
            int number = i + 1;
            dropping = dropping || pointers.stream().anyMatch(entry -> entry.line() == number);
            if (!dropping) {
                kept.add(lines.get(i));
            }
            dropping = dropping && ConfigSyntax.isContinued(lines.get(i));
        }
        if (!kept.isEmpty() && ConfigSyntax.isContinued(kept.get(kept.size() - 1))) {
            kept.add("");
        }
        kept.add(KEY + "=" + escaped(dynamic.toString()));
        String newline = text.contains("\r\n") ? "\r\n" : "\n";
        return String.join(newline, kept) + newline;
    }

    /** As a {@link Properties} value that has no comment and no quotes. */
    private static String escaped(String path) {
        StringBuilder text = new StringBuilder();
        for (char c : path.toCharArray()) {
            if (c < ' ' || c > '~') {
                text.append(String.format(Locale.ROOT, "\\u%04x", (int) c));
            } else {
                text.append("\\#;\"'".indexOf(c) < 0 ? "" : "\\").append(c);
            }
        }
        return text.toString();
    }

    /**
     * This server's own line keeps whatever it needs to start again: its wildcard host, and ports that suit zoo.cfg.
     */
    private EnsembleServer startable(EnsembleServer listed, Set<String> zooCfgKeys) {
        if (listed.id() != self.id()) {
            return listed;
        }
        boolean keepsHost = ServerList.hasWildcardHost(self)
                && self.address().quorumPort() == listed.address().quorumPort();
        EnsembleServer line = keepsHost ? ServerList.withAddresses(listed, self) : listed;
        EnsembleServer client = suitsZooCfg(listed, zooCfgKeys) ? listed : self;
        // A port without a host is written with 0.0.0.0, which would contradict an address in zoo.cfg.
        return new EnsembleServer(
                line.configuredId(),
                line.addresses(),
                line.observer(),
                hostOrConfigured(client.clientHost(), Setting.CLIENT_PORT_ADDRESS, zooCfgKeys),
                client.clientPort(),
                hostOrConfigured(client.secureHost(), Setting.SECURE_CLIENT_PORT_ADDRESS, zooCfgKeys),
                client.securePort());
    }

    private @Nullable String hostOrConfigured(@Nullable String host, Setting address, Set<String> zooCfgKeys) {
        return host == null && zooCfgKeys.contains(address.key.toLowerCase(Locale.ROOT)) ? config.text(address) : host;
    }

    private boolean suitsZooCfg(EnsembleServer listed, Set<String> zooCfgKeys) {
        boolean samePort = listed.clientPort() == config.clientPort();
        boolean portFits = listed.clientPort() < 0
                ? self.clientPort() < 0
                : samePort || self.clientPort() >= 0 && !zooCfgKeys.contains("clientport");
        boolean hostFits =
                Objects.equals(listed.clientHost(), self.clientHost()) || !zooCfgKeys.contains("clientportaddress");
        return portFits
                && hostFits
                && listed.securePort() == self.securePort()
                && Objects.equals(listed.secureHost(), self.secureHost());
    }

    /** Gives the new file the owner and permissions of {@code model}, which may hold passwords. */
    private void replace(Path file, byte[] content, Path model) throws IOException {
        Path draft = file.resolveSibling(file.getFileName() + ".tmp");
        Files.copy(model, draft, StandardCopyOption.COPY_ATTRIBUTES, StandardCopyOption.REPLACE_EXISTING);
        try {
            Files.write(draft, content);
            try (FileChannel channel = FileChannel.open(draft, StandardOpenOption.WRITE)) {
                channel.force(true);
            }
            Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(draft);
        }
        sync.run(Objects.requireNonNull(file.getParent()));
    }
}
