package org.lockstep.server.ensemble;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.Writer;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.lockstep.server.LockstepServer;
import org.lockstep.server.config.ConfigFiles;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.server.serving.TestClient;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.door.FreePorts;

/**
 * Servers of one ensemble in this process, over loopback and real disks; each can be stopped and started again. Each has its own
 * zoo.cfg, which is written at every start and reload. Any id may be started, also one beyond the initial size.
 */
public final class EmbeddedEnsemble implements AutoCloseable {
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(120);
    /** One may have begun before the writes; and what one lets go, all members must have flushed, and the log must get to. */
    private static final int CHECKPOINTS_MIN = 4;

    /** What any server has reported as fatal. */
    public final List<String> failures = new CopyOnWriteArrayList<>();
    private final Path dir;
    private final String policy;
    private final int size;
    private final Map<Integer, Integer> peerPorts = new ConcurrentHashMap<>();
    private final Map<Integer, Integer> clientPorts = new ConcurrentHashMap<>();
    private final Map<Integer, LockstepServer> servers = new ConcurrentSkipListMap<>();
    private final Properties more = new Properties();
    /** Keys of single servers; a null value removes the key. */
    private final Map<Integer, Map<String, String>> ownKeys = new HashMap<>();
    private final Map<Integer, int[]> ownLists = new HashMap<>();
    private int observer;

    /** Every zoo.cfg lists the servers 1 to {@code size}, unless {@link #listing} says otherwise. */
    public EmbeddedEnsemble(Path dir, String policy, int size) {
        this.dir = dir;
        this.policy = policy;
        this.size = size;
    }

    /** Sets a key of every server's configuration. */
    public EmbeddedEnsemble with(String key, String value) {
        more.setProperty(key, value);
        return this;
    }

    /** Sets a key of one server's configuration, also a {@code server.N} line; null removes it. */
    public EmbeddedEnsemble with(int id, String key, String value) {
        ownKeys.computeIfAbsent(id, none -> new HashMap<>()).put(key, value);
        return this;
    }

    /** The zoo.cfg of server {@code id} lists these servers; with none it is a standalone server. */
    public EmbeddedEnsemble listing(int id, int... listedIds) {
        ownLists.put(id, listedIds.clone());
        return this;
    }

    /** A pause of a few seconds is no failure, though it can be a demotion. A failure then takes seconds to notice. */
    public EmbeddedEnsemble patient() {
        return with("failureTimeout", "6000");
    }

    /** No lagging member moves to standby. For a test that counts views, or whose subject needs certain members. */
    public EmbeddedEnsemble withoutDemotions() {
        return with("lagTimeout", "off");
    }

    /** Lets any client change the membership, down to one server. */
    public EmbeddedEnsemble reconfigurable() {
        return with("reconfigEnabled", "true").with("standaloneEnabled", "false").with("skipACL", "yes");
    }

    /** This server is an observer, and no voter. */
    public EmbeddedEnsemble withObserver(int id) {
        observer = id;
        return this;
    }

