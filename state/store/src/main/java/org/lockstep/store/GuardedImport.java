package org.lockstep.store;

import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.lockstep.files.DataFiles;
import org.lockstep.files.DiskSpace;
import org.lockstep.files.FreeBytes;
import org.lockstep.state.IncomingState;
import org.lockstep.state.StateDoesNotFitException;
import org.lockstep.store.common.StateChunks;

/**
 * Receives a state without filling the disk. It checks the announced size before it writes anything, and the free space
 * before each chunk, because that size is an estimate and other programs may write too.
 */
@NullMarked
final class GuardedImport implements IncomingState {
    private static final long MEBIBYTE = 1 << 20;

    private final DataFiles directory;
    private final byte[] mark;
    private final long announcedBytes;
    private final long marginBytes;
    private final long extraMarginBytes;
    private final long ownBytes;
    private final IncomingState target;

    /**
     * @param space says what must stay free
     * @param ownBytes what deleting this server's own state would free
     * @throws StateDoesNotFitException also from {@link #write}
     */
    GuardedImport(DataFiles directory, byte[] header, DiskSpace space, long ownBytes, Supplier<IncomingState> open) {
        this.directory = directory;
        this.mark = StateChunks.Header.decode(header).mark();
        this.announcedBytes = StateChunks.Header.sizeIn(header);
        this.marginBytes = space.transferMarginBytes();
        this.extraMarginBytes = space.replacementMarginBytes() - marginBytes;
        this.ownBytes = ownBytes;
        StateFiles.discardReceived(directory);
        if (announcedBytes + marginBytes > freeBytes()) {
            throw doesNotFit(announcedBytes);
        }
        target = open.get();
    }

    private long freeBytes() {
        return FreeBytes.at(directory.path());
    }

    @Override
    public void write(byte[] part) {
        long leftBytes = freeBytes();
        if (part.length + marginBytes > leftBytes) {
            target.close();
            StateFiles.discardReceived(directory);
            throw doesNotFit(Math.max(announcedBytes, freeBytes() - leftBytes + part.length));
        }
        target.write(part);
    }

    private StateDoesNotFitException doesNotFit(long stateBytes) {
        long freeBytes = freeBytes();
        long neededBytes = stateBytes + marginBytes;
        String message = "the copy needs " + (announcedBytes == 0 ? "at least " : "")
                + (neededBytes + MEBIBYTE - 1) / MEBIBYTE + " MB of free space in " + directory.path() + ", but only "
                + freeBytes / MEBIBYTE + " MB are free";
        boolean fitsInstead =
                announcedBytes > 0 && ownBytes > 0 && neededBytes - ownBytes + extraMarginBytes <= freeBytes;
        return new StateDoesNotFitException(message, mark, fitsInstead);
    }

    @Override
    public boolean isWhole() {
        return target.isWhole();
    }

    @Override
    public byte[] mark() {
        return target.mark();
    }

    @Override
    public void close() {
        target.close();
    }
}
