package org.lockstep.store.table;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.files.Checksums;
import org.lockstep.files.GuardedFiles;
import org.lockstep.files.Shortage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rebuilds one damaged page of a table or value file, or two adjacent ones, from a small file beside it.
 *
 * <p>That file has the size (8 bytes) and checksum (4) that the manifest lists, a CRC32C of each page, the XOR of the
 * even pages and that of the odd ones, and a CRC32C of all that. It is never fsynced, because a scrub replaces one that
 * is missing or wrong.
 */
@NullMarked
public final class Parity {
    public static final String SUFFIX = ".parity";

    private static final Logger LOG = LoggerFactory.getLogger(Parity.class);
    private static final int PAGE_BYTES = 4096;
    private static final int STRIPE_PAGES = 2;
    private static final int HEADER_BYTES = Long.BYTES + Integer.BYTES;
    private static final int READ_BYTES = 32 * PAGE_BYTES;

    private final ByteBuffer stripe = ByteBuffer.allocate(STRIPE_PAGES * PAGE_BYTES);
    private final IntStream.Builder checksums = IntStream.builder();
    private long bytes;

    Parity() {}

    public static Path pathFor(Path file) {
        return file.resolveSibling(file.getFileName() + SUFFIX);
    }

    /** Adds the next part of a file. Only the last part may end within a page. */
    void add(byte[] part, int length) {
        ByteBuffer in = ByteBuffer.wrap(part);
        for (int from = 0; from < length; from += PAGE_BYTES) {
            int count = Math.min(PAGE_BYTES, length - from);
            int to = (int) (bytes % stripe.capacity());
            int i = 0;
            for (; i <= count - Long.BYTES; i += Long.BYTES) {
                stripe.putLong(to + i, stripe.getLong(to + i) ^ in.getLong(from + i));
            }
            for (; i < count; i++) {
                stripe.array()[to + i] ^= part[from + i];
            }
            checksums.add(Checksums.of(part, from, count));
            bytes += count;
        }
    }

    private byte[] encode(int fileChecksum) {
        int stripeBytes = (int) Math.min(stripe.capacity(), bytes);
        ByteBuffer out = ByteBuffer.allocate(checksumAt(pagesOf(bytes)) + stripeBytes + Integer.BYTES);
        out.putLong(bytes).putInt(fileChecksum);
        checksums.build().forEach(out::putInt);
        out.put(stripe.array(), 0, stripeBytes);
        return out.putInt(Checksums.of(out.array(), 0, out.position())).array();
    }

    private static int pagesOf(long bytes) {
        return (int) Math.ceilDiv(bytes, PAGE_BYTES);
    }

    private static int checksumAt(int page) {
        return HEADER_BYTES + page * Integer.BYTES;
    }

    /** Stores the parity of {@code file}. The file is usable without it, so a failure is only logged. */
    void write(Path file, int fileChecksum) {
        Path path = pathFor(file);
        try (FileChannel out = GuardedFiles.open(
                path, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE)) {
            writeFully(out, encode(fileChecksum), 0);
        } catch (IOException e) {
            // On a full disk the manifest fails next, and the checkpoint is tried again every second.
            if (!Shortage.isCauseOf(e)) {
                LOG.warn("Cannot write {}; the next scrub tries again: {}", path, e.toString());
            }
        }
    }

    private static void writeFully(FileChannel out, byte[] content, long offset) throws IOException {
        for (ByteBuffer rest = ByteBuffer.wrap(content); rest.hasRemaining(); ) {
            out.write(rest, offset + rest.position());
        }
    }

    /** Gives a file that has just been verified its parity, unless it has that already. */
    public static void ensure(StoredFile file, Pacing pacing) {
        if (read(file) == null) {
            compute(file, pacing).write(file.path(), file.checksum());
        }
    }

    private static Parity compute(StoredFile file, @Nullable Pacing pacing) {
        Parity parity = new Parity();
        byte[] part = new byte[READ_BYTES];
        for (long offset = 0; offset < file.bytes(); offset += READ_BYTES) {
            int length = (int) Math.min(READ_BYTES, file.bytes() - offset);
            FileInput.read(file, offset, part, length, pacing);
            parity.add(part, length);
        }
        return parity;
    }

    /** Null if it is missing or damaged, or was written for an earlier file of that name. */
    private static @Nullable ByteBuffer read(StoredFile file) {
        try {
            ByteBuffer stored = ByteBuffer.wrap(Files.readAllBytes(pathFor(file.path())));
            int length = stored.capacity() - Integer.BYTES;
            boolean isSound =
                    length >= HEADER_BYTES && Checksums.of(stored.array(), 0, length) == stored.getInt(length);
            return isSound && stored.getLong() == file.bytes() && stored.getInt() == file.checksum() ? stored : null;
        } catch (IOException e) {
            return null;
        }
    }

    /** Repairs {@code file}, fills {@code into} from it, and returns whether those bytes now have this checksum. */
    static boolean reread(StoredFile file, long offset, byte[] into, int checksum) {
        repair(file);
        FileInput.read(file, offset, into, into.length, null);
        return Checksums.of(into) == checksum;
    }

    /**
     * Rewrites the damaged pages of {@code file} in place. A crash can only tear a page that was damaged anyway.
     *
     * @return whether all pages now have their checksums
     */
    static synchronized boolean repair(StoredFile file) {
        ByteBuffer stored = read(file);
        if (stored == null) {
            return false;
        }
        ByteBuffer found = ByteBuffer.wrap(compute(file, null).encode(file.checksum()));
        int[] damaged = IntStream.range(0, pagesOf(file.bytes()))
                .filter(page -> found.getInt(checksumAt(page)) != stored.getInt(checksumAt(page)))
                .toArray();
        return damaged.length <= STRIPE_PAGES
                && Arrays.stream(damaged).allMatch(page -> rebuild(file, page, stored, found));
    }

    private static boolean rebuild(StoredFile file, int page, ByteBuffer stored, ByteBuffer found) {
        long offset = (long) page * PAGE_BYTES;
        byte[] content = new byte[(int) Math.min(PAGE_BYTES, file.bytes() - offset)];
        FileInput.read(file, offset, content, content.length, null);
        int at = checksumAt(pagesOf(file.bytes())) + page % STRIPE_PAGES * PAGE_BYTES;
        for (int i = 0; i < content.length; i++) {
            content[i] ^= (byte) (stored.get(at + i) ^ found.get(at + i));
        }
        if (Checksums.of(content) != stored.getInt(checksumAt(page))) {
            return false;
        }
        try (FileChannel out = GuardedFiles.open(file.path(), StandardOpenOption.WRITE)) {
            writeFully(out, content, offset);
            out.force(false);
        } catch (IOException e) {
            LOG.error("Cannot repair {}: {}", file.path(), e.toString());
            return false;
        }
        LOG.warn("Repaired the damaged page at byte {} of {}. Nothing was lost; check the disk", offset, file.path());
        return true;
    }
}
