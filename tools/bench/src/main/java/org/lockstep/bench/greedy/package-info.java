/** What ordinary clients see beside greedy ones. */
package org.lockstep.bench.greedy;
