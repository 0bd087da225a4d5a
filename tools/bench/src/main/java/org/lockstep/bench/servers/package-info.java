/** The sides of a comparison, and how their servers are configured and started. */
package org.lockstep.bench.servers;
