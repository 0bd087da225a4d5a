package org.lockstep.compat.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.admin.ScriptRunner.Run;
import org.lockstep.wire.door.FreePorts;

/**
 * The scripts with nothing on the PATH but BusyBox and bash, which runs as sh. To try an old bash, put it first on the
 * PATH of this test.
 */
@Tag("slow")
@Tag("scripts")
class PortableScriptsTest {
    /** The scripts are reached through relative links, from a directory whose name has a space. */
    private static final String SET_UP = """
            # Whoever runs this test may ignore SIGHUP, and BusyBox cannot undo that.
            [[ -n $HAS_SIGHUP ]] || HAS_SIGHUP=yes exec env --default-signal=HUP "$BASH" "$0" "$@"
            set -e
            cd "$1"
            mkdir tools links 'the home'
            for tool in $(busybox --list); do ln -s "$(command -v busybox)" "tools/$tool"; done
            ln -sf "$BASH" tools/bash
            ln -sf "$BASH" tools/sh
            cp -R "$BIN" "$BIN/../conf" 'the home'
            for script in 'the home'/bin/*; do ln -s "../$script" links; done
            procps=$(command -v ps)
            PATH=$PWD/tools:$PWD/links
            export CDPATH=$PWD
            exec 2>&1
            """;

    @TempDir
    private Path directory;

    private final int port = FreePorts.next();

    @AfterEach
    void killServers() throws Exception {
        shell("find \"$1\" -name zookeeper_server.pid -exec bash -c 'kill -9 $(cat \"$0\")' {} ';'");
    }

    @Tag("release")
    @Test
    void aServerWithBusyBox() throws Exception {
        Files.writeString(directory.resolve("zoo.cfg"), """
                dataDir=%s/data
                clientPort=%d
                clientPortAddress=127.0.0.1
                admin.serverAddress=127.0.0.1
                admin.serverPort=%d
                """.formatted(directory, port, FreePorts.next()));
        assertPrints("""
                cp 'the home/conf/logback.xml' .
                export ZOOCFGDIR=$PWD JVMFLAGS="$JVMFLAGS -Dlockstep.handover.skipWarmUp=true"
                sh links/zkServer-initialize.sh --myid=1
                sh links/zkServer.sh start
                sh links/zkServer.sh start || echo "exit code $?"
                sh links/zkServer.sh reload | grep -o 'Configuration read again'
                grep -oE 'binding to port .*|Started AdminServer on address 127.0.0.1,' logs/*.out
                sh links/zkServer.sh restart --when-safe --keep-clients
                zkServer.sh status | grep Mode
                sh links/zkStatus.sh | grep -c standalone
                sh links/zkServer.sh stop
                sh links/zkServer.sh statsu || sh links/zkCleanup.sh
                . links/completion.bash
                COMP_WORDS=(zkServer.sh rel) COMP_CWORD=1
                _lockstep zkServer.sh && echo "${COMPREPLY[@]}"
                """, """
                Using myid of 1
                Starting zookeeper ... STARTED
                Starting zookeeper ... already running as process \\d+.
                exit code 1
                Configuration read again
                binding to port .*127.0.0.1:%d
                Started AdminServer on address 127.0.0.1,
                This is a standalone server.*
                Handing clients over ... STARTED .*
                Mode: standalone
                1
                Stopping zookeeper ... STOPPED
                Error: unknown command statsu. Did you mean status.*
                Nothing to clean up.*
                reload
                """.formatted(port));
    }

    /** The JVM itself needs /proc, so only the scripts lose it. BusyBox's ps lacks the options of BSD's. */
    @Tag("release")
    @Test
    void anEnsembleWithoutSetsidFlockOrProcAsOnMacOs() throws Exception {
        assertPrints("""
                rm -f tools/setsid tools/flock
                ln -sf "$procps" tools/ps
                sed -i 's,/proc/,/no-proc/,g' 'the home'/bin/*
                export JVMFLAGS="$JVMFLAGS -Dlockstep.handover.skipWarmUp=true"
                group() { ps -o pgid= -p "$(cat trial/1/data/zookeeper_server.pid)"; }
                ensemble() { sh -O xpg_echo links/zkEnsemble.sh "$@" new/../trial/; }
                export ZOO_LOG_DIR=trial/1/logs
                restart() { sh links/zkServer.sh restart --keep-clients "$(pwd -P)/trial/1/zoo.cfg"; }
                ensemble start -n 1 -p %d | grep -oE 'made .*|standalone'
                (($(group) == $(cat trial/1/data/zookeeper_server.pid))) && echo own process group
                restart >first 2>&1 &
                until [[ -s trial/1/data/restart.lock ]]; do kill -0 $! && sleep 0.1; done
                restart || wait
                grep Handing first
                (($(group) == $(cat trial/1/data/zookeeper_server.pid))) && echo own process group
                ensemble logs | grep -c 'ZooKeeper clients on'
                ensemble kill 1
                ensemble stop
                """.formatted(port), """
                made an ensemble of 1 in %s/trial
                standalone
                own process group
                Error: another restart of this server is in progress.
                Handing clients over ... STARTED .*
                own process group
                1
                server 1 .process \\d+. is killed.*
                server 1 is stopped
                """.formatted(directory.toRealPath()));
    }

    /** Any other line, such as a tool's complaint about an option, fails the test. */
    private void assertPrints(String script, String expected) throws Exception {
        Run run = shell(SET_UP + script);
        String output = run.out().replaceAll("(?m)^(ZooKeeper JMX|Using config|Fsync policy|View:).*\\n", "");
        assertTrue(output.matches(expected), run::toString);
        assertEquals(0, run.code(), run::toString);
    }

    private Run shell(String script) throws Exception {
        Path file = Files.writeString(directory.resolve("script.sh"), script);
        return new ScriptRunner(directory, file.toString())
                .environment("BIN", ScriptRunner.BIN.toString())
                .start("script", directory.toString())
                .await();
    }
}
