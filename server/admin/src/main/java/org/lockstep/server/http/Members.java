package org.lockstep.server.http;

import java.io.IOException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.lockstep.server.admin.Facts;
import org.lockstep.server.admin.ServerFacts;
import org.lockstep.server.config.ServerConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What every server of the ensemble is doing, seen from this one. While somebody looks, the others are asked once a second, over
 * the port that servers have for each other: no further one must be open, and with TLS between servers nobody else is told.
 */
final class Members {
    private static final Logger LOG = LoggerFactory.getLogger(Members.class);
    private static final byte ASK = 0;
    private static final byte TELL = 1;
    private static final long ASK_NANOS = TimeUnit.MILLISECONDS.toNanos(900);
    /** What is older is not shown. */
    private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(5);
    /** So long the first who looks waits for the others. */
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Facts facts;
    private final Timeline timeline;
    private final Map<Integer, News> news = new TreeMap<>();
    private final Set<Object> silent = new HashSet<>();
    private final Set<Integer> answering = ConcurrentHashMap.newKeySet();
    private long askedNanos = System.nanoTime() - FRESH_NANOS;

    private record News(Map<?, ?> figures, long atNanos) {}

    Members(Facts facts, Timeline timeline) {
        this.facts = facts;
        this.timeline = timeline;
        facts.onNote(this::hear);
    }

    /**
     * All servers, each with its figures as far as it tells any, and the busiest of all together.
     *
     * @param patient waits for the others when nobody has looked of late; else they are there at the next look
     * @return null while there is no server to be asked
     */
    Map<String, Object> all(Query query, boolean patient) {
        List<Map<String, Object>> servers = facts.ask(Glance::servers);
        ServerConfig config = facts.ask(ServerFacts::config);
        Map<String, Object> role = facts.ask(Glance::role);
        if (servers == null || config == null || role == null) {
            return null;
        }
        int own = config.serverId();
        Map<Object, Map<?, ?>> figures = new TreeMap<>(others(servers, own, patient));
        Map<String, Object> ownFigures = ownFigures();
        if (ownFigures != null) {
            figures.put(own, ownFigures);
        }
        boolean member = servers.stream().anyMatch(server -> server.get("id").equals(own) && server.get("in_view").equals(true));
        servers.forEach(server -> server.put("figures", shown(server, figures.get(server.get("id")), member, ownFigures)));
        Map<String, Object> data = new LinkedHashMap<>();
        data.put("servers", servers);
        data.put("self", role);
        data.put("top", Busiest.together(figures.values().stream().map(ofOne -> ofOne.get("top")).toList(),
                Admission.refusal(config, query) == null));
        return data;
    }

    /** The free disk space of the other servers that report it, by id. May wait for them. */
    Map<Integer, Long> freeBytesOfOthers() {
        List<Map<String, Object>> servers = facts.ask(Glance::servers);
        Integer own = facts.ask(server -> server.config().serverId());
        Map<Integer, Long> freeBytes = new TreeMap<>();
        if (servers != null && own != null) {
            others(servers, own, true).forEach((id, figures) -> {
                if (figures.get("disk_free_bytes") instanceof Number bytes) {
                    freeBytes.put(id, bytes.longValue());
                }
            });
        }
        return freeBytes;
    }

    /**
     * The figures of one server without its busiest, which are in what all have together. What it said of a restart was true in
     * the view that it had then: this server knows better what holds now.
     *
     * @param member whether this server is in the view, and so knows who else is
     * @param own this server's figures; null while it does not serve
     */
    static Map<String, Object> shown(Map<String, Object> server, Map<?, ?> figures, boolean member, Map<String, Object> own) {
        if (figures == null || member && server.get("state").equals("missing")) {
            return null;
        }
        Map<String, Object> shown = new LinkedHashMap<>();
        figures.forEach((name, value) -> shown.put(name.toString(), value));
        shown.remove("top");
        if (own == null) {
            shown.remove("restart");
        } else if (member && server.get("in_view").equals(true)) {
            shown.put("restart", own.get("restart")); // which goes by the numbers alone, so it is the same for every member
        }
        return shown;
    }

    private synchronized Map<Integer, Map<?, ?>> others(List<Map<String, Object>> servers, int own, boolean patient) {
        long now = System.nanoTime();
        boolean firstLook = now - askedNanos >= FRESH_NANOS;
        if (now - askedNanos >= ASK_NANOS) {
            askedNanos = now;
            List<Integer> ids = servers.stream().map(server -> (Integer) server.get("id")).filter(id -> id != own).toList();
            facts.ask(server -> {
                ids.forEach(id -> server.tell(id, new byte[] {ASK}));
                return null;
            });
            if (firstLook && patient) {
                await(servers.stream().filter(server -> server.get("in_view").equals(true)).map(server -> server.get("id"))
                        .filter(id -> !id.equals(own)).toList(), now);
            }
        }
        Map<Integer, Map<?, ?>> fresh = new TreeMap<>();
        news.forEach((id, heard) -> {
            if (now - heard.atNanos < FRESH_NANOS) {
                fresh.put(id, heard.figures);
            }
        });
        return fresh;
    }

    /** Who does not answer in time, as its admin server is off, is not waited for again before it does. */
    private synchronized void await(List<Object> members, long sinceNanos) {
        List<Object> ids = members.stream().filter(id -> !silent.contains(id)).toList();
        try {
            long left = PATIENCE_NANOS;
            while (left > 0 && !ids.stream().allMatch(id -> hasToldSince(id, sinceNanos))) {
                TimeUnit.NANOSECONDS.timedWait(this, left);
                left = sinceNanos + PATIENCE_NANOS - System.nanoTime();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        ids.stream().filter(id -> !hasToldSince(id, sinceNanos)).forEach(silent::add);
    }

    private boolean hasToldSince(Object id, long nanos) {
        News heard = news.get(id);
        return heard != null && heard.atNanos - nanos >= 0;
    }

    /** On the main event loop, where nobody must wait. */
    private void hear(int serverId, byte[] note) {
        if (note.length == 1 && note[0] == ASK) {
            if (answering.add(serverId)) { // who asks again meanwhile gets one answer
                timeline.thread().execute(() -> answer(serverId));
            }
        } else if (note.length > 1 && note[0] == TELL) {
            timeline.thread().execute(() -> take(serverId, note));
        }
    }

    private void answer(int serverId) {
        answering.remove(serverId);
        Map<String, Object> figures = ownFigures();
        if (figures != null) {
            byte[] json = Json.bytes(figures);
            byte[] note = new byte[json.length + 1];
            note[0] = TELL;
            System.arraycopy(json, 0, note, 1, json.length);
            facts.ask(server -> server.tell(serverId, note));
        }
    }

    private void take(int serverId, byte[] note) {
        try {
            if (Json.parse(Arrays.copyOfRange(note, 1, note.length)) instanceof Map<?, ?> figures) {
                synchronized (this) {
                    news.put(serverId, new News(figures, System.nanoTime()));
                    silent.remove(serverId);
                    notifyAll();
                }
            }
        } catch (IOException e) {
            LOG.debug("Cannot parse the status sent by server {}", serverId, e);
        }
    }

    /** What this server tells of itself; null while it does not serve. */
    private Map<String, Object> ownFigures() {
        Map<String, Object> figures = facts.ask(Glance::figures);
        if (figures != null) {
            figures.putAll(timeline.newest());
            figures.putAll(Disk.figures(facts));
            figures.put("top", Busiest.forOverview(facts));
        }
        return figures;
    }
}
