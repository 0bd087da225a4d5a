package org.lockstep.compat.migration;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.codahale.metrics.MetricRegistry;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import org.lockstep.directory.DataDirectory;
import org.lockstep.files.StorageOptions;
import org.lockstep.state.StateOptions;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.store.StateStore;

/**
 * The files that {@link ReleaseFreezer} has kept of one release. The archive has a folder for each case, with the
 * servers' directories and {@value #EXPECTED}. An entry leaves out the file's trailing zeros, and its comment is the
 * file's length.
 */
record FrozenRelease(String name) {
    static final String EXPECTED = "expected.properties";
    static final String ZNODE = "znode.";
    static final String SESSION = "session.";
    static final String STATE = "state.";

    private static final Path ARCHIVES = Path.of("src/test/resources/releases");
    private static final String SUFFIX = ".zip";

    static List<FrozenRelease> all() throws IOException {
        try (Stream<Path> archives = Files.list(ARCHIVES)) {
            return archives.sorted()
                    .map(file -> new FrozenRelease(file.getFileName().toString().replace(SUFFIX, "")))
                    .toList();
        }
    }

    private Path archive() {
        return ARCHIVES.resolve(name + SUFFIX);
    }

    /** Replaces the archive with the files below {@code top}. */
    void pack(Path top) throws IOException {
        Files.createDirectories(ARCHIVES);
        try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(archive()));
                Stream<Path> files = Files.walk(top)) {
            out.setLevel(Deflater.BEST_COMPRESSION);
            for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                byte[] bytes = Files.readAllBytes(file);
                int end = bytes.length;
                while (end > 0 && bytes[end - 1] == 0) {
                    end--;
                }
                ZipEntry entry = new ZipEntry(top.relativize(file).toString());
                entry.setComment(Integer.toString(bytes.length));
                out.putNextEntry(entry);
                out.write(bytes, 0, end);
            }
        }
    }

    /** Puts the files of one case into {@code target}, and returns what the release reported about them. */
    Properties unpack(String folder, Path target) throws IOException {
        try (ZipFile zip = new ZipFile(archive().toFile())) {
            for (ZipEntry entry : zip.stream().toList()) {
                if (entry.getName().startsWith(folder + "/")) {
                    Path file = target.resolve(entry.getName().substring(folder.length() + 1));
                    Files.createDirectories(file.getParent());
                    try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
                        out.write(zip.getInputStream(entry).readAllBytes());
                        out.setLength(Long.parseLong(entry.getComment()));
                    }
                }
            }
        }
        Properties expected = new Properties();
        try (Reader in = Files.newBufferedReader(target.resolve(EXPECTED), UTF_8)) {
            expected.load(in);
        }
        return expected;
    }

    /** The entries whose keys have this prefix, without it. */
    static Map<String, String> section(Properties expected, String prefix) {
        Map<String, String> section = new TreeMap<>();
        expected.stringPropertyNames().stream()
                .filter(key -> key.startsWith(prefix))
                .forEach(key -> section.put(key.substring(prefix.length()), expected.getProperty(key)));
        return section;
    }

    /** The sessions and digests in the last checkpoint of a stopped server. Releases before 0.3 have one digest. */
    static Map<String, String> checkpointIn(Path dataDir) {
        try (DataDirectory directory = DataDirectory.open(dataDir, StorageOptions.DEFAULT);
                StateStore store = StateStore.open(directory, new MetricRegistry())) {
            StateMachine state = new StateMachine(store, StateOptions.DEFAULTS);
            Map<String, String> facts = new TreeMap<>();
            facts.put("digest", Long.toHexString(state.digest()));
            if (state.isContentDigestKnown()) {
                facts.put("contentDigest", Long.toHexString(state.contentDigest()));
            }
            facts.put(
                    "sessions",
                    Arrays.stream(state.sessionIds())
                            .sorted()
                            .mapToObj(id -> Long.toHexString(id) + ":" + state.sessionTimeoutMillis(id))
                            .collect(Collectors.joining(" ")));
            return facts;
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
