package org.lockstep.compat.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.compat.servers.ServerProcess.PATIENCE;

import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.admin.ScriptRunner.Run;
import org.lockstep.wire.door.FreePorts;

/** The scripts, used as playbooks, unit files and containers use ZooKeeper's. */
@Tag("slow")
@Tag("scripts")
class ScriptHabitsTest {
    private static final String NOT_RUNNING = "Error contacting service. It is probably not running.\n";

    @TempDir
    private Path directory;

    private ScriptRunner runner;

    @BeforeEach
    void createRunner() throws IOException {
        runner = new ScriptRunner(directory, directory.resolve("script.sh").toString())
                .environment("BIN", ScriptRunner.BIN.toString());
    }

    @AfterEach
    void killServers() throws Exception {
        shell("for file in */zookeeper_server.pid; do kill -9 $(cat $file); done; sleep 0.2");
    }

    @Test
    void usersFilesMayUseUnsetVariablesAndZooKeepers() throws Exception {
        write("conf/zookeeper-env.sh", "set -e", "CLASSPATH=\"$CLASSPATH:/x\"", "declare ZK_SERVER_HEAP=300");
        write(
                "conf/java.env",
                "JVMFLAGS=\"-Xmx200m $JVMFLAGS -Dcfg=$ZOOCFG -Dbin=$ZOOBINDIR -Dprefix=$ZOOKEEPER_PREFIX\"");
        Run run = shell("""
                unset JVMFLAGS ZK_SERVER_HEAP
                set -uo pipefail -- --config "$PWD/conf" rest
                JAVA_HOME=/nowhere PATH=$JAVA_HOME/bin:$PATH
                . "$BIN/zkEnv.sh"
                echo "$* $JAVA $(shopt -oq nounset pipefail && ! shopt -oq errexit && echo same options)"
                echo "$JVMFLAGS"
                printenv CLASSPATH SERVER_JVMFLAGS CLIENT_JVMFLAGS
                """);
        Path bin = ScriptRunner.BIN.toRealPath();
        String expected = """
                rest java same options
                -Xmx200m  -Dcfg=%1$s/conf/zoo.cfg -Dbin=%2$s -Dprefix=%2$s/..
                %1$s/server.jar:%1$s/conf:/x:%3$s/tools/cli/target/mains
                -Xmx300m\s
                -Xmx256m\s
                """.formatted(directory, bin, bin.getParent());
        assertEquals(new Run(0, expected, ""), run);
    }

    /** These are all that ZooKeeper 3.10.0's zkEnv.sh and zkServer.sh take into the server's command line. */
    @Test
    void theVariablesOfZooKeeper310ReachTheCommandLine() throws Exception {
        write("etc/other.cfg", "dataDir=" + directory.resolve("data"));
        Run run = shell("""
                export ZOOCFGDIR=$PWD/etc ZOOCFG=other.cfg ZOO_LOG_DIR=/logs ZOO_LOG_FILE=own.log CLASSPATH=/own.jar
                export ZK_SERVER_HEAP=omit ZK_CLIENT_HEAP=omit SERVER_JVMFLAGS=-XX:MaxRAMPercentage=50 JVMFLAGS=-Dboth
                export JMXPORT=9 JMXAUTH=true JMXSSL=true JMXHOSTNAME=zk1 JMXLOCALONLY=true JMXLOG4J=false
                export ZOO_DATADIR_AUTOCREATE_DISABLE=1 CLIENT_JVMFLAGS=-Dclient
                "$BIN/zkServer.sh" print-cmd
                "$BIN/zkServer.sh" print-classpath
                JMXDISABLE=true "$BIN/zkServer.sh" print-cmd | grep -c jmxremote
                . "$BIN/zkEnv.sh" && echo "client: $CLIENT_JVMFLAGS"
                """);
        Stream.of(
                        directory + "/etc/other.cfg ",
                        "-Dzookeeper.log.dir=/logs -Dzookeeper.log.file=own.log",
                        "-XX:MaxRAMPercentage=50 -Dboth",
                        "jmxremote.port=9",
                        "jmxremote.authenticate=true",
                        "jmxremote.ssl=true",
                        "jmxremote.local.only=true",
                        "-Djava.rmi.server.hostname=zk1",
                        "-Dzookeeper.datadir.autocreate=false",
                        "\nCLASSPATH=" + directory + "/server.jar:" + directory + "/etc:/own.jar:",
                        "\n0\nclient: -Dclient\n")
                .forEach(expected -> assertTrue(run.out().contains(expected), expected + " in " + run));
        assertFalse(run.out().contains("-Xmx"), run::toString);
    }

