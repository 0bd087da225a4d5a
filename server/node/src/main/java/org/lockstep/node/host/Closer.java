package org.lockstep.node.host;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** The resources of one opening. They are closed in the reverse order of their addition. */
@NullMarked
public final class Closer {
    private final Deque<AutoCloseable> resources = new ArrayDeque<>();

    public <T extends AutoCloseable> T add(T resource) {
        resources.push(resource);
        return resource;
    }

    public void closeAll(Consumer<Exception> onFailure) {
        while (!resources.isEmpty()) {
            try {
                resources.pop().close();
            } catch (Exception e) {
                onFailure.accept(e);
            } catch (InternalError e) { // a mapped file has been truncated
                onFailure.accept(new IllegalStateException(e));
            }
        }
    }
}
