package org.lockstep.cli;

import java.io.Console;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.util.List;
import java.util.Set;
import org.lockstep.server.config.TextFiles;
import org.lockstep.zkfiles.ZooKeeperDataException;

/** Gets the super user's password from where other users of the machine do not see it, as they do command lines. */
final class SuperUser {
    private static final String NAME = "super:";
    private static final Set<PosixFilePermission> OTHERS = Set.of(PosixFilePermission.OTHERS_READ, PosixFilePermission.OTHERS_WRITE);
    private static final Set<PosixFilePermission> GROUP = Set.of(PosixFilePermission.GROUP_READ, PosixFilePermission.GROUP_WRITE);

    private SuperUser() {}

    /**
     * Name and password, with a colon between them.
     *
     * @param file has the password in its first line; null: a person is asked
     * @throws ZooKeeperDataException when others can read the file, or there is nobody to ask
     */
    static String from(Path file) {
        if (file == null) {
            return ask();
        }
        try {
            requirePrivate(file);
            List<String> lines = TextFiles.read(file).lines().toList();
            if (lines.isEmpty() || lines.get(0).isEmpty()) {
                throw new ZooKeeperDataException(file + " has no password in its first line");
            }
            return withName(lines.get(0));
        } catch (IOException e) {
            throw new ZooKeeperDataException("cannot read the password file " + file + ": " + CommandFailure.reason(e), e);
        }
    }

    private static String withName(String password) {
        return password.startsWith(NAME) ? password : NAME + password;
    }

    /** A group may read what belongs to root, as where a container is given its secrets. */
    private static void requirePrivate(Path file) throws IOException {
        PosixFileAttributes attributes;
        try {
            attributes = Files.readAttributes(file, PosixFileAttributes.class);
        } catch (UnsupportedOperationException e) {
            return; // a file system without such rights
        }
        boolean isOpen = attributes.permissions().stream()
                .anyMatch(each -> OTHERS.contains(each) || GROUP.contains(each) && !attributes.owner().getName().equals("root"));
        if (isOpen) {
            throw new ZooKeeperDataException("the password file " + file + " is accessible to other users; run chmod 600 " + file);
        }
    }

    private static String ask() {
        Console console = System.console();
        char[] password = console == null ? null : console.readPassword("Password of Lockstep's super user: ");
        if (password == null) {
            throw new ZooKeeperDataException("cannot prompt for the super user's password without a terminal; use --password-file FILE");
        }
        return withName(new String(password));
    }
}
