package org.lockstep.zkfiles.io;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;

/** An input of which all that is read passes {@link #read(byte[], int, int)}. */
abstract class WatchedInput extends FilterInputStream {
    WatchedInput(InputStream in) {
        super(in);
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }
}
