package org.lockstep.compat.servers;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.lockstep.wire.door.FreePorts;

/**
 * How a server process is started: its directory, its zoo.cfg and its JVM. Both kinds of server understand the same options, so
 * that a comparison starts both with equal ones. Setters return this; not thread-safe.
 */
public final class ServerOptions {
    private final Path directory;
    private final Properties config = new Properties();
    private final List<String> jvmFlags = new ArrayList<>();
    private final Map<String, String> environment = new HashMap<>();
    private final List<String> commandPrefix = new ArrayList<>();
    private String host = ServerProcess.HOST;
    private int port = FreePorts.next();
    private int heapMegabytes = 512;
    private int serverId;
    private String logLevel = "INFO";
    private Path zooCfg;
    private String apacheJars;
    private String lockstepJars;
    private boolean plainStart;
    private Launcher launcher;
    private String classPath = System.getProperty("java.class.path");

    /**
     * @param directory an existing directory for this server alone: it gets {@code zoo.cfg}, {@code logback.xml}, {@code server.log}
     *     and {@code data/}. Whoever made it deletes it.
     */
    public ServerOptions(Path directory) {
        this.directory = directory.toAbsolutePath();
        tickTimeMillis(2000);
        set("dataDir", this.directory.resolve("data").toString());
        set("maxClientCnxns", "0");
        set("4lw.commands.whitelist", "*");
    }

    /** The address on which the server takes clients; 127.0.0.1 without this call. */
    public ServerOptions host(String value) {
        host = value;
        return this;
    }

    /** A command that runs the JVM's command line given behind it, in the same process: {@code ip netns exec NAME}. */
    public ServerOptions commandPrefix(List<String> words) {
        commandPrefix.clear();
        commandPrefix.addAll(words);
        return this;
    }

    /** Client port; without this call, one that is free on 127.0.0.1. */
    public ServerOptions port(int value) {
        port = value;
        return this;
    }

    /**
     * For an ensemble in which nobody is meant to fail: a busy machine does not pass for a dead server. Such servers
     * need fewer heartbeats, which saves processor time.
     */
    public ServerOptions patient() {
        return set("failureTimeout", "6000").set("slowTimeout", "30000").set("heartbeatMillis", "125");
    }

    /** No lagging member moves to standby. For a test that counts views, or whose subject needs certain members. */
    public ServerOptions withoutDemotions() {
        return set("lagTimeout", "off");
    }

    /** For a server on loopback that is sent SIGHUP: it would not hear that when whoever has started the tests ignores it. */
    public ServerOptions heedingHangup() {
        return commandPrefix(List.of("env", "--default-signal=HUP"));
    }

    public ServerOptions tickTimeMillis(int value) {
        return set("tickTime", Integer.toString(value));
    }

    /** Maximum heap of the server's JVM. */
    public ServerOptions heapMegabytes(int value) {
        heapMegabytes = value;
        return this;
    }

    /** For an ensemble: written to {@code myid} in the data directory. 0, the default, writes none. */
    public ServerOptions serverId(int value) {
        serverId = value;
        return this;
    }

    /** A key of zoo.cfg, replacing what was set before. */
    public ServerOptions set(String key, String value) {
        config.setProperty(key, value);
        return this;
    }

    /** Removes a key from zoo.cfg, so that its default applies. */
    public ServerOptions unset(String key) {
        config.remove(key);
        return this;
    }

    /** One more flag for the JVM, for example {@code -Djute.maxbuffer=4194304}. */
    public ServerOptions jvmFlag(String flag) {
        jvmFlags.add(flag);
        return this;
    }

    /** Environment variables that the server's process gets on top of this one's; they replace those of an earlier call. */
    public ServerOptions environment(Map<String, String> variables) {
        environment.clear();
        environment.putAll(variables);
        return this;
    }

    /** Root level of the server's log; INFO unless set. */
    public ServerOptions logLevel(String value) {
        logLevel = value;
        return this;
    }

    /**
     * A configuration file to be used as it is. Nothing is written then, neither {@code zoo.cfg} nor {@code myid}; keys set here
     * have no effect, and {@link #port} and {@link #host} must be what the file says.
     */
    public ServerOptions zooCfg(Path file) {
        zooCfg = file;
        return this;
    }

    /** The file to be used as it is; null to write one. */
    Path zooCfg() {
        return zooCfg;
    }

    /** A class path with Apache ZooKeeper of another version than this JVM's; Lockstep takes no notice. */
    public ServerOptions apacheJars(String value) {
        apacheJars = value;
        return this;
    }

    /** Null for the version that this JVM has. */
    String apacheJars() {
        return apacheJars;
    }

    /** A class path with another build of Lockstep than this JVM's; Apache ZooKeeper takes no notice. */
    public ServerOptions lockstepJars(String value) {
        lockstepJars = value;
        return this;
    }

    /** Null for the build that this JVM has. */
    String lockstepJars() {
        return lockstepJars;
    }

    /** The class path of the server's JVM; without this call, that of this JVM. */
    public ServerOptions classPath(String value) {
        classPath = value;
        return this;
    }

    /** The server is started from its class path as it is, without {@link FastStart}. */
    public ServerOptions plainStart() {
        plainStart = true;
        return this;
    }

    boolean isPlainStart() {
        return plainStart;
    }

    Path directory() {
        return directory;
    }

    String host() {
        return host;
    }

    List<String> commandPrefix() {
        return commandPrefix;
    }

    int port() {
        return port;
    }

    int heapMegabytes() {
        return heapMegabytes;
    }

    /** The id in the ensemble, from 1 on; 0 for a server alone. */
    public int serverId() {
        return serverId;
    }

    String classPath() {
        return classPath;
    }

    String logLevel() {
        return logLevel;
    }

    Map<String, String> environment() {
        return environment;
    }

    public List<String> jvmFlags() {
        return jvmFlags;
    }

    /** What zoo.cfg will hold, the client port included. */
    public Properties config() {
        Properties all = new Properties();
        all.putAll(config);
        all.setProperty("clientPort", Integer.toString(port));
        all.setProperty("clientPortAddress", host);
        return all;
    }

    /** Turns the admin server on, on loopback. */
    public ServerOptions adminPort(int value) {
        return set("admin.enableServer", "true").set("admin.serverAddress", ServerProcess.HOST).set("admin.serverPort", Integer.toString(value));
    }

    /** Runs a server in some other way than in a new JVM. */
    public interface Launcher {
        Process launch(Path zooCfg, Path logFile) throws IOException;
    }

    /** Applies from the next start of a Lockstep server. Apache ZooKeeper takes no notice. */
    public ServerOptions launcher(Launcher value) {
        launcher = value;
        return this;
    }

    Launcher launcher() {
        return launcher;
    }
}
