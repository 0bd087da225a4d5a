package org.lockstep.backup;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The file {@code resume.ZXID}. It marks a backup as part of a rotation, and has what a new process needs to continue
 * it. A restore works without it.
 *
 * @param startMillis the ensemble's time when the state was saved
 * @param reader the id under which the servers keep their logs for the backup
 * @param source the index of the server that sent the state
 */
@NullMarked
record ResumeFile(
        long startMillis,
        UUID reader,
        int source,
        @Nullable String ensembleId,
        @Nullable ViewIdentity view) {
    static final String PREFIX = "resume.";
    private static final String FORMAT = "LKRESUME1";
    private static final String UNKNOWN = "-";
    private static final Pattern CONTENT = Pattern.compile(
            FORMAT + " (\\d{1,18}) ([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}) (\\d{1,3}) ([0-9a-f-]+) (\\S+)\n");

    static Path beside(Path state) {
        return state.resolveSibling(PREFIX + Long.toHexString(BackupFiles.zxidOf(state)));
    }

    /** Null if it is missing or malformed. */
    static @Nullable ResumeFile read(Path state) throws IOException {
        Path file = beside(state);
        Matcher fields = CONTENT.matcher(Files.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "");
        if (!fields.matches()) {
            return null;
        }
        return new ResumeFile(
                Long.parseLong(fields.group(1)),
                UUID.fromString(fields.group(2)),
                Integer.parseInt(fields.group(3)),
                fields.group(4).equals(UNKNOWN) ? null : fields.group(4),
                ViewIdentity.parse(fields.group(5)));
    }

    byte[] encode() {
        String line = String.join(
                " ",
                FORMAT,
                Long.toString(startMillis),
                reader.toString(),
                Integer.toString(source),
                ensembleId == null ? UNKNOWN : ensembleId,
                view == null ? UNKNOWN : view.text());
        return (line + "\n").getBytes(StandardCharsets.ISO_8859_1);
    }

    boolean hasSameView(ResumeFile other) {
        return Objects.equals(ensembleId, other.ensembleId) && Objects.equals(view, other.view);
    }
}
