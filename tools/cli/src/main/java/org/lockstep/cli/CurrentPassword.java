package org.lockstep.cli;

import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.zkfiles.ZooKeeperDataException;

/** What a password file holds now, as {@code super:PASSWORD}, or its last value while it is unusable. Thread-safe. */
@NullMarked
final class CurrentPassword implements Supplier<@Nullable String> {
    private final Path file;
    private final Consumer<String> warnings;
    private @Nullable String user;
    private boolean isUnusable;

    /** @param user null if the file was unusable at the start, which has been reported */
    CurrentPassword(Path file, @Nullable String user, Consumer<String> warnings) {
        this.file = file;
        this.user = user;
        this.warnings = warnings;
        isUnusable = user == null;
    }

    @Override
    public synchronized @Nullable String get() {
        try {
            user = SuperUser.from(file);
            isUnusable = false;
        } catch (ZooKeeperDataException e) {
            if (!isUnusable) {
                warnings.accept("keeping the previous password: " + e.getMessage());
            }
            isUnusable = true;
        }
        return user;
    }
}
