package org.lockstep.bench.servers;

import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.support.Choice;

/** The parts of a run on a churning tree, on a small installation and beside a fault, each in their order. */
@NullMarked
public enum Phase implements Choice {
    WARM_UP(15, "unmeasured saturated load for the JIT compiler; twice as long in cloud-three"),
    REST(20, "longest wait for the disk to fall quiet"),
    SETTLE(5, "unmeasured load at 5,000 requests a second; in cloud-large, the next phase's load"),
    RATE_1000(20, "open loop at 1,000 requests a second"),
    RATE_5000(20, "open loop at 5,000 requests a second"),
    RUN_IN(15, "unmeasured saturated load"),
    SATURATED(15, "saturated load"),
    SETS(0, "saturated random sets"),
    KILL(3, "saturated load until kill -9, before a restart with a cold page cache"),
    SHRINK(0, "longest wait for the data directory to shrink after all znodes are deleted"),
    COLD(10, "1,000 requests a second after a restart with a cold page cache (cloud-large)"),
    COLD_READS(15, "gets of cold znodes beside clients of hot ones, with little memory (cloud-large)"),
    COLD_MEMBER(10, "1,000 requests a second after one of three servers restarts cold (cloud-large)"),
    WRITER(30, "one synchronous writer on new servers, quiet and beside two busy loops (small)"),
    RATE_200(60, "open loop at 200 requests a second on new servers, half of them writes (small)"),
    QUIET(8, "unmeasured wait before idle, sessions and standalone"),
    IDLE(10, "no clients"),
    SESSIONS(5, "1,000 sessions that only ping"),
    SATURATE(0, "unmeasured saturated load, after which rate-200 and writer run again (small)"),
    STANDALONE(0, "a standalone server without clients (small)"),
    LIMITED_200(60, "as rate-200 (small-limited)"),
    EARLY(60, "open loop at 200 requests a second on new servers, half of them writes (quiet-day)"),
    LATER(240, "more of that load"),
    RESTART(3, "how long the other servers are watched after a planned stop, and after the return"),
    TRICKLE(120, "2 writes a second (quiet-disk)"),
    POD_RUN_IN(300, "unmeasured saturated load"),
    POD_SOAK(600, "more of that load, only with a memory limit"),
    POD_SATURATED(30, "saturated load"),
    CALM(15, "unmeasured load before the fault, at 200 requests a second except in incidents"),
    ILL(120, "that load, from the onset of Lockstep's illness (illnesses)"),
    APACHE_ILL(120, "the same for ZooKeeper"),
    FROZEN(45, "that load beside frozen watchers, whose sessions expire after 40 s (fleets)"),
    INCIDENT(60, "the trouble that all servers share, or the time in which blips repeat (incidents)");

    private final double defaultSeconds;
    private final String description;

    Phase(double defaultSeconds, String description) {
        this.defaultSeconds = defaultSeconds;
        this.description = description;
    }

    public double defaultSeconds() {
        return defaultSeconds;
    }

    public String description() {
        return description;
    }
}
