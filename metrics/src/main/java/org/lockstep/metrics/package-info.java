/** Meters for hot places. Whoever measures makes its meters here. */
package org.lockstep.metrics;
