package org.lockstep.compat.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.compat.servers.FastStart;
import org.lockstep.compat.servers.LockstepProcess;
import org.lockstep.compat.servers.ServerOptions;
import org.lockstep.directory.DataDirectory;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Trim;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.Voter;
import org.lockstep.files.StorageOptions;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.log.order.LmdbLog;
import org.lockstep.wire.door.FreePorts;

/**
 * What a Lockstep server says when it cannot start: one line on standard error that names the thing and the remedy, the exit code
 * that docs/reference/messages.md gives, and nothing changed on the disk.
 */
@Tag("slow")
class ServerErrorsTest {
    private static final int INVALID_INVOCATION = 2;
    private static final int UNABLE_TO_ACCESS_DATADIR = 3;
    private static final int UNABLE_TO_BIND_PORT = 15;
    private static final int DATA_DAMAGED = 17;
    private static final byte[] NEEDLE = "find-this-in-the-log".repeat(40).getBytes(UTF_8);

    @TempDir
    Path directory;

    /** How a server's process ended. */
    private record End(int exitCode, List<String> errorLines) {
        void assertRefused(int expectedCode, String... words) {
            assertEquals(1, errorLines.size(), errorLines.toString());
            String line = errorLines.get(0);
            assertTrue(line.startsWith("lockstep: "), line);
            for (String word : words) {
                assertTrue(line.contains(word), () -> "no <" + word + "> in: " + line);
            }
            assertEquals(expectedCode, exitCode, line);
        }
    }

    @Test
    void configurationsThatCannotBe() throws Exception {
        config("tickTime=soon").assertRefused(INVALID_INVOCATION, "zoo.cfg", "tickTime=soon", "is not a number");
        config("clientPort=70000").assertRefused(INVALID_INVOCATION, "zoo.cfg", "clientPort=70000", "out of range");
        config("secureClientPort=2281").assertRefused(INVALID_INVOCATION, "secureClientPort=2281", "needs ssl.keyStore.location");
        config("server.1=a:1:2\nserver.2=b:1:2").assertRefused(INVALID_INVOCATION, "data/myid: no such file",
                "write one of 1, 2 into it");
        assertFalse(Files.exists(directory.resolve("data")), "a wrong configuration makes no directory");
    }

    @Tag("release")
    @Test
    void configurationsThatAreNotThere() throws Exception {
        Path missing = directory.resolve("none.cfg");
        run(missing.toString()).assertRefused(INVALID_INVOCATION, missing.toString(), "no such file");
        run().assertRefused(INVALID_INVOCATION, "zoo.cfg", "clientPort dataDir");
        Path empty = Files.createFile(directory.resolve("empty.cfg"));
        End twice = run(empty.toString());
        assertEquals(INVALID_INVOCATION, twice.exitCode());
        assertEquals(List.of("lockstep: " + empty + ": dataDir is not set; add dataDir=/path/to/a/directory",
                "lockstep: " + empty + ": clientPort is not set; add clientPort=2181"), twice.errorLines());
    }

    @Tag("release")
    @Test
    void dataDirsThatCannotBeUsed() throws Exception {
        Path file = Files.writeString(directory.resolve("data"), "mine");
        config("").assertRefused(UNABLE_TO_ACCESS_DATADIR, file.toString(), "directory");
        assertEquals("mine", Files.readString(file));
        run(Integer.toString(FreePorts.next()), "/proc/lockstep-cannot-be-made")
                .assertRefused(UNABLE_TO_ACCESS_DATADIR, "/proc/lockstep-cannot-be-made", "dataDir");
    }

    @Tag("release")
    @Test
    void damagedDataOfZooKeeperIsLeftAlone() throws Exception {
        Path version2 = Files.createDirectories(directory.resolve("data/version-2"));
        Files.writeString(version2.resolve("snapshot.0"), "ZKSN and more");
        Map<String, Long> before = checksums();
        config("").assertRefused(DATA_DAMAGED, "no valid snapshot in " + version2.getParent(), "backup");
        assertEquals(before, checksums());
    }

    @Tag("release")
    @Test
    void aSecondServerOnTheSameDataDirIsRefused() throws Exception {
        try (LockstepProcess first = new LockstepProcess(options(""))) {
            first.start();
            RawClient.create(first, "/a", NEEDLE);
            config("").assertRefused(UNABLE_TO_ACCESS_DATADIR, first.dataDir().toString(), "in use",
                    "pid " + first.pid());
            assertArrayEquals(NEEDLE, read(first, "/a"));
            first.kill();
            first.start();
            assertArrayEquals(NEEDLE, read(first, "/a"));
        }
    }