    /** A unit with Type=forking and no PIDFile needs exactly one process. The installation is new and writable. */
    @Tag("release")
    @Test
    void theFirstStartLeavesOneProcessWithTheUsersHeap() throws Exception {
        int port = standalone("home/conf/zoo.cfg");
        write("home/conf/java.env", "JVMFLAGS=\"-Xmx200m -XX:+UseG1GC $JVMFLAGS\"");
        Run run = shell("""
                mkdir home/lib && cp -r "$BIN" home && ln -s "$PWD/server.jar" home/lib/lockstep-server.jar
                unset JVMFLAGS LOCKSTEP_SERVER_JAR
                MARK=$PWD home/bin/zkServer.sh start
                pid=$(cat data/zookeeper_server.pid)
                grep -lsxz "MARK=$PWD" /proc/[0-9]*/environ | sed "s,/proc/$pid/environ,the server,"
                tr '\\0' '\\n' </proc/$pid/cmdline | grep -e -Xmx | tail -n 1
                LOCKSTEP_CLI_CLASSPATH=$TEST_CLASSPATH home/bin/zkCli.sh -server 127.0.0.1:%d ls / |
                    grep -Fx '[zookeeper]'
                JAVA_TOOL_OPTIONS=-javaagent:only-for-the-server.jar home/bin/zkServer.sh stop
                """.formatted(port));
        assertEquals(
                "Starting zookeeper ... STARTED\nthe server\n-Xmx200m\n[zookeeper]\nStopping zookeeper ... STOPPED\n",
                run.out(),
                run.toString());
    }

    @Tag("release")
    @Test
    void plainJavaUsesTheLogbackFileBesideZooCfg() throws Exception {
        standalone("conf/zoo.cfg");
        write("conf/logback.xml", """
                <configuration>
                  <appender name="OUT" class="ch.qos.logback.core.ConsoleAppender">
                    <encoder><pattern>own format: %msg%n</pattern></encoder>
                  </appender>
                  <root level="INFO"><appender-ref ref="OUT"/></root>
                </configuration>
                """);
        // Logback would prefer the logback-test.xml of the tests.
        runner.serverIs(Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(entry -> !entry.endsWith("test-classes") && !entry.endsWith("-tests.jar"))
                .collect(Collectors.joining(File.pathSeparator)));
        Run run = shell("""
                . "$BIN/zkEnv.sh" --config "$PWD/conf"
                "$JAVA" $SERVER_JVMFLAGS -XX:TieredStopAtLevel=1 $ZOOMAIN "$ZOOCFG" >server.out 2>&1 &
                for tenth in {1..1200}; do
                    ! grep -qs 'ZooKeeper clients' server.out && kill -0 $! && sleep 0.1 || break
                done
                pgrep -f QuorumPeerMain | grep -cx $!
                kill $! && wait
                cat server.out
                """);
        assertTrue(run.out().startsWith("1\n") && run.out().contains("own format: Lockstep "), run.toString());
    }

    @Tag("release")
    @Test
    void aNewEnsembleIsStartedOneServerAfterTheOther() throws Exception {
        List<String> servers = new ArrayList<>();
        List<String> names = new ArrayList<>();
        for (int id = 1; id <= 3; id++) {
            String peer = "127.0.0.1:" + FreePorts.next();
            servers.add("server." + id + "=" + peer + ":" + FreePorts.next() + ";127.0.0.1:" + FreePorts.next());
            names.add("server." + id + " (" + peer + ")");
        }
        for (int id = 1; id <= 3; id++) {
            write(id + "/myid", Integer.toString(id));
            write(
                    id + "/zoo.cfg",
                    "dataDir=" + directory.resolve(Integer.toString(id)),
                    "admin.enableServer=false",
                    String.join("\n", servers));
        }
        Run first = member(1, "start");
        assertEquals(new Run(0, "Starting zookeeper ... STARTED\n", first.err()), first);
        assertTrue(first.err().contains("The server is running, but "), first.toString());

        Run waiting = awaitStatus("cannot reach " + names.get(1) + ", " + names.get(2) + ".\n");
        assertEquals(1, waiting.code());
        assertTrue(waiting.out().endsWith(NOT_RUNNING), waiting.toString());
        assertTrue(waiting.err().contains("A new one needs 3 (bootstrap.expect)"), waiting.toString());

        assertEquals(0, member(2, "start").code());
        awaitStatus("cannot reach " + names.get(2) + ".\n");
        assertEquals(0, member(3, "start").code());
        Run serving = awaitStatus("\nView: ");
        assertEquals(0, serving.code());
        assertTrue(serving.out().matches("Client port found: .*\nMode: (leader|follower)\n"), serving.toString());

        // A playbook's next step is often one call of status.
        Run restart = member(1, "restart");
        assertEquals(0, restart.code(), restart.toString());
        assertFalse(restart.err().contains("warming up"), restart.toString());
    }

