package org.lockstep.backup;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/** Writing to the backup directory failed, for example because its disk is full. Another server would not help. */
@NullMarked
public final class TargetException extends IOException {
    private static final long serialVersionUID = 1;

    TargetException(Path directory, IOException cause) {
        super(
                "cannot write to " + directory + ": " + cause.getMessage()
                        + "; check the free space of that disk. What was saved before can still be restored",
                cause);
    }
}
