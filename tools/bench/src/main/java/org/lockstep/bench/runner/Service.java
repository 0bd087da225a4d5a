package org.lockstep.bench.runner;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.DoubleStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.bench.client.BenchClient;
import org.lockstep.bench.servers.Jvm;
import org.lockstep.bench.servers.Side;
import org.lockstep.bench.servers.StartScript;
import org.lockstep.bench.support.Background;
import org.lockstep.bench.support.Sleep;
import org.lockstep.compat.servers.EnsembleProcesses;
import org.lockstep.compat.servers.EnsembleProcesses.Place;
import org.lockstep.compat.servers.FourLetterWord;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.compat.servers.ServerProcess;

/** The running servers of a {@link Contender}: a standalone server or an ensemble. */
@NullMarked
public final class Service implements Closeable {
    private static final int TIMEOUT_MILLIS = 10_000;
    private static final int HEALTH_TIMEOUT_MILLIS = 30_000;
    private static final int HEALTH_POLL_MILLIS = 100;

    private final Contender contender;
    private final Jvm jvm;
    private final List<ServerProcess> servers;
    private final EnsembleProcesses ensemble;
    private @Nullable String logName;

    Service(Contender contender, Jvm plainJvm, Place place, Consumer<ServerOptions> settings) throws IOException {
        this.contender = contender;
        Side side = contender.side();
        int size = contender.options().servers();
        jvm = StartScript.asStarted(side, plainJvm, size > 1, contender.directory());
        ensemble = side.stopped(contender.directory(), size, place, contender.policy(), jvm, settings);
        servers = ensemble.servers();
        try {
            ensemble.start();
        } catch (IOException e) {
            ensemble.close();
            throw e;
        }
    }

    /** Has {@code --logs} call the logs SIDE-NAME-N.log, instead of naming them after their directories. */
    public Service withLogName(String name) {
        logName = name;
        return this;
    }

    public Contender contender() {
        return contender;
    }

    public boolean isBaseline() {
        return contender.isBaseline();
    }

    public List<ServerProcess> servers() {
        return servers;
    }

    public List<Path> dataDirectories() {
        return servers.stream().map(ServerProcess::dataDir).toList();
    }

    public EnsembleProcesses ensemble() {
        return ensemble;
    }

    public List<InetSocketAddress> addresses() {
        return ensemble.addresses();
    }

    /** The client address of a server. The numbers wrap around. */
    public InetSocketAddress address(int server) {
        return addresses().get(server % servers.size());
    }

    public List<InetSocketAddress> tlsAddresses() {
        return jvm.tls().addresses();
    }

    public boolean isAlive() {
        return servers.stream().allMatch(ServerProcess::isAlive);
    }

    public boolean isServing() {
        return servers.stream().allMatch(ServerProcess::isServing);
    }

    /** Lockstep has no leader; its member of rank 0 reports that mode. */
    public int leader() throws IOException {
        int leader = ensemble.leader(ServerProcess.PATIENCE);
        if (leader < 0) {
            throw new IOException("no server reports the mode leader:\n" + ensemble.logTails());
        }
        return leader;
    }

    /** The high half of the latest zxid: Lockstep's view, or Apache ZooKeeper's epoch. */
    public long view() throws IOException {
        new BenchClient(address(0), TIMEOUT_MILLIS).close(); // a write in this view
        return Long.parseUnsignedLong(status(servers.get(0), "Zxid: 0x"), 16) >>> Integer.SIZE;
    }

    /** The rest of the line of {@code srvr} that has this start. */
    public static String status(ServerProcess server, String start) throws IOException {
        return FourLetterWord.ask(server.host(), server.port(), "srvr", TIMEOUT_MILLIS)
                .lines()
                .filter(line -> line.startsWith(start))
                .findFirst()
                .orElseThrow(() -> new IOException(server.name() + " is not serving"))
                .substring(start.length());
    }

    /** Each server's value of a line of {@code mntr}. Servers without that line are left out. */
    public DoubleStream metric(String name) throws IOException {
        DoubleStream.Builder values = DoubleStream.builder();
        for (ServerProcess server : servers) {
            Map<String, String> metrics = FourLetterWord.monitor(server.host(), server.port(), HEALTH_TIMEOUT_MILLIS);
            if (metrics.containsKey(name)) {
                values.add(Double.parseDouble(metrics.get(name)));
            }
        }
        return values.build();
    }

    /** Waits until all servers serve and, for Lockstep, are in the view, so that one fault does not affect the next. */
    public void awaitHealthy() throws IOException {
        long startNanos = System.nanoTime();
        ensemble().awaitServing(ServerProcess.PATIENCE);
        if (!Sleep.until(ServerProcess.PATIENCE, HEALTH_POLL_MILLIS, this::isViewComplete)) {
            throw new IOException("a healthy server did not return to the view:\n"
                    + ensemble().logTails());
        }
        double seconds = (System.nanoTime() - startNanos) / 1e9;
        if (seconds > 1) {
            log("all servers were back after %.1f s", seconds);
        }
    }

    /** Checks a server that has restarted, because a fast start is worthless if znodes are missing. */
    public void requireZnodes(int index, int expected) throws IOException {
        ServerProcess server = servers.get(index);
        String count = FourLetterWord.monitor(server.host(), server.port(), TIMEOUT_MILLIS)
                .get("zk_znode_count");
        if (count == null || Long.parseLong(count) < expected) {
            throw new IOException(server.name() + " has only " + count + " of " + expected + " znodes after its start");
        }
    }

    /** Runs a load until it fails because the first server is killed, which happens after this time. */
    public void killDuring(double afterSeconds, Sleep.Attempt<?> load) throws IOException {
        AtomicBoolean killing = new AtomicBoolean();
        Background<?> killer = Background.run("killer", () -> {
            Sleep.millis((int) (afterSeconds * 1000));
            killing.set(true);
            servers.get(0).kill();
        });
        try {
            load.run();
        } catch (IOException e) {
            if (!killing.get()) {
                throw e;
            }
        }
        killer.join();
    }

    public void log(String format, Object... values) {
        contender.log(format, values);
    }

    /** Kills the servers, and copies their logs if {@code --logs} is set. */
    @Override
    public void close() throws IOException {
        ensemble.close();
        Path logs = contender.options().scenarios().logs();
        for (int index = 0; logs != null && index < servers.size(); index++) {
            Path copy = logs.resolve(logName(index) + ".log");
            Files.copy(servers.get(index).logFile(), copy, StandardCopyOption.REPLACE_EXISTING);
        }
    }

    private String logName(int index) {
        if (logName != null) {
            return contender.side().name().toLowerCase(Locale.ROOT) + "-" + logName + "-" + (index + 1);
        }
        Path log = contender.options().directory().relativize(servers.get(index).logFile());
        return log.subpath(1, log.getNameCount() - 1).toString().replace('/', '-');
    }

    public boolean isViewComplete() throws IOException {
        return metric("zk_lockstep_view_members").allMatch(members -> members == servers.size());
    }
}
