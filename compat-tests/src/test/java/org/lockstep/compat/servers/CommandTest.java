package org.lockstep.compat.servers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class CommandTest {
    @Test
    void aCommandThatKeepsItsOutputOpenTimesOut() {
        IOException e = assertThrows(IOException.class, () -> Command.output(Duration.ofMillis(50), "sleep", "60"));
        assertEquals("[sleep, 60] does not end", e.getMessage());
    }

    @Test
    void outputLargerThanAPipeIsReturnedWhole() throws IOException {
        assertEquals(50_000, Command.output("seq", "50000").lines().count());
    }
}
