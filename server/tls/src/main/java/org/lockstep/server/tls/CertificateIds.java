package org.lockstep.server.tls;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.regex.Matcher;
import java.util.stream.Stream;
import org.lockstep.server.config.CertificateRules;
import org.lockstep.server.config.CertificateRules.AlternativeName;
import org.lockstep.state.acl.DigestAuth;
import org.lockstep.state.acl.NameAuth;
import org.lockstep.wire.Id;

/** The identities that a trusted certificate proves, as ZooKeeper's {@code X509AuthenticationProvider} gives them. */
final class CertificateIds {
    private CertificateIds() {}

    /** None where a provider of the user's has the say. */
    static List<Id> of(X509Certificate certificate, CertificateRules rules) throws CertificateParsingException {
        if (rules.pluggedScheme() != null) {
            return List.of();
        }
        String found = rules.alternativeName() == null ? null : find(certificate, rules.alternativeName());
        String name = found == null || found.isEmpty() ? certificate.getSubjectX500Principal().getName() : found;
        if (name.isEmpty()) {
            return List.of(); // else all certificates without a subject would be one and the same user
        }
        Id id = new Id(NameAuth.X509, name);
        return name.equals(rules.superUser()) ? List.of(DigestAuth.SUPER, id) : List.of(id);
    }

    private static String find(X509Certificate certificate, AlternativeName wanted) throws CertificateParsingException {
        List<String> fitting = Stream.ofNullable(certificate.getSubjectAlternativeNames()).flatMap(Collection::stream)
                .filter(name -> name.get(0).equals(wanted.type()) && name.get(1) instanceof String)
                .map(name -> (String) name.get(1)).filter(wanted.match().asPredicate()).toList();
        if (fitting.size() != 1) {
            return null;
        }
        Matcher part = wanted.extract().matcher(fitting.get(0));
        return part.find() ? part.group(wanted.group()) : null;
    }
}
