package org.lockstep.cli;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.zkfiles.ZooKeeperDataException;
import picocli.CommandLine.Option;

/**
 * {@code --password-file} and the variables that stand in for it, as a mixin for every command that authenticates. All
 * commands read all variables. If several are set, each prefers the only one that earlier releases read for it.
 */
@NullMarked
final class Credentials {
    static final String SUPER_FILE = "ZK_SUPER_PASSWORD_FILE";
    static final String MIGRATE_FILE = "ZK_MIGRATE_PASSWORD_FILE";
    private static final String USER = "ZK_AUTH";

    @Option(
            names = "--password-file",
            paramLabel = "FILE",
            description =
                    "A file with the super user's password, readable only by its owner (default: $ZK_SUPER_PASSWORD_FILE, or ZK_AUTH=USER:PASSWORD).")
    private @Nullable Path file;

    Credentials() {}

    Credentials(@Nullable Path file) {
        this.file = file;
    }

    /**
     * {@code USER:PASSWORD} for a command that also works without one. A variable that names an unusable file is only
     * worth a warning, because it may be meant for another user's commands.
     *
     * @throws ZooKeeperDataException if {@code --password-file} cannot be used
     */
    Optional<String> anyUser(Map<String, String> environment, Consumer<String> warnings) {
        if (file != null) {
            return Optional.of(SuperUser.from(file));
        }
        try {
            return first(environment, USER)
                    .or(() -> first(environment, SUPER_FILE, MIGRATE_FILE).map(name -> SuperUser.from(Path.of(name))));
        } catch (ZooKeeperDataException e) {
            warnings.accept("continuing without a password: " + e.getMessage());
            return Optional.empty();
        }
    }

    /** The file that {@link #anyUser} reads, unless it is a pipe, which can be read only once. */
    Optional<Path> rereadableFile(Map<String, String> environment) {
        Optional<Path> fromVariable = first(environment, USER).isPresent()
                ? Optional.empty()
                : first(environment, SUPER_FILE, MIGRATE_FILE).map(Path::of);
        return Optional.ofNullable(file)
                .or(() -> fromVariable)
                .filter(path -> Files.isRegularFile(path) || Files.notExists(path));
    }

    /**
     * {@code super:PASSWORD}, from a prompt if nothing is set.
     *
     * @throws ZooKeeperDataException if the file cannot be used, or there is no terminal
     */
    String superUser(Map<String, String> environment, String preferredVariable) {
        return Optional.ofNullable(file)
                .or(() -> first(environment, preferredVariable, SUPER_FILE, MIGRATE_FILE)
                        .map(Path::of))
                .map(SuperUser::from)
                .or(() -> first(environment, USER).filter(user -> user.startsWith("super:")))
                .orElseGet(() -> SuperUser.from(null));
    }

    private static Optional<String> first(Map<String, String> environment, String... variables) {
        return Stream.of(variables)
                .map(variable -> environment.getOrDefault(variable, ""))
                .filter(value -> !value.isEmpty())
                .findFirst();
    }
}
