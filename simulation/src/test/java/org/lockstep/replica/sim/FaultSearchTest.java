package org.lockstep.replica.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An error in the run must not be taken for a detected fault, even if any violation would be accepted. */
@Tag("slow")
class FaultSearchTest {
    @Tag("planted")
    @ParameterizedTest
    @ValueSource(classes = {NoClassDefFoundError.class, UnsupportedOperationException.class})
    void anErrorFailsTheSearch(Class<?> error) {
        String original = "slotCount = 0;";
        String faulty = "if (true) { throw new " + error.getName() + "(); }";
        FaultSearch search =
                new FaultSearch(FaultSearch.Mode.COLD_RESTART, PlantedFault.REPLICA, "replay/Replay", original, faulty);

        Throwable thrown = assertThrows(AssertionError.class, () -> search.assertDetected(".*"));

        while (thrown.getCause() != null) {
            thrown = thrown.getCause();
        }
        assertEquals(error, thrown.getClass());
    }
}
