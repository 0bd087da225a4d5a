package org.lockstep.store;

import java.nio.file.Files;
import java.nio.file.Path;
import org.lockstep.store.common.ReceivedState;

/** A program that imports a state and dies in the middle, as kill -9 has it: nothing is closed. */
final class HaltedImport {
    static final int EXIT_CODE = 9;

    private HaltedImport() {}

    /** Arguments: the data directory, the directory with the chunks, how many chunks to take. */
    public static void main(String[] args) throws Exception {
        TestDirectory directory = TestDirectory.open(Path.of(args[0]));
        Path chunks = Path.of(args[1]);
        ReceivedState target = StateFiles.receive(directory, Files.readAllBytes(chunks.resolve("0")));
        for (long i = 1; i <= Long.parseLong(args[2]); i++) {
            target.write(Files.readAllBytes(chunks.resolve(String.valueOf(i))));
        }
        Runtime.getRuntime().halt(EXIT_CODE);
    }
}
