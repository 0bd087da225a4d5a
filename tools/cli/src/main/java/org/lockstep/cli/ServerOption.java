package org.lockstep.cli;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Spec;

/** {@code --server}, as a mixin for every command that contacts a server. The command says which port it means. */
@NullMarked
@Command
final class ServerOption {
    private final OptionSpec option;

    private ServerOption(boolean required, String description, String... otherNames) {
        String[] names =
                Stream.concat(Stream.of("--server"), Stream.of(otherNames)).toArray(String[]::new);
        option = OptionSpec.builder(names)
                .type(String.class)
                .required(required)
                .paramLabel("HOST:PORT[,...]")
                .description(description)
                .build();
    }

    static ServerOption optional(String description) {
        return new ServerOption(false, description);
    }

    static ServerOption required(String description, String... otherNames) {
        return new ServerOption(true, description, otherNames);
    }

    @Spec
    void addTo(CommandSpec mixin) {
        mixin.addOption(option);
    }

    /** The value as it was typed. */
    Optional<String> value() {
        return Optional.ofNullable(option.getValue());
    }

    /** The distinct addresses in a comma-separated list. */
    static List<String> split(String addresses) {
        return Stream.of(addresses.split(",", -1)).map(String::strip).distinct().toList();
    }
}
