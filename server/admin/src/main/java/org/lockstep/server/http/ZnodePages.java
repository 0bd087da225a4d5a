package org.lockstep.server.http;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.lockstep.server.admin.Facts;
import org.lockstep.server.admin.ServerFacts;
import org.lockstep.server.config.ServerConfig;
import org.lockstep.state.acl.Identities;
import org.lockstep.wire.Acl;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.JuteReader;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.MalformedRecordException;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.Perms;

/**
 * One znode for the page: {@code /page/znode?path=…&after=…}. It is read as a client would, with that client's rights: those of
 * the user who has signed in, else those of everybody. The address from which somebody asks gives no rights, as it may be a proxy's.
 * The {@link HistoryPage} authenticates its callers here too.
 */
final class ZnodePages {
    private static final String URL = "/page/znode";
    private static final int CHILDREN_MAX = 200;
    private static final int DATA_BYTES_MAX = 64 << 10;
    private static final int ANSWER_BYTES_MAX = 8 << 20;
    private static final List<String> STAT_LONGS = List.of("czxid", "mzxid", "ctime", "mtime");

    private final Facts facts;

    ZnodePages(Facts facts) {
        this.facts = facts;
    }

    /** The answer, or null when {@code query} is for something else. */
    Answer answer(Query query) {
        if (!query.path().equals(URL) && !query.path().equals(HistoryPage.URL)) {
            return null;
        }
        ServerConfig config = facts.ask(ServerFacts::config);
        if (config == null) {
            return notServing();
        }
        Identities reader = Identities.NONE;
        if (query.authorization() != null) {
            SignedIn who = SignedIn.of(query, config);
            if (who == null) {
                return Answer.json(401, Map.of("error", "authentication failed: a user and a password are required"));
            }
            reader = who.withoutAddress();
        }
        Identities identities = reader;
        CommandPages.Failure refusal = Admission.refusal(config, query);
        if (refusal != null) {
            return Answer.error(refusal.status(), refusal.message());
        }
        return query.path().equals(URL) ? znode(query, identities) : HistoryPage.answer(facts, query, identities);
    }

    private Answer znode(Query query, Identities identities) {
        String path = query.parameters().getOrDefault("path", "/");
        Found found = facts.ask(server -> server.isServing() ? look(server, path, identities) : null);
        if (found == null) {
            return notServing();
        }
        try {
            Map<String, Object> data = describe(path, found, query.parameters().getOrDefault("after", ""));
            if (data.get("children") instanceof List<?> names) {
                Map<Object, Reply> stats = facts.ask(server -> server.isServing() ? stats(server, path, names, identities) : null);
                if (stats == null) {
                    return notServing();
                }
                data.put("with_children", withChildren(stats));
            }
            return Answer.json(200, data);
        } catch (MalformedRecordException e) {
            throw new IllegalStateException("cannot parse this server's own response", e);
        }
    }

    private static Answer notServing() {
        return Answer.json(503, Map.of("error", CommandPages.NOT_SERVING));
    }

    /** Answers to the four questions about a node, each read on the main event loop and taken apart elsewhere. */
    private record Found(Reply stat, Reply data, Reply acl, Reply children) {}

    private record Reply(int err, byte[] record) {
        JuteReader reader() {
            return new JuteReader().wrap(record, 0, record.length);
        }
    }

    private static Found look(ServerFacts server, String path, Identities reader) {
        byte[] watched = new JuteWriter().writeString(path).writeBoolean(false).toByteArray();
        Reply stat = ask(server, OpCode.EXISTS, reader, watched);
        if (stat.err != ErrorCode.OK) {
            return new Found(stat, stat, stat, stat);
        }
        return new Found(stat, ask(server, OpCode.GET_DATA, reader, watched),
                ask(server, OpCode.GET_ACL, reader, new JuteWriter().writeString(path).toByteArray()),
                ask(server, OpCode.GET_CHILDREN, reader, watched));
    }

    /** The stats of one page of children. Listing each child instead could stall the event loop. */
    private static Map<Object, Reply> stats(ServerFacts server, String parent, List<?> names, Identities reader) {
        String prefix = parent.equals("/") ? parent : parent + "/";
        Map<Object, Reply> stats = new LinkedHashMap<>();
        for (Object name : names) {
            byte[] request = new JuteWriter().writeString(prefix + name).writeBoolean(false).toByteArray();
            stats.put(name, ask(server, OpCode.EXISTS, reader, request));
        }
        return stats;
    }

