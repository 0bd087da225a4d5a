/** Queues and locks, as applications build them from znodes. */
package org.lockstep.bench.recipes;
