package org.lockstep.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZKUtil;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.data.Stat;
import org.lockstep.wire.Paths;

/** A seeded workload with intended and accidental deletes, and a model of what their undoing must leave. */
final class RandomAccident {
    final String top;

    private final Random random;
    private final ZooKeeper app;
    private final ZooKeeper consumer;
    private final ZooKeeper cleaner;
    private final List<ZooKeeper> operators;
    private final Callable<ZooKeeper> newSession;

    private final TreeMap<String, Value> live = new TreeMap<>();
    /** What the accident has deleted, as it was then. */
    private final Map<String, Value> lost = new HashMap<>();
    /** The first value of each path that was deleted on purpose after the accident had begun. */
    private final Map<String, Value> deletedLater = new HashMap<>();

    private final Map<String, Integer> counters = new HashMap<>();
    private final Map<String, Integer> highestCounters = new HashMap<>();
    private final List<Long> accidentZxids = new ArrayList<>();
    private long lastAttemptZxid;
    private int uniqueNumber;

    private record Value(String data, List<ACL> acl) {}

    /** @param sessions six: an application, a consumer, somebody who cleans up, and three attempts at the accident */
    RandomAccident(long seed, List<ZooKeeper> sessions, Callable<ZooKeeper> newSession) {
        this.newSession = newSession;
        top = "/seed" + seed;
        random = new Random(seed * 0x9e3779b97f4a7c15L);
        app = sessions.get(0);
        consumer = sessions.get(1);
        cleaner = sessions.get(2);
        operators = sessions.subList(3, 6);
    }

    void run() throws Exception {
        createSkeleton();
        int cleanups = random.nextInt(3);
        for (int phase = 0; phase <= cleanups; phase++) {
            if (phase > 0) {
                cleanUp();
            }
            work(25, true);
        }
        int attempts = random.nextInt(3) == 0 ? 1 + random.nextInt(operators.size()) : 1;
        if (random.nextInt(5) == 0) {
            endSessionWithinQueue();
        }
        for (int i = 0; i < attempts; i++) {
            deleteByAccident(operators.get(i), i == attempts - 1 && random.nextInt(5) > 0);
        }
        if (random.nextBoolean()) {
            createSkeleton();
            work(10, true);
        }
    }

    /** What an operator who knows the accident picks from the tool's list. A stall can split an attempt in two. */
    Undelete.Zxids accidentIn(List<String> listing) {
        long last = accidentZxids.stream()
                .filter(zxid -> listing.stream().anyMatch(line -> line.startsWith("Deletion 0x%x:".formatted(zxid))))
                .reduce(lastAttemptZxid, Math::max);
        return new Undelete.Zxids(accidentZxids.get(0), last);
    }

    private void createSkeleton() throws Exception {
        for (String path : List.of(top, top + "/queue", top + "/config")) {
            if (!live.containsKey(path)) {
                create(path, CreateMode.PERSISTENT);
            }
        }
    }

    private void work(int steps, boolean mayAdd) throws Exception {
        for (int i = 0; i < steps; i++) {
            String path = any(each -> true);
            String parent = any(each -> !SubtreeRestore.isSequential(each));
            String item = any(SubtreeRestore::isSequential);
            int step = random.nextInt(mayAdd ? 9 : 4);
            if (step == 0) {
                Value value = new Value(newValue().data(), live.get(path).acl());
                app.setData(path, value.data().getBytes(UTF_8), -1);
                live.put(path, value);
            } else if (step == 1) {
                Value value = new Value(live.get(path).data(), newValue().acl());
                app.setACL(path, value.acl(), -1);
                live.put(path, value);
            } else if (step == 2) {
                String lock = create(parent + "/lock-", CreateMode.EPHEMERAL_SEQUENTIAL);
                app.delete(lock, -1);
                live.remove(lock);
            } else if (step == 3 && item != null) {
                deleteOnPurpose(consumer, item);
            } else if (step > 3 && step < 7) {
                create(parent + "/n" + uniqueNumber++, CreateMode.PERSISTENT);
            } else if (step >= 7 && live.containsKey(top + "/queue")) {
                create(top + "/queue/item-", CreateMode.PERSISTENT_SEQUENTIAL);
            }
        }
    }

    private void cleanUp() throws Exception {
        String root = random.nextInt(8) == 0 ? top : any(path -> !path.equals(top));
        for (String path : leavesFirst(root)) {
            deleteOnPurpose(cleaner, path);
        }
        createSkeleton();
    }

