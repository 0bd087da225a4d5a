/** Backups and restores: snapshots, the continuous backup of the log, and subtrees. */
package org.lockstep.backup;
