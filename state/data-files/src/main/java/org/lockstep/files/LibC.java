package org.lockstep.files;

import static java.lang.foreign.MemoryLayout.PathElement.groupElement;
import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The calls of the C library that the JDK does not offer. Types and constants are those of Linux on x86-64 and arm64,
 * with glibc or musl. A call throws an {@link IOException} if it fails, or if this system does not have it.
 *
 * <p>The first call of a function links it, which can take 100 ms. So an event loop must not make that one.
 */
@NullMarked
public final class LibC {
    public static final int O_WRONLY = 1;
    public static final int O_RDWR = 2;
    private static final int MADV_RANDOM = 1;
    private static final long SIOCOUTQ = 0x5411;
    private static final int O_RDONLY = 0;
    private static final int F_SETSIG = 10;
    private static final int F_SETLEASE = 1024;
    private static final int F_RDLCK = 0;
    private static final int SIGURG = 23;
    private static final int EAGAIN = 11;
    private static final int STATVFS_BYTES = 112;
    private static final int F_FILES_OFFSET = 40;
    private static final int F_FAVAIL_OFFSET = 56;
    private static final int MAX_ERROR_TEXT_BYTES = 1024;

    private static final Function OPEN = new Function("open", 2, ADDRESS, JAVA_INT);
    private static final Function CLOSE = new Function("close", JAVA_INT);
    private static final Function FALLOCATE = new Function("fallocate", JAVA_INT, JAVA_INT, JAVA_LONG, JAVA_LONG);
    private static final Function FCNTL = new Function("fcntl", 2, JAVA_INT, JAVA_INT, JAVA_INT);
    private static final Function IOCTL = new Function("ioctl", 2, JAVA_INT, JAVA_LONG, ADDRESS);
    private static final Function MADVISE = new Function("madvise", ADDRESS, JAVA_LONG, JAVA_INT);
    private static final Function MALLOC_TRIM = new Function("malloc_trim", JAVA_LONG);
    private static final Function NICE = new Function("nice", JAVA_INT);
    private static final Function STATVFS = new Function("statvfs", ADDRESS, ADDRESS);
    /** Unlike glibc's {@code strerror_r}, this is the standard one, which returns an {@code int}. musl has it too. */
    private static final Function STRERROR = new Function("__xpg_strerror_r", JAVA_INT, ADDRESS, JAVA_LONG);

    private LibC() {}

