/** Faults and loads under which an ensemble must stay available: slow disks, distant standbys and busy restarts. */
@NullMarked
package org.lockstep.bench.availability;

import org.jspecify.annotations.NullMarked;
