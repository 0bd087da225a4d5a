package org.lockstep.ensemble.core.context;

import java.util.List;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.Effects;
import org.lockstep.ensemble.core.EnsembleOptions;
import org.lockstep.ensemble.core.Input;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.time.RunningClock;

/** What the parts of one member share: who it is, what it may do, where its effects go, and the time. */
public final class Context {
    public final MemberId self;
    public final EnsembleOptions options;
    public final Effects out = new Effects();
    public final Electorate electorate;
    public final JoinHorizon joinHorizon;
    public final Peers peers;
    public final Clones clones;
    public final Histories histories = new Histories(this);
    public final Obstacles obstacles = new Obstacles(this);
    public final Schedule schedule;
    public final Leases leases;
    public final SettingsExchange settings;
    public final LagMeter lagMeter;
    public final LagReports lagReports;
    public final Penalties penalties = new Penalties(this);
    public final DiskPace diskPace;
    /** Leaves out steps of over half a failure timeout. Silence and stalls are measured by it. */
    public final RunningClock running = new RunningClock(0);
    /** Also leaves out short pauses: whatever makes a tick late. Lag and the disk's pace are measured by it. */
    public final RunningClock awake = new RunningClock(0);
    /** Real time, which never runs back. A member's own lease ends by it. */
    public long now;
    public Input.LowDisk lowDisk = new Input.LowDisk(false, false);
    /** See {@link Input.WarmingUp}. */
    public boolean isWarmingUp;
    private long elapsedNanos;

    public Context(MemberId self, EnsembleOptions options) {
        this.self = self;
        this.options = options;
        this.diskPace = new DiskPace(this);
        this.electorate = new Electorate(options);
        this.clones = new Clones(this);
        this.joinHorizon = new JoinHorizon(options.windowBytes());
        this.peers = new Peers(this);
        this.schedule = new Schedule(this);
        this.leases = new Leases(this);
        this.settings = new SettingsExchange(this);
        this.lagMeter = new LagMeter(this);
        this.lagReports = new LagReports(this);
    }

    /** Moves all clocks on. Returns the pause that {@link #running} has left out, or 0. */
    public long advance(long nowNanos) {
        long step = Math.max(0, nowNanos - now);
        long sleep = Math.max(0, schedule.nextTickAt() - now);
        now += step;
        elapsedNanos += step;
        if (awake.advance(elapsedNanos, sleep + LagMeter.TOLERANCE_NANOS) > 0 && sleep <= options.heartbeatNanos()) {
            lagMeter.paused(step); // while writes come, it has probably begun right after the last input, not only at the deadline
        }
        leases.advance(nowNanos);
        return running.advance(elapsedNanos, step > options.failureTimeoutNanos() / 2 ? 0 : step);
    }

    /** The voters may have changed, or who else there is. */
    public void followElectorate() {
        List<Integer> before = peers.listedIds();
        peers.followElectorate();
        leases.followElectorate();
        if (!peers.listedIds().equals(before)) {
            tellPeers();
        }
    }

    public void tellPeers() {
        out.add(new Effect.Peers(electorate.addressesOf(peers.listedIds())));
    }

    /** Sends to every other configured server, and to the guests. */
    public void broadcast(Message message) {
        for (int serverId : peers.serverIds()) {
            out.send(serverId, message);
        }
    }
}
