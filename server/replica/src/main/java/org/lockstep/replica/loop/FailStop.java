package org.lockstep.replica.loop;

/**
 * Sees to it that nothing is applied, told or stored once something has failed. A process of its own ends within the handler; an
 * embedded server lives on until its owner has closed it, and that must not put half a slot on the medium.
 */
public final class FailStop implements FatalHandler {
    private final MainLoop loop;
    private final FatalHandler end;
    private final Runnable abandon;
    private volatile boolean failed;
    private boolean abandoned;

    /** @param abandon ends all that goes on; runs on the main event loop, before anything else does there */
    public FailStop(MainLoop loop, FatalHandler end, Runnable abandon) {
        this.loop = loop;
        this.end = end;
        this.abandon = abandon;
    }

    public boolean hasFailed() {
        return failed;
    }

    @Override
    public void onFatal(String what, Throwable cause) {
        boolean first = !failed;
        failed = true;
        end.onFatal(what, cause);
        if (loop.isCaller()) {
            abandonOnce(); // also when another thread was first: it may not have got so far
        } else if (first && !loop.isEnding()) {
            loop.execute(this::abandonOnce);
        }
    }

    private void abandonOnce() {
        if (!abandoned) {
            abandoned = true;
            abandon.run();
        }
    }

    /** {@code task}, whose failure is fatal. */
    public Runnable guard(String what, Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (Throwable e) {
                onFatal("the " + what + " failed", e);
            }
        };
    }
}
