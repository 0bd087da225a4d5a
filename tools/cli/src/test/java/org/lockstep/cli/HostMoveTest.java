package org.lockstep.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.lockstep.server.LockstepServer;
import org.lockstep.server.StartException;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.server.doctor.DoctorOutput;
import org.lockstep.wire.WordClient;
import org.lockstep.wire.door.FreePorts;
import org.slf4j.LoggerFactory;

/** Moves to new hosts. Where one goes wrong, the test does what the printed advice says. */
@Tag("slow")
class HostMoveTest {
    private static final List<Integer> OLD = List.of(1, 2, 3);
    private static final List<Integer> NEW = List.of(4, 5, 6);
    private static final List<Integer> ALL = List.of(1, 2, 3, 4, 5, 6);
    private static final String IDS = "\\[([0-9, ]+)]";
    private static final String MAY_RESTART = " voters are serving: one server may be restarted.\n";

    @TempDir
    private Path directory;

    private final Map<Integer, LockstepServer> servers = new TreeMap<>();
    private final int[] peerPorts = IntStream.generate(FreePorts::next).limit(7).toArray();
    private final int[] clientPorts =
            IntStream.generate(FreePorts::next).limit(7).toArray();
    private final List<String> failures = new CopyOnWriteArrayList<>();
    private final List<String> log = new CopyOnWriteArrayList<>();
    private final List<Logger> loggers = Stream.of("org.lockstep.node", "org.lockstep.replica.Incarnation")
            .map(name -> (Logger) LoggerFactory.getLogger(name))
            .toList();
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            log.add(event.getFormattedMessage());
        }
    };

    @BeforeEach
    void startTheOldServers() throws Exception {
        appender.start();
        loggers.forEach(logger -> logger.addAppender(appender));
        start(OLD, OLD);
        awaitInForce(OLD);
        call(
                1,
                client -> client.exists("/data", false) != null
                        ? ""
                        : client.create("/data", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT));
    }

    @AfterEach
    void stopServers() {
        stop(ALL);
        loggers.forEach(logger -> logger.detachAppender(appender));
        assertEquals(List.of(), failures);
    }

    @Test
    void theManualsRoutine() throws Exception {
        List<Integer> between = List.of(1, 2, 4, 5, 6);
        start(NEW, between);
        roll(List.of(1, 2), between);
        awaitInForce(between);
        roll(NEW, NEW);
        retireTheOldServers();
    }

    @Tag("release")
    @Test
    void aListThatDropsHalfOfTheVoters() throws Exception {
        start(NEW, ALL);
        roll(OLD, ALL);
        awaitInForce(ALL);
        roll(NEW, NEW);

        String warning = await(
                        "(The server list of servers \\[4, 5, 6].* not in force.*)\n6 of 6" + MAY_RESTART + "exit 0",
                        () -> status(4))
                .group(1);
        assertTrue(warning.contains("Do not retire servers [1, 2, 3]"), warning);
        awaitText(
                "\"one_may_be_restarted\": true, \"pending_list\": \"" + warning,
                () -> lockstep("status", "-o", "json", zooCfg(4).toString()));
        awaitText("zk_lockstep_server_list_pending\t1", () -> word(1, "mntr"));
        awaitText(warning, () -> DoctorOutput.of(zooCfg(1)));
        awaitText("7 granted " + warning, () -> askToRestart(1));
        Files.delete(dataDir(1).resolve("restart.request"));

        stop(OLD);
        Matcher advice = await(
                "Next step: (.* is not in force. Start servers " + IDS + " with the same data.*)",
                () -> word(4, "srvr"));
        String cause = "writes need 4 of the voters [1, 2, 3, 4, 5, 6], but servers [1, 2, 3] cannot be reached. ";
        awaitText("Server 6 is waiting: " + cause + advice.group(1), () -> status(4));
        awaitText(cause + advice.group(1), () -> lockstep("status", "127.0.0.1:" + clientPorts[5]));
        awaitText(cause + advice.group(1), () -> DoctorOutput.of(zooCfg(4)));
        awaitText(advice.group(1), log::toString);
        for (int id : ids(advice.group(2))) {
            start(id);
        }

        Matcher steps = await(
                "Restart servers " + IDS + " one by one with a list of just those servers."
                        + " Once that is in force, restart servers " + IDS + " with the final list.*\n6 of 6",
                () -> status(4));
        List<Integer> between = ids(steps.group(1));
        roll(between, between);
        awaitInForce(between);
        roll(ids(steps.group(2)), NEW);
        retireTheOldServers();

        configure(1, NEW);
        assertThrows(ConfigException.class, () -> start(1), "otherwise one step would do");
    }

    @Tag("release")
    @ParameterizedTest
    @ValueSource(strings = {"4, 5, 6", "1, 5, 6"})
    void everyServerHasACopyOfOneDirectory(String serverIds) throws Exception {
        List<Integer> moved = ids(serverIds);
        stop(List.of(3, 2, 1));
        for (int id : moved) {
            if (id != 1) {
                copy(1, id);
            }
            configure(id, moved);
        }
        if (moved.contains(1)) {
            start(1);
        }
        assertTrue(adviceOfRefusal(5).contains("stop them, run zkServer.sh recover on this server only, and follow"));
        stop(moved);
        String output = lockstep("recover", "--yes", zooCfg(5).toString());
        Matcher join = find(
                "Start this server.\nOn each other server, run this and then start it:\n  zkServer.sh (\\S+) (\\S+) (\\S+)",
                output);
        start(5);
        for (int id : List.of(moved.get(0), 6)) {
            find(
                    "exit 0",
                    lockstep(
                            join.group(1),
                            join.group(2),
                            join.group(3),
                            "--yes",
                            zooCfg(id).toString()));
            start(id);
        }
        awaitInForce(moved);
        assertHaveTheData(moved);
    }

    @Test
    void oneServerHasACopyAndTheOthersServe() throws Exception {
        stop(List.of(3));
        copy(3, 4);
        configure(4, List.of(1, 2, 4));
        Path copy = Path.of(
                find("move (\\S+) away and start again", adviceOfRefusal(4)).group(1));
        Files.move(copy, directory.resolve("away"));
        start(4);
        assertHaveTheData(List.of(4));
    }

    @Tag("release")
    @Test
    void aMajorityOfOutdatedCopiesDoesNotClaimToLackAMajority() throws Exception {
        List<Integer> copied = List.of(1, 2);
        for (int id : copied) {
            // A member can stop before it learns of the view without it. A restart could then rightly use its log.
            stop(List.of(id));
            Files.writeString(zooCfg(id), "standby=true\n", StandardOpenOption.APPEND);
            start(id);
            await("(?s)Role: standby.*members .,.\\b[^,]", () -> word(id, "srvr"));
            stop(List.of(id));
            copy(id, id + 3);
            start(List.of(id), OLD);
            await("members .,.,.;", () -> word(id, "srvr"));
        }
        stop(OLD);
        for (int id : copied) {
            Files.move(dataDir(id), directory.resolve("away" + id));
            Files.move(dataDir(id + 3), dataDir(id));
            Files.writeString(zooCfg(id), "failureTimeout=400\nrestartGrace=0\n", StandardOpenOption.APPEND);
            start(id);
        }
        for (int id : copied) {
            Matcher role =
                    await("Cause: (?!writes need)(?=(?s:.*)recover)(.*)\nNext step: (.*)", () -> word(id, "srvr"));
            String sentences = role.group(1) + ". " + role.group(2);
            awaitText("Server " + id + " is waiting: " + sentences, () -> status(id));
            awaitText(sentences, () -> DoctorOutput.of(zooCfg(id)));
        }
        log.clear();
        // The warning would come after ten failure timeouts. Each server reports its wait after twenty, which is 8 s.
        await("(without a view for ([89]|\\d\\d+) s.*){2}", log::toString);
        assertFalse(log.toString().contains("for a majority"), log::toString);
    }

    /** The doctor must give the same advice. */
    private String adviceOfRefusal(int id) {
        String refusal = assertThrows(StartException.class, () -> start(id)).getMessage();
        String advice = find("If it is the original.*", refusal).group();
        find(Pattern.quote(advice), DoctorOutput.of(zooCfg(id)));
        return advice;
    }

    private void retireTheOldServers() throws Exception {
        awaitInForce(NEW);
        stop(OLD);
        assertHaveTheData(NEW);
        awaitText("zk_lockstep_server_list_pending\t0", () -> word(4, "mntr"));
    }

    private void assertHaveTheData(List<Integer> ids) throws Exception {
        for (int id : ids) {
            call(id, client -> client.setData("/data", null, -1));
        }
    }

    private interface Request {
        Object send(ZooKeeper client) throws KeeperException, InterruptedException;
    }

    private void call(int id, Request request) throws Exception {
        awaitText("done", () -> {
            ZooKeeper client = new ZooKeeper("127.0.0.1:" + clientPorts[id], 30_000, event -> {});
            try {
                request.send(client);
                return "done";
            } catch (KeeperException.ConnectionLossException e) {
                return e.toString();
            } finally {
                client.close();
            }
        });
    }

    private Path dataDir(int id) {
        return directory.resolve("data" + id);
    }

    private Path zooCfg(int id) {
        return directory.resolve("zoo" + id + ".cfg");
    }

    private void copy(int from, int to) throws IOException {
        try (Stream<Path> files = Files.walk(dataDir(from))) {
            for (Path file : files.toList()) {
                Files.copy(file, dataDir(to).resolve(dataDir(from).relativize(file)));
            }
        }
    }

    private void configure(int id, List<Integer> listed) throws IOException {
        Files.writeString(Files.createDirectories(dataDir(id)).resolve("myid"), id + "\n");
        List<String> lines = new ArrayList<>(
                List.of("dataDir=" + dataDir(id), "admin.enableServer=false", "4lw.commands.whitelist=*"));
        listed.forEach(each ->
                lines.add("server.%d=127.0.0.1:%d:1;127.0.0.1:%d".formatted(each, peerPorts[each], clientPorts[each])));
        Files.write(zooCfg(id), lines);
    }

    private void start(int id) throws Exception {
        servers.put(
                id,
                LockstepServer.start(
                        ServerConfig.load(zooCfg(id)), (what, cause) -> failures.add(what + ": " + cause)));
    }

    private void start(List<Integer> ids, List<Integer> listed) throws Exception {
        for (int id : ids) {
            configure(id, listed);
            start(id);
        }
    }

    private void stop(List<Integer> ids) {
        ids.stream().map(servers::remove).filter(Objects::nonNull).forEach(LockstepServer::close);
    }

    /** A rolling restart that obeys status. */
    private void roll(List<Integer> ids, List<Integer> listed) throws Exception {
        for (int id : ids) {
            awaitText(MAY_RESTART + "exit 0", () -> status(id));
            stop(List.of(id));
            start(List.of(id), listed);
        }
    }

    private void awaitInForce(List<Integer> ids) throws Exception {
        await(
                "(?s)\\A(?!.*not in force).*\n" + ids.size() + " of " + ids.size() + MAY_RESTART,
                () -> status(ids.get(0)));
    }

    /** As {@code restart --when-safe} asks. */
    private String askToRestart(int id) throws IOException {
        Path request = Files.writeString(
                directory.resolve("request"), ProcessHandle.current().pid() + " 7\n");
        Files.move(request, dataDir(id).resolve("restart.request"), StandardCopyOption.ATOMIC_MOVE);
        Path answer = dataDir(id).resolve("restart.answer");
        return Files.exists(answer) ? Files.readString(answer) : "";
    }

    private String word(int id, String word) {
        return WordClient.ask(new InetSocketAddress("127.0.0.1", clientPorts[id]), word, 10_000);
    }

    private String status(int id) {
        return lockstep("status", zooCfg(id).toString());
    }

    /** The standard output, the exit code and the error output. */
    private static String lockstep(String... arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int code = Lockstep.commandLine()
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute(arguments);
        return out + "exit " + code + "\n" + err;
    }

    private static List<Integer> ids(String text) {
        return Stream.of(text.split(", ")).map(Integer::valueOf).toList();
    }

    private static Matcher find(String regex, String text) {
        Matcher matcher = Pattern.compile(regex).matcher(text);
        assertTrue(matcher.find(), () -> "no '" + regex + "' in:\n" + text);
        return matcher;
    }

    private static void awaitText(String text, Callable<String> output) throws Exception {
        await(Pattern.quote(text), output);
    }

    private static Matcher await(String regex, Callable<String> output) throws Exception {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(120);
        String text = output.call();
        while (!Pattern.compile(regex).matcher(text).find() && System.nanoTime() < deadline) {
            Thread.sleep(100);
            text = output.call();
        }
        return find(regex, text);
    }
}
