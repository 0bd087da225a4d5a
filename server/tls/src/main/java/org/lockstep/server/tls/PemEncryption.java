package org.lockstep.server.tls;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.UnrecoverableKeyException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import javax.crypto.BadPaddingException;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.NullMarked;

/**
 * Decrypts private keys in PEM. The JDK lacks OpenSSL's traditional scheme, and PBES2 with the 3DES that
 * {@code openssl req} uses.
 */
@NullMarked
final class PemEncryption {
    private static final String PBES2 = "2a864886f70d01050d";
    private static final String PBKDF2 = "2a864886f70d01050c";
    private static final int TRADITIONAL_SALT_BYTES = 8;

    /** The hash functions of PBKDF2 by object identifier. */
    private static final Map<String, String> HASHES = Map.of(
            "2a864886f70d0207", "SHA1",
            "2a864886f70d0208", "SHA224",
            "2a864886f70d0209", "SHA256",
            "2a864886f70d020a", "SHA384",
            "2a864886f70d020b", "SHA512");

    private record CbcCipher(String openSslName, String objectId, String algorithm, int keyBytes) {}

    private static final List<CbcCipher> CIPHERS = List.of(
            new CbcCipher("AES-128-CBC", "608648016503040102", "AES", 16),
            new CbcCipher("AES-192-CBC", "608648016503040116", "AES", 24),
            new CbcCipher("AES-256-CBC", "60864801650304012a", "AES", 32),
            new CbcCipher("DES-EDE3-CBC", "2a864886f70d0307", "DESede", 24),
            new CbcCipher("DES-CBC", "2b0e030207", "DES", 8));

    private PemEncryption() {}

    /** The key in {@code block}, decrypted if necessary. */
    static Der decrypt(PemBlock block, String password) throws GeneralSecurityException, IOException {
        String dekInfo = block.headers().get("DEK-Info");
        byte[] bytes = block.bytes();
        if (dekInfo == null && Der.parse(bytes).child(0).tag() == Der.INTEGER) {
            return Der.parse(bytes); // only an unencrypted key starts with a version
        }
        Cipher cipher = dekInfo == null ? pkcs8(bytes, password) : traditional(dekInfo, password);
        byte[] encrypted = dekInfo == null ? Der.parse(bytes).child(1).content() : bytes;
        try {
            return Der.parse(cipher.doFinal(encrypted));
        } catch (BadPaddingException | IOException e) {
            throw new UnrecoverableKeyException(
                    password.isEmpty()
                            ? "the private key is encrypted, and no password is set"
                            : "the password does not decrypt the private key");
        }
    }

    private static Cipher pkcs8(byte[] bytes, String password) throws GeneralSecurityException, IOException {
        Der scheme = Der.parse(bytes).child(0);
        if (scheme.child(0).hex().equals(PBES2)) {
            return pbes2(scheme.child(1).child(0), scheme.child(1).child(1), password);
        }
        EncryptedPrivateKeyInfo info = new EncryptedPrivateKeyInfo(bytes);
        Cipher cipher = Cipher.getInstance(info.getAlgName());
        cipher.init(
                Cipher.DECRYPT_MODE,
                SecretKeyFactory.getInstance(info.getAlgName()).generateSecret(new PBEKeySpec(password.toCharArray())),
                info.getAlgParameters());
        return cipher;
    }

    /** RFC 8018, section 6.2. */
    private static Cipher pbes2(Der derivation, Der encryption, String password)
            throws GeneralSecurityException, IOException {
        if (!derivation.child(0).hex().equals(PBKDF2)) {
            throw unsupported();
        }
        String cipherId = encryption.child(0).hex();
        CbcCipher cipher = find(each -> each.objectId.equals(cipherId));
        Der parameters = derivation.child(1);
        Der last = parameters.child(Math.max(0, parameters.children().size() - 1));
        String hash = last.tag() == Der.SEQUENCE ? HASHES.get(last.child(0).hex()) : "SHA1";
        if (hash == null) {
            throw unsupported();
        }
        PBEKeySpec spec = new PBEKeySpec(
                password.toCharArray(),
                parameters.child(0).content(),
                parameters.child(1).integer().intValue(),
                cipher.keyBytes * Byte.SIZE);
        byte[] key = SecretKeyFactory.getInstance("PBKDF2WithHmac" + hash)
                .generateSecret(spec)
                .getEncoded();
        return decrypting(cipher, key, encryption.child(1).content());
    }

    /** OpenSSL derives the key from chained MD5 hashes of the password and the start of the IV. */
    private static Cipher traditional(String dekInfo, String password) throws GeneralSecurityException {
        String[] parts = dekInfo.split(",", 2);
        CbcCipher cipher = find(each -> parts.length == 2 && each.openSslName.equalsIgnoreCase(parts[0]));
        byte[] iv = HexFormat.of().parseHex(parts[1].strip());
        MessageDigest md5 = MessageDigest.getInstance("MD5");
        byte[] key = new byte[cipher.keyBytes];
        byte[] hash = new byte[0];
        for (int at = 0; at < key.length; at += hash.length) {
            md5.update(hash);
            md5.update(password.getBytes(StandardCharsets.UTF_8));
            hash = md5.digest(Arrays.copyOf(iv, TRADITIONAL_SALT_BYTES));
            System.arraycopy(hash, 0, key, at, Math.min(hash.length, key.length - at));
        }
        return decrypting(cipher, key, iv);
    }

    private static CbcCipher find(Predicate<CbcCipher> wanted) throws GeneralSecurityException {
        return CIPHERS.stream().filter(wanted).findFirst().orElseThrow(PemEncryption::unsupported);
    }

    private static Cipher decrypting(CbcCipher kind, byte[] key, byte[] iv) throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance(kind.algorithm + "/CBC/PKCS5Padding");
        cipher.init(Cipher.DECRYPT_MODE, new SecretKeySpec(key, kind.algorithm), new IvParameterSpec(iv));
        return cipher;
    }

    private static GeneralSecurityException unsupported() {
        return new GeneralSecurityException(
                "the private key's encryption is not supported: convert it with openssl pkcs8 -topk8 -v2 aes256");
    }
}
