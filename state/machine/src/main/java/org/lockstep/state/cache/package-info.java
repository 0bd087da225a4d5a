/** The znodes in the heap, changed or cached, and walks over their children. Begin at {@code Overlay}. */
package org.lockstep.state.cache;
