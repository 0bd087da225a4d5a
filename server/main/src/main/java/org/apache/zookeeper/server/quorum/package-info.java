/** Not ZooKeeper's code: one class that bears the name of ZooKeeper's main. */
package org.apache.zookeeper.server.quorum;
