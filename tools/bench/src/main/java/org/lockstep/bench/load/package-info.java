/** The load generator: its workloads, its loops and what they count. */
package org.lockstep.bench.load;
