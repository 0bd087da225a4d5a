package org.lockstep.server.http;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.backup.KeptOrder;
import org.lockstep.ensemble.core.Position;
import org.lockstep.files.Checksums;
import org.lockstep.files.OwnerOnly;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * For each continuous backup that is subject to ACLs, the part of the log during which its caller could read every
 * znode. A log entry alone does not show this: a {@code setData} does not name the ACL that its znode had.
 *
 * <p>The ranges are saved in the data directory, so that a backup continues after a restart. They are facts about the
 * past, so an outdated file is still true, and it is never fsynced. Thread-safe.
 */
@NullMarked
final class ReadableRanges {
    private static final Logger LOG = LoggerFactory.getLogger(ReadableRanges.class);
    private static final String FILE = "backup-readers";
    private static final int READERS_MAX = 64;

    /** The least recently advanced first. */
    private final Map<String, Range> ranges = new LinkedHashMap<>();

    private boolean loaded;

    /** Both ends are included. */
    record Range(Position from, Position to) {}

    synchronized @Nullable Range get(BackupAccess access, String reader) {
        load(access.dataDirectory());
        return ranges.get(access.keyOf(reader));
    }

    /** @param range null to forget the reader */
    synchronized void put(BackupAccess access, String reader, @Nullable Range range) {
        load(access.dataDirectory());
        String key = access.keyOf(reader);
        Range before = ranges.remove(key);
        if (range != null) {
            if (ranges.size() >= READERS_MAX) {
                ranges.remove(ranges.keySet().iterator().next());
            }
            ranges.put(key, range);
        }
        if (range == null ? before != null : !range.equals(before)) {
            save(access.dataDirectory());
        }
    }

    private void load(Path directory) {
        if (loaded) {
            return;
        }
        loaded = true;
        try {
            Files.readAllLines(directory.resolve(FILE), StandardCharsets.ISO_8859_1)
                    .forEach(this::loadLine);
        } catch (NoSuchFileException e) {
            LOG.debug("No continuous backup has been checked against ACLs yet");
        } catch (IOException e) {
            LOG.warn("Cannot read {}, so a continuous backup may have to start anew: {}", FILE, e.toString());
        }
    }

    /** Skips a line that is damaged or has another format. */
    private void loadLine(String line) {
        String[] fields = line.split(" ");
        Position from = fields.length == 4 ? KeptOrder.place(fields[1]) : null;
        Position to = fields.length == 4 ? KeptOrder.place(fields[2]) : null;
        if (from != null && to != null && line.equals(lineOf(fields[0], new Range(from, to)))) {
            ranges.put(fields[0], new Range(from, to));
        }
    }

    private static String lineOf(String key, Range range) {
        String text = key + " " + KeptOrder.text(range.from()) + " " + KeptOrder.text(range.to());
        return text + " " + Integer.toHexString(Checksums.of(text.getBytes(StandardCharsets.ISO_8859_1)));
    }

    private void save(Path directory) {
        Path draft = directory.resolve(FILE + ".new");
        try {
            Files.write(
                    OwnerOnly.ensureFile(draft),
                    ranges.entrySet().stream()
                            .map(entry -> lineOf(entry.getKey(), entry.getValue()))
                            .toList());
            Files.move(draft, directory.resolve(FILE), StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            LOG.debug("Cannot write {}; a continuous backup may have to start anew after a restart", draft, e);
        }
    }
}
