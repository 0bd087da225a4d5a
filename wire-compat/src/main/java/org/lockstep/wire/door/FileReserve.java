package org.lockstep.wire.door;

import com.sun.management.UnixOperatingSystemMXBean;
import io.netty.channel.Channel;
import io.netty.channel.nio.AbstractNioChannel;
import io.netty.channel.unix.UnixChannel;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The file descriptors that are kept for storage and peers: those with the highest numbers. The kernel always assigns
 * the lowest free number, so a socket gets one of these only when all others are in use. Nothing needs to be counted,
 * and the reserve holds whatever else the process has open, including other embedded servers.
 *
 * <p>Each listener limits how many of its sockets may be in the reserve. Together they take at most 176: 48 on the
 * client ports, 64 on the HTTP ports during a burst of connections, and 64 on the peer port.
 */
@NullMarked
public final class FileReserve {
    private static final int MIN_FILES = 320;
    private static final int MAX_FILES = 4096;
    private static final String LIMIT_LINE = "Max open files";

    private static final long LIMIT = readLimit();
    private static final long FIRST_RESERVED = LIMIT - size(LIMIT);

    private FileReserve() {}

    /** How many files this process may have open. */
    public static long limit() {
        return LIMIT;
    }

    /** How many descriptors are reserved in a process that may have {@code limit} files open. */
    public static long size(long limit) {
        return Math.min(limit / 2, Math.max(MIN_FILES, Math.min(MAX_FILES, limit / 8)));
    }

    /** Whether this open socket has one of the reserved descriptors. */
    public static boolean contains(Channel socket) {
        if (socket instanceof UnixChannel unix) {
            return unix.fd().intValue() >= FIRST_RESERVED;
        }
        return socket.unsafe() instanceof AbstractNioChannel.NioUnsafe nio
                && LIMIT != Long.MAX_VALUE
                && NioDescriptors.of(nio.ch()) >= FIRST_RESERVED;
    }

    /** Prefers /proc, because the management beans are slow to load. */
    private static long readLimit() {
        try {
            for (String line : Files.readAllLines(Path.of("/proc/self/limits"))) {
                if (line.startsWith(LIMIT_LINE)) {
                    String values = line.substring(LIMIT_LINE.length()).strip();
                    return Long.parseLong(values.substring(0, values.indexOf(' ')));
                }
            }
        } catch (IOException | NumberFormatException e) {
            LoggerFactory.getLogger(FileReserve.class).debug("/proc does not show the limit of open files", e);
        }
        return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                        && unix.getMaxFileDescriptorCount() > 0
                ? unix.getMaxFileDescriptorCount()
                : Long.MAX_VALUE;
    }

    /** The JDK keeps a socket's descriptor in sun.nio.ch, which every server opens for LMDB. */
    private static final class NioDescriptors {
        private static final @Nullable Method GETTER = findGetter();

        private static @Nullable Method findGetter() {
            try {
                Method getter = Class.forName("sun.nio.ch.SelChImpl").getMethod("getFDVal");
                getter.setAccessible(true);
                return getter;
            } catch (ReflectiveOperationException | InaccessibleObjectException e) {
                LoggerFactory.getLogger(FileReserve.class)
                        .warn("This JVM hides file descriptors, so connections may use all of them: {}", e.toString());
                return null;
            }
        }

        /** Returns -1 if the JVM does not show it. */
        static int of(Object socket) {
            try {
                return GETTER == null ? -1 : (int) GETTER.invoke(socket);
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("cannot read the file descriptor of " + socket, e);
            }
        }
    }
}
