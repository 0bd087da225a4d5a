package org.lockstep.cli;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Option;

/** {@code -o table|json}, as a mixin. */
@NullMarked
final class OutputOption {
    private static final List<String> FORMATS = List.of("table", "json");

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORMAT",
            description = "table (the default) or json.")
    private String format = "table";

    /** Throws a usage error for an unknown format. */
    boolean isJson(Tool command) {
        if (!FORMATS.contains(format)) {
            throw command.usageError(UsageErrors.unknown("output format", format, FORMATS));
        }
        return format.equals("json");
    }
}
