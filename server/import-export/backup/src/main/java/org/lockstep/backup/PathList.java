package org.lockstep.backup;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.NullMarked;
import org.lockstep.zkfiles.io.ScratchFile;

/**
 * A queue of paths or names in a temporary file. Several can share the file, if each is filled before the next begins.
 */
@NullMarked
final class PathList {
    private final ScratchFile file;
    private long next;
    private long end;

    PathList(ScratchFile file) {
        this.file = file;
        next = file.size();
        end = next;
    }

    void add(String path) {
        byte[] bytes = path.getBytes(StandardCharsets.UTF_8);
        file.append(ByteBuffer.allocate(Integer.BYTES).putInt(bytes.length).array());
        file.append(bytes);
        end = file.size();
    }

    boolean isEmpty() {
        return next == end;
    }

    String remove() {
        int length = ByteBuffer.wrap(file.read(next, Integer.BYTES)).getInt();
        byte[] bytes = file.read(next + Integer.BYTES, length);
        next += Integer.BYTES + length;
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
