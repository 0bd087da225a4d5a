package org.lockstep.directory;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.files.DataFiles;
import org.lockstep.files.DirectoryFormat;
import org.lockstep.files.DurableFiles;
import org.lockstep.files.GuardedFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a start see that a copy was written into the files of a server that had no chance to notice.
 *
 * <p>Each opening draws an id. It goes into the end of {@code applying}, which a copy overwrites, and into the name of
 * a file {@code RUN-<id>}, which a copy from another run cannot overwrite. So the two differ once a copy has reached
 * {@code applying}. Until then, that file shows whether the log has lost writes.
 *
 * <p>The mark lists the identities of the files that are written in place. A copy that has replaced them all with new
 * files cannot be mixed with them.
 */
@NullMarked
public final class RunMark {
    private static final Logger LOG = LoggerFactory.getLogger(RunMark.class);
    private static final String PREFIX = "RUN-";
    private static final String APPLYING = "applying";
    private static final int APPLYING_BYTES = 4096;
    private static final int UNUSED_OFFSET = APPLYING_BYTES / 2;
    private static final int ID_OFFSET = APPLYING_BYTES - Long.BYTES;
    private static final List<String> WRITTEN_IN_PLACE = List.of(DataFiles.LOG_FILE, "tail.0", "tail.1", APPLYING);

    private final List<Path> directories;
    private final Path applying;
    private @Nullable String ownName;

    /** @param directories that of the state, and then that of the log if it is another */
    RunMark(List<Path> directories) {
        this.directories = directories;
        applying = directories.getFirst().resolve(APPLYING);
    }

    /** Whether a server is running on these files, was killed, or was running when they were copied. */
    public static boolean isIn(Path dataDir) throws IOException {
        return Files.exists(dataDir.resolve(DirectoryFormat.NAME).resolve(lastName(dataDir)));
    }

    /** Any other mark is left from files that a copy has replaced. */
    private static String lastName(Path dataDir) throws IOException {
        return nameIn(new RunMark(List.of(dataDir.resolve(DirectoryFormat.NAME))).readApplying());
    }

    /**
     * Whether the files were copied one by one from a server that had not stopped. A snapshot of a volume keeps the
     * times of creation. Inode numbers are no evidence, because some file systems change them with each mount.
     */
    public static boolean isCopy(Path dataDir, Path dataLogDir) throws IOException {
        for (Path root : List.of(dataDir, dataLogDir)) {
            Path directory = root.resolve(DirectoryFormat.NAME);
            Path mark = directory.resolve(lastName(dataDir));
            List<String> listed = Files.exists(mark) ? creationTimes(listedIn(mark)) : List.of();
            if (!listed.isEmpty() && Collections.disjoint(listed, creationTimes(identities(directory)))) {
                return true;
            }
        }
        return false;
    }

    private static List<String> creationTimes(List<String> identities) {
        return identities.stream()
                .map(identity -> identity.substring(identity.lastIndexOf(' ') + 1))
                .filter(time -> time.endsWith("Z"))
                .toList();
    }

    private static List<String> listedIn(Path mark) throws IOException {
        return new String(Files.readAllBytes(mark), US_ASCII).lines().toList();
    }

    /** Turns each mark whose files have been overwritten into that of {@link MixedData}. */
    void check() throws IOException {
        for (Path directory : directories) {
            for (Path mark : marksIn(directory)) {
                check(mark);
            }
        }
    }

    private void check(Path mark) throws IOException {
        if (Files.exists(applying) && isFromAnotherRun(mark) && hasListedFile(mark)) {
            Files.move(mark, mark.resolveSibling(MixedData.MARK), StandardCopyOption.REPLACE_EXISTING);
        }
    }

