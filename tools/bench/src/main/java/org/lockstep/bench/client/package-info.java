/** Clients and connections that speak ZooKeeper's protocol. */
package org.lockstep.bench.client;
