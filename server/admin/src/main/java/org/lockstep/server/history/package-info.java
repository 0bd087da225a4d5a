/** Reads the recent changes below a path from the event journal, under the caller's ACLs. */
package org.lockstep.server.history;
