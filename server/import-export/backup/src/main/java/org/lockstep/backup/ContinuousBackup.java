package org.lockstep.backup;

import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpResponse;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.lockstep.backup.SnapshotSource.RefusedException;
import org.lockstep.ensemble.core.Position;
import org.lockstep.wire.IoErrors;
import org.lockstep.zkfiles.io.Pace;
import org.lockstep.zkfiles.io.WatchedInput;

/**
 * Keeps the state of a running ensemble as it is now, and from then on everything that changes it. {@link PastState} makes of both what
 * the state was at any moment since.
 */
public final class ContinuousBackup {
    private static final long PAUSE_MILLIS = 1000;
    private static final int PAUSES_AFTER_STATE = 10;
    /** Where nothing changes, that is written down from time to time. */
    private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final List<SnapshotSource> servers;
    private final Path directory;
    private final long bytesPerSecond;
    private final Consumer<String> log;
    private final LogSources sources;
    /** What this backup writes what follows to; null before there is a state. */
    private OrderWriter order;

    /** @param server {@code HOST:PORT} of its admin server */
    public ContinuousBackup(String server, Path directory, long bytesPerSecond) {
        this(List.of(new SnapshotSource(server)), directory, bytesPerSecond, System.err::println);
    }

    /**
     * @param servers of one ensemble, at most {@link KeptOrder#SOURCES_MAX}
     * @param log receives messages for the operator, from several threads
     */
    public ContinuousBackup(List<SnapshotSource> servers, Path directory, long bytesPerSecond, Consumer<String> log) {
        this.servers = List.copyOf(servers);
        this.directory = directory;
        this.bytesPerSecond = bytesPerSecond;
        this.log = log;
        this.sources = new LogSources(this.servers, log);
    }

    /**
     * Goes on until {@code over}, also while the servers are away. When all have forgotten meanwhile what comes next, another state
     * is saved, and kept up to date.
     *
     * @throws IOException when there is nothing to begin with, the servers refuse, or the directory cannot be written
     */
    public void run(BooleanSupplier over) throws IOException, InterruptedException {
        Files.createDirectories(directory);
        try (sources) {
            follow(saveState(), over);
            while (!over.getAsBoolean()) {
                Position from = saveStateAgain(over);
                if (from != null) {
                    follow(from, over);
                }
            }
        } finally {
            if (order != null) {
                order.close();
            }
        }
    }

    /** Null when no server can send one now. */
    private Position saveStateAgain(BooleanSupplier over) throws IOException, InterruptedException {
        try {
            return saveState();
        } catch (TargetException | FileSystemException e) {
            throw e;
        } catch (IOException e) {
            if (e instanceof RefusedException refused && refused.isDenied()) {
                throw e;
            }
            log.accept("Cannot fetch a new state (" + IoErrors.reason(e) + "); retrying");
            for (int i = 0; i < PAUSES_AFTER_STATE && !over.getAsBoolean(); i++) {
                Thread.sleep(PAUSE_MILLIS); // a state is much to ask for
            }
            return null;
        }
    }

    private Position saveState() throws IOException, InterruptedException {
        return SnapshotSource.fromAny(servers, log, this::saveState);
    }

    /** Only what has come whole gets its name. Returns where the state stands. */
    private Position saveState(SnapshotSource server) throws IOException, InterruptedException {
        HttpResponse<InputStream> response = server.ask("form=state" + sources.reader());
        try (InputStream in = response.body(); DraftFile state = new DraftFile(directory); DraftFile first = new DraftFile(directory)) {
            String zxid = response.headers().firstValue("last_zxid").filter(text -> text.matches("0x[0-9a-f]{1,16}"))
                    .orElseThrow(() -> new IOException("the response has no valid last_zxid")).substring(2);
            Path stateFile = directory.resolve(BackupFiles.STATE + zxid);
            Path orderFile = BackupFiles.orderOf(stateFile);
            boolean replacesOwn = order != null && order.file().equals(orderFile); // it had the same state, and no change of it
            if (!replacesOwn && Files.exists(orderFile)) {
                throw new FileAlreadyExistsException(orderFile.toString(), null,
                        "belongs to another backup that started from the same state; use a separate directory for each backup");
            }
            String ensembleId = response.headers().firstValue("ensemble_id").filter(id -> id.matches("[0-9a-f-]+")).orElse(null);
            ViewIdentity view = ViewIdentity.parse(response.headers().firstValue("view").orElse(null));
            KeptState.Head head = KeptState.read(WatchedInput.copied(WatchedInput.counted(in, new Pace(bytesPerSecond)::moved), state),
                    begun -> sources.begin(servers.indexOf(server), begun.position(), ensembleId, view), chunk -> { });
            state.sync();
            OrderHeader header = new OrderHeader(KeptState.checksumOf(state.path()), OrderHeader.BYTES, OrderHeader.NONE);
            first.write(header.encode());
            first.sync();
            state.publish(stateFile);
            first.publish(orderFile);
            try (OrderWriter before = order) {
                order = new OrderWriter(directory, orderFile, header);
                if (before != null && !replacesOwn) {
                    before.continuedAt(Long.parseUnsignedLong(zxid, 16));
                }
            }
            log.accept("Saved the state up to zxid 0x" + zxid + " to " + stateFile + "; later transactions go to " + orderFile);
            return head.position();
        }
    }

    /** Saves what follows a state for as long as some server knows. */
    private void follow(Position from, BooleanSupplier over) throws IOException, InterruptedException {
        Position after = from;
        long writtenNanos = System.nanoTime() - SILENCE_NANOS;
        try {
            while (!over.getAsBoolean()) {
                KeptOrder part = sources.next(after);
                if (part != null && (!part.range().isEmpty() || System.nanoTime() - writtenNanos > SILENCE_NANOS)) {
                    order.append(part);
                    writtenNanos = System.nanoTime();
                    after = part.range().last();
                }
                if (part == null || part.isWhole() || part.range().isEmpty()) {
                    Thread.sleep(PAUSE_MILLIS);
                }
            }
        } catch (RefusedException e) {
            if (!e.isGone()) {
                throw e;
            }
            log.accept("No server has the next log entries, so " + order.file() + " ends here and a new full backup starts. "
                    + "Points in time between the two cannot be restored"
                    + (servers.size() == 1 ? ". To avoid such gaps, list all servers in --server" : ""));
        }
    }
}
