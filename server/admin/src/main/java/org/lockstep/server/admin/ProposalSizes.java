package org.lockstep.server.admin;

import com.codahale.metrics.Histogram;
import org.jspecify.annotations.NullMarked;
import org.lockstep.metrics.SummarySnapshot;

/** The sizes in bytes of this server's batches, which correspond to ZooKeeper's proposals; -1 before the first. */
@NullMarked
public record ProposalSizes(long last, long min, long max) {
    /** The sizes since the server started. */
    public static ProposalSizes of(ServerFacts server) {
        return server.metrics().getMetrics().get("write.batch_bytes") instanceof Histogram batches
                        && batches.getSnapshot() instanceof SummarySnapshot bytes
                        && bytes.count() > 0
                ? new ProposalSizes(bytes.last(), bytes.lowest(), bytes.highest())
                : new ProposalSizes(-1, -1, -1);
    }
}
