package org.lockstep.bench.servers;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.lockstep.compat.servers.Command;

/**
 * The script with which users start and stop a side's servers.
 *
 * @param classPath the value of CLASSPATH, which is empty if the script finds its own jars
 */
@NullMarked
public record StartScript(Path file, String classPath) {
    private static final String APACHE_SCRIPT = "zookeeper-server.sh";
    /** ZooKeeper and its dependencies. The rest of the benchmark's class path would slow its start. */
    private static final Pattern APACHE_JAR = Pattern.compile(
            ".*/(zookeeper(-jute)?-\\d|netty-|slf4j-|logback-|metrics-core-|snappy-|commons-io-)[^/]*\\.jar");

    /** The JVM rejects an AOT cache unless the options for modules are those of its training run. */
    private static final Pattern SCRIPT_FLAG =
            Pattern.compile("-XX:(?!.*(OutOfMemory|HeapDump)).*|-Xms.*|--[a-z-]+=.*");

    private static final String JAVA_HOME = "JAVA_HOME=" + System.getProperty("java.home");
    private static final Map<String, List<String>> FLAGS = new HashMap<>();

    /** @param directory receives the script for Apache ZooKeeper */
    public static StartScript of(Side side, Jvm jvm, Path directory) throws IOException {
        return side == Side.APACHE ? apache(directory) : lockstep(jvm);
    }

    /**
     * Gives a Lockstep JVM what the script of its own build would: only its own jars, its tuning, its class archive and
     * asynchronous logging. Changes nothing for ZooKeeper, or for a build without the script.
     */
    public static Jvm asStarted(Side side, Jvm jvm, boolean isEnsemble, Path directory) throws IOException {
        Optional<Path> script = lockstepScript(jvm);
        if (side == Side.APACHE || script.isEmpty()) {
            return jvm;
        }
        List<String> flags = new ArrayList<>(flags(script.get().toString(), jvm.flags(), isEnsemble, directory));
        flags.add("-Dlockstep.log.direct=false");
        flags.add("-Dlockstep.handover.skipWarmUp=false");
        flags.addAll(jvm.flags());
        return new Jvm(jvm.heapMegabytes(), flags, serverJar(jvm), jvm.tls(), jvm.settings());
    }

    /** Runs each script only once, so that it does not add to the measured time of a restart. */
    private static synchronized List<String> flags(
            String script, List<String> given, boolean isEnsemble, Path directory) throws IOException {
        String key = script + given + isEnsemble;
        List<String> flags = FLAGS.get(key);
        if (flags == null) {
            List<String> lines = List.of("dataDir=" + directory, isEnsemble ? "server.1=" : "");
            Path config = Files.write(directory.resolve("flags.cfg"), lines);
            prepare(script);
            // The script leaves its archive out if the given flags conflict with it.
            String jvmFlags = "SERVER_JVMFLAGS=" + String.join(" ", given);
            String command = Command.output("env", JAVA_HOME, jvmFlags, "bash", script, "print-cmd", config.toString());
            flags = Stream.of(command.split("(?<!\\\\)\\s"))
                    .filter(SCRIPT_FLAG.asMatchPredicate())
                    .map(word -> word.replace("\\", ""))
                    .filter(word -> !given.contains(word))
                    .toList();
            FLAGS.put(key, flags);
        }
        return flags;
    }

    /** The build may have prepared the server for another JDK. */
    private static void prepare(String script) throws IOException {
        Command.runSlow("env", JAVA_HOME, "bash", script, "prepare");
    }

    private static String serverJar(Jvm jvm) {
        return requireNonNullElse(jvm.jars(), System.getProperty("zkbench.serverJar", ""));
    }

    private static StartScript apache(Path directory) throws IOException {
        for (String name : List.of(APACHE_SCRIPT, "zookeeper-logback.xml")) {
            try (InputStream in = requireNonNull(StartScript.class.getResourceAsStream(name))) {
                Files.write(directory.resolve(name), in.readAllBytes());
            }
        }
        String jars = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(APACHE_JAR.asMatchPredicate())
                .collect(Collectors.joining(File.pathSeparator));
        return new StartScript(directory.resolve(APACHE_SCRIPT), jars);
    }

    private static StartScript lockstep(Jvm jvm) throws IOException {
        Path script = lockstepScript(jvm)
                .orElseThrow(() -> new IOException("this benchmark needs bin/zkServer.sh. Run it with bin/zkBench.sh,"
                        + " and give --before a whole installation or source tree"));
        prepare(script.toString());
        return new StartScript(script, "");
    }

    /** Finds the script of the installation or source tree that contains the server's jar. */
    private static Optional<Path> lockstepScript(Jvm jvm) {
        return Stream.iterate(Path.of(serverJar(jvm)).getParent(), Objects::nonNull, Path::getParent)
                .map(home -> home.resolve("bin/zkServer.sh"))
                .filter(Files::exists)
                .findFirst();
    }
}
