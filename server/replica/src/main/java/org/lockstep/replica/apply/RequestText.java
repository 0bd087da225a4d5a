package org.lockstep.replica.apply;

import org.lockstep.ensemble.core.Slot;
import org.lockstep.state.BatchReader;
import org.lockstep.state.Command;
import org.lockstep.wire.ClientText;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.RequestType;

/** Says in a few words what a request is, for an operator who has to look for its sender. */
public final class RequestText {
    private RequestText() {}

    /** The request of that number in {@code slot}. */
    public static String of(Slot slot, int number) {
        Command command = new Command();
        try {
            BatchReader batch = new BatchReader().wrap(slot.payload(), 0, slot.payload().length);
            for (int i = 0; i <= number && batch.next(command); i++) {
                continue;
            }
            return of(command);
        } catch (MalformedRecordException e) {
            return "unreadable";
        }
    }

    public static String of(Command command) {
        String path = pathOf(command);
        return nameOf(command.opcode) + (path == null ? "" : " " + path) + " of session 0x" + Long.toHexString(command.sessionId)
                + ", " + command.bodyLength() + " bytes";
    }

    private static String nameOf(int opcode) {
        RequestType type = RequestType.of(opcode);
        return switch (type) {
            case MULTI -> "multi that begins with";
            case CLOSE_SESSION, EXPIRE_SESSION -> "end";
            case MIGRATE -> "part of a migration";
            case UNKNOWN -> "request of type " + opcode;
            default -> type.label();
        };
    }

    /** The path that the request is about, or the first of them; null without one. */
    private static String pathOf(Command command) {
        JuteReader in = command.body(new JuteReader());
        try {
            return RequestType.of(command.opcode).skipToPath(in) ? ClientText.shown(in.readString()) : null;
        } catch (MalformedRecordException e) {
            return null;
        }
    }
}
