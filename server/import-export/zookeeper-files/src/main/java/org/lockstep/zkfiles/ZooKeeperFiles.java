package org.lockstep.zkfiles;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * What a server of ZooKeeper has left in its {@code dataDir} and {@code dataLogDir}: below {@code version-2}, snapshots and logs named by
 * their zxids, and its epochs.
 *
 * @param snapshots newest first
 * @param logs oldest first
 * @param epoch the highest epoch that this server has heard of
 * @param currentEpoch the epoch of the last leader that it has followed; 0 for a server alone
 */
public record ZooKeeperFiles(Path dataDir, List<Named> snapshots, List<Named> logs, long epoch, long currentEpoch) {
    /** Ends every message about a file that cannot be used. */
    static final String REMEDY = "; nothing was changed. Use the data of another server of the ensemble, or a backup";
    private static final String VERSION_2 = "version-2";
    private static final int HEXADECIMAL = 16;

    /** A file and the zxid in its name. */
    public record Named(Path file, long zxid) {}

    /** Looks into {@code dataDir} and {@code dataLogDir}, which may be the same, or the {@code version-2} in them. */
    public static ZooKeeperFiles in(Path dataDir, Path dataLogDir) {
        try {
            Path data = versionTwo(dataDir);
            List<Named> snapshots = list(data, "snapshot");
            snapshots.sort(Comparator.comparingLong(Named::zxid).reversed());
            List<Named> logs = list(versionTwo(dataLogDir), "log");
            logs.sort(Comparator.comparingLong(Named::zxid));
            long current = epoch(data.resolve("currentEpoch"));
            return new ZooKeeperFiles(dataDir, snapshots, logs, Math.max(current, epoch(data.resolve("acceptedEpoch"))), current);
        } catch (IOException e) {
            throw new ZooKeeperDataException("cannot read ZooKeeper's data in " + dataDir + ": " + e
                    + "; check that this user has read permission", e);
        }
    }

    /** Where the files lie that belong to {@code directory}. */
    static Path versionTwo(Path directory) {
        Path below = directory.resolve(VERSION_2);
        return Files.isDirectory(below) ? below : directory;
    }

    private static List<Named> list(Path directory, String prefix) throws IOException {
        List<Named> found = new ArrayList<>();
        if (!Files.isDirectory(directory)) {
            return found;
        }
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, prefix + ".*")) {
            for (Path file : files) {
                String zxid = file.getFileName().toString().split("\\.")[1];
                if (zxid.matches("[0-9a-f]{1,16}")) {
                    found.add(new Named(file, Long.parseUnsignedLong(zxid, HEXADECIMAL)));
                }
            }
        }
        return found;
    }

    /** 0 if the file is missing or damaged. */
    static long epoch(Path file) {
        try {
            return validEpoch(file);
        } catch (ZooKeeperDataException damaged) {
            return 0; // a server that has its own data does not need it
        }
    }

    private static long validEpoch(Path file) {
        try {
            String text = Files.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1).trim() : "0";
            if (!text.matches("[0-9]{1,10}")) {
                throw new ZooKeeperDataException(file + " is damaged: \"" + text + "\" is not an epoch" + REMEDY);
            }
            return Long.parseLong(text);
        } catch (IOException e) {
            throw new ZooKeeperDataException("cannot read " + file + ": " + e + "; check that this user has read permission", e);
        }
    }

    /** An import must not take a damaged epoch for 0. */
    void requireValidEpochs() {
        validEpoch(versionTwo(dataDir).resolve("currentEpoch"));
        validEpoch(versionTwo(dataDir).resolve("acceptedEpoch"));
    }

    /** Whether no server has ever served from here. */
    boolean isEmpty() {
        return snapshots.isEmpty() && logs.isEmpty();
    }

    /** If ZooKeeper ran without this {@code dataLogDir}, its last writes are beside the snapshots. It refuses such a start too. */
    void requireNoLogsLeftOut(Path dataLogDir, long snapshotZxid) {
        for (Named stray : in(dataDir, dataDir).logs()) {
            if (logs.stream().anyMatch(log -> stray.zxid() < log.zxid() && log.zxid() <= snapshotZxid + 1)) {
                continue; // the snapshot has all of its writes
            }
            // Not only the newest log counts: the replay cannot notice that the end of an epoch is missing.
            Named copy = logs.stream().filter(log -> log.file().endsWith(stray.file().getFileName())).findAny().orElseThrow(
                    () -> new ZooKeeperDataException(stray.file() + " is missing from " + dataLogDir
                            + ", so its writes would be lost; nothing was changed. Move the logs to " + dataLogDir.resolve(VERSION_2)
                            + ", or leave out dataLogDir (for an import: --log-dir)"));
            if (differ(stray.file(), copy.file())) {
                throw new ZooKeeperDataException(stray.file() + " differs from " + copy.file() + ", so one of them lacks writes;"
                        + " nothing was changed. Put the one that ZooKeeper wrote last into " + copy.file().getParent()
                        + ", and move the other out of both directories");
            }
        }
    }

    private static boolean differ(Path one, Path other) {
        try {
            return Files.mismatch(one, other) >= 0;
        } catch (IOException e) {
            throw new ZooKeeperDataException("cannot read ZooKeeper's transaction log: " + e
                    + "; check that this user has read permission", e);
        }
    }

    /** The logs that may have what follows {@code zxid}, oldest first. */
    List<Named> logsBehind(long zxid) {
        int from = 0;
        for (int i = 0; i < logs.size(); i++) {
            if (logs.get(i).zxid() <= zxid + 1) {
                from = i;
            }
        }
        return logs.subList(from, logs.size());
    }
}
