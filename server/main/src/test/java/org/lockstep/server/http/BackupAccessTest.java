package org.lockstep.server.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.backup.ContinuousBackup;
import org.lockstep.backup.KeptOrder;
import org.lockstep.backup.SnapshotSource;
import org.lockstep.replica.disk.Positions;
import org.lockstep.server.EmbeddedAdmin;
import org.lockstep.server.ensemble.EmbeddedEnsemble;
import org.lockstep.server.serving.TestClient;
import org.lockstep.state.acl.DigestAuth;
import org.lockstep.wire.Acl;
import org.lockstep.wire.ErrorCode;
import org.lockstep.wire.Id;
import org.lockstep.wire.JuteWriter;
import org.lockstep.wire.OpCode;
import org.lockstep.wire.Perms;

/** A backup is sent only to a caller that may read all of it. */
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

    private static void assertDenied(HttpResponse<String> response) {
        assertEquals(403, response.statusCode(), response.body());
        assertTrue(response.body().contains("admin.snapshot.ignoreAcls=true"), response.body());
        assertFalse(response.body().contains(SECRET), response.body());
        assertTrue(response.headers().firstValue("snapshot_size").isEmpty());
    }

    private void assertAllowedOnly(String... users) throws Exception {
        for (String user : List.of(ANONYMOUS, OWNER, SUPER)) {
            HttpResponse<String> response = get(user, "streaming=true");
            if (Arrays.asList(users).contains(user)) {
                assertTrue(response.body().contains(SECRET), user + ": " + response);
                assertFalse(response.body().contains(new String(client.password, ISO_8859_1)));
            } else {
                assertDenied(response);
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
    void aContinuousBackupThatCouldNotContinueIsRefusedAtItsStart() throws Exception {
        String log = follow(SUPER, "super");
        for (String user : List.of(ANONYMOUS, OWNER, "backup:guessed")) {
            assertDenied(get(user, "form=state"));
            assertDenied(get(user, log));
        }
        SnapshotSource ofOwner = new SnapshotSource(admin, OWNER, Duration.ofMinutes(2));
        assertThrows(SnapshotSource.RefusedException.class, ofOwner::requireRightToFollow);
        new SnapshotSource(admin, SUPER, Duration.ofMinutes(2)).requireRightToFollow();
    }

    @Test
    void theServersOwnUserKeepsSavingWithoutAPassword(@TempDir Path backups) throws Exception {
        AtomicBoolean written = new AtomicBoolean();
        new ContinuousBackup(admin, backups, Long.MAX_VALUE)
                .run(() -> assertDoesNotThrow(() -> {
                    if (!written.getAndSet(true)) {
                        client.gather(
                                OpCode.AUTH,
                                new JuteWriter()
                                        .writeInt(0)
                                        .writeString("digest")
                                        .writeBuffer(OWNER.getBytes(UTF_8)));
                        write(OpCode.CREATE, create(new JuteWriter(), "/own", SECRET, new Acl(Perms.ALL, idOf(OWNER))));
                    }
                    try (Stream<Path> files = Files.list(backups)) {
                        Path order = files.filter(
                                        file -> file.getFileName().toString().startsWith("order."))
                                .findFirst()
                                .orElseThrow();
                        return Files.readString(order, ISO_8859_1).contains(SECRET);
                    }
                }));

        Path token = ensemble.dataDir(1).resolve("lockstep-3/backup-token");
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(token)));
        HttpRequest forwarded = HttpRequest.newBuilder(
                        request("backup:" + Files.readString(token), "form=state"), (name, value) -> true)
                .header("X-Forwarded-For", "192.0.2.1")
                .build();
        assertEquals(
                426, http.send(forwarded, HttpResponse.BodyHandlers.ofString()).statusCode());
    }

    @Test
    @Tag("slow")
    void aRestartedServerKeepsItsLog() throws Exception {
        String log = follow(SUPER, "reader");
        assertEquals(200, get(SUPER, log).statusCode());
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
        String segment = get(SUPER, log).body();
        assertTrue(segment.contains("written before") && segment.contains("written after"), segment);
        assertTrue(KeptOrder.read(new DataInputStream(new ByteArrayInputStream(segment.getBytes(ISO_8859_1))))
                .isWhole());
        assertEquals(410, get(SUPER, log + "&ensemble=another").statusCode());
    }
}