    /** Opens an existing file, and returns its descriptor. */
    public static int open(Path file, int flags) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            return OPEN.call(nameOf(file, arena), flags);
        }
    }

    private static MemorySegment nameOf(Path file, Arena arena) {
        byte[] name = file.toString().getBytes(nativeCharset());
        return arena.allocateFrom(JAVA_BYTE, Arrays.copyOf(name, name.length + 1));
    }

    private static Charset nativeCharset() {
        return Charset.forName(System.getProperty("native.encoding"));
    }

    /** Returns {@link Long#MAX_VALUE} for a file system that counts no inodes, such as btrfs. */
    static long freeInodes(Path file) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment stat = arena.allocate(STATVFS_BYTES, Long.BYTES);
            STATVFS.call(nameOf(file, arena), stat);
            return stat.get(JAVA_LONG, F_FILES_OFFSET) == 0 ? Long.MAX_VALUE : stat.get(JAVA_LONG, F_FAVAIL_OFFSET);
        }
    }

    /** The text of an error in the language of the locale, or else its number. */
    static String errorText(int errno) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment text = arena.allocate(MAX_ERROR_TEXT_BYTES);
            STRERROR.call(errno, text, text.byteSize());
            return new String(text.toArray(JAVA_BYTE), nativeCharset()).trim();
        } catch (IOException | IllegalArgumentException e) {
            return "errno " + errno;
        }
    }

    public static void close(int descriptor) throws IOException {
        CLOSE.call(descriptor);
    }

    static void fallocate(int descriptor, long offset, long bytes) throws IOException {
        FALLOCATE.call(descriptor, 0, offset, bytes);
    }

    /**
     * Whether the kernel refuses a read lease, as it does while any process has the file open for writing, even in
     * another container. Network file systems refuse it for other reasons too. False for another user's file.
     */
    public static boolean refusesReadLease(Path file) throws IOException {
        int descriptor = open(file, O_RDONLY);
        try {
            FCNTL.call(descriptor, F_SETSIG, SIGURG); // SIGIO would end this process if a writer came just now
            Result lease = FCNTL.invoke(descriptor, F_SETLEASE, F_RDLCK);
            return lease.value() == -1 && lease.errno() == EAGAIN;
        } finally {
            close(descriptor);
        }
    }

    /** Returns how much of a socket's output its peer has not acknowledged. */
    public static int unacknowledgedBytes(int socket) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment bytes = arena.allocate(JAVA_INT);
            IOCTL.call(socket, SIOCOUTQ, bytes);
            return bytes.get(JAVA_INT, 0);
        }
    }

    /** Makes a cache miss in a mapped file read only its own page. */
    public static void adviseRandom(MemorySegment mapped) throws IOException {
        MADVISE.call(mapped, mapped.byteSize(), MADV_RANDOM);
    }

    /** Returns freed memory to the kernel. Only glibc needs to be asked, and only it has the call. */
    public static void trimHeap() throws IOException {
        MALLOC_TRIM.call(0L);
    }

    /** Returns the new priority: on Linux that of the calling thread. As in C, -1 is also the result of a failure. */
    static int nice(int increment) throws IOException {
        return NICE.invoke(increment).value();
    }

    private record Result(int value, int errno) {}

    /** A function that returns an {@code int}, and reports a failure by -1 and {@code errno}. Thread-safe. */
    public static final class Function {
        private static final int NOT_VARIADIC = -1;

        private final String name;
        private final int firstVariadic;
        private final MemoryLayout[] parameters;
        private volatile @Nullable MethodHandle handle;

        public Function(String name, MemoryLayout... parameters) {
            this(name, NOT_VARIADIC, parameters);
        }

        /** @param firstVariadic the position of the {@code ...} in the function's declaration */
        private Function(String name, int firstVariadic, MemoryLayout... parameters) {
            this.name = name;
            this.firstVariadic = firstVariadic;
            this.parameters = parameters;
        }

        public int call(Object... arguments) throws IOException {
            Result result = invoke(arguments);
            if (result.value() == -1) {
                throw new IOException(name + " failed with errno " + result.errno());
            }
            return result.value();
        }

        private Result invoke(Object... arguments) throws IOException {
            try (Arena arena = Arena.ofConfined()) {
                MemoryLayout layout = Linker.Option.captureStateLayout();
                MemorySegment state = arena.allocate(layout);
                List<Object> all = new ArrayList<>(List.of(arguments));
                all.addFirst(state);
                int value = (int) linked().invokeWithArguments(all);
                return new Result(value, state.get(JAVA_INT, layout.byteOffset(groupElement("errno"))));
            } catch (IOException | VirtualMachineError e) {
                throw e;
            } catch (Throwable e) { // as in a JVM that denies native access
                throw new IOException("cannot call " + name + ": " + e, e);
            }
        }

        @SuppressWarnings("restricted")
        private MethodHandle linked() throws IOException {
            MethodHandle linked = handle;
            if (linked == null) {
                Linker linker = Linker.nativeLinker();
                MemorySegment address = linker.defaultLookup()
                        .find(name)
                        .orElseThrow(() -> new IOException("the C library has no " + name));
                FunctionDescriptor type = FunctionDescriptor.of(JAVA_INT, parameters);
                Linker.Option errno = Linker.Option.captureCallState("errno");
                linked = firstVariadic == NOT_VARIADIC
                        ? linker.downcallHandle(address, type, errno)
                        : linker.downcallHandle(address, type, errno, Linker.Option.firstVariadicArg(firstVariadic));
                handle = linked;
            }
            return linked;
        }
    }
}
