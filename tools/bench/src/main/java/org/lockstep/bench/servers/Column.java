package org.lockstep.bench.servers;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.support.Choice;

/** A side with an fsync policy: a column of the tables whose sides run one after the other. */
@NullMarked
public enum Column implements Choice {
    APACHE("Apache ZooKeeper", Side.APACHE, "durable"),
    APACHE_NO_SYNC("ZooKeeper, `forceSync=no`", Side.APACHE, "no-sync"),
    BEFORE("Lockstep before", Side.BEFORE, "durable"),
    LOCKSTEP("`durable`", Side.LOCKSTEP, "durable"),
    NO_SYNC("`no-sync`", Side.LOCKSTEP, "no-sync"),
    WRITE_BARRIER("`write-barrier`", Side.LOCKSTEP, "write-barrier");

    /** Lockstep with each of its policies. */
    public static final List<Column> POLICIES = List.of(LOCKSTEP, NO_SYNC, WRITE_BARRIER);

    private final String title;
    private final Side side;
    private final String policy;

    Column(String title, Side side, String policy) {
        this.title = title;
        this.side = side;
        this.policy = policy;
    }

    public String title() {
        return title;
    }

    /** For a table that compares systems rather than fsync policies. */
    public String shortTitle() {
        return switch (this) {
            case APACHE -> "ZooKeeper";
            case LOCKSTEP -> side.title();
            default -> title;
        };
    }

    public Side side() {
        return side;
    }

    public String policy() {
        return policy;
    }
}
