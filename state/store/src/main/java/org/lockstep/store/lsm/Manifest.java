package org.lockstep.store.lsm;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.files.Checksums;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.files.DirectoryFormat;
import org.lockstep.files.DurableFiles;
import org.lockstep.files.FileCreation;
import org.lockstep.files.MetaPages;
import org.lockstep.store.table.StoredFile;
import org.lockstep.store.table.Table;
import org.lockstep.store.table.ValueFile;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;

/**
 * The file that lists a {@link Version}. Replacing it commits a checkpoint or a merge.
 *
 * <p>It has the text {@code LKTABLES}, the format number, these components in Jute's encoding, and a CRC32C of all
 * that. The format number also covers the tables and value files.
 *
 * <p>The file has two such copies with 4 KiB between them, so that one damaged block cannot reach both, and ends with a
 * CRC32C of everything. Older releases write one copy, and ignore what follows the first.
 *
 * @param nextNumber above the number of every listed file
 */
@NullMarked
record Manifest(
        String diskId,
        TableNames names,
        long nextNumber,
        byte @Nullable [] mark,
        byte @Nullable [] contentDigest,
        long entries,
        List<RangeEntry> ranges,
        List<RunEntry> runs,
        List<Version.Values> values) {
    private static final long MAGIC = 0x4c4b_5441_424c_4553L;
    private static final int FORMAT = 1;
    private static final int MAX_BYTES = 64 << 20;
    private static final int GAP_BYTES = 4096;

    record RangeEntry(byte[] start, long sequence, Table.@Nullable Id table) {}

    record RunEntry(long sequence, long addedBytes, long deletedBytes, Table.Id table) {}

    /** Replaces {@code file} atomically and durably. The version's files must be fsynced. */
    static void write(Path file, String diskId, TableNames names, long nextNumber, Version version) throws IOException {
        byte[] content = encode(diskId, names, nextNumber, version);
        FileCreation.retry(file, () -> {
            DurableFiles.syncDirectory(names.directory()); // the names of new files
            DurableFiles.write(file, content);
            return file;
        });
    }

    static byte[] encode(String diskId, TableNames names, long nextNumber, Version version) {
        JuteWriter out = new JuteWriter().writeLong(MAGIC).writeInt(FORMAT).writeString(diskId);
        out.writeInt(names.generation()).writeLong(nextNumber);
        out.writeBuffer(version.mark()).writeBuffer(version.contentDigest()).writeLong(version.entries());
        out.writeInt(version.ranges().size());
        for (Version.Range range : version.ranges()) {
            out.writeBuffer(range.start()).writeLong(range.sequence()).writeBoolean(range.table() != null);
            if (range.table() != null) {
                write(out, range.table().id());
            }
        }
        out.writeInt(version.runs().size());
        for (Version.Run run : version.runs()) {
            out.writeLong(run.sequence()).writeLong(run.addedBytes()).writeLong(run.deletedBytes());
            write(out, run.table().id());
        }
        out.writeInt(version.values().size());
        for (Version.Values each : version.values().values()) {
            out.writeLong(each.file().number()).writeLong(each.file().bytes());
            out.writeInt(each.file().checksum()).writeLong(each.liveBytes());
        }
        out.writeInt(Checksums.of(out.array(), 0, out.length()));
        byte[] copy = out.toByteArray();
        ByteBuffer file = ByteBuffer.allocate(2 * copy.length + GAP_BYTES + Integer.BYTES);
        file.put(copy).put(new byte[GAP_BYTES]).put(copy);
        return file.putInt(Checksums.of(file.array(), 0, file.position())).array();
    }

    private static void write(JuteWriter out, Table.Id id) {
        out.writeLong(id.number())
                .writeLong(id.bytes())
                .writeInt(id.indexBytes())
                .writeInt(id.indexChecksum());
    }

    /** @throws DataDirectoryException if it is missing, damaged or of another format */
    static Manifest read(Path file) {
        MetaPages.requirePresent(file);
        byte[] bytes;
        try {
            bytes = Files.size(file) > MAX_BYTES ? new byte[0] : Files.readAllBytes(file);
        } catch (IOException e) {
            throw DataDirectoryException.unusable("dataDir", file, "cannot read " + file, e);
        }
        int copyBytes = (bytes.length - GAP_BYTES - Integer.BYTES) / 2;
        int length = isSound(bytes, 0, bytes.length) ? bytes.length : copyBytes;
        int offset = isSound(bytes, 0, length) ? 0 : copyBytes + GAP_BYTES;
        if (!isSound(bytes, offset, length)) {
            throw MetaPages.damaged(file, "its checksum is wrong");
        }
        try {
            return decode(new JuteReader().wrap(bytes, offset, length - Integer.BYTES), file.resolveSibling(""));
        } catch (MalformedRecordException e) {
            throw DirectoryFormat.otherVersion(file, String.valueOf(e.getMessage()));
        }
    }

    /** Whether these bytes end with their checksum. */
    private static boolean isSound(byte[] bytes, int offset, int length) {
        int checked = length - Integer.BYTES;
        return checked >= Long.BYTES
                && Checksums.of(bytes, offset, checked)
                        == ByteBuffer.wrap(bytes).getInt(offset + checked);
    }

    private static Manifest decode(JuteReader in, Path directory) throws MalformedRecordException {
        int format = in.readLong() == MAGIC ? in.readInt() : 0;
        if (format != FORMAT) {
            throw new MalformedRecordException(
                    "it has manifest format " + format + ", but this server supports format " + FORMAT);
        }
        Manifest manifest = new Manifest(
                in.readString(),
                new TableNames(directory, in.readInt()),
                in.readLong(),
                in.readBuffer(),
                in.readBuffer(),
                in.readLong(),
                new ArrayList<>(),
                new ArrayList<>(),
                new ArrayList<>());
        for (int i = in.readInt(); i > 0; i--) {
            manifest.ranges.add(new RangeEntry(in.readBuffer(), in.readLong(), in.readBoolean() ? readId(in) : null));
        }
        for (int i = in.readInt(); i > 0; i--) {
            manifest.runs.add(new RunEntry(in.readLong(), in.readLong(), in.readLong(), readId(in)));
        }
        for (int i = in.readInt(); i > 0; i--) {
            long number = in.readLong();
            ValueFile file = new ValueFile(manifest.names.values(number), number, in.readLong(), in.readInt());
            manifest.values.add(new Version.Values(file, in.readLong()));
        }
        return manifest;
    }

    private static Table.Id readId(JuteReader in) throws MalformedRecordException {
        return new Table.Id(in.readLong(), in.readLong(), in.readInt(), in.readInt());
    }

    Set<Path> paths() {
        Set<Path> paths = new HashSet<>();
        for (RangeEntry range : ranges) {
            if (range.table() != null) {
                paths.add(names.table(range.table().number()));
            }
        }
        runs.forEach(run -> paths.add(names.table(run.table().number())));
        values.forEach(each -> paths.add(each.file().path()));
        return paths;
    }

    /** Opens the listed files, and checks their sizes and indexes. */
    Version open() {
        List<Version.Range> openRanges = new ArrayList<>();
        List<Version.Run> openRuns = new ArrayList<>();
        Map<Long, Version.Values> byNumber = new TreeMap<>();
        Version version = new Version(mark, contentDigest, entries, openRanges, openRuns, byNumber);
        try {
            for (RangeEntry range : ranges) {
                Table table = range.table() == null ? null : open(range.table());
                openRanges.add(new Version.Range(range.start(), table, range.sequence()));
            }
            for (RunEntry run : runs) {
                openRuns.add(new Version.Run(open(run.table()), run.sequence(), run.addedBytes(), run.deletedBytes()));
            }
            for (Version.Values each : values) {
                each.file().open();
                byNumber.put(each.file().number(), each);
            }
        } catch (RuntimeException e) {
            version.files().forEach(StoredFile::close);
            throw e;
        }
        return version.withRanges(openRanges).withRuns(openRuns);
    }

    private Table open(Table.Id id) {
        return new Table(names.table(id.number()), id);
    }
}
