package org.lockstep.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.store.StoreFixtures.utf8;

import com.codahale.metrics.MetricRegistry;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.state.OutgoingState;
import org.lockstep.state.StateBase.Table;
import org.lockstep.store.common.ReceivedState;
import org.lockstep.store.common.StateTransferException;

/** A state goes from one data directory to another: whole, or not at all. */
class StateTransferTest {
    private static final int NODES = 50_000;
    private static final int CHUNK_BYTES = 64 << 10;
    private static final long NO_BOUND = Long.MAX_VALUE;

    @TempDir
    Path scratch;

    @AutoClose
    private StateStore state;

    private TestDirectory source;
    private TestDirectory target;

    @BeforeEach
    void openSource() {
        source = TestDirectory.open(scratch.resolve("source"));
        state = open(source);
        target = TestDirectory.open(scratch.resolve("target"));
    }

    private static StateStore open(TestDirectory directory) {
        return StateStore.open(directory, new MetricRegistry());
    }

    private void fill(int nodes) {
        Random random = new Random(3);
        StoreFixtures.MapCheckpoint checkpoint = new StoreFixtures.MapCheckpoint("first").node("/", StoreFixtures.node(1, null));
        for (int i = 0; i < nodes; i++) {
            byte[] data = new byte[random.nextInt(1000) == 0 ? 200_000 : random.nextInt(200)];
            checkpoint.node("/d" + i % 7 + (i % 500 == 0 ? "/" + "x".repeat(700) + i : "/n" + i), StoreFixtures.node(i, data));
        }
        for (Table table : Table.values()) {
            if (table != Table.QUOTAS) {
                checkpoint.entry(table, "key of " + table, utf8("value of " + table)).entry(table, "k", new byte[0]);
            }
        }
        state.write(checkpoint);
    }

    private static Map<String, String> contents(StateStore of) {
        Map<String, String> all = new TreeMap<>();
        for (int d = 0; d < 7; d++) {
            String parent = "/d" + d;
            of.forEachChild(parent, name -> all.put(parent + "/" + name, ""));
        }
        all.replaceAll((path, nothing) -> of.find(path).version + " " + java.util.Arrays.hashCode(of.find(path).data));
        for (Table table : Table.values()) {
            of.forEach(table, (key, value) -> all.put(table + new String(key), new String(value)));
        }
        return all;
    }

    private List<byte[]> chunks() {
        List<byte[]> all = new ArrayList<>();
        try (OutgoingState export = state.export(CHUNK_BYTES, NO_BOUND)) {
            all.add(export.header());
            for (byte[] chunk = export.next(); chunk != null; chunk = export.next()) {
                all.add(chunk);
            }
        }
        return all;
    }

    private void assertArrived(Map<String, String> expected, String mark) {
        try (StateStore arrived = open(target)) {
            assertArrayEquals(utf8(mark), arrived.mark());
            assertEquals(expected, contents(arrived));
            arrived.write(new StoreFixtures.MapCheckpoint("next").node("/d1/new", StoreFixtures.node(4, null)));
        }
        try (StateStore again = open(target)) {
            assertArrayEquals(utf8("next"), again.mark());
            assertEquals(expected.size() + 1, contents(again).size());
        }
    }

    @Test
    @Tag("slow")
    void aStateOfManyNodesArrivesThoughTheReceiverIsKilledAgainAndAgain() throws Exception {
        fill(NODES);
        Map<String, String> expected = contents(state);
        List<byte[]> chunks = chunks();
        assertTrue(chunks.size() > 200, "only " + chunks.size() + " chunks");
        Path files = Files.createDirectory(scratch.resolve("chunks"));
        for (int i = 0; i < chunks.size(); i++) {
            Files.write(files.resolve(String.valueOf(i)), chunks.get(i));
        }
        for (int taken : new int[] {0, chunks.size() * 2 / 3, 20, chunks.size() / 6}) {
            importAndDie(files, taken);
        }
        target = TestDirectory.open(scratch.resolve("target"));
        assertNull(StateFiles.received(target));
        try (ReceivedState rest = StateFiles.receive(target, chunks.get(0));
                OutgoingState export = state.export(CHUNK_BYTES, NO_BOUND)) {
            for (int i = 1; i < chunks.size(); i++) {
                byte[] chunk = export.next();
                assertArrayEquals(chunks.get(i), chunk, "chunk " + i);
                assertFalse(rest.isWhole());
                rest.write(chunk);
            }
            assertNull(export.next());
            assertTrue(rest.isWhole());
        }
        // Whole and not in its place yet: as if killed between the two.
        assertNull(markOfTarget());
        try (ReceivedState whole = StateFiles.received(target)) {
            assertTrue(whole.isWhole());
            assertArrayEquals(utf8("first"), whole.mark());
            whole.activate();
        }
        assertArrived(expected, "first");
    }

    private byte[] markOfTarget() {
        try (StateStore old = open(target)) {
            return old.mark();
        }
    }

