package org.lockstep.store.lsm;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.files.DirectoryFormat;
import org.lockstep.files.MetaPages;
import org.lockstep.state.Digest;
import org.lockstep.state.StateBase;
import org.lockstep.state.tables.ContentCheck;
import org.lockstep.store.common.CheckedValues;
import org.lockstep.store.common.EntrySink;
import org.lockstep.store.common.LargeValue;
import org.lockstep.store.common.NodeRecords;
import org.lockstep.store.table.Block;
import org.lockstep.store.table.Pacing;
import org.lockstep.store.table.StoredFile;
import org.lockstep.store.table.ValueFile;
import org.lockstep.wire.MalformedRecordException;

/**
 * Checks a {@link Version} in steps. It first reads every file from start to end, and then all entries in key order, to
 * recompute the content digest and the manifest's counts. Damage is thrown as a {@link DataDirectoryException}.
 */
@NullMarked
final class VersionCheck {
    private final Version version;
    private final Path manifest;
    private final Pacing pacing;
    private final NodeRecords records;
    private final Deque<StoredFile> unverified;
    private final CRC32C fileSum = new CRC32C();
    private final ContentCheck content = new ContentCheck();
    private final Map<Long, Long> liveBytes = new HashMap<>();

    private long fileOffset;
    private @Nullable Scan scan;
    private long entries;

    /** @param manifest the file to name in messages */
    VersionCheck(Version version, Path manifest, Pacing pacing) {
        this.version = version;
        this.manifest = manifest;
        this.pacing = pacing;
        this.records = new NodeRecords(manifest);
        this.unverified = new ArrayDeque<>(version.files());
    }

    /** Verifies the next part of the files. Returns false when all are done. */
    boolean verifyNextPart() {
        StoredFile file = unverified.peek();
        if (file == null) {
            return false;
        }
        fileOffset = file.verify(fileOffset, fileSum, pacing);
        if (fileOffset == file.bytes()) {
            unverified.remove();
            fileOffset = 0;
            fileSum.reset();
        }
        return true;
    }

    /** Reads about {@code bytes} more. Returns the result at the end, and null before. */
    ContentCheck.@Nullable Result step(int bytes) {
        if (verifyNextPart()) {
            return null;
        }
        if (scan == null) {
            scan = new Scan(version, Keys.FIRST, null, pacing);
        }
        try {
            long read = 0;
            while (read < bytes) {
                Block entry = scan.next();
                if (entry == null) {
                    return result();
                }
                read += add(entry);
            }
            return null;
        } catch (MalformedRecordException e) {
            throw DirectoryFormat.otherVersion(manifest, "an entry cannot be decoded: " + e.getMessage());
        }
    }

    /** Returns how many bytes it has read. */
    private int add(Block entry) throws MalformedRecordException {
        entries++;
        ByteBuffer key = Keys.inner(entry);
        ByteBuffer value = entry.value();
        records.verify(key, value);
        int table = Keys.tableOf(entry);
        if (table == EntrySink.ZNODES) {
            LargeValue apart = records.largeValueOf(key, value);
            if (apart != null) {
                liveBytes.merge(ValueFile.numberOf(apart), (long) apart.length(), Long::sum);
            }
            content.addNode(records.contentHash(key, value, large -> Digest.hash(version.read(large, pacing))));
            return entry.entryBytes() + (apart == null ? 0 : apart.length());
        }
        if (table == EntrySink.numberOf(StateBase.Table.META)) {
            byte[] name = new byte[key.remaining()];
            key.get(name);
            content.addMetaEntry(name, CheckedValues.contentOf(value));
        }
        return entry.entryBytes();
    }

    private ContentCheck.Result result() throws MalformedRecordException {
        Map<Long, Long> listed = new HashMap<>();
        version.values().forEach((number, file) -> listed.put(number, file.liveBytes()));
        if (entries != version.entries() || !listed.equals(liveBytes)) {
            throw MetaPages.damaged(
                    manifest,
                    "its counts do not match the tables, which have " + entries + " of " + version.entries()
                            + " entries");
        }
        byte[] digest = version.contentDigest();
        if (digest != null) {
            content.setStoredDigest(digest);
        }
        return content.result();
    }
}
