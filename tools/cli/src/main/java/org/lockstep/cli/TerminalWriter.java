package org.lockstep.cli;

import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.NullMarked;
import org.lockstep.wire.ClientText;

/** A command's output. Any line may quote a znode's or a user's name, so format characters are replaced here. */
@NullMarked
final class TerminalWriter extends PrintWriter {
    TerminalWriter(OutputStream out) {
        super(out, true, StandardCharsets.UTF_8);
    }

    /** Every method that prints a string or an object ends here. */
    @Override
    public void write(String text, int offset, int length) {
        String shown = ClientText.withoutFormatCharacters(text.substring(offset, offset + length));
        super.write(shown, 0, shown.length());
    }
}
