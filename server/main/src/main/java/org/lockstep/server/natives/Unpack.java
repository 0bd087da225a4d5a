package org.lockstep.server.natives;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.lmdbjava.TargetName;
import org.lockstep.files.LmdbLibrary;
import org.lockstep.files.NativeDirectory;

/** Run by {@code zkServer.sh prepare}: copies this machine's native libraries from the jars to a directory. */
@NullMarked
public final class Unpack {
    static final String BRIDGE = "liblockstep-rdma.so";

    private Unpack() {}

    public static void main(String[] arguments) {
        try {
            into(Path.of(arguments[0]));
        } catch (IOException e) {
            System.err.println("Cannot unpack the native libraries: " + e.getMessage());
            System.exit(1);
        }
    }

    /** The files get the names under which their loaders search {@code java.library.path}. */
    private static void into(Path directory) throws IOException {
        LmdbLibrary.selectBuild();
        String lmdb = System.getProperty(
                TargetName.LMDB_EMBEDDED_LIB_PROP, "org/lmdbjava/native/" + machine() + "-linux-gnu.so");
        if (!System.getProperty("os.name").equals("Linux")
                || !copy(lmdb, directory.resolve(NativeDirectory.LMDB))
                || !copy("jni/" + machine() + "-Linux/libjffi-1.2.so", directory.resolve("libjffi-1.2.so"))) {
            throw new IOException("this needs Linux on x86_64 or aarch64");
        }
        String suffix = machine().replace("aarch64", "aarch_64") + ".so";
        for (String name : List.of("libnetty_transport_native_epoll_" + suffix, "libnetty_tcnative_linux_" + suffix)) {
            copy("META-INF/native/" + name, directory.resolve(name));
        }
        copy(bridgeResource(), directory.resolve(BRIDGE));
    }

    static String bridgeResource() {
        return "org/lockstep/rdma/native/linux-" + machine() + "/" + BRIDGE;
    }

    /** Returns false if no jar has the resource. */
    static boolean copy(String resource, Path file) throws IOException {
        try (InputStream in = Unpack.class.getResourceAsStream("/" + resource)) {
            if (in != null) {
                Files.copy(in, file);
            }
            return in != null;
        }
    }

    private static String machine() {
        return System.getProperty("os.arch").replace("amd64", "x86_64");
    }
}
