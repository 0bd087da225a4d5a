package org.lockstep.server.handover;

import java.io.Closeable;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.FileChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** {@code <dataDir>/lockstep.handover/}, where the two processes meet. Only the server's user can enter it. */
@NullMarked
final class HandoverDirectory {
    /** A socket's address holds 108 bytes, and the JDK allows a few less. */
    private static final int ADDRESS_BYTES_MAX = 100;

    private static final String SOCKET = "socket";
    private static final String LOCK = "restart-lock";

    private final Path directory;

    private interface SocketUse<T> {
        T apply(UnixDomainSocketAddress address) throws IOException;
    }

    HandoverDirectory(Path dataDir) {
        directory = dataDir.toAbsolutePath().resolve("lockstep.handover");
    }

    Path path() {
        return directory;
    }

    /** The caller must hold the data directory, because this replaces the socket of an earlier process. */
    ServerSocketChannel listen() throws IOException {
        Files.createDirectories(directory);
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
        Files.deleteIfExists(directory.resolve(SOCKET));
        ServerSocketChannel listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        try {
            return withAddress(listener::bind);
        } catch (IOException e) {
            listener.close();
            throw e;
        }
    }

    SocketChannel connect() throws IOException {
        return withAddress(SocketChannel::open);
    }

    /** A path that is too long for an address is reached through a descriptor of the directory. */
    @SuppressWarnings("try") // the directory only has to be open
    private <T> T withAddress(SocketUse<T> use) throws IOException {
        Path socket = directory.resolve(SOCKET);
        if (socket.toString().getBytes(StandardCharsets.UTF_8).length <= ADDRESS_BYTES_MAX) {
            return use.apply(UnixDomainSocketAddress.of(socket));
        }
        try (FileChannel opened = FileChannel.open(directory);
                DirectoryStream<Path> descriptors = Files.newDirectoryStream(Path.of("/proc/self/fd"))) {
            for (Path descriptor : descriptors) {
                if (Files.isDirectory(descriptor) && isThisDirectory(descriptor)) {
                    return use.apply(UnixDomainSocketAddress.of(descriptor.resolve(SOCKET)));
                }
            }
        }
        throw new IOException(socket + " is too long for a socket's address");
    }

    private boolean isThisDirectory(Path descriptor) {
        try {
            return Files.isSameFile(descriptor, directory);
        } catch (IOException closedMeanwhile) {
            return false;
        }
    }

    /** Whether the directory exists, and belongs to another user than this process. */
    boolean belongsToAnotherUser() throws IOException {
        return Files.exists(directory) && !Files.getOwner(directory).equals(Files.getOwner(Path.of("/proc/self")));
    }

    /** Keeps other new processes out until the result is closed. Returns null if one of them was first. */
    @Nullable
    Closeable tryLock() throws IOException {
        FileChannel file =
                FileChannel.open(directory.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        if (file.tryLock() == null) {
            file.close();
            return null;
        }
        return file;
    }

    void delete() throws IOException {
        Files.deleteIfExists(directory.resolve(SOCKET));
        Files.deleteIfExists(directory.resolve(LOCK));
        Files.deleteIfExists(directory);
    }
}
