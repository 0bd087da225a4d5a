package org.lockstep.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.log.Fixtures.SMALL;
import static org.lockstep.log.Fixtures.at;
import static org.lockstep.log.Fixtures.openLog;
import static org.lockstep.log.Fixtures.slots;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.lockstep.ensemble.core.Position;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.files.FeatureLevelMark;
import org.lockstep.fsync.FsyncPolicy;
import org.lockstep.log.order.LmdbLog;

/** A server with a separate dataLogDir moves the data of another history aside. */
class OtherHistoryTest {
    private static final String NAME = "lockstep-3";

    @TempDir
    Path data;

    @TempDir
    Path logs;

    /** The steps of the move, each of which can be the last before a crash. */
    enum Step {
        LOG_MOVED,
        FOLDER_CREATED,
        STATE_MOVED,
        NEW_LOG_CREATED,
        DONE
    }

    @ParameterizedTest
    @EnumSource
    void theNextStartFinishesTheMoveAndBothHalvesCanBePutBack(Step last) throws IOException {
        String oldDisk;
        try (DataDirectory directory = DataDirectory.openMember(data, logs, SMALL)) {
            oldDisk = directory.diskId();
            directory.markFeatureLevel(SharedSettings.LEVEL_HISTORIES);
            try (LmdbLog log = openLog(directory, FsyncPolicy.DURABLE)) {
                log.secure(slots(1, 1, 4, 100));
            }
            directory.replaceHistory(SMALL);
        }
        undoStepsAfter(last);

        try (DataDirectory directory = DataDirectory.openMember(data, logs, SMALL);
                LmdbLog log = openLog(directory, FsyncPolicy.DURABLE)) {
            assertNotEquals(oldDisk, directory.diskId());
            assertTrue(directory.isReplacement());
            assertEquals(Position.START, log.last());
        }

        for (Path volume : List.of(data, logs)) {
            DirectoryReplacement.deleteTree(volume.resolve(NAME));
            Files.move(movedAside(volume), volume.resolve(NAME));
        }
        try (DataDirectory directory = DataDirectory.openMember(data, logs, SMALL);
                LmdbLog log = openLog(directory, FsyncPolicy.DURABLE)) {
            assertEquals(oldDisk, directory.diskId());
            assertEquals(at(1, 3), log.last());
        }
    }

    private void undoStepsAfter(Step last) throws IOException {
        Path draft = data.resolve(NAME + ".new");
        Path old = movedAside(data);
        if (last.compareTo(Step.DONE) < 0) {
            Files.move(data.resolve(NAME), draft);
            FeatureLevelMark.write(data, SharedSettings.LEVEL_HISTORIES);
        }
        if (last.compareTo(Step.NEW_LOG_CREATED) < 0) {
            DirectoryReplacement.deleteTree(logs.resolve(NAME));
            DirectoryReplacement.deleteTree(draft);
        }
        if (last.compareTo(Step.STATE_MOVED) < 0) {
            Files.move(old, data.resolve(NAME));
        }
        if (last.compareTo(Step.FOLDER_CREATED) < 0) {
            Files.delete(old.getParent());
        }
    }

    private static Path movedAside(Path volume) throws IOException {
        try (Stream<Path> entries = Files.list(volume)) {
            List<Path> folders =
                    entries.filter(entry -> Files.exists(entry.resolve(NAME))).toList();
            assertEquals(1, folders.size(), folders::toString);
            assertTrue(folders.get(0).getFileName().toString().startsWith("other-history-"), folders::toString);
            return folders.get(0).resolve(NAME);
        }
    }

    @Test
    void otherHistoriesDoNotCountAsRepeatedDamage() {
        try (DataDirectory directory = DataDirectory.openMember(data, logs, SMALL)) {
            for (int i = 0; i < 9; i++) {
                directory.replaceHistory(SMALL);
            }
            directory.replaceDisk(SMALL, "a test says so");
            assertEquals(10, directory.setAsideCount());
        }
    }
}
