package org.lockstep.replica.sim;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.BitSet;
import java.util.SplittableRandom;

/**
 * A file of the log's tail: the file itself is what the page cache shows, and beside it stands what the medium has. A flush takes time,
 * in which others write on. One that fails leaves some of its sectors off the medium, and as the kernel does it takes all of them for
 * clean: no later flush brings them there.
 */
final class TailOnDisk {
    private static final int SECTOR_BYTES = 512;

    private final Path path;
    private final IoErrors errors;
    private byte[] medium = {};
    /** Sectors that wait for a flush, and those that one is under way for. */
    private final BitSet written = new BitSet();
    private final BitSet underWay = new BitSet();

    TailOnDisk(Path path, IoErrors errors) {
        this.path = path;
        this.errors = errors;
    }

    /** @param pause lets time pass while a flush is under way */
    FileChannel open(Runnable pause) throws IOException {
        if (!Files.exists(path)) {
            medium = new byte[0];
            written.clear();
        }
        written.or(underWay); // of who died in the midst of a flush
        underWay.clear();
        return new TailChannel(this, FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.READ,
                StandardOpenOption.WRITE), pause);
    }

    int write(FileChannel file, ByteBuffer in, long at) throws IOException {
        boolean fails = errors.failsOften();
        int bytes = fails ? errors.random().nextInt(in.remaining()) : in.remaining();
        ByteBuffer part = in.slice(in.position(), bytes);
        while (part.hasRemaining()) {
            file.write(part, at + part.position());
        }
        if (bytes > 0) {
            written.set((int) (at / SECTOR_BYTES), (int) ((at + bytes - 1) / SECTOR_BYTES) + 1);
        }
        if (fails) {
            throw errors.error();
        }
        in.position(in.position() + bytes);
        return bytes;
    }

    int read(FileChannel file, ByteBuffer out, long at) throws IOException {
        if (errors.failsSeldom()) {
            throw errors.error();
        }
        return file.read(out, at);
    }

    void truncate(FileChannel file, long bytes) throws IOException {
        file.truncate(bytes);
        medium = Arrays.copyOf(medium, (int) Math.min(medium.length, bytes));
        written.clear((int) (bytes + SECTOR_BYTES - 1) / SECTOR_BYTES, Integer.MAX_VALUE);
    }

    void flush(Runnable pause) throws IOException {
        byte[] content = Files.readAllBytes(path);
        underWay.or(written);
        underWay.set(medium.length / SECTOR_BYTES, sectors(content)); // zeros that were written ahead of use
        written.clear();
        pause.run();
        boolean fails = errors.failsFlush();
        medium = Arrays.copyOf(medium, Math.max(medium.length, content.length));
        underWay.stream().filter(sector -> !fails || errors.random().nextBoolean())
                .forEach(sector -> copySector(content, medium, sector));
        underWay.clear();
        if (fails) {
            throw errors.error();
        }
    }

    private static int sectors(byte[] content) {
        return (content.length + SECTOR_BYTES - 1) / SECTOR_BYTES;
    }

    private static void copySector(byte[] from, byte[] to, int sector) {
        int at = sector * SECTOR_BYTES;
        System.arraycopy(from, at, to, at, Math.min(SECTOR_BYTES, Math.min(from.length, to.length) - at));
    }

    /** No process has the file open. Of what was not flushed each sector is there or not, whatever was written first. */
    void losePower(SplittableRandom random) {
        if (!Files.exists(path)) {
            return;
        }
        try {
            byte[] content = Files.readAllBytes(path);
            byte[] left = Arrays.copyOf(medium, content.length);
            written.or(underWay);
            for (int sector = 0; sector < sectors(content); sector++) {
                boolean waits = written.get(sector) || sector >= medium.length / SECTOR_BYTES;
                if (waits && random.nextBoolean()) {
                    copySector(content, left, sector);
                }
            }
            Files.write(path, left);
            medium = left;
            written.clear();
            underWay.clear();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
