/** The first start in a directory that ZooKeeper has used: the servers agree on whose data is newest, and import it. */
package org.lockstep.server.takeover;
