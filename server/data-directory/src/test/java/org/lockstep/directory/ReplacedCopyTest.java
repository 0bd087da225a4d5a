package org.lockstep.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.lockstep.log.Fixtures.SMALL;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A server moves the files of another server aside. */
class ReplacedCopyTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyACopyFromAnEnsembleRulesOutANewEnsembleEvenAfterACrash(boolean hadJoined, @TempDir Path data)
            throws IOException {
        try (DataDirectory directory = DataDirectory.openMember(data, data, SMALL)) {
            directory.replaceCopy(SMALL, 4, hadJoined);
            assertEquals(hadJoined, directory.isReplacement());
        }
        // As if the server had died before it created the new directory.
        DirectoryReplacement.deleteTree(data.resolve("lockstep-3"));
        try (DataDirectory directory = DataDirectory.openMember(data, data, SMALL)) {
            assertEquals(hadJoined, directory.isReplacement());
        }
    }
}