    /** Takes a stopped server's data away; its configuration directory stays. */
    public void wipe(int id) throws IOException {
        try (Stream<Path> files = Files.walk(dataDir(id))) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    /** Whether the server has put a copied state in the place of its own. */
    public boolean startedOver(int id) {
        return server(id).startOverCount() > 0;
    }

    /**
     * Tells whether each of the servers {@code ids} has made several checkpoints since this call; a slow disk takes its time. It fails
     * when it is asked in vain for too long.
     */
    public BooleanSupplier checkpointsPassed(int... ids) {
        long[] before = IntStream.of(ids).mapToLong(this::checkpointCount).toArray();
        long deadlineNanos = System.nanoTime() + CHECKPOINTS_MIN * PATIENCE_NANOS;
        return () -> {
            boolean passed = IntStream.range(0, ids.length).allMatch(i -> checkpointCount(ids[i]) >= before[i] + CHECKPOINTS_MIN);
            if (!passed && System.nanoTime() > deadlineNanos) {
                throw new AssertionError("the checkpoints stand still");
            }
            return passed;
        };
    }

    private long checkpointCount(int id) {
        return server(id).metrics().getTimers().get("state.checkpoint").getCount();
    }

    public Path dataDir(int id) {
        return dir.resolve("server" + id);
    }

    /** The server's zoo.cfg, in a directory of its own. */
    public Path configFile(int id) {
        return dir.resolve("conf" + id).resolve("zoo.cfg");
    }

    /** The value of a {@code server.N} line without role and client port. */
    public String address(int id) {
        return "127.0.0.1:" + peerPort(id) + ":1";
    }

    /** A whole line for a reconfig; {@code role} is participant or observer. */
    public String line(int id, String role) {
        return "server." + id + "=" + address(id) + ":" + role + ";127.0.0.1:" + clientPort(id);
    }

    /** Writes the server's myid and zoo.cfg, and reads them as a server does. */
    public ServerConfig config(int id) throws Exception {
        Path data = dataDir(id);
        Files.createDirectories(data);
        Files.writeString(data.resolve("myid"), id + "\n");
        Properties cfg = new Properties();
        cfg.setProperty("dataDir", data.toString());
        cfg.setProperty("clientPort", String.valueOf(clientPort(id)));
        cfg.setProperty("clientPortAddress", "127.0.0.1");
        cfg.setProperty("tickTime", "500");
        cfg.setProperty("initLimit", "10");
        cfg.setProperty("syncLimit", "5");
        cfg.setProperty("slowTimeout", "60000");
        cfg.setProperty("maxSessionTimeout", "600000");
        cfg.setProperty("maxClientCnxns", "0");
        cfg.setProperty("4lw.commands.whitelist", "*");
        cfg.setProperty("fsyncPolicy", policy);
        more.forEach((key, value) -> cfg.setProperty((String) key, (String) value));
        for (int peer : ownLists.getOrDefault(id, IntStream.rangeClosed(1, size).toArray())) {
            cfg.setProperty("server." + peer, address(peer) + (peer == observer ? ":observer" : ""));
        }
        ownKeys.getOrDefault(id, Map.of()).forEach((key, value) -> cfg.compute(key, (same, before) -> value));
        Files.createDirectories(configFile(id).getParent());
        try (Writer out = Files.newBufferedWriter(configFile(id))) {
            cfg.store(out, null);
        }
        return ConfigFiles.read(configFile(id));
    }

    /** Starts server {@code id}, from 1 on. */
    public LockstepServer start(int id) throws Exception {
        LockstepServer server = LockstepServer.start(config(id), (what, cause) -> {
            failures.add("server " + id + ": " + what + ": " + cause);
            if (cause != null) {
                cause.printStackTrace();
            }
        });
        servers.put(id, server);
        return server;
    }

    public LockstepServer restart(int id) throws Exception {
        stop(id);
        return start(id);
    }

    /** Has a running server read its configuration again, as {@code zkServer.sh reload} does. */
    public void reload(int id) throws Exception {
        server(id).reload(config(id));
    }

    public void startAll() throws Exception {
        for (int id = 1; id <= size; id++) {
            start(id);
        }
    }

    /** Starts all, and waits until servers 1, 2 and 3 are the first view. */
    public void form() throws Exception {
        startAll();
        awaitView(1, 1, 2, 3);
    }

    public LockstepServer server(int id) {
        return servers.get(id);
    }

    public int clientPort(int id) {
        return clientPorts.computeIfAbsent(id, none -> FreePorts.next());
    }

    public int peerPort(int id) {
        return peerPorts.computeIfAbsent(id, none -> FreePorts.next());
    }

    public void stop(int id) {
        servers.remove(id).close();
    }

    /** A new session at this server, as soon as it gives one. */
    public TestClient client(int id) throws Exception {
        long deadline = System.nanoTime() + PATIENCE_NANOS;
        while (true) {
            try {
                return new TestClient(clientPort(id));
            } catch (IOException e) {
                if (System.nanoTime() > deadline) {
                    throw new AssertionError("server " + id + " takes no clients; failures " + failures, e);
                }
                Thread.sleep(10);
            }
        }
    }

    /** Sends a reconfig through server {@code via}, and fails unless it succeeds. Either list may be null. */
    public void reconfig(int via, String joining, String leaving) throws Exception {
        try (TestClient client = client(via)) {
            JuteWriter body = new JuteWriter().writeString(joining).writeString(leaving).writeString(null).writeLong(-1);
            assertEquals(ErrorCode.OK, client.call(OpCode.RECONFIG, body).err(), "reconfig +" + joining + " -" + leaving);
        }
    }

    /** Creates a znode through this server. */
    public void create(int id, String path) throws Exception {
        try (TestClient client = client(id)) {
            assertEquals(ErrorCode.OK, client.create(path, "").err(), path);
        }
    }

    /** Whether this server has the znode; waits until it serves. */
    public boolean has(int id, String path) throws Exception {
        try (TestClient client = client(id)) {
            return client.call(OpCode.EXISTS, TestClient.getBody(path, false)).err() == ErrorCode.OK;
        }
    }

    /** The server's answer to a four-letter word; empty while its client port is closed. */
    public String word(int id, String word) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), clientPort(id))) {
            socket.setSoTimeout((int) TimeUnit.NANOSECONDS.toMillis(PATIENCE_NANOS));
            socket.getOutputStream().write(word.getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            return "";
        }
    }

    /** Waits until {@code condition} holds; {@code what} names it in the failure. */
    public void await(String what, Callable<Boolean> condition) throws Exception {
        long deadline = System.nanoTime() + PATIENCE_NANOS;
        while (!condition.call()) {
            if (System.nanoTime() > deadline) {
                throw new AssertionError("timed out waiting until " + what + "; failures " + failures);
            }
            Thread.sleep(10);
        }
    }

    /** Waits until the servers {@code ids} are in one view, {@code viewId} or a later one, and nobody else is. */
    public void awaitView(long viewId, Integer... ids) throws InterruptedException {
        long deadline = System.nanoTime() + PATIENCE_NANOS;
        while (!areInView(viewId, List.of(ids))) {
            if (System.nanoTime() > deadline) {
                StringBuilder where = new StringBuilder();
                for (int id : ids) {
                    where.append(" server ").append(id).append(" in view ").append(server(id).viewId()).append(" of ")
                            .append(server(id).memberIds());
                }
                throw new AssertionError("no view " + viewId + " of " + List.of(ids) + " but" + where + "; failures " + failures);
            }
            Thread.sleep(10);
        }
    }

    /** Waits until this server is a member of view {@code viewId} or a later one, whoever else is. */
    public void awaitMember(long viewId, int id) throws Exception {
        await("server " + id + " is a member of view " + viewId, () -> {
            try {
                return server(id).viewId() >= viewId;
            } catch (RejectedExecutionException e) {
                return false; // it starts over with another state
            }
        });
    }

    private boolean areInView(long viewId, List<Integer> ids) {
        long seen = -1;
        try {
            for (int id : ids) {
                long now = server(id).viewId();
                if (now < viewId || seen >= 0 && now != seen || !server(id).memberIds().stream().sorted().toList().equals(ids)) {
                    return false;
                }
                seen = now;
            }
            return true;
        } catch (RejectedExecutionException e) {
            return false; // a server starts over with another state
        }
    }

    @Override
    public void close() {
        servers.values().forEach(LockstepServer::close);
    }
}
