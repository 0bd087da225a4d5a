package org.lockstep.server.admin;

import org.lockstep.log.znodes.LmdbState;
import org.lockstep.replica.Replica;

/** What backups are made of: the state on the disk, for any thread, and the replica, on the main event loop only. */
public record BackupSource(LmdbState state, Replica replica) {}
