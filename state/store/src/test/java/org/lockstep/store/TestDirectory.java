package org.lockstep.store;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.lockstep.files.DataFiles;
import org.lockstep.files.DirectoryFormat;

/** A data directory with a state but no log. */
public final class TestDirectory implements DataFiles {
    private final Path path;
    private volatile int featureLevel = 1;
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
                StateFiles.createBlank(directory);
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
        featureLevel = Math.max(featureLevel, level);
    }

    @Override
    public int featureLevel() {
        return featureLevel;
    }
}
