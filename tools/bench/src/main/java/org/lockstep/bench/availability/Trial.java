package org.lockstep.bench.availability;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.support.Choice;

/** The availability benchmarks. Each runs on a new ensemble of three. */
@NullMarked
public enum Trial implements Choice {
    SLOW_DISKS(600, "every fsync takes 600 ms, and one server pauses for 300 ms"),
    STANDBY_DISTANT(250, "SIGTERM to a member, while the standby has a round trip of 250 ms"),
    STANDBY_SLOW(300, "SIGTERM to a member, while the standby's fsyncs take 300 ms"),
    STANDBY_SLOWER(1100, "SIGTERM to a member, while the standby's fsyncs take 1,100 ms"),
    STANDBY_LOADED(100, "kill -9 to a member under 100 kB writes; the standby's fsyncs take 100 ms"),
    HUNG_DISK(0, "a member's disk hangs, beside a healthy standby"),
    BUSY_RETURN(0, "a server restarts under saturating 500 kB writes"),
    CLOUD_VOLUMES(0, "a million znodes keep changing on three modelled cloud volumes");

    /** Selects every trial but {@link #CLOUD_VOLUMES}, which needs root and ten minutes per side. */
    public static final String ALL = "availability";

    private static final int ALLOWANCE_MILLIS = 300;
    private static final int ALLOWED_DELAYS = 4;

    private final int delayMillis;
    private final String description;

    Trial(int delayMillis, String description) {
        this.delayMillis = delayMillis;
        this.description = description;
    }

    public static List<String> words() {
        return Stream.of(values()).map(Trial::word).toList();
    }

    /** What {@link #ALL} stands for. */
    public static List<String> shortWords() {
        return words().stream()
                .filter(word -> !word.equals(CLOUD_VOLUMES.word()))
                .toList();
    }

    public String description() {
        return description;
    }

    /** The longest gap between writes that Lockstep may have, given ZooKeeper's. */
    public double gapLimitMillis(double zooKeeperMillis) {
        return Math.floor(zooKeeperMillis) + ALLOWANCE_MILLIS + ALLOWED_DELAYS * delayMillis;
    }

    /** The slowest fsync or round trip that the ensemble needs after the fault. */
    int delayMillis() {
        return delayMillis;
    }
}
