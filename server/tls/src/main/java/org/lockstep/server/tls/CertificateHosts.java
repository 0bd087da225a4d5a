package org.lockstep.server.tls;

import io.netty.util.NetUtil;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;

/**
 * For which hosts a certificate stands: as RFC 2818 has it, which the JDK goes by for whoever is dialed. For whoever dials it has
 * nothing to offer.
 */
final class CertificateHosts {
    private static final int DNS_NAME = 2;
    private static final int IP_ADDRESS = 7;

    private CertificateHosts() {}

    /** Whether {@code certificate} names {@code host}, a name or an IP address. */
    static boolean names(X509Certificate certificate, String host) {
        Collection<List<?>> names;
        try {
            names = certificate.getSubjectAlternativeNames();
        } catch (CertificateParsingException e) {
            return false;
        }
        List<List<?>> all = names == null ? List.of() : List.copyOf(names);
        byte[] address = NetUtil.createByteArrayFromIpAddressString(host);
        if (address != null) {
            return all.stream().anyMatch(name -> name.get(0).equals(IP_ADDRESS)
                    && Arrays.equals(address, NetUtil.createByteArrayFromIpAddressString((String) name.get(1))));
        }
        List<String> hosts = all.stream().filter(name -> name.get(0).equals(DNS_NAME)).map(name -> (String) name.get(1)).toList();
        return (hosts.isEmpty() ? commonName(certificate) : hosts).stream().anyMatch(pattern -> fits(pattern, host));
    }

    /** Counts only in certificates that name no host where it belongs. */
    private static List<String> commonName(X509Certificate certificate) {
        try {
            return new LdapName(certificate.getSubjectX500Principal().getName()).getRdns().stream()
                    .filter(part -> part.getType().equalsIgnoreCase("CN")).map(part -> part.getValue().toString()).toList();
        } catch (InvalidNameException e) {
            return List.of();
        }
    }

    /** {@code *} at the beginning stands for one label. */
    private static boolean fits(String pattern, String host) {
        String wanted = host.toLowerCase(Locale.ROOT);
        String given = pattern.toLowerCase(Locale.ROOT);
        int dot = wanted.indexOf('.');
        return given.equals(wanted) || given.startsWith("*.") && given.indexOf('.', 2) > 0 && dot > 0
                && given.substring(1).equals(wanted.substring(dot));
    }
}
