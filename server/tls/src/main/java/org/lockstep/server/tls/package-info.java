/** Keys, certificates and who they prove a client to be; {@link org.lockstep.wire.door.TlsTerms} for the door. */
package org.lockstep.server.tls;
