/** Changes to the tree and what follows from them: counts, ephemerals, quotas and undo. Begin at {@code Tree}. */
package org.lockstep.state.tree;
