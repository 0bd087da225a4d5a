package org.lockstep.bench.models;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.lockstep.compat.servers.Command;
import org.lockstep.compat.servers.ServerOptions;

/** An ext4 file system for each server, on the model of a cloud volume in cloud-volume.c. Needs root. */
@NullMarked
public final class CloudVolumes implements Closeable {
    /** As in cloud-volume.c. */
    public static final int IOPS = 3000;

    private static final String READ_AHEAD_SECTORS = "256";

    /** Mounting through a loop device of its own frees the device when the file system is unmounted. */
    private static final String MOUNT = "set -e; mount -o loop \"$1\" \"$2\"; device=$(findmnt -no SOURCE \"$2\");"
            + " losetup --direct-io=on \"$device\"; blockdev --setra " + READ_AHEAD_SECTORS + " \"$device\"";

    /** The open descriptor keeps the loop device while nothing is mounted from it. */
    private static final String REMOUNT = "set -e; device=$(findmnt -no SOURCE \"$1\"); exec 3<\"$device\";"
            + " umount \"$1\"; blockdev --flushbufs \"$device\"; mount \"$device\" \"$1\"";

    /** A file system keeps its cache through a remount if another mount namespace has a copy of the mount. */
    private static final String EVICT =
            "sync -f \"$1\" && find \"$1\" -type f -exec dd if={} iflag=nocache count=0 status=none ';'";

    private static final int SECTOR_BYTES = 512;
    private static final int WRITTEN_SECTORS_FIELD = 6;
    private static final int FLUSHES_FIELD = 15;

    public record Writes(double bytes, double flushes) {}

    private record Volume(Path mountPoint, FileStore store, long emptyBytes) {}

    private final List<Volume> volumes = new ArrayList<>();
    /** The latest mount comes first. */
    private final Deque<Path> mounts = new ArrayDeque<>();

    private final Thread cleanup = new Thread(this::unmount, "volume-cleanup");

    private CloudVolumes() {
        Runtime.getRuntime().addShutdownHook(cleanup);
    }

    public CloudVolumes(Path directory, int servers, int gibibytes) throws IOException {
        this();
        try {
            Path model = NativeBuild.compile(
                    "cloud-volume", directory, "-DGIBIBYTES=" + gibibytes, "-O2", "-lfuse3", "-lpthread");
            for (int server = 1; server <= servers; server++) {
                add(model, directory.resolve("volume-" + server).toAbsolutePath());
            }
        } catch (IOException e) {
            close();
            throw new IOException(
                    "a cloud volume needs root, loop devices, gcc, fuse3 and libfuse3-dev: " + e.getMessage(), e);
        }
    }

    /** Volumes that limit only the space, and are as fast as the disk of {@code directory}. */
    public static CloudVolumes unthrottled(Path directory, int servers, int mebibytes) throws IOException {
        CloudVolumes made = new CloudVolumes();
        try {
            for (int server = 1; server <= servers; server++) {
                Path mountPoint = directory.resolve("volume-" + server).toAbsolutePath();
                Path image = Path.of(mountPoint + ".img");
                Command.runSlow("truncate", "-s", mebibytes + "M", image.toString());
                made.formatAndMount(image, mountPoint);
            }
        } catch (IOException e) {
            made.close();
            throw new IOException("a small volume needs root and loop devices: " + e.getMessage(), e);
        }
        return made;
    }

    public static boolean isRoot() throws IOException {
        return Files.getAttribute(Path.of("/proc/self"), "unix:uid").equals(0);
    }

    /** Puts a server's data on its volume. A standalone server gets the first. */
    public void attach(ServerOptions server) {
        server.set("dataDir", dataDir(Math.max(0, server.serverId() - 1)).toString());
    }

    /** @param server counted from 0 */
    public Path dataDir(int server) {
        return volumes.get(server).mountPoint().resolve("data");
    }

    /** The space that files take on a volume. It includes deleted files that are still open or mapped. */
    public double usedMebibytes(int server) throws IOException {
        Volume volume = volumes.get(server);
        return (volume.emptyBytes() - volume.store().getUnallocatedSpace()) / (double) (1 << 20);
    }

    /** What has reached the block devices so far, as a mean per volume. */
    public Writes writes() throws IOException {
        double bytes = 0;
        double flushes = 0;
        for (Volume volume : volumes) {
            Path stat = Path.of(volume.store().name().replace("/dev/", "/sys/block/"), "stat");
            String[] fields = Files.readString(stat).strip().split("\\s+", -1);
            bytes += SECTOR_BYTES * Long.parseLong(fields[WRITTEN_SECTORS_FIELD]);
            flushes += Long.parseLong(fields[FLUSHES_FIELD]);
        }
        return new Writes(bytes / volumes.size(), flushes / volumes.size());
    }

    /** Empties a volume's page cache, as a reboot does. No process may be using it. */
    public void remount(int server) throws IOException {
        String mountPoint = volumes.get(server).mountPoint().toString();
        Command.runSlow("sh", "-c", EVICT, "sh", mountPoint);
        Command.runSlow("sh", "-c", REMOUNT, "sh", mountPoint);
    }

    @Override
    public void close() {
        unmount();
        try {
            Runtime.getRuntime().removeShutdownHook(cleanup);
        } catch (IllegalStateException shuttingDown) {
            // The hook has nothing left to do.
        }
    }

    private synchronized void add(Path model, Path mountPoint) throws IOException {
        Path image = Files.createFile(Path.of(mountPoint + ".img"));
        Command.runSlow(model.toString(), "-o", "max_threads=64", image.toString());
        mounts.push(image);
        formatAndMount(image, mountPoint);
    }

    /** Without -m 0, root could use blocks that are not reported as usable. */
    private synchronized void formatAndMount(Path image, Path mountPoint) throws IOException {
        String eager = "nodiscard,lazy_itable_init=0,lazy_journal_init=0";
        Command.runSlow("mkfs.ext4", "-q", "-F", "-b", "4096", "-m", "0", "-N", "4096", "-E", eager, image.toString());
        mounts.push(Files.createDirectory(mountPoint));
        Command.runSlow("sh", "-c", MOUNT, "sh", image.toString(), mountPoint.toString());
        FileStore store = Files.getFileStore(mountPoint);
        volumes.add(new Volume(mountPoint, store, store.getUnallocatedSpace()));
    }

    /** Lazily, because at the end of the JVM the servers may still be running. */
    private synchronized void unmount() {
        IOException failure = null;
        while (!mounts.isEmpty()) {
            try {
                Command.runSlow(
                        "sh",
                        "-c",
                        "! findmnt \"$1\" || umount -l \"$1\"",
                        "sh",
                        mounts.pop().toString());
            } catch (IOException e) {
                failure = e;
            }
        }
        if (failure != null) {
            throw new UncheckedIOException(failure);
        }
    }
}
