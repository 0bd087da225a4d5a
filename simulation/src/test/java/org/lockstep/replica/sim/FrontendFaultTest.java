package org.lockstep.replica.sim;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.lockstep.ensemble.sim.SourceEdit;

/** As {@link PlantedFaultTest}, with errors in the front end's own code. */
@Tag("slow")
class FrontendFaultTest {
    private static final Path ROOM = SourceEdit.sourcesOf("frontend");

    /** A place in a source file, what stands there instead, the violation that must expose it, and a seed that does. */
    enum Fault {
        SYNC_LEAVES_BEFORE_THE_FLUSH("connection/Connection", "channel.holdOutput();", "",
                "a barrier at .* is over, and server \\d+ has not flushed", 1),
        READ_OF_HALF_A_MULTI("ReadStage", "state.isInTheWayOf(read.opcode(), read.buffer(), read.offset(), read.length())", "false", "sees half a multi", 60),
        ORPHANS_UNGUARDED("session/Sessions", " || isGuardian(owner));", ");", "sessions do not end", 3),
        REQUESTS_KEEP_NOBODY_ALIVE("RequestHandler", "connection.session().heard(clock.burstMillis());", "", "expires \\d+ ms after an answer", 1),
        NOBODY_HEARS_THAT_EPHEMERALS_GO("connection/Connection", "channel.event(type, path, zxid);",
                "if (!path.startsWith(\"/e\")) channel.event(type, path, zxid);", "is not told that .* went with its session", 2),
        HANGS_UP_BEFORE_THE_ANSWER_TO_A_CLOSE("connection/Connection", "closesSession = true;", "",
                "loses its connection before the answer to its close", 2),
        STAYS_CONNECTED_AFTER_A_CLOSE("Replies", "CLOSE_SESSION) {\n            connection.closeAfterOutput();",
                "CLOSE_SESSION) {", "stays connected after its close", 2),
        READ_OVERTAKES_A_WRITE("Pipeline", "Request first = requireNonNull(queue.first());",
                "Request first = queue.first();\n while (first.isSubmitted()) first = first.next();", "hears answer \\d+ before answer", 7),
        WRITE_OVERTAKES_A_WAITING_READ("WriteStage", "if (readsMayLag(connection)) {", "if (false) {", "internal error", 26),
        READ_BEHIND_ANY_OWN_WRITE("ReadStage", "connection.writeArrival == connection.channel.arrivalCount()",
                "connection.writeArrival >= 0", "is read as of .*, when .* was known", 28);

        private final String source;
        private final String sound;
        private final String broken;
        private final String violation;
        private final long foundWith;

        Fault(String source, String sound, String broken, String violation, long foundWith) {
            this.source = source;
            this.sound = sound;
            this.broken = broken;
            this.violation = violation;
            this.foundWith = foundWith;
        }
    }

    @Tag("planted")
    @ParameterizedTest
    @EnumSource
    void theSimulatorFinds(Fault fault) throws Exception {
        new FaultSearch(FaultSearch.Mode.FRONTEND, ROOM, fault.source, fault.sound, fault.broken)
                .assertDetected(fault.violation, fault.foundWith);
    }
}
