package org.lockstep.zkfiles.io;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.function.LongConsumer;

/** An input that shows everything that is read to a watcher. */
public final class WatchedInput extends FilterInputStream {
    private final Watcher watcher;

    private interface Watcher {
        void onRead(byte[] bytes, int offset, int length) throws IOException;
    }

    private WatchedInput(InputStream in, Watcher watcher) {
        super(in);
        this.watcher = watcher;
    }

    /** Hands on everything that is read. */
    public static InputStream copied(InputStream in, OutputStream copy) {
        return new WatchedInput(in, copy::write);
    }

    /** Reports how many bytes were read: to a progress bar, or to a {@code Pace}, which holds the sender back. */
    public static InputStream counted(InputStream in, LongConsumer count) {
        return new WatchedInput(in, (bytes, offset, length) -> count.accept(length));
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] to, int offset, int length) throws IOException {
        int read = super.read(to, offset, length);
        if (read > 0) {
            watcher.onRead(to, offset, read);
        }
        return read;
    }
}
