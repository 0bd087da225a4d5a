package org.lockstep.server.sasl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.List;
import java.util.Map;
import javax.security.auth.callback.Callback;
import javax.security.sasl.AuthorizeCallback;
import org.junit.jupiter.api.Test;

/** CVE-2026-100252: a Kerberos principal never gets the authorization ID that it asks for. */
class ClientCheckTest {
    private static AuthorizeCallback askToBeAdmin(String principal) throws Exception {
        AuthorizeCallback request = new AuthorizeCallback(principal, "admin@EXAMPLE.ORG");
        new ClientCheck(Map.of(), new ClientNames(List.of("EXAMPLE.ORG"), false, false, null))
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
}
