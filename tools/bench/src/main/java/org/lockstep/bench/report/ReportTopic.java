package org.lockstep.bench.report;

import static java.util.Objects.requireNonNull;
import static org.lockstep.bench.report.Conditions.seconds;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.availability.Availability;
import org.lockstep.bench.availability.Trial;
import org.lockstep.bench.greedy.Greed;
import org.lockstep.bench.greedy.Greedy;
import org.lockstep.bench.greedy.GreedyTable;
import org.lockstep.bench.illness.IllnessTable;
import org.lockstep.bench.illness.Illnesses;
import org.lockstep.bench.incident.IncidentTable;
import org.lockstep.bench.incident.Incidents;
import org.lockstep.bench.results.Score;
import org.lockstep.bench.results.TableStyle;
import org.lockstep.bench.results.Tables;
import org.lockstep.bench.runner.Runner;
import org.lockstep.bench.servers.ComparisonOptions;
import org.lockstep.bench.servers.Phase;
import org.lockstep.bench.servers.Side;
import org.lockstep.bench.sizes.AtRest;
import org.lockstep.bench.sizes.Growth;
import org.lockstep.bench.sizes.IoThreadCost;
import org.lockstep.bench.sizes.SizeLoad;
import org.lockstep.bench.sizes.Sizes;
import org.lockstep.bench.support.Choice;
import org.lockstep.bench.throughput.Contest;
import org.lockstep.bench.throughput.FsyncPolicies;
import org.lockstep.bench.throughput.Storm;
import org.lockstep.bench.throughput.Throughput;

/** The topics of {@code --report} that are no {@link ColumnTopic}. {@link Report#PUBLISHED} says which the page has. */
@NullMarked
public enum ReportTopic implements Choice {
    ONE_SERVER,
    MEMORY,
    THREE_SERVERS,
    FSYNC_POLICIES,
    FAULTS,
    ILLNESSES,
    INCIDENTS,
    REGIONS,
    FAR_STANDBY,
    STANDBYS,
    SICK_SERVER,
    SIZES,
    GROWTH,
    IO_THREADS,
    TLS,
    GREEDY;

    private static final int ENSEMBLE_SIZE = 3;
    private static final int STORM_CLIENTS = 1000;
    /** The TLS storm and greedy clients measure stalls, which depend little on the JIT compiler. */
    private static final double STALL_WARMUP_SHARE = 0.4;
    /** Stalls under greedy clients are long, so they need a longer measurement. */
    private static final double STALL_SECONDS_FACTOR = 1.5;
    /** A turn as the sick server has to span several pauses. */
    private static final double SICK_SECONDS_FACTOR = 2;

    private static final List<Greed> GREEDY_KINDS =
            List.of(Greed.LIST, Greed.CHANGING, Greed.WATCHES, Greed.UNREAD, Greed.MULTIS, Greed.EPHEMERALS);

    private static final Set<String> MANY_CLIENTS = Set.of(SizeLoad.GET_2000_CLIENTS.word(), SizeLoad.FAN_OUT.word());

    /** The names of these topics, followed by those of the {@link ColumnTopic}s. */
    public static List<String> words() {
        return Stream.concat(Stream.of(values()).map(ReportTopic::word), ColumnTopic.words().stream())
                .toList();
    }

    boolean needsRoot() {
        return this == ILLNESSES || this == INCIDENTS;
    }

    void measure(Runner runner) throws IOException {
        ComparisonOptions options = runner.options();
        Runner ensembles = runner.with(options.withServers(ENSEMBLE_SIZE));
        switch (this) {
            case ONE_SERVER -> Throughput.runDurable(runner);
            case MEMORY -> new AtRest(runner, true, true).withoutArchivedStart().run();
            case THREE_SERVERS ->
                Throughput.runShared(ensembles, Contest.ENSEMBLE_MIX, Contest.ENSEMBLE_CREATE_DURABLE);
            case FSYNC_POLICIES -> FsyncPolicies.run(ensembles);
            case FAULTS, REGIONS, STANDBYS -> {
                List<String> trials = this == FAULTS ? Trial.ON_HEALTHY_SERVERS : Trial.GROUPS.get(word());
                Availability.run(runner.with(ensembles.options().withOnly(Set.copyOf(requireNonNull(trials)))));
            }
            case SICK_SERVER -> Availability.run(runner.with(forSickServer(options)));
            case ILLNESSES -> Illnesses.run(runner);
            case INCIDENTS -> Incidents.run(runner);
            case FAR_STANDBY -> Availability.runFarStandby(runner);
            case SIZES -> Sizes.run(runner.with(options.withOnly(MANY_CLIENTS)));
            case GROWTH -> new Growth(runner).run();
            case IO_THREADS -> IoThreadCost.run(runner);
            case TLS -> {
                Throughput.runShared(runner, Contest.SET_TLS);
                new Storm(runner.with(forStalls(options)), STORM_CLIENTS).run();
            }
            case GREEDY -> {
                Set<String> kinds = GREEDY_KINDS.stream().map(Greed::word).collect(Collectors.toSet());
                new Greedy(runner.with(forStalls(options).withOnly(kinds))).run();
            }
            default -> throw new AssertionError(this);
        }
    }

