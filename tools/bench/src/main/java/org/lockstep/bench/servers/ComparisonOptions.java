package org.lockstep.bench.servers;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * How a comparison is run.
 *
 * @param servers of each side: 1, or an ensemble of so many
 * @param only names of the contests to run, or of the topics of a report
 * @param policies fsync policies to run; contests under others are skipped
 * @param baseline what the ratio divides by
 * @param candidate what has to reach the targets
 * @param rounds each side is measured in every contest; the median counts
 * @param seconds of each measurement
 * @param warmupSeconds of load on each fresh server before its first measurement
 * @param znodes loaded for the contests of heap and restart
 * @param heapMegabytes of each server's JVM
 * @param directory below which both put their data
 * @param apacheJvm more flags for Apache's JVM
 * @param lockstepJvm more flags for Lockstep's JVM
 * @param jarsBefore class path of another build of Lockstep; null where none takes part
 * @param json print one JSON object instead of markdown
 * @param scenarios what only the scenarios need
 */
public record ComparisonOptions(
        int servers, Set<String> only, Set<String> policies, Side baseline, Side candidate, int rounds, double seconds,
        double warmupSeconds, int znodes, int heapMegabytes, Path directory, List<String> apacheJvm, List<String> lockstepJvm,
        String jarsBefore, boolean json, ScenarioOptions scenarios) {

    /** What the servers of a side run in. */
    public Jvm jvm(Side side) {
        return new Jvm(heapMegabytes, side == Side.APACHE ? apacheJvm : lockstepJvm, jars(side), null,
                side == Side.APACHE || side == Side.BEFORE ? Map.of() : scenarios.lockstepSettings());
    }

    /**
     * A standalone server starts from its own jar if zkBench.sh names it, because the benchmark's longer class path would slow
     * its start. The harness gives an ensemble its JVM flags only on that class path.
     */
    private String jars(Side side) {
        if (side == Side.BEFORE) {
            return jarsBefore;
        }
        return servers == 1 ? System.getProperty("zkbench.serverJar") : null;
    }

    public ComparisonOptions withServers(int newServers) {
        return new ComparisonOptions(newServers, only, policies, baseline, candidate, rounds, seconds, warmupSeconds, znodes,
                heapMegabytes, directory, apacheJvm, lockstepJvm, jarsBefore, json, scenarios);
    }

    public ComparisonOptions withOnly(Set<String> newOnly) {
        return new ComparisonOptions(servers, newOnly, policies, baseline, candidate, rounds, seconds, warmupSeconds, znodes,
                heapMegabytes, directory, apacheJvm, lockstepJvm, jarsBefore, json, scenarios);
    }

    public ComparisonOptions withTiming(int newRounds, double newSeconds, double newWarmupSeconds) {
        return new ComparisonOptions(servers, only, policies, baseline, candidate, newRounds, newSeconds, newWarmupSeconds, znodes,
                heapMegabytes, directory, apacheJvm, lockstepJvm, jarsBefore, json, scenarios);
    }
}
