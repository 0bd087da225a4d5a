package org.lockstep.server.config;

import java.io.CharConversionException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * Decodes the small text files that people write by hand: zoo.cfg, myid, JAAS files, password files. A file is UTF-8,
 * unless its byte order mark says UTF-16. Nothing is guessed.
 */
@NullMarked
public final class TextFiles {
    /** What {@link #decode} puts in place of bytes that are not UTF-8. */
    public static final char UNREADABLE = '\uFFFD';

    /** Byte order marks, also those of concatenated files; zero padding; the end-of-file mark of DOS. */
    private static final Pattern MARKS = Pattern.compile("(?m)^\\uFEFF+|[\\x00\\x1A]++\\z");

    private TextFiles() {}

    /**
     * Returns the text of a file, without byte order marks and with {@code \n} as the only line ending.
     *
     * @throws CharConversionException if any part cannot be decoded; the message gives cause and fix, not the path
     */
    public static String read(Path file) throws IOException {
        String text = decode(Files.readAllBytes(file));
        refuse(text, UNREADABLE, "is not UTF-8");
        return text;
    }

    /**
     * Like {@link #read}, for a format whose comments may be in any encoding. The caller must look for {@link
     * #UNREADABLE} in the rest.
     */
    public static String decode(byte[] bytes) throws CharConversionException {
        boolean utf16 = bytes.length >= 2 && (bytes[0] == -1 && bytes[1] == -2 || bytes[0] == -2 && bytes[1] == -1);
        String text = new String(bytes, utf16 ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8);
        // A line that was appended by `echo >>` is often valid UTF-16, but its newline is not one there.
        if (utf16 && (bytes.length % 2 != 0 || bytes[bytes.length - 1] == '\n' && !text.endsWith("\n"))) {
            throw new CharConversionException("the file starts as UTF-16 but does not continue so; save it as UTF-8");
        }
        text = MARKS.matcher(text.replace("\r\n", "\n").replace('\r', '\n')).replaceAll("");
        refuse(text, '\0', "contains a zero byte, so the file is binary, UTF-32, or UTF-16 without a byte order mark");
        return text;
    }

    private static void refuse(String text, char character, String problem) throws CharConversionException {
        int at = text.indexOf(character);
        if (at >= 0) {
            long line = text.substring(0, at + 1).lines().count();
            throw new CharConversionException("line " + line + " " + problem + "; save the file as UTF-8");
        }
    }
}
