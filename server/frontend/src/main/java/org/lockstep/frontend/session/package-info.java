/** Handshakes, and the timeouts of sessions. */
package org.lockstep.frontend.session;
