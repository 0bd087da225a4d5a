package org.lockstep.server.tls;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** One ASN.1 value in DER. Covers what private keys need; the JDK has no public parser. */
@NullMarked
record Der(int tag, byte[] content) {
    static final int INTEGER = 0x02;
    static final int OCTET_STRING = 0x04;
    static final int NULL = 0x05;
    static final int OBJECT_ID = 0x06;
    static final int SEQUENCE = 0x30;
    static final int CONTEXT_0 = 0xa0;

    private static final int LONG_LENGTH = 0x80;
    private static final int LENGTH_BYTES_MAX = 3;

    /** Parses bytes that hold exactly one sequence. */
    static Der parse(byte[] bytes) throws IOException {
        List<Der> values = new Der(SEQUENCE, bytes).children();
        if (values.size() != 1 || values.get(0).tag != SEQUENCE) {
            throw malformed();
        }
        return values.get(0);
    }

    static Der sequence(Der... children) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Arrays.stream(children).forEach(child -> out.writeBytes(child.encoded()));
        return new Der(SEQUENCE, out.toByteArray());
    }

    /** An object identifier, from the hexadecimal form of its encoding. */
    static Der objectId(String hex) {
        return new Der(OBJECT_ID, HexFormat.of().parseHex(hex));
    }

    List<Der> children() throws IOException {
        List<Der> children = new ArrayList<>();
        int at = 0;
        while (at < content.length) {
            int childTag = byteAt(at++);
            int length = byteAt(at++);
            if (length >= LONG_LENGTH) {
                int count = length - LONG_LENGTH;
                if (count == 0 || count > LENGTH_BYTES_MAX) {
                    throw malformed();
                }
                for (length = 0; count > 0; count--) {
                    length = length << Byte.SIZE | byteAt(at++);
                }
            }
            if (length > content.length - at) {
                throw malformed();
            }
            children.add(new Der(childTag, Arrays.copyOfRange(content, at, at + length)));
            at += length;
        }
        return children;
    }

    Der child(int index) throws IOException {
        List<Der> children = children();
        if (index >= children.size()) {
            throw malformed();
        }
        return children.get(index);
    }

    BigInteger integer() throws IOException {
        if (tag != INTEGER || content.length == 0) {
            throw malformed();
        }
        return new BigInteger(content);
    }

    String hex() {
        return HexFormat.of().formatHex(content);
    }

    byte[] encoded() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        if (content.length < LONG_LENGTH) {
            out.write(content.length);
        } else {
            int count = Integer.BYTES - Integer.numberOfLeadingZeros(content.length) / Byte.SIZE;
            out.write(LONG_LENGTH + count);
            for (int i = count - 1; i >= 0; i--) {
                out.write(content.length >>> i * Byte.SIZE);
            }
        }
        out.writeBytes(content);
        return out.toByteArray();
    }

    private int byteAt(int index) throws IOException {
        if (index >= content.length) {
            throw malformed();
        }
        return content[index] & 0xff;
    }

    private static IOException malformed() {
        return new IOException("a block is not valid DER");
    }
}
