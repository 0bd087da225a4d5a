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

/** States how a table was measured. Each table has its own statement, because a run may measure only some topics. */
@NullMarked
final class Conditions {
    private Conditions() {}

    static String describe(ComparisonOptions options, Machine machine, int heapMegabytes, String timing) {
        List<String> lines = new ArrayList<>(List.of(
                "Run of %s: Lockstep %s and Apache ZooKeeper %s on JDK %s, with %s MB of heap per server."
                        .formatted(
                                LocalDate.now(ZoneOffset.UTC),
                                Version.withCommit(),
                                Version.zooKeeper(),
                                System.getProperty("java.version"),
                                heapMegabytes),
                "Machine: " + machine.describe() + ". " + timing));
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
        lines.addAll(machine.warnings());
        return String.join("\n", lines);
    }

    static String rounds(ComparisonOptions options, double warmupSeconds) {
        return "Rounds: %s of %s s. Warm-up: %s s."
                .formatted(options.rounds(), seconds(options.seconds()), seconds(warmupSeconds));
    }

    static String seconds(double value) {
        return String.format(Locale.ROOT, "%.1f", value).replace(".0", "");
    }
}
