package org.lockstep.server.admin;

import org.lockstep.replica.Replica;
import org.lockstep.store.StateStore;

/** What backups are made of: the state on the disk, for any thread, and the replica, on the main event loop only. */
public record BackupSource(StateStore state, Replica replica) {}
