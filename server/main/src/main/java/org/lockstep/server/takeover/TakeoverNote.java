package org.lockstep.server.takeover;

import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import org.lockstep.files.DurableFiles;

/**
 * What a server remembers of a takeover, in a file beside ZooKeeper's data: whoever dies in the midst of one decides as before.
 *
 * @param newestFile the highest zxid in the names of ZooKeeper's files then: a higher one says that it has run since
 * @param servers all that this server has agreed on with the others, before that only its own; null for a server alone
 * @param featureLevel the highest that all those servers allow
 * @param done whether the data directory was made: if it is gone, its disk has been replaced
 */
record TakeoverNote(long newestFile, Legacies servers, int featureLevel, boolean done) {
    static final String FILE = "zookeeper-takeover";

    /** Null when there has been none. */
    static TakeoverNote read(Path dataDir) throws IOException {
        Path file = dataDir.resolve(FILE);
        if (!Files.exists(file)) {
            return null;
        }
        Properties found = new Properties();
        try (var in = Files.newBufferedReader(file)) {
            found.load(in);
            String servers = found.getProperty("servers", "");
            return new TakeoverNote(Long.parseLong(found.getProperty("newestFile", "none")), servers.isEmpty() ? null : Legacies.parse(servers),
                    Integer.parseInt(found.getProperty("featureLevel", "1")), Boolean.parseBoolean(found.getProperty("done")));
        } catch (IllegalArgumentException e) {
            throw new IOException(file + " is damaged: delete it", e);
        }
    }

    TakeoverNote asDone() {
        return new TakeoverNote(newestFile, servers, featureLevel, true);
    }

    /** It is on the medium on return. */
    void write(Path dataDir) throws IOException {
        Properties values = new Properties();
        values.setProperty("newestFile", Long.toString(newestFile));
        values.setProperty("servers", servers == null ? "" : servers.toString());
        values.setProperty("featureLevel", Integer.toString(featureLevel));
        values.setProperty("done", Boolean.toString(done));
        StringWriter text = new StringWriter();
        values.store(text, "What was taken over from ZooKeeper's version-2 in this directory");
        DurableFiles.write(dataDir.resolve(FILE), text.toString().getBytes(StandardCharsets.ISO_8859_1));
    }
}
