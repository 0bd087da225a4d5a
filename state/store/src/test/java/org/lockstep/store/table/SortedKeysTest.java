package org.lockstep.store.table;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class SortedKeysTest {
    private static final byte[] ALPHABET = {0, 0, 0, 1, -1};

    private final Random random = new Random(1);

    @Test
    void findsTheSameKeyAsASortedSet() {
        for (int round = 0; round < 500; round++) {
            byte[] prefix = extended(new byte[0]);
            TreeSet<byte[]> keys = new TreeSet<>(Arrays::compareUnsigned);
            for (int i = random.nextInt(30); i >= 0; i--) {
                keys.add(extended(prefix));
            }
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            int[] ends = new int[keys.size()];
            int count = 0;
            for (byte[] key : keys) {
                bytes.writeBytes(key);
                ends[count++] = bytes.size();
            }
            SortedKeys sorted = new SortedKeys(ends, bytes.toByteArray());

            for (int i = 0; i < 100; i++) {
                byte[] wanted = extended(i % 2 == 0 ? prefix : Arrays.copyOf(prefix, random.nextInt(12)));
                assertEquals(keys.headSet(wanted, true).size() - 1, sorted.floor(extended(wanted), wanted.length));
            }
        }
    }

    private byte[] extended(byte[] start) {
        byte[] key = Arrays.copyOf(start, start.length + random.nextInt(12));
        for (int i = start.length; i < key.length; i++) {
            key[i] = ALPHABET[random.nextInt(ALPHABET.length)];
        }
        return key;
    }
}
