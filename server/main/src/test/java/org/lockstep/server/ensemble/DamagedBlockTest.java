package org.lockstep.server.ensemble;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.files.LogLink;
import org.lockstep.server.ExitCode;
import org.lockstep.server.StartException;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.server.serving.TestClient;
import org.lockstep.server.storage.ServerRecovery;
import org.lockstep.wire.OpCode;
import org.lockstep.zkfiles.recovery.Findings;
import org.lockstep.zkfiles.recovery.Recovery;

/**
 * Damages one block of a killed server's files at a time. The server must keep every write whose bytes are intact
 * somewhere, and start by itself if those are all. {@code -Ddamage.seed=N} and {@code -Ddamage.rounds=N} choose the
 * places, and how many there are in each kind of file.
 */
@Tag("slow")
class DamagedBlockTest {
    private static final int PAGE_BYTES = 4096;
    private static final int ROUNDS = Integer.getInteger("damage.rounds", 4);
    private static final int LARGE_BYTES = 70_000;
    private static final Pattern MARKER = Pattern.compile("<(/z[0-9]+)>");

    @TempDir
    private Path temp;

    @AutoClose
    private EmbeddedEnsemble ensemble;

    private final Random random = new Random(Long.getLong("damage.seed", 1));
    private final Map<String, String> written = new TreeMap<>();
    private final Set<String> uncheckpointedLarge = new HashSet<>();
    private final Map<String, Integer> outcomes = new TreeMap<>();

    private record Page(String file, int offset) {}

    /** The files of an idle server, as a kill would leave them. */
    private record Image(Map<String, byte[]> files, Map<String, Set<Page>> pagesByZnode) {
        static Image of(Path directory) throws IOException {
            Image image = new Image(new TreeMap<>(), new HashMap<>());
            try (Stream<Path> all = Files.list(directory)) {
                for (Path file : all.filter(each -> !LogLink.is(each)).toList()) {
                    String name = file.getFileName().toString();
                    image.files.put(name, Files.readAllBytes(file));
                    MARKER.matcher(new String(image.files.get(name), ISO_8859_1))
                            .results()
                            .forEach(found -> image.pagesByZnode
                                    .computeIfAbsent(found.group(1), _ -> new HashSet<>())
                                    .add(new Page(name, found.start() / PAGE_BYTES * PAGE_BYTES)));
                }
            }
            return image;
        }

        List<Page> usedPages(String names) {
            List<Page> pages = new ArrayList<>();
            files.forEach((name, content) -> {
                for (int at = 0; name.matches(names) && at < content.length; at += PAGE_BYTES) {
                    if (!Arrays.equals(contentOf(new Page(name, at)), new byte[PAGE_BYTES])) {
                        pages.add(new Page(name, at));
                    }
                }
            });
            assertFalse(pages.isEmpty(), "nothing in " + names);
            return pages;
        }

        byte[] contentOf(Page page) {
            return Arrays.copyOfRange(files.get(page.file), page.offset, page.offset + PAGE_BYTES);
        }

        boolean has(Page page, String text) {
            return new String(contentOf(page), ISO_8859_1).contains(text);
        }
    }

    private Path directory(int id) {
        return ensemble.dataDir(id).resolve("lockstep-3");
    }

    private void write(int count, int bytes) throws Exception {
        try (TestClient client = ensemble.client(1)) {
            for (int i = 0; i < count; i++) {
                String path = "/z" + written.size();
                written.put(path, "<" + path + ">" + ".".repeat(bytes));
                assertEquals(0, client.create(path, written.get(path)).err());
                if (bytes == LARGE_BYTES) {
                    uncheckpointedLarge.add(path);
                }
            }
        }
    }

    /** Leaves writes in the tables, and later ones that only the log has. */
    private void fill(int size, int smallWrites, int largeWrites) throws Exception {
        ensemble = new EmbeddedEnsemble(temp, "durable", size)
                .with("checkpointMillis", "3600000")
                .with("snapshotIntervalMillis", "0") // a snapshot would force a checkpoint while an image is read
                .with("diskReserveBytes", "8m");
        if (size == 1) {
            ensemble.listing(1);
        }
        ensemble.startAll();
        write(100, 100);
        write(largeWrites, LARGE_BYTES);
        uncheckpointedLarge.clear();
        stopAll(size);
        ensemble.startAll();
        write(smallWrites, 100);
        write(largeWrites, LARGE_BYTES);
    }

    private void stopAll(int size) {
        for (int id = 1; id <= size; id++) {
            ensemble.stop(id);
        }
    }

    /** Background threads go on for a moment after the last write. */
    private Image imageOf(int id) throws Exception {
        List<String> before;
        do {
            before = stamps(id);
            Thread.sleep(300);
        } while (!before.equals(stamps(id)));
        return Image.of(directory(id));
    }