    /** Damage to {@code applying} shows as one flipped bit, as nothing but zeros, or as garbage in its unused part. */
    private boolean isFromAnotherRun(Path mark) throws IOException {
        byte[] content = readApplying();
        byte[] zeros = new byte[APPLYING_BYTES];
        String id = String.valueOf(mark.getFileName()).substring(PREFIX.length());
        long ownId = id.matches("\\p{XDigit}{16}") ? HexFormat.fromHexDigitsToLong(id) : 0;
        return Long.bitCount(ByteBuffer.wrap(content).getLong(ID_OFFSET) ^ ownId) > 1
                && Arrays.equals(content, UNUSED_OFFSET, ID_OFFSET, zeros, UNUSED_OFFSET, ID_OFFSET)
                && !(Arrays.equals(content, zeros) && Files.size(applying) == APPLYING_BYTES);
    }

    private static List<Path> marksIn(Path directory) {
        String[] names = directory.toFile().list((_, name) -> name.startsWith(PREFIX));
        return names == null
                ? List.of()
                : Stream.of(names).sorted().map(directory::resolve).toList();
    }

    private byte[] readApplying() throws IOException {
        return Arrays.copyOf(Files.exists(applying) ? Files.readAllBytes(applying) : new byte[0], APPLYING_BYTES);
    }

    private static String nameIn(byte[] content) {
        return PREFIX + HexFormat.of().formatHex(content, ID_OFFSET, APPLYING_BYTES);
    }

    /** Also if the list is missing: a power loss may have emptied it, and some systems have no inodes. */
    private static boolean hasListedFile(Path mark) throws IOException {
        List<String> listed = listedIn(mark);
        return listed.isEmpty()
                || identities(mark.resolveSibling("")).stream()
                        .anyMatch(present -> listed.stream().anyMatch(present::startsWith));
    }

    /**
     * The inode numbers, with the times of creation because a deleted file's number is soon reused. A system without
     * that time reports the last modification instead.
     */
    private static List<String> identities(Path directory) throws IOException {
        List<String> identities = new ArrayList<>();
        for (String name : WRITTEN_IN_PLACE) {
            Path file = directory.resolve(name);
            if (Files.exists(file)
                    && file.getFileSystem().supportedFileAttributeViews().contains("unix")) {
                BasicFileAttributes times = Files.readAttributes(file, BasicFileAttributes.class);
                boolean hasCreation = !times.creationTime().equals(times.lastModifiedTime());
                identities.add(name + " " + Files.getAttribute(file, "unix:ino") + " "
                        + (hasCreation ? times.creationTime() : ""));
            }
        }
        return identities;
    }

    /** Replaces the earlier marks. No crash may leave a mark without its id. A server also runs without any. */
    void begin() {
        try {
            for (Path directory : directories) {
                for (Path mark : marksIn(directory)) {
                    GuardedFiles.deleteIfExists(mark);
                }
                DurableFiles.syncDirectory(directory); // also for a mark that the last stop has deleted
            }
            byte[] content = readApplying();
            ByteBuffer.wrap(content)
                    .putLong(ID_OFFSET, ThreadLocalRandom.current().nextLong());
            try (FileChannel file = write(applying, content)) {
                file.force(true);
            }
            ownName = nameIn(content);
            for (Path directory : directories) {
                byte[] listed = String.join("\n", identities(directory)).getBytes(US_ASCII);
                write(directory.resolve(ownName), listed).close();
            }
        } catch (IOException e) {
            LOG.warn("Cannot mark {} as in use: {}", directories, e.toString());
        }
    }

    /** Does not truncate, so that a crash keeps what {@code applying} has recorded. */
    private static FileChannel write(Path file, byte[] content) throws IOException {
        FileChannel channel = GuardedFiles.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        try {
            for (ByteBuffer bytes = ByteBuffer.wrap(content); bytes.hasRemaining(); ) {
                channel.write(bytes, bytes.position());
            }
            return channel;
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    /** The server has closed its files, so a copy may be written into them from now on. */
    void end() {
        if (ownName == null) {
            return;
        }
        for (Path directory : directories) {
            Path mark = directory.resolve(ownName);
            try {
                if (Files.exists(mark)) {
                    check(mark);
                    Files.deleteIfExists(mark);
                }
            } catch (IOException e) {
                LOG.warn("Cannot delete {}: {}", mark, e.toString());
            }
        }
    }
}
