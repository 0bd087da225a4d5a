package org.lockstep.zkfiles;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Which process has files open: ZooKeeper locks nothing, but it keeps the log open that it writes. Only Linux tells. */
final class ProcessFiles {
    private static final Path PROCESSES = Path.of("/proc");

    private ProcessFiles() {}

    /** The number of another process that has a file below {@code directory} open; 0 when none is known. */
    static long ownerOf(Path directory) throws IOException {
        if (!Files.isDirectory(directory) || !Files.isDirectory(PROCESSES)) {
            return 0;
        }
        Path real = directory.toRealPath();
        try (DirectoryStream<Path> processes = Files.newDirectoryStream(PROCESSES, "[1-9]*")) {
            for (Path process : processes) {
                long id = Long.parseLong(process.getFileName().toString());
                if (id != ProcessHandle.current().pid() && holds(process, real)) {
                    return id;
                }
            }
        }
        return 0;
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
