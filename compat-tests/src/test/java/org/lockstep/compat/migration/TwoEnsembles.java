package org.lockstep.compat.migration;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.lockstep.cli.Lockstep;
import org.lockstep.compat.clients.Await;
import org.lockstep.compat.clients.JavaClients;
import org.lockstep.compat.servers.EnsembleProcesses;
import org.lockstep.compat.servers.EnsembleProcesses.Kind;
import org.lockstep.compat.servers.EnsembleProcesses.Place;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;
import org.lockstep.wire.door.FreePorts;

/** Three stock servers of ZooKeeper, and three of Lockstep that are to follow them and to have their client ports in the end. */
final class TwoEnsembles implements AutoCloseable {
    static final int SERVERS = 3;
    static final String VERSION = System.getProperty("live.version", "3.9.7");
    static final String SUPER_DIGEST = "super:lK75jTNcA+U9vtVEw5vB51mj/w4=";
    private static final String DATA = System.getProperty("live.data");
    private static final int CREATES_AT_ONCE = 500;
    private static final int MANY_NODES = 100_000;

    private final List<String> early = new ArrayList<>();
    private final Path password;
    private final int nodes;
    private final EnsembleProcesses apache;
    private final EnsembleProcesses lockstep;

    /** @param nodes that are there before anything begins, but for those of {@code live.data} */
    TwoEnsembles(Path directory, int nodes) throws Exception {
        this(directory, nodes, options -> options);
    }

    /** @param ofOld adds to the options of each old server */
    TwoEnsembles(Path directory, int nodes, UnaryOperator<ServerOptions> ofOld) throws Exception {
        this(directory, nodes, ofOld, options -> options);
    }

    /** @param ofNew adds to the options of each new server */
    TwoEnsembles(Path directory, int nodes, UnaryOperator<ServerOptions> ofOld, UnaryOperator<ServerOptions> ofNew) throws Exception {
        this.nodes = nodes;
        password = passwordFile(directory);
        boolean isLarge = nodes > MANY_NODES;
        int heapMegabytes = isLarge ? 1500 : 256;
        String compiler = isLarge ? "-XX:+TieredCompilation" : "-XX:TieredStopAtLevel=1";
        String collector = isLarge ? "-Xlog:gc" : "-XX:+UseSerialGC"; // to measure: the one that servers have by default
        String jars = ApacheVersions.jars(VERSION);
        Path old = Files.createDirectories(directory.resolve("apache"));
        apache = new EnsembleProcesses(Kind.APACHE, SERVERS, Place.LOOPBACK, old, options -> ofOld.apply(options.apacheJars(jars))
                .heapMegabytes(heapMegabytes).jvmFlag(compiler).jvmFlag(collector)
                .jvmFlag("-Dzookeeper.extendedTypesEnabled=true"));
        Path young = Files.createDirectories(directory.resolve("lockstep"));
        lockstep = new EnsembleProcesses(Kind.LOCKSTEP, SERVERS, Place.LOOPBACK, young, options -> {
            int port = FreePorts.next();
            early.add("127.0.0.1:" + port);
            ofNew.apply(options).port(apache.server(options.serverId() - 1).port()).heapMegabytes(heapMegabytes).jvmFlag(compiler)
                    .jvmFlag(collector).patient().set("clientPortUntilTakeover", Integer.toString(port))
                    .set("DigestAuthenticationProvider.superDigest", SUPER_DIGEST);
        });
    }

    /** The password of the super user of {@link #SUPER_DIGEST}, where the tool takes it from. */
    static Path passwordFile(Path directory) throws IOException {
        Path file = Files.createDirectories(directory).resolve("password");
        Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        return Files.writeString(file, "secret\n");
    }

    /** For the tool. */
    String password() {
        return password.toString();
    }

    /** Starts all; the old ensemble serves, and has its nodes, when this returns. */
    void start() throws Exception {
        if (DATA != null) {
            layOut(Path.of(DATA), apache);
        }
        lockstep.launch();
        apache.start();
        ZooKeeper client = connect(apache.connectString());
        fill(client);
        client.close();
    }

    EnsembleProcesses apache() {
        return apache;
    }

    EnsembleProcesses lockstep() {
        return lockstep;
    }

    /** Where clients find the old ensemble, and then the new one. */
    String addresses() {
        return apache.connectString();
    }

    /** Where the new ensemble can be reached all the time. */
    String early() {
        return String.join(",", early);
    }

    static ZooKeeper connect(String servers) throws Exception {
        return connect(servers, false);
    }

    /** A client of the new ensemble, which before the takeover serves only those who say that reading will do. */
    ZooKeeper reader() throws Exception {
        return connect(early(), true);
    }

    private static ZooKeeper connect(String servers, boolean canBeReadOnly) throws Exception {
        return JavaClients.connect(servers, watcher -> new ZooKeeper(servers, LiveClients.TIMEOUT_MILLIS, watcher, canBeReadOnly));
    }

    static void until(String what, Callable<Boolean> condition) throws Exception {
        Await.until(what, ServerProcess.PATIENCE, condition);
    }

    static void requireWrites(String what, LiveClients clients) throws Exception {
        int before = clients.count();
        until(what, () -> clients.count() > before + 20);
    }

    /** What ends the old servers that run. */
    String stopCommand() {
        return stopCommand(apache);
    }

    static String stopCommand(EnsembleProcesses apache) {
        StringBuilder command = new StringBuilder("kill -9");
        for (int i = 0; i < apache.size(); i++) {
            command.append(apache.server(i).isAlive() ? " " + apache.server(i).pid() : "");
        }
        return command.toString();
    }

    /** The old servers' logs, for {@code --logs}. */
    String logs() {
        return logs(apache);
    }

    static String logs(EnsembleProcesses apache) {
        List<String> directories = new ArrayList<>();
        for (int i = 0; i < apache.size(); i++) {
            directories.add(apache.server(i).dataDir().toString());
        }
        return String.join(",", directories);
    }

    /** Runs the tool in this process; returns its exit code. */
    int call(String command, String... more) throws Exception {
        List<String> all = new ArrayList<>(List.of("migrate", command, "--to", early(), "--password-file", password()));
        all.addAll(List.of(more));
        return Lockstep.commandLine().execute(all.toArray(new String[0]));
    }

    /** Gives all servers the files of a directory {@code version-2}, before they are started. */
    static void layOut(Path data, EnsembleProcesses apache) throws IOException {
        for (int i = 0; i < SERVERS; i++) {
            Path to = Files.createDirectories(apache.server(i).dataDir().resolve("version-2"));
            try (Stream<Path> files = Files.list(data)) {
                for (Path file : files.toList()) {
                    Files.copy(file, to.resolve(file.getFileName()));
                }
            }
        }
    }

    private void fill(ZooKeeper client) throws Exception {
        for (int i = 0; DATA == null && i < nodes; i += CREATES_AT_ONCE) {
            String top = "/filled-" + i;
            List<Op> creates = new ArrayList<>(List.of(Op.create(top, null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT)));
            for (int k = 1; k < CREATES_AT_ONCE; k++) {
                creates.add(Op.create(top + "/node-" + k, new byte[100], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT));
            }
            client.multi(creates);
        }
    }

    @Override
    public void close() {
        apache.close();
        lockstep.close();
    }
}
