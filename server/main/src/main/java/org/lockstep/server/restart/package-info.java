/**
 * Lets the servers of an ensemble restart one at a time, for {@code zkServer.sh restart --when-safe}. {@link
 * org.lockstep.server.restart.RestartTurns} takes and returns a grant in the replicated state. {@link
 * org.lockstep.server.restart.RestartService} connects it to the script.
 */
package org.lockstep.server.restart;
