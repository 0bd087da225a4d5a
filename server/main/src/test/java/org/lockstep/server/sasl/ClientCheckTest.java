package org.lockstep.server.sasl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.Map;
import javax.security.auth.callback.Callback;
import javax.security.sasl.AuthorizeCallback;
import org.junit.jupiter.api.Test;

/** CVE-2026-100252: a Kerberos principal never gets the authorization ID that it asks for. */
class ClientCheckTest {
    private static AuthorizeCallback askToBeAdmin(String principal) throws Exception {
        AuthorizeCallback request = new AuthorizeCallback(principal, "admin@EXAMPLE.ORG");
        new ClientCheck(Map.of(), new ClientNames("EXAMPLE.ORG", "EXAMPLE.ORG", false, false, null))
                .handle(new Callback[] {request});
        return request;
    }

    @Test
    void aPrincipalOfTheServersRealmKeepsItsOwnName() throws Exception {
        assertEquals("bob@EXAMPLE.ORG", askToBeAdmin("bob@EXAMPLE.ORG").getAuthorizedID());
    }

    @Test
    void aPrincipalThatNoRuleCoversIsRefused() throws Exception {
        assertFalse(askToBeAdmin("bob@PARTNER.ORG").isAuthorized());
    }

    @Test
    void equalNamesOfTheDefaultRealmAndTheServersRealmAreTwoUsers() {
        ClientNames names = new ClientNames("STAFF.ORG", "SERVICES.ORG", true, true, null);
        assertEquals("bob", names.of("bob/host@STAFF.ORG"));
        assertEquals("bob/host@SERVICES.ORG", names.of("bob/host@SERVICES.ORG"));
        assertNull(names.of("bob/host@PARTNER.ORG"));
    }
}
