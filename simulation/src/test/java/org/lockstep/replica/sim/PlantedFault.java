package org.lockstep.replica.sim;

import java.nio.file.Path;
import org.lockstep.ensemble.sim.SourceEdit;
import org.lockstep.replica.sim.FaultSearch.Mode;

/**
 * Errors in the replica's own code, and in the log's, that the simulator must find: each is a place in a source file, and what stands
 * there instead; then the violation that must expose it. Those without a mode fall to the random seeds.
 */
enum PlantedFault {
    EFFECT_BEFORE_ITS_RECORD("NetworkEffects", "if (send.afterRecord() <= storedUpTo) {", "if (true) {",
            "and has (stored nothing|not stored it)"),
    REPLY_BEFORE_THE_APPLY("apply/Applier", "if (!applyCommand(turn)) {\n                    return false;\n                }\n"
            + "                commandApplied();",
            "if (command.opcode == OpCode.SET_DATA && !state.isHalfApplied()) {\n commandApplied();\n applyCommand(Turn.ENDLESS);\n }"
            + " else if (applyCommand(turn)) {\n commandApplied();\n } else {\n return false;\n }", "a reply cannot be read"),
    BASE_WITHOUT_ITS_TAIL("catchup/BaseSender", "isLast = part.slots().isEmpty();",
            "isLast = true;\n part = part.slots().size() > 1 ? part.first(part.slots().size() - 1) : part;", "has another state at"),
    BARRIER_RELEASED_EARLY("barriers/Barriers", "waiting.peek().position().compareTo(flushed) <= 0", "true",
            "a barrier at .* is over, and server \\d+ has not flushed"),
    TIE_TAKEN_FOR_A_MAJORITY("digest/Tally", "votes > 1 && 2 * votes > electorate", "2 * votes >= electorate",
            "discards a state that is not known to be wrong"),
    DISPUTE_ENDED_BY_SILENCE(Mode.DISPUTE_ACROSS_RESTARTS, "digest/DigestCheck", "tally.isWon() || tally.agreeing().contains(id)",
            "!tally.differing().contains(id)", "a state is served although it is in dispute"),
    DISPUTE_ENDED_BY_A_RESTART(Mode.DISPUTE_ACROSS_RESTARTS, "digest/Opponents", "store.accept(out.array());", "",
            "a state is served although it is in dispute"),
    STANDBY_WITHOUT_A_VOTE(Mode.DISPUTE_BESIDE_A_STANDBY, "digest/DigestCheck", "memberIds, voterIds, reports);",
            "memberIds, memberIds, reports);", "the dispute is not decided"),
    STALE_LOG_ANSWERED(Mode.EXCLUSION_DURING_AN_FSYNC, "disk/LogSide", "old.stop();", "", "uses a log that is closed"),
    STATE_AHEAD_OF_ITS_VIEW(Mode.HUNG_LOG_AT_AN_OBSERVER, "disk/LogSide", "unstoredViews > 0", "false", "has not stored that view"),
    STATE_AHEAD_OF_ITS_LOG("disk/Checkpointer", "flushed.compareTo(currentPosition) >= 0", "true",
            "writes its state as of .*, and has not flushed its log"),
    READS_WAIT_FOR_NOTHING(Mode.CONTENTION, "view/FreshReads", "(wasLeased || isLeased()) ? NOTHING : awaited", "true ? NOTHING : NOTHING",
            "is read as of .*, when .* was known"),
    REPLAY_ENDS_EARLY("replay/Replay", "apply(part);\n            if (part.slots().isEmpty()) {",
            "apply(part.slots().size() > 1 ? part.first(part.slots().size() - 1) : part);\n if (true) {", "has another state at"),
    OWN_SETTINGS_DECIDE_RESULTS("apply/StateViews", "settings == null ? null : optionsOf(settings)", "null", "has another state at"),
    BATCH_WITH_THE_OWN_WALL_CLOCK(Mode.CLOCK_JUMPS, "intake/OwnBatches", "time.stamp()", "clock.timeMillis()", "has an mtime that is .* off"),
    MEDIAN_OF_THE_REACHABLE_VOTERS(Mode.CLOCK_JUMPS, "clock/EnsembleClock", "voters - walls.size()", "walls.isEmpty() ? 1 : 0",
            "has an mtime that is .* off"),
    FAILED_FLUSH_TAKEN_FOR_DONE(Mode.FAILED_FSYNC, "order/TailFile", "channel.force(false);",
            "try {\n channel.force(false);\n } catch (IOException e) {\n return;\n }", "keeps an I/O error to itself"),
    PAGE_CACHE_TAKEN_FOR_THE_MEDIUM(Mode.FAILED_FSYNC, "order/UnfoldedSlots", "tail.writeAgain();", "", "of its last slots the real log says");

    static final Path REPLICA = SourceEdit.sourcesOf("replica");
    static final Path LOG = SourceEdit.sourcesOf("log");

    private final Mode mode;
    private final String source;
    private final String sound;
    private final String broken;
    private final String violation;

    PlantedFault(String source, String sound, String broken, String violation) {
        this(Mode.REPLICA, source, sound, broken, violation);
    }

    PlantedFault(Mode mode, String source, String sound, String broken, String violation) {
        this.mode = mode;
        this.source = source;
        this.sound = sound;
        this.broken = broken;
        this.violation = violation;
    }

    void assertDetected() throws Exception {
        new FaultSearch(mode, source.startsWith("order/") ? LOG : REPLICA, source, sound, broken)
                .assertDetected(violation);
    }
}
