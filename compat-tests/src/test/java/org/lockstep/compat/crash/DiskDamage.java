package org.lockstep.compat.crash;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.lockstep.directory.DirectoryReplacement;
import org.lockstep.files.LogLink;

/**
 * What happens to the disk of a server that does not run.
 *
 * @param victim the server's id
 * @param file of its data directory; empty for {@link Kind#BLANK}
 * @param at the byte it happens at; -1 where that says nothing
 */
record DiskDamage(int victim, Kind kind, String file, long at) {
    private static final int PAGE_BYTES = 4096;

    enum Kind {
        /** One bit is another. */
        FLIP,
        /** A page is zeros: it never reached the medium. */
        ZERO_PAGE,
        /** The file ends there. */
        CUT,
        /** An older copy of the file was put back. */
        OLDER,
        DELETED,
        /** Nothing is left: the disk was replaced. */
        BLANK
    }

    /** A damage of {@code dataDir}, where server {@code victim} has its data, chosen by {@code random}. */
    static DiskDamage choose(Random random, int victim, Path dataDir) throws IOException {
        List<String> files = files(dataDir);
        String file = files.get(random.nextInt(files.size()));
        int dice = random.nextInt(100);
        if (dice < 4) {
            return new DiskDamage(victim, Kind.BLANK, "", -1);
        } else if (dice < 12) {
            return new DiskDamage(victim, Kind.DELETED, file, -1);
        } else if (dice < 24) {
            return new DiskDamage(victim, Kind.OLDER, file, -1);
        } else if (dice < 34) {
            return new DiskDamage(victim, Kind.CUT, file, (long) (random.nextDouble() * Files.size(dataDir.resolve(file))));
        }
        List<Long> pages = usedPages(dataDir.resolve(file));
        if (pages.isEmpty()) {
            return new DiskDamage(victim, Kind.DELETED, file, -1);
        }
        // The last page in use is where a torn write would be.
        long page = pages.get(random.nextInt(5) == 0 ? pages.size() - 1 : random.nextInt(pages.size()));
        if (dice < 44) {
            return new DiskDamage(victim, Kind.ZERO_PAGE, file, page);
        }
        long length = Math.min(PAGE_BYTES, Files.size(dataDir.resolve(file)) - page);
        return new DiskDamage(victim, Kind.FLIP, file, page + random.nextInt((int) length));
    }

    /** A bit of the last record that was written to the tail of {@code dataDir}'s log. */
    static DiskDamage ofLastRecord(int victim, Path dataDir) throws IOException {
        String newest = null;
        FileTime newestTime = null;
        for (String file : files(dataDir)) {
            FileTime time = Files.getLastModifiedTime(dataDir.resolve(file));
            boolean isTail = file.matches(".*/tail\\.[01]") && !usedPages(dataDir.resolve(file)).isEmpty();
            if (isTail && (newest == null || time.compareTo(newestTime) > 0)) {
                newest = file;
                newestTime = time;
            }
        }
        List<Long> pages = usedPages(dataDir.resolve(newest));
        return new DiskDamage(victim, Kind.FLIP, newest, pages.get(pages.size() - 1) + 60);
    }

    /** All files but those that mean nothing while no server runs. */
    private static List<String> files(Path dataDir) throws IOException {
        try (Stream<Path> all = Files.walk(dataDir)) {
            return all.filter(Files::isRegularFile).map(file -> dataDir.relativize(file).toString())
                    .filter(name -> name.contains("/") && !name.endsWith("-lock") && !LogLink.is(Path.of(name))).sorted().toList();
        }
    }

    private static List<Long> usedPages(Path file) throws IOException {
        List<Long> used = new ArrayList<>();
        try (FileChannel channel = FileChannel.open(file)) {
            ByteBuffer page = ByteBuffer.allocate(PAGE_BYTES);
            for (long at = 0; channel.read(page.clear(), at) > 0; at += PAGE_BYTES) {
                page.flip();
                while (page.hasRemaining() && page.get() == 0) {
                    continue;
                }
                if (page.hasRemaining()) {
                    used.add(at);
                }
            }
        }
        return used;
    }

    /** @param older the same directory as it was before */
    void apply(Path dataDir, Path older) throws IOException {
        Path target = dataDir.resolve(file);
        switch (kind) {
            case FLIP -> change(target, at, 1, bytes -> bytes.put(0, (byte) (bytes.get(0) ^ 1 << at % 8)));
            case ZERO_PAGE -> change(target, at, PAGE_BYTES, bytes -> {
                while (bytes.hasRemaining()) {
                    bytes.put((byte) 0);
                }
                bytes.rewind();
            });
            case CUT -> {
                try (FileChannel channel = FileChannel.open(target, StandardOpenOption.WRITE)) {
                    channel.truncate(at);
                }
            }
            case OLDER -> {
                if (Files.exists(older.resolve(file))) {
                    Files.copy(older.resolve(file), target, StandardCopyOption.REPLACE_EXISTING);
                }
            }
            case DELETED -> Files.delete(target);
            case BLANK -> DirectoryReplacement.deleteTree(dataDir);
        }
    }

    private interface Change {
        void make(ByteBuffer bytes);
    }

    private static void change(Path file, long at, int length, Change change) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(length, channel.size() - at));
            channel.read(bytes, at);
            change.make(bytes.flip());
            channel.write(bytes, at);
        }
    }

    @Override
    public String toString() {
        return "server " + victim + ": " + kind + " " + file + (at < 0 ? "" : " at " + at);
    }
}
