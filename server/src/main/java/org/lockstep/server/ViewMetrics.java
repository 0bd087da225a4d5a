package org.lockstep.server;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import com.codahale.metrics.Timer;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.metrics.Meters;
import org.lockstep.replica.EnsembleView;
import org.lockstep.replica.ViewListener;

/** Measures view changes and the periods in which this server has no usable view. Runs on the main event loop. */
@NullMarked
final class ViewMetrics implements ViewListener {
    private final LongSupplier nanoTime;
    private final boolean standalone;
    private final Timer viewChange;
    private final Timer sync;
    private final Counter looking;

    private boolean hasView;
    private boolean hasRankZero;
    private boolean cutOff;
    private long outageStartNanos;
    /** The finished outages since the last view began. */
    private long outageNanos;

    private volatile @Nullable Long leaderSinceNanos;

    ViewMetrics(MetricRegistry metrics, boolean standalone, LongSupplier nanoTime) {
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
        update(true, cutOff);
        viewChange.update(outageNanos, TimeUnit.NANOSECONDS);
        outageNanos = 0;
    }

    @Override
    public void cutOff(boolean value) {
        update(hasView, value);
    }

    @Override
    public void excluded() {
        update(false, false);
    }

    private void update(boolean nowHasView, boolean nowCutOff) {
        boolean wasServing = hasView && !cutOff;
        boolean serving = nowHasView && !nowCutOff;
        hasView = nowHasView;
        cutOff = nowCutOff;
        if (wasServing && !serving) {
            beginOutage();
        } else if (serving && !wasServing) {
            long nanos = nanoTime.getAsLong() - outageStartNanos;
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
