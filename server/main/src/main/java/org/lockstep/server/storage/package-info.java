/** Opens a server's log and state in its data directory, and watches their files and free space. */
package org.lockstep.server.storage;
