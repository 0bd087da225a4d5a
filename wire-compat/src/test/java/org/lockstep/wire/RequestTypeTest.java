package org.lockstep.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.lang.reflect.Field;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RequestTypeTest {
    @Test
    void eachNumberOfARequestHasTheTypeOfItsName() throws IllegalAccessException {
        Set<String> noRequests = Set.of("NOTIFICATION", "ERROR", "CHECK");
        for (Field number : OpCode.class.getFields()) {
            String expected = noRequests.contains(number.getName()) ? "UNKNOWN" : number.getName();
            assertEquals(expected, RequestType.of(number.getInt(null)).name());
        }
    }

    @Test
    void clientsGetNowhereWithOtherNumbersOrThoseOfServers() {
        for (int opcode : new int[] {Integer.MIN_VALUE, -5000, -500, 10, 108, Integer.MAX_VALUE, OpCode.CREATE_SESSION}) {
            assertFalse(RequestType.of(opcode).isFromClients(), "opcode " + opcode);
        }
        for (int opcode = -1100; opcode <= -1000; opcode++) {
            assertEquals(opcode == OpCode.MIGRATE, RequestType.of(opcode).isFromClients(), "opcode " + opcode);
        }
    }
}
