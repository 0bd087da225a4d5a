/** One server from its start to its end. {@link org.lockstep.node.Node} runs in production and in the simulator. */
package org.lockstep.node;
