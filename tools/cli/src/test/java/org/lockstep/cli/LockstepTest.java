package org.lockstep.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.server.LockstepServer;
import org.lockstep.server.admin.Version;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.wire.door.FreePorts;
import picocli.CommandLine;

/** Help, version, usage errors and exit codes of every command, run in this process. */
class LockstepTest {
    @TempDir
    private Path directory;

    private record Result(int code, String out, String err) {}

    private static Result run(CommandLine command, String... arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int code = command.setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute(arguments);
        return new Result(code, out.toString(), err.toString());
    }

    private static Result run(String... arguments) {
        return run(Lockstep.commandLine(), arguments);
    }

    /** Runs a command line in which DIR stands for an empty directory. */
    private Result runLine(String line) {
        return run(Arrays.stream(line.split(" "))
                .map(word -> word.replaceFirst("^DIR", Matcher.quoteReplacement(directory.toString())))
                .toArray(String[]::new));
    }

    /** A loopback port that is reserved for the test and refuses connections. */
    private static Socket closedPort() throws IOException {
        Socket socket = new Socket();
        socket.bind(new InetSocketAddress("127.0.0.1", 0));
        return socket;
    }

    static Stream<String> commands() {
        return Lockstep.commandLine().getSubcommands().keySet().stream().filter(name -> !name.equals("help"));
    }

    @ParameterizedTest
    @MethodSource("commands")
    void helpAndVersionGoToStandardOutput(String command) {
        Result help = run(command, "--help");
        assertEquals(new Result(0, help.out(), ""), help);
        assertTrue(help.out().contains("Usage: lockstep " + command), help.out());
        assertTrue(help.out().lines().allMatch(line -> line.length() <= 80), help.out());
        assertEquals(run("version"), run(command, "--version"));
    }

    @Test
    void theTopLevelListsTheCommands() {
        Result help = run("--help");
        assertEquals(0, help.code());
        commands().forEach(name -> assertTrue(help.out().contains("\n  " + name + " "), help.out()));
        assertEquals(new Result(2, "", help.out()), run());
        Result version = run("--version");
        assertEquals(0, version.code());
        assertTrue(version.out().startsWith("Lockstep, version " + Version.withCommit() + ","), version.out());
    }

    @Test
    void theManualListsTheCommands() throws IOException {
        List<String> page = Files.readAllLines(Path.of(System.getProperty("basedir"), "../../docs/reference/cli.md"));
        commands()
                .forEach(name ->
                        assertTrue(page.stream().anyMatch(line -> line.matches("\\| \\[?`" + name + "`.*")), name));
    }

