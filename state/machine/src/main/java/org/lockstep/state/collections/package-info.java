/** Hash tables and caches for the request path. They know nothing of znodes. */
package org.lockstep.state.collections;
