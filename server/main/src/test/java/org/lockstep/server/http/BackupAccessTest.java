package org.lockstep.server.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.backup.KeptOrder;
import org.lockstep.replica.disk.Positions;
import org.lockstep.server.EmbeddedAdmin;
import org.lockstep.server.ensemble.EmbeddedEnsemble;
import org.lockstep.server.serving.TestClient;
import org.lockstep.state.StateBase;
import org.lockstep.state.acl.DigestAuth;
import org.lockstep.store.common.ChunkReader;
import org.lockstep.store.common.EntrySink;
import org.lockstep.wire.Acl;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.Id;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.Perms;

/** A snapshot, a state or a part of the log is sent only to a caller that could read all of it as a client. */
class BackupAccessTest {
    private static final String ANONYMOUS = "backup:";
    private static final String OWNER = "owner:password";
    private static final String SUPER = "super:password";
    private static final String SECRET = "swordfish";
    private static final Id ANYONE = new Id("world", "anyone");
    private static final Acl OPEN = new Acl(Perms.ALL, ANYONE);
    private static final Acl WRITE_ONLY = new Acl(Perms.ALL & ~Perms.READ, ANYONE);

    private final HttpClient http = HttpClient.newHttpClient();
    private EmbeddedEnsemble ensemble;
    private String admin;
    private TestClient client;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        ensemble = new EmbeddedEnsemble(directory, "no-sync", 1)
                .listing(1)
                .with("checkpointMillis", "20")
                .with("DigestAuthenticationProvider.superDigest", idOf(SUPER).id());
        ensemble.start(1);
        admin = EmbeddedAdmin.open(ensemble, 1);
        client = ensemble.client(1);
    }

    @AfterEach
    void stop() throws IOException {
        client.close();
        ensemble.close();
    }

    private static Id idOf(String credentials) throws Exception {
        return new Id("digest", DigestAuth.idOf(credentials.getBytes(UTF_8), "SHA1"));
    }

    private HttpRequest request(String user, String parameters) {
        return HttpRequest.newBuilder(URI.create("http://" + admin + "/commands/snapshot?" + parameters))
                .header("Authorization", "digest " + user)
                .build();
    }

    private HttpResponse<String> get(String user, String parameters) throws Exception {
        HttpResponse<String> response;
        do { // the previous download may not be closed yet
            response = http.send(request(user, parameters), HttpResponse.BodyHandlers.ofString(ISO_8859_1));
        } while (response.statusCode() == 429);
        return response;
    }

    private void write(int opcode, JuteWriter body) throws IOException {
        assertEquals(ErrorCode.OK, client.call(opcode, body).err());
    }

    private static JuteWriter create(JuteWriter out, String path, String data, Acl... acl) {
        return out.writeString(path)
                .writeBuffer(data.getBytes(UTF_8))
                .writeAcls(List.of(acl))
                .writeInt(0);
    }

    private void setAcl(String path, Acl... acl) throws IOException {
        write(
                OpCode.SET_ACL,
                new JuteWriter().writeString(path).writeAcls(List.of(acl)).writeInt(-1));
    }

    private void delete(String path) throws IOException {
        write(OpCode.DELETE, new JuteWriter().writeString(path).writeInt(-1));
    }

    private static void assertDenied(HttpResponse<String> response) {
        assertEquals(403, response.statusCode(), response.body());
        assertTrue(response.body().contains("admin.snapshot.ignoreAcls=true"), response.body());
        assertFalse(response.body().contains(SECRET), response.body());
        assertTrue(response.headers().firstValue("snapshot_size").isEmpty());
    }

    private void assertAllowedOnly(String... users) throws Exception {
        for (String user : List.of(ANONYMOUS, OWNER, SUPER)) {
            for (String form : List.of("streaming=true", "form=state")) {
                HttpResponse<String> response = get(user, form);
                if (Arrays.asList(users).contains(user)) {
                    assertTrue(response.body().contains(SECRET), user + " " + form + ": " + response);
                    assertFalse(response.body().contains(new String(client.password, ISO_8859_1)));
                } else {
                    assertDenied(response);
                }
            }
        }
    }

    /** Downloads a state for {@code reader}, and returns the parameters that fetch the log after it. */
    private String follow(String user, String reader) throws Exception {
        HttpResponse<String> state = get(user, "form=state&reader=" + reader);
        assertEquals(200, state.statusCode(), state.body());
        byte[] mark = Arrays.copyOfRange(state.body().getBytes(ISO_8859_1), 16, 36);
        return "after=" + KeptOrder.text(Positions.ofMark(mark)) + "&reader=" + reader;
    }

    @Test
    void aTreeIsSentOnlyToThoseWhoMayReadAllOfIt() throws Exception {
        write(OpCode.CREATE, create(new JuteWriter(), "/vault", "", OPEN));
        write(OpCode.CREATE, create(new JuteWriter(), "/vault/" + SECRET, SECRET, OPEN));
        assertAllowedOnly(ANONYMOUS, OWNER, SUPER);
        setAcl("/vault", WRITE_ONLY, new Acl(Perms.READ, new Id("ip", "127.0.0.1")));
        assertAllowedOnly(SUPER);
        setAcl("/vault", WRITE_ONLY, new Acl(Perms.READ, idOf(OWNER)));
        assertAllowedOnly(OWNER, SUPER);
        // Anybody may read this one, but getACL masks the password hash.
        setAcl("/vault", new Acl(Perms.READ, ANYONE), new Acl(Perms.ALL, idOf(OWNER)));
        assertAllowedOnly(OWNER, SUPER);
        ensemble.with("admin.snapshot.ignoreAcls", "true").reload(1);
        assertAllowedOnly(ANONYMOUS, OWNER, SUPER);
    }

    @Test
    void theJournalIsSentOnlyToTheSuperUser() throws Exception {
        write(OpCode.CREATE, create(new JuteWriter(), "/" + SECRET, "", WRITE_ONLY));
        delete("/" + SECRET);
        assertTrue(get(SUPER, "form=state").body().contains(SECRET));

        String state = get(ANONYMOUS, "form=state").body();
        assertFalse(state.contains(SECRET));
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(state.getBytes(ISO_8859_1)));
        in.skipNBytes(37); // the head
        ChunkReader reader = new ChunkReader(in.readNBytes(in.readInt()));
        List<Integer> tables = new ArrayList<>();
        boolean more;
        do { // the reader checks the numbers of chunks and entries
            more = reader.read(in.readNBytes(in.readInt()), (table, key, value) -> tables.add(table));
        } while (more);
        assertTrue(tables.contains(EntrySink.ZNODES) && tables.contains(EntrySink.numberOf(StateBase.Table.META)));
    }

    @Test
    @Tag("slow")
    void whatIsProtectedDuringADownloadIsNotInIt() throws Exception {
        for (int i = 0; i < 12; i++) { // more than the sockets buffer
            write(OpCode.CREATE, create(new JuteWriter(), "/a" + i, "x".repeat(900_000), OPEN));
        }
        write(OpCode.CREATE, create(new JuteWriter(), "/z", "harmless", OPEN));
        try (InputStream download = http.send(request(ANONYMOUS, ""), HttpResponse.BodyHandlers.ofInputStream())
                .body()) {
            setAcl("/z", WRITE_ONLY);
            write(OpCode.SET_DATA, TestClient.setBody("/z", SECRET));
            var checkpoints = ensemble.server(1).metrics().getTimers().get("state.checkpoint");
            long before = checkpoints.getCount();
            ensemble.await("the secret is on disk", () -> {
                write(OpCode.SET_DATA, TestClient.setBody("/z", SECRET));
                return checkpoints.getCount() > before + 1;
            });
            String body = new String(download.readAllBytes(), ISO_8859_1);
            assertTrue(body.contains("harmless") && !body.contains(SECRET));
        }
    }

    @Test
    void theLogIsSentOnlyWhileTheCallerMayReadEverything() throws Exception {
        String anonymous = follow(ANONYMOUS, "first");
        String privileged = follow(SUPER, "super");
        write(OpCode.CREATE, create(new JuteWriter(), "/vault", "harmless", OPEN));
        assertTrue(get(ANONYMOUS, anonymous).body().contains("harmless"));
        setAcl("/vault", WRITE_ONLY);
        String whileClosed = follow(SUPER, "closed");
        write(OpCode.SET_DATA, TestClient.setBody("/vault", SECRET));
        assertDenied(get(ANONYMOUS, anonymous));
        assertDenied(get(ANONYMOUS, whileClosed));
        assertTrue(get(SUPER, privileged).body().contains(SECRET));

        // The tree is open again, and the requests since whileClosed name no ACL.
        delete("/vault");
        assertEquals(409, get(ANONYMOUS, whileClosed).statusCode());
        assertEquals(410, get(ANONYMOUS, whileClosed).statusCode());

        String beforeMulti = follow(ANONYMOUS, "multi");
        JuteWriter multi = new JuteWriter();
        create(multi.writeInt(OpCode.CREATE).writeBoolean(false).writeInt(-1), "/open", "", OPEN);
        create(multi.writeInt(OpCode.CREATE).writeBoolean(false).writeInt(-1), "/brief", SECRET, WRITE_ONLY);
        write(OpCode.MULTI, multi.writeInt(-1).writeBoolean(true).writeInt(-1));
        delete("/brief");
        assertDenied(get(ANONYMOUS, beforeMulti));

        // Requests carry their sender's password hash.
        String beforeLogin = follow(ANONYMOUS, "login");
        String ofOwner = follow(OWNER, "owner");
        client.gather(
                OpCode.AUTH, new JuteWriter().writeInt(0).writeString("digest").writeBuffer(OWNER.getBytes(UTF_8)));
        write(OpCode.SET_DATA, TestClient.setBody("/open", "harmless"));
        assertDenied(get(ANONYMOUS, beforeLogin));
        write(OpCode.CREATE, create(new JuteWriter(), "/own", SECRET, new Acl(Perms.ALL, new Id("auth", ""))));
        assertTrue(get(OWNER, ofOwner).body().contains(SECRET));
    }

    @Test
    @Tag("slow")
    void aRestartedServerKeepsItsLogAndWhatItHasChecked() throws Exception {
        String anonymous = follow(ANONYMOUS, "reader");
        assertEquals(200, get(ANONYMOUS, anonymous).statusCode());
        client.create("/before", "written before");
        client.close();
        ensemble.restart(1);
        admin = EmbeddedAdmin.open(ensemble, 1);
        client = ensemble.client(1);
        var passed = ensemble.checkpointsPassed(1);
        ensemble.await("the log could have been trimmed", () -> {
            write(OpCode.SET_DATA, TestClient.setBody("/before", "written after"));
            return passed.getAsBoolean();
        });
        String segment = get(ANONYMOUS, anonymous).body();
        assertTrue(segment.contains("written before") && segment.contains("written after"), segment);
        assertTrue(KeptOrder.read(new DataInputStream(new ByteArrayInputStream(segment.getBytes(ISO_8859_1))))
                .isWhole());
        assertEquals(410, get(ANONYMOUS, anonymous + "&ensemble=another").statusCode());
    }
}
