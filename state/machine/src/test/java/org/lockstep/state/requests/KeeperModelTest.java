package org.lockstep.state.requests;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.lockstep.state.requests.KeeperRequests.apply;
import static org.lockstep.state.requests.KeeperRequests.everybody;
import static org.lockstep.state.requests.KeeperRequests.multi;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.lockstep.state.acl.DigestAuth;
import org.lockstep.state.acl.Identities;
import org.lockstep.state.requests.KeeperRequests.Failure;
import org.lockstep.state.requests.KeeperRequests.Part;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.Paths;
import org.lockstep.wire.Perms;

/**
 * Applies random requests with Keeper's extensions to one state machine, and the equivalent standard requests to
 * another. Errors, trees, quota statistics and watch events must be equal.
 */
class KeeperModelTest {
    private static final Identities SUPER = new Identities(List.of(DigestAuth.SUPER));
    private static final int[] RESTRICTIONS = {Perms.READ, Perms.CREATE, Perms.DELETE};

    private record Znode(int permissions, int version, boolean ephemeral) {
        boolean allows(int permission) {
            return (permissions & permission) != 0;
        }
    }

    private final Map<String, Integer> outcomes = new TreeMap<>();
    private Random random;
    /** Takes the extensions, with random time slices, checkpoints and a small cache. */
    private Rig sliced;
    /** Takes the extensions in one go, and has no checkpoints. */
    private Rig whole;
    /** Takes standard requests only. */
    private Rig standard;

    private final Recorder slicedEvents = new Recorder();
    private final Recorder standardEvents = new Recorder();
    /** The tree, as far as the parts of the request that is being translated would have changed it. */
    private NavigableMap<String, Znode> model;

    private final List<Part> translation = new ArrayList<>();
    /** The error that the translation has found for the last part, or OK. */
    private int predicted;

    @Test
    void extensionsEqualTheirStandardRequests() {
        RandomCommands.forSeeds(Integer.getInteger("keeper.seeds", 6), seed -> {
            begin(seed);
            for (int i = 0; i < 250; i++) {
                step();
                assertFilteredList(random.nextInt(4) == 0 ? "/a" : path(), random.nextInt(3));
            }
            assertEquals(whole.dump(), sliced.dump());
            assertEquals(withoutDigest(standard), withoutDigest(sliced));
        });
        for (String outcome : List.of(
                "501 0", "501 -110", "502 0", "502 -101", "503 0", "503 -102", "503 -111", "500 -102", "slice")) {
            assertTrue(outcomes.getOrDefault(outcome, 0) > 3, outcome + " is rare in " + outcomes);
        }
    }

    private void begin(long seed) {
        random = new Random(seed);
        sliced = KeeperRequests.newRig(seed % 2 == 0 ? 3_000 : 100_000);
        whole = KeeperRequests.newRig(1 << 20);
        standard = KeeperRequests.newRig(1 << 20);
        Random slices = new Random(seed);
        sliced.turn = steps -> slices.nextInt(3) == 0;
        sliced.betweenTurns = this::assertReadsSeeThePreviousState;
        byte[] everything = Rig.body(out -> out.writeString("/").writeInt(1));
        sliced.read(OpCode.ADD_WATCH, everything, slicedEvents);
        standard.read(OpCode.ADD_WATCH, everything, standardEvents);
        for (String name : List.of("", "/zookeeper_limits", "/zookeeper_stats")) {
            List.of(sliced, whole, standard).forEach(rig -> rig.made("/zookeeper/quota/a" + name, 0));
        }
    }

    private static String withoutDigest(Rig rig) {
        return rig.dump().replaceFirst(" digest .*", "");
    }

    private void step() {
        if (random.nextInt(8) == 0) {
            String path = path();
            for (Rig rig : List.of(sliced, whole, standard)) {
                rig.setAcl(path, everybody(path.hashCode() % 5 == 0 ? Perms.ALL & ~Perms.READ : Perms.ALL), -1);
            }
        }
        if (random.nextInt(10) == 0) {
            sliced.checkpoint();
        }
        model = readTree();
        Map<String, Znode> before = new TreeMap<>(model);
        translation.clear();
        predicted = ErrorCode.OK;
        List<Part> parts = new ArrayList<>();
        List<Integer> origins = new ArrayList<>();
        for (int count = 1 + random.nextInt(3); parts.size() < count && predicted == ErrorCode.OK; ) {
            parts.add(nextPart());
            if (predicted != ErrorCode.OK) {
                translation.add(KeeperRequests.check("/missing"));
            }
            while (origins.size() < translation.size()) {
                origins.add(parts.size() - 1);
            }
        }
        compare(parts, origins);
        assertReadsOfChangedPathsWait(before);
    }

