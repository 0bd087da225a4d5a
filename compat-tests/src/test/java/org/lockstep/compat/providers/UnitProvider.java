package org.lockstep.compat.providers;

import java.security.cert.X509Certificate;
import java.util.stream.Stream;
import org.apache.zookeeper.common.X509Exception;
import org.apache.zookeeper.server.auth.X509AuthenticationProvider;

/** For {@code ssl.authProvider}: a client is the organisational unit of its certificate, and one without a unit is nobody. */
public final class UnitProvider extends X509AuthenticationProvider {
    public UnitProvider() throws X509Exception {}

    @Override
    public String getScheme() {
        return "unit";
    }

    @Override
    protected String getClientId(X509Certificate certificate) {
        return Stream.of(super.getClientId(certificate).split(",")).filter(part -> part.startsWith("OU=")).findFirst()
                .orElseThrow();
    }
}
