package org.lockstep.bench.availability;

import static org.lockstep.bench.support.Choice.words;

import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.DoubleUnaryOperator;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.support.Choice;

/** The availability benchmarks, in the order in which they run. Those with the same setup share an ensemble. */
@NullMarked
public enum Trial implements Choice {
    SINGLE_WRITER(
            Setup.DIRECT,
            Fault.NONE,
            "one synchronous writer, quiet and beside two busy loops, on new and warm servers"),
    SICK_PAUSE(Setup.DIRECT, Fault.PAUSES, "one server stops for 200 ms each second"),
    SICK_DISTANT(Setup.DELAYED, Fault.DISTANT, "one server is 20 ms from the others, each way"),
    HOT_READ(
            Setup.DELAYED,
            Fault.NONE,
            "all servers are 5 ms apart, and one connection reads a changing znode 5,000 times a second"),
    OVERLOAD(Setup.DIRECT, Fault.NONE, "all servers are saturated and compete with busy loops"),
    // The outages come last, because a restarted server has to warm up again.
    SICK_FREEZE(Setup.DIRECT, 0, Fault.FREEZE, zk -> 150, "one server gets SIGSTOP"),
    SICK_KILL(Setup.DIRECT, 0, Fault.KILL, zk -> 150, "one server gets SIGKILL"),
    PLANNED_STOP(Setup.DIRECT, 0, Fault.STOP, zk -> 50, "one server gets SIGTERM"),

    // A restart takes CPU time from the other servers, which lengthens Lockstep's lag timeout. So freezes come first.
    MEMBER_FREEZE(Setup.HEALTHY, 0, Fault.FREEZE, zk -> 60, "SIGSTOP of a follower"),
    MEMBER_PAUSES(Setup.HEALTHY, 0, Fault.PAUSES, zk -> Double.NaN, "a follower pauses for 200 ms each second"),
    LEADER_FREEZE(Setup.HEALTHY, 0, Fault.FREEZE, zk -> 60, "SIGSTOP of the leader"),
    MEMBER_STOP(Setup.HEALTHY, 0, Fault.STOP, zk -> 1.2 * zk, "planned stop of a follower"),
    MEMBER_KILL(Setup.HEALTHY, 0, Fault.KILL, zk -> 60, "kill -9 of a follower"),
    LEADER_KILL(Setup.HEALTHY, 0, Fault.KILL, zk -> 60, "kill -9 of the leader"),
    SLOW_RESTART(Setup.VICTIM_DISK_SLOW, 400, Fault.STOP, zk -> zk + 150, "a server with fsyncs of 400 ms stops"),
    SLOW_SURVIVOR(
            Setup.ONE_OF_FIVE_DISKS_SLOW,
            400,
            Fault.KILL,
            zk -> zk + 150,
            "kill -9, while another of five servers has fsyncs of 400 ms"),
    FEEDER_KILL(Setup.OBSERVER, 0, Fault.KILL, zk -> zk + 150, "kill -9 of the member that feeds an observer"),
    SLOW_KILL(Setup.ALL_DISKS_SLOW, 100, Fault.KILL, zk -> 5 * 100, "kill -9, while all fsyncs take 100 ms"),

    REGIONS_LATENCY(Setup.REGIONS, 0, Fault.NONE, zk -> Double.NaN, "latency in regions 30, 50 and 70 ms apart"),
    REGIONS_FREEZE(Setup.REGIONS, 0, Fault.FREEZE, zk -> 4 * 70, "SIGSTOP in the farthest region"),
    REGIONS_KILL(Setup.REGIONS, 0, Fault.KILL, zk -> 4 * 70, "kill -9 in the farthest region"),

    SLOW_DISKS(Setup.ALL_DISKS_SLOW, 600, Fault.PAUSE, "a pause of 300 ms, while all fsyncs take 600 ms"),
    STANDBY_DISTANT(Setup.STANDBY_DISTANT, 250, Fault.STOP, "planned stop; the standby's round trip is 250 ms"),
    STANDBY_SLOW(Setup.STANDBY_DISK_SLOW, 300, Fault.STOP, "planned stop; the standby's fsyncs take 300 ms"),
    STANDBY_SLOWER(Setup.STANDBY_DISK_SLOW, 1100, Fault.STOP, "planned stop; the standby's fsyncs take 1,100 ms"),
    STANDBY_LOADED(
            Setup.STANDBY_OVERLOADED, 100, Fault.KILL, "kill -9 under 100 kB writes; the standby's fsyncs take 100 ms"),
    HUNG_DISK(Setup.STANDBY_DISK_SLOW, 0, Fault.HUNG_DISK, "a disk hangs, beside a healthy standby"),

