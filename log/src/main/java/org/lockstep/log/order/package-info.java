/** The order on disk: slots go to the {@code Tail} first, and from there to the {@code DiskLog}. Begin at {@code LmdbLog}. */
package org.lockstep.log.order;
