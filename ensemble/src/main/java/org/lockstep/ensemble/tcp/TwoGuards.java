package org.lockstep.ensemble.tcp;

import io.netty.channel.Channel;
import org.lockstep.ensemble.core.PeerAddress;

/** Two that protect the same connections; what the inner one says goes through the outer one. */
record TwoGuards(PeerSecurity outer, PeerSecurity inner) implements PeerSecurity {
    @Override
    public void guardArrival(Channel channel) {
        outer.guardArrival(channel);
        inner.guardArrival(channel);
    }

    @Override
    public void guardDial(Channel channel, PeerAddress peer) {
        outer.guardDial(channel, peer);
        inner.guardDial(channel, peer);
    }

    @Override
    public String doubt(Channel channel, PeerAddress claimed) {
        String doubt = outer.doubt(channel, claimed);
        return doubt == null ? inner.doubt(channel, claimed) : doubt;
    }

    @Override
    public boolean isAsSafeAsDialed(Channel arrival) {
        return outer.isAsSafeAsDialed(arrival) && inner.isAsSafeAsDialed(arrival);
    }

    @Override
    public boolean joinsFrames() {
        return outer.joinsFrames() || inner.joinsFrames();
    }
}
