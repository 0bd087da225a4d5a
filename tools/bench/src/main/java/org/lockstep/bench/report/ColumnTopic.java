package org.lockstep.bench.report;

import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.cloud.ChurnTopics;
import org.lockstep.bench.cloud.LargeTree;
import org.lockstep.bench.events.JournalCost;
import org.lockstep.bench.events.MissedEvents;
import org.lockstep.bench.fleet.Fleets;
import org.lockstep.bench.recipes.LockRecipe;
import org.lockstep.bench.recipes.QueueRecipe;
import org.lockstep.bench.restart.RestartComparison;
import org.lockstep.bench.runner.Contender;
import org.lockstep.bench.runner.Runner;
import org.lockstep.bench.servers.Column;
import org.lockstep.bench.servers.ColumnOptions;
import org.lockstep.bench.servers.ComparisonOptions;
import org.lockstep.bench.servers.Phase;
import org.lockstep.bench.small.QuietDay;
import org.lockstep.bench.small.SaturatedPods;
import org.lockstep.bench.small.SmallInstallation;
import org.lockstep.bench.support.Choice;

/** The topics whose sides run one after the other, with a column for each. */
@NullMarked
public enum ColumnTopic implements Choice {
    CLOUD("one server with a churning tree on a modelled cloud volume", ChurnTopics::oneServer),
    CLOUD_THREE("three such servers at 1,000 requests a second", ChurnTopics::threeServers),
    CLOUD_LARGE("a large tree after a reboot, and with memory for only half of it", LargeTree::measure),
    KEEP_CLIENTS("three servers restarted under 1,000 clients, Curator and ClickHouse", RestartComparison::measure),
    LOCAL_CHURN("one, saturated, on the local disk", ChurnTopics::localDisk),
    QUEUE("a queue's consumer, before and after a million items", QueueRecipe::measure),
    LOCKS("Curator's InterProcessMutex, with the server's CPU time", LockRecipe::measure),
    MISSED_EVENTS(
            "persistent watches with eventReplay, through random cuts and a rolling restart", MissedEvents::measure),
    JOURNAL_COST("saturated writes with the event journal off and on, in turn", JournalCost::measure),
    SMALL("three small servers: start time, a light load and idle cost", SmallInstallation::measure),
    SMALL_LIMITED("that start and load with a quarter core each; needs root", SmallInstallation::measureLimited),
    QUIET_DAY("five minutes of a light load on three small servers, and a planned restart", QuietDay::measure),
    QUIET_DISK("what 2 writes a second cost their disks; needs root", QuietDay::measureDisks),
    PODS("saturated --servers under CPU and memory limits; needs root", SaturatedPods::measure),
    FLEETS("fleets of clients that freeze, expire or lose their server; needs root", Fleets::measure);

    private static final int ENSEMBLE_SIZE = 3;

    private final String description;
    private final Runner.Step<Contender> measurement;

    ColumnTopic(String description, Runner.Step<Contender> measurement) {
        this.description = description;
        this.measurement = measurement;
    }

    public static List<String> words() {
        return Choice.words(values());
    }

    public String description() {
        return description;
    }

    boolean needsRoot() {
        return EnumSet.of(CLOUD, CLOUD_THREE, CLOUD_LARGE, SMALL_LIMITED, QUIET_DISK, PODS, FLEETS)
                .contains(this);
    }

    /** How many servers each side has. */
    int servers(ComparisonOptions options) {
        return switch (this) {
            case CLOUD_THREE, KEEP_CLIENTS, MISSED_EVENTS, SMALL, SMALL_LIMITED, QUIET_DAY, QUIET_DISK, FLEETS ->
                ENSEMBLE_SIZE;
            case JOURNAL_COST, PODS -> options.servers();
            default -> 1;
        };
    }

    List<Column> defaultColumns() {
        return this == CLOUD_LARGE || this == JOURNAL_COST
                ? List.of(Column.LOCKSTEP)
                : List.of(Column.APACHE, Column.LOCKSTEP);
    }

    private List<Phase> phases() {
        return switch (this) {
            case CLOUD -> List.copyOf(EnumSet.range(Phase.WARM_UP, Phase.SHRINK));
            case CLOUD_THREE -> List.of(Phase.WARM_UP, Phase.REST, Phase.SETTLE, Phase.RATE_1000);
            case CLOUD_LARGE ->
                List.of(Phase.WARM_UP, Phase.REST, Phase.SETTLE, Phase.COLD, Phase.COLD_READS, Phase.COLD_MEMBER);
            case LOCAL_CHURN -> List.of(Phase.RUN_IN, Phase.SATURATED);
            case SMALL -> List.copyOf(EnumSet.range(Phase.WRITER, Phase.STANDALONE));
            case SMALL_LIMITED -> List.of(Phase.LIMITED_200);
            case QUIET_DAY -> List.of(Phase.EARLY, Phase.LATER, Phase.QUIET, Phase.RESTART);
            case QUIET_DISK -> List.of(Phase.QUIET, Phase.TRICKLE);
            case PODS -> List.of(Phase.POD_RUN_IN, Phase.POD_SOAK, Phase.POD_SATURATED);
            case FLEETS -> List.of(Phase.CALM, Phase.FROZEN);
            default -> List.of();
        };
    }

    private double seconds(Phase phase, ColumnOptions plan) {
        boolean isLonger = this == CLOUD_THREE && phase == Phase.WARM_UP;
        return plan.seconds(phase) * (isLonger ? Runner.ENSEMBLE_WARMUP_FACTOR : 1);
    }

    void measure(Contender contender) throws IOException {
        measurement.run(contender);
    }

    String durations(ComparisonOptions options) {
        ColumnOptions plan = options.scenarios().columns();
        String phases = phases().stream()
                .filter(phase -> plan.seconds(phase) > 0)
                .map(phase -> phase.word() + " " + Conditions.seconds(seconds(phase, plan)))
                .collect(Collectors.joining(", ", "Phases in seconds: ", "."));
        String rounds = Conditions.rounds(options, options.warmupSeconds());
        String znodes = String.format(Locale.ROOT, "Znodes: %,d. ", plan.znodes());
        String timing = switch (this) {
            case LOCKS -> rounds;
            case MISSED_EVENTS -> "Pause between restarts: " + Conditions.seconds(options.seconds()) + " s.";
            case JOURNAL_COST -> "Servers per side: " + options.servers() + ". " + rounds;
            case QUEUE -> znodes + String.format(Locale.ROOT, "Backlog: %,d. ", plan.queueBacklog()) + rounds;
            case CLOUD_LARGE, SMALL_LIMITED -> phases;
            case SMALL, QUIET_DAY, QUIET_DISK -> "Starts: " + options.rounds() + ". " + phases;
            case PODS -> "Servers per side: " + options.servers() + ". " + phases;
            case FLEETS -> "Expiries: " + options.rounds() + ". " + phases;
            case KEEP_CLIENTS -> RestartComparison.conditions(options);
            default -> znodes + phases;
        };
        int heap = switch (this) {
            case CLOUD_LARGE -> LargeTree.HEAP_MEGABYTES;
            case SMALL, SMALL_LIMITED, QUIET_DAY, QUIET_DISK -> SmallInstallation.HEAP_MEGABYTES;
            case PODS -> SaturatedPods.HEAP_MEGABYTES;
            case FLEETS -> Fleets.HEAP_MEGABYTES;
            default -> options.heapMegabytes();
        };
        return timing + " " + Conditions.heap(heap);
    }
}
