/** The steady state of a view: slots and rows, what is stable, and feeding those who follow. Begin at {@code ActiveView}. */
package org.lockstep.ensemble.core.steady;
