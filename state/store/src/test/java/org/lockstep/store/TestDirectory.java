package org.lockstep.store;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.lockstep.files.DataFiles;
import org.lockstep.files.DirectoryFormat;
import org.lockstep.store.lsm.TableFiles;

/** A data directory with a state but no log. */
public final class TestDirectory implements DataFiles {
    private final Path path;
    private volatile int markedLevel;
    private volatile boolean stateOpen;

    private TestDirectory(Path path) {
        this.path = path;
    }

    /** Creates a blank state, unless the directory has been opened before. */
    public static TestDirectory open(Path dataDir) {
        TestDirectory directory = new TestDirectory(dataDir.resolve(DirectoryFormat.NAME));
        if (Files.notExists(directory.path)) {
            try {
                Files.createDirectories(directory.path);
                TableFiles.writeBlankManifest(directory);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return directory;
    }

    @Override
    public String diskId() {
        return "00000000-0000-0000-0000-000000000001";
    }

    @Override
    public String bootId() {
        return "boot";
    }

    @Override
    public Path path() {
        return path;
    }

    @Override
    public Path logPath() {
        return path;
    }

    @Override
    public void stateOpened() {
        stateOpen = true;
    }

    @Override
    public void stateClosed() {
        stateOpen = false;
    }

    @Override
    public void requireStateClosed() {
        if (stateOpen) {
            throw new IllegalStateException("the state is open");
        }
    }

    @Override
    public void markFeatureLevel(int level) {
        markedLevel = Math.max(markedLevel, level);
    }

    /** The highest level that this object was marked with, or 0. */
    int markedLevel() {
        return markedLevel;
    }
}