    @Test
    void aScriptUsesItsOwnName() {
        Result help = run(Lockstep.commandLine("backup", "zkBackup.sh"), "--help");
        assertTrue(help.out().contains("Usage: zkBackup.sh "), help.out());
        assertEquals(
                new Result(3, "", "zkTop.sh: Unknown option '-x'.\nRun 'zkTop.sh --help' for usage.\n"),
                run(Lockstep.commandLine("top", "zkTop.sh"), "-x"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            stauts -o json                         | 2 | Unknown command 'stauts'. Did you mean 'status'?
            dance                                  | 2 | Unknown command 'dance'.
            restore DIR/f --dryrun                 | 2 | Unknown option '--dryrun'. Did you mean '--dry-run'?
            restore DIR/f -delete                  | 2 | Unknown option '-delete'. Did you mean '--delete'?
            backup --too DIR                       | 2 | Unknown option '--too'. Did you mean '--to'?
            backup --to DIR --srver=a:1            | 2 | Unknown option '--srver'. Did you mean '--server'?
            import DIR --chekc                     | 2 | Unknown option '--chekc'. Did you mean '--check'?
            export DIR --force                     | 2 | Unknown option '--force'.
            members ad x --to 127.0.0.1:1          | 2 | Unknown action 'ad'. Did you mean 'add'?
            migrate cutvoer --to 127.0.0.1:1       | 2 | Unknown action 'cutvoer'. Did you mean 'cutover'?
            status -o jsno                         | 3 | Unknown output format 'jsno'. Did you mean 'json'?
            status --confg DIR                     | 3 | Unknown option '--confg'. Did you mean '--config'?
            status a b                             | 3 | Unexpected argument 'b'.
            top -d -1                              | 3 | -n and -d must be zero or a positive number.
            top 127.0.0.1:99999                    | 3 | There is no address in '127.0.0.1:99999'; expected HOST:PORT.
            history                                | 3 | Missing required parameter: 'PATH'
            events --since yesterday               | 3 | Invalid --since 'yesterday'; expected a duration such as 15m, \
            or a time such as 2026-02-28T13:45:00.
            sessions --id 10.0.0.7                 | 3 | Invalid --id '10.0.0.7'; expected a session id such as \
            0x1000003e8f10002.
            sessions --client zk1                  | 3 | Invalid --client 'zk1'; expected an IP address such as \
            10.0.0.7.
            sessions --id 1 --path /a              | 3 | Give only one of --id, --client and --path.
            history app/                           | 3 | Invalid PATH 'app/'; expected a path such as /app/config.
            history / -n 0                         | 3 | --limit must be from 1 to 10000.
            history / -o jsno                      | 3 | Unknown output format 'jsno'. Did you mean 'json'?
            doctor --confg DIR                     | 2 | Unknown option '--confg'. Did you mean '--config'?
            rdma-test --listen                     | 2 | Missing required parameter: 'HOST'
            rdma-test 127.0.0.1 --port 0           | 2 | --port must be from 1 to 65535.
            rdma-test 127.0.0.1 --seconds NaN      | 2 | --seconds must be above 0 and at most 30.
            rdma-test 127.0.0.1 --address ::1      | 2 | --address must be the IPv4 address of one interface.
            rdma-test 127.0.0.1 --polling lazy     | 2 | --polling must be busy, adaptive or event.
            rdma-test 127.0.0.1 --ring-bytes 99999 | 2 | --ring-bytes must be a power of two, at least 65536.
            rdma-test ::1 --traffic-class 256      | 2 | --traffic-class must be from -1 to 255.
            backup                                 | 2 | Missing required option: '--to=DIR'
            backup --to --folow                    | 2 | but found '--folow'
            backup --to - --follow                 | 2 | give --to a directory.
            backup --to DIR --rate 0               | 2 | --rate must be at least 1.
            backup --to DIR --server zk1           | 2 | expected HOST:PORT or https://HOST:PORT.
            restore DIR/f                          | 2 | Missing DATADIR, or --subtree and --server.
            restore DIR/f DIR/d --dry-run          | 2 | work only with --subtree.
            restore DIR/f --subtree /a             | 2 | --subtree needs --server HOST:PORT.
            restore DIR/f DIR/d --to-time noon     | 2 | expected a time such as 2026-02-28T13:45:00.
            restore DIR/f DIR/d --to-zxid 12       | 2 | expected a hexadecimal zxid such as 0x100000a2f.
            restore DIR DIR/d --to-zxid 0x1 --to-time 2026-02-28T13:45Z | 2 | conflict; give only one of them.
            restore DIR DIR/d --to-zxid 0x1 --to-zxid 0x2 | 2 | --to-zxid has conflicting values; give it only once.
            restore DIR --undelete /a --to-zxid 0x1 | 2 | --to-zxid and --undelete conflict; give only one of them.
            restore DIR --undelete /a --subtree /a | 2 | --subtree and --undelete conflict; give only one of them.
            restore DIR --undelete /a --delete     | 2 | --delete and --undelete conflict; give only one of them.
            restore DIR --undelete /a --verify     | 2 | --verify and --undelete conflict; give only one of them.
            restore DIR --undelete /a              | 2 | --undelete needs --server HOST:PORT.
            restore DIR DIR/d --overwrite          | 2 | --overwrite works only with --undelete.
            restore DIR DIR/d --deletion 0x1       | 2 | --deletion works only with --undelete.
            backup --to DIR --follow --keep 2      | 2 | work only with --rotate.
            backup --to DIR --rotate 1h --keep 2   | 2 | --rotate needs --follow and --keep N.
            backup --to DIR --follow --rotate 1h --keep 0 | 2 | --keep must be at least 1.
            backup --to DIR --follow --rotate 24 --keep 2 | 2 | expected a duration such as 30s, 15m, 24h or 7d.
            backup --to DIR --follow --rotate 7d --keep 2 --metrics 7001 | 2 | expected HOST:PORT, such as 0.0.0.0:7001.
            import DIR --id -1                     | 2 | --id -1 is not a valid server id.
            members remove --to 127.0.0.1:1        | 2 | remove needs at least one server id.
            members list --config DIR              | 2 | Name the ensemble with --server HOST:PORT.
            migrate --to 127.0.0.1:1               | 2 | follow needs --from HOST:PORT.
            """)
    void aUsageErrorIsNamedInTwoLinesAndChangesNothing(String line, int code, String message) {
        Result result = runLine(line);
        assertEquals(new Result(code, "", result.err()), result);
        List<String> lines = result.err().lines().toList();
        assertEquals(2, lines.size(), result.err());
        assertTrue(lines.get(0).endsWith(message), result.err());
        assertTrue(lines.get(1).endsWith("--help' for usage."), result.err());
        assertEquals(List.of(), List.of(directory.toFile().list()));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            restore DIR/f DIR/d                      | 17 | no such file or directory
            import DIR                               | 17 | contains no ZooKeeper snapshots
            export DIR DIR/out                       | 17 | contains no Lockstep data
            members --to zk1                         | 17 | invalid address 'zk1'
            migrate status --server zk1              | 17 | invalid address 'zk1'
            members --to 127.0.0.1:99999             | 17 | invalid address '127.0.0.1:99999'
            migrate status --to 127.0.0.1:1 --rate x | 17 | invalid --rate 'x'
            migrate status --to 127.0.0.1:1 --gone x | 17 | invalid --gone 'x'
            status DIR/zoo.cfg                       | 3  | name a zoo.cfg
            status 127.0.0.1:none                    | 3  | has no client port
            status --server 127.0.0.1:1 DIR/zoo.cfg  | 3  | not both
            top --config DIR                         | 3  | name a zoo.cfg
            """)
    void aFailureIsOneLineAndAnExitCode(String line, int code, String message) {
        Result result = runLine(line);
        assertEquals(code, result.code(), result.err());
        assertEquals(1, result.err().lines().count(), result.err());
        assertTrue(result.err().contains(message), result.err());
    }

    @Test
    void eachCommandHasItsExitCodeForAServerThatIsDown() throws IOException {
        try (Socket down = closedPort()) {
            String address = "127.0.0.1:" + down.getLocalPort();
            assertEquals(2, run("status", address).code());
            assertEquals(1, run("top", "-n", "1", address).code());
            assertEquals(1, run("history", "/", address).code());
            assertEquals(1, run("backup", "--to", "-", "--server", address).code());
            Result members = run("members", "--to", "overridden", "--to", address);
            assertEquals(17, members.code());
            assertTrue(members.err().contains("cannot connect to " + address), members.err());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"status", "top -n 1", "history /", "members list", "backup --to -"})
    void everyCommandContactsTheAddressOfTheServerOption(String line) throws IOException {
        try (Socket down = closedPort()) {
            Result result = runLine(line + " --server 127.0.0.1:" + down.getLocalPort());
            assertTrue((result.out() + result.err()).contains(":" + down.getLocalPort()), result.toString());
        }
    }

    @Test
    void topTriesEveryAddress() throws IOException {
        try (Socket first = closedPort();
                Socket second = closedPort()) {
            Result result = runLine(
                    "top -n 1 --server 127.0.0.1:" + first.getLocalPort() + ",127.0.0.1:" + second.getLocalPort());
            assertEquals(1, result.code());
            assertTrue(result.err().contains(":" + second.getLocalPort() + "/commands"), result.err());
        }
    }

    @Test
    void anImportRefusesAnUnknownFeatureLevel() {
        Result result = run("import", "--feature-level", "10", directory.toString());
        assertEquals(2, result.code(), result.out());
        assertTrue(result.err().contains("is not a number from 7 to 9"), result.err());
    }

    @Test
    void anArgumentThatStartsWithAnAtSignIsNotExpanded() throws IOException {
        Path file = Files.writeString(directory.resolve("arguments"), "--help\n");
        Result result = run("import", "--check", "@" + file);
        assertEquals(17, result.code(), result.out());
        assertTrue(result.err().contains("@" + file), result.err());
    }

    @Test
    void aSnapshotHasNoEarlierPointInTime() throws IOException {
        Files.writeString(directory.resolve("f"), "not a continuous backup");
        Result result = runLine("restore --to-zxid 0x5 DIR/f DIR/d");
        assertEquals(1, result.code(), result.err());
        assertTrue(result.err().contains("needs a backup taken with --follow"), result.err());
    }

    @Test
    void statusReadsTheSampleUntilThereIsAZooCfg() throws IOException {
        try (Socket sample = closedPort();
                Socket own = closedPort()) {
            Files.writeString(directory.resolve("zoo_sample.cfg"), "clientport=" + sample.getLocalPort() + " # x\n");
            assertStatusQueries(sample);
            Files.writeString(
                    directory.resolve("zoo.cfg"), "clientPort=" + own.getLocalPort() + "\r\n", StandardCharsets.UTF_16);
            assertStatusQueries(own);
        }
    }

    @Test
    void statusReadsTheDynamicFile() throws IOException {
        try (Socket server = closedPort()) {
            Path dynamic = Files.writeString(
                    directory.resolve("dynamic"), "server.1=127.0.0.1:1:2;" + server.getLocalPort() + "\n");
            Files.writeString(directory.resolve("zoo.cfg"), "dynamicConfigFile=" + dynamic + "\n");
            assertStatusQueries(server);
        }
    }

    @Tag("slow")
    @Test
    void statusCountsTheVotersInForceRatherThanThoseOfTheFile() throws Exception {
        Path data = Files.createDirectory(directory.resolve("data"));
        Files.writeString(data.resolve("myid"), "1");
        String line = "127.0.0.1:" + FreePorts.next() + ":" + FreePorts.next() + ";127.0.0.1:" + FreePorts.next();
        Properties settings = new Properties();
        settings.putAll(Map.of(
                "dataDir",
                data.toString(),
                "server.1",
                line,
                "standaloneEnabled",
                "false",
                "4lw.commands.whitelist",
                "*"));
        LockstepServer server = LockstepServer.start(ServerConfig.of(settings), (what, cause) -> {});
        try (Socket absent = closedPort()) {
            Files.writeString(
                    directory.resolve("zoo.cfg"),
                    "server.1=" + line + "\nserver.2=127.0.0.1:1:2;" + absent.getLocalPort());
            Result result = runLine("status --config DIR -o json");
            assertTrue(result.out().contains("\"voters\": 1,"), result.toString());
            assertTrue(result.err().contains("lists 2 voters, but the ensemble has 1"), result.toString());
        } finally {
            server.close();
        }
    }

    private void assertStatusQueries(Socket server) {
        Result result = runLine("status --config DIR");
        assertEquals(2, result.code(), result.err());
        assertTrue(result.out().matches("(?s).* 127\\.0\\.0\\.1:" + server.getLocalPort() + " +down\n"), result.out());
    }
}
