package org.lockstep.bench.report;

import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;
import org.lockstep.bench.machine.Machine;
import org.lockstep.bench.servers.ComparisonOptions;
import org.lockstep.server.admin.Version;

/** States how a run was made. The page says so once, and again below each table that comes from another run. */
@NullMarked
final class Conditions {
    /** For a report, zkBench.sh names the commit. It ignores changes of the manual, which the report itself makes. */
    private static final String COMMIT = System.getProperty("zkbench.commit", Version.commit());

    private static final LocalDate START = LocalDate.now(ZoneOffset.UTC);

    private Conditions() {}

    static String describe(ComparisonOptions options, Machine machine) {
        List<String> lines = new ArrayList<>(List.of(
                "Run of %s: Lockstep %s (commit %s) and Apache ZooKeeper %s on JDK %s."
                        .formatted(
                                START,
                                Version.lockstep(),
                                COMMIT,
                                Version.zooKeeper(),
                                System.getProperty("java.version")),
                "Machine: " + machine.describe() + "."));
        if (!options.apacheJvm().isEmpty() || !options.lockstepJvm().isEmpty()) {
            lines.add("Extra JVM flags: `%s` for Apache ZooKeeper, `%s` for Lockstep."
                    .formatted(options.apacheJvm(), options.lockstepJvm()));
        }
        if (!options.scenarios().lockstepSettings().isEmpty()) {
            lines.add("Extra settings for Lockstep: `" + options.scenarios().lockstepSettings() + "`.");
        }
        if (options.scenarios().scale() != 1) {
            lines.add("The numbers of znodes and clients were multiplied by "
                    + options.scenarios().scale() + ".");
        }
        lines.addAll(warnings(machine));
        return String.join("\n", lines);
    }

    static List<String> warnings(Machine machine) {
        List<String> warnings = new ArrayList<>(machine.warnings());
        if (COMMIT.endsWith("-dirty")) {
            warnings.add("WARNING: the sources had uncommitted changes, so the results belong to no commit.");
        }
        return warnings;
    }

    static String heap(int megabytes) {
        return "Heap per server: " + megabytes + " MB.";
    }

    static String rounds(ComparisonOptions options, double warmupSeconds) {
        return "Rounds: %s of %s s. Warm-up: %s s."
                .formatted(options.rounds(), seconds(options.seconds()), seconds(warmupSeconds));
    }

    static String seconds(double value) {
        return String.format(Locale.ROOT, "%.1f", value).replace(".0", "");
    }
}
