/** The journal of recent changes, for event replay and the history. Begin at {@code Journal}. */
package org.lockstep.state.journal;