    /** The names of the znodes that have children. A znode that the user may not read is left out. */
    private static List<Object> withChildren(Map<Object, Reply> stats) throws MalformedRecordException {
        List<Object> names = new ArrayList<>();
        for (Map.Entry<Object, Reply> child : stats.entrySet()) {
            if (child.getValue().err == ErrorCode.OK && (int) stat(child.getValue().reader()).get("numChildren") > 0) {
                names.add(child.getKey());
            }
        }
        return names;
    }

    private static Reply ask(ServerFacts server, int opcode, Identities reader, byte[] body) {
        JuteWriter out = new JuteWriter().limit(ANSWER_BYTES_MAX);
        int err = server.read(opcode, reader, body, out);
        return new Reply(err, err == ErrorCode.OK ? out.toByteArray() : new byte[0]);
    }

    private static Map<String, Object> describe(String path, Found found, String after) throws MalformedRecordException {
        Map<String, Object> data = new LinkedHashMap<>();
        data.put("path", path);
        boolean exists = found.stat.err == ErrorCode.OK || found.stat.err == ErrorCode.NO_AUTH;
        data.put("exists", exists);
        if (!exists) {
            data.put("error", "there is no such znode");
            return data;
        }
        data.put("stat", found.stat.err == ErrorCode.OK ? stat(found.stat.reader()) : null);
        data.put("may_read", found.data.err == ErrorCode.OK);
        if (found.data.err == ErrorCode.OK) {
            byte[] bytes = found.data.reader().readBuffer();
            byte[] shown = bytes == null ? new byte[0] : bytes;
            data.put("data", Base64.getEncoder().encodeToString(
                    shown.length > DATA_BYTES_MAX ? Arrays.copyOf(shown, DATA_BYTES_MAX) : shown));
        }
        data.put("acl", found.acl.err == ErrorCode.OK ? acl(found.acl.reader().readAcls()) : null);
        if (found.children.err == ErrorCode.OK) {
            addChildren(data, found.children.reader().readStrings(), after);
        } else {
            data.put("children", null);
            data.put("children_error", found.children.err == ErrorCode.NO_AUTH ? "not allowed" : "too many to list");
        }
        return data;
    }

    /** A page of the names, in their order: those behind {@code after}. */
    private static void addChildren(Map<String, Object> data, List<String> names, String after) {
        List<String> page = names.stream().filter(name -> name.compareTo(after) > 0).sorted(Comparator.naturalOrder())
                .limit(CHILDREN_MAX + 1L).toList();
        data.put("children", page.subList(0, Math.min(page.size(), CHILDREN_MAX)));
        data.put("more", page.size() > CHILDREN_MAX);
    }

    /** Numbers of 64 bits as text: browsers would round them. */
    private static Map<String, Object> stat(JuteReader in) throws MalformedRecordException {
        Map<String, Object> stat = new LinkedHashMap<>();
        for (String name : STAT_LONGS) {
            long value = in.readLong();
            stat.put(name, name.endsWith("zxid") ? "0x" + Long.toHexString(value) : (Object) value);
        }
        stat.put("version", in.readInt());
        stat.put("cversion", in.readInt());
        stat.put("aversion", in.readInt());
        stat.put("ephemeralOwner", "0x" + Long.toHexString(in.readLong()));
        stat.put("dataLength", in.readInt());
        stat.put("numChildren", in.readInt());
        stat.put("pzxid", "0x" + Long.toHexString(in.readLong()));
        return stat;
    }

    private static List<Object> acl(List<Acl> entries) {
        List<Object> lines = new ArrayList<>();
        for (Acl entry : entries) {
            Map<String, Object> line = new LinkedHashMap<>();
            line.put("scheme", entry.id().scheme());
            line.put("id", entry.id().id());
            line.put("perms", perms(entry.perms()));
            lines.add(line);
        }
        return lines;
    }

    /** As {@code zkCli.sh} writes them. */
    private static String perms(int perms) {
        StringBuilder letters = new StringBuilder();
        String order = "cdrwa";
        int[] bits = {Perms.CREATE, Perms.DELETE, Perms.READ,
            Perms.WRITE, Perms.ADMIN};
        for (int i = 0; i < bits.length; i++) {
            if ((perms & bits[i]) != 0) {
                letters.append(order.charAt(i));
            }
        }
        return letters.toString();
    }
}
