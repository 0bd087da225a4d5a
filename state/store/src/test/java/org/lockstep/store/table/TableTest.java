package org.lockstep.store.table;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.files.IoBudget;

@EnabledOnOs(OS.LINUX)
class TableTest {
    private static byte[] key(int number) {
        return ByteBuffer.allocate(32).putInt(number).array();
    }

    @Test
    void aScanReadsNothingBeyondItsMissingBlocks(@TempDir Path temp) throws IOException {
        Path file = temp.resolve("table");
        Pacing pacing = new Pacing(new IoBudget(), () -> true);
        try (TableWriter writer = new TableWriter(file, 1, new TableWriter.Layout(2048, 1, 0), pacing)) {
            for (int i = 0; i < 5000; i++) {
                writer.add(key(i), ByteBuffer.allocate(100));
            }
            try (Table table = writer.finish()) {
                byte[] content = Files.readAllBytes(file);
                for (int keys = 1; keys < 2000; keys += 37) {
                    Files.write(file, new byte[0]); // empties the page cache
                    FileRange missing = table.missingBlocks(key(0), key(keys), 1000);
                    Files.write(file, Arrays.copyOf(content, (int) missing.end()));

                    MergedCursor cursor = new MergedCursor(List.of(table), key(0), key(keys), null);
                    int found = 0;
                    while (cursor.next() != null) {
                        found++;
                    }
                    assertEquals(keys, found);
                }
            }
        }
    }
}