    @Tag("release")
    @Test
    void aTakenPortIsNamed() throws Exception {
        try (LockstepProcess server = new LockstepProcess(InProcessServer.embed(options("")))) {
            server.start();
            RawClient.create(server, "/a", NEEDLE);
            server.stop();
            try (ServerSocket taken = new ServerSocket()) {
                taken.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
                run(config(taken.getLocalPort(), ""))
                        .assertRefused(UNABLE_TO_BIND_PORT, "127.0.0.1", Integer.toString(taken.getLocalPort()), "clientPort");
            }
            server.start();
            assertArrayEquals(NEEDLE, read(server, "/a"));
        }
    }

    @Test
    void aFlippedBitInTheLogIsFoundAndNamed() throws Exception {
        Path tail = serverWithData().resolveSibling("tail.0");
        assertTrue(flipInside(tail, NEEDLE), "the data is in the log's tail");
        assertRefusedAndUntouched(DATA_DAMAGED, tail.toString(), "damaged");
    }

    @Test
    void aTruncatedLogIsFoundAndNamed() throws Exception {
        Path log = serverWithData();
        try (RandomAccessFile file = new RandomAccessFile(log.toFile(), "rw")) {
            file.setLength(3 * 4096);
        }
        assertRefusedAndUntouched(DATA_DAMAGED, log.toString(), "damaged");
    }

    @Tag("release")
    @Test
    void aMissingFileIsNamed() throws Exception {
        Path state = stoppedServer();
        Files.delete(state);
        assertRefusedAndUntouched(DATA_DAMAGED, state.toString(), "missing");
        assertFalse(Files.exists(state), "an empty one in its place would hide the loss");
    }

    /** As a disk leaves it that lost the log's flushes and kept those of the state. */
    @Tag("release")
    @Test
    void aLogThatHasLostItsViewsIsNamed() throws Exception {
        Path data = directory.resolve("data");
        Path blank = directory.resolve("blank.mdb");
        try (DataDirectory made = DataDirectory.open(data, StorageOptions.DEFAULT)) {
            Files.copy(made.logFile(), blank);
        }
        Path log;
        try (LockstepProcess server = new LockstepProcess(InProcessServer.embed(options("")))) {
            server.start();
            RawClient.create(server, "/a", NEEDLE);
            server.stop();
            log = server.dataDir().resolve("lockstep-3/log.mdb");
        }
        for (String tail : List.of("tail.0", "tail.1")) {
            Files.write(log.resolveSibling(tail), new byte[4096]);
        }
        Files.copy(blank, log, StandardCopyOption.REPLACE_EXISTING);
        config("").assertRefused(DATA_DAMAGED, log.toString(), "damaged", "the log knows of no view");
    }

    @Test
    void aServerAloneRefusesTheDataOfAnEnsemble() throws Exception {
        UUID disk = makeDataOfThree();
        assertRefusedAndUntouched(UNABLE_TO_ACCESS_DATADIR, directory.resolve("data").toString(), "alone", "servers [1, 2, 3]",
                "list the server.N lines");
        try (DataDirectory kept = DataDirectory.open(directory.resolve("data"), StorageOptions.DEFAULT)) {
            assertEquals(disk.toString(), kept.diskId());
        }
    }

    /** It starts: the data may be right and the list wrong, or the other way round, and the others may need this server. */
    @Tag("release")
    @Test
    void aListOfOtherVotersThanTheEnsembleHasIsWarnedOf() throws Exception {
        makeDataOfThree();
        ServerOptions options = new ServerOptions(directory).heapMegabytes(128).serverId(1);
        for (int id : new int[] {1, 2, 3, 4, 5}) {
            options.set("server." + id, "127.0.0.1:" + FreePorts.next() + ":1");
        }
        try (LockstepProcess server = new LockstepProcess(InProcessServer.embed(options))) {
            server.launch();
            Await.until("a warning of the voters", () -> server.logTail().contains(
                    "lists the voters [1, 2, 3, 4, 5], but those of this ensemble are [1, 2, 3]"));
            assertTrue(server.isAlive());
        }
    }

    private UUID makeDataOfThree() throws Exception {
        try (DataDirectory made = DataDirectory.open(directory.resolve("data"), StorageOptions.DEFAULT);
                LmdbLog log = LmdbLog.openMember(made, FsyncPolicy.DURABLE, StorageOptions.DEFAULT, new MetricRegistry())) {
            UUID disk = UUID.fromString(made.diskId());
            List<MemberId> members = List.of(new MemberId(1, disk, 1), new MemberId(2, new UUID(0, 2), 1),
                    new MemberId(3, new UUID(0, 3), 1));
            List<Voter> voters = members.stream().map(member -> new Voter(member.serverId(), member.diskId())).toList();
            log.install(new ViewRecord(1, new UUID(0, 7), members, voters, ViewRecord.Origin.BOOTSTRAP, null, Trim.nothing(0)),
                    members.get(0), Effect.Base.EMPTY, Trim.nothing(0));
            return disk;
        }
    }

