package org.lockstep.frontend.admission;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.lockstep.frontend.connection.FrontendClock;
import org.lockstep.replica.intake.RequestOrder;
import org.lockstep.state.acl.Identities;
import org.lockstep.state.sessions.DiskLevel;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whose disks are nearly full. What one server takes in, all of them have to write: so a server with little room says so through the
 * order, again and again while it lasts, and the others refuse what grows as it does. Who says nothing any more is forgotten: it may
 * be gone. Belongs to the event loop.
 */
public final class FullDisks {
    private static final Logger LOG = LoggerFactory.getLogger(FullDisks.class);
    static final int SAID_AGAIN_MILLIS = 5_000;
    public static final int FORGOTTEN_MILLIS = 4 * SAID_AGAIN_MILLIS;

    private final RequestOrder order;
    private final int serverId;
    private final FrontendClock clock;
    private final Map<Integer, Long> heardMillis = new HashMap<>();
    private final JuteWriter body = new JuteWriter();
    private final Set<Integer> critical = new HashSet<>();
    private DiskLevel said = DiskLevel.NORMAL;
    private long saidMillis;

    public FullDisks(RequestOrder order, int serverId, FrontendClock clock) {
        this.order = order;
        this.serverId = serverId;
        this.clock = clock;
    }

    /**
     * To be called now and then.
     *
     * @param level how full this server's own disk is
     * @param serves whether it can put anything into the order
     */
    public void tick(DiskLevel level, boolean serves) {
        long now = clock.nowMillis();
        forgetWhoIsGone(now);
        if (serves && (level != said || level.isLow() && now - saidMillis >= SAID_AGAIN_MILLIS)) {
            said = level;
            saidMillis = now;
            level.write(body.reset().writeInt(serverId));
            order.submit(reply -> { }, OpCode.DISK_ROOM, 0, 0, 0, Identities.NONE.encoded(), body.array(), 0, body.length());
        }
    }

    /** Makes the next {@link #tick} report a low level again, however recent the last report is. */
    public void repeatNow() {
        saidMillis = clock.nowMillis() - SAID_AGAIN_MILLIS;
    }

    private void forgetWhoIsGone(long now) {
        for (var all = heardMillis.entrySet().iterator(); all.hasNext();) {
            var heard = all.next();
            if (now - heard.getValue() > FORGOTTEN_MILLIS) {
                LOG.info("Server {} no longer reports a full disk", heard.getKey());
                critical.remove(heard.getKey());
                all.remove();
            }
        }
    }

    public void reported(int id, DiskLevel level) {
        if (id == serverId) {
            return;
        }
        if (level == DiskLevel.CRITICAL) {
            critical.add(id);
        } else {
            critical.remove(id);
        }
        boolean low = level.isLow();
        if (low && heardMillis.put(id, clock.nowMillis()) == null) {
            LOG.warn("The disk of server {} is nearly full: this server also refuses requests that add data until "
                    + "space is freed there", id);
        } else if (!low && heardMillis.remove(id) != null) {
            LOG.info("Disk space has recovered on server {}", id);
        }
    }

    /** The level of the fullest disk among the other servers. */
    public DiskLevel worstOfOthers() {
        return heardMillis.isEmpty() ? DiskLevel.NORMAL : critical.isEmpty() ? DiskLevel.LOW : DiskLevel.CRITICAL;
    }
}
