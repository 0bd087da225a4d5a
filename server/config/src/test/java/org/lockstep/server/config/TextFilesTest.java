package org.lockstep.server.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.CharConversionException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TextFilesTest {
    private static final String TEXT = "dataDir=/josé\nprice=5 €\n";

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void dropsTheByteOrderMark(String charset) throws IOException {
        for (String lineEnd : List.of("\n", "\r\n", "\r")) {
            assertEquals(TEXT, read(("\uFEFF" + TEXT.replace("\n", lineEnd)).getBytes(charset)));
        }
        assertEquals("", read("\uFEFF".getBytes(charset)));
    }

    @Test
    void utf8NeedsNoByteOrderMark() throws IOException {
        for (String text : List.of(TEXT, "1", "")) {
            assertEquals(text, read(text.getBytes(UTF_8)));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16LE", "UTF-16BE", "X-UTF-32LE-BOM", "X-UTF-32BE-BOM"})
    void namesOtherWideEncodings(String charset) throws IOException {
        String message = error(TEXT.getBytes(charset));
        assertTrue(message.contains("UTF-32, or UTF-16 without a byte order mark"), message);
    }

    @ParameterizedTest
    @ValueSource(strings = {"windows-1252", "ISO-8859-2", "KOI8-R"})
    void guessesNoCodePage(String charset) throws IOException {
        assertEquals("line 2 is not UTF-8; save the file as UTF-8", error("a\nmusí пароль\n".getBytes(charset)));
    }

    @Test
    void readsConcatenatedFiles() throws IOException {
        byte[] joined = join("# café\n".getBytes(ISO_8859_1), ("\uFEFF" + TEXT).getBytes(UTF_8));
        assertEquals("# caf" + TextFiles.UNREADABLE + "\n" + TEXT, TextFiles.decode(joined));
    }

    @Test
    void rejectsAMixOfUtf8AndUtf16() {
        assertTrue(error(join(TEXT.getBytes(UTF_8), TEXT.getBytes(UTF_16LE))).startsWith("line 3 contains a zero"));
        for (String appended : List.of("a=1\n", "a=12\n", "a=1")) {
            String message = error(join(("\uFEFF" + TEXT).getBytes(UTF_16LE), appended.getBytes(UTF_8)));
            assertTrue(message.startsWith("the file starts as UTF-16"), message);
        }
    }

    private String read(byte[] bytes) throws IOException {
        return TextFiles.read(Files.write(directory.resolve("file"), bytes));
    }

    private String error(byte[] bytes) {
        return assertThrows(CharConversionException.class, () -> read(bytes)).getMessage();
    }

    private static byte[] join(byte[] first, byte[] second) {
        ByteArrayOutputStream joined = new ByteArrayOutputStream();
        joined.writeBytes(first);
        joined.writeBytes(second);
        return joined.toByteArray();
    }
}
