package org.lockstep.replica.digest;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.Position;
import org.lockstep.replica.digest.DigestReport.FileStatus;
import org.lockstep.replica.digest.DigestSamples.Sample;
import org.lockstep.replica.view.RoleReport;
import org.lockstep.state.machine.StateMachine;
import org.lockstep.state.tables.ContentCheck;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares this server's state with the others', and gives it up if it is the wrong one.
 *
 * <p>Servers exchange recent content digests outside the log, so the comparison takes no zxid and no fsync, and
 * includes observers. Each server judges only itself:
 *
 * <ul>
 *   <li>It gives up its state if a majority of the view agrees on another digest.
 *   <li>A difference without a majority is a <em>dispute</em>, in which every server checks its file. If all files are
 *       sound, a majority of the reporting members decides. If there is none, everybody keeps their state.
 *   <li>It gives up a file that does not match its own digest, but only while another member has no such problem.
 * </ul>
 *
 * <p>A server whose state may be wrong takes no clients ({@link #refusal}). It stays in the view, so that a voter that
 * returns can join and decide.
 *
 * <p>All methods run on the main event loop.
 */
@NullMarked
public final class DigestCheck {
    /** How often {@link #tick} is to be called. */
    public static final int INTERVAL_MILLIS = 500;

    private static final Logger LOG = LoggerFactory.getLogger(DigestCheck.class);

    /** How long to wait for reports that are on their way. */
    private static final int PATIENCE_TICKS = 3;
    /** How often to check the file again, and log again, while a problem lasts. */
    private static final int REPEAT_TICKS = 120;

    private static final String DISPUTE_REMEDY = "Start the missing voters; or stop the server that is wrong, move its"
            + " state.* files away and start it again";
    private static final String MISMATCH_REMEDY = "Start the other voters, or restore a backup";

    private final StateMachine state;
    private final Host host;
    private final DigestSamples samples = new DigestSamples();
    private @Nullable StateFile file;
    private FileStatus fileStatus = FileStatus.PRESUMED_SOUND;
    private String published = "";
    /** All that the last comparison depended on. An idle server need not repeat it. */
    private List<Object> lastInputs = List.of();

    private Set<Integer> outvoted = Set.of();
    private Set<Integer> disputedWith = Set.of();
    private long lastMatchedKey;
    private int disputeTicks;
    private int disputeNumber;
    private int mismatchTicks;
    private int unsettledTicks;
    private volatile long matchedCount;
    private long lastMismatchedKey;
    private volatile long mismatchCount;
    private volatile boolean unsettled;

    /** The replica and its ensemble. */
    public interface Host {
        int serverId();

        /** The members of the newest known view; empty if there is none. */
        List<Integer> memberIds();

        /** Whether this server is a live member of a view. */
        boolean isLive();

        /** Whether no other server could ever supply a state. */
        boolean isOnlyVoter();

        /** Makes {@code report} available to the other servers, in place of the previous one. */
        void publish(String report);

        /** The reports of the connected servers by id, this server's excluded. */
        Map<Integer, String> reports();

        /** Starts to store the applied state. */
        void checkpoint();

        /** Fails the replica, so that it discards its state and copies another. */
        void diverged(Position at, List<Integer> fromServerIds);
    }

    public DigestCheck(StateMachine state, Host host) {
        this.state = state;
        this.host = host;
    }

    /** Without a file, disputes are never settled. */
    public void setFile(StateFile stateFile) {
        file = stateFile;
    }

    /** Call it after every slot, with the clock reading that the slot carries. */
    public void onSlotApplied(Position position, long slotTimeMillis) {
        if (samples.isDue(position.rank(), slotTimeMillis)) {
            sample(position);
        }
    }

    private void sample(Position position) {
        if (state.isContentDigestKnown()) {
            samples.add(position, state.lastZxid(), state.contentDigest());
        }
    }

    /** Call it after every complete check of the state file, whoever has asked for it. */
    public void onFileChecked(ContentCheck.Result result) {
        state.calibrateContentDigest(result.correction());
        if (result.mismatch()) {
            fileStatus = FileStatus.MISMATCH;
            if (file != null && host.isOnlyVoter()) {
                file.rejectContent();
            }
        }
    }

    /** Compares the digests and reports this server's. The state must be at {@code applied}, between two slots. */
    public void tick(Position applied) {
        sample(applied);
        Map<Integer, String> texts = host.reports();
        List<Object> inputs = List.of(samples.addedCount(), texts, host.memberIds(), host.isLive());
        if (inputs.equals(lastInputs) && disputeTicks == 0 && fileStatus == FileStatus.PRESUMED_SOUND) {
            return;
        }
        lastInputs = inputs;
        Map<Integer, DigestReport> reports = new TreeMap<>();
        texts.forEach((id, text) -> {
            DigestReport report = DigestReport.decode(text);
            if (report != null) {
                reports.put(id, report);
            }
        });
        if (fileStatus == FileStatus.MISMATCH) {
            handleMismatch(reports);
        } else {
            compare(reports);
        }
        String report = new DigestReport(host.isLive(), fileStatus, samples.digestsByKey()).encode();
        if (!report.equals(published)) {
            published = report;
            host.publish(report);
        }
    }

    /** Waits first, so that servers with the same problem hear of each other before any of them acts. */
    private void handleMismatch(Map<Integer, DigestReport> reports) {
        if (++mismatchTicks <= PATIENCE_TICKS) {
            return;
        }
        boolean othersHaveState =
                reports.values().stream().anyMatch(report -> report.live() && report.file() != FileStatus.MISMATCH);
        if (file != null && (othersHaveState || host.isOnlyVoter())) {
            file.rejectContent();
        } else if (isTimeToLogUnsettled()) {
            LOG.error("Some znodes in this server's state file are missing or outdated, and no other member reports a"
                    + " sound state to copy. This server keeps its state, and refuses clients. " + MISMATCH_REMEDY);
        }
    }

    /** Goes back from the newest sample to the first that a majority has decided. */
    private void compare(Map<Integer, DigestReport> reports) {
        List<Integer> memberIds = host.memberIds();
        Set<Integer> agreedSince = new HashSet<>();
        Tally disputed = null;
        for (Sample sample : samples.newestFirst()) {
            Tally tally = Tally.of(sample, host.serverId(), memberIds, reports);
            if (tally.isLost(memberIds.size())) {
                host.diverged(sample.position(), tally.rivals());
                return;
            }
            if (agreedSince.isEmpty() && disputed == null) {
                countMatch(tally);
            }
            if (tally.isWon(memberIds.size())) {
                logOutvoted(tally);
                if (disputed != null && tally.differing().containsAll(disputed.differing())) {
                    disputed = null;
                }
                break;
            }
            boolean differs = !agreedSince.containsAll(tally.differing());
            if (differs
                    && (disputed == null
                            || tally.voters().size() > disputed.voters().size())) {
                disputed = tally;
            }
            agreedSince.addAll(tally.agreeing());
        }
        if (disputed == null) {
            endDispute();
        } else {
            continueDispute(disputed, reports);
        }
    }

    private void countMatch(Tally tally) {
        boolean matched = !tally.agreeing().isEmpty() && tally.differing().isEmpty();
        if (matched && tally.sample().key() != lastMatchedKey) {
            lastMatchedKey = tally.sample().key();
            matchedCount++;
        }
        if (!tally.differing().isEmpty() && tally.sample().key() != lastMismatchedKey) {
            lastMismatchedKey = tally.sample().key();
            mismatchCount++;
        }
    }

    private void logOutvoted(Tally tally) {
        if (!outvoted.containsAll(tally.differing())) {
            LOG.warn(
                    "The state of servers {} differs from the majority's at {}; they will replace it",
                    tally.differing(),
                    tally.sample().position());
        }
        Set<Integer> stillOutvoted = new TreeSet<>(outvoted);
        stillOutvoted.removeAll(tally.agreeing());
        stillOutvoted.addAll(tally.differing());
        outvoted = stillOutvoted;
    }

    private void continueDispute(Tally tally, Map<Integer, DigestReport> reports) {
        disputedWith = tally.differing();
        if (disputeTicks == 0) {
            host.checkpoint(); // a wrong read shows in the file only after its consequences are stored
        }
        if (disputeTicks++ % REPEAT_TICKS == PATIENCE_TICKS) {
            checkFile(tally);
        }
        if (fileStatus != FileStatus.CHECKED) {
            return;
        }
        if (tally.isLostAmongVoters() && isComplete(tally, reports)) {
            host.diverged(tally.sample().position(), tally.rivals());
        } else if (isTimeToLogUnsettled()) {
            LOG.error(
                    "This server's state differs from that of servers {} at {}, and neither a majority nor the file"
                            + " checks have shown which is right. All keep their state, and refuse clients. "
                            + DISPUTE_REMEDY,
                    tally.differing(),
                    tally.sample().position());
        }
    }

    private void checkFile(Tally tally) {
        if (file == null) {
            return;
        }
        LOG.warn("This server's state differs from that of servers {}: checking the state file", tally.differing());
        int number = disputeNumber;
        file.check(() -> {
            if (number == disputeNumber && fileStatus == FileStatus.PRESUMED_SOUND) {
                fileStatus = FileStatus.CHECKED;
            }
        });
    }

    /** Whether every member that reports has voted on this sample, and the winners have checked their files. */
    private boolean isComplete(Tally tally, Map<Integer, DigestReport> reports) {
        for (int id : host.memberIds()) {
            DigestReport report = reports.get(id);
            boolean voteMissing = report != null && !tally.voters().contains(id);
            boolean checkMissing = report != null && tally.rivals().contains(id) && report.file() != FileStatus.CHECKED;
            if (voteMissing || checkMissing) {
                return false;
            }
        }
        return true;
    }

    /** Leaves the other side some time to give up first. */
    private boolean isTimeToLogUnsettled() {
        boolean due = unsettledTicks++ % REPEAT_TICKS == 2 * PATIENCE_TICKS;
        unsettled |= due;
        return due;
    }

    private void endDispute() {
        if (disputeTicks > 0) {
            disputeTicks = 0;
            disputeNumber++;
            unsettledTicks = 0;
            unsettled = false;
            fileStatus = FileStatus.PRESUMED_SOUND;
        }
    }

    /**
     * Why this server may not take clients; null if it may. A dispute counts only once the reports on their way have
     * had time to arrive, because a majority usually ends it at once.
     */
    public @Nullable RoleReport refusal() {
        if (fileStatus == FileStatus.MISMATCH) {
            return new RoleReport(
                    "waiting", "some znodes in its state file are missing or outdated", MISMATCH_REMEDY + ".", false);
        }
        if (disputeTicks <= PATIENCE_TICKS) {
            return null;
        }
        return new RoleReport(
                "waiting",
                "its state differs from that of servers " + disputedWith + ", and no majority shows which is right",
                DISPUTE_REMEDY + ".",
                false);
    }

    /** At how many positions the other servers' digests have matched this server's. Any thread. */
    public long matchedCount() {
        return matchedCount;
    }

    /** How often another server's digest has differed from this server's. Any thread. */
    public long mismatchCount() {
        return mismatchCount;
    }

    /** Whether this server's state may be wrong and cannot be repaired without an operator. Any thread. */
    public boolean isUnsettled() {
        return unsettled;
    }
}
