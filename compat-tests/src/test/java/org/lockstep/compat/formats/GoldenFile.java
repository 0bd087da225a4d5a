package org.lockstep.compat.formats;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;

/**
 * One version of one format, as named samples in a text file. {@code -Dgolden.write=true} writes the file, unless
 * {@code released.txt} lists it.
 */
public final class GoldenFile {
    static final Path DIRECTORY = Path.of("src/test/resources/golden");
    private static final int BYTES_PER_LINE = 48;
    private static final String INDENT = "    ";

    private final Path file;
    private final StringBuilder actual = new StringBuilder();

    GoldenFile(Path file) {
        this.file = file;
    }

    public static GoldenFile of(String format, int version) {
        return new GoldenFile(DIRECTORY.resolve(format + "-v" + version + ".txt"));
    }

    /** Adds a line of text. */
    public GoldenFile add(String line) {
        actual.append(line).append('\n');
        return this;
    }

    /** Adds a sample: its name, then its bytes in hex. */
    public GoldenFile add(String name, byte[] bytes) {
        add(name);
        for (int from = 0; from < bytes.length; from += BYTES_PER_LINE) {
            add(INDENT + HexFormat.of().formatHex(bytes, from, Math.min(bytes.length, from + BYTES_PER_LINE)));
        }
        return this;
    }

    /** Adds a sample of a table whose unknown keys older releases ignore: a released file need not have it. */
    public GoldenFile addExtensible(String name, byte[] bytes) throws IOException {
        return isReleased() && !Files.readAllLines(file).contains(name) ? this : add(name, bytes);
    }

    private boolean isReleased() throws IOException {
        return Files.readAllLines(file.resolveSibling("released.txt"))
                .contains(file.getFileName().toString());
    }

    /** The bytes that the file holds for a sample, to test a reader with. */
    public byte[] stored(String name) throws IOException {
        StringBuilder hex = new StringBuilder();
        Files.readAllLines(file).stream()
                .dropWhile(line -> !line.equals(name))
                .skip(1)
                .takeWhile(line -> line.startsWith(INDENT))
                .forEach(line -> hex.append(line.strip()));
        assertFalse(hex.isEmpty(), file + " has no sample named " + name);
        return HexFormat.of().parseHex(hex);
    }

    /** Fails unless the file holds exactly what was added. */
    public void verify() throws IOException {
        verify(Boolean.getBoolean("golden.write"));
    }

    void verify(boolean write) throws IOException {
        boolean released = isReleased();
        if (write && !released) {
            Files.writeString(file, actual);
        }
        String remedy = released
                ? "This version is released and cannot be regenerated. Restore the format, or give it a new version: "
                        + "see \"Changing a format\" in docs/internals/contributing.md."
                : "This version is not released yet. Run the test with -Dgolden.write=true and review the diff.";
        assertTrue(Files.exists(file), file + " is missing. " + remedy);
        String[] expectedLines = Files.readString(file).split("\r?\n", -1);
        String[] actualLines = actual.toString().split("\n", -1);
        String sample = "";
        for (int i = 0; i < Math.min(expectedLines.length, actualLines.length); i++) {
            sample = expectedLines[i].startsWith(INDENT) ? sample : expectedLines[i];
            assertEquals(expectedLines[i], actualLines[i], file + ":" + (i + 1) + " (" + sample + "). " + remedy);
        }
    }
}
