package org.lockstep.compat.soak;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.curator.framework.CuratorFramework;

/** Overwrites values of up to 1 MB, some often and some rarely. A read must return the last acknowledged value. */
final class LargeValues implements Workload {
    static final String ROOT = "/large";

    private static final int KEYS = 64;
    private static final int MAX_BYTES = 1_000_000;

    private final List<CuratorFramework> clients;
    private final Random random;
    /** The seed of each key's value. */
    private final Map<String, Long> acknowledged = new HashMap<>();

    LargeValues(List<CuratorFramework> clients, long seed) {
        this.clients = clients;
        random = new Random(seed);
    }

    @Override
    public boolean step() throws Exception {
        String path = ROOT + "/" + (int) (KEYS * Math.pow(random.nextDouble(), 4));
        if (acknowledged.containsKey(path)) {
            verify(path);
        }
        long seed = random.nextLong();
        anyClient().create().orSetData().forPath(path, value(seed));
        acknowledged.put(path, seed);
        return true;
    }

    @Override
    public void check() throws Exception {
        for (String path : acknowledged.keySet()) {
            verify(path);
        }
    }

    private void verify(String path) throws Exception {
        byte[] found = anyClient().getData().forPath(path);
        assertArrayEquals(value(acknowledged.get(path)), found, path + " lacks its last acknowledged value");
    }

    private CuratorFramework anyClient() {
        return clients.get(random.nextInt(clients.size()));
    }

    /** A third of the values have 64 KiB or more, and so go to segments and value files. */
    private static byte[] value(long seed) {
        Random bytes = new Random(seed);
        byte[] value = new byte[(int) (MAX_BYTES * Math.pow(bytes.nextDouble(), 7))];
        bytes.nextBytes(value);
        return value;
    }
}
