package org.lockstep.server;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import com.codahale.metrics.Timer;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.Role;
import org.lockstep.metrics.Meters;
import org.lockstep.replica.view.EnsembleView;
import org.lockstep.replica.view.ViewListener;

/** Measures view changes and the periods in which this server has no usable view. Runs on the main event loop. */
@NullMarked
final class ViewMetrics implements ViewListener {
    private final LongSupplier nanoTime;
    private final Supplier<Role> role;
    private final boolean standalone;
    private final Timer viewChange;
    private final Timer sync;
    private final Counter looking;

    private boolean hasRankZero;
    /** Null while this server serves. */
    private @Nullable Long outageStartNanos;
    /** The finished outages since the last view began. */
    private long outageNanos;

    private volatile @Nullable Long leaderSinceNanos;

    ViewMetrics(MetricRegistry metrics, boolean standalone, LongSupplier nanoTime, Supplier<Role> role) {
        this.role = role;
        this.nanoTime = nanoTime;
        this.standalone = standalone;
        viewChange = Meters.timer(metrics, "view.change");
        sync = Meters.timer(metrics, "view.sync");
        looking = metrics.counter("view.looking");
        Gauge<@Nullable Long> leaderUptime = this::leaderUptimeMillis;
        metrics.gauge("view.leader.uptime", () -> leaderUptime);
        beginOutage();
    }

    @Override
    public void viewBegan(EnsembleView view) {
        hasRankZero = !standalone && view.rank() == 0;
        update();
        viewChange.update(outageNanos, TimeUnit.NANOSECONDS);
        outageNanos = 0;
    }

    @Override
    public void cutOff(boolean value) {
        update();
    }

    @Override
    public void excluded() {
        update();
    }

    private void update() {
        boolean serving = role.get().servesClients();
        Long start = outageStartNanos;
        if (start == null && !serving) {
            beginOutage();
        } else if (start != null && serving) {
            long nanos = nanoTime.getAsLong() - start;
            outageStartNanos = null;
            outageNanos += nanos;
            if (!standalone) {
                sync.update(nanos, TimeUnit.NANOSECONDS);
            }
        }
        if (!serving || !hasRankZero) {
            leaderSinceNanos = null;
        } else if (leaderSinceNanos == null) {
            leaderSinceNanos = nanoTime.getAsLong();
        }
    }

    private void beginOutage() {
        outageStartNanos = nanoTime.getAsLong();
        if (!standalone) {
            looking.inc();
        }
    }

    private @Nullable Long leaderUptimeMillis() {
        Long since = leaderSinceNanos;
        return since == null ? null : TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong() - since);
    }
}
