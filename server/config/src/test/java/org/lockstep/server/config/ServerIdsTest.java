package org.lockstep.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Server lists with ids of any size. */
class ServerIdsTest {
    private static final String SMALL = "server.1=a:1:2,server.2=b:1:2";

    private static void assertRefused(String reason, Executable action) {
        String message = assertThrows(ConfigException.class, action).getMessage();
        assertTrue(message.contains(reason), message);
    }

    @Test
    void aliasesAreStoredAndMustNotChange() {
        assertEquals(Integer.MAX_VALUE, ServerIds.internal(Integer.MAX_VALUE));
        assertEquals(1_168_013_106, ServerIds.internal(192_168_001_010L));
        assertEquals(1_999_999_930, ServerIds.internal(-7));
    }

    @Test
    void twoIdsWithOneAliasAreRefused() throws ConfigException {
        String one = SMALL + ",server.192168001010=c:1:2";
        String other = "server.1168013106=d:1:2;3";
        assertRefused("give one of them another id", () -> ServerList.read(one + "," + other));
        List<EnsembleServer> now = ServerList.read(one);
        assertRefused("give one of them another id", () -> ServerList.change(now, other, null, null, 1));
    }

    @Test
    void aListHasNoMoreServersThanAViewRecordHolds() {
        String observers = IntStream.rangeClosed(3, 256)
                .mapToObj(id -> ",server." + id + "=h" + id + ":1:2:observer")
                .collect(Collectors.joining());
        assertRefused("the maximum is 255", () -> ServerList.read(SMALL + observers));
    }
}
