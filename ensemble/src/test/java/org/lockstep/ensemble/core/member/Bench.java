package org.lockstep.ensemble.core.member;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.lockstep.ensemble.core.AppliedOrder;
import org.lockstep.ensemble.core.Effect;
import org.lockstep.ensemble.core.EnsembleOptions;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.MemoryLog;
import org.lockstep.ensemble.core.Message;
import org.lockstep.ensemble.core.Recovered;
import org.lockstep.fsync.FsyncPolicy;

/**
 * A few members side by side with perfect disks, driven by hand: one {@link #hop} carries every message under way to its
 * target.
 */
public final class Bench {
    public static final long MILLI = 1_000_000;

    public final List<EnsembleMember> members = new ArrayList<>();
    /** Per process, the values of delivered slots that it knows as its own. */
    final List<List<Integer>> own = new ArrayList<>();
    final List<Effect> others = new ArrayList<>();
    private final List<AppliedOrder> applied = new ArrayList<>();
    /** Whether logs have forgotten everything, so that nobody can be fed from one. */
    boolean logsAreShort;
    /** What is lost on its way. */
    public Predicate<Message> lost = message -> false;
    public BiPredicate<MemberId, Message> lostFrom = (from, message) -> false;
    /** Whom nothing reaches, though what it says is heard. */
    int deaf = -1;
    /** Whom nothing reaches but leases. */
    public int isolated = -1;
    /** Whose disk does nothing any more. */
    int stuck = -1;
    /** Whose disk does not come to the end of an install, until {@link #endInstall}. */
    int installing = -1;
    private Effect.Install unfinished;
    private final ArrayDeque<Letter> underWay = new ArrayDeque<>();
    private final boolean[] silent;
    private final boolean[] owing;
    private final EnsembleOptions options;
    private long nowNanos;

    private record Letter(MemberId from, int to, Message message) {}

    public Bench(int count) {
        this(EnsembleOptions.of(ids(count), FsyncPolicy.DURABLE, new UUID(9, 9)), count);
    }

    public Bench(EnsembleOptions options, int count) {
        silent = new boolean[count];
        owing = new boolean[count];
        for (int i = 0; i < count; i++) {
            members.add(new EnsembleMember(new MemberId(i + 1, new UUID(i + 1, 0), 1), options, Recovered.BLANK));
            own.add(new ArrayList<>());
            applied.add(new AppliedOrder());
        }
        this.options = options;
    }

    public static List<Integer> ids(int count) {
        List<Integer> ids = new ArrayList<>();
        for (int i = 1; i <= count; i++) {
            ids.add(i);
        }
        return ids;
    }

    /** Lets time pass at every member, and everything arrive. */
    public void run(long millis) {
        for (long i = 0; i < millis; i += 10) {
            tick(10);
            settle();
        }
    }

    void tick(long millis) {
        nowNanos += millis * MILLI;
        for (int i = 0; i < members.size(); i++) {
            if (!silent[i]) {
                members.get(i).tick(nowNanos);
            }
            perform(i);
        }
    }

    public long nowNanos() {
        return nowNanos;
    }

    /** The process stops, as far as anybody can see. */
    public void silence(int index) {
        silent[index] = true;
    }

    /** It goes on as if nothing had been. */
    void wake(int index) {
        silent[index] = false;
    }

    boolean isExcluded(int index) {
        MemberId self = members.get(index).self();
        return others.stream().anyMatch(effect -> effect instanceof Effect.Excluded out && out.view().rankOf(self) < 0);
    }

    /** The server comes back with a blank disk. */
    void replace(int index) {
        silent[index] = false;
        members.set(index, new EnsembleMember(new MemberId(index + 1, new UUID(index + 1, 1), 2), options, Recovered.BLANK));
        own.get(index).clear();
        applied.get(index).clear();
    }

    /** An observer's process ends, and another begins with its state. */
    void restart(int index) {
        silent[index] = false;
        members.set(index, new EnsembleMember(new MemberId(index + 1, new UUID(index + 1, 0), 2), options,
                Recovered.BLANK.withApplied(applied.get(index).place())));
        others.clear();
    }