    private List<String> stamps(int id) {
        return Stream.of(directory(id).toFile().listFiles())
                .map(file -> file + " " + file.lastModified())
                .toList();
    }

    private void restore(int id, Image image) throws IOException {
        ensemble.wipe(id);
        Files.createDirectories(directory(id));
        for (Map.Entry<String, byte[]> file : image.files.entrySet()) {
            if (!file.getKey().startsWith("RUN-")) { // it would show that these are new files
                Files.write(directory(id).resolve(file.getKey()), file.getValue());
            }
        }
    }

    /** Returns what it has done. */
    private String damage(int id, Page page) throws IOException {
        try (RandomAccessFile file =
                new RandomAccessFile(directory(id).resolve(page.file).toFile(), "rw")) {
            byte[] block = new byte[(int) Math.min(PAGE_BYTES, file.length() - page.offset)];
            String kind = List.of("a flipped bit", "zeros", "garbage").get(random.nextInt(3));
            if (kind.equals("garbage")) {
                random.nextBytes(block);
            } else if (!kind.equals("zeros")) {
                file.seek(page.offset);
                file.readFully(block);
                int at = random.nextInt(random.nextBoolean() ? Math.min(160, block.length) : block.length);
                block[at] ^= (byte) (1 << random.nextInt(Byte.SIZE));
                kind += " at " + at;
            }
            file.seek(page.offset);
            file.write(block);
            return kind + " in " + page;
        }
    }

    private Set<String> missing(int id) throws Exception {
        Set<String> missing = new TreeSet<>();
        try (TestClient client = ensemble.client(id)) {
            for (Map.Entry<String, String> znode : written.entrySet()) {
                TestClient.Frame reply = client.call(OpCode.GET_DATA, TestClient.getBody(znode.getKey(), false));
                if (reply.err() != 0) {
                    missing.add(znode.getKey());
                } else {
                    assertEquals(znode.getValue(), reply.body().readString());
                }
            }
        }
        return missing;
    }

    private Findings recover() throws Exception {
        ServerConfig config = ensemble.config(1);
        try (Recovery recovery = Recovery.open(config.dataDir(), config.dataLogDir())) {
            Findings findings = ServerRecovery.prepare(recovery, config);
            recovery.commit();
            return findings;
        }
    }

    /** The writes that have no other copy than this page of the log. */
    private Set<String> onlyIn(Image image, Page page) {
        Set<String> paths = new TreeSet<>();
        image.pagesByZnode.forEach((path, pages) -> {
            boolean isLarge = uncheckpointedLarge.contains(path)
                    && pages.stream()
                            .anyMatch(first -> first.file.equals(page.file)
                                    && page.offset >= first.offset
                                    && page.offset <= first.offset + LARGE_BYTES);
            if (!page.file.startsWith("state.") && (isLarge || pages.equals(Set.of(page)))) {
                paths.add(path);
            }
        });
        return paths;
    }

    private void check(Image image, Page page) throws Exception {
        restore(1, image);
        String damage = damage(1, page);
        Set<String> mayBeLost = onlyIn(image, page);
        String outcome = "started";
        try {
            ensemble.start(1);
            assertEquals(Set.of(), missing(1), damage);
        } catch (StartException refusal) {
            String what = damage + ": " + refusal.getMessage();
            assertEquals(ExitCode.DATA_DAMAGED, refusal.exitCode(), what);
            // A write-ahead record without a znode opens or closes a session.
            boolean lacksSession = page.file.startsWith("tail.") && !image.has(page, "</z");
            boolean lacksView = image.has(page, "member.view");
            assertTrue(!mayBeLost.isEmpty() || lacksSession || lacksView || page.file.equals("applying"), what);
            Findings findings = recover();
            ensemble.start(1);
            Set<String> missing = missing(1);
            assertTrue(mayBeLost.containsAll(missing), what + " has lost " + missing + ", not " + mayBeLost);
            assertTrue(missing.isEmpty() || findings.problems().toString().contains(" lost"), what + findings);
            outcome = missing.isEmpty() ? "recovered all" : "recovered the rest";
        }
        outcomes.merge(page.file.replaceAll("\\.[0-9]+|-.*", "") + " " + outcome, 1, Integer::sum);
        ensemble.stop(1);
        assertEquals(List.of(), ensemble.failures, damage);
    }

    private void check(Image image, String names, int rounds) throws Exception {
        List<Page> pages = image.usedPages(names);
        for (int round = 0; round < rounds; round++) {
            check(image, pages.get(random.nextInt(pages.size())));
        }
    }

