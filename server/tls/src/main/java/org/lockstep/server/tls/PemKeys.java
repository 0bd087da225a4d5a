package org.lockstep.server.tls;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.spec.DSAPrivateKeySpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** Decodes a private key in PEM: PKCS#8, and OpenSSL's traditional forms for RSA (PKCS#1), EC (SEC1) and DSA. */
@NullMarked
final class PemKeys {
    private static final String RSA = "2a864886f70d010101";
    private static final String EC = "2a8648ce3d0201";

    /** The JDK's key algorithms by object identifier. */
    private static final Map<String, String> ALGORITHMS = Map.ofEntries(
            Map.entry(RSA, "RSA"),
            Map.entry("2a864886f70d01010a", "RSASSA-PSS"),
            Map.entry(EC, "EC"),
            Map.entry("2b6570", "Ed25519"),
            Map.entry("2b6571", "Ed448"),
            Map.entry("2a8648ce380401", "DSA"));

    private PemKeys() {}

    /** Decodes {@code block}. The password is ignored unless the key is encrypted. */
    static PrivateKey decode(PemBlock block, String password) throws GeneralSecurityException, IOException {
        if (block.label().equals("OPENSSH PRIVATE KEY")) {
            throw new GeneralSecurityException("it holds an SSH key, not a TLS key");
        }
        Der key = PemEncryption.decrypt(block, password);
        if (key.child(1).tag() == Der.SEQUENCE) {
            return pkcs8(key); // whatever the label says: some tools write PKCS#8 under a traditional one
        }
        return switch (block.label()) {
            case "RSA PRIVATE KEY" -> wrapped(RSA, new Der(Der.NULL, new byte[0]), key);
            case "EC PRIVATE KEY" -> wrapped(EC, curveOf(key), key);
            case "DSA PRIVATE KEY" -> dsa(key);
            default -> throw new GeneralSecurityException("its " + block.label() + " block is not in PKCS#8 format");
        };
    }

    private static PrivateKey pkcs8(Der key) throws GeneralSecurityException, IOException {
        String algorithm = ALGORITHMS.get(key.child(1).child(0).hex());
        if (algorithm == null) {
            throw new GeneralSecurityException("the private key is not an RSA, EC, EdDSA or DSA key");
        }
        return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(key.encoded()));
    }

    private static PrivateKey wrapped(String algorithm, Der parameters, Der key)
            throws GeneralSecurityException, IOException {
        Der version = new Der(Der.INTEGER, new byte[1]);
        return pkcs8(Der.sequence(
                version, Der.sequence(Der.objectId(algorithm), parameters), new Der(Der.OCTET_STRING, key.encoded())));
    }

    private static Der curveOf(Der key) throws GeneralSecurityException, IOException {
        for (Der field : key.children()) {
            if (field.tag() == Der.CONTEXT_0 && field.child(0).tag() == Der.OBJECT_ID) {
                return field.child(0);
            }
        }
        throw new GeneralSecurityException("the EC key does not name its curve");
    }

    private static PrivateKey dsa(Der key) throws GeneralSecurityException, IOException {
        // The fields are version, p, q, g, y and x.
        return KeyFactory.getInstance("DSA")
                .generatePrivate(new DSAPrivateKeySpec(
                        key.child(5).integer(),
                        key.child(1).integer(),
                        key.child(2).integer(),
                        key.child(3).integer()));
    }
}
