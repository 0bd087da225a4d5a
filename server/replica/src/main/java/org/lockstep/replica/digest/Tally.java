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
 * <p>Members and standbys have a vote, but only while their file is not known to be damaged. Observers have none.
 *
 * @param agreeing the other servers with the same digest, with or without a vote
 * @param differing those with another digest
 * @param ownVotes votes for this server's digest, its own included
 * @param rivals the largest group of voters with one and the same other digest
 * @param voters all who have voted
 * @param electorate how many a majority is counted among: all members, and the standbys that have voted
 */
@NullMarked
record Tally(
        Sample sample,
        Set<Integer> agreeing,
        Set<Integer> differing,
        int ownVotes,
        List<Integer> rivals,
        Set<Integer> voters,
        int electorate) {

    /** Counts the {@code reports} of the other servers, which are keyed by server id. */
    static Tally of(
            Sample sample,
            int selfId,
            List<Integer> memberIds,
            List<Integer> voterIds,
            Map<Integer, DigestReport> reports) {
        Set<Integer> agreeing = new TreeSet<>();
        Set<Integer> differing = new TreeSet<>();
        Set<Integer> voters = new TreeSet<>();
        Map<Long, List<Integer>> groups = new LinkedHashMap<>();
        if (voterIds.contains(selfId)) {
            voters.add(selfId);
        }
        reports.forEach((id, report) -> {
            Long digest = report.digests().get(sample.key());
            if (digest == null || report.file() == FileStatus.MISMATCH) {
                return;
            }
            (digest == sample.digest() ? agreeing : differing).add(id);
            if (voterIds.contains(id)) {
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
        Set<Integer> electorate = new TreeSet<>(memberIds);
        electorate.addAll(voters);
        return new Tally(sample, agreeing, differing, ownVotes, rivals, voters, electorate.size());
    }

    /** Whether a majority has one other digest. */
    boolean isLost() {
        return isMajority(rivals.size());
    }

    /** Whether a majority has this server's digest. */
    boolean isWon() {
        return isMajority(ownVotes);
    }

    /** Whether most of those who have voted have one other digest. */
    boolean isLostAmongVoters() {
        return 2 * rivals.size() > voters.size();
    }

    /** The voters with another digest. */
    List<Integer> opponents() {
        return differing.stream().filter(voters::contains).toList();
    }

    /** One server's word is not enough, even in a view of one: its observer may be right. */
    private boolean isMajority(int votes) {
        return votes > 1 && 2 * votes > electorate;
    }
}
