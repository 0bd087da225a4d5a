package org.lockstep.bench.availability;

import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.support.Choice;

/** The ensemble of a {@link Trial} before its fault. "The last server" is a voter, and at ZooKeeper a follower. */
@NullMarked
enum Setup implements Choice {
    /** As many healthy voters as {@code --servers} says. Their disks cannot be slowed, so no C compiler is needed. */
    DIRECT,
    /** The same behind proxies, which would distort the trials that need no delay. */
    DELAYED,
    HEALTHY,
    /** Three voters and an observer. */
    OBSERVER,
    /** Three voters with round trips of 30, 50 and 70 ms. The last server has the two longer ones. */
    REGIONS,
    /** The same, with the last server pinned to standby. */
    REGIONS_STANDBY,
    ALL_DISKS_SLOW,
    /** The last server has slow fsyncs, and is also the one that fails. */
    VICTIM_DISK_SLOW,
    /** The last of five voters has slow fsyncs. */
    ONE_OF_FIVE_DISKS_SLOW,
    /** At Lockstep the last server is pinned to standby. It has slow fsyncs. */
    STANDBY_DISK_SLOW,
    /** The same, under saturating large writes. */
    STANDBY_OVERLOADED,
    /** The pinned standby has a long round trip instead. */
    STANDBY_DISTANT;

    int voters() {
        return this == ONE_OF_FIVE_DISKS_SLOW ? 5 : 3;
    }

    int servers() {
        return voters() + (this == OBSERVER ? 1 : 0);
    }

    boolean hasStandby() {
        return this == STANDBY_DISK_SLOW
                || this == STANDBY_OVERLOADED
                || this == STANDBY_DISTANT
                || this == REGIONS_STANDBY;
    }

    boolean hasRegions() {
        return this == REGIONS || this == REGIONS_STANDBY;
    }

    boolean hasProxies() {
        return this == DELAYED || hasRegions() || this == STANDBY_DISTANT;
    }

    boolean isLastTheVictim() {
        return this == REGIONS || this == VICTIM_DISK_SLOW;
    }

    /** Whether the last server is slow, so that neither a fault nor a measurement takes place there. */
    boolean isLastABystander() {
        return hasStandby() || this == ONE_OF_FIVE_DISKS_SLOW;
    }

    boolean hasSlowDisk(boolean isLast) {
        return this == ALL_DISKS_SLOW || isLast && (this == VICTIM_DISK_SLOW || isLastABystander() && !hasProxies());
    }
}
