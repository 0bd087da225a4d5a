package org.lockstep.server.doctor;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.lockstep.files.SetAside;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.wire.ClientText;
import org.lockstep.wire.IoErrors;

/** Reports the directories that a server leaves behind when it replaces its data with a peer's. */
@NullMarked
final class QuarantineCheck {
    private static final String SUBJECT = "data";

    private QuarantineCheck() {}

    static void run(ServerConfig config, Report report) {
        Stream.of(config.dataDir(), config.dataLogDir())
                .distinct()
                .filter(Files::isDirectory)
                .forEach(directory -> list(directory, report));
    }

    private static void list(Path directory, Report report) {
        try (Stream<Path> entries = Files.list(directory)) {
            entries.sorted().forEach(entry -> check(entry, report));
        } catch (IOException e) {
            report.warn(SUBJECT, "cannot list " + directory + ": " + IoErrors.reason(e));
        }
    }

    private static void check(Path entry, Report report) {
        String name = String.valueOf(entry.getFileName());
        String shown = ClientText.inOneLine(entry.toString());
        if (name.startsWith(SetAside.DAMAGED)) {
            report.warn(
                    SUBJECT,
                    "this server found its data damaged, and quarantined it in " + shown + ". Check the disk, and move"
                            + " that directory away once all servers serve (docs/tasks/troubleshooting.md#data-is-damaged-or-lost)");
        } else if (name.startsWith(SetAside.OTHER_HISTORY)) {
            report.warn(
                    SUBJECT,
                    "the other servers started from older disks, so this one quarantined its data in " + shown
                            + ". It may have writes that the ensemble lacks (docs/tasks/restore-disks.md#get-newer-writes-back)");
        }
    }
}