    private void importAndDie(Path chunks, int taken) throws Exception {
        List<String> command = new ArrayList<>(List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString()));
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream().filter(each -> each.startsWith("--add-opens"))
                .forEach(command::add);
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), HaltedImport.class.getName(),
                scratch.resolve("target").toString(), chunks.toString(), String.valueOf(taken)));
        Path output = scratch.resolve("output");
        Process process = new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile()).start();
        try {
            assertTrue(process.waitFor(600, TimeUnit.SECONDS), "the import hangs");
        } finally {
            process.destroyForcibly();
        }
        assertEquals(HaltedImport.EXIT_CODE, process.exitValue(), Files.readString(output));
    }

    @Test
    void anExportStaysWhatItWasWhileTheStateGoesOn() {
        fill(2000);
        Map<String, String> expected = contents(state);
        try (OutgoingState export = state.export(CHUNK_BYTES, NO_BOUND);
                ReceivedState into = StateFiles.receive(target, export.header())) {
            int count = 0;
            for (byte[] chunk = export.next(); chunk != null; chunk = export.next()) {
                into.write(chunk);
                state.write(new StoreFixtures.MapCheckpoint("later" + count).node("/d1/n" + (1 + 7 * count), StoreFixtures.node(77, null))
                        .node("/d2/other" + count++, StoreFixtures.node(5, new byte[9])));
            }
            assertArrayEquals(utf8("first"), export.mark());
            into.activate();
        }
        assertArrived(expected, "first");
    }

    @Test
    void anotherStateIsBegunAnew() {
        fill(2000);
        List<byte[]> old = chunks();
        assertNull(StateFiles.received(target));
        try (ReceivedState into = StateFiles.receive(target, old.get(0))) {
            into.write(old.get(1));
        }
        assertNull(StateFiles.received(target), "it is not whole");
        state.write(new StoreFixtures.MapCheckpoint("second").node("/d1/n1", StoreFixtures.node(99, null)));
        List<byte[]> chunks = chunks();
        try (ReceivedState into = StateFiles.receive(target, chunks.get(0))) {
            assertThrows(StateTransferException.class, () -> into.write(chunks.get(2)));
            for (byte[] chunk : chunks.subList(1, chunks.size())) {
                into.write(chunk);
            }
            into.activate();
        }
        assertArrived(contents(state), "second");
    }

    @Test
    void whatIsDamagedOrMissingIsNotTaken() {
        fill(1000);
        List<byte[]> chunks = chunks();
        try (ReceivedState into = StateFiles.receive(target, chunks.get(0))) {
            Random random = new Random(9);
            for (int i = 0; i < 200; i++) {
                byte[] flipped = chunks.get(1).clone();
                flipped[random.nextInt(flipped.length)] ^= (byte) (1 << random.nextInt(8));
                assertThrows(StateTransferException.class, () -> into.write(flipped));
            }
            assertThrows(StateTransferException.class, () -> into.write(new byte[0]));
            into.write(chunks.get(1));
            assertThrows(StateTransferException.class, () -> into.write(chunks.get(1)));
            assertThrows(StateTransferException.class, () -> into.write(chunks.get(chunks.size() - 1)));
            assertFalse(into.isWhole());
            assertThrows(IllegalStateException.class, into::activate);
            byte[] header = chunks.get(0).clone();
            header[12]++;
            assertThrows(StateTransferException.class, () -> StateFiles.receive(target, header));
        }
        assertNull(markOfTarget());
    }

    @Test
    void aDamagedImportFileIsBegunAnew() throws IOException {
        fill(1000);
        List<byte[]> chunks = chunks();
        Files.write(target.path().resolve("state.manifest.import"), new byte[10_000]);
        assertNull(StateFiles.received(target));
        try (ReceivedState into = StateFiles.receive(target, chunks.get(0))) {
            chunks.subList(1, chunks.size()).forEach(into::write);
            assertTrue(into.isWhole());
        }
        StateFiles.discardReceived(target);
        assertFalse(Files.exists(target.path().resolve("state.manifest.import")));
    }

    @Test
    void anImportThatLacksATableIsIgnored() throws IOException {
        fill(100);
        List<byte[]> chunks = chunks();
        try (ReceivedState into = StateFiles.receive(target, chunks.get(0))) {
            chunks.subList(1, chunks.size()).forEach(into::write);
        }
        try (DirectoryStream<Path> tables = Files.newDirectoryStream(target.path(), "*.table")) {
            Files.delete(tables.iterator().next());
        }
        assertNull(StateFiles.received(target));
    }

    @Test
    void anOpenStateIsNotReplaced() {
        fill(100);
        List<byte[]> chunks = chunks();
        try (ReceivedState into = StateFiles.receive(target, chunks.get(0));
                StateStore old = open(target)) {
            chunks.subList(1, chunks.size()).forEach(into::write);
            assertThrows(IllegalStateException.class, into::activate);
            assertNull(old.mark());
        }
    }

    @Test
    void anExportThatKeepsTooManyFilesIsEnded() {
        assertNull(state.export(CHUNK_BYTES, NO_BOUND), "there is nothing before the first checkpoint");
        fill(5000);
        try (OutgoingState bounded = state.export(CHUNK_BYTES, 1 << 16); OutgoingState free = state.export(CHUNK_BYTES, NO_BOUND)) {
            assertNotNull(bounded.next());
            for (int i = 0; i < 6; i++) {
                StoreFixtures.MapCheckpoint checkpoint = new StoreFixtures.MapCheckpoint("m" + i);
                for (int j = 0; j < 5000; j++) {
                    checkpoint.node("/d" + j % 7 + "/n" + j, StoreFixtures.node(i, new byte[300]));
                }
                state.write(checkpoint);
            }
            assertThrows(StateTransferException.class, bounded::next);
            assertNotNull(free.next());
        }
    }
}