    private void assertRefusedAndUntouched(int code, String... words) throws Exception {
        Map<String, Long> before = checksums();
        config("").assertRefused(code, words);
        assertEquals(before, checksums());
    }

    /** Stops a server that has a znode, and returns the path of its manifest. */
    private Path stoppedServer() throws Exception {
        try (LockstepProcess server = new LockstepProcess(InProcessServer.embed(options("")))) {
            server.start();
            RawClient.create(server, "/a", NEEDLE);
            server.stop();
            return server.dataDir().resolve("lockstep-3/state.manifest");
        }
    }

    /** A stopped server whose log holds {@link #NEEDLE}, not yet in the state; returns the path of the log. */
    private Path serverWithData() throws Exception {
        try (LockstepProcess server = new LockstepProcess(options("checkpointMillis=600000"))) {
            server.start();
            RawClient.create(server, "/a", NEEDLE);
            RawClient.create(server, "/b", new byte[1]);
            server.kill();
            return server.dataDir().resolve("lockstep-3/log.mdb");
        }
    }

    private ServerOptions options(String line) {
        ServerOptions options = new ServerOptions(directory).heapMegabytes(128);
        if (!line.isEmpty()) {
            options.set(line.substring(0, line.indexOf('=')), line.substring(line.indexOf('=') + 1));
        }
        return options;
    }

    /** Starts a server with this in its zoo.cfg besides dataDir and port, and waits for its end. */
    private End config(String lines) throws Exception {
        return run(config(FreePorts.next(), lines));
    }

    private String config(int port, String lines) throws IOException {
        String dataDir = directory.toAbsolutePath().resolve("data").toString();
        String head = lines.contains("clientPort=") ? "" : "clientPort=" + port + "\n";
        return Files.writeString(directory.resolve("bad-zoo.cfg"),
                head + "clientPortAddress=127.0.0.1\ndataDir=" + dataDir + "\n" + lines + "\n").toString();
    }

    private End run(String... arguments) throws Exception {
        List<String> flags = Stream.concat(Stream.of("-XX:TieredStopAtLevel=1", "-Xmx128m"), LockstepProcess.JDK_ACCESS.stream()).toList();
        List<String> command = FastStart.ofTestClasses().command(flags, "org.lockstep.server.Main", arguments);
        Path errors = directory.resolve("stderr.txt");
        Process process = new ProcessBuilder(command)
                .redirectOutput(directory.resolve("stdout.txt").toFile()).redirectError(errors.toFile()).start();
        try {
            assertTrue(process.waitFor(Await.LIMIT.toMillis(), TimeUnit.MILLISECONDS),
                    () -> "a server that should not start runs: " + Arrays.toString(arguments));
        } finally {
            process.destroyForcibly();
        }
        return new End(process.exitValue(), Files.readAllLines(errors));
    }

    private Map<String, Long> checksums() throws IOException {
        Map<String, Long> sums = new TreeMap<>();
        Path data = directory.resolve("data");
        try (Stream<Path> files = Files.walk(data)) {
            for (Path file : files.filter(Files::isRegularFile).filter(file -> !file.toString().endsWith("lock")).toList()) {
                CRC32C crc = new CRC32C();
                crc.update(Files.readAllBytes(file));
                sums.put(data.relativize(file).toString(), crc.getValue());
            }
        }
        return sums;
    }

    /** Flips one bit in the middle of every copy of {@code needle}; false when there is none. */
    private static boolean flipInside(Path file, byte[] needle) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        boolean found = false;
        for (int at = 0; at + needle.length <= bytes.length; at++) {
            if (bytes[at] == needle[0] && Arrays.equals(bytes, at, at + needle.length, needle, 0, needle.length)) {
                bytes[at + needle.length / 2] ^= 0x10;
                found = true;
            }
        }
        Files.write(file, bytes);
        return found;
    }

    private static byte[] read(LockstepProcess server, String path) throws Exception {
        ZooKeeper zk = new ZooKeeper(server.connectString(), ServerExtension.SESSION_TIMEOUT_MILLIS, event -> {});
        try {
            return zk.getData(path, false, null);
        } finally {
            zk.close();
        }
    }
}
