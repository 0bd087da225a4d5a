package org.lockstep.files;

import java.io.IOException;
import java.nio.file.Path;
import java.util.UUID;

/** A data directory that this process holds, as the log and the state see it: where their files are, and whose. */
public interface DataFiles {
    String LOG_FILE = "log.mdb";
    String MANIFEST_FILE = "state.manifest";

    /** The random name of this disk, made when the directory was. */
    String diskId();

    /** Names the time since the machine was started. */
    String bootId();

    /** The directory that holds the state, and the log too unless it has one of its own. */
    Path path();

    /** The directory that holds the log. */
    Path logPath();

    /** The state is open from now on. Only a running server's directory keeps track of that. */
    default void stateOpened() {}

    /** It is open no more. */
    default void stateClosed() {}

    /** Throws while the state is open. */
    default void requireStateClosed() {}

    /** Makes older releases refuse this directory if they cannot read data of this feature level. Comes before such data. */
    default void markFeatureLevel(int level) {}

    /** The disk's id in short, for records that carry it. */
    default long shortDiskId() {
        return UUID.fromString(diskId()).getMostSignificantBits();
    }

    /** The main log. */
    default Path logFile() {
        return logPath().resolve(LOG_FILE);
    }

    /** One of the tail's two files, 0 or 1. */
    default Path tailFile(int number) {
        return logPath().resolve("tail." + number);
    }

    /** Says in which boot a tail was written that is not flushed. */
    default Path tailBootFile() {
        return logPath().resolve("tail.boot");
    }

    /** Lists the tables that hold the znodes and sessions. */
    default Path manifestFile() {
        return path().resolve(MANIFEST_FILE);
    }

    /** What the log and the state share. Offline tools have no log to yield to. */
    default IoBudget ioBudget() {
        return new IoBudget();
    }

    /** Keeps this directory's files restorable, if this process has locked it. */
    default HeldFiles heldFiles() {
        return DirectoryLock.heldFilesIn(path().getParent());
    }

    /** What to throw when {@code doing} has failed here. */
    default DataDirectoryException unusable(String doing, IOException e) {
        return DataDirectoryException.unusable("dataDir", path().getParent(), doing, e);
    }
}
