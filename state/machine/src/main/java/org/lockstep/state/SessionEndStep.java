package org.lockstep.state;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;

/** The body of {@link OpCode#DELETE_EPHEMERALS}. */
@NullMarked
public final class SessionEndStep {
    private SessionEndStep() {}

    /** @param expired false if the client has closed the session */
    public static byte[] encode(boolean expired, List<String> paths) {
        return new JuteWriter().writeBoolean(expired).writeStrings(paths).toByteArray();
    }

    public static boolean isExpiry(Command step) {
        try {
            return step.body(new JuteReader()).readBoolean();
        } catch (MalformedRecordException e) {
            return false; // the step will fail
        }
    }

    public static List<String> readPaths(JuteReader body) throws MalformedRecordException {
        body.readBoolean();
        List<String> paths = new ArrayList<>();
        for (int left = body.readCount(Integer.BYTES); left > 0; left--) {
            String path = body.readString();
            if (path == null) {
                throw new MalformedRecordException("null path of an ephemeral");
            }
            paths.add(path);
        }
        return paths;
    }
}
