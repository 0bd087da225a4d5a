/** Keeps the ensemble's membership, {@code /zookeeper/config} and the servers' configuration files in step. */
package org.lockstep.node.membership;
