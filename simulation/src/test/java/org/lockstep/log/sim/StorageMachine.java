package org.lockstep.log.sim;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.Arrays;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.lockstep.directory.DataDirectory;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.sim.LevelPlan;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.files.DirectoryFormat;
import org.lockstep.files.FeatureLevelMark;
import org.lockstep.files.Shortage;

/** A data directory on a {@link VolatileDisk}, on which one process after another recovers, works and crashes. */
final class StorageMachine {
    private static final int PAGE_BYTES = 4096;

    final Workload workload;
    final VolatileDisk disk;
    final Scheduler scheduler;

    private final Random random;
    private final History history;
    private final Path dataDir;
    private int boots;
    private long recoveries;

    StorageMachine(Random random, LevelPlan plan, Path scratch) throws IOException {
        this.random = random;
        workload = new Workload(random, plan);
        disk = new VolatileDisk(random, Files.createDirectory(scratch.resolve("deleted")));
        scheduler = new Scheduler(random);
        history = new History(new ExpectedState(random.nextInt(3) == 0));
        dataDir = scratch.resolve("data");
        FileCalls.attach(disk, scheduler);
        DataDirectory.open(dataDir, workload.options(), "boot-0").close();
        disk.fsyncAll();
    }

    /** Starts a process, checks what it recovers, and lets it work. The scheduler must have been reset. */
    void runProcess(Consumer<StorageProcess> work) throws IOException {
        try (StorageProcess process = new StorageProcess(random, workload, disk, scheduler, history)) {
            try {
                process.recover(dataDir, "boot-" + boots);
                recoveries++;
                work.accept(process);
            } catch (RuntimeException e) {
                scheduler.fail(e);
            }
        }
        disk.closeFiles();
        requireExcused(scheduler.failure());
    }

    /** @param reboots false for a volume that loses data while the kernel keeps running */
    void loseUnsynced(VolatileDisk.Loss loss, boolean reboots) throws IOException {
        disk.loseUnsynced(loss);
        history.log.losePower();
        boots += reboots ? 1 : 0;
    }

    /** Deletes the files whose names match {@code glob}, as a cleanup job does. */
    void deleteFiles(String glob) {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(dataDir.resolve(DirectoryFormat.NAME), glob)) {
            for (Path file : files) {
                disk.deleteDurably(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Replaces the stopped server's state, and one that it has received, with the files of an old release. */
    void useOldFormat() throws IOException {
        disk.fsyncAll();
        deleteFiles("state.*");
        try (DirectoryStream<Path> marks = Files.newDirectoryStream(dataDir, FeatureLevelMark::is)) {
            for (Path mark : marks) {
                disk.deleteDurably(mark);
            }
        }
        Path files = dataDir.resolve(DirectoryFormat.NAME);
        String diskId = DirectoryFormat.read(files);
        if (history.state.position().equals(Position.START)) {
            Files.createFile(files.resolve("state.blank"));
        } else {
            OldFormat.write(files.resolve("state.mdb"), diskId, history.state);
        }
        if (history.received != null) {
            OldFormat.write(files.resolve("state.mdb.import"), diskId, history.received);
        }
    }

    /**
     * Puts garbage into one page of each file whose name matches {@code glob}. It spares the pages that are empty, and
     * those that may have the only record of a view.
     */
    void damageBlocks(String glob, long seed) throws IOException {
        disk.fsyncAll();
        Random places = new Random(seed * 0x9e3779b97f4a7c15L);
        PathMatcher names = dataDir.getFileSystem().getPathMatcher("glob:" + glob);
        for (Map.Entry<Path, byte[]> file : contents().entrySet()) {
            byte[] content = file.getValue();
            if (names.matches(file.getKey().getFileName())) {
                int[] offsets = IntStream.iterate(0, at -> at < content.length, at -> at + PAGE_BYTES)
                        .filter(at -> mayBeDamaged(Arrays.copyOfRange(content, at, at + PAGE_BYTES)))
                        .toArray();
                int offset = offsets[places.nextInt(offsets.length)];
                for (int i = offset; i < Math.min(offset + PAGE_BYTES, content.length); i++) {
                    content[i] = (byte) places.nextInt();
                }
                Files.write(file.getKey(), content);
            }
        }
    }

    private static boolean mayBeDamaged(byte[] page) {
        return !Arrays.equals(page, new byte[PAGE_BYTES])
                && !new String(page, StandardCharsets.ISO_8859_1).contains("member.view");
    }

    void setRebuildsLog(boolean value) {
        history.rebuildsLog = value;
    }

    void deleteDirectory() {
        deleteFiles("*");
        try {
            Files.delete(dataDir.resolve(DirectoryFormat.NAME));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Replaces each file with a copy of itself, and returns the {@link #checksums} of the copies. */
    Map<Path, Integer> replaceWithCopies() {
        Map<Path, byte[]> contents = contents();
        deleteFiles("*");
        try {
            for (Map.Entry<Path, byte[]> file : contents.entrySet()) {
                Files.write(file.getKey(), file.getValue());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return checksums();
    }

    Map<Path, Integer> checksums() {
        Map<Path, Integer> checksums = new TreeMap<>();
        contents().forEach((file, content) -> checksums.put(file.getFileName(), Arrays.hashCode(content)));
        return checksums;
    }

    private Map<Path, byte[]> contents() {
        Map<Path, byte[]> contents = new TreeMap<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(dataDir.resolve(DirectoryFormat.NAME))) {
            for (Path file : files) {
                contents.put(file, Files.readAllBytes(file));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return contents;
    }

    void replaceWithEmptyFile(String name) throws IOException {
        deleteFiles(name);
        Files.createFile(dataDir.resolve(DirectoryFormat.NAME).resolve(name));
    }

    ExpectedSnapshots newSnapshots() {
        return new ExpectedSnapshots(dataDir);
    }

    long recoveries() {
        return recoveries;
    }

    /** A process may stop by itself only because the disk is full or has failed. */
    private void requireExcused(RuntimeException failure) {
        boolean isBroken = failure instanceof Violation || failure instanceof DataDirectoryException e && e.isDamage();
        boolean hadError = disk.ranFull() || disk.hasFailedFsync();
        if (failure != null && (isBroken || !hadError && !Shortage.isCauseOf(rootOf(failure)))) {
            throw failure;
        }
    }

    private static Throwable rootOf(Throwable failure) {
        return failure.getCause() == null ? failure : rootOf(failure.getCause());
    }
}
