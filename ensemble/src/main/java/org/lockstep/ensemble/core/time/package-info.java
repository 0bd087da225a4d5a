/** Timers that the core, the transports and the server share. They never read the system's clock themselves. */
package org.lockstep.ensemble.core.time;
