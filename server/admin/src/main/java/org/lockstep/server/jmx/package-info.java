/** The server for JMX, under the names that Apache ZooKeeper's beans have. */
package org.lockstep.server.jmx;
