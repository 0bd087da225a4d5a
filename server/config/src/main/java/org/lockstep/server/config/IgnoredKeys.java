package org.lockstep.server.config;

import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * ZooKeeper's keys that Lockstep does not implement, although they make a difference. A server does not start if
 * ignoring one could admit somebody or lose data. Otherwise it warns.
 */
@NullMarked
final class IgnoredKeys {
    /** @param matters whether the value makes a difference in this configuration */
    private record Key(String name, BiPredicate<ConfigSource, String> matters, String consequence) {}

    private static final List<Key> REFUSED = List.of(
            new Key(
                    "IPAuthenticationProvider.usexforwardedfor",
                    (source, value) -> Boolean.parseBoolean(value) && isOn(source, Setting.ADMIN_ENABLED),
                    "callers of the admin server would get the rights of their proxy's address; remove the key, and"
                            + " give them a digest password"),
            new Key(
                    "serverCnxnFactory",
                    (source, value) -> !value.isEmpty() && !value.startsWith("org.apache.zookeeper.server."),
                    "that class cannot be loaded, so clients that it refuses could connect; remove the key, and use"
                            + " an authentication provider or a firewall"),
            new Key(
                    "emulate353TTLNodes",
                    (source, value) -> Boolean.parseBoolean(value),
                    "TTL nodes that ZooKeeper 3.5.3 has created would not be recognized as such; create them again,"
                            + " and remove the key"));

    private static final List<Key> WARNED = List.of(
            new Key(
                    "letAnySaslUserDoX",
                    (source, value) -> !value.isEmpty(),
                    "an ACL entry for that SASL name admits only that user, not every SASL user; list the users in"
                            + " those ACLs"),
            new Key(
                    "admin.rateLimiterIntervalInMS",
                    (source, value) -> true,
                    "the admin server does not limit how often a caller takes a snapshot or restores one"),
            new Key(
                    "leaderServes",
                    (source, value) -> value.equals("no") && isEnsemble(source),
                    "every server accepts clients"),
            new Key(
                    "ssl.quorum.allowReverseDnsLookup",
                    (source, value) -> Boolean.parseBoolean(value) && checksPeerNames(source),
                    "servers do not connect unless each certificate names the host exactly as in its server.N line;"
                            + " put the certificates' names into those lines"),
            new Key(
                    "ssl.quorum.clientHostnameVerification",
                    (source, value) -> !Boolean.parseBoolean(value) && checksPeerNames(source),
                    "a connecting server is refused unless its certificate names the host in its server.N line;"
                            + " ssl.quorum.hostnameVerification=false turns that check off"),
            new Key(
                    "kinit",
                    (source, value) -> isOn(source, Setting.QUORUM_SASL),
                    "a ticket cache is not renewed, so servers cannot connect to each other once its ticket has"
                            + " expired; use a keytab, or run kinit from a timer"),
            new Key(
                    "observerMasterPort",
                    (source, value) -> isEnsemble(source),
                    "that port stays closed, and observers must reach the first port of each server.N line instead"),
            new Key(
                    "oraclePath",
                    (source, value) -> !value.isEmpty(),
                    "one of two voters cannot serve alone; add a third voter"));

    private IgnoredKeys() {}

    static boolean has(String key) {
        return Stream.concat(REFUSED.stream(), WARNED.stream())
                .anyMatch(each -> each.name().equals(key));
    }

    /** Empty if ignoring {@code key} makes no difference here. */
    static Optional<String> warning(ConfigSource source, String key) {
        return message(WARNED, source, key, "is ignored");
    }

    /** Empty if the server may start without obeying {@code key}. */
    static Optional<String> refusal(ConfigSource source, String key) {
        return message(REFUSED, source, key, "is not supported");
    }

    private static Optional<String> message(List<Key> keys, ConfigSource source, String key, String verdict) {
        String value = source.given(key);
        return keys.stream()
                .filter(each -> each.name().equals(key) && each.matters().test(source, value))
                .map(each -> source.place(key) + ": " + key + "=" + value + " " + verdict + ": " + each.consequence())
                .findFirst();
    }

    private static boolean isEnsemble(ConfigSource source) {
        return source.file().stringPropertyNames().stream()
                        .filter(ServerLines::isServerKey)
                        .count()
                > 1;
    }

    private static boolean checksPeerNames(ConfigSource source) {
        return isOn(source, Setting.QUORUM_HOSTNAME_VERIFICATION);
    }

    private static boolean isOn(ConfigSource source, Setting setting) {
        return Boolean.TRUE.equals(source.values().get(setting));
    }
}
