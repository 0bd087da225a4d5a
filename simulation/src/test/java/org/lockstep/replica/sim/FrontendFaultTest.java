package org.lockstep.replica.sim;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.lockstep.ensemble.sim.SourceEdit;
import org.lockstep.replica.sim.FaultSearch.Mode;

/** As {@link PlantedFaultTest}, with errors in the front end's own code. */
@Tag("slow")
class FrontendFaultTest {
    private static final Path ROOM = SourceEdit.sourcesOf("frontend");

    /** A place in a source file, what stands there instead, and the violation that must expose it. */
    enum Fault {
        SYNC_LEAVES_BEFORE_THE_FLUSH("connection/Connection", "channel.holdOutput();", "",
                "a barrier at .* is over, and server \\d+ has not flushed"),
        READ_OF_HALF_A_MULTI(Mode.CONTENTION_WITH_MULTIS, "ReadStage",
                "state.isInTheWayOf(read.opcode(), read.buffer(), read.offset(), read.length())", "false", "sees half a multi"),
        ORPHANS_UNGUARDED("session/GuardedSessions", " || isGuardian(owner));", ");", "sessions do not end"),
        REQUESTS_KEEP_NOBODY_ALIVE("RequestHandler", "connection.session().requestArrived(clock);", "", "expires \\d+ ms after an answer"),
        NOBODY_HEARS_THAT_EPHEMERALS_GO("connection/Connection", "channel.event(type, path, zxid);",
                "if (!path.startsWith(\"/e\")) channel.event(type, path, zxid);", "is not told that .* went with its session"),
        HANGS_UP_BEFORE_THE_ANSWER_TO_A_CLOSE("connection/Connection", "closesSession = true;", "",
                "loses its connection before the answer to its close"),
        STAYS_CONNECTED_AFTER_A_CLOSE("Replies", "CLOSE_SESSION) {\n            connection.closeAfterOutput();",
                "CLOSE_SESSION) {", "stays connected after its close"),
        READ_OVERTAKES_A_WRITE(Mode.CONTENTION, "Pipeline", "Request first = requireNonNull(queue.first());",
                "Request first = queue.first();\n while (first.isSubmitted()) first = first.next();", "reply \\d+ is out of order"),
        WRITE_OVERTAKES_A_WAITING_READ(Mode.CONTENTION, "WriteStage", "if (readsMayLag(connection)) {", "if (false) {", "internal error"),
        READ_BEHIND_ANY_OWN_WRITE(Mode.CONTENTION, "ReadStage", "connection.writeArrival == connection.channel.arrivalCount()",
                "connection.writeArrival >= 0", "is read as of .*, when .* was known");

        private final Mode mode;
        private final String source;
        private final String sound;
        private final String broken;
        private final String violation;

        Fault(String source, String sound, String broken, String violation) {
            this(Mode.REPLICA, source, sound, broken, violation);
        }

        Fault(Mode mode, String source, String sound, String broken, String violation) {
            this.mode = mode;
            this.source = source;
            this.sound = sound;
            this.broken = broken;
            this.violation = violation;
        }
    }

    @Tag("planted")
    @ParameterizedTest
    @EnumSource
    void theSimulatorFinds(Fault fault) throws Exception {
        new FaultSearch(fault.mode, ROOM, fault.source, fault.sound, fault.broken)
                .assertDetected(fault.violation);
    }

    @Tag("planted")
    @Test
    void theSimulatorFindsAPasswordThatNoCheckpointKeeps() throws Exception {
        new FaultSearch(Mode.REPLICA, SourceEdit.sourcesOf("state"), "tables/TableChanges", "session.passwordHash != null", "false")
                .assertDetected("own password is refused");
    }
}
