/** What clients notice when all servers of an ensemble are restarted. */
package org.lockstep.bench.restart;
