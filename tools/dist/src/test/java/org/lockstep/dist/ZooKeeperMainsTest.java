package org.lockstep.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.dist.Commands.Result;
import org.lockstep.server.admin.Version;
import org.lockstep.wire.door.FreePorts;

/** Scripts that source zkEnv.sh and call ZooKeeper's main classes by name. */
@Tag("slow")
@Tag("scripts")
@Tag("release")
class ZooKeeperMainsTest {
    /** Its arguments are the installation, the configuration directory and a free port. */
    private static final String SCRIPT = """
            ZOOCFGDIR=$2 port=$3
            . "$1/bin/zkEnv.sh"
            once=$CLASSPATH
            . "$1/bin/zkEnv.sh"
            [[ $CLASSPATH == "$once" ]] || echo "sourcing it again changes the class path"
            cd "$ZOOCFGDIR"
            java=("$JAVA" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC)
            run() { "${java[@]}" -cp "$CLASSPATH" "org.apache.zookeeper.$1" "${@:2}" 2>errors; echo "exit $?"; }

            run client.FourLetterWordMain 127.0.0.1 $port srvr
            grep -o '^Exception in thread "main" java.net.ConnectException' errors
            "${java[@]}" org.apache.zookeeper.server.ZooKeeperServerMain zoo.cfg >server.out 2>&1 &
            trap 'kill -9 $!; wait 2>/dev/null' EXIT
            until grep -qs 'serves ZooKeeper clients' server.out; do kill -0 $! && sleep 0.1 || exit; done
            run client.FourLetterWordMain 127.0.0.1 $port srvr | grep -e ^Mode -e ^exit
            run ZooKeeperMain -server 127.0.0.1:$port ls / | tail -n 2
            run ZooKeeperMain -server 127.0.0.1:$port get /missing | tail -n 1
            grep -x 'Node does not exist: /missing' errors
            run server.auth.DigestAuthenticationProvider super:test
            run server.PurgeTxnLog data data -n 3 | tail -n 1
            run Version --short
            run version.VersionInfoMain | cut -d ' ' -f 1-4
            cat >App.java <<'EOF'
            class App {
                public static void main(String[] port) throws Throwable {
                    System.err.println(
                        org.apache.zookeeper.server.auth.DigestAuthenticationProvider.generateDigest("super:test"));
                    System.err.println(org.apache.zookeeper.client.FourLetterWordMain.send4LetterWord(
                        "127.0.0.1", Integer.parseInt(port[0]), "srvr"));
                }
            }
            EOF
            "${java[@]}" App.java $port 2>&1 >/dev/null | grep -e ^super -e ^Mode
            run ZooKeeper
            grep -o ClassNotFoundException errors
            """;

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theyWorkWithoutZooKeepersJarOnTheClassPath(boolean fromTarball) throws Exception {
        Path home = Build.ROOT;
        if (fromTarball) {
            Path parent = Files.createDirectory(directory.resolve("with a blank"));
            Commands.succeed(List.of("tar", "-xzf", Build.TARBALL.toString(), "-C", parent.toString()));
            home = parent.resolve("lockstep-" + Build.VERSION);
            Files.copy(home.resolve("conf/logback-cli.xml"), directory.resolve("logback-cli.xml"));
        }
        String port = Integer.toString(FreePorts.next());
        Files.write(
                directory.resolve("zoo.cfg"),
                List.of(
                        "dataDir=" + directory.resolve("data"),
                        "clientPort=" + port,
                        "clientPortAddress=127.0.0.1",
                        "admin.enableServer=false"));

        Result result =
                Commands.run(List.of("bash", "-c", SCRIPT, "bash", home.toString(), directory.toString(), port));

        String expected = """
                exit 1
                Exception in thread "main" java.net.ConnectException
                Mode: standalone
                exit 0
                [zookeeper]
                exit 0
                exit 1
                Node does not exist: /missing
                super:test->super:D/InIHSb7yEEbrWz8b9l71RjZJU=
                exit 0
                exit 0
                %1$s
                exit 0
                Apache ZooKeeper, version %1$s
                exit 0
                super:D/InIHSb7yEEbrWz8b9l71RjZJU=
                Mode: standalone
                exit 1
                ClassNotFoundException
                """.formatted(Version.zooKeeper());
        assertEquals(expected, result.output());
    }
}
