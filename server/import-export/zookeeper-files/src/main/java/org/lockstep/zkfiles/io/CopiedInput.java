package org.lockstep.zkfiles.io;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/** Hands on everything that is read. */
public final class CopiedInput extends WatchedInput {
    private final OutputStream copy;

    public CopiedInput(InputStream in, OutputStream copy) {
        super(in);
        this.copy = copy;
    }

    @Override
    public int read(byte[] to, int offset, int length) throws IOException {
        int read = super.read(to, offset, length);
        if (read > 0) {
            copy.write(to, offset, read);
        }
        return read;
    }
}