    @Test
    void anotherProcessOnTheClientPortIsNoSuccess() throws Exception {
        try (ServerSocket other = new ServerSocket(standalone("zoo.cfg"), 1, InetAddress.getLoopbackAddress())) {
            Run start = shell("\"$BIN/zkServer.sh\" start ./zoo.cfg");
            assertEquals(new Run(1, "Starting zookeeper ... FAILED TO START\n", start.err()), start);
            assertTrue(start.err().contains(":" + other.getLocalPort()), start.toString());
        }
    }

    /** A JVM prints its warnings to standard output. Those depend on the machine, so another line stands in. */
    @Test
    void theJvmsOwnLogIsNotTakenForTheDataDirectory() throws Exception {
        standalone("zoo.cfg");
        Path java = Path.of(System.getProperty("java.home"), "bin", "java");
        write("jdk/bin/java", "#!/bin/sh", "exec '" + java + "' -Xlog:gc \"$@\"");
        Run run = shell("chmod +x jdk/bin/java; JAVA_HOME=$PWD/jdk \"$BIN/zkServer.sh\" stop ./zoo.cfg");
        assertTrue(run.out().contains("file " + directory.resolve("data/zookeeper_server.pid")), run.toString());
    }

    @Test
    void jmxPortStaysOnLoopbackUntilJmxAuthIsSet() throws Exception {
        Run run = shell("JMXPORT=9999 JMXHOSTNAME=zk1 \"$BIN/zkServer.sh\" print-cmd");
        for (String flag : List.of("jmxremote.host=127.0.0.1", "jmxremote.local.only=true", "hostname=127.0.0.1")) {
            assertTrue(run.out().contains(flag), run.toString());
        }
        run = shell("JMXPORT=9999 JMXHOSTNAME=zk1 JMXAUTH=true \"$BIN/zkServer.sh\" print-cmd");
        assertTrue(run.out().contains("hostname=zk1"), run.toString());
        assertFalse(run.out().contains("jmxremote.host"), run.toString());
    }

    @Test
    void jmxDisableKeepsTheJmxPortClosed() throws Exception {
        Run run = shell("JMXDISABLE=true JMXPORT=9999 \"$BIN/zkServer.sh\" print-cmd");
        assertEquals(0, run.code(), run.toString());
        assertFalse(run.out().contains("jmxremote"), run.toString());
    }

    @Tag("release")
    @Test
    @Tag("root")
    void processOneExitsWhenItRunsOutOfMemory() throws Exception {
        standalone("zoo.cfg");
        Run run = shell("""
                export JVMFLAGS='-Xshare:off -XX:MaxMetaspaceSize=12m -XX:-HeapDumpOnOutOfMemoryError'
                timeout -s 9 120 unshare --pid --kill-child --mount-proc "$BIN/zkServer.sh" start-foreground ./zoo.cfg
                """);
        assertEquals(1, run.code(), run.toString());
        assertTrue(run.out().contains("Aborting due to java.lang.OutOfMemoryError"), run.toString());
    }

    private Run member(int id, String command) throws Exception {
        return shell("ZOO_LOG_DIR=$PWD/%1$d/logs \"$BIN/zkServer.sh\" %2$s %1$d/zoo.cfg".formatted(id, command));
    }

    private Run awaitStatus(String onStandardError) throws Exception {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        Run status = member(1, "status");
        while (!status.err().contains(onStandardError)) {
            assertTrue(System.nanoTime() < deadline, status.toString());
            status = member(1, "status");
        }
        return status;
    }

    /** Writes the configuration of a standalone server, and returns its client port. */
    private int standalone(String file) throws IOException {
        int port = FreePorts.next();
        write(
                file,
                "dataDir=" + directory.resolve("data"),
                "clientPort=" + port,
                "clientPortAddress=127.0.0.1",
                "admin.enableServer=false");
        return port;
    }

    private void write(String name, String... lines) throws IOException {
        Path file = directory.resolve(name);
        Files.createDirectories(file.getParent());
        Files.write(file, List.of(lines));
    }

    private Run shell(String script) throws Exception {
        write("script.sh", "cd \"$1\"", script);
        return runner.environment("TEST_CLASSPATH", System.getProperty("java.class.path"))
                .start("script", directory.toString())
                .await();
    }
}
