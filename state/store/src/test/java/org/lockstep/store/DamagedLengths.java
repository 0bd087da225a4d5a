package org.lockstep.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.lockstep.files.MetaPages;

/** Gives values in an LMDB file a length that no Java buffer can have. The file may be open. */
public final class DamagedLengths {
    private static final int INDEX_END = 12;
    private static final int INDEX = 16;

    private DamagedLengths() {}

    /** Sets the highest bit in each length of the pages that contain {@code marker}, which must all be leaves. */
    public static void enlargeAround(Path file, byte[] marker) throws IOException {
        int pageBytes = MetaPages.read(file).pageBytes;
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file)).order(ByteOrder.nativeOrder());
        String text = new String(bytes.array(), ISO_8859_1);
        String wanted = new String(marker, ISO_8859_1);
        for (int found = text.indexOf(wanted); found >= 0; found = text.indexOf(wanted, found + 1)) {
            int page = found / pageBytes * pageBytes;
            for (int at = INDEX; at < bytes.getShort(page + INDEX_END); at += Short.BYTES) {
                int entry = page + bytes.getShort(page + at);
                bytes.putInt(entry, bytes.getInt(entry) | Integer.MIN_VALUE);
            }
        }
        Files.write(file, bytes.array(), StandardOpenOption.WRITE);
    }
}
