/** Measures event replay: what persistent watches miss during reconnects, and what the journal costs. */
package org.lockstep.bench.events;
