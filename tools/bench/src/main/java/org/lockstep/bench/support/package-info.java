/** Small helpers that all other packages use. */
package org.lockstep.bench.support;
