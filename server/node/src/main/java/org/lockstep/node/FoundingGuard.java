package org.lockstep.node;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.Input;
import org.lockstep.ensemble.core.Roster;
import org.lockstep.ensemble.core.member.EnsembleMember;
import org.lockstep.node.host.MembershipFiles;
import org.lockstep.node.membership.TrustedAddresses;
import org.lockstep.server.config.EnsembleConfig;
import org.lockstep.server.config.MembersFile.Members;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when a server with an empty data directory may found a new ensemble, since it may as well be a member that
 * has lost its disk. Two things must be true:
 *
 * <ul>
 *   <li>An existing ensemble has had {@code bootstrap.wait} to connect. Three or more voters that are all present do
 *       not wait.
 *   <li>A majority of the voters that the server remembers is present.
 * </ul>
 *
 * <p>The core joins the ensemble of any present server that has one. So the servers counted here are all empty, and the
 * remembered ensemble can never decide another view.
 */
@NullMarked
final class FoundingGuard {
    private static final Logger LOG = LoggerFactory.getLogger(FoundingGuard.class);
    private static final int VOTERS_WITHOUT_WAIT = 3;
    /** Older than any roster of the ensemble, so the core takes only the addresses from it. */
    private static final long CONTACTS_VERSION = -1;

    private final EnsembleConfig configured;
    private final @Nullable Members remembered;
    private final String rememberedIn;
    private final boolean mayOnlyJoin;
    private boolean warned;

    /** @param mayOnlyJoin this disk has already met its ensemble, or may not start a new one */
    FoundingGuard(EnsembleConfig configured, MembershipFiles files, boolean mayOnlyJoin) {
        this.configured = configured;
        this.remembered = files.remembered();
        this.rememberedIn = files.rememberedIn();
        this.mayOnlyJoin = mayOnlyJoin;
    }

    boolean remembersOthers() {
        return remembered != null;
    }

    /** Prepares a core that knows no view, before its first tick. */
    void prepare(EnsembleMember core, TrustedAddresses trusted) {
        if (remembered != null) {
            trusted.add(remembered.addresses()); // zoo.cfg still lists a server of that ensemble
            core.handle(new Input.Adopt(
                    new Roster(CONTACTS_VERSION, List.of(), remembered.voterIds(), remembered.addresses())));
        }
        core.handle(new Input.HoldFirstView(!mayFound(present(core), false)));
    }

    /** Holds or releases the first view. Returns true if the wait is over and other servers are still needed. */
    boolean check(EnsembleMember core, long runningNanos) {
        boolean waited = runningNanos >= TimeUnit.MILLISECONDS.toNanos(configured.bootstrapWaitMillis());
        boolean held = !mayFound(present(core), waited);
        core.handle(new Input.HoldFirstView(held));
        if (waited && !warned && remembered != null && !hasMajority(remembered, present(core))) {
            warned = true;
            LOG.warn(
                    "The data directory is empty, but this server belonged to ensemble {}"
                            + " with the voters {}: waiting for them"
                            + " instead of starting a second ensemble. Start them. If their"
                            + " data is gone too, delete {} and"
                            + " restart this server",
                    remembered.ensembleId(),
                    remembered.voterIds(),
                    rememberedIn);
        }
        return waited && held;
    }

    /** Servers that the core itself waits for count as present, so that an ordinary first start is not delayed. */
    private IntPredicate present(EnsembleMember core) {
        List<Integer> voterIds = configured.voterIds();
        boolean expectsAll = configured.bootstrapExpect() == voterIds.size();
        List<Integer> withoutView = core.standing().contacts().withoutView();
        return id -> withoutView.contains(id) || expectsAll && voterIds.contains(id);
    }

    private boolean mayFound(IntPredicate present, boolean waited) {
        List<Integer> voterIds = configured.voterIds();
        boolean allPresent =
                voterIds.size() >= VOTERS_WITHOUT_WAIT && voterIds.stream().allMatch(present::test);
        return !mayOnlyJoin && (waited || allPresent) && (remembered == null || hasMajority(remembered, present));
    }

    private static boolean hasMajority(Members members, IntPredicate present) {
        return members.voterIds().stream().filter(present::test).count()
                > members.voterIds().size() / 2;
    }
}
