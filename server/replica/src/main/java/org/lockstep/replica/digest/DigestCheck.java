package org.lockstep.replica.digest;

import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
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
 *   <li>It gives up its state if a majority of the members and standbys agrees on another digest.
 *   <li>A difference without a majority is a <em>dispute</em>, in which every server checks its file. If all files are
 *       sound, a majority of the reporting voters decides. If there is none, everybody keeps their state.
 *   <li>It gives up a file that does not match its own digest, but only while another member has no such problem.
 * </ul>
 *
 * <p>A server takes no clients ({@link #refusal}) while its file is wrong, or while it has {@link Opponents}. It stays
 * in the view, so that a voter that returns can join and decide.
 *
 * <p>All methods run on the main event loop.
 */
@NullMarked
public final class DigestCheck {
    /** How often {@link #tick} is to be called. */
    public static final int INTERVAL_MILLIS = 500;

    private static final Logger LOG = LoggerFactory.getLogger(DigestCheck.class);

    /** The log's records that keep clients out after a restart. Older releases ignore them. */
    private static final String DISPUTE_RECORD = "disputed-with";

    private static final String MISMATCH_RECORD = "state-mismatch";

    /** How long to wait for reports that are on their way. */
    private static final int PATIENCE_TICKS = 3;
    /** How often to check the file again, and log again, while a problem lasts. */
    private static final int REPEAT_TICKS = 120;

    private final StateMachine state;
    private final Host host;
    private final DigestSamples samples = new DigestSamples();
    private final Opponents opponents;
    private @Nullable StateFile file;
    private FileStatus fileStatus = FileStatus.PRESUMED_SOUND;
    /** Whether a mismatch could not be repaired, and no check has passed since. It outlasts a restart. */
    private boolean isFileSuspect;

    private boolean isMismatchStored;
    private String published = "";
    /** All that the last comparison depended on. An idle server need not repeat it. */
    private List<Object> lastInputs = List.of();

    private Set<Integer> outvoted = Set.of();
    private String remedy = Remedies.WAIT_FOR_COMPARISON;
    /** The sample at which a difference was last seen. An agreement on an older one proves nothing. */
    private long disputedKey;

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

        /** The voters of that view, standbys included. */
        List<Integer> voterIds();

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

        /** Starts to store a record in the log. */
        void store(String name, byte[] record);

        /** Fails the replica, so that it discards its state and copies another. */
        void diverged(Position at, List<Integer> fromServerIds);
    }

    /** @param records gives what {@link Host#store} has stored under a name, or null */
    public DigestCheck(StateMachine state, Host host, Function<String, byte @Nullable []> records) {
        this.state = state;
        this.host = host;
        opponents = new Opponents(records.apply(DISPUTE_RECORD), record -> host.store(DISPUTE_RECORD, record));
        isMismatchStored = Arrays.equals(records.apply(MISMATCH_RECORD), new byte[] {1});
        isFileSuspect = isMismatchStored;
    }

    /** Without a file, disputes are never settled. */
    public void setFile(StateFile stateFile) {
        file = stateFile;
        if (isFileSuspect) {
            stateFile.check(() -> {});
        }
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
        } else if (fileStatus != FileStatus.MISMATCH) {
            isFileSuspect = false;
        }
    }

    /** Compares the digests and reports this server's. The state must be at {@code applied}, between two slots. */
    public void tick(Position applied) {
        if (isFileSuspect != isMismatchStored) {
            isMismatchStored = isFileSuspect;
            host.store(MISMATCH_RECORD, new byte[] {(byte) (isFileSuspect ? 1 : 0)});
        }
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
        boolean othersHaveState =
                reports.values().stream().anyMatch(report -> report.live() && report.file() != FileStatus.MISMATCH);
        isFileSuspect |= !othersHaveState;
        remedy = othersHaveState ? Remedies.WAIT_FOR_COPY : Remedies.forMismatch(host, reports);
        if (++mismatchTicks <= PATIENCE_TICKS) {
            return;
        }
        if (file != null && (othersHaveState || host.isOnlyVoter())) {
            file.rejectContent();
        } else if (isTimeToLogUnsettled()) {
            LOG.error(
                    "Some znodes in this server's state file are missing or outdated, and no other member reports a"
                            + " sound state to copy. This server keeps its state, and refuses clients. {}",
                    remedy);
        }
    }

    /** Goes back from the newest sample to the first that a majority has decided. */
    private void compare(Map<Integer, DigestReport> reports) {
        List<Integer> memberIds = host.memberIds();
        List<Integer> voterIds = host.voterIds();
        Set<Integer> agreedSince = new HashSet<>();
        Tally disputed = null;
        boolean canDecide = true;
        for (Sample sample : samples.newestFirst()) {
            Tally tally = Tally.of(sample, host.serverId(), memberIds, voterIds, reports);
            if (tally.isLost()) {
                host.diverged(sample.position(), tally.rivals());
                return;
            }
            if (agreedSince.isEmpty() && disputed == null) {
                countMatch(tally);
            }
            if (canDecide) {
                opponents.removeIf(id -> tally.isWon() || tally.agreeing().contains(id));
                canDecide = sample.key() != disputedKey;
            }
            if (tally.isWon()) {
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
        updateOpponents(disputed, voterIds, reports);
        if (disputed == null && opponents.isEmpty()) {
            endDispute();
        } else {
            continueDispute(disputed, reports);
        }
    }

    /** A server that is no voter any more, or knows that its file is wrong, has lost. */
    private void updateOpponents(@Nullable Tally disputed, List<Integer> voterIds, Map<Integer, DigestReport> reports) {
        opponents.removeIf(id -> !voterIds.isEmpty() && !voterIds.contains(id)
                || reports.get(id) instanceof DigestReport report && report.file() == FileStatus.MISMATCH);
        if (disputed != null) {
            disputedKey = disputed.sample().key();
            opponents.addAll(disputed.opponents());
        }
        opponents.endTick(PATIENCE_TICKS);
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

    /** @param tally null if the opponents are silent */
    private void continueDispute(@Nullable Tally tally, Map<Integer, DigestReport> reports) {
        Set<Integer> others = tally == null ? opponents.ids() : tally.differing();
        remedy = Remedies.forDispute(tally, host, reports);
        if (disputeTicks == 0 && tally != null) {
            host.checkpoint(); // a wrong read shows in the file only after its consequences are stored
        }
        if (disputeTicks++ % REPEAT_TICKS == PATIENCE_TICKS) {
            checkFile(others);
        }
        if (fileStatus != FileStatus.CHECKED) {
            return;
        }
        if (tally != null && tally.isLostAmongVoters() && isComplete(tally, reports)) {
            host.diverged(tally.sample().position(), tally.rivals());
        } else if (opponents.keepClientsOut() && isTimeToLogUnsettled()) {
            LOG.error(
                    "This server's state differs from that of servers {}, and neither a majority nor the file checks"
                            + " have shown which is right. All keep their state, and refuse clients. {}",
                    others,
                    remedy);
        }
    }

    private void checkFile(Set<Integer> others) {
        if (file == null) {
            return;
        }
        LOG.warn("This server's state differs from that of servers {}: checking the state file", others);
        int number = disputeNumber;
        file.check(() -> {
            if (number == disputeNumber && fileStatus == FileStatus.PRESUMED_SOUND) {
                fileStatus = FileStatus.CHECKED;
            }
        });
    }

    /** Whether every voter that reports has voted on this sample, and the winners have checked their files. */
    private boolean isComplete(Tally tally, Map<Integer, DigestReport> reports) {
        for (int id : host.voterIds()) {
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

    /** Why this server may not take clients, in a view or outside one; null if it may. */
    public @Nullable RoleReport refusal() {
        if (fileStatus == FileStatus.MISMATCH) {
            return new RoleReport(
                    "waiting", "some znodes in its state file are missing or outdated", remedy + ".", false);
        }
        if (isFileSuspect) {
            return new RoleReport(
                    "waiting", "its state file was wrong before the restart", "Wait until it is checked.", false);
        }
        if (!opponents.keepClientsOut()) {
            return null;
        }
        return new RoleReport(
                "waiting",
                "its state differs from that of servers " + opponents.ids() + ", and no majority shows which is right",
                remedy + ".",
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
