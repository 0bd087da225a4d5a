package org.lockstep.ensemble.core.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.lockstep.ensemble.core.EnsembleOptions;
import org.lockstep.ensemble.core.Input;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.Role;
import org.lockstep.ensemble.core.Roster;
import org.lockstep.ensemble.core.ServerSettings;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.ensemble.core.Transport;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.ensemble.core.WaitReason;
import org.lockstep.fsync.FsyncPolicy;

/** Guests, new voters, cloned disks and the first view. A server's index on the bench is its id minus one. */
class MembershipTest {
    private static final EnsembleOptions THREE = options(1, 2, 3);
    private static final long SETTLE_MILLIS = 5000;

    @Test
    void aGuestServesWithoutAVoteAndLaterBecomesAVoter() {
        Bench bench = started(new Bench(serverId -> serverId == 4 ? options(1, 2, 3, 4) : THREE, 4), 2);
        EnsembleMember guest = bench.members.get(3);
        assertEquals(Role.GUEST, guest.status().role());
        assertEquals(List.of(4), bench.members.get(0).standing().contacts().guests());
        assertEquals(List.of(4), bench.members.get(0).standing().observers());
        assertView(bench, List.of(1, 2, 3), 2);

        bench.submit(3, 7);
        bench.run(100);
        assertEquals(List.of(7), bench.values(0));
        assertEquals(List.of(7), bench.own.get(3));

        adopt(bench, 1, 2, 3, 4);
        assertView(bench, List.of(1, 2, 3, 4), 3);
        assertEquals(Role.MEMBER, guest.status().role());
        assertEquals(List.of(), bench.members.get(0).standing().contacts().guests());
    }

    @Test
    void guestsAreLimitedAndForgotten() {
        Bench bench = started(new Bench(THREE, 3), 2);
        EnsembleMember member = bench.members.get(0);
        for (int serverId = 10; serverId < 100; serverId++) {
            member.message(new MemberId(serverId, new UUID(serverId, 1), 1), new Message.JoinRequest(1));
        }
        assertEquals(Transport.GUESTS_MAX, member.standing().contacts().guests().size());

        member.handle(new Input.Connection(10, false));
        assertFalse(member.standing().contacts().guests().contains(10));
        for (long millis = 100; millis <= 3200; millis += 100) {
            member.tick(bench.nowNanos() + millis * Bench.MILLI);
        }
        assertEquals(List.of(), member.standing().contacts().guests());
    }

    @Test
    void aServerThatSleptThroughItsRemovalIsToldAndServesAsAGuest() {
        Bench bench = started(new Bench(THREE, 3), 2);
        bench.silence(2);
        adopt(bench, 1, 2);
        assertEquals(List.of(1, 2), view(bench).countedVoterIds());
        assertNotEquals(Role.GUEST, bench.members.get(2).status().role());

        bench.wake(2);
        bench.run(200);
        assertEquals(view(bench), bench.members.get(2).status().decided());
        bench.restart(2);
        bench.run(1000);
        assertEquals(Role.GUEST, bench.members.get(2).status().role());
    }

    @Test
    void aBlankServerThatListsOnlyItselfJoinsTheEnsembleThatContactsIt() {
        boolean[] replaced = {false};
        Bench bench = started(new Bench(serverId -> replaced[0] ? options(1) : THREE, 3), 2);
        bench.submit(1, 7);
        bench.run(100);
        replaced[0] = true;
        bench.replace(0);
        bench.members.get(0).handle(new Input.HoldFirstView(true));
        bench.deaf = 0;
        bench.run(SETTLE_MILLIS);
        assertNull(bench.members.get(0).status().decided());

        bench.deaf = -1;
        bench.run(SETTLE_MILLIS);
        assertView(bench, List.of(1, 2, 3), 2);
        assertEquals(List.of(7), bench.values(0));
    }

    @Test
    void aVoterThatWasAddedWhileDownDoesNotRaiseTheMajority() {
        Bench bench = new Bench(THREE, 4);
        bench.silence(3);
        started(bench, 2);
        adopt(bench, 1, 2, 3, 4);
        assertEquals(4, view(bench).voters().size());
        assertView(bench, List.of(1, 2, 3), 2);

        bench.replace(2);
        bench.wake(3);
        bench.run(SETTLE_MILLIS);
        assertView(bench, List.of(1, 2, 3, 4), 3);
    }

