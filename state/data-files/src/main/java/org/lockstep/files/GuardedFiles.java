package org.lockstep.files;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.CopyOption;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.FileTime;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The only way in which the log and the state create, rename and delete files. In a server's directories, each call
 * first asks {@link OwnFiles} whether they still hold that server's data. Anywhere else, it acts like {@link Files}.
 */
@NullMarked
public final class GuardedFiles {
    /** By dataDir and dataLogDir. */
    private static final Map<Path, OwnFiles> OWNERS = new ConcurrentHashMap<>();

    private static final OwnFiles NOBODY = new OwnFiles(List.of());

    /** One file operation. */
    public interface Operation<T> {
        T run() throws IOException;
    }

    /** A file, under the name by which its owner knows it. */
    private record Target(OwnFiles owner, Path file) {
        <T> T change(Operation<T> operation) throws IOException {
            owner.beginChange(file);
            try {
                return operation.run();
            } finally {
                owner.endChange(file);
            }
        }
    }

    private GuardedFiles() {}

    static void register(Collection<Path> roots, OwnFiles owner) {
        roots.forEach(root -> OWNERS.put(root, owner));
    }

    static void unregister(OwnFiles owner) {
        OWNERS.values().removeIf(owner::equals);
    }

    private static Target targetOf(Path file) {
        Path parent = file.toAbsolutePath().resolveSibling("");
        Path root = parent.endsWith(DirectoryFormat.NAME) ? parent.resolveSibling("") : parent;
        Path realRoot = OWNERS.isEmpty() || OWNERS.containsKey(root) ? root : realPathOf(root);
        OwnFiles owner = OWNERS.get(realRoot);
        return owner == null
                ? new Target(NOBODY, file)
                : new Target(owner, realRoot.resolve(root.relativize(file.toAbsolutePath())));
    }

    private static Path realPathOf(Path directory) {
        try {
            return directory.toRealPath();
        } catch (IOException e) {
            return directory;
        }
    }

    /** Runs an operation on {@code file} that neither creates nor removes a file of the log or the state. */
    public static <T> T run(Path file, Operation<T> operation) throws IOException {
        return targetOf(file).change(operation);
    }

    /** Opens {@code file} for writing, and may create it. */
    public static FileChannel open(Path file, OpenOption... options) throws IOException {
        try {
            return open(file, () -> OwnerOnly.open(file, options), FileChannel::close);
        } catch (IOException e) {
            throw NoSpaceException.classify(file, e, false);
        }
    }

    /** Writes all of {@code bytes} to a new file. Like {@link #open}, it may throw a {@link NoSpaceException}. */
    public static void write(Path file, FileChannel channel, ByteBuffer bytes) throws IOException {
        try {
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
        } catch (IOException e) {
            throw NoSpaceException.classify(file, e, true);
        }
    }

    /** Undoes an {@link Operation} that has opened a file. */
    interface Closing<T> {
        void close(T opened) throws IOException;
    }

    static <T> T open(Path file, Operation<T> opening, Closing<T> closing) throws IOException {
        Target target = targetOf(file);
        return target.change(() -> {
            T opened = opening.run();
            if (target.owner.isCreatedByMistake(target.file)) {
                closing.close(opened);
                Files.deleteIfExists(file);
                throw new IOException(file + " was deleted while this server reopened");
            }
            target.owner.adoptOpened(target.file);
            return opened;
        });
    }

    /** Renames a file, or a whole {@code lockstep-3}. */
    public static void move(Path from, Path to, CopyOption... options) throws IOException {
        Target source = targetOf(from);
        Target target = targetOf(to);
        Operation<Path> renaming = () -> name(target, from, () -> Files.move(from, to, options));
        source.change(() -> target.change(() -> source.owner.remove(source.file, renaming)));
    }

    static void createLink(Path link, Path existing) throws IOException {
        Target target = targetOf(link);
        target.change(() -> name(target, existing, () -> Files.createLink(link, existing)));
    }

    /** Identifies the file first, because its new name may be deleted or replaced at once. */
    private static Path name(Target target, Path existing, Operation<Path> naming) throws IOException {
        OwnFiles.@Nullable Identity identity = target.owner.identify(existing, target.file);
        try {
            Path named = naming.run();
            target.owner.adopt(target.file, identity);
            return named;
        } catch (IOException | RuntimeException e) {
            OwnFiles.release(identity);
            throw e;
        }
    }

    public static boolean deleteIfExists(Path file) throws IOException {
        Target target = targetOf(file);
        return target.change(() -> target.owner.remove(target.file, () -> Files.deleteIfExists(file)));
    }

    /** Sets the modification and access times. On an overlay file system, that can give the file another inode. */
    public static void setTimes(Path file, FileTime time) throws IOException {
        Target target = targetOf(file);
        target.change(() -> {
            boolean wasOwn = target.owner.isOwn(target.file);
            Files.getFileAttributeView(file, BasicFileAttributeView.class).setTimes(time, time, null);
            if (wasOwn) {
                target.owner.identifyAgain(target.file);
            }
            return file;
        });
    }

    /** Reports that another program has written to {@code file}. */
    public static void reportOverwritten(Path file) {
        Target target = targetOf(file);
        if (target.owner != NOBODY) {
            target.owner.noteOverwritten(target.file);
        }
    }

    /** Throws if a reopening server lacks a file beside {@code file} that it can restore, so that it tries again. */
    static void requireNoneMissing(Path file) {
        try {
            targetOf(file).owner.requireNoneMissing();
        } catch (IOException e) {
            throw DataDirectoryException.unusable("dataDir", file, "cannot open " + file, e);
        }
    }
}
