package org.lockstep.bench.incident;

import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.support.Choice;

/** What happens to the ensemble. Each is a row of the table. */
@NullMarked
public enum Incident implements Choice {
    FSYNC_1S(Kind.SLOW_DISKS, 1000, "all fsyncs take 1 s, and a follower pauses for 0.3 s"),
    FSYNC_3S(Kind.SLOW_DISKS, 3000, "the same with 3 s"),
    FSYNC_6S(Kind.SLOW_DISKS, 6000, "the same with 6 s"),
    FOLLOWER_KILLED(Kind.KILL, 3000, "all fsyncs take 3 s, and a follower is killed"),
    LEADER_KILLED(Kind.KILL, 3000, "the same with the leader"),
    SHORT_BLIP_ONE(Kind.BLIP_OF_ONE, 1500, "a follower's links pass nothing for 1.5 s"),
    LONG_BLIP_ONE(Kind.BLIP_OF_ONE, 6000, "the same for 6 s"),
    SHORT_BLIP_ALL(Kind.BLIP_OF_ALL, 1500, "all links pass nothing for 1.5 s"),
    LONG_BLIP_ALL(Kind.BLIP_OF_ALL, 6000, "the same for 6 s"),
    LOSSY_LINKS(Kind.LOSS, 0, "all links drop 5 % of the packets"),
    STARVED_CPUS(Kind.CPU_LIMIT, 0, "every server is limited to 60 millicores");

    enum Kind {
        SLOW_DISKS,
        KILL,
        BLIP_OF_ONE,
        BLIP_OF_ALL,
        LOSS,
        CPU_LIMIT
    }

    private final Kind kind;
    private final int millis;
    private final String description;

    Incident(Kind kind, int millis, String description) {
        this.kind = kind;
        this.millis = millis;
        this.description = description;
    }

    Kind kind() {
        return kind;
    }

    /** The length of an fsync, or of a blip. */
    int millis() {
        return millis;
    }

    boolean slowsDisks() {
        return kind == Kind.SLOW_DISKS || kind == Kind.KILL;
    }

    public String description() {
        return description;
    }
}
