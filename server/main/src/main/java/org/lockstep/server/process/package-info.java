/** What belongs to the process: signals, logging, cgroup limits, the service manager, and exit codes for failures. */
package org.lockstep.server.process;
