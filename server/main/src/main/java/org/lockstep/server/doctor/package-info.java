/** {@code zkServer.sh doctor}: what an operator should mend, found before a server stumbles over it. */
package org.lockstep.server.doctor;
