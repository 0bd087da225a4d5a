package org.lockstep.state.requests;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.lockstep.state.acl.AccessControl;
import org.lockstep.state.acl.Identities;
import org.lockstep.state.cache.Entry;
import org.lockstep.state.membership.Membership;
import org.lockstep.state.membership.MembershipChange;
import org.lockstep.state.membership.MembershipChange.Kind;
import org.lockstep.state.membership.MembershipLedger;
import org.lockstep.state.membership.MembershipLedger.Unpublished;
import org.lockstep.state.tree.Opening;
import org.lockstep.state.tree.Tree;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.Perms;

/**
 * Changes who belongs to the ensemble, in ZooKeeper's order of checks. A change takes effect with the view that is made for it, and no
 * other one is taken before; but for the way back, should there never be such a view. Not thread-safe.
 */
public final class MembershipWrites {
    private final Tree tree;
    private final AccessControl access;
    private Membership membership = Membership.CONFIGURED;

    MembershipWrites(Tree tree, AccessControl access) {
        this.tree = tree;
        this.access = access;
    }

    public Membership membership() {
        return membership;
    }

    /** Goes on from what a checkpoint has. */
    public void restore(Membership kept) {
        membership = kept;
    }

    /** Returns to the configured servers, as if there had never been a change. */
    public void forget() {
        if (membership.version() > 0) {
            tree.setData(tree.store.find(Opening.CONFIG_PATH), new byte[0], 0, 0, 0);
        }
        membership = Membership.CONFIGURED;
    }

    /** A view has begun that was made for the membership of this version. */
    public void viewBegan(long version) {
        membership = membership.viewBegan(version);
    }

    /**
     * Whether {@code path} is the membership's znode, and was written after {@code zxid}. Its mzxid does not tell: that is the version,
     * which was drawn when the change was ordered.
     */
    boolean isPublishedAfter(String path, long zxid) {
        return membership.ledger() != null && membership.ledger().publishedZxid() > zxid && path.equals(Opening.CONFIG_PATH);
    }

    /** @param caller null for a server */
    int change(MembershipChange change, Identities caller, long zxid, long timeMillis, JuteWriter out) {
        return switch (change.kind()) {
            case PUBLISHED_AT_ONCE, RECONFIG, ADOPTION -> order(change, caller, zxid, timeMillis, out);
            case PUBLISH -> publish(change.basis(), zxid);
            case RECORD_LISTS -> recordLists(change.before(), change.text());
            case RECORD_RESTART_GRANT -> recordRestartGrant(change.before(), change.text());
        };
    }

    /** A server may only adopt a list, or take back what no view could be made for. */
    private int order(MembershipChange change, Identities caller, long zxid, long timeMillis, JuteWriter out) {
        boolean isWayBack = membership.isPending() && Arrays.equals(change.text(), membership.inForce());
        boolean isAdoption = change.kind() == Kind.ADOPTION;
        if (change.basis() != membership.version() || (caller == null && !isAdoption || !membership.isSettled()) && !isWayBack) {
            return ErrorCode.RECONFIG_IN_PROGRESS;
        }
        if (change.err() != ErrorCode.OK) {
            return change.err();
        }
        Entry node = tree.store.find(Opening.CONFIG_PATH);
        if (caller != null && !access.allows(node.node().acl, Perms.WRITE, caller, Opening.CONFIG_PATH, null)) {
            return ErrorCode.NO_AUTH;
        }
        Membership last = membership;
        Membership next = isWayBack ? last.back(zxid) : new Membership(zxid, change.text(), change.before());
        byte[] shown = shown(change.text(), zxid);
        out.writeBuffer(shown);
        if (change.kind() == Kind.PUBLISHED_AT_ONCE) {
            membership = next.with(last.ledger() == null ? null : last.ledger().published(zxid, change.text(), zxid));
            Stats.write(out, tree.setData(node, shown, -1, zxid, timeMillis));
        } else {
            byte[] known = last.version() == 0 ? change.before() : last.publishedText();
            boolean isUnseen = caller == null && isWayBack && Arrays.equals(change.text(), known);
            Unpublished due = isUnseen ? Unpublished.NOTHING : isAdoption ? Unpublished.ADOPTION : Unpublished.RECONFIG;
            membership = next.with(last.wholeLedger().ordered(due, known, timeMillis));
            Stats.write(out, node.node().withData(shown, -1, zxid, timeMillis)); // as publish() will write it
        }
        return ErrorCode.OK;
    }

    /** Every server asks for this when it sees the change come into force, so all but the first request find nothing to do. */
    private int publish(long version, long zxid) {
        if (version == membership.version() && membership.isToPublish()) {
            MembershipLedger ledger = membership.ledger();
            tree.setData(tree.store.find(Opening.CONFIG_PATH), shown(membership.text(), version), -1, version, ledger.orderedMillis());
            membership = membership.with(ledger.published(version, membership.text(), zxid));
        }
        return ErrorCode.OK;
    }

    private int recordLists(byte[] expected, byte[] lists) {
        if (!Arrays.equals(expected, membership.configuredLists())) {
            return ErrorCode.BAD_VERSION;
        }
        membership = membership.with(membership.wholeLedger().withConfiguredLists(lists));
        return ErrorCode.OK;
    }

    private int recordRestartGrant(byte[] expected, byte[] grant) {
        if (!Arrays.equals(expected, membership.restartGrant())) {
            return ErrorCode.BAD_VERSION;
        }
        membership = membership.with(membership.wholeLedger().withRestartGrant(grant));
        return ErrorCode.OK;
    }

    private static byte[] shown(byte[] text, long version) {
        byte[] line = ("version=" + Long.toHexString(version)).getBytes(StandardCharsets.US_ASCII);
        byte[] shown = Arrays.copyOf(text, text.length + line.length);
        System.arraycopy(line, 0, shown, text.length, line.length);
        return shown;
    }
}
