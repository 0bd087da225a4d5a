package org.lockstep.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.lockstep.files.DataDirectoryException;
import org.lockstep.state.AclList;
import org.lockstep.state.Node;
import org.lockstep.store.common.NodeKeys;
import org.lockstep.store.common.NodeRecords;
import org.lockstep.wire.Acl;
import org.lockstep.wire.Id;
import org.lockstep.wire.Perms;

/** A record is split into head and data before its checksum is known. */
class NodeRecordsTest {
    private static final AclList CLOSED = AclList.of(
            List.of(new Acl(Perms.READ, new Id("ip", "127.0.0.1")), new Acl(Perms.ALL, new Id("sasl", null))));

    private final NodeRecords records = new NodeRecords(Path.of("state.manifest"));
    private final NodeKeys keys = new NodeKeys();

    @ParameterizedTest
    @CsvSource({"1, true, data", "1, true, ''", "1, true,", "1, false, data", "1, false,", "600, false, data"})
    void decodesASoundRecordAndRefusesEveryDamagedOne(int nameLength, boolean open, String text) {
        byte[] data = text == null ? null : text.getBytes(StandardCharsets.UTF_8);
        Node node = new Node(1, 2, 3, 4, 5, 6, 7, 8, 9, 10, open ? AclList.OPEN : CLOSED, data);
        byte[] record = encode(keys.set("/" + "n".repeat(nameLength)), node);

        Node decoded = records.decode(keys, ByteBuffer.wrap(record), null);
        assertArrayEquals(data, decoded.data);
        assertEquals(node.acl.entries(), decoded.acl.entries());
        assertArrayEquals(record, encode(keys, decoded));

        for (int at = 0; at < record.length; at++) {
            assertDamaged(ByteBuffer.wrap(record, 0, at));
            for (int bit = 0; bit < Byte.SIZE; bit++) {
                assertDamaged(ByteBuffer.wrap(record.clone()).put(at, (byte) (record[at] ^ 1 << bit)));
            }
        }
    }

    private byte[] encode(NodeKeys key, Node node) {
        ByteBuffer record = records.encode(key, node, null);
        return Arrays.copyOf(record.array(), record.limit());
    }

    private void assertDamaged(ByteBuffer value) {
        assertTrue(assertThrows(DataDirectoryException.class, () -> records.decode(keys, value, null))
                .isDamage());
    }
}
