package org.lockstep.store.common;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.files.DataFiles;
import org.lockstep.files.GuardedFiles;
import org.lockstep.files.OwnerOnly;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whether an open state has been checked or found damaged, in either format. Any thread.
 *
 * <p>The length of a file counts the processes in a row that have died with a state that was not checked yet. A
 * damaged page can take LMDB, and the process with it, down before the check comes to it; that must not go on for
 * ever. Never flushed: what a power loss forgets of it costs one more attempt.
 */
@NullMarked
public final class StateHealth {
    private static final Logger LOG = LoggerFactory.getLogger(StateHealth.class);
    /** One death may have any reason, and the start behind it is to be quick. */
    private static final int DEATHS_MAX = 2;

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
        return file.toFile().length() >= DEATHS_MAX;
    }

    /** This process counts as dead until {@link #clearMark}. */
    public void markUnchecked() {
        add(1);
    }

    /** Damage was found: the next start is not to serve from that file first. */
    public void reportDamage(DataDirectoryException damage) {
        damaged = true;
        if (!isSuspect()) {
            add(DEATHS_MAX);
        }
        damageListener.accept(damage);
    }

    void reportSuspicion(Throwable symptom) {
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

    private void add(int deaths) {
        try {
            GuardedFiles.run(
                    file, () -> Files.write(OwnerOnly.ensureFile(file), new byte[deaths], StandardOpenOption.APPEND));
        } catch (IOException e) {
            LOG.warn("Cannot write {}: {}", file, e.toString());
        }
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
