package org.lockstep.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeParseException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code --to-time} takes the times that other commands and the logs print. */
class RestoreTimeTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "2026-02-28T13:45:00Z",
                "2026-02-28T19:15:00.000+05:30",
                "2026-02-28T05:45-08:00",
                "2026-02-28T14:45:00+0100",
                "2026-02-28 14:45:00+01"
            })
    void takesAnOffset(String time) {
        assertEquals(Instant.parse("2026-02-28T13:45:00Z"), RestoreCommand.parseTime(time));
    }

    @ParameterizedTest
    @ValueSource(strings = {"2026-02-28T13:45:00.250", "2026-02-28 13:45:00,250"})
    void isLocalWithoutOne(String time) {
        assertEquals(
                LocalDateTime.parse("2026-02-28T13:45:00.250"),
                LocalDateTime.ofInstant(RestoreCommand.parseTime(time), ZoneId.systemDefault()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"2026-02-28T24:00:00Z", "2026-02-28T24:00:00.000Z"})
    void takesTheEndOfADay(String time) {
        assertEquals(Instant.parse("2026-03-01T00:00:00Z"), RestoreCommand.parseTime(time));
    }

    @ParameterizedTest
    @ValueSource(strings = {"2026-02-30T13:45:00", "2026-02-28", "2026-02-28T13:45:00 CET"})
    void doesNotGuess(String time) {
        assertThrows(DateTimeParseException.class, () -> RestoreCommand.parseTime(time));
    }
}
