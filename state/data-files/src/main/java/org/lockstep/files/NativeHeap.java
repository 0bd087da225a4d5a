package org.lockstep.files;

import jnr.ffi.LibraryLoader;
import org.jspecify.annotations.NullMarked;
import org.slf4j.LoggerFactory;

/** The memory that the C library manages. */
@NullMarked
public final class NativeHeap {
    /** The C library's call. Public because JNR implements it. */
    public interface Library {
        int trim(long keptBytes);
    }

    private NativeHeap() {}

    /** Returns freed memory to the kernel. Only glibc needs to be asked, and only it has the call. */
    public static void trim() {
        try {
            LibraryLoader.create(Library.class)
                    .map("trim", "malloc_trim")
                    .load("c")
                    .trim(0);
        } catch (LinkageError e) {
            LoggerFactory.getLogger(NativeHeap.class).debug("Cannot use malloc_trim", e);
        }
    }
}
