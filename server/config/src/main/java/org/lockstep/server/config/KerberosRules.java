package org.lockstep.server.config;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/**
 * Short names for principals of Kerberos: ZooKeeper's {@code security.auth_to_local}, in the form that Hadoop has made known. The first
 * rule that fits a principal counts.
 */
public final class KerberosRules {
    private static final Pattern RULE = Pattern.compile(
        "\\s*(?:(DEFAULT)|RULE:\\[(\\d+):([^]]*)](?:\\(([^)]*)\\))?(?:s/([^/]*)/([^/]*)/(g)?)?)\\s*");
    private static final Pattern PARAMETER = Pattern.compile("\\$(\\d*)");
    private static final int DEFAULT = -1;

    private final List<Rule> rules;

    /**
     * One rule.
     *
     * @param parts how many parts the principal's name has; {@link #DEFAULT} for that rule: the first part, in the own realm
     * @param form {@code $0} stands for the realm, {@code $1} for the first part
     * @param fits what the outcome of {@code form} must be; null for anything
     * @param from what is replaced in it by {@code to}; null for nothing
     */
    private record Rule(int parts, String form, Pattern fits, Pattern from, String to, boolean everywhere) {}

    private KerberosRules(List<Rule> rules) {
        this.rules = rules;
    }

    /** @throws IllegalArgumentException for what is no list of rules; the message says where it begins */
    static KerberosRules parse(String text) {
        List<Rule> found = new ArrayList<>();
        Matcher rule = RULE.matcher(text);
        int end = 0;
        while (end < text.length() && rule.find(end) && rule.start() == end) {
            found.add(rule.group(1) != null ? new Rule(DEFAULT, null, null, null, null, false)
                : new Rule(Integer.parseInt(rule.group(2)), rule.group(3), pattern(rule.group(4)), pattern(rule.group(5)), rule.group(6),
                    rule.group(7) != null));
            end = rule.end();
        }
        if (found.isEmpty() || end < text.length()) {
            throw new IllegalArgumentException("\"" + text.substring(end).trim() + "\"");
        }
        return new KerberosRules(found);
    }

    /** As {@link #parse}, but invalid rules match nobody. The default rule might let in principals that these exclude. */
    static KerberosRules parseOrMatchNobody(String text) {
        try {
            return parse(text);
        } catch (IllegalArgumentException e) {
            return new KerberosRules(List.of());
        }
    }

    private static Pattern pattern(String text) {
        try {
            return text == null ? null : Pattern.compile(text);
        } catch (PatternSyntaxException e) {
            throw new IllegalArgumentException("\"" + text + "\" (" + e.getDescription() + ")", e);
        }
    }

    /**
     * The short name of a principal; null when no rule fits, or what comes out is no simple name.
     *
     * @param parts of its name, without the realm
     * @param ownRealm that of this server
     */
    public String shortName(List<String> parts, String realm, String ownRealm) {
        try {
            return firstMatch(parts, realm, ownRealm);
        } catch (IllegalArgumentException | IndexOutOfBoundsException noSuchPartOrGroup) {
            return null; // as in ZooKeeper, a later rule gets no chance
        }
    }

    private String firstMatch(List<String> parts, String realm, String ownRealm) {
        for (Rule rule : rules) {
            String name = rule.parts() == DEFAULT ? realm.equals(ownRealm) ? parts.get(0) : null
                : rule.parts() == parts.size() ? apply(rule, parts, realm) : null;
            if (name != null) {
                return name.isEmpty() || name.indexOf('/') >= 0 || name.indexOf('@') >= 0 ? null : name;
            }
        }
        return null;
    }

    private static String apply(Rule rule, List<String> parts, String realm) {
        String name = PARAMETER.matcher(rule.form()).replaceAll(parameter -> {
            int number = Integer.parseInt(parameter.group(1));
            return Matcher.quoteReplacement(number == 0 ? realm : parts.get(number - 1));
        });
        if (rule.fits() != null && !rule.fits().matcher(name).matches()) {
            return null;
        }
        if (rule.from() == null) {
            return name;
        }
        Matcher from = rule.from().matcher(name);
        return rule.everywhere() ? from.replaceAll(rule.to()) : from.replaceFirst(rule.to());
    }
}
