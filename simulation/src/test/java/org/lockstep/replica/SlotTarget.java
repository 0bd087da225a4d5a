package org.lockstep.replica;

import org.lockstep.fuzz.NoState;
import org.lockstep.fuzz.Target;
import org.lockstep.replica.apply.RequestText;
import org.lockstep.state.BatchReader;
import org.lockstep.state.BatchWriter;
import org.lockstep.state.Checkpoint;
import org.lockstep.state.Command;
import org.lockstep.state.StateOptions;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.state.requests.Reply;
import org.lockstep.state.requests.TouchedPaths;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.MalformedRecordException;

/** The payload of a slot: requests of clients and of servers, applied to a fresh state. What throws there ends every server. */
public final class SlotTarget implements Target {
    private static final TouchedPaths.Visitor NOBODY = new TouchedPaths.Visitor() {
        @Override
        public void path(int hash) {
            // of no interest
        }

        @Override
        public void everything() {
            // of no interest
        }
    };

    /** They are written by the server that the client came to, and not by the client. */
    private static boolean hasIdentities(Command command) throws MalformedRecordException {
        JuteReader in = command.ids(new JuteReader());
        for (int left = command.idsLength() <= 0 ? 0 : in.readCount(2 * Integer.BYTES); left > 0; left--) {
            in.readId();
        }
        return true;
    }

    @Override
    public boolean take(byte[] input) {
        NoState base = new NoState();
        StateMachine state = new StateMachine(base, new StateOptions(false, true, true, 1 << 20));
        Command command = new Command();
        Reply reply = new Reply();
        boolean whole;
        int count = 0;
        try {
            BatchReader batch = new BatchReader().wrap(input, 0, input.length);
            while (batch.next(command) && hasIdentities(command)) {
                RequestText.of(command);
                state.apply(batch.timeMillis(), command, reply);
                if (reply.err != 0 && reply.body.length() > 0) {
                    throw new AssertionError("an error with a body");
                }
                count++;
            }
            if (count > 0) {
                BatchWriter.leaveOut(input, count - 1);
            }
            whole = count == batch.count();
        } catch (MalformedRecordException e) {
            whole = false;
        }
        new TouchedPaths().ofBatch(input, NOBODY);
        Checkpoint checkpoint = state.freeze(new byte[1]);
        checkpoint.writeTo(base);
        return whole;
    }
}
