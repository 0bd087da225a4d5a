package org.lockstep.compat.migration;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.lockstep.wire.Paths;

/** A whole tree as clients see it, a line for each node: Stat, ACL and data. */
public final class TreeText {
    private static final int CVERSION = 5;
    private static final int OWNER = 7;
    private static final int CHILD_COUNT = 9;
    private static final int PZXID = 10;

    private TreeText() {}

    /** Without the membership, which is each server's own word, and its parent, which has no such child in 3.4. */
    public static Map<String, String> of(ZooKeeper client) throws Exception {
        Map<String, String> nodes = new TreeMap<>();
        add(client, "/", nodes);
        nodes.remove("/zookeeper");
        nodes.remove("/zookeeper/config");
        return nodes;
    }

    /** What is at {@code top} and below it. */
    static Map<String, String> of(ZooKeeper client, String top) throws Exception {
        Map<String, String> nodes = new TreeMap<>();
        add(client, top, nodes);
        return nodes;
    }

    /** Reads each level of the tree in one pipelined burst: three round trips per node take minutes on a busy machine. */
    private static void add(ZooKeeper client, String top, Map<String, String> nodes) throws Exception {
        List<String> level = List.of(top);
        while (!level.isEmpty()) {
            List<CompletableFuture<Node>> reads = level.stream().map(path -> read(client, path)).toList();
            level = new ArrayList<>();
            for (CompletableFuture<Node> read : reads) {
                Node node = read.get();
                nodes.put(node.path(), node.text());
                for (String child : node.children()) {
                    level.add(node.path().equals("/") ? "/" + child : node.path() + "/" + child);
                }
            }
        }
    }

    private record Node(String path, String text, List<String> children) {}

    private static CompletableFuture<Node> read(ZooKeeper client, String path) {
        CompletableFuture<Node> node = new CompletableFuture<>();
        StringBuilder text = new StringBuilder(); // callbacks run in order, on one thread
        client.getData(path, false, (code, at, context, data, stat) -> {
            if (succeeded(code, path, node)) {
                text.append(stat.toString().trim()).append(' ')
                        .append(data == null ? "null" : data.length + " bytes " + Arrays.hashCode(data));
            }
        }, null);
        client.getACL(path, null, (code, at, context, acl, stat) -> {
            if (succeeded(code, path, node)) {
                text.append(' ').append(acl.toString().replaceAll("\\s", ""));
            }
        }, null);
        client.getChildren(path, false, (code, at, context, children) -> {
            if (succeeded(code, path, node)) {
                node.complete(new Node(path, text.toString(), children));
            }
        }, null);
        return node;
    }

    private static boolean succeeded(int code, String path, CompletableFuture<Node> node) {
        if (code != KeeperException.Code.OK.intValue()) {
            node.completeExceptionally(KeeperException.create(KeeperException.Code.get(code), path));
        }
        return !node.isDone();
    }

    /** Fails with the nodes that differ, and only those. */
    public static void assertSame(Map<String, String> expected, Map<String, String> found) {
        assertEquals(without(expected, found), without(found, expected));
    }

    /** Like {@link #assertSame}, but a restore has deleted the ephemerals, which also shows in their parents' stats. */
    public static void assertRestored(Map<String, String> backedUp, Map<String, String> found) {
        Map<String, String> expected = new TreeMap<>(backedUp);
        backedUp.forEach((path, text) -> {
            if (!fields(text)[OWNER].equals("0")) {
                expected.remove(path);
                String parent = Paths.parentOf(path);
                String[] stat = fields(expected.get(parent));
                stat[CVERSION] = Integer.toString(Integer.parseInt(stat[CVERSION]) + 1);
                stat[CHILD_COUNT] = Integer.toString(Integer.parseInt(stat[CHILD_COUNT]) - 1);
                String pzxid = fields(found.get(parent))[PZXID].split(" ")[0];
                stat[PZXID] = stat[PZXID].replaceFirst("\\d+", pzxid);
                expected.put(parent, String.join(",", stat));
            }
        });
        assertSame(expected, found);
    }

    /** The stat's fields. The last is followed by the data and the ACL. */
    private static String[] fields(String text) {
        return text.split(",", PZXID + 1);
    }

    private static Map<String, String> without(Map<String, String> one, Map<String, String> other) {
        Map<String, String> rest = new TreeMap<>(one);
        rest.entrySet().removeAll(other.entrySet());
        return rest;
    }
}
