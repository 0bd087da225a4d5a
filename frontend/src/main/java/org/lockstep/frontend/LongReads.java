package org.lockstep.frontend;

import java.util.LinkedHashMap;
import java.util.Map;
import org.lockstep.state.Preparation;
import org.lockstep.state.Turn;

/**
 * Reads that are being {@linkplain Preparation prepared}. Each has a few turns at first, which is enough for most. The rest are
 * finished one after the other, as each may take much of the heap until then.
 */
final class LongReads {
    private static final int FIRST_TURNS = 8;

    private record Read(DeskConnection connection, Preparation preparation, Runnable answer) {}

    private final Chores chores;
    private final Line newcomers = new Line();
    private final Line longest = new Line();

    LongReads(Chores chores) {
        this.chores = chores;
    }

    /** {@code answer} runs when {@code preparation} is done; what else {@code connection} has sent waits until then. */
    void add(DeskConnection connection, Preparation preparation, Runnable answer) {
        (preparation.mayBeginAtOnce() ? newcomers : longest).add(new Read(connection, preparation, connection.putOff(answer)));
    }

    /** Lets go of the read of a connection that is closed. */
    void gone(DeskConnection connection) {
        newcomers.abandon(connection);
        longest.abandon(connection);
    }

    private final class Line implements Chores.Chore {
        private final Map<DeskConnection, Read> reads = new LinkedHashMap<>();
        private int turnsOfFirst;

        void add(Read read) {
            reads.put(read.connection, read);
            chores.add(this);
        }

        void abandon(DeskConnection connection) {
            if (!reads.isEmpty() && reads.keySet().iterator().next() == connection) {
                turnsOfFirst = 0;
            }
            Read read = reads.remove(connection);
            if (read != null) {
                read.preparation.abandon();
            }
        }

        @Override
        public boolean goOn(Turn turn) {
            if (!reads.isEmpty()) {
                Read first = reads.values().iterator().next();
                try {
                    giveTurn(first, turn);
                } catch (RuntimeException e) {
                    abandon(first.connection);
                    first.connection.channel.closeAfterError(e);
                }
            }
            return reads.isEmpty();
        }

        private void giveTurn(Read first, Turn turn) {
            if (first.preparation.goOn(turn)) {
                leave(first).answer.run();
            } else if (this == newcomers && ++turnsOfFirst >= FIRST_TURNS) {
                longest.add(leave(first));
            }
        }

        private Read leave(Read first) {
            turnsOfFirst = 0;
            return reads.remove(first.connection);
        }
    }
}
