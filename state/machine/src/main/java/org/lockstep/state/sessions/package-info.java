/** A session, the server that owns it, and the listener for its changes. */
package org.lockstep.state.sessions;
