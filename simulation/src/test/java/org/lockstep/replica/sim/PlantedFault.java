package org.lockstep.replica.sim;

import java.nio.file.Path;
import org.lockstep.ensemble.sim.SourceEdit;
import org.lockstep.replica.sim.FaultSearch.Mode;

/**
 * Errors in the replica's own code, and in the log's, that the simulator must find: each is a place in a source file, and what stands
 * there instead; then the violation that must expose it, and a seed that does.
 */
enum PlantedFault {
    EFFECT_BEFORE_ITS_RECORD("NetworkEffects", "if (send.afterRecord() <= storedUpTo) {", "if (true) {",
            "and has (stored nothing|not stored it)", 1),
    REPLY_BEFORE_THE_APPLY("apply/Applier", "if (!applyCommand(turn)) {\n                    return false;\n                }\n"
            + "                commandApplied();",
            "if (command.opcode == OpCode.SET_DATA && !state.isHalfApplied()) {\n commandApplied();\n applyCommand(Turn.ENDLESS);\n }"
            + " else if (applyCommand(turn)) {\n commandApplied();\n } else {\n return false;\n }", "a reply cannot be read", 1),
    BASE_WITHOUT_ITS_TAIL("catchup/BaseSender", "isLast = part.slots().isEmpty();",
            "isLast = true;\n part = part.slots().size() > 1 ? part.first(part.slots().size() - 1) : part;", "has another state at", 3),
    BARRIER_RELEASED_EARLY("barriers/Barriers", "waiting.peek().position().compareTo(flushed) <= 0", "true",
            "a barrier at .* is over, and server \\d+ has not flushed", 5),
    TIE_TAKEN_FOR_A_MAJORITY("digest/Tally", "votes > 1 && 2 * votes > members", "2 * votes >= members",
            "discards a state that is not known to be wrong", 1),
    STALE_LOG_ANSWERED("disk/LogSide", "old.stop();", "", "uses a log that is closed", 251),
    STATE_AHEAD_OF_ITS_LOG("disk/Checkpointer", "flushed.compareTo(currentPosition) >= 0", "true",
            "writes its state as of .*, and has not flushed its log", 1),
    READS_WAIT_FOR_NOTHING("view/FreshReads", "(wasLeased || isLeased()) ? NOTHING : awaited", "true ? NOTHING : NOTHING",
            "is read as of .*, when .* was known", 28),
    REPLAY_ENDS_EARLY("replay/Replay", "apply(part);\n            if (part.slots().isEmpty()) {",
            "apply(part.slots().size() > 1 ? part.first(part.slots().size() - 1) : part);\n if (true) {", "has another state at", 1),
    OWN_SETTINGS_DECIDE_RESULTS("apply/StateViews", "settings == null ? null : optionsOf(settings)", "null", "has another state at", 1),
    BATCH_WITH_THE_OWN_WALL_CLOCK("intake/OwnBatches", "time.stamp()", "clock.timeMillis()", "has an mtime that is .* off", 4),
    MEDIAN_OF_THE_REACHABLE_VOTERS("clock/EnsembleClock", "voters - walls.size()", "walls.isEmpty() ? 1 : 0",
            "has an mtime that is .* off", 82),
    FAILED_FLUSH_TAKEN_FOR_DONE(true, "order/TailFile", "channel.force(false);",
            "try {\n channel.force(false);\n } catch (IOException e) {\n return;\n }", "keeps an I/O error to itself", 3),
    PAGE_CACHE_TAKEN_FOR_THE_MEDIUM(true, "order/UnfoldedSlots", "tail.writeAgain();", "", "of its last slots the real log says", 20);

    static final Path REPLICA = SourceEdit.sourcesOf("replica");
    static final Path LOG = SourceEdit.sourcesOf("log");

    /** Of the real log, which runs in the slower mode only. */
    private final boolean ofLog;
    private final String source;
    private final String sound;
    private final String broken;
    private final String violation;
    private final long foundWith;

    PlantedFault(String source, String sound, String broken, String violation, long foundWith) {
        this(false, source, sound, broken, violation, foundWith);
    }

    PlantedFault(boolean ofLog, String source, String sound, String broken, String violation, long foundWith) {
        this.ofLog = ofLog;
        this.source = source;
        this.sound = sound;
        this.broken = broken;
        this.violation = violation;
        this.foundWith = foundWith;
    }

    void assertDetected() throws Exception {
        new FaultSearch(ofLog ? Mode.REAL_LOG : Mode.REPLICA, ofLog ? LOG : REPLICA, source, sound, broken)
                .assertDetected(violation, foundWith);
    }
}
