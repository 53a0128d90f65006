package io.apogeemq.remoting.tls;

import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.List;
import java.util.Map;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Reads RSA and EC keys as OpenSSL writes them: PKCS#8, encrypted or not, PKCS#1 and SEC1. The JDK
 * reads only PKCS#8, and does not know the encryption that {@code openssl req} uses.
 *
 * <p>Errors: {@link TlsException}. Object identifiers are from RFC 5480, 8017 and 8018.
 */
final class PrivateKeys {
    private static final String RSA = "2a864886f70d010101";
    private static final String EC = "2a8648ce3d0201";
    private static final String PBES2 = "2a864886f70d01050d";
    private static final String PBKDF2 = "2a864886f70d01050c";
    private static final int NULL = 0x05;
    private static final int CURVE_FIELD = 0xa0;
    private static final int MAX_ITERATIONS = 10_000_000;

    private static final Map<String, String> DIGESTS =
            Map.of(
                    "2a864886f70d0207", "SHA1",
                    "2a864886f70d0209", "SHA256",
                    "2a864886f70d020a", "SHA384",
                    "2a864886f70d020b", "SHA512");

    private record BlockCipher(String name, int keyBits) {}

    private static final Map<String, BlockCipher> CIPHERS =
            Map.of(
                    "608648016503040102", new BlockCipher("AES", 128),
                    "608648016503040116", new BlockCipher("AES", 192),
                    "60864801650304012a", new BlockCipher("AES", 256),
                    "2a864886f70d0307", new BlockCipher("DESede", 192));

    private PrivateKeys() {}

    /** The first key of the file. */
    static PrivateKey read(PemFile file, String password) {
        List<PemFile.Block> blocks = file.blocks();
        PemFile.Block block =
                blocks.stream()
                        .filter(it -> it.label().endsWith("PRIVATE KEY"))
                        .findFirst()
                        .orElseThrow(
                                () -> file.problem("has no PRIVATE KEY" + file.whatItHas(blocks)));
        if (block.hasLegacyEncryption()) {
            throw unsupported(file, "is encrypted in OpenSSL's legacy way");
        }
        try {
            return switch (block.label()) {
                case "PRIVATE KEY" -> fromPkcs8(file, block.decoded());
                case "ENCRYPTED PRIVATE KEY" -> decrypted(file, block.decoded(), password);
                case "RSA PRIVATE KEY" ->
                        wrapped(file, RSA, new Der(NULL, new byte[0]), block.decoded());
                case "EC PRIVATE KEY" -> wrapped(file, EC, curve(block.decoded()), block.decoded());
                default -> throw unsupported(file, "has a " + block.label());
            };
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw file.problem("has a damaged " + block.label() + "; copy the file again");
        }
    }

    private static PrivateKey fromPkcs8(PemFile file, byte[] der) throws GeneralSecurityException {
        String algorithm =
                switch (Der.parse(der).part(1).part(0).hex()) {
                    case RSA -> "RSA";
                    case EC -> "EC";
                    default -> throw file.problem("has a kind of key other than RSA and EC");
                };
        return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(der));
    }

    /** PKCS#8 is a PKCS#1 or SEC1 key behind the name of its algorithm. */
    private static PrivateKey wrapped(PemFile file, String algorithm, Der parameters, byte[] key)
            throws GeneralSecurityException {
        Der pkcs8 =
                Der.sequence(
                        new Der(Der.INTEGER, new byte[1]),
                        Der.sequence(Der.oid(algorithm), parameters),
                        new Der(Der.OCTET_STRING, key));
        return fromPkcs8(file, pkcs8.encoded());
    }

    private static Der curve(byte[] sec1) {
        return Der.parse(sec1).parts().stream()
                .filter(part -> part.tag() == CURVE_FIELD)
                .findFirst()
                .orElseThrow(IllegalArgumentException::new)
                .part(0);
    }

    private static PrivateKey decrypted(PemFile file, byte[] der, String password) {
        if (password.isEmpty()) {
            throw file.problem("is encrypted; set its keyPassword");
        }
        Der scheme = Der.parse(der).part(0);
        byte[] encrypted = Der.parse(der).part(1).content();
        try {
            Cipher cipher =
                    scheme.part(0).hex().equals(PBES2)
                            ? pbes2(scheme.part(1), password.toCharArray())
                            : pbes1(new EncryptedPrivateKeyInfo(der), password.toCharArray());
            return fromPkcs8(file, cipher.doFinal(encrypted));
        } catch (NoSuchAlgorithmException | IOException e) {
            throw unsupported(file, "is encrypted with an algorithm that is not supported");
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw file.problem("can't be decrypted; check its keyPassword");
        }
    }

    private static Cipher pbes1(EncryptedPrivateKeyInfo info, char[] password)
            throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance(info.getAlgName());
        cipher.init(
                Cipher.DECRYPT_MODE,
                SecretKeyFactory.getInstance(info.getAlgName())
                        .generateSecret(new PBEKeySpec(password)),
                info.getAlgParameters());
        return cipher;
    }

    private static Cipher pbes2(Der parameters, char[] password) throws GeneralSecurityException {
        BlockCipher kind = CIPHERS.get(parameters.part(1).part(0).hex());
        if (kind == null || !parameters.part(0).part(0).hex().equals(PBKDF2)) {
            throw new NoSuchAlgorithmException();
        }
        Der derivation = parameters.part(0).part(1); // salt, iterations, [length], [digest]
        int iterations = new BigInteger(derivation.part(1).content()).intValue();
        Der last = derivation.part(derivation.parts().size() - 1);
        String digest = last.tag() == Der.SEQUENCE ? DIGESTS.get(last.part(0).hex()) : "SHA1";
        if (digest == null || iterations > MAX_ITERATIONS) {
            throw new NoSuchAlgorithmException();
        }
        var salted =
                new PBEKeySpec(password, derivation.part(0).content(), iterations, kind.keyBits());
        byte[] key =
                SecretKeyFactory.getInstance("PBKDF2WithHmac" + digest)
                        .generateSecret(salted)
                        .getEncoded();
        Cipher cipher = Cipher.getInstance(kind.name() + "/CBC/PKCS5Padding");
        cipher.init(
                Cipher.DECRYPT_MODE,
                new SecretKeySpec(key, kind.name()),
                new IvParameterSpec(parameters.part(1).part(1).content()));
        return cipher;
    }

    private static TlsException unsupported(PemFile file, String what) {
        return file.problem(
                what + "; convert it: openssl pkcs8 -topk8 -v2 aes256 -in OLD.key -out NEW.key");
    }
}
