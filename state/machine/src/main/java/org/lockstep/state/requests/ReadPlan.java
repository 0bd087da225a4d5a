package org.lockstep.state.requests;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.lockstep.state.MultiReadLimits;
import org.lockstep.state.Turn;
import org.lockstep.state.cache.ReadScope;
import org.lockstep.state.cache.ReadScope.Need;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.RecordTooLargeException;

/**
 * What a {@link SlicedRead} must know before it begins: the paths that its request reads, and the watches that it sets.
 * Collecting them does not look at the tree.
 */
@NullMarked
public final class ReadPlan {
    /** Each takes heap until it is set, which {@code watchBytes} does not cover. */
    static final int MAX_WATCHED_PATHS = 100_000;

    // Kinds of watches, as bits.
    static final int EXISTS_WATCH = 1;
    static final int DATA_WATCH = 1 << 1;
    static final int CHILD_WATCH = 1 << 2;

    final ReadScope scope;
    final MultiReadLimits limits;
    /** By path, the kinds of watches that have yet to be set. */
    final Map<String, Integer> unsetWatches = new HashMap<>();
    /** The current part. */
    final ReadRequest part;

    private final int opcode;
    private final byte[] record;
    private final JuteReader in;
    private boolean done;
    private boolean malformed;

    /** @param opcode that of a filtered list, or of a multiRead in either form */
    ReadPlan(int opcode, byte[] record, ReadRequest part, MultiReadLimits limits) {
        this.limits = limits;
        this.opcode = opcode;
        this.record = record;
        this.part = part;
        this.in = new JuteReader(record);
        this.scope = new ReadScope(record.length); // a typical part takes 30 bytes or more
    }

    /** Returns true when the read may begin. */
    public boolean goOn(Turn turn) {
        try {
            while (!done) {
                done = !nextPart() || !addPart();
                if (turn.isOver(1 + part.path.length() / Turn.BYTES_PER_STEP)) {
                    break;
                }
            }
        } catch (MalformedRecordException e) {
            malformed = true;
            done = true;
        }
        return done;
    }

    /** Returns false if the request has too many watches. */
    private boolean addPart() {
        String path = storedPath();
        scope.add(Need.ZNODE, path);
        if (ReadRequest.listsChildren(part.opcode)) {
            scope.add(Need.CHILD_NAMES, path);
        }
        if (part.filter != ReadRequest.ALL) {
            scope.add(Need.CHILD_KINDS, path);
        }
        if (part.watch) {
            unsetWatches.merge(part.path, watchKind(), (some, more) -> some | more);
        }
        return unsetWatches.size() <= MAX_WATCHED_PATHS;
    }

    /** Completes the plan, and throws if the request cannot be answered. */
    void finish() throws MalformedRecordException {
        goOn(Turn.ENDLESS);
        if (malformed) {
            throw new MalformedRecordException("a read cannot be decoded");
        }
        if (unsetWatches.size() > MAX_WATCHED_PATHS) {
            throw new RecordTooLargeException(
                    "the multiRead watches more than " + MAX_WATCHED_PATHS + " paths; send several smaller ones");
        }
        rewind();
    }

    boolean isMulti() {
        return opcode != OpCode.FILTERED_LIST;
    }

    boolean isKeeperForm() {
        return opcode != OpCode.MULTI_READ;
    }

    void rewind() {
        in.wrap(record, 0, record.length);
    }

    /** Decodes the next {@link #part}. Returns false at the end. */
    boolean nextPart() throws MalformedRecordException {
        if (isMulti()) {
            return MultiReads.decodePart(part, in, isKeeperForm());
        }
        if (in.position() > 0) {
            return false;
        }
        part.decode(opcode, in);
        return true;
    }

    /** The path of the current part. The empty path is an alias of the root. */
    String storedPath() {
        return part.path.isEmpty() ? "/" : part.path;
    }

    /** The kind of watch that the current part sets, if it sets one. */
    int watchKind() {
        return switch (part.opcode) {
            case OpCode.EXISTS -> EXISTS_WATCH;
            case OpCode.GET_DATA -> DATA_WATCH;
            default -> CHILD_WATCH;
        };
    }
}
