package org.lockstep.server.tls;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.lockstep.wire.Base64Text;

/**
 * The part of a PEM file from a BEGIN line to its END line.
 *
 * @param label in upper case, such as {@code RSA PRIVATE KEY}
 * @param headers such as {@code DEK-Info}
 */
@NullMarked
record PemBlock(String label, Map<String, String> headers, String base64) {
    private static final Pattern BLOCK =
            Pattern.compile("-BEGIN\\s+([A-Z0-9 #]+)-+(.*?)-+END\\s", Pattern.CASE_INSENSITIVE | Pattern.DOTALL);

    /** The blocks of a file. Text between them, such as OpenSSL's "Bag Attributes", is ignored. */
    static List<PemBlock> parse(byte[] file) {
        List<PemBlock> blocks = new ArrayList<>();
        for (Matcher block = BLOCK.matcher(text(file)); block.find(); ) {
            Map<String, String> headers = new HashMap<>();
            StringBuilder base64 = new StringBuilder();
            for (String line : block.group(2).lines().toList()) {
                String[] header = line.split(":", 2);
                if (header.length == 2) {
                    headers.put(header[0].strip(), header[1].strip());
                } else {
                    base64.append(line);
                }
            }
            blocks.add(new PemBlock(block.group(1).strip().toUpperCase(Locale.ROOT), headers, base64.toString()));
        }
        return blocks;
    }

    /** PEM is ASCII, which UTF-16 only pads with zero bytes. */
    private static String text(byte[] file) {
        return new String(file, StandardCharsets.ISO_8859_1).replace("\0", "");
    }

    byte[] bytes() throws IOException {
        // As in MIME, characters outside the alphabet are ignored.
        byte[] bytes = Base64Text.decode(base64.replaceAll("[^A-Za-z0-9+/=]", ""));
        if (bytes == null) {
            throw new IOException("its " + label + " block is not valid Base64");
        }
        return bytes;
    }
}
