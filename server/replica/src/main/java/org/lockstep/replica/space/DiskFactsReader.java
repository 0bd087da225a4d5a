package org.lockstep.replica.space;

import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.MemberStatus;
import org.lockstep.ensemble.core.Role;
import org.lockstep.ensemble.core.ServerSettings;
import org.lockstep.ensemble.core.StandbyReason;
import org.lockstep.ensemble.core.Standing;
import org.lockstep.ensemble.core.ViewRecord;
import org.lockstep.replica.settings.ReplicaSettings;
import org.lockstep.replica.space.DiskFacts.Others;
import org.lockstep.replica.space.DiskFacts.Place;
import org.lockstep.replica.space.DiskFacts.Replacement;
import org.lockstep.replica.space.DiskFacts.Service;
import org.lockstep.replica.space.DiskFacts.View;
import org.lockstep.replica.space.DiskFacts.Vote;
import org.lockstep.replica.space.DiskPlan.Announcement;
import org.lockstep.replica.view.RunningCore;

/** Gathers the {@link DiskFacts} from the core and from the others' announcements. On the main event loop. */
@NullMarked
final class DiskFactsReader {
    static final String SPACE_KEY = "space";

    private static final Others UNASKED = new Others(View.WORKS, Replacement.NONE, false, false);

    private final RunningCore current;
    private final ReplicaSettings settings;
    private final IntPredicate reportsStall;
    private final LongSupplier nanoTime;
    private final Headroom headroom;

    DiskFactsReader(
            RunningCore current,
            ReplicaSettings settings,
            IntPredicate reportsStall,
            LongSupplier nanoTime,
            Headroom headroom) {
        this.current = current;
        this.settings = settings;
        this.reportsStall = reportsStall;
        this.nanoTime = nanoTime;
        this.headroom = headroom;
    }

    /** @param othersRefuseGrowth whether another server has reported a low level through the log */
    DiskFacts read(FreeSpace space, boolean othersRefuseGrowth, boolean isLiftingLimit) {
        long now = nanoTime.getAsLong();
        Place place = place();
        Service service = service();
        if (place == Place.MEMBER && service != Service.NONE && !space.isLow()) {
            // No rule asks about the others then, which saves a healthy member that work at each tick.
            return new DiskFacts(now, space, place, service, Vote.HEARS_MAJORITY, UNASKED, Missed.NOTHING, false);
        }
        Standing standing = current.core().standing();
        Missed missed = place == Place.MEMBER ? Missed.NOTHING : headroom.missed();
        Others others = others(standing, othersRefuseGrowth);
        return new DiskFacts(now, space, place, service, vote(standing), others, missed, isLiftingLimit);
    }

    private Place place() {
        Role role = status().role();
        if (role.isInView()) {
            return Place.MEMBER;
        }
        return role instanceof Role.CatchingUp catchingUp && catchingUp.copiesState()
                ? Place.COPYING_STATE
                : Place.OUTSIDE;
    }

    private Service service() {
        if (!status().serves()) {
            return Service.NONE;
        }
        return current.isInTransition() ? Service.APPLYING_BASE : Service.SERVING;
    }

    private Vote vote(Standing standing) {
        var voters = status().countedVoterIds();
        if (!voters.contains(selfId())) {
            return Vote.NONE;
        }
        long heard =
                standing.contacts().heard().stream().filter(voters::contains).count();
        return heard > voters.size() / 2 ? Vote.HEARS_MAJORITY : Vote.CUT_OFF;
    }

    private Others others(Standing standing, boolean othersRefuseGrowth) {
        // A member that is out of reach announces nothing, but has reported through the log if it is low.
        Predicate<Integer> isAmple = serverId ->
                spaceOf(serverId) == null ? !othersRefuseGrowth : Announcement.AMPLE.text.equals(spaceOf(serverId));
        List<Integer> members = otherMembers().map(MemberId::serverId).toList();
        return new Others(
                view(standing),
                replacement(standing, members, isAmple),
                !members.isEmpty() && members.stream().allMatch(isAmple),
                othersRefuseGrowth || members.stream().map(this::spaceOf).anyMatch(Announcement.LOW.text::equals));
    }

    private View view(Standing standing) {
        List<Integer> members = reachableMembers(standing);
        if (members.isEmpty()) {
            return View.NO_MEMBER;
        }
        if (members.stream().anyMatch(reportsStall::test)) {
            return View.STALLED;
        }
        return members.size() < current.core().minView() ? View.TOO_FEW_MEMBERS : View.WORKS;
    }

    /** Counts members even if they are out of reach, because the broken link may be this server's. */
    private Replacement replacement(Standing standing, List<Integer> members, Predicate<Integer> isAmple) {
        boolean mayHaveSpare = standing.hasSpare() || !status().role().isInView(); // only members know who is ready
        long ample = members.stream().filter(isAmple).count();
        long relapsed = 0;
        for (var standby : standing.standbys().entrySet()) {
            int serverId = standby.getKey();
            boolean isSpare = mayHaveSpare && StandbyReason.allowsSpare(standby.getValue());
            if (isSpare && serverId != selfId() && !members.contains(serverId) && isAmple.test(serverId)) {
                ample++;
                relapsed += standby.getValue() == StandbyReason.RELAPSED ? 1 : 0;
            }
        }
        int wanted = Math.max(
                status().countedVoterIds().size() / 2 + 1, current.core().minView());
        if (ample < wanted) {
            return Replacement.NONE;
        }
        return ample - relapsed < wanted ? Replacement.RELAPSED : Replacement.READY;
    }

    private @Nullable String spaceOf(int serverId) {
        ServerSettings other = settings.announced(serverId);
        return other == null ? null : other.details().get(SPACE_KEY);
    }

    List<Integer> reachableMembers(Standing standing) {
        List<MemberId> heard = standing.contacts().heardProcesses();
        return otherMembers().filter(heard::contains).map(MemberId::serverId).toList();
    }

    private Stream<MemberId> otherMembers() {
        ViewRecord view = status().decided();
        return view == null ? Stream.of() : view.members().stream().filter(member -> member.serverId() != selfId());
    }

    private MemberStatus status() {
        return current.core().status();
    }

    private int selfId() {
        return current.core().self().serverId();
    }
}
