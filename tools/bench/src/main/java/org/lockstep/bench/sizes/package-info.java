/** The cost of large trees, large values and many clients. */
package org.lockstep.bench.sizes;
