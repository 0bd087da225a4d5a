package org.lockstep.backup;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** Collects the operations of a restore into requests that do not hold up the server's other clients. */
@NullMarked
final class Batch<T> {
    private static final int MAX_OPERATIONS = 100;
    private static final int MAX_BYTES = 256 << 10;

    private final Consumer<List<T>> sender;
    private final List<T> operations = new ArrayList<>();
    private long bytes;

    Batch(Consumer<List<T>> sender) {
        this.sender = sender;
    }

    /** Adds operations that stay in one request. */
    void add(List<T> together, int theirBytes) {
        if (operations.size() + together.size() > MAX_OPERATIONS || bytes + theirBytes > MAX_BYTES) {
            send();
        }
        operations.addAll(together);
        bytes += theirBytes;
    }

    void send() {
        if (!operations.isEmpty()) {
            sender.accept(List.copyOf(operations));
        }
        operations.clear();
        bytes = 0;
    }
}
