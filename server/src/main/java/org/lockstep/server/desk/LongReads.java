package org.lockstep.server.desk;

import java.util.ArrayDeque;
import org.lockstep.state.Preparation;
import org.lockstep.state.Turn;

/** Reads that are being {@linkplain Preparation prepared}: one after the other, as each may take much of the heap while it is. */
final class LongReads implements Chores.Chore {
    private record Read(DeskConnection connection, Preparation preparation, Runnable answer) {}

    private final ArrayDeque<Read> line = new ArrayDeque<>();
    private final Chores chores;

    LongReads(Chores chores) {
        this.chores = chores;
    }

    /** {@code answer} runs when {@code preparation} is done; what else {@code connection} has sent waits until then. */
    void add(DeskConnection connection, Preparation preparation, Runnable answer) {
        line.add(new Read(connection, preparation, connection.putOff(answer)));
        chores.add(this);
    }

    /** Lets go of the read of a connection that is closed. */
    void gone(DeskConnection connection) {
        if (!line.isEmpty() && line.peek().connection == connection) {
            line.poll().preparation.abandon();
        } else if (connection.isPutOff()) {
            line.removeIf(read -> read.connection == connection);
        }
    }

    @Override
    public boolean goOn(Turn turn) {
        Read first = line.peek();
        if (first != null && first.preparation.goOn(turn)) {
            line.poll();
            first.answer.run();
        }
        return line.isEmpty();
    }
}
