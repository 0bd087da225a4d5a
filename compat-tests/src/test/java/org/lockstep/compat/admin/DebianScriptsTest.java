package org.lockstep.compat.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.admin.ScriptRunner.Run;
import org.lockstep.compat.admin.ScriptRunner.Running;
import org.lockstep.wire.door.FreePorts;

/**
 * Runs one session with the scripts of Debian's zookeeper package, on Apache ZooKeeper's jars, and with ours. Both
 * streams, the exit codes, the files and the remaining processes must be the same.
 */
@Tag("slow")
@Tag("scripts")
@Tag("release")
class DebianScriptsTest {
    private static final Path DEBIAN =
            ScriptRunner.BIN.resolveSibling("target/tools/debian-zookeeper/usr/share/zookeeper/bin");

    private static final String SESSION = """
            cd "$1"
            export ZOOCFGDIR=$PWD/conf ZOO_LOG_DIR=$PWD/logs
            unset USER
            trap '[[ ! -s data/zookeeper_server.pid ]] || kill -9 $(cat data/zookeeper_server.pid)' EXIT
            show() {
                echo "== ${*:2}: exit code $1"
                sed 's/^/out: /' out
                sed 's/^/err: /' err
            }
            server() {
                MARK=$PWD "$BIN/zkServer.sh" "$@" >out 2>err
                show $? "$@"
            }
            # Only the result: ZooKeeper's zkCli.sh logs to standard output.
            cli() {
                LOCKSTEP_CLI_CLASSPATH=$TEST_CLASSPATH "$BIN/zkCli.sh" -server "127.0.0.1:$PORT" "$@" >all 2>errors
                local code=$?
                grep -x hello all >out
                grep -E '^(Created|Node) ' errors >err
                show $code "$@"
            }
            processes() {
                echo "processes: $(grep -lsxz "MARK=$PWD" /proc/[0-9]*/environ | wc -l)"
            }

            server status
            server stop
            JMXDISABLE=true server stop
            JMXPORT=9999 JMXHOSTNAME=127.0.0.1 JMXAUTH=true server stop
            ZOOPIDFILE=$PWD/run/zk.pid server stop
            ZOO_DATADIR_AUTOCREATE_DISABLE=1 server start missing.cfg
            server status dynamic.cfg
            server status "$PWD/conf/portless.cfg"

            server start
            for try in {1..200}; do "$BIN/zkServer.sh" status >/dev/null 2>&1 && break; done
            processes
            ls logs
            echo "line breaks in the pid file: $(wc -l <data/zookeeper_server.pid)"
            pid=$(cat data/zookeeper_server.pid)
            tr '\\0' '\\n' <"/proc/$pid/cmdline" | grep -E '^-Dzookeeper.log|^-Dflag|OnOutOfMem|PeerMain$|zoo.cfg$' | sort
            server start | sed "s/process $pid/process PID/"
            server status
            cli create /greeting hello
            cli get /greeting
            cli get /missing
            server stop
            for tenth in {1..1200}; do grep -qs . "/proc/$pid/cmdline" && sleep 0.1 || break; done
            processes
            ls data/*.pid 2>/dev/null | wc -l
            """;

    @TempDir
    private Path directory;

    @Test
    void aSessionLooksTheSame() throws Exception {
        assertTrue(Files.isDirectory(DEBIAN), "no " + DEBIAN + ": run .ci/stage --install integration");
        Path bin = Files.createDirectory(directory.resolve("bin"));
        for (String script : List.of("zkServer.sh", "zkCli.sh")) {
            assertTrue(Files.copy(DEBIAN.resolve(script), bin.resolve(script))
                    .toFile()
                    .setExecutable(true));
        }
        // Debian's zkEnv.sh is a link to a configuration file with these variables.
        String zooKeeperJar = ZooKeeper.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .getPath();
        Files.write(
                bin.resolve("zkEnv.sh"),
                List.of(
                        "ZOOCFG=$ZOOCFGDIR/zoo.cfg",
                        "JAVA=$JAVA_HOME/bin/java",
                        "CLASSPATH='" + zooKeeperJar + File.pathSeparator + "'$TEST_CLASSPATH"));
        int theirPort = FreePorts.next();
        int ourPort = FreePorts.next();
        Running theirs = start("theirs", bin, theirPort);
        Running ours = start("ours", ScriptRunner.BIN, ourPort);
        Run expected = theirs.await();
        Run actual = ours.await();
        assertTrue(
                expected.out().contains("out: Mode: standalone\n")
                        && expected.out().contains("out: hello\n"),
                expected.toString());
        assertEquals(neutral(expected, "theirs", theirPort), neutral(actual, "ours", ourPort));
    }

    private Running start(String name, Path bin, int port) throws IOException {
        Path home = directory.resolve(name);
        Path conf = Files.createDirectories(home.resolve("conf"));
        Path member = Files.createDirectory(home.resolve("member"));
        Files.writeString(member.resolve("myid"), "1\n");
        Files.write(
                conf.resolve("zoo.cfg"),
                List.of(
                        "dataDir=" + home.resolve("data"),
                        "clientPort=" + port,
                        "clientPortAddress=127.0.0.1",
                        "admin.enableServer=false"));
        Files.write(conf.resolve("missing.cfg"), List.of("dataDir=" + home.resolve("missing"), "clientPort=" + port));
        Files.write(conf.resolve("portless.cfg"), List.of("dataDir=" + member));
        Path dynamic = Files.writeString(conf.resolve("servers"), "server.1=127.0.0.1:1:2;0.0.0.0:" + port + "\n");
        Files.write(conf.resolve("dynamic.cfg"), List.of("dataDir=" + member, "dynamicConfigFile=" + dynamic));
        Path session = Files.writeString(home.resolve("session.sh"), SESSION);
        return new ScriptRunner(home, session.toString())
                .environment("BIN", bin.toString())
                .environment("PORT", Integer.toString(port))
                .environment("TEST_CLASSPATH", System.getProperty("java.class.path"))
                .environment("SERVER_JVMFLAGS", "-Xmx128m -Dflag.of.server=1")
                .environment("CLIENT_JVMFLAGS", "-Dflag.of.client=1")
                .jvmFlags("-Dflag.of.both=1")
                .start("session", home.toString());
    }

    /** Without the directory and the port, and without what Debian's script says while it looks for a port in vain. */
    private String neutral(Run run, String name, int port) {
        return run.out()
                .replace(directory.resolve(name).toString(), "HOME")
                .replace("found: " + port, "found: PORT")
                .replaceAll(
                        "out: Client port not found in static config file.*\n"
                                + "out: Client port not found in the server configs\n|err: grep: .*\n"
                                + "|err: The server is running, but .*\n",
                        "");
    }
}
