/** What a trouble that passes by itself, such as slow disks or a network blip, costs the clients of three servers. */
package org.lockstep.bench.incident;
