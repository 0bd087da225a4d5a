package org.lockstep.cli.local;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.lockstep.cli.connect.Connector;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.ConfigOutline;
import org.lockstep.server.config.ConfigOutline.ClientAddress;
import org.lockstep.server.config.Setting;
import org.lockstep.server.process.RunningServer;
import org.lockstep.server.tls.ServerStores;
import org.lockstep.server.tls.ToolTls;
import org.lockstep.wire.IoErrors;

/**
 * {@code zkServer.sh status}. Standard output and the exit code are ZooKeeper's, because scripts match on them.
 * Everything else goes to standard error, and before the last line, so that {@code 2>&1 | tail -1} works too.
 */
@NullMarked
public final class LocalStatus {
    private LocalStatus() {}

    /** Takes the path of zoo.cfg, and that of the pid file or an empty string for the default. */
    public static void main(String[] arguments) {
        try {
            System.exit(print(arguments[0], arguments[1]) ? 0 : 1);
        } catch (ConfigException e) {
            System.err.println("Error: " + e.getMessage());
            System.exit(1);
        }
    }

    private static boolean print(String zooCfg, String pidFile) throws ConfigException {
        ConfigOutline config = ConfigOutline.read(zooCfg);
        Optional<ClientAddress> found = config.clientAddress();
        if (config.number(Setting.CLIENT_PORT).isEmpty() && config.hasDynamicFile()) {
            System.out.println("Client port not found in static config file. Looking in dynamic config file.");
        }
        if (found.map(ClientAddress::tls).orElse(true)) {
            System.out.println("Client port not found. Looking for secureClientPort in the static config.");
        }
        if (found.isEmpty()) {
            System.out.println("Unable to find either secure or unsecure client port in any configs. Terminating.");
            return false;
        }
        ClientAddress address = found.get();
        System.out.println("Client port found: " + address.port() + ". Client address: " + address.host()
                + ". Client SSL: " + address.tls() + ".");
        List<String> reply = List.of();
        String tlsFailure = "";
        try {
            reply = address.tls()
                    ? ClientPort.srvr(address, ToolTls.of(System.getenv(), ServerStores.of(Path.of(zooCfg))))
                    : ClientPort.srvr(address);
        } catch (IOException e) {
            tlsFailure = Connector.isUnreachable(e) ? "" : IoErrors.reason(e);
        }
        if (ClientPort.isServing(reply)) {
            reply.stream()
                    .filter(line -> line.startsWith("View: ") || line.startsWith("Fsync policy: "))
                    .forEach(System.err::println);
            reply.stream().filter(line -> line.startsWith("Mode: ")).forEach(System.out::println);
            return true;
        }
        if (ClientPort.isWaiting(reply)) {
            System.err.println(MissingVoters.find(config).explain(reply));
        } else if (!tlsFailure.isEmpty()) {
            System.err.println("The TLS connection to port " + address.port() + " failed: " + tlsFailure);
        } else {
            explainSilence(config, address, pidFile);
        }
        System.out.println("Error contacting service. It is probably not running.");
        return false;
    }

    private static void explainSilence(ConfigOutline config, ClientAddress address, String pidFile) {
        boolean running = config.dataDir()
                .filter(directory -> RunningServer.isUsing(directory)
                        || namesAServer(
                                pidFile.isEmpty() ? directory.resolve("zookeeper_server.pid") : Path.of(pidFile)))
                .isPresent();
        if (running) {
            System.err.println("The server is running, but does not answer on port " + address.port()
                    + ". It may be loading its data, waiting to take over from ZooKeeper, or frozen; see its log,"
                    + " and run lockstep doctor.");
        }
    }

    /** A server that takes over ZooKeeper's data does not hold the directory's lock yet. */
    private static boolean namesAServer(Path pidFile) {
        try {
            long pid = RunningServer.pidIn(pidFile);
            return Files.readString(Path.of("/proc/" + pid + "/cmdline"), StandardCharsets.ISO_8859_1)
                    .contains("-Dlockstep.main=");
        } catch (IOException noSuchProcess) {
            return false;
        }
    }
}
