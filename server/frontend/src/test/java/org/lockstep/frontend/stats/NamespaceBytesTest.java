package org.lockstep.frontend.stats;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Set;
import org.junit.jupiter.api.Test;
import org.lockstep.frontend.stats.NamespaceBytes.Total;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;

class NamespaceBytesTest {
    private final NamespaceBytes namespaces = new NamespaceBytes();

    private void read(String path) {
        byte[] request = new JuteWriter().writeString(path).writeBoolean(false).toByteArray();
        namespaces.add(OpCode.GET_DATA, request, 0, request.length, 10);
    }

    @Test
    void sumsByTheFirstName() {
        for (String path : new String[] {"/a", "/a/b/c", "/ab", "/", "", "relative"}) {
            read(path);
        }
        assertEquals(
                Set.of(new Total("a", 2, 20), new Total("ab", 1, 10), new Total("/", 1, 10)),
                Set.copyOf(namespaces.totals()));
    }

    @Test
    void namesBeyondTheLimitsShareOneEntry() {
        read("/" + "x".repeat(NamespaceBytes.NAME_BYTES_MAX + 1));
        for (int i = 0; i < NamespaceBytes.NAMESPACES_MAX + 5; i++) {
            read("/n" + i);
        }
        read("/n0");
        assertEquals(NamespaceBytes.NAMESPACES_MAX + 1, namespaces.totals().size());
        assertTrue(namespaces.totals().containsAll(Set.of(new Total("/", 6, 60), new Total("n0", 2, 20))));
    }
}
