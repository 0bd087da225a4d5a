package org.lockstep.migration;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.lockstep.wire.Dialer;

/** Settings are no data and do not come along. Compares those that clients would notice, as far as servers tell them. */
final class SettingsComparison {
    private static final List<String> TOLD = List.of("minSessionTimeout", "maxSessionTimeout", "maxClientCnxns", "secureClientPort");
    private static final String UNTOLD = "jute.maxbuffer, skipACL, extendedTypesEnabled, superDigest, SASL and TLS";

    private SettingsComparison() {}

    /** Lines for the operator, from the first server of each side that answers {@code conf}. */
    static List<String> of(Dialer dialer, List<InetSocketAddress> oldServers, List<InetSocketAddress> newServers) {
        String old = conf(dialer, oldServers);
        String young = conf(dialer, newServers);
        if (old == null || young == null) {
            return List.of("conf is not in the 4lw.commands.whitelist of both ensembles, so compare these settings by hand: " + String.join(", ", TOLD)
                    + ", " + UNTOLD);
        }
        List<String> lines = new ArrayList<>();
        for (String key : TOLD) {
            if (!value(old, key).equals(value(young, key))) {
                lines.add("WARNING: " + key + " is " + value(old, key) + " on the old servers, and " + value(young, key)
                        + " on the new ones");
            }
        }
        lines.add("ZooKeeper does not report these settings, so compare them by hand: " + UNTOLD);
        return lines;
    }

    private static String conf(Dialer dialer, List<InetSocketAddress> servers) {
        return servers.stream().map(server -> ServerReport.ask(dialer, server, "conf")).filter(text -> text.contains("tickTime="))
                .findFirst().orElse(null);
    }

    private static String value(String conf, String key) {
        return conf.lines().filter(line -> line.startsWith(key + '=')).map(line -> line.substring(key.length() + 1))
                .findFirst().orElse("not set");
    }
}
