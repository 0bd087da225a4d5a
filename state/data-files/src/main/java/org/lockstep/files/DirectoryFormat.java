package org.lockstep.files;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.lockstep.files.DataDirectoryException.Kind;

/** Which format a data directory has, by its name and by the file FORMAT in it, and whose data is not touched. */
public final class DirectoryFormat {
    private static final int FORMAT = 3;
    private static final String PREFIX = "lockstep-";
    public static final String NAME = PREFIX + FORMAT;
    private static final String FORMAT_LINE = "lockstep data directory, format ";

    private DirectoryFormat() {}

    /** Writes the file FORMAT of a directory that is made for {@code diskId}. */
    public static void write(Path directory, String diskId) throws IOException {
        DurableFiles.write(directory.resolve("FORMAT"), text(diskId));
    }

    /** What that file contains. */
    public static String text(String diskId) {
        return FORMAT_LINE + FORMAT + "\ndisk " + diskId + "\n";
    }

    /** The disk id that {@code directory} was made with. */
    public static String read(Path directory) throws IOException {
        Path file = directory.resolve("FORMAT");
        MetaPages.requirePresent(file);
        List<String> lines = new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1).lines().toList();
        String first = lines.isEmpty() ? "" : lines.get(0);
        // The version comes first, because another version may have other lines.
        if (first.matches(FORMAT_LINE + "[0-9]+") && !first.equals(FORMAT_LINE + FORMAT)) {
            throw otherVersion(directory, "it has format " + first.substring(FORMAT_LINE.length())
                    + ", but this server supports only format " + FORMAT);
        }
        if (lines.size() != 2 || !first.equals(FORMAT_LINE + FORMAT) || !lines.get(1).matches("disk [0-9a-f-]{36}")) {
            throw MetaPages.damaged(file, "its content is not in the expected format");
        }
        return lines.get(1).substring("disk ".length());
    }

    /**
     * For data that passes its checksum but cannot be decoded. That is not damage, so it must never be quarantined.
     *
     * @param what names the format that was found
     */
    public static DataDirectoryException otherVersion(Path file, String what) {
        return new DataDirectoryException(Kind.FOREIGN_FORMAT, file + " was written by another version of Lockstep: " + what
                + "; run the version that wrote it, or set dataDir to another directory");
    }

    /** Whether {@code held}, a data directory, has data of this server, of whatever version. */
    public static boolean isIn(Path held) {
        return !dataIn(held).isEmpty();
    }

    private static List<Path> dataIn(Path held) {
        try (Stream<Path> entries = Files.list(held)) {
            return entries.filter(each -> each.getFileName().toString().matches(PREFIX + "[0-9]+") && !FeatureLevelMark.is(each))
                    .toList();
        } catch (NotDirectoryException | NoSuchFileException e) {
            return List.of();
        } catch (IOException e) {
            throw DataDirectoryException.unusable("dataDir", held, "cannot read dataDir " + held, e);
        }
    }

    /** Throws when {@code held}, a data directory, has data of another version of this server. */
    public static void refuseOthers(Path held) {
        for (Path each : dataIn(held)) {
            if (!each.endsWith(NAME)) {
                throw new DataDirectoryException(Kind.FOREIGN_FORMAT, each + " was written by another version of Lockstep, and "
                        + "this one supports only formats " + FORMAT + " to " + FeatureLevelMark.NEWEST_FORMAT
                        + ": run the version that wrote it, or set dataDir to another directory");
            }
        }
    }

    /** Whoever takes over Apache ZooKeeper's files does so before; they must not be passed over in silence. */
    public static void refuseApache(Path held) throws IOException {
        Path version2 = held.resolve("version-2");
        if (!Files.isDirectory(version2)) {
            return;
        }
        try (DirectoryStream<Path> found = Files.newDirectoryStream(version2, "{snapshot,log}.*")) {
            if (found.iterator().hasNext()) {
                throw new DataDirectoryException(Kind.FOREIGN_FORMAT, version2 + " holds Apache ZooKeeper data: set dataDir to "
                        + "another directory, or move version-2 away to start empty");
            }
        }
    }

    /** A draft was never in use: the server died while making it. */
    public static void deleteDraft(Path draft) throws IOException {
        if (!Files.isDirectory(draft)) {
            return;
        }
        try (DirectoryStream<Path> files = Files.newDirectoryStream(draft)) {
            for (Path file : files) {
                GuardedFiles.deleteIfExists(file);
            }
        }
        Files.delete(draft);
    }
}
