package org.lockstep.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.zkfiles.ZooKeeperDataException;

/** Where the super user's password may stand. */
class SuperUserTest {
    @TempDir
    private Path directory;

    private Path file(String rights, String text) throws IOException {
        Path file = Files.writeString(directory.resolve("password"), text);
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(rights));
    }

    @Test
    void aFileThatOnlyItsOwnerCanRead() throws IOException {
        assertEquals("super:s:e cret", SuperUser.from(file("rw-------", "s:e cret\n")));
        assertEquals("super:secret", SuperUser.from(file("r--------", "super:secret")));
    }

    @Test
    void byteOrderMarksAndUtf16AreNotPartOfThePassword() throws IOException {
        Path file = file("rw-------", "\uFEFFsecret\r\n");
        assertEquals("super:secret", SuperUser.from(file));
        Files.writeString(file, "secret\r\n", StandardCharsets.UTF_16);
        assertEquals("super:secret", SuperUser.from(file));
    }

    @Test
    void aFileThatOthersCanReadIsRefused() throws IOException {
        Path file = file("rw-r--r--", "secret\n");
        String why = assertThrows(ZooKeeperDataException.class, () -> SuperUser.from(file)).getMessage();
        assertTrue(why.endsWith("chmod 600 " + file), why);
    }

    @Test
    void aFileWithoutAPasswordIsRefused() throws IOException {
        Path file = file("rw-------", "\nsecret\n");
        assertThrows(ZooKeeperDataException.class, () -> SuperUser.from(file));
    }
}
