/** Builds the state from ZooKeeper's znodes and transactions, for a live migration or an import. */
package org.lockstep.state.migration;
