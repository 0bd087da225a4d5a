package org.lockstep.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The names of the files in a backup directory. */
@NullMarked
final class BackupFiles {
    static final String STATE = "state.";
    static final String ORDER = "order.";
    private static final Pattern NAME =
            Pattern.compile("(?:snapshot|state|order)\\.([0-9a-f]{1,16})(?:\\.gz|\\.snappy)?");

    private BackupFiles() {}

    static boolean hasBackupName(Path file) {
        return NAME.matcher(nameOf(file)).matches();
    }

    static boolean hasStateName(Path file) {
        return nameOf(file).startsWith(STATE);
    }

    static Path orderOf(Path state) {
        return state.resolveSibling(nameOf(state).replaceFirst("^[^.]*\\.", ORDER));
    }

    /** The state file of an order file; any other file itself. */
    static Path startOf(Path file) {
        String name = nameOf(file);
        return name.startsWith(ORDER) && hasBackupName(file)
                ? file.resolveSibling(STATE + name.substring(ORDER.length()))
                : file;
    }

    /** The snapshots and states, oldest first. A state is also listed if only its order file is left. */
    static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(BackupFiles::hasBackupName)
                    .map(BackupFiles::startOf)
                    .distinct()
                    .sorted(Comparator.comparingLong(BackupFiles::zxidOf).thenComparing(BackupFiles::nameOf))
                    .toList();
        }
    }

    static String noneIn(Path directory) {
        return directory + " contains no backup: no file is named snapshot.ZXID or state.ZXID";
    }

    /** Whether a rotation has deleted this backup since it was listed. */
    static boolean isGone(Path file) {
        return Files.notExists(file, LinkOption.NOFOLLOW_LINKS) && Files.notExists(orderOf(file));
    }

    static long zxidOf(Path file) {
        Matcher name = NAME.matcher(nameOf(file));
        return name.matches() ? Long.parseUnsignedLong(name.group(1), 16) : 0;
    }

    private static String nameOf(Path file) {
        return String.valueOf(file.getFileName());
    }
}
