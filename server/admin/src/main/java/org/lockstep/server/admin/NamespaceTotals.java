package org.lockstep.server.admin;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.lockstep.frontend.stats.NamespaceBytes;
import org.lockstep.frontend.stats.NamespaceBytes.Total;
import org.lockstep.wire.ClientText;

/** The value of a metric that is split by top-level znode. */
@NullMarked
public record NamespaceTotals(Collection<Total> totals) {
    static NamespaceTotals of(NamespaceBytes counted) {
        Map<String, Total> byName = new TreeMap<>();
        for (Total total : counted.totals()) {
            String name = ClientText.inOneLine(total.namespace());
            byName.merge(
                    name,
                    new Total(name, total.requests(), total.bytes()),
                    (a, b) -> new Total(name, a.requests() + b.requests(), a.bytes() + b.bytes()));
        }
        return new NamespaceTotals(byName.values());
    }

    /** For a caller that may not list the root. */
    public NamespaceTotals withoutNames() {
        return new NamespaceTotals(List.of(new Total(NamespaceBytes.OTHER, requests(), bytes())));
    }

    long requests() {
        return totals.stream().mapToLong(Total::requests).sum();
    }

    long bytes() {
        return totals.stream().mapToLong(Total::bytes).sum();
    }
}
