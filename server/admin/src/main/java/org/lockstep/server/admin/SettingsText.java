package org.lockstep.server.admin;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.lockstep.metrics.OptionalFacility;
import org.lockstep.server.config.EnsembleConfig;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.server.config.Setting;

/** {@code conf}, {@code dirs} and {@code envi}. */
public final class SettingsText {
    private static final String[] ENVIRONMENT = {"java.version", "java.vendor", "java.home", "java.class.path",
        "java.library.path", "java.io.tmpdir", "java.compiler",
        "os.name", "os.arch", "os.version", "user.name", "user.home", "user.dir"};

    private static final List<Setting> OF_EVERY_SERVER = List.of(Setting.TICK_TIME, Setting.MAX_CLIENT_CNXNS,
        Setting.MIN_SESSION_TIMEOUT, Setting.MAX_SESSION_TIMEOUT, Setting.LISTEN_BACKLOG);
    private static final List<Setting> OF_AN_ENSEMBLE = List.of(Setting.HEARTBEAT_MILLIS, Setting.FAILURE_TIMEOUT,
        Setting.SLOW_TIMEOUT, Setting.RESTART_GRACE, Setting.MIN_VIEW, Setting.BOOTSTRAP_EXPECT, Setting.TRANSPORT);

    private SettingsText() {}

    /** ZooKeeper's lines in their order, and whatever else the operator has set. */
    static String conf(ServerFacts server) {
        ServerConfig config = server.config();
        Set<Setting> shown = EnumSet.of(Setting.CLIENT_PORT, Setting.DATA_DIR, Setting.DATA_LOG_DIR, Setting.SERVERS,
            Setting.SECURE_CLIENT_PORT);
        StringBuilder text = new StringBuilder();
        line(text, "clientPort", server.clientPort());
        line(text, "secureClientPort", config.secureClientPort());
        line(text, "dataDir", server.stateDirectory());
        line(text, "dataDirSize", server.stateDirectoryBytes());
        line(text, "dataLogDir", server.logDirectory());
        line(text, "dataLogSize", server.logDirectoryBytes());
        settings(text, config, shown, OF_EVERY_SERVER);
        // ZooKeeper's standalone server says 0, whatever it puts into session ids.
        line(text, "serverId", server.mode().equals("standalone") ? 0 : config.configuredServerId());
        EnsembleConfig ensemble = config.ensemble();
        if (!ensemble.standalone()) {
            settings(text, config, shown, List.of(Setting.INIT_LIMIT, Setting.SYNC_LIMIT));
            line(text, "electionAlg", 3);
            line(text, "electionPort", ensemble.self().address().electionPort());
            line(text, "quorumPort", ensemble.self().address().quorumPort());
            line(text, "peerType", ensemble.isObserver() ? 1 : 0);
            settings(text, config, shown, OF_AN_ENSEMBLE);
        }
        settings(text, config, shown, List.of(Setting.FSYNC_POLICY));
        if (!ensemble.standalone()) {
            settings(text, config, shown, List.of(Setting.READS));
        }
        settings(text, config, shown, config.given());
        if (!ensemble.standalone()) {
            text.append("membership: \n").append(ensemble.membershipText());
        }
        return text.toString();
    }

    private static void settings(StringBuilder text, ServerConfig config, Set<Setting> shown, Collection<Setting> settings) {
        for (Setting setting : settings) {
            if (shown.add(setting)) {
                // minView follows the membership in force, which may be another size than the list in the file.
                line(text, setting.key(), setting == Setting.MIN_VIEW ? config.ensemble().minView() : config.text(setting));
            }
        }
    }

    static String dirs(ServerFacts server) {
        return "datadir_size: " + server.stateDirectoryBytes() + "\nlogdir_size: " + server.logDirectoryBytes() + "\n";
    }

    static String envi(ServerFacts server) {
        StringBuilder text = new StringBuilder("Environment:\n");
        environment().forEach((key, value) -> line(text, key, value));
        return text.toString();
    }

    /** The JVM and the system, in ZooKeeper's words and order. */
    public static Map<String, String> environment() {
        Map<String, String> values = new LinkedHashMap<>();
        values.put("zookeeper.version", Version.full());
        values.put("host.name", hostName());
        for (String key : ENVIRONMENT) {
            values.put(key, System.getProperty(key, "<NA>"));
        }
        Runtime runtime = Runtime.getRuntime();
        for (String prefix : List.of("os", "jvm")) { // ZooKeeper 3.10 has renamed them
            values.put(prefix + ".memory.free", megabytes(runtime.freeMemory()));
            values.put(prefix + ".memory.max", megabytes(runtime.maxMemory()));
            values.put(prefix + ".memory.total", megabytes(runtime.totalMemory()));
        }
        return values;
    }

    private static void line(StringBuilder text, String key, Object value) {
        text.append(key).append('=').append(value).append('\n');
    }

    private static String megabytes(long bytes) {
        return (bytes >> 20) + "MB";
    }

    /** The kernel's: to ask a name server could hold the main event loop for longer than the others wait for a heartbeat. */
    private static String hostName() {
        return OptionalFacility.HOST_NAME.attempt(() -> Files.readString(Path.of("/proc/sys/kernel/hostname")).trim()).orElse("<NA>");
    }
}
