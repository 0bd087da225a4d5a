package org.lockstep.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.MessageDigest;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.backup.SnapshotSource;
import org.lockstep.server.admin.Facts;
import org.lockstep.server.admin.ServerFacts;
import org.lockstep.wire.IoErrors;

/**
 * Lets the server's own user take a continuous backup without a password, so that a new installation needs no super
 * user for that. The backup reads a token from a file that only this user can read, next to the data that it asks for.
 * The token holds on this host only, until the process ends. Thread-safe.
 */
@NullMarked
final class BackupToken {
    private final Facts facts;
    private volatile @Nullable String token;

    BackupToken(Facts facts) {
        this.facts = facts;
    }

    /** Names the directory of the file. Null if {@code query} is for something else. */
    @Nullable
    Answer answer(Query query) {
        if (!query.path().equals(SnapshotSource.TOKEN_URL)) {
            return null;
        }
        if (!query.from().isOwnHost()) {
            return Answer.error(403, "only a backup on the server's own host can do without a password");
        }
        Path directory = facts.ask(ServerFacts::stateDirectory);
        if (directory == null) {
            return Answer.error(503, CommandPages.NOT_SERVING);
        }
        try {
            write(directory.resolve(SnapshotSource.TOKEN_FILE));
            return Answer.text(200, directory.toAbsolutePath().toString());
        } catch (IOException e) {
            return Answer.error(503, "cannot write the backup's token to " + directory + ": " + IoErrors.reason(e));
        }
    }

    /** Also if the file is gone or outdated, as after the server has quarantined its directory. */
    private synchronized void write(Path file) throws IOException {
        if (Files.exists(file) && new String(Files.readAllBytes(file), UTF_8).equals(token)) {
            return;
        }
        String next = UUID.randomUUID().toString();
        Path draft = Files.createTempFile(file.getParent(), SnapshotSource.TOKEN_FILE, ".new"); // with mode 0600
        try {
            Files.move(Files.writeString(draft, next), file, StandardCopyOption.ATOMIC_MOVE);
            token = next;
        } finally {
            Files.deleteIfExists(draft);
        }
    }

    boolean isPresentedBy(Query query) {
        String expected = token;
        String given = SignedIn.userAndPassword(query);
        return expected != null
                && given != null
                && query.from().isOwnHost()
                && MessageDigest.isEqual(given.getBytes(UTF_8), (SnapshotSource.ANYBODY + expected).getBytes(UTF_8));
    }
}
