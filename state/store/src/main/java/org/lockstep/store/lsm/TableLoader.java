package org.lockstep.store.lsm;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.files.DataFiles;
import org.lockstep.files.IoBudget;
import org.lockstep.files.LmdbEnv;
import org.lockstep.state.tables.ContentCheck;
import org.lockstep.store.common.CheckedValues;
import org.lockstep.store.common.EntrySink;
import org.lockstep.store.common.LargeValue;
import org.lockstep.store.common.NodeRecords;
import org.lockstep.store.common.StateTransferException;
import org.lockstep.store.table.Block;
import org.lockstep.store.table.Pacing;
import org.lockstep.store.table.Table;
import org.lockstep.store.table.TableWriter;

/** Writes a whole state straight into the base. Closing it unpublished deletes its files. */
@NullMarked
public final class TableLoader implements EntrySink, AutoCloseable {
    private final Path manifest;
    private final Versions versions;
    private final NodeRecords records;
    private final Pacing pacing;
    private final ValueChanges values;
    private final List<Version.Range> ranges = new ArrayList<>();

    private TableWriter table;
    private byte[] rangeStart = Keys.FIRST;
    private byte[] lastKey = Keys.FIRST;
    private long tableBytes;
    private long entries;

    /** For the first state of a directory, which {@code manifest} will list. */
    public TableLoader(Path manifest, String diskId, TableLimits limits) {
        this(manifest, diskId, TableNames.FIRST_GENERATION, limits, new IoBudget());
    }

    /** For a state that is received beside the directory's own. No other import may exist. */
    public static TableLoader forImport(DataFiles directory, TableLimits limits) {
        return new TableLoader(
                TableFiles.importManifest(directory),
                directory.diskId(),
                TableFiles.unusedGeneration(directory),
                limits,
                directory.ioBudget());
    }

    private TableLoader(Path manifest, String diskId, int generation, TableLimits limits, IoBudget budget) {
        this.manifest = manifest;
        versions = new Versions(diskId, new TableNames(manifest.resolveSibling(""), generation), limits);
        records = new NodeRecords(manifest);
        pacing = new Pacing(budget, () -> true); // the server cannot serve before it has this state
        values = new ValueChanges(versions, records, pacing);
        table = versions.newTable(0, pacing);
        tableBytes = limits.tableBytes();
    }

    /** @throws StateTransferException if the entry is out of order or invalid */
    @Override
    public void add(int tableNumber, byte[] innerKey, ByteBuffer value) {
        byte[] key = Keys.of(tableNumber, innerKey, innerKey.length);
        if (!Keys.isBefore(lastKey, key)) {
            throw new StateTransferException("the keys of a state are out of order");
        }
        if (!CheckedValues.isValid(Keys.inner(key), value)
                || tableNumber == ZNODES && records.largeValueOf(Keys.inner(key), value) != null) {
            throw new StateTransferException("a state chunk has an invalid entry");
        }
        try {
            if (table.bytes() >= tableBytes) {
                endRange();
                rangeStart = key;
                table = versions.newTable(0, pacing);
            }
            table.add(key, values.setApart(key, value));
        } catch (IOException e) {
            throw failed(e);
        }
        lastKey = key;
        entries++;
    }

    private void endRange() throws IOException {
        Table written = table.finish();
        ranges.add(new Version.Range(rangeStart, written, 0));
        versions.commit(Version.EMPTY.withRanges(ranges));
        tableBytes = versions.limits().tableBytes(versions.current().tableBytes());
    }

    /** Writes and fsyncs the rest of the files. They count only after {@link #publish}. */
    public void complete(byte[] mark, byte @Nullable [] contentDigest) {
        try {
            endRange();
            versions.commit(new Version(mark, contentDigest, entries, List.copyOf(ranges), List.of(), values.finish()));
        } catch (IOException e) {
            throw failed(e);
        }
    }

    /** Reads the complete files back as a scrub does. */
    public ContentCheck.Result check() {
        VersionCheck check = new VersionCheck(versions.current(), manifest, pacing);
        ContentCheck.Result result = null;
        while (result == null) {
            result = check.step(versions.limits().stepBytes());
        }
        return result;
    }

    /** Writes the manifest of the complete files. */
    public void publish() {
        versions.publish(manifest);
    }

    /** Reads the znodes of the complete state back, verifies their checksums and counts them. */
    public long verify() {
        byte[] prefix = {ZNODES};
        Scan scan = new Scan(versions.current(), prefix, prefix, null);
        long count = 0;
        for (Block entry = scan.next(); entry != null; entry = scan.next()) {
            LargeValue apart = records.largeValueOf(Keys.inner(entry), entry.value());
            if (apart != null) {
                versions.current().read(apart, null);
            }
            count++;
        }
        return count;
    }

    private RuntimeException failed(IOException e) {
        return LmdbEnv.failed(versions.directory(), "write a new state to", e);
    }

    @Override
    public void close() {
        try (versions;
                values) {
            table.close();
        } catch (IOException e) {
            throw failed(e);
        }
    }
}
