package org.lockstep.zkfiles.io;

import java.io.IOException;
import java.io.InputStream;

/** Reads at a {@link Pace}. Who sends is held back with it. */
public final class ThrottledInput extends WatchedInput {
    private final Pace pace;

    public ThrottledInput(InputStream in, long bytesPerSecond) {
        this(in, new Pace(bytesPerSecond));
    }

    public ThrottledInput(InputStream in, Pace pace) {
        super(in);
        this.pace = pace;
    }

    @Override
    public int read(byte[] to, int offset, int length) throws IOException {
        int read = super.read(to, offset, length);
        pace.moved(Math.max(0, read));
        return read;
    }
}
