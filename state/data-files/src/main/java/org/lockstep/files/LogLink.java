package org.lockstep.files;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A second hard link to {@code log.mdb}, which cleanup jobs for ZooKeeper's {@code log.*} files do not match. Its name
 * makes it move with {@code tail.*}.
 *
 * <p>A copy of the directory may turn the link into a file of its own, which goes stale while an older release runs. So
 * the name ends with the inode number, and a file with another number never stands in for a missing log.
 */
@NullMarked
public final class LogLink {
    private static final Logger LOG = LoggerFactory.getLogger(LogLink.class);
    private static final String PREFIX = "tail.keep.";

    private LogLink() {}

    /** Whether {@code file} is named like such a link, so that it holds no data of its own. */
    public static boolean is(Path file) {
        return String.valueOf(file.getFileName()).startsWith(PREFIX);
    }

    /**
     * Makes sure, durably, that {@code logFile} has this link and no other.
     *
     * @return the link
     */
    static Path create(Path logFile) throws IOException {
        Path link = logFile.resolveSibling(nameFor(logFile));
        for (Path found : listBeside(logFile)) {
            if (!found.equals(link) || !Files.isSameFile(found, logFile)) {
                GuardedFiles.deleteIfExists(found);
            }
        }
        if (Files.notExists(link)) {
            GuardedFiles.createLink(link, logFile);
        }
        DurableFiles.syncDirectory(logFile.resolveSibling(""));
        return link;
    }

    /**
     * Gives a missing {@code logFile} its name back, unless the link may be stale or the log has been moved away.
     *
     * @return whether it has done so
     */
    public static boolean restoreAtStart(Path logFile) throws IOException {
        if (!Files.notExists(logFile) || !Files.exists(logFile.resolveSibling("tail.0"))) {
            return false;
        }
        // With two links, another directory was copied over this one.
        List<Path> links = listBeside(logFile);
        if (links.size() != 1 || !links.get(0).endsWith(nameFor(links.get(0)))) {
            return false;
        }
        restore(logFile, links.get(0));
        return true;
    }

    /**
     * Replaces an empty {@code logFile} with its link. {@code kubectl cp} copies one of two hard links as an empty
     * file, and log rotation puts one in place of the file that it has moved.
     */
    static void replaceIfEmpty(Path logFile) throws IOException {
        if (!Files.isRegularFile(logFile) || Files.size(logFile) > 0) {
            return;
        }
        List<Path> links = listBeside(logFile);
        if (links.size() == 1 && Files.size(links.get(0)) > 0) {
            GuardedFiles.move(links.get(0), logFile, StandardCopyOption.ATOMIC_MOVE);
            DurableFiles.syncDirectory(logFile.resolveSibling(""));
            LOG.warn("{} was empty, so it was replaced with its second name, {}", logFile, links.get(0));
        }
    }

    /** Whether {@code link} is still the file that it was created for. */
    static boolean isIntact(@Nullable Path link) {
        try {
            return link != null && link.endsWith(nameFor(link));
        } catch (IOException e) {
            return false;
        }
    }

    static void restore(Path logFile, Path link) throws IOException {
        GuardedFiles.createLink(logFile, link);
        DurableFiles.syncDirectory(logFile.resolveSibling(""));
    }

    private static String nameFor(Path file) throws IOException {
        try {
            return PREFIX + Long.toUnsignedString((Long) Files.getAttribute(file, "unix:ino"));
        } catch (UnsupportedOperationException e) {
            throw new IOException("this system has no inode numbers", e);
        }
    }

    private static List<Path> listBeside(Path logFile) throws IOException {
        List<Path> links = new ArrayList<>();
        try (DirectoryStream<Path> found = Files.newDirectoryStream(logFile.resolveSibling(""), PREFIX + "*")) {
            found.forEach(links::add);
        }
        return links;
    }
}
