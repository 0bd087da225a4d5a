package org.lockstep.migration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CapacityCheckTest {
    @ParameterizedTest
    @CsvSource({
        "1000, 1000, 100, false, false",
        "30000, 1000, 100, true, false",
        "70000, 1000, 100, true, true",
        "1000, 1000001, 100, true, true",
        "1000, 1000, 700, true, false",
        "1000, 1000, 1100, true, true"
    })
    void warnsIfAFailureWouldExceedALimitAndRefusesIfNothingFits(
            long watchesEach, long ephemeralBytes, long connectionsEach, boolean warns, boolean refuses) {
        Map<String, Long> old = CapacityCheck.parse("""
                zk_server_state\tleader
                zk_znode_count\t100
                zk_watch_count\t%s
                zk_num_alive_connections\t%s
                """.formatted(watchesEach, connectionsEach));
        Map<String, Long> young = Map.of(
                "zk_quorum_size", 3L,
                "zk_memory_watches_limit_bytes", 1_000_000L,
                "zk_memory_ephemerals_bytes", ephemeralBytes,
                "zk_memory_ephemerals_limit_bytes", 1_000_000L,
                "zk_max_file_descriptor_count", 1024L);
        CapacityCheck check = new CapacityCheck(List.of(old), 3, List.of(young), 1);
        assertEquals(
                warns,
                check.lines().toString().contains("WARNING"),
                check.lines().toString());
        assertEquals(refuses, check.isExceeded());
    }

    @Test
    void saysWhenItCannotCheck() {
        CapacityCheck check = new CapacityCheck(List.of(), 3, List.of(), 3);
        assertFalse(check.isExceeded());
        assertTrue(check.lines().get(0).contains("mntr"));
    }
}
