package org.lockstep.server.config;

import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/**
 * What is made of a client's certificate, once it is trusted.
 *
 * @param checksHost it must name the address that the client comes from
 * @param asksDns or the name of that address
 * @param pluggedScheme the scheme of the user's provider that says who the client is; null when the rest of this record does
 * @param superUser the id that may do everything; null for nobody
 * @param alternativeName where the id is, if it can be found there; null when it is the subject
 */
public record CertificateRules(boolean checksHost, boolean asksDns, String pluggedScheme, String superUser,
        AlternativeName alternativeName) {
    /**
     * The id is {@code group} of what {@code extract} finds in the only name of {@code type} in which {@code match} is found.
     *
     * @param type a kind of GeneralName, RFC 5280 4.2.1.6
     */
    public record AlternativeName(int type, Pattern match, Pattern extract, int group) {}

    static void read(ConfigSource source) {
        List.of(Setting.CLIENT_HOSTNAME_VERIFICATION, Setting.HOSTNAME_VERIFICATION, Setting.REVERSE_DNS,
            Setting.CERTIFICATE_SCHEME, Setting.X509_SUPER_USER, Setting.SAN_TYPE).forEach(source::value);
        readPattern(source, Setting.SAN_MATCH, 0);
        readPattern(source, Setting.SAN_EXTRACT, source.number(Setting.SAN_GROUP));
    }

    private static void readPattern(ConfigSource source, Setting setting, int group) {
        String text = (String) source.value(setting, setting.form, setting.absent);
        try {
            if (Pattern.compile(text).matcher("").groupCount() < group) {
                source.refuse(source.bad(setting.key, text, "has no group " + group, "correct it or " + Setting.SAN_GROUP.key));
            }
        } catch (PatternSyntaxException e) {
            source.refuse(source.bad(setting.key, text, "is not a valid regular expression (" + e.getDescription() + ")",
                "correct it (in zoo.cfg, write a backslash as \\\\)"));
        }
    }

    /** Rules that ask for nothing where no port speaks TLS. */
    static CertificateRules of(Map<Setting, Object> values) {
        Predicate<Setting> isOn = setting -> Boolean.TRUE.equals(values.get(setting));
        String scheme = (String) values.get(Setting.CERTIFICATE_SCHEME);
        AlternativeName name = !"san".equals(values.get(Setting.X509_ID_TYPE)) ? null
            : new AlternativeName((Integer) values.get(Setting.SAN_TYPE), Pattern.compile((String) values.get(Setting.SAN_MATCH)),
                Pattern.compile((String) values.get(Setting.SAN_EXTRACT)), (Integer) values.get(Setting.SAN_GROUP));
        return new CertificateRules(isOn.test(Setting.CLIENT_HOSTNAME_VERIFICATION) && isOn.test(Setting.HOSTNAME_VERIFICATION),
            isOn.test(Setting.REVERSE_DNS), "x509".equals(scheme) ? null : scheme, (String) values.get(Setting.X509_SUPER_USER),
            name);
    }
}
