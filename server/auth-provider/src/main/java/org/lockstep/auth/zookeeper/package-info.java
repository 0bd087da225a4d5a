/**
 * What stands between a user's provider and this server. Its classes are only made where ZooKeeper's are: see the package above.
 */
package org.lockstep.auth.zookeeper;
