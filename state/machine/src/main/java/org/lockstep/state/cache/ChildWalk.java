package org.lockstep.state.cache;

import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.lockstep.state.Turn;
import org.lockstep.wire.Paths;

/**
 * Goes through the names of a node's children, in turns: first those that only the heap knows of, then those of the base. Between two
 * turns the tree may change and checkpoints may be written. A child that is there all the time is handed out exactly once, any other
 * once at most, and only while it exists.
 */
public final class ChildWalk {
    /** The base returns by itself after skipping some thousand deleted children. */
    private static final int STEPS_OF_EARLY_RETURN = 1024;

    private final Overlay overlay;
    private String path;
    private String prefix;
    /** The base may or may not hold the generation that is being written: the heap has the last word on what changed. */
    private final Set<String> touched = new HashSet<>();
    private long touchedBytes;
    private int generation;
    private Entry next;
    private Entry firstOfOlder;
    private String lastInBase;
    /** Where the base wants to go on. Without it, the walk goes on after {@link #lastInBase}. */
    private String nextInBase;
    /** Whether {@link #lastInBase} was dropped, because it is the child that the caller has entered. */
    private boolean isAtEnteredChild;
    private boolean interrupted;
    private boolean turnIsOver;

    public ChildWalk(Overlay overlay, String path) {
        this.overlay = overlay;
        takeUp(path);
    }

    /**
     * Lets go of the path until {@link #takeUp}: the paths of all levels of a deep tree would not fit in the heap. Nor would a long
     * name for each level, so if the walk has just passed {@code enteredChild}, it keeps no position until {@link #returnFrom}.
     */
    void setAside(String enteredChild) {
        path = null;
        prefix = null;
        nextInBase = null;
        isAtEnteredChild = enteredChild.equals(lastInBase);
        if (isAtEnteredChild) {
            lastInBase = null;
        }
    }

    void returnFrom(String enteredChild) {
        if (isAtEnteredChild) {
            lastInBase = enteredChild;
            isAtEnteredChild = false;
        }
    }

    boolean isSetAside() {
        return path == null;
    }

    void takeUp(String samePath) {
        path = samePath;
        prefix = path.length() == 1 ? path : path + '/';
    }

    /** Not before the first turn: the tree may change until then. */
    private void begin() {
        generation = overlay.generation();
        Entry parent = overlay.inHeap(path);
        if (parent != null) {
            next = parent.firstTouched(generation);
            firstOfOlder = parent.firstTouched(generation - 1);
        }
    }

    public String pathOf(String name) {
        return prefix + name;
    }

    /** Whether an unfinished walk has handed out this child, which has been there from its beginning until now. */
    boolean hasPassed(String name) {
        return hasPassed(name, null);
    }

    /** The same, for a caller that may be between {@link #setAside} and {@link #returnFrom} for {@code enteredChild}. */
    boolean hasPassed(String name, String enteredChild) {
        String last = isAtEnteredChild ? enteredChild : lastInBase;
        return touched.contains(name) || last != null && overlay.base().compareNames(name, last) <= 0;
    }

    /** This child is not to be handed out, and counts as {@linkplain #hasPassed passed}. */
    void skip(String name) {
        touched.add(name);
    }

    /** The length of the names that tell where the walk goes on. */
    int positionLength() {
        return (lastInBase == null ? 0 : lastInBase.length()) + (nextInBase == null ? 0 : nextInBase.length());
    }

    /** A guess of the heap this takes. */
    long costBytes() {
        return touchedBytes;
    }

    /** True when the last name was handed out; not to be called again then. */
    public boolean goOn(Turn turn, Consumer<String> visitor) {
        if (!interrupted) {
            begin();
        }
        boolean done = goOnInHeap(turn, visitor) && goOnInBase(turn, visitor);
        interrupted = true;
        return done;
    }

    private boolean goOnInHeap(Turn turn, Consumer<String> visitor) {
        while (next != null || firstOfOlder != null) {
            if (next == null || overlay.isInBase(generation)) { // the links of such a generation are being taken apart
                next = firstOfOlder;
                firstOfOlder = null;
                generation--;
                continue;
            }
            Entry child = next;
            next = child.nextTouched(generation);
            String name = Paths.nameOf(child.path);
            if (touched.add(name)) {
                touchedBytes += ChildNames.costBytes(name);
                if (child.node() != null) {
                    visitor.accept(name);
                }
            }
            if (turn.isOver(stepsOf(name))) {
                return false;
            }
        }
        return true;
    }

    private boolean goOnInBase(Turn turn, Consumer<String> visitor) {
        do {
            turnIsOver = false;
            nextInBase = overlay.base().someChildren(path, nextInBase == null ? lastInBase : nextInBase, name -> {
                if (!name.equals(lastInBase) && !touched.contains(name) && !(interrupted && hasVanished(name))) {
                    visitor.accept(name);
                }
                lastInBase = name;
                turnIsOver = turn.isOver(stepsOf(name));
                return !turnIsOver;
            });
        } while (nextInBase != null && !turnIsOver && !turn.isOver(STEPS_OF_EARLY_RETURN));
        return nextInBase == null;
    }

    private boolean hasVanished(String name) {
        Entry child = overlay.inHeap(pathOf(name));
        return child != null && child.node() == null;
    }

    private int stepsOf(String name) {
        return 1 + (prefix.length() + name.length()) / Turn.BYTES_PER_STEP;
    }
}
