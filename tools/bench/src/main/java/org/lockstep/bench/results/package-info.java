/** Measured values, their targets and their tables. */
package org.lockstep.bench.results;
