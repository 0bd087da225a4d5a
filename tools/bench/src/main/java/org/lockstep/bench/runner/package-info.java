/** What all benchmarks share: starting the contenders, rounds, results and failures. Begin with {@link Runner}. */
package org.lockstep.bench.runner;
