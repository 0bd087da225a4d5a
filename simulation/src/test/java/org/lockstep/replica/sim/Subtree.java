package org.lockstep.replica.sim;

import static org.lockstep.replica.sim.SimulationFailure.require;
import static org.lockstep.replica.sim.SubtreeRequests.checkNotExists;
import static org.lockstep.replica.sim.SubtreeRequests.createIfNotExists;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.lockstep.replica.sim.SubtreeRequests.Request;

/**
 * A subtree that one multi creates and that is never created again. Every answer about it says that it is there or that
 * it is not, and the answers must agree with one order: not there, there, gone.
 */
final class Subtree {
    final String top;
    /** Has the leaves and one ephemeral as children. */
    final String inner;

    final List<String> leafNames;

    private final Checker checker;
    /** A zxid at which it was there; 0 if none is known. */
    private long presentZxid;
    /** A zxid at which it was gone; 0 if none is known. */
    private long goneZxid;

    private boolean mayBeRemoved;

    Subtree(Checker checker, String top, int leaves) {
        this.checker = checker;
        this.top = top;
        inner = top + "/d";
        leafNames = IntStream.range(0, leaves).mapToObj(i -> "n" + i).toList();
    }

    String leaf(int index) {
        return inner + "/" + leafNames.get(index);
    }

    int persistentZnodes() {
        return 2 + leafNames.size();
    }

    /** Every znode has the top's path as its data. */
    Request creation() {
        List<Request> parts = new ArrayList<>(List.of(
                checkNotExists(top),
                createIfNotExists(top, top, SubtreeRequests.PERSISTENT),
                createIfNotExists(inner, top, SubtreeRequests.PERSISTENT),
                createIfNotExists(inner + "/e", top, SubtreeRequests.EPHEMERAL)));
        leafNames.forEach(name -> parts.add(createIfNotExists(inner + "/" + name, top, SubtreeRequests.PERSISTENT)));
        return SubtreeRequests.multi(parts);
    }

    /** A removal that can succeed is being sent. */
    void removalSent() {
        mayBeRemoved = true;
    }

    boolean isKnownPresent() {
        return holds(presentZxid) && !isKnownGone();
    }

    boolean isKnownGone() {
        return holds(goneZxid);
    }

    private boolean holds(long zxid) {
        return zxid != 0 && !checker.isLost(zxid);
    }

    /** @param mayLag whether the server may answer as of an earlier moment, as an observer does */
    Question ask(boolean mayLag) {
        return new Question(presentZxid, goneZxid, mayLag);
    }

    /** A request, with what was known when it was sent. */
    final class Question {
        private final long presentBefore;
        private final long goneBefore;
        private final boolean mayLag;

        private Question(long presentBefore, long goneBefore, boolean mayLag) {
            this.presentBefore = presentBefore;
            this.goneBefore = goneBefore;
            this.mayLag = mayLag;
        }

        void answer(boolean isPresent, long zxid) {
            if (isPresent) {
                require(!mustShow(goneBefore, zxid), "%s is still there, after it was gone at 0x%x", top, goneBefore);
                presentZxid = holds(presentZxid) ? presentZxid : zxid;
            } else if (mustShow(presentBefore, zxid)) {
                require(mayBeRemoved, "%s is missing, although nobody has removed it", top);
                goneZxid = holds(goneZxid) ? goneZxid : zxid;
            }
        }

        private boolean mustShow(long knownZxid, long answerZxid) {
            return holds(knownZxid) && (!mayLag || answerZxid >= knownZxid);
        }
    }
}
