/** What the clients of an ensemble see when a server is slow, distant, overloaded or gone. */
package org.lockstep.bench.scenarios;
