package org.lockstep.frontend.auth;

import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;

/** What clients can prove themselves to by SASL. Called on a thread that may wait. */
@FunctionalInterface
public interface SaslServers {
    /** The end of one client's conversation; its authorization id is the name that ACLs have. */
    SaslServer begin() throws SaslException;
}
