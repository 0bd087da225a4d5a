package org.lockstep.state.cache;

import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.state.Turn;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.Paths;

/**
 * The names of a znode's children as of the moment of a read, without a copy of them. It walks the children twice, to
 * measure and to write them, while writes go on. Only the names that are created or deleted meanwhile are remembered.
 */
@NullMarked
public final class ChildStream implements ReplyPart {
    private final Overlay overlay;
    private final String path;
    private final int count;
    private final Runnable costChanged;

    /** For each name that has come or gone since the read, whether it existed then. The walk skips these. */
    private final Map<String, Boolean> changed = new HashMap<>();
    /** Names that were deleted before the current pass reached them. */
    private final Deque<String> missed = new ArrayDeque<>();

    private long changedBytes;
    private boolean inPass;
    /** Null between passes, and while a pass has only missed names left. */
    private @Nullable ChildWalk walk;

    private int passCount;
    private long passBytes;
    private long length;

    /** @param costChanged called after a write has changed {@link #costBytes}; may close this stream */
    public ChildStream(Overlay overlay, Entry parent, Runnable costChanged) {
        this(overlay, parent, Map.of(), costChanged);
    }

    /** For a read whose moment has passed. {@code changedSince} is what {@link #changed} would hold by now. */
    ChildStream(Overlay overlay, Entry parent, Map<String, Boolean> changedSince, Runnable costChanged) {
        changed.putAll(changedSince);
        changedSince.keySet().forEach(name -> changedBytes += ChildNames.costBytes(name));
        this.overlay = overlay;
        this.path = parent.path;
        this.count = parent.node().childCount;
        this.costChanged = costChanged;
        overlay.answers.addStream(this);
    }

    String path() {
        return path;
    }

    /** This child has been created or deleted. */
    void follow(Entry child) {
        String name = Paths.nameOf(child.path);
        boolean deleted = child.node() == null;
        Boolean existed = changed.putIfAbsent(name, deleted);
        if (existed == null) {
            changedBytes += ChildNames.costBytes(name);
            if (deleted && walk != null && !walk.hasPassed(name)) {
                missed.add(name);
            }
        } else if (deleted && !existed) {
            changed.remove(name);
            changedBytes -= ChildNames.costBytes(name);
        }
        costChanged.run();
    }

    @Override
    public boolean measure(Turn turn) {
        if (!continuePass(turn, name -> {})) {
            return false;
        }
        length = passBytes;
        return true;
    }

    @Override
    public long length() {
        return length;
    }

    @Override
    public boolean write(JuteWriter out, int bytesMax, Turn turn) {
        if (!inPass) {
            out.writeInt(count);
        }
        boolean done = continuePass(steps -> turn.isOver(steps) || out.length() >= bytesMax, out::writeBuffer);
        // The frame's length has been sent, so a client must never get the end of a listing that differs from it.
        boolean full = passBytes >= length || passCount >= count;
        if ((done || full) && (passBytes != length || passCount != count)) {
            throw overlay.inconsistency("the children of " + path + " changed without a write");
        }
        return done;
    }

    /** Hands out further names, in UTF-8. Returns true after the last one; the next call then begins again. */
    public boolean continuePass(Turn turn, Consumer<byte[]> visitor) {
        if (!inPass) {
            beginPass();
        }
        if (walk != null) {
            if (!walk.goOn(turn, name -> visitIfUnchanged(name, visitor))) {
                return false;
            }
            walk = null;
        }
        while (!missed.isEmpty()) {
            String name = missed.remove();
            visit(name, visitor);
            if (turn.isOver(1 + name.length() / Turn.BYTES_PER_STEP)) {
                return false;
            }
        }
        if (passCount != count) {
            throw overlay.wrongChildCount(path, count, passCount);
        }
        inPass = false;
        return true;
    }

    private void beginPass() {
        inPass = true;
        passCount = 0;
        passBytes = Integer.BYTES;
        walk = new ChildWalk(overlay, path);
        changed.forEach((name, existed) -> {
            if (existed) {
                missed.add(name);
            }
        });
    }

    private void visitIfUnchanged(String name, Consumer<byte[]> visitor) {
        if (changed.isEmpty() || !changed.containsKey(name)) {
            visit(name, visitor);
        }
    }

    private void visit(String name, Consumer<byte[]> visitor) {
        byte[] encoded = name.getBytes(StandardCharsets.UTF_8);
        passCount++;
        passBytes += Integer.BYTES + encoded.length;
        visitor.accept(encoded);
    }

    @Override
    public long costBytes() {
        return path.length() + changedBytes + (walk == null ? 0 : walk.costBytes());
    }

    @Override
    public void close() {
        overlay.answers.removeStream(this);
    }
}
