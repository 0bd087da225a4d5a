package org.lockstep.server.http;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.lockstep.frontend.stats.HotSpots;
import org.lockstep.frontend.stats.HotSpots.Spot;
import org.lockstep.frontend.stats.TrafficCounts;
import org.lockstep.server.admin.Facts;
import org.lockstep.server.admin.ServerFacts;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.state.acl.Identities;

/** Where most requests go to and come from, as {@code /commands/top} has it; and the same of several servers together. */
final class Busiest {
    private static final String RATE = "requests_per_second";
    private static final int LINES_MAX = 20;
    /** Each list, and what the name is called in its lines. */
    private static final List<Map.Entry<String, String>> LISTS = List.of(Map.entry("operations", "operation"),
            Map.entry("paths", "path"), Map.entry("addresses", "address"), Map.entry("sessions", "session"));

    private Busiest() {}

    /** As whoever has signed in may see it, else as everybody may. */
    static Map<String, Object> answer(Facts facts, Query query) {
        ServerConfig config = facts.ask(ServerFacts::config);
        if (config == null) {
            return null;
        }
        return here(facts, SignedIn.identitiesOf(query, config), Admission.refusal(config, query) == null);
    }

    /** What this server contributes to the overview of the ensemble; null while there is no server to be asked. */
    static Map<String, Object> forOverview(Facts facts) {
        ServerConfig config = facts.ask(ServerFacts::config);
        return config == null ? null : here(facts, Identities.NONE, Admission.admitsAnonymousCallers(config));
    }

    /** Null while there is no server to be asked. */
    private static Map<String, Object> here(Facts facts, Identities reader, boolean isAdmitted) {
        TrafficCounts counts = facts.ask(ServerFacts::traffic);
        if (counts == null) {
            return null;
        }
        HotSpots hot = HotSpots.of(counts);
        List<Spot> paths = facts.ask(server -> FindablePaths.of(hot.paths(), server, reader, isAdmitted));
        if (paths == null) {
            return null;
        }
        Map<String, Object> data = new LinkedHashMap<>();
        data.put("seconds", rounded(counts.seconds()));
        data.put(RATE, rounded(hot.requestsPerSecond()));
        List<List<Spot>> lists = List.of(hot.operations(), paths, hot.addresses(), hot.sessions());
        for (int i = 0; i < lists.size(); i++) {
            String name = LISTS.get(i).getValue();
            data.put(LISTS.get(i).getKey(),
                    lists.get(i).stream().map(spot -> line(name, spot.name(), spot.requestsPerSecond())).toList());
        }
        return data;
    }

    /**
     * @param tops what {@link #forOverview} has said at each server; whatever else is among them does not count
     * @param isAdmitted false to leave the paths out
     */
    static Map<String, Object> together(List<?> tops, boolean isAdmitted) {
        Map<String, Object> data = new LinkedHashMap<>();
        data.put(RATE, rounded(tops.stream().mapToDouble(Busiest::rate).sum()));
        LISTS.forEach(list -> data.put(list.getKey(), together(tops, list.getKey(), list.getValue())));
        if (!isAdmitted) {
            data.put("paths", List.of());
        }
        return data;
    }

    private static List<Object> together(List<?> tops, String list, String name) {
        Map<String, Double> rates = new TreeMap<>();
        for (Object top : tops) {
            if (top instanceof Map<?, ?> lists && lists.get(list) instanceof List<?> lines) {
                lines.forEach(line -> add(rates, line, name));
            }
        }
        List<Object> lines = new ArrayList<>();
        rates.entrySet().stream().sorted(Map.Entry.<String, Double>comparingByValue().reversed()).limit(LINES_MAX)
                .forEach(entry -> lines.add(line(name, entry.getKey(), entry.getValue())));
        return lines;
    }

    private static void add(Map<String, Double> rates, Object line, String name) {
        if (line instanceof Map<?, ?> spot && spot.get(name) instanceof String text) {
            rates.merge(text, rate(spot), Double::sum);
        }
    }

    private static double rate(Object line) {
        return line instanceof Map<?, ?> map && map.get(RATE) instanceof Number number ? number.doubleValue() : 0;
    }

    private static Map<String, Object> line(String name, String text, double rate) {
        Map<String, Object> line = new LinkedHashMap<>();
        line.put(name, text);
        line.put(RATE, rounded(rate));
        return line;
    }

    private static double rounded(double value) {
        return Math.round(value * 10) / 10.0;
    }
}
