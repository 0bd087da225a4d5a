package org.lockstep.files;

import java.lang.reflect.Field;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** {@code sun.misc.Unsafe}, which LMDB's Java binding needs, and which a JVM flag can deny. */
@NullMarked
public final class UnsafeAccess {
    private UnsafeAccess() {}

    public static Object instance() throws ReflectiveOperationException {
        Field instance = Class.forName("sun.misc.Unsafe").getDeclaredField("theUnsafe");
        instance.setAccessible(true);
        return instance.get(null);
    }

    /** The error message if this JVM denies it. */
    public static Optional<String> problem() {
        try {
            Object unsafe = instance();
            unsafe.getClass().getMethod("arrayBaseOffset", Class.class).invoke(unsafe, byte[].class);
            return Optional.empty();
        } catch (ReflectiveOperationException e) {
            return Optional.of("this JVM denies memory access through sun.misc.Unsafe, which LMDB's Java binding"
                    + " needs; start it with --sun-misc-unsafe-memory-access=allow, and remove"
                    + " --sun-misc-unsafe-memory-access=deny");
        }
    }
}
