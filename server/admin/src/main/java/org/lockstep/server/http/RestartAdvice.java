package org.lockstep.server.http;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.lockstep.ensemble.core.Role;
import org.lockstep.server.admin.EnsembleStatus;
import org.lockstep.server.admin.MissingFiles;
import org.lockstep.server.admin.ServerFacts;

/**
 * Whether a server may be restarted now, as far as it knows itself.
 *
 * @param why for operators, as a sentence
 */
public record RestartAdvice(Answer answer, String why) {
    /** What becomes of the clients' writes meanwhile. */
    public enum Answer {
        /** The others go on. */
        YES,
        /** There are no others: clients wait. */
        PAUSE,
        /** Writes may stop for all clients, or nobody knows. */
        NO
    }

    /** For a server that serves nobody: its role says why. */
    static final RestartAdvice NOT_SERVING = new RestartAdvice(Answer.NO,
            "This server is not serving, and a restart would only delay its return.");

    /**
     * What {@code status} says.
     *
     * @param status null for a server that is alone
     * @param voters how many there are
     * @param minView what a view has at least
     */
    static RestartAdvice of(EnsembleStatus status, int voters, int minView) {
        if (status == null) {
            return new RestartAdvice(Answer.PAUSE, "This is a standalone server: its clients wait until it is back.");
        }
        if (status.isReadOnly()) {
            return new RestartAdvice(Answer.NO,
                    "This server cannot reach a majority, and a restart would not change that. Check the other servers.");
        }
        if (status.role() instanceof Role.Observer) {
            return new RestartAdvice(Answer.YES, "Writes do not depend on this observer. Its clients will move to another server.");
        }
        return status.role() instanceof Role.Standby ? forStandby(status.members().size(), voters) : forMember(status, voters, minView);
    }

    /**
     * As {@link #of}, for a stop that is already decided and can only be delayed. The answer is NO only if waiting can help,
     * which it cannot if writes need every voter.
     */
    public static RestartAdvice beforeStop(EnsembleStatus status, int voters, int minView) {
        RestartAdvice advice = of(status, voters, minView);
        return advice.answer() == Answer.NO && votersNeeded(voters, minView) >= voters
                ? new RestartAdvice(Answer.PAUSE, "Writes need every voter, so clients wait until this server is back.")
                : advice;
    }

    private static int votersNeeded(int voters, int minView) {
        return Math.max(voters / 2 + 1, minView);
    }

    private static RestartAdvice forStandby(int members, int voters) {
        return members > voters / 2
                ? new RestartAdvice(Answer.YES, "Writes do not wait for this standby. Its clients will move to another server.")
                : new RestartAdvice(Answer.NO, "The view has no majority of the voters, so the next view may need this standby's vote.");
    }

    private static RestartAdvice forMember(EnsembleStatus status, int voters, int minView) {
        RestartAdvice advice = forVoter(status.servingVoters(), status.unfitStandbys(), status.suspected(), status.learners(),
                voters, minView);
        boolean needsStandby = advice.answer() == Answer.YES && status.members().size() <= minView;
        return !needsStandby ? advice
                : new RestartAdvice(Answer.YES, advice.why() + " A standby would take its place, which may slow writes down.");
    }

    /** The same answer, unless {@code server} has files to restore first. */
    RestartAdvice unlessFilesAreMissing(ServerFacts server) {
        return MissingFiles.count(server) == 0 ? this : new RestartAdvice(Answer.NO, MissingFiles.warning("This server"));
    }

    /** The same answer with more sentences, if {@code note} has any. */
    RestartAdvice withNote(String note) {
        return note.isEmpty() ? this : new RestartAdvice(answer, why + " " + note);
    }

    /** As the pages have it. */
    Map<String, Object> toMap() {
        return Map.of("answer", answer.name().toLowerCase(Locale.ROOT), "why", why);
    }

    /**
     * The rule for restarting one voter. The web page, {@code lockstep top} and {@code lockstep status} all use it.
     *
     * @param serving how many voters are in the view or on standby
     * @param unfit ids of the standbys that have a broken link or a low disk, and so may be unable to replace one
     * @param suspected ids of the members that are suspected to have failed
     * @param catchingUp ids of the voters that are catching up
     * @param voters how many voters are configured
     * @param minView the smallest view allowed; a value below a majority has no effect
     */
    public static RestartAdvice forVoter(int serving, List<Integer> unfit, List<Integer> suspected, List<Integer> catchingUp,
            int voters, int minView) {
        if (!suspected.isEmpty()) {
            return new RestartAdvice(Answer.NO, named(suspected) + " suspected to have failed. Wait for the next view.");
        }
        if (!catchingUp.isEmpty()) {
            return new RestartAdvice(Answer.NO, named(catchingUp) + " catching up. Wait until that has finished.");
        }
        int needed = votersNeeded(voters, minView);
        int others = serving - 1;
        if (others >= needed && others - unfit.size() < needed) {
            return new RestartAdvice(Answer.NO, named(unfit) + " on standby and may be unable to replace a member, so writes might stop."
                    + " If this lasts, check the network and the free disk space.");
        }
        return others >= needed
                ? new RestartAdvice(Answer.YES, "The other " + others + " servers keep serving, and this server's clients will move to them.")
                : new RestartAdvice(Answer.NO, "Writes would stop: they need " + needed + " servers, and only " + others
                        + " would be left in the view.");
    }

    private static String named(List<Integer> servers) {
        String ids = String.join(", ", servers.stream().map(String::valueOf).toList());
        return servers.size() == 1 ? "Server " + ids + " is" : "Servers " + ids + " are";
    }
}
