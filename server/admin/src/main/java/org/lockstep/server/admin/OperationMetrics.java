package org.lockstep.server.admin;

import static org.lockstep.server.admin.Figure.Kind.COUNTER;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;
import org.lockstep.frontend.stats.OperationCounts.Operation;

/** The counters of operations and of TTL znodes that ZooKeeper has from 3.10 on. */
@NullMarked
final class OperationMetrics {
    static final List<Figure> ALL = all();

    private OperationMetrics() {}

    private static List<Figure> all() {
        List<Figure> all = new ArrayList<>();
        for (Operation operation : Operation.values()) {
            all.add(Figure.asked(
                    "op_count_" + operation.name().toLowerCase(Locale.ROOT),
                    COUNTER,
                    "requests",
                    "Requests of this kind that this server has answered. A failed write counts only if it is a multi",
                    server -> server.stats().pipeline().operations.of(operation)));
        }
        all.add(Figure.asked(
                "op_count_total",
                COUNTER,
                "requests",
                "The sum of those requests",
                server -> server.stats().pipeline().operations.total()));
        all.add(Figure.asked(
                "ttl_node_created_count",
                COUNTER,
                "znodes",
                "TTL znodes created",
                server -> server.ttlCounts().created()));
        all.add(Figure.asked(
                "ttl_node_deleted_count",
                COUNTER,
                "znodes",
                "TTL znodes deleted or expired",
                server -> server.ttlCounts().deleted()));
        return List.copyOf(all);
    }
}
