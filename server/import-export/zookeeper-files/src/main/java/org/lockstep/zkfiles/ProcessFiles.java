package org.lockstep.zkfiles;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.lockstep.files.LibC;

/** Which process has files open: ZooKeeper locks nothing, but it keeps the log open that it writes. Only Linux tells. */
final class ProcessFiles {
    private static final Path PROCESSES = Path.of("/proc");

    private ProcessFiles() {}

    /** Names another process that has a file below {@code directory} open, if one is known. */
    static Optional<String> ownerOf(Path directory) throws IOException {
        if (!Files.isDirectory(directory) || !Files.isDirectory(PROCESSES)) {
            return Optional.empty();
        }
        Path real = directory.toRealPath();
        try (DirectoryStream<Path> processes = Files.newDirectoryStream(PROCESSES, "[1-9]*")) {
            for (Path process : processes) {
                long id = Long.parseLong(process.getFileName().toString());
                if (id != ProcessHandle.current().pid() && holds(process, real)) {
                    return Optional.of("process " + id);
                }
            }
        }
        return hasHiddenWriter(real) ? Optional.of("a process in another container") : Optional.empty();
    }

    private static boolean hasHiddenWriter(Path directory) throws IOException {
        List<ZooKeeperFiles.Named> logs = ZooKeeperFiles.in(directory, directory).logs();
        return !logs.isEmpty()
                && !Files.getFileStore(directory).type().matches("nfs.*|cifs|smb.*")
                && LibC.refusesReadLease(logs.getLast().file());
    }

    private static boolean holds(Path process, Path directory) {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(process.resolve("fd"))) {
            for (Path file : files) {
                if (Files.readSymbolicLink(file).startsWith(directory)) {
                    return true;
                }
            }
            return false;
        } catch (IOException | java.nio.file.DirectoryIteratorException e) {
            return false; // it has ended, or is somebody else's
        }
    }
}
