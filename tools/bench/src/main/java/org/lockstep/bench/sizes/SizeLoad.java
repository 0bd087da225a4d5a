package org.lockstep.bench.sizes;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.load.Op;
import org.lockstep.bench.results.Target;
import org.lockstep.bench.support.Choice;

/** The loads of large installations, on one server under {@code durable}, in the order in which they run. */
@NullMarked
public enum SizeLoad implements Choice {
    WATCH_100K(Group.TREE, "get with a watch, 100,000 znodes", Op.GET_WATCH, 100_000, 100, 16, 16, 6),
    GET_500K(Group.TREE, "get, 500,000 znodes", Op.GET, 500_000, 100, 16, 16, 8),
    SET_500K(Group.TREE, "set, 500,000 znodes", Op.SET, 500_000, 100, 16, 16, 5),
    MIX_500K(Group.TREE, "90 % get, 500,000 znodes", Op.MIX, 500_000, 100, 16, 16, 6),
    GET_1M(Group.TREE, "get, 1,000,000 znodes", Op.GET, 1_000_000, 100, 16, 16, 0),
    SET_1M(Group.TREE, "set, 1,000,000 znodes", Op.SET, 1_000_000, 100, 16, 16, 0),
    ZIPF_1M(Group.TREE, "90 % get, Zipf, 1,000,000 znodes", Op.ZIPF, 1_000_000, 100, 16, 16, 0),
    MULTI(Group.CLIENTS, "multi of 10 sets", Op.MULTI, 1000, 100, 16, 16, 5),
    GET_2000_CLIENTS(Group.CLIENTS, "get, 2,000 connections", Op.GET, 1000, 100, 2000, 1, 2.5),
    SET_2000_CLIENTS(Group.CLIENTS, "set, 2,000 connections", Op.SET, 1000, 100, 2000, 1, 2.5),
    FAN_OUT(Group.CLIENTS, "one change to 5,000 watchers", Op.GET_WATCH, 1, 100, 5000, 1, 0),
    SET_10KB(Group.VALUES, "set, 10 kB", Op.SET, 1000, 10_000, 16, 16, 3),
    SET_500KB(Group.VALUES, "set, 500 kB", Op.SET, 100, 500_000, 4, 1, 2.5),
    GET_500KB(Group.VALUES, "get, 500 kB", Op.GET, 100, 500_000, 4, 1, 2.5),
    SMALL_BESIDE_LARGE(Group.VALUES, "p99 of small sets", Op.SET, 1000, 100, 4, 1, 0),
    SLOW_FSYNC(Group.SLOW_DISK, "set, fsync takes 5 ms", Op.SET, 1000, 100, 16, 16, 2.5);

    /** Selects all of them on the command line. */
    public static final String ALL = "sizes";

    /** The loads of a group share their servers. */
    enum Group {
        TREE,
        CLIENTS,
        VALUES,
        SLOW_DISK
    }

    final Group group;
    public final String title;
    final Op op;
    final int keys;
    final int valueBytes;
    final int connections;
    final int depth;
    private final double minRatio;

    /** @param minRatio the throughput to reach, as a multiple of Apache ZooKeeper's; 0 for no target */
    SizeLoad(Group group, String title, Op op, int keys, int valueBytes, int connections, int depth, double minRatio) {
        this.group = group;
        this.title = title;
        this.op = op;
        this.keys = keys;
        this.valueBytes = valueBytes;
        this.connections = connections;
        this.depth = depth;
        this.minRatio = minRatio;
    }

    public static List<String> words() {
        return Choice.words(values());
    }

    Target target() {
        return minRatio == 0 ? Target.none() : Target.ratioAtLeast(minRatio);
    }
}
