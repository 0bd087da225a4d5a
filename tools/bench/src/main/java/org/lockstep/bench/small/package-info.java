/** The cost of a small, nearly idle ensemble. */
package org.lockstep.bench.small;
