package org.lockstep.replica.digest;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.lockstep.replica.digest.DigestReport.FileStatus;
import org.lockstep.replica.digest.DigestSamples.Sample;

/**
 * How the other servers' digests compare with one of this server's samples.
 *
 * <p>Only members of the view have a vote, and only while their file is not known to be damaged.
 *
 * @param agreeing the other servers with the same digest, with or without a vote
 * @param differing those with another digest
 * @param ownVotes votes for this server's digest, its own included
 * @param rivals the largest group of voters with one and the same other digest
 * @param voters all who have voted
 */
@NullMarked
record Tally(
        Sample sample,
        Set<Integer> agreeing,
        Set<Integer> differing,
        int ownVotes,
        List<Integer> rivals,
        Set<Integer> voters) {

    /** Counts the {@code reports} of the other servers, which are keyed by server id. */
    static Tally of(Sample sample, int selfId, List<Integer> memberIds, Map<Integer, DigestReport> reports) {
        Set<Integer> agreeing = new TreeSet<>();
        Set<Integer> differing = new TreeSet<>();
        Set<Integer> voters = new TreeSet<>();
        Map<Long, List<Integer>> groups = new LinkedHashMap<>();
        if (memberIds.contains(selfId)) {
            voters.add(selfId);
        }
        reports.forEach((id, report) -> {
            Long digest = report.digests().get(sample.key());
            if (digest == null || report.file() == FileStatus.MISMATCH) {
                return;
            }
            (digest == sample.digest() ? agreeing : differing).add(id);
            if (memberIds.contains(id)) {
                voters.add(id);
                if (digest != sample.digest()) {
                    groups.computeIfAbsent(digest, key -> new ArrayList<>()).add(id);
                }
            }
        });
        int ownVotes =
                voters.size() - groups.values().stream().mapToInt(List::size).sum();
        List<Integer> rivals = groups.values().stream()
                .max(Comparator.comparingInt(List::size))
                .orElse(List.of());
        return new Tally(sample, agreeing, differing, ownVotes, rivals, voters);
    }

    /** Whether a majority of the view has one other digest. */
    boolean isLost(int members) {
        return isMajority(rivals.size(), members);
    }

    /** Whether a majority of the view has this server's digest. */
    boolean isWon(int members) {
        return isMajority(ownVotes, members);
    }

    /** Whether most of those who have voted have one other digest. */
    boolean isLostAmongVoters() {
        return 2 * rivals.size() > voters.size();
    }

    /** One server's word is not enough, even in a view of one: its observer may be right. */
    private static boolean isMajority(int votes, int members) {
        return votes > 1 && 2 * votes > members;
    }
}
