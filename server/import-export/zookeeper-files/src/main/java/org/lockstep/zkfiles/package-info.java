/** Apache ZooKeeper's snapshots and transaction logs, and their import into and export from a data directory. */
package org.lockstep.zkfiles;
