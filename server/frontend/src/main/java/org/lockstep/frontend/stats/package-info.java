/** Who asks for what: the requests of this server's clients, as operators want to see them. */
package org.lockstep.frontend.stats;