    private void deleteOnPurpose(ZooKeeper session, String path) throws Exception {
        session.delete(path, -1);
        Value value = live.remove(path);
        if (!lost.isEmpty()) {
            deletedLater.putIfAbsent(path, value);
        }
    }

    /** Clients go on writing meanwhile. An attempt that does not finish ends with a failed delete. */
    private void deleteByAccident(ZooKeeper operator, boolean finishes) throws Exception {
        int batchSize = random.nextBoolean() ? 1 : 2 + random.nextInt(8);
        int survivors = finishes ? 0 : 1 + random.nextInt(live.size());
        create(top + "/n" + uniqueNumber++, CreateMode.PERSISTENT);
        for (boolean isFirst = true; live.size() > survivors; isFirst = false) {
            List<String> batch = leavesFirst(top).subList(0, Math.min(batchSize, live.size() - survivors));
            long zxid = lose(operator, batch);
            lastAttemptZxid = isFirst ? zxid : lastAttemptZxid;
            if (live.size() > survivors) {
                work(random.nextInt(3), false);
            }
        }
        if (!finishes) {
            assertThrows(KeeperException.BadVersionException.class, () -> operator.delete(top, -2));
        }
    }

    /** No delete of this attempt fails, so it looks like a consumer. */
    private void endSessionWithinQueue() throws Exception {
        String item = create(top + "/queue/item-", CreateMode.PERSISTENT_SEQUENTIAL);
        create(top + "/queue/item-", CreateMode.PERSISTENT_SEQUENTIAL);
        ZooKeeper operator = newSession.call();
        lose(operator, List.of(item));
        operator.close();
    }

    /** Returns the zxid. */
    private long lose(ZooKeeper operator, List<String> batch) throws Exception {
        operator.multi(batch.stream().map(path -> Op.delete(path, -1)).toList());
        batch.forEach(path -> lost.putIfAbsent(path, live.get(path)));
        batch.forEach(live::remove);
        String parent = Paths.parentOf(batch.get(batch.size() - 1));
        long zxid = app.exists(parent, false).getPzxid();
        accidentZxids.add(zxid);
        return zxid;
    }

    private List<String> leavesFirst(String root) {
        return live.descendingKeySet().stream()
                .filter(path -> SubtreeRestore.isBelow(path, root))
                .toList();
    }

    private String any(Predicate<String> wanted) {
        List<String> paths = live.keySet().stream().filter(wanted).toList();
        return paths.isEmpty() ? null : paths.get(random.nextInt(paths.size()));
    }

    private Value newValue() {
        List<ACL> acl = new ArrayList<>(ZooDefs.Ids.OPEN_ACL_UNSAFE);
        if (random.nextBoolean()) {
            acl.add(new ACL(ZooDefs.Perms.READ, new Id("sasl", "user" + uniqueNumber++)));
        }
        return new Value("value" + uniqueNumber++, acl);
    }

    private String create(String name, CreateMode mode) throws Exception {
        Value value = newValue();
        String path = app.create(name, value.data().getBytes(UTF_8), value.acl(), mode);
        live.put(path, value);
        counters.put(path, 0);
        String parent = Paths.parentOf(path);
        highestCounters.merge(parent, counters.merge(parent, 1, Integer::sum), Math::max);
        return path;
    }

    void assertUnchanged() throws Exception {
        assertEquals(live, readTree(), top);
    }

    void assertUndone(boolean overwrites) throws Exception {
        Map<String, Value> expected = new TreeMap<>(live);
        lost.forEach(overwrites ? expected::put : expected::putIfAbsent);
        Set<String> parents = new TreeSet<>();
        for (String path : lost.keySet()) {
            for (String above = path; !above.equals("/"); above = Paths.parentOf(above)) {
                expected.putIfAbsent(above, deletedLater.get(above));
                parents.add(above);
            }
        }
        assertEquals(expected, readTree(), top);
        for (String path : parents) {
            Stat stat = app.exists(path, false);
            int next = (stat.getCversion() + stat.getNumChildren()) / 2;
            assertTrue(next >= highestCounters.getOrDefault(path, 0), () -> path + " would repeat number " + next);
        }
    }

    private Map<String, Value> readTree() throws Exception {
        Map<String, Value> tree = new TreeMap<>();
        if (app.exists(top, false) != null) {
            for (String path : ZKUtil.listSubTreeBFS(app, top)) {
                tree.put(path, new Value(new String(app.getData(path, false, null), UTF_8), app.getACL(path, null)));
            }
        }
        return tree;
    }
}
