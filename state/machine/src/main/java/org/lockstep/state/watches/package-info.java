/** The watches of this server's connections, and the events that fire them. Begin at {@code Watches}. */
package org.lockstep.state.watches;