    private void compare(List<Part> parts, List<Integer> origins) {
        boolean alone = parts.size() == 1 && random.nextInt(4) > 0;
        Part request = alone ? parts.get(0) : multi(parts);
        int error = apply(sliced, request);
        assertEquals(error, apply(whole, request));
        assertArrayEquals(whole.reply.body.toByteArray(), sliced.reply.body.toByteArray());
        assertEquals(whole.machine.digest(), sliced.machine.digest());
        Failure actual = !alone ? KeeperRequests.failureOf(sliced) : error == 0 ? null : new Failure(0, error);

        assertEquals(ErrorCode.OK, apply(standard, multi(translation)));
        Failure expected = KeeperRequests.failureOf(standard);
        if (expected != null) {
            boolean isPredicted = predicted != ErrorCode.OK && expected.part() == translation.size() - 1;
            expected = new Failure(origins.get(expected.part()), isPredicted ? predicted : expected.error());
        }
        assertEquals(expected, actual);
        assertEquals(standard.machine.contentDigest(), sliced.machine.contentDigest());
        assertEquals(standardEvents.take(), slicedEvents.take());
        count(parts.get(actual == null ? 0 : actual.part()).opcode() + " " + (actual == null ? 0 : actual.error()));
    }

    private void count(String outcome) {
        outcomes.merge(outcome, 1, Integer::sum);
    }

    /** Mostly near a znode that exists, so that trees grow. */
    private String path() {
        List<String> known =
                new ArrayList<>(model == null ? Set.of() : model.tailMap("/a").keySet());
        String base = known.isEmpty() || random.nextInt(6) == 0 ? "/a" : known.get(random.nextInt(known.size()));
        return switch (random.nextInt(12)) {
            case 0 -> base + "/x/y";
            case 1, 2, 3, 4 -> base;
            default -> base + "/" + List.of("a", "a-", "b", "c").get(random.nextInt(4));
        };
    }

    private Part nextPart() {
        int dice = random.nextInt(10);
        return dice < 7 ? createIfNotExists(path()) : dice < 9 ? removeRecursive(path()) : checkNotExists(path());
    }

    private Part createIfNotExists(String path) {
        int permissions = Perms.ALL & ~(random.nextInt(8) == 0 ? RESTRICTIONS[random.nextInt(3)] : 0);
        boolean ephemeral = path.length() > 2 && random.nextInt(5) == 0;
        byte[] body = Rig.createBody(path, "d".repeat(random.nextInt(600)), everybody(permissions), ephemeral ? 1 : 0);
        if (!model.containsKey(path)) {
            translation.add(new Part(OpCode.CREATE, body));
            model.put(path, new Znode(permissions, 0, ephemeral));
        } else if (!parentAllows(path, Perms.CREATE)) {
            predicted = ErrorCode.NO_AUTH;
        }
        return new Part(OpCode.CREATE_IF_NOT_EXISTS, body);
    }

    private Part checkNotExists(String path) {
        int version = random.nextInt(3) - 1;
        Znode znode = model.get(path);
        if (znode != null && !znode.allows(Perms.READ)) {
            predicted = ErrorCode.NO_AUTH;
        } else if (znode != null && (version == -1 || version == znode.version())) {
            predicted = ErrorCode.NODE_EXISTS;
        }
        return new Part(OpCode.CHECK_NOT_EXISTS, Rig.pathVersion(path, version));
    }

    private Part removeRecursive(String path) {
        TreeSet<String> subtree =
                new TreeSet<>(model.subMap(path + "/", path + "0").keySet());
        if (model.containsKey(path)) {
            subtree.add(path);
        }
        boolean allowed = parentAllows(path, Perms.DELETE)
                && subtree.stream().allMatch(member -> model.get(member).allows(Perms.DELETE));
        int limit = !allowed || random.nextBoolean() ? -1 : Math.max(0, subtree.size() - random.nextInt(2));
        if (!allowed) {
            predicted = ErrorCode.NO_AUTH;
        } else if (limit >= 0 && limit < subtree.size()) {
            predicted = ErrorCode.NOT_EMPTY;
        } else {
            subtree.descendingSet()
                    .forEach(member -> translation.add(new Part(OpCode.DELETE, Rig.pathVersion(member, -1))));
            model.keySet().removeAll(subtree);
        }
        return KeeperRequests.remove(path, limit);
    }

