/** What waits for the medium, away from the main event loop: the log thread and checkpoints; what is kept, and what was lost. */
package org.lockstep.replica.disk;
