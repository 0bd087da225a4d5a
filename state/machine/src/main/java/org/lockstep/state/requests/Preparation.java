package org.lockstep.state.requests;

import org.lockstep.state.Turn;
import org.lockstep.state.acl.Identities;
import org.lockstep.state.cache.Entry;
import org.lockstep.state.cache.Listing;
import org.lockstep.state.cache.Overlay;
import org.lockstep.state.cache.Survey;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;

/**
 * Does in turns what would make a read take long: nodes are fetched into the heap, children listed, subtrees counted. Others read and
 * write meanwhile. The read itself follows as any other, as of one moment, and only copies; it is right also when nothing is left of
 * its preparation. From {@code StateMachine.prepare}.
 */
public final class Preparation {
    /** What takes no more needs no turns. */
    static final int QUICK_STEPS = 512;
    private static final int RESTARTS_MAX = 3;

    private final Reads reads;
    private final Overlay overlay;
    private final int opcode;
    private final Identities identities;
    private final JuteReader in;
    private boolean atEnd;
    private final ReadRequest request;
    /** What the part that was read last is about; null when that is nothing that its client may see. */
    private Entry part;
    private Survey survey;
    private int restarts;
    /** Beyond what the cache holds, each part would only push out an earlier one, while other reads stand in line. */
    private long preparedBytes;

    public Preparation(Reads reads, Overlay overlay, int opcode, Identities identities, JuteReader in) {
        this.reads = reads;
        this.overlay = overlay;
        this.opcode = opcode;
        this.identities = identities;
        this.in = in;
        this.request = reads.newRequest();
    }

    /** Whether reads of this type may need one. */
    public static boolean concerns(int opcode) {
        return ReadRequest.listsChildren(opcode) || opcode == OpCode.GET_ALL_CHILDREN_NUMBER || opcode == OpCode.MULTI_READ;
    }

    /** In place of {@link #goOn}: whether there would be much to do. */
    public boolean isNeeded() {
        long steps = 0;
        while (steps <= QUICK_STEPS && nextPart()) {
            if (lacksCount()) {
                return reads.quickCount(part) == null;
            }
            steps += stepsOfPart() + (lacksListing() ? part.node().childCount : 0);
        }
        return steps > QUICK_STEPS;
    }

    /** In place of {@link #goOn}: the fetch for a subtree that would have to be counted, or null. */
    public Runnable fetchForCount() {
        boolean isNeeded = nextPart() && lacksCount() && part.node().childCount > 0;
        return isNeeded ? overlay.base().fetches().ofSubtree(part.path, Integer.MAX_VALUE) : null;
    }

    /** True when the read may follow. */
    public boolean goOn(Turn turn) {
        if (survey instanceof Listing listing && !overlay.answers.keeps(listing) && restarts++ < RESTARTS_MAX) {
            survey = listing(listing.path); // others have needed its room while it waited
            survey.readers++;
        }
        while (survey == null || overlay.answers.goOn(survey, turn)) {
            preparedBytes += bytesOfPart();
            survey = null;
            overlay.settleDebt();
            if (preparedBytes > overlay.cacheBytesMax() || !nextPart()) {
                return true;
            }
            if (turn.isOver(beginPart())) {
                break;
            }
        }
        return false;
    }

    /** Whether it may have a few turns beside very many others. Counts may not: so few are kept that they would push each other out. */
    public boolean mayBeginAtOnce() {
        return opcode != OpCode.GET_ALL_CHILDREN_NUMBER;
    }

    /** The read will not follow. */
    public void abandon() {
        if (survey != null && !survey.isDone() && --survey.readers == 0) {
            overlay.answers.drop(survey);
        }
    }

    /** Returns the steps that it has taken. */
    private int beginPart() {
        if (lacksCount()) {
            survey = overlay.answers.count(part.path);
            survey.readers++;
        } else if (lacksListing()) {
            if (!isFiltered() && overlay.names(part) != null) {
                return stepsOfPart() + part.node().childCount;
            }
            survey = listing(part.path);
            survey.readers++;
        }
        return stepsOfPart();
    }

    /** Of one that is done; its node may be gone by now. */
    private long bytesOfPart() {
        if (survey instanceof Listing listing) {
            return listing.names() == null ? overlay.cacheBytesMax() : listing.costBytes();
        }
        return part == null || part.node() == null ? 0 : part.node().dataLength();
    }

    private int stepsOfPart() {
        return 1 + (part == null || request.opcode != OpCode.GET_DATA ? 0 : part.node().dataLength() / Turn.BYTES_PER_STEP);
    }

    private boolean lacksCount() {
        return part != null && opcode == OpCode.GET_ALL_CHILDREN_NUMBER && part.path.length() > 1
                && !overlay.answers.hasCount(part.path);
    }

    private boolean lacksListing() {
        if (part == null || !ReadRequest.listsChildren(request.opcode) || part.node().childCount == 0) {
            return false;
        }
        return isFiltered() ? !overlay.answers.hasListingWithKinds(part.path)
                : part.names == null && !overlay.answers.hasListing(part.path);
    }

    private boolean isFiltered() {
        return request.filter != ReadRequest.ALL;
    }

    private Listing listing(String path) {
        return isFiltered() ? overlay.answers.retriedListingWithKinds(path) : overlay.answers.listing(path);
    }

    private boolean nextPart() {
        try {
            return !atEnd && (opcode == OpCode.MULTI_READ ? nextOfMulti() : onlyPart());
        } catch (MalformedRecordException e) {
            return false; // the read will say so
        }
    }

    private boolean onlyPart() throws MalformedRecordException {
        atEnd = true;
        request.decode(opcode, in);
        part = reads.maybeReadable(request.path, identities);
        return true;
    }

    private boolean nextOfMulti() throws MalformedRecordException {
        atEnd = !request.decodePart(in);
        if (!atEnd) {
            part = reads.maybeReadable(request.path, identities);
        }
        return !atEnd;
    }
}
