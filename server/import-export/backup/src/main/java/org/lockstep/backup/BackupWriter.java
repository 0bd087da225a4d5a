package org.lockstep.backup;

import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpResponse;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.backup.SnapshotSource.RefusedException;
import org.lockstep.zkfiles.Pace;
import org.lockstep.zkfiles.ZooKeeperData;
import org.lockstep.zkfiles.io.WatchedInput;

/** Writes one {@code state.ZXID} and its {@code order.ZXID}. Other threads may read {@link #extent}. */
@NullMarked
final class BackupWriter implements AutoCloseable {
    private static final long PAUSE_MILLIS = 1000;
    /** An idle backup appends an empty segment this often, to record that it is still complete. */
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Path state;
    private final ResumeFile origin;
    private final OrderWriter order;
    private final LogSources sources;
    private volatile BackupExtent extent;
    private @Nullable KeptOrder unwritten;
    private long writtenNanos = System.nanoTime() - IDLE_NANOS;

    /** The directory that a new backup goes to. */
    interface Destination {
        Path path();

        DraftFile newDraft() throws IOException;

        /** Called before a complete download gets the name {@code state}. Throws if it must not take that name. */
        void claim(Path state, ResumeFile origin) throws IOException;
    }

    /** Appends to existing files, from {@code extent} on. */
    BackupWriter(Path directory, Path state, ResumeFile origin, BackupExtent extent, LogSources sources)
            throws IOException {
        this.state = state;
        this.origin = origin;
        this.extent = extent;
        this.sources = sources;
        order = new OrderWriter(
                directory,
                BackupFiles.orderOf(state),
                new OrderHeader(KeptState.checksumOf(state), extent.length(), OrderHeader.NONE));
    }

    /** Downloads a state from {@code server}, which is one of {@code sources}. */
    static BackupWriter download(SnapshotSource server, LogSources sources, Destination to, long bytesPerSecond)
            throws IOException, InterruptedException {
        HttpResponse<InputStream> response = server.ask("form=state" + sources.reader());
        try (InputStream body = response.body();
                DraftFile stateDraft = to.newDraft();
                DraftFile orderDraft = to.newDraft()) {
            String zxid = response.headers()
                    .firstValue("last_zxid")
                    .filter(text -> text.matches("0x[0-9a-f]{1,16}"))
                    .orElseThrow(() -> new IOException("the response has no valid last_zxid"))
                    .substring(2);
            String ensembleId = response.headers()
                    .firstValue("ensemble_id")
                    .filter(id -> id.matches("[0-9a-f-]+"))
                    .orElse(null);
            ViewIdentity view =
                    ViewIdentity.parse(response.headers().firstValue("view").orElse(null));
            int source = sources.indexOf(server);
            KeptState.Head head = KeptState.read(
                    WatchedInput.copied(WatchedInput.counted(body, new Pace(bytesPerSecond)::moved), stateDraft),
                    begun -> sources.begin(source, begun.position(), ensembleId, view),
                    chunk -> {});
            stateDraft.sync();
            orderDraft.write(
                    new OrderHeader(KeptState.checksumOf(stateDraft.path()), OrderHeader.BYTES, OrderHeader.NONE)
                            .encode());
            orderDraft.sync();

            Path state = to.path().resolve(BackupFiles.STATE + zxid);
            ResumeFile origin = new ResumeFile(head.timeMillis(), sources.readerId(), source, ensembleId, view);
            to.claim(state, origin);
            stateDraft.publish(state);
            orderDraft.publish(BackupFiles.orderOf(state));
            return new BackupWriter(
                    to.path(), state, origin, BackupExtent.ofState(BackupFiles.zxidOf(state), head), sources);
        }
    }

    static IOException nameIsTaken(Path state) {
        return new FileAlreadyExistsException(
                BackupFiles.orderOf(state).toString(),
                null,
                "belongs to another backup that started from the same state; use a separate directory for each backup");
    }

    Path state() {
        return state;
    }

    ResumeFile origin() {
        return origin;
    }

    /** What has been fsynced. */
    BackupExtent extent() {
        return extent;
    }

    String startMessage() {
        return "Saved the state up to zxid " + ZooKeeperData.hex(BackupFiles.zxidOf(state)) + " to " + state
                + "; later transactions go to " + order.file();
    }

    String gapMessage() {
        return "No server has the next log entries, so " + order.file() + " ends here and a new full backup starts. "
                + "Points in time between the two cannot be restored"
                + (sources.count() == 1 ? ". To avoid such gaps, list all servers in --server" : "");
    }

    /**
     * Appends the next segment, and pauses unless more is waiting.
     *
     * @param evenIfEmpty whether to record the time although nothing has happened
     * @return whether it appended one
     * @throws TargetException if the write fails. The next call repeats it
     * @throws RefusedException if no server will ever send the segment
     */
    boolean advance(boolean evenIfEmpty) throws TargetException, RefusedException, InterruptedException {
        KeptOrder segment = unwritten != null ? unwritten : sources.next(extent.position());
        boolean appended = false;
        if (segment != null
                && (evenIfEmpty || !segment.range().isEmpty() || System.nanoTime() - writtenNanos > IDLE_NANOS)) {
            unwritten = segment;
            order.append(segment);
            unwritten = null;
            writtenNanos = System.nanoTime();
            extent = extent.with(segment, order.length());
            appended = true;
        }
        if (segment == null || segment.isWhole() || segment.range().isEmpty()) {
            Thread.sleep(PAUSE_MILLIS);
        }
        return appended;
    }

    /** Records that {@code next} follows after a gap. */
    void continuedBy(BackupWriter next) throws TargetException {
        order.continuedAt(BackupFiles.zxidOf(next.state));
    }

    @Override
    public void close() throws IOException {
        order.close();
    }
}
