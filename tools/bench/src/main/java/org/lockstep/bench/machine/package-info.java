/** What the machine and the servers' processes use: CPU time, memory and disk. */
package org.lockstep.bench.machine;