    @Test
    void foundersThatAreMissingDoNotRaiseTheMajority() {
        EnsembleOptions five = options(1, 2, 3, 4, 5);
        Bench bench = new Bench(
                new EnsembleOptions(
                        five.voterIds(),
                        five.policy(),
                        five.heartbeatNanos(),
                        five.failureTimeoutNanos(),
                        five.slowTimeoutNanos(),
                        five.restartGraceNanos(),
                        five.flushIntervalNanos(),
                        five.patienceNanos(),
                        3,
                        3,
                        five.windowSlots(),
                        five.windowBytes(),
                        five.slotBytesMax(),
                        five.ensembleId()),
                5);
        bench.silence(3);
        bench.silence(4);
        started(bench, 2);
        bench.silence(2);
        bench.run(SETTLE_MILLIS);

        assertView(bench, List.of(1, 2), 2);
        assertTrue(bench.reads(0));
    }

    @Test
    void aCloneStaysOutUntilItsDiskIsReplaced() {
        Bench bench = started(new Bench(THREE, 4), 2);
        bench.cloneDisk(3, 0);
        adopt(bench, 1, 2, 3, 4);
        long viewId = view(bench).viewId();
        bench.run(SETTLE_MILLIS);

        assertView(bench, List.of(1, 2, 3), 2);
        assertEquals(viewId, view(bench).viewId(), "the clone causes no view changes");
        assertEquals(3, count(bench, "will not admit server 4, which has the same disk id as server 1"));
        assertEquals(1, count(bench, "cannot join a view: it has the same disk id as server 1"));

        bench.replace(3);
        bench.run(SETTLE_MILLIS);
        assertView(bench, List.of(1, 2, 3, 4), 3);
    }

    @Test
    void clonesDoNotFoundAnEnsembleTogether() {
        Bench bench = new Bench(THREE, 3);
        bench.cloneDisk(2, 1);
        started(bench, 2);
        assertNull(bench.members.get(0).status().decided());
        assertEquals(2, count(bench, "will not admit server 3, which has the same disk id as server 2"));

        bench.replace(2);
        bench.run(SETTLE_MILLIS);
        assertView(bench, List.of(1, 2, 3), 2);
    }

    @Test
    void aServerThatWaitsForTheFirstViewNamesTheSettingAtOnce() {
        Bench bench = new Bench(THREE, 3);
        bench.silence(2);
        bench.run(300);

        Role waiting = new Role.Waiting(WaitReason.FIRST_VIEW);
        assertEquals(List.of(waiting, waiting), bench.roles());
        assertEquals(
                "a new ensemble starts once bootstrap.expect=3 voters are connected, "
                        + "and servers [3] are missing. If the missing servers have no data, you can set "
                        + "bootstrap.expect=2 on every server",
                bench.members.get(0).cause());
    }

    private static EnsembleOptions options(Integer... voterIds) {
        return EnsembleOptions.of(List.of(voterIds), FsyncPolicy.DURABLE, new UUID(9, voterIds.length));
    }

    private static Bench started(Bench bench, int featureLevel) {
        SharedSettings wanted = SharedSettings.of(featureLevel, FsyncPolicy.DURABLE);
        bench.members.forEach(member -> member.handle(
                new Input.Configure(new ServerSettings(wanted, ServerSettings.Activation.READY, Map.of()))));
        bench.run(SETTLE_MILLIS);
        return bench;
    }

    /** As if every server had applied a reconfig. */
    private static void adopt(Bench bench, Integer... voterIds) {
        bench.members.forEach(
                member -> member.handle(new Input.Adopt(new Roster(1, List.of(voterIds), List.of(), List.of()))));
        bench.run(SETTLE_MILLIS);
    }

    private static ViewRecord view(Bench bench) {
        ViewRecord view = bench.members.get(1).status().view();
        assertNotNull(view, "server 2 is in no view");
        return view;
    }

    private static void assertView(Bench bench, List<Integer> memberIds, int majority) {
        assertEquals(
                memberIds,
                view(bench).members().stream().map(MemberId::serverId).sorted().toList());
        assertEquals(majority, view(bench).majority());
    }

    private static long count(Bench bench, String text) {
        return bench.notes().stream().filter(note -> note.startsWith(text)).count();
    }
}
