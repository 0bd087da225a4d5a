/** Finds live and recently ended sessions: what one server knows, and how the answers of all are merged. */
package org.lockstep.server.sessions;
