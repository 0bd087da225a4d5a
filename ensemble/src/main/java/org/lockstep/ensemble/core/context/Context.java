package org.lockstep.ensemble.core.context;

import java.util.List;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.Effects;
import org.lockstep.ensemble.core.EnsembleOptions;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Message;

/** What the parts of one member share: who it is, what it may do, where its effects go, and the time. */
public final class Context {
    public final MemberId self;
    public final EnsembleOptions options;
    public final Effects out = new Effects();
    public final Electorate electorate;
    public final JoinHorizon joinHorizon;
    public final Peers peers;
    public final Clones clones;
    public final Schedule schedule;
    public final Leases leases;
    public final SettingsExchange settings;
    public final LagMeter lagMeter;
    public final LagReports lagReports;
    public final DiskPace diskPace = new DiskPace(this);
    public long now;

    public Context(MemberId self, EnsembleOptions options) {
        this.self = self;
        this.options = options;
        this.electorate = new Electorate(options);
        this.clones = new Clones(this);
        this.joinHorizon = new JoinHorizon(options.windowBytes());
        this.peers = new Peers(self, options, electorate, clones, joinHorizon);
        this.schedule = new Schedule(this);
        this.leases = new Leases(this);
        this.settings = new SettingsExchange(this);
        this.lagMeter = new LagMeter(this);
        this.lagReports = new LagReports(this);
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
