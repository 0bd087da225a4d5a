package org.lockstep.bench.load;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.client.BenchClient;
import org.lockstep.bench.client.BulkWriter;
import org.lockstep.state.AclList;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;

/**
 * A large tree that keeps changing, as under a database's replicated tables. Its znodes have 100 random bytes and
 * hashed names below 2,000 parents. They are numbered in the order of their creation, and the oldest are deleted first.
 */
@NullMarked
public final class ChurnTree {
    public static final int VALUE_BYTES = 100;

    private static final int PATH_BYTES_MAX = 32;
    static final int REQUEST_BYTES_MAX = PATH_BYTES_MAX + VALUE_BYTES + 64;

    private static final String ROOT = "/churn";
    private static final int PARENTS = 2000;
    private static final int SORTED_ZNODES_MAX = 10_000_000;
    private static final int TIMEOUT_MILLIS = 30_000;
    private static final byte[] HEX_DIGITS = "0123456789abcdef".getBytes(StandardCharsets.US_ASCII);
    private static final int NAME_BYTES = 16;
    private static final byte[] OPEN_ACL_AND_MODE =
            new JuteWriter().writeAcls(AclList.OPEN.entries()).writeInt(0).toByteArray();

    private final List<InetSocketAddress> servers;
    private final byte[][] prefixes = new byte[PARENTS][];
    /** Without a seed, so that no copy asks for the znodes that another has brought into the cache. */
    private final SplittableRandom random = new SplittableRandom();

    private final byte[] scratch = new byte[PATH_BYTES_MAX];
    private long oldest;
    private long next;

    /** Creates the parents. */
    public ChurnTree(List<InetSocketAddress> servers) throws IOException {
        this(servers, 0, 0);
        try (BenchClient client = connect();
                BulkWriter bulk = client.bulk()) {
            bulk.create(ROOT, new byte[0]);
            for (int parent = 0; parent < PARENTS; parent++) {
                bulk.create(parentPath(parent), new byte[0]);
            }
        }
    }

    private ChurnTree(List<InetSocketAddress> servers, long oldest, long next) {
        this.servers = servers;
        this.oldest = oldest;
        this.next = next;
        Arrays.setAll(prefixes, parent -> (parentPath(parent) + "/").getBytes(StandardCharsets.US_ASCII));
    }

    /** A tree that has grown to this size and not changed since. It has no servers until {@link #at} names them. */
    public static ChurnTree grownTo(int znodes) {
        return new ChurnTree(List.of(), 0, znodes);
    }

    /** A copy of this object for servers that have the tree as it is now. */
    public ChurnTree at(List<InetSocketAddress> newServers) {
        return new ChurnTree(newServers, oldest, next);
    }

    /**
     * Gets or sets of random znodes, for a thread of their own.
     *
     * @param first the position of the first of these znodes, counted from the oldest
     */
    public Workload requests(int opcode, long first, long count) {
        ChurnTree copy = at(servers);
        return new Workload(REQUEST_BYTES_MAX, 0, (out, connection, xid) -> {
            copy.putRequest(out, xid, opcode, copy.oldest + first + copy.random.nextLong(count));
        });
    }

    public long size() {
        return next - oldest;
    }

    public void growTo(int znodes) throws IOException {
        byte[] value = new byte[VALUE_BYTES];
        try (BenchClient client = connect();
                BulkWriter bulk = client.bulk()) {
            while (size() < znodes) {
                long[] batch = byParent(next, (int) Math.min(znodes - size(), SORTED_ZNODES_MAX));
                for (long parentAndOffset : batch) {
                    random.nextBytes(value);
                    bulk.create(path(next + (int) parentAndOffset), value);
                }
                next += batch.length;
            }
        }
    }

    /** Siblings are stored together, so a server loads them faster one parent at a time. */
    private static long[] byParent(long first, int count) {
        long[] batch = new long[count];
        Arrays.setAll(batch, offset -> (long) parent(first + offset) << Integer.SIZE | offset);
        Arrays.sort(batch);
        return batch;
    }

    /** A znode that exists even if the latest writes were lost. */
    public String middlePath() {
        return path(oldest + size() / 2);
    }

    /** Deletes the whole tree. It lists the znodes, because a crash leaves open which of them exist. */
    public void delete() throws IOException {
        try (BenchClient lister = connect();
                BenchClient client = connect();
                BulkWriter bulk = client.bulk()) {
            for (int parent = 0; parent < PARENTS; parent++) {
                for (String name : lister.children(parentPath(parent))) {
                    bulk.delete(parentPath(parent) + "/" + name);
                }
                bulk.delete(parentPath(parent));
            }
            bulk.delete(ROOT);
        }
        oldest = next;
    }

    List<InetSocketAddress> servers() {
        return servers;
    }

    /** The number of the znode for a new request. Gets and sets avoid the newest and the oldest tenth. */
    long choose(int opcode) {
        return switch (opcode) {
            case OpCode.CREATE -> next++;
            case OpCode.DELETE -> oldest++;
            default -> oldest + size() / 10 + random.nextLong(size() * 8 / 10);
        };
    }

    /** Appends a request for the znode with this number. */
    void putRequest(ByteBuffer out, int xid, int opcode, long number) {
        int start = out.position();
        int length = spell(number);
        out.putInt(0).putInt(xid).putInt(opcode).putInt(length).put(scratch, 0, length);
        if (opcode == OpCode.CREATE || opcode == OpCode.SET_DATA) {
            putValue(out);
        }
        switch (opcode) {
            case OpCode.CREATE -> out.put(OPEN_ACL_AND_MODE);
            case OpCode.GET_DATA -> out.put((byte) 0);
            default -> out.putInt(-1);
        }
        out.putInt(start, out.position() - start - Integer.BYTES);
    }

    /** Appends a new value with its length. */
    private void putValue(ByteBuffer out) {
        out.putInt(VALUE_BYTES);
        for (int i = 0; i < VALUE_BYTES / Long.BYTES; i++) {
            out.putLong(random.nextLong());
        }
        out.putInt(random.nextInt());
    }

    private String path(long number) {
        return new String(scratch, 0, spell(number), StandardCharsets.US_ASCII);
    }

    /** Writes a znode's path to the scratch array, and returns its length. */
    private int spell(long number) {
        byte[] prefix = prefixes[parent(number)];
        System.arraycopy(prefix, 0, scratch, 0, prefix.length);
        long name = hash(number);
        for (int digit = 0; digit < NAME_BYTES; digit++, name >>>= 4) {
            scratch[prefix.length + digit] = HEX_DIGITS[(int) name & 15];
        }
        return prefix.length + NAME_BYTES;
    }

    private static int parent(long number) {
        return Math.floorMod(hash(~number), PARENTS);
    }

    /** Every step can be undone, so no two numbers have the same hash. */
    private static long hash(long number) {
        long bits = (number + 1) * 0x9e3779b97f4a7c15L;
        bits = (bits ^ bits >>> 32) * 0xd6e8feb86659fd93L;
        return bits ^ bits >>> 32;
    }

    private static String parentPath(int parent) {
        return ROOT + "/t" + parent;
    }

    private BenchClient connect() throws IOException {
        return new BenchClient(servers.get(0), TIMEOUT_MILLIS);
    }
}