    BUSY_RETURN(Setup.HEALTHY, Fault.NONE, "a server restarts under saturating 500 kB writes"),
    CLOUD_VOLUMES(Setup.HEALTHY, Fault.NONE, "view changes under saturation, on three modelled cloud volumes"),
    CPU_LIMITED(Setup.HEALTHY, Fault.NONE, "view changes under saturation, with a quarter core for each server");

    public static final int SERVERS = 3;
    /** The trials that {@link TurnTrial} measures. */
    public static final Set<Trial> SCENARIOS = EnumSet.range(SINGLE_WRITER, PLANNED_STOP);

    public static final Set<Trial> OTHERS = EnumSet.range(MEMBER_FREEZE, CPU_LIMITED);
    public static final String ALL_SCENARIOS = "scenarios";
    /** Selects the other trials but the last two, which need root and ten minutes per side. */
    public static final String ALL = "availability";

    /** The faults that the performance page shows. They share one ensemble. */
    public static final List<String> ON_HEALTHY_SERVERS = words(EnumSet.range(MEMBER_FREEZE, LEADER_KILL));

    /** The names that select several trials. The last three are also topics of the report. */
    public static final Map<String, List<String>> GROUPS = Map.of(
            ALL_SCENARIOS,
            words(SCENARIOS),
            ALL,
            words(EnumSet.range(MEMBER_FREEZE, BUSY_RETURN)),
            "faults",
            words(EnumSet.range(MEMBER_FREEZE, SLOW_KILL)),
            "regions",
            words(EnumSet.range(REGIONS_LATENCY, REGIONS_KILL)),
            "standbys",
            words(EnumSet.range(SLOW_DISKS, HUNG_DISK)));

    private final Setup setup;
    private final int delayMillis;
    private final Fault fault;
    private final DoubleUnaryOperator gapLimit;
    private final String description;

    Trial(Setup setup, int delayMillis, Fault fault, DoubleUnaryOperator gapLimit, String description) {
        this.setup = setup;
        this.delayMillis = delayMillis;
        this.fault = fault;
        this.gapLimit = gapLimit;
        this.description = description;
    }

    /** The ensemble needs the slow server after the fault, so the gap may include four of its delays. */
    Trial(Setup setup, int delayMillis, Fault fault, String description) {
        this(setup, delayMillis, fault, zk -> Math.floor(zk) + 300 + 4 * delayMillis, description);
    }

    Trial(Setup setup, Fault fault, String description) {
        this(setup, 0, fault, zk -> Double.NaN, description);
    }

    /** The outages among the scenarios also run on larger ensembles. */
    public boolean runsOn(int servers) {
        return EnumSet.range(SICK_FREEZE, PLANNED_STOP).contains(this) ? servers >= SERVERS : servers == SERVERS;
    }

    public String description() {
        return description;
    }

    Setup setup() {
        return setup;
    }

    /** The length of the setup's slow fsyncs or long round trip. */
    int delayMillis() {
        return delayMillis;
    }

    Fault fault() {
        return fault;
    }

    /** The longest gap between writes that Lockstep may have, given ZooKeeper's. NaN if there is no limit. */
    double gapLimitMillis(double zooKeeperMillis) {
        return gapLimit.applyAsDouble(zooKeeperMillis);
    }

    /** Lockstep has no leader; its member of rank 0 reports that mode. */
    boolean hitsLeader() {
        return this == LEADER_FREEZE || this == LEADER_KILL;
    }

    /** Whether the gap during the failed server's return is a result too. */
    boolean measuresReturn() {
        return setup.isLastTheVictim() || this == SLOW_KILL;
    }

    boolean sharesEnsembleWith(Trial other) {
        return setup == other.setup && delayMillis == other.delayMillis && !saturates() && !other.saturates();
    }

    /** These trials bring their own load, and measure no gap. */
    boolean saturates() {
        return compareTo(BUSY_RETURN) >= 0;
    }
}
