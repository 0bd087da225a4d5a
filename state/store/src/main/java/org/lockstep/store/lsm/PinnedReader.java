package org.lockstep.store.lsm;

import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.files.DataDirectoryException;

/** Reads a pinned {@link Version} on a thread of its own. */
@NullMarked
final class PinnedReader implements AutoCloseable {
    private final Versions.Pin pin;
    private final Function<Throwable, RuntimeException> report;
    private final Function<String, RuntimeException> aborted;

    /**
     * Takes over {@code pin}.
     *
     * @param report hears of failed reads, and returns what to throw
     * @param aborted makes the exception for reads after the pin has ended
     */
    PinnedReader(
            Versions.Pin pin,
            Function<Throwable, RuntimeException> report,
            Function<String, RuntimeException> aborted) {
        this.pin = pin;
        this.report = report;
        this.aborted = aborted;
    }

    Version version() {
        return pin.version;
    }

    <T extends @Nullable Object> T read(Function<Version, T> reading) {
        if (!pin.beginRead()) {
            throw aborted.apply("reading the state was aborted: it kept too much outdated data on the disk, or the"
                    + " state was closed; free up disk space, or try again under fewer writes");
        }
        try {
            return reading.apply(pin.version);
        } catch (DataDirectoryException | InternalError e) {
            throw report.apply(e);
        } finally {
            pin.endRead();
        }
    }

    @Override
    public void close() {
        pin.close();
    }
}
