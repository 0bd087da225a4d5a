package org.lockstep.server.process;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Optional;
import org.lockstep.files.UnsafeAccess;
import org.lockstep.server.ExitCode;
import org.lockstep.server.StartException;

/**
 * Opens the two packages of the JDK that LMDB's Java binding reaches into. The start script and {@code java -jar} do it by flags
 * and manifest; who starts the server as ZooKeeper's is started, with a class path and the name of the main class, gives none.
 */
public final class JdkAccess {
    private static final List<String> PACKAGES = List.of("java.nio", "sun.nio.ch");

    private JdkAccess() {}

    /** To be called before the first use of LMDB; nothing when the packages are open. */
    public static void open() throws StartException {
        Optional<String> denied = UnsafeAccess.problem();
        if (denied.isPresent()) {
            throw new StartException(ExitCode.INVALID_INVOCATION, denied.get(), null);
        }
        Module jdk = Object.class.getModule();
        for (String name : PACKAGES) {
            if (!jdk.isOpen(name, JdkAccess.class.getModule())) {
                open(jdk, name);
            }
        }
    }

    /** There is no public way to do it in a running JVM. */
    private static void open(Module jdk, String name) throws StartException {
        try {
            Object unsafe = UnsafeAccess.instance();
            Class<?> type = unsafe.getClass();
            Field trusted = MethodHandles.Lookup.class.getDeclaredField("IMPL_LOOKUP");
            Object base = type.getMethod("staticFieldBase", Field.class).invoke(unsafe, trusted);
            Object offset = type.getMethod("staticFieldOffset", Field.class).invoke(unsafe, trusted);
            var lookup = (MethodHandles.Lookup) type.getMethod("getObject", Object.class, long.class)
                    .invoke(unsafe, base, offset);
            lookup.findVirtual(Module.class, "implAddOpensToAllUnnamed", MethodType.methodType(void.class, String.class))
                    .invoke(jdk, name);
        } catch (Throwable e) {
            throw new StartException(ExitCode.INVALID_INVOCATION, "this JVM does not open the package " + name + " (" + e
                    + "); start with bin/zkServer.sh or java -jar, or add --add-opens java.base/" + name + "=ALL-UNNAMED", e);
        }
    }
}