    /** What the runner has measured so far. */
    String table(Runner runner) {
        List<Score> rows = runner.board().rows();
        return switch (this) {
            case GREEDY -> GreedyTable.of(GREEDY_KINDS, rows);
            case ILLNESSES -> IllnessTable.of(runner);
            case INCIDENTS -> IncidentTable.of(runner);
            case FSYNC_POLICIES, FAR_STANDBY -> Tables.columns(TableStyle.PAGE, runner.columns());
            case FAULTS, REGIONS, STANDBYS -> Availability.tables(rows);
            case SICK_SERVER -> Tables.byRole(rows);
            case GROWTH -> new Growth(runner).table();
            case IO_THREADS -> Tables.columns(TableStyle.PAGE, Map.of(Side.LOCKSTEP.title(), runner.board()));
            default -> Tables.withRatios(rows);
        };
    }

    String durations(ComparisonOptions options) {
        double warmup = options.warmupSeconds();
        String timing = switch (this) {
            case GROWTH ->
                "Gets: %s rounds of %s s. Sets: %s s. Warm-up at each size: %s s."
                        .formatted(
                                options.rounds(),
                                seconds(options.seconds()),
                                seconds(options.seconds() * Growth.SET_SECONDS_FACTOR),
                                seconds(warmup));
            case ONE_SERVER, SIZES, IO_THREADS, TLS -> Conditions.rounds(options, warmup);
            case THREE_SERVERS, FAULTS, REGIONS, STANDBYS, FSYNC_POLICIES ->
                Conditions.rounds(options, warmup * Runner.ENSEMBLE_WARMUP_FACTOR);
            case ILLNESSES -> phases(options, Phase.CALM, Phase.ILL, Phase.APACHE_ILL);
            case INCIDENTS -> phases(options, Phase.CALM, Phase.INCIDENT);
            case FAR_STANDBY ->
                "Each region: %s s. Warm-up: %s s."
                        .formatted(seconds(options.seconds()), seconds(warmup * Runner.ENSEMBLE_WARMUP_FACTOR));
            case MEMORY -> "Rounds: " + options.rounds() + ".";
            case SICK_SERVER ->
                "Turns of %s s. Warm-up: %s s. \"After the start\" covers %s s."
                        .formatted(
                                seconds(forSickServer(options).seconds()),
                                seconds(warmup),
                                seconds(options.scenarios().coldSeconds()));
            case GREEDY ->
                "One round of %s s. Warm-up: %s s."
                        .formatted(
                                seconds(forStalls(options).seconds()),
                                seconds(forStalls(options).warmupSeconds()));
        };
        int heap = this == GROWTH ? Growth.HEAP_MEGABYTES : options.heapMegabytes();
        return timing + " " + Conditions.heap(heap);
    }

    private static String phases(ComparisonOptions options, Phase... phases) {
        return Stream.of(phases)
                .map(phase -> phase.word() + " "
                        + seconds(options.scenarios().columns().seconds(phase)))
                .collect(Collectors.joining(", ", "Phases in seconds: ", "."));
    }

    private static ComparisonOptions forSickServer(ComparisonOptions options) {
        return options.withServers(Trial.SERVERS)
                .withOnly(Set.copyOf(Choice.words(Trial.SCENARIOS)))
                .withTiming(options.rounds(), options.seconds() * SICK_SECONDS_FACTOR, options.warmupSeconds());
    }

    /** These benchmarks take too long to repeat. */
    private static ComparisonOptions forStalls(ComparisonOptions options) {
        return options.withTiming(
                1, options.seconds() * STALL_SECONDS_FACTOR, options.warmupSeconds() * STALL_WARMUP_SHARE);
    }
}
