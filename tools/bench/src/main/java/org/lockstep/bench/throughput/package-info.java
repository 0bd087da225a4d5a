/** Throughput and latency on a small tree, with each fsync policy and over TLS. */
package org.lockstep.bench.throughput;
