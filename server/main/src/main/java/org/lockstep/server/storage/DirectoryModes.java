package org.lockstep.server.storage;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.lockstep.server.config.ServerConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes the server's own folders to other users. Earlier releases, and copies, leave them open. Only a server does
 * this: a tool that root runs could lock out a server that reaches its files through their group.
 */
@NullMarked
public final class DirectoryModes {
    private static final Logger LOG = LoggerFactory.getLogger(DirectoryModes.class);
    /** The data, and the folders that it is moved aside to. */
    private static final Pattern OWN_FOLDER = Pattern.compile(
            "lockstep-3|(damaged|other-history|standalone|before-(recovery|reset|takeover)|server-\\d+)-\\p{XDigit}{8}.*");

    private static final Set<PosixFilePermission> OWNER_ONLY = PosixFilePermissions.fromString("rwx------");

    private DirectoryModes() {}

    /** A failure is only logged, because some volumes have fixed modes or another owner. */
    public static void restrict(ServerConfig config) {
        Stream.of(config.dataDir(), config.dataLogDir()).distinct().forEach(DirectoryModes::restrictFoldersIn);
    }

    private static void restrictFoldersIn(Path parent) {
        try (DirectoryStream<Path> folders = Files.newDirectoryStream(parent, DirectoryModes::isOwnFolder)) {
            folders.forEach(DirectoryModes::restrict);
        } catch (IOException e) {
            LOG.warn("Cannot check who may read the data in {}: {}", parent, e.toString());
        }
    }

    private static boolean isOwnFolder(Path path) {
        return OWN_FOLDER.matcher(String.valueOf(path.getFileName())).matches() && Files.isDirectory(path);
    }

    private static void restrict(Path folder) {
        try {
            if (!OWNER_ONLY.containsAll(Files.getPosixFilePermissions(folder))) {
                Files.setPosixFilePermissions(folder, OWNER_ONLY);
                LOG.info("Changed the mode of {} to 0700, so that only its owner can read the data", folder);
            }
        } catch (IOException | UnsupportedOperationException e) {
            LOG.warn(
                    "Other users may be able to read {}, and its mode cannot be changed ({}): make the server's user"
                            + " its owner",
                    folder,
                    e.toString());
        }
    }
}
