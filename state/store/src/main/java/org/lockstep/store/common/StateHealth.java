package org.lockstep.store.common;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.files.DataFiles;
import org.lockstep.files.GuardedFiles;
import org.lockstep.files.OwnerOnly;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whether an open state has been checked or found damaged. Any thread.
 *
 * <p>A file marks a damaged state, so that the next start checks it before it serves. The file is never fsynced.
 */
@NullMarked
public final class StateHealth {
    private static final Logger LOG = LoggerFactory.getLogger(StateHealth.class);
    /** Earlier releases left a shorter file for a state that was merely not checked yet. */
    private static final int MARK_BYTES = 2;

    private final Path file;
    private volatile Consumer<DataDirectoryException> damageListener = damage -> {};
    private volatile Consumer<Throwable> suspicionListener = symptom -> {};
    private volatile boolean checked;
    private volatile boolean damaged;

    public StateHealth(DataFiles directory) {
        file = directory.path().resolve("state.unchecked");
    }

    /** Whether the state is to be checked before it is used. */
    public boolean isSuspect() {
        return file.toFile().length() >= MARK_BYTES;
    }

    /** Damage was found: the next start is not to serve from that file first. */
    public void reportDamage(DataDirectoryException damage) {
        damaged = true;
        try {
            GuardedFiles.run(file, () -> Files.write(OwnerOnly.ensureFile(file), new byte[MARK_BYTES]));
        } catch (IOException e) {
            LOG.warn("Cannot write {}: {}", file, e.toString());
        }
        damageListener.accept(damage);
    }

    public void reportSuspicion(Throwable symptom) {
        suspicionListener.accept(symptom);
    }

    /** The listener hears of damage on the thread that finds it, before it is thrown. */
    public void onDamage(Consumer<DataDirectoryException> listener) {
        damageListener = listener;
    }

    /** The listener hears of failed reads that damage may have caused. A check can tell. */
    public void onSuspicion(Consumer<Throwable> listener) {
        suspicionListener = listener;
    }

    /** Whether damage has been found since the state was opened. */
    public boolean isDamaged() {
        return damaged;
    }

    /** Whether everything has been checked since the state was opened. */
    public boolean isChecked() {
        return checked;
    }

    public void setChecked(boolean value) {
        checked = value;
    }

    /** The next start need not check first, unless damage has been found. */
    public void clearMark() {
        if (damaged) {
            return;
        }
        try {
            GuardedFiles.deleteIfExists(file);
        } catch (IOException e) {
            LOG.warn("Cannot delete {}: {}", file, e.toString());
        }
    }
}
