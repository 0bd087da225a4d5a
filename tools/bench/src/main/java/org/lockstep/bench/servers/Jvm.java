package org.lockstep.bench.servers;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.lockstep.bench.support.UsageException;
import org.lockstep.compat.servers.ServerOptions;

/**
 * What each server of one side runs in.
 *
 * @param heapMegabytes its largest heap
 * @param flags more of them for the command line
 * @param jars class path of another build of Lockstep; null for the one that this comparison is built with
 * @param tls gives each server one more port; null for none
 * @param settings more keys for zoo.cfg
 */
public record Jvm(int heapMegabytes, List<String> flags, String jars, TlsPorts tls, Map<String, String> settings) {
    private static final String SERVER_JAR = "lockstep-server.jar";

    void apply(ServerOptions options) {
        options.heapMegabytes(heapMegabytes).lockstepJars(jars);
        flags.forEach(options::jvmFlag);
        settings.forEach(options::set);
        if (tls != null) {
            tls.add(options);
        }
    }

    /** With more flags. */
    public Jvm with(String... more) {
        return new Jvm(heapMegabytes, Stream.concat(flags.stream(), Stream.of(more)).toList(), jars, tls, settings);
    }

    public Jvm withHeap(int megabytes) {
        return new Jvm(megabytes, flags, jars, tls, settings);
    }

    /** With such ports, or without for null. */
    public Jvm with(TlsPorts ports) {
        return new Jvm(heapMegabytes, flags, jars, ports, settings);
    }

    /** The server's jar, which names the others: in an installed or unpacked Lockstep, or in a source tree that is built. */
    public static String jarsIn(Path build) throws UsageException {
        return Stream.of("", "lib", "server/main/target", "server/target") // the last up to 0.4.0
                .map(place -> build.resolve(place).resolve(SERVER_JAR)).filter(Files::exists)
                .findFirst().orElseThrow(() -> new UsageException("--before " + build + ": no " + SERVER_JAR
                        + " in that directory, its lib/ or its server/main/target/. Build it with: mvn -DskipTests package"))
                .toAbsolutePath().toString();
    }
}
