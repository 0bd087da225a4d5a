/** Writes the results to the performance page, its chart and the README. */
package org.lockstep.bench.report;
