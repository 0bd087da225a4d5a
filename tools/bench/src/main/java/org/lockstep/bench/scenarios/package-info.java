/** Measurements that benchmarks share: a hot znode, a single writer, overload and a state transfer. */
package org.lockstep.bench.scenarios;