    @Test
    void aStandaloneServerKeepsEveryIntactWrite() throws Exception {
        fill(1, 600, 0);
        Image image = imageOf(1);
        ensemble.stop(1);
        for (String names : List.of(".*table", ".*manifest", "FORMAT", "applying|ZOOKEEPER-FILES|.*lock|.*parity")) {
            check(image, names, ROUNDS);
        }
        check(image, "log.mdb", 3 * ROUNDS);
        check(image, "tail.[01]", 2 * ROUNDS);
        for (Page page : image.usedPages("log.mdb")) {
            if (page.offset < 2 * PAGE_BYTES || image.has(page, "member.view") || image.has(page, "slots.b")) {
                check(image, page);
            }
        }
        System.out.println(outcomes);
    }

    @Tag("release")
    @Test
    void aStandaloneServerKeepsEveryIntactLargeWrite() throws Exception {
        fill(1, 5, 6);
        Image image = imageOf(1);
        ensemble.stop(1);
        for (String names : List.of(".*values", "tail.segment.*", "log.mdb")) {
            check(image, names, ROUNDS);
        }
        System.out.println(outcomes);
    }

    @Test
    void theWritesOfASessionOutliveTheRecordsThatOpenedAndReconnectedIt() throws Exception {
        fill(1, 0, 0);
        try (TestClient first = ensemble.client(1)) {
            assertEquals(0, first.create("/z100", "</z100>").err());
            try (TestClient second = new TestClient(ensemble.clientPort(1), first.sessionId, first.password, 0)) {
                assertEquals(0, second.create("/z101", "</z101>").err());
            }
        }
        Image image = imageOf(1);
        ensemble.stop(1);
        restore(1, image);
        for (String path : List.of("/z100", "/z101")) {
            written.put(path, "<" + path + ">");
            for (Page page : image.pagesByZnode.get(path)) {
                damage(1, new Page(page.file, page.offset - PAGE_BYTES));
            }
        }
        String problems = recover().problems().toString();
        assertTrue(problems.contains(" is lost"), problems);
        ensemble.start(1);
        assertEquals(Set.of(), missing(1));
    }

    @Test
    void damageToTheLastRecordCostsNothingIfTheCheckpointHasIt() throws Exception {
        fill(1, 5, 0);
        ensemble.stop(1);
        Image image = Image.of(directory(1));
        restore(1, image);
        for (Page page : image.usedPages("tail.[01]")) {
            if (image.has(page, "</z" + (written.size() - 1) + ">")) {
                for (int later = 0; later < 3; later++) {
                    damage(1, new Page(page.file, page.offset + later * PAGE_BYTES));
                }
            }
        }
        ensemble.start(1);
        assertEquals(Set.of(), missing(1));
    }

    /** The files keep their inodes here, so a changed run id could also come from a copy that a kill has cut short. */
    @Test
    void damageToTheRunIdIsNotTakenForACopy() throws Exception {
        fill(1, 1, 0);
        for (int kind = 0; kind < 3; kind++) {
            Image image = imageOf(1);
            ensemble.stop(1);
            for (Page mark : image.usedPages("RUN-.*")) {
                Files.write(directory(1).resolve(mark.file), image.files.get(mark.file));
            }
            byte[] applying = kind == 0 ? image.files.get("applying") : new byte[PAGE_BYTES];
            if (kind == 0) {
                applying[PAGE_BYTES - 1] ^= 1;
            } else if (kind == 1) {
                random.nextBytes(applying);
            }
            Files.write(directory(1).resolve("applying"), applying);
            ensemble.start(1);
            assertEquals(Set.of(), missing(1));
        }
    }

    @Test
    void aRunningServerRepairsItsTables() throws Exception {
        fill(1, 0, 0);
        Image image = imageOf(1);
        for (Page page : image.pagesByZnode.get("/z50")) {
            if (page.file.endsWith(".table")) {
                damage(1, page);
            }
        }
        assertEquals(Set.of(), missing(1));
        assertEquals(List.of(), ensemble.failures);
    }

    @Tag("release")
    @Test
    void threeServersWithTheSameDamageKeepEveryWrite() throws Exception {
        fill(3, 300, 0);
        List<Image> images = List.of(imageOf(1), imageOf(2), imageOf(3));
        stopAll(3);
        for (String names : List.of(".*table", ".*manifest", "FORMAT", "log.mdb")) {
            for (int id = 1; id <= 3; id++) {
                Image image = images.get(id - 1);
                restore(id, image);
                List<Page> pages = image.usedPages(names);
                Stream<Page> withZnode = pages.stream().filter(page -> image.has(page, "</z50>"));
                damage(id, withZnode.findFirst().orElse(pages.getFirst()));
            }
            if (!names.equals("log.mdb")) {
                ensemble.startAll();
                assertEquals(Set.of(), missing(2), names);
                stopAll(3);
            }
        }
        ensemble.startAll();
        stopAll(3);
        ensemble.listing(1);
        recover();
        ensemble.start(1);
        assertEquals(Set.of(), missing(1));
    }
}
