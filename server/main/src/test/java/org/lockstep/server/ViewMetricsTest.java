package org.lockstep.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import com.codahale.metrics.MetricRegistry;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Role;
import org.lockstep.metrics.SummarySnapshot;
import org.lockstep.replica.view.EnsembleView;

class ViewMetricsTest {
    private static final MemberId SELF = new MemberId(1, new UUID(0, 1), 1);
    private static final MemberId OTHER = new MemberId(2, new UUID(0, 2), 1);

    private final MetricRegistry registry = new MetricRegistry();
    private long nowMillis;
    private Role role = Role.STARTING;
    private final ViewMetrics views =
            new ViewMetrics(registry, false, () -> TimeUnit.MILLISECONDS.toNanos(nowMillis), () -> role);

    private void beginView(long atMillis, MemberId... members) {
        nowMillis = atMillis;
        role = Role.MEMBER;
        views.viewBegan(new EnsembleView(atMillis, SELF, List.of(members)));
    }

    private long lastMillis(String timer) {
        return TimeUnit.NANOSECONDS.toMillis(
                ((SummarySnapshot) registry.timer(timer).getSnapshot()).last());
    }

    private Object leaderUptime() {
        return registry.getGauges().get("view.leader.uptime").getValue();
    }

    @Test
    void anOutageEndsWhenTheMajorityIsBack() {
        beginView(100, OTHER, SELF);
        assertEquals(100, lastMillis("view.change"));
        role = Role.CUT_OFF;
        views.cutOff(true);
        nowMillis = 130;
        role = Role.MEMBER;
        views.cutOff(false);
        beginView(60_000, OTHER, SELF);
        assertEquals(30, lastMillis("view.change"));
        assertEquals(30, lastMillis("view.sync"));
        assertEquals(2, registry.counter("view.looking").getCount());
    }

    @Test
    void leaderUptimeRunsAcrossViewsWhileTheServerHasRankZero() {
        beginView(100, OTHER, SELF);
        assertNull(leaderUptime());
        beginView(200, SELF, OTHER);
        beginView(500, SELF);
        assertEquals(300L, leaderUptime());
        role = new Role.Excluded();
        views.excluded();
        assertNull(leaderUptime());
    }
}
