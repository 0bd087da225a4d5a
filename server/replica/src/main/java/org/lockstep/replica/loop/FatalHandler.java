package org.lockstep.replica.loop;

/**
 * What to do when going on could lie: a failed flush, a damaged log, a broken invariant, anything thrown out of the middle of a
 * slot, errors of the JVM included. The process must end.
 */
@FunctionalInterface
public interface FatalHandler {
    /** Reports {@code cause}, one clear line, and ends the server. Called at most a few times, from any thread. */
    void onFatal(String what, Throwable cause);
}