    private boolean parentAllows(String path, int permission) {
        Znode parent = model.get(Paths.parentOf(path));
        return parent == null || parent.allows(permission);
    }

    private NavigableMap<String, Znode> readTree() {
        NavigableMap<String, Znode> tree = new TreeMap<>();
        standard.identities = SUPER;
        if (standard.exists("/a") == ErrorCode.OK) {
            readTree("/a", tree);
        }
        standard.identities = Identities.NONE;
        return tree;
    }

    private void readTree(String path, Map<String, Znode> into) {
        into.put(path, Rig.decode(standard.read(OpCode.GET_ACL, path, null).body(), in -> {
            int permissions = in.readAcls().get(0).perms();
            Rig.Stat stat = Rig.Stat.read(in);
            return new Znode(permissions, stat.version(), stat.owner() != 0);
        }));
        standard.children(path).forEach(name -> readTree(path + "/" + name, into));
    }

    /** The other machine has not applied the request yet. */
    private void assertReadsSeeThePreviousState() {
        count("slice");
        for (String path : model == null ? List.<String>of() : List.of("/a", "/a/a", "/a/b", "/a/c/a")) {
            byte[] read = multi(List.of(KeeperRequests.read(OpCode.EXISTS, path, false)))
                    .body();
            if (!sliced.machine.isInTheWayOf(OpCode.MULTI_READ, read, 0, read.length)) {
                assertArrayEquals(
                        whole.read(OpCode.KEEPER_MULTI_READ, read, null).body(),
                        sliced.read(OpCode.KEEPER_MULTI_READ, read, null).body(),
                        path);
            }
        }
    }

    /** Leaves the present tree in {@link #model}. */
    private void assertReadsOfChangedPathsWait(Map<String, Znode> before) {
        model = readTree();
        Set<Integer> written = new HashSet<>();
        new TouchedPaths().ofBatch(sliced.batches.toByteArray(), into(written));
        Set<String> paths = new HashSet<>(before.keySet());
        paths.addAll(model.keySet());
        paths.removeIf(path -> before.containsKey(path) == model.containsKey(path));
        paths.add("/ab");
        for (String path : paths) {
            Set<Integer> read = new HashSet<>();
            byte[] list = KeeperRequests.list(path, ReadRequest.ALL).body();
            new TouchedPaths().ofRead(OpCode.FILTERED_LIST, list, 0, list.length, into(read));
            assertEquals(!path.equals("/ab"), read.removeAll(written), path);
        }
    }

    private static TouchedPaths.Visitor into(Set<Integer> hashes) {
        return new TouchedPaths.Visitor() {
            @Override
            public void path(int hash) {
                hashes.add(hash);
            }

            @Override
            public void everything() {
                throw new AssertionError("unrelated reads would wait");
            }
        };
    }

    private void assertFilteredList(String path, int filter) {
        Rig.Answer actual = sliced.read(
                OpCode.FILTERED_LIST, KeeperRequests.list(path, filter).body(), null);
        int error = standard.read(OpCode.GET_CHILDREN2, path, null).err();
        Set<String> expected = new TreeSet<>();
        for (String name : error == ErrorCode.OK ? standard.children(path) : Set.<String>of()) {
            Znode child = model.get(path + "/" + name);
            if (filter != ReadRequest.ALL && !child.allows(Perms.READ)) {
                error = ErrorCode.NO_AUTH;
            } else if (filter == ReadRequest.ALL || child.ephemeral() == (filter == ReadRequest.EPHEMERAL_ONLY)) {
                expected.add(name);
            }
        }
        assertEquals(error, actual.err(), path);
        count(OpCode.FILTERED_LIST + " " + error);
        if (error == ErrorCode.OK) {
            List<String> names = Rig.decode(actual.body(), JuteReader::readStrings);
            assertEquals(List.copyOf(expected), names.stream().sorted().toList(), path);
            assertEquals(standard.stat(path), Rig.decode(actual.body(), in -> {
                in.readStrings();
                return Rig.Stat.read(in);
            }));
        }
    }
}
