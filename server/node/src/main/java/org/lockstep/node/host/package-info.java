/** What a node runs on. The server implements these interfaces, and so does the simulator. */
package org.lockstep.node.host;