    private static MemberId nextProcess(MemberId before) {
        return new MemberId(before.serverId(), before.diskId(), before.incarnation() + 1);
    }

    void connect(int a, int b) {
        members.get(a).connection(b + 1, true);
        members.get(b).connection(a + 1, true);
        perform(a);
        perform(b);
    }

    /** The install that was held back is done. */
    void endInstall() {
        members.get(installing).recordStored(unfinished.recordNumber());
        perform(installing);
        installing = -1;
    }

    void submit(int index, int value) {
        members.get(index).submit(new byte[] {(byte) value});
        perform(index);
    }

    /** Carries what is under way one hop; returns how many messages that were. */
    int hop() {
        payRows();
        List<Letter> letters = new ArrayList<>(underWay);
        underWay.clear();
        for (Letter letter : letters) {
            boolean reaches = letter.to() - 1 != isolated || letter.message() instanceof Message.Lease;
            if (reaches && letter.to() - 1 != deaf && !silent[letter.to() - 1] && !silent[letter.from().serverId() - 1] && !lost.test(letter.message())
                    && !lostFrom.test(letter.from(), letter.message())) {
                members.get(letter.to() - 1).message(letter.from(), letter.message());
                perform(letter.to() - 1);
            }
        }
        return letters.size();
    }

    void settle() {
        while (hop() > 0) {
            continue;
        }
    }

    /** What is owed is owed for one hop. */
    private void payRows() {
        for (int i = 0; i < owing.length; i++) {
            if (owing[i]) {
                owing[i] = false;
                members.get(i).payRows();
                perform(i);
            }
        }
    }

    private void perform(int index) {
        EnsembleMember member = members.get(index);
        member.endTurn();
        for (int i = 0; i < member.effects().size(); i++) {
            perform(index, member, member.effects().get(i));
            if (i == member.effects().size() - 1) {
                member.endTurn();
            }
        }
        member.effects().clear();
    }

    private void perform(int index, EnsembleMember member, Effect effect) {
        boolean ofDisk = MemoryLog.concerns(effect);
        if (index == stuck && ofDisk) {
            return;
        }
        if (index == installing && effect instanceof Effect.Install install) {
            unfinished = install;
            return;
        }
        if (ofDisk) {
            MemoryLog.report(effect, member);
        } else if (effect instanceof Effect.Send send) {
            underWay.add(new Letter(member.self(), send.serverId(), send.message()));
        } else if (effect instanceof Effect.OweRows) {
            owing[index] = true;
        } else if (effect instanceof Effect.Deliver deliver) {
            applied.get(index).deliver(deliver.slot());
            if (deliver.own()) {
                own.get(index).add((int) deliver.slot().payload()[0]);
            }
        } else if (effect instanceof Effect.SendTransfer transfer) {
            Message.TransferRequest request = transfer.request();
            underWay.add(new Letter(member.self(), request.joinerId(), new Message.Transfer(request.ballot(), request.attempt(),
                    request.value(), List.copyOf(applied.get(index).slots()))));
        } else {
            follow(index, member, effect);
        }
    }

    private void follow(int index, EnsembleMember member, Effect effect) {
        if (effect instanceof Effect.BeginView begin) {
            applied.get(index).follow(begin.view());
        } else if (effect instanceof Effect.FollowView follow) {
            applied.get(index).follow(follow.view());
        } else if (effect instanceof Effect.ReadLog read && logsAreShort) {
            member.logTooShort(read.followerId(), read.stream());
        } else if (effect instanceof Effect.ReadLog read) {
            member.logRead(read.followerId(), read.stream(), applied.get(index).behind(read.after()));
        } else if (effect instanceof Effect.FetchState fetch) {
            applied.get(index).copy(applied.get(fetch.feederId() - 1));
            members.set(index, new EnsembleMember(nextProcess(member.self()), options,
                    Recovered.BLANK.withApplied(applied.get(index).place())));
            others.add(effect);
        } else {
            others.add(effect);
        }
    }

    List<Integer> values(int index) {
        return applied.get(index).slots().stream().map(slot -> (int) slot.payload()[0]).toList();
    }
}
