package org.lockstep.replica.digest;

import java.util.List;
import org.lockstep.ensemble.core.Position;

/** This server has another state than most members of its view at the same place of the order. It must not serve anybody. */
public final class StateDiffersException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public StateDiffersException(Position at, List<Integer> serverIds) {
        super("the state of this server at " + at + " differs from that of servers " + serverIds);
    }
}
