package org.lockstep.compat.servers;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.jspecify.annotations.NullMarked;
import org.lockstep.server.LockstepServer;
import org.lockstep.server.Main;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.wire.door.FreePorts;
import org.slf4j.LoggerFactory;

/**
 * The trial start for {@link FastStart}'s archive. Before it becomes a standalone server, the process runs an
 * embedded ensemble and a client, so that the archive also covers members, requests, clients, JMX and TLS.
 */
@NullMarked
final class TrialServer extends ServerProcess {
    private static final int MEMBERS = 3;
    private static final int TIMEOUT_MILLIS = 30_000;
    private static final String PEERS = "trial.peers";

    TrialServer(ServerOptions options) {
        super(options);
    }

    @Override
    protected String mainClass() {
        return TrialServer.class.getName();
    }

    @Override
    protected List<String> requiredJvmFlags() {
        List<String> peers = new ArrayList<>();
        for (int i = 0; i < MEMBERS; i++) {
            peers.add(HOST + ":" + FreePorts.next() + ":" + FreePorts.next());
        }
        List<String> flags = new ArrayList<>(LockstepProcess.JDK_ACCESS);
        flags.add("-D" + PEERS + "=" + String.join(",", peers));
        return flags;
    }

    @Override
    protected void completeConfig(Properties config) {
        config.setProperty("admin.serverAddress", HOST);
        config.setProperty("admin.serverPort", "0");
    }

    @Override
    protected ServerProcess another(ServerOptions others) {
        return new TrialServer(others);
    }

    @Override
    public String name() {
        return "Lockstep's trial start";
    }

    public static void main(String[] arguments) {
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            ManagementFactory.getPlatformMBeanServer();
            JoranConfigurator logbackXml = new JoranConfigurator(); // for the programs that scripts start
            logbackXml.setContext(new LoggerContext());
            logbackXml.doConfigure(System.getProperty("logback.configurationFile"));
            SSLEngine engine = SSLContext.getDefault().createSSLEngine();
            engine.setUseClientMode(true);
            engine.beginHandshake();
            SslContextBuilder.forClient()
                    .build()
                    .newEngine(ByteBufAllocator.DEFAULT)
                    .beginHandshake();
            Path directory = Files.createTempDirectory(Path.of(arguments[0]).getParent(), "ensemble");
            for (int start = 0; start < 2; start++) { // the second finds data
                threads.submit(() -> runEnsemble(directory, threads)).get(TIMEOUT_MILLIS * 2L, TimeUnit.MILLISECONDS);
            }
        } catch (Exception e) {
            warn(e);
        } finally {
            threads.shutdownNow();
        }
        Main.main(arguments);
    }

    /** Makes a trial server of any kind load the classes that serve clients. */
    static void exercise(ServerProcess server) {
        try {
            sendRequests(server.port());
        } catch (IOException | KeeperException e) {
            warn(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** The archive only saves time. Whatever is wrong with the server is for the tests to report. */
    private static void warn(Exception cause) {
        LoggerFactory.getLogger(TrialServer.class).warn("The archive will lack some classes", cause);
    }

    private static int runEnsemble(Path directory, ExecutorService threads) throws Exception {
        List<Callable<LockstepServer>> starts = new ArrayList<>();
        for (int id = 1; id <= MEMBERS; id++) {
            ServerConfig config = memberConfig(Files.createDirectories(directory.resolve("server-" + id)), id);
            starts.add(() -> LockstepServer.start(config));
        }
        List<LockstepServer> members = new ArrayList<>();
        try {
            for (Future<LockstepServer> started : threads.invokeAll(starts)) {
                members.add(started.get());
            }
            for (LockstepServer member : members) {
                sendRequests(member.clientPort());
            }
            return members.size();
        } finally {
            members.forEach(LockstepServer::close);
        }
    }

    private static ServerConfig memberConfig(Path dataDir, int id) throws Exception {
        Files.writeString(dataDir.resolve("myid"), Integer.toString(id));
        Properties config = new Properties();
        config.setProperty("dataDir", dataDir.toString());
        config.setProperty("clientPort", "0");
        config.setProperty("clientPortAddress", HOST);
        config.setProperty("snapshotIntervalMillis", "0");
        config.setProperty("initLimit", "10");
        config.setProperty("syncLimit", "5");
        config.setProperty("4lw.commands.whitelist", "*");
        String[] peers = System.getProperty(PEERS).split(",");
        for (int i = 0; i < peers.length; i++) {
            config.setProperty("server." + (i + 1), peers[i]);
        }
        return ServerConfig.of(config);
    }

    private static void sendRequests(int port) throws IOException, InterruptedException, KeeperException {
        while (!isServing(HOST, port)) {
            pause();
        }
        ZooKeeper client = new ZooKeeper(HOST + ":" + port, TIMEOUT_MILLIS, event -> {});
        try {
            byte[] data = new byte[1];
            String path = client.create("/trial", data, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL_SEQUENTIAL);
            client.getData(path, true, null);
            client.getChildren("/", true);
            client.setData(path, data, -1);
            client.multi(List.of(Op.check(path, -1), Op.delete(path, -1)));
            FourLetterWord.monitor(HOST, port, TIMEOUT_MILLIS);
        } finally {
            client.close();
        }
    }
}
