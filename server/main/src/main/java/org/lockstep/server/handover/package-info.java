/**
 * A restart that keeps client connections. The running process ({@link org.lockstep.server.handover.Predecessor})
 * passes its sockets to a new one ({@link org.lockstep.server.handover.Successor}).
 */
package org.lockstep.server.handover;
