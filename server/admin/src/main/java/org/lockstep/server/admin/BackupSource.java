package org.lockstep.server.admin;

import org.lockstep.replica.Replica;
import org.lockstep.store.StateStore;
import org.lockstep.wire.SocketSource;

/**
 * What backups are made of: the state on the disk, for any thread, and the replica, on the main event loop only.
 *
 * @param self connects a restore to this server as a client; not on the main event loop
 */
public record BackupSource(StateStore state, Replica replica, SocketSource self) {}
