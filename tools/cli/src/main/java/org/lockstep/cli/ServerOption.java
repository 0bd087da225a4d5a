package org.lockstep.cli;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.lockstep.cli.connect.Connector;
import org.lockstep.cli.status.Ports;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Spec;

/** {@code --server}, as a mixin for every command that contacts a server. All of them take client ports. */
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

    static ServerOption optional(String description, String... otherNames) {
        return new ServerOption(false, description, otherNames);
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

    /** For commands that write, and so use only the addresses given. A session on an admin port would just time out. */
    void refuseAdminPorts(Connector connector, int exitCode) {
        List<String> addresses = value().map(ServerOption::split).orElse(List.of());
        if (!addresses.isEmpty() && addresses.stream().allMatch(new Ports(connector)::isAdminPort)) {
            throw new CommandFailure(exitCode, Ports.notAClientPort(addresses.get(0)));
        }
    }

    /** The distinct addresses in a comma-separated list. */
    static List<String> split(String addresses) {
        return Stream.of(addresses.split(",", -1)).map(String::strip).distinct().toList();
    }
}
