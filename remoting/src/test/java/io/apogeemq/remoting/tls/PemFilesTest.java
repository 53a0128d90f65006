package io.apogeemq.remoting.tls;

import static io.apogeemq.common.SkipReasons.NOT_SHOWN;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.abort;

import io.apogeemq.common.Live;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Certificates and keys as OpenSSL writes them and as editors save them. */
@Live
class PemFilesTest {
    private static final String PASSWORD = "s3cret";

    @TempDir private static Path folder;
    private static KeyFiles ec;
    private static KeyFiles rsa;

    @BeforeAll
    static void issue() {
        TestAuthority team = new TestAuthority(folder, "ca").intermediate("team");
        ec = team.issue("ec");
        rsa = team.issueRsa("rsa");
    }

    @ParameterizedTest
    @CsvSource({
        "rsa, pkey -traditional",
        "rsa, pkey -text",
        "rsa, pkcs8 -topk8 -v2 aes256",
        "ec,  pkey -traditional",
        "ec,  pkcs8 -topk8 -v2 aes128 -v2prf hmacWithSHA1",
        "ec,  pkcs8 -topk8 -v2 des3",
        "ec,  pkcs8 -topk8 -v1 PBE-SHA1-3DES"
    })
    void readsTheKeysOfOpenssl(String kind, String command) throws Exception {
        KeyFiles keys = kind.equals("rsa") ? rsa : ec;

        Identity identity = read(keys.certificate(), openssl(keys.key(), command), PASSWORD);

        assertEquals("CN=" + kind, identity.toString());
    }

    @ParameterizedTest
    @CsvSource({
        "pkcs8 -topk8,              '',     is encrypted; set its keyPassword",
        "pkcs8 -topk8,              wrong,  check its keyPassword",
        "pkcs8 -topk8 -scrypt,      s3cret, convert it: openssl pkcs8",
        "pkey -traditional -aes256, s3cret, convert it: openssl pkcs8",
        "pkey -outform DER,         '',     seems to be DER",
        "pkey -pubout,              '',     'has no PRIVATE KEY, but a PUBLIC KEY'"
    })
    void saysWhyAKeyCannotBeUsed(String command, String password, String problem) throws Exception {
        Path key = openssl(ec.key(), command);

        String message = problem(ec.certificate(), key, password);

        assertTrue(message.contains(problem) && message.contains(key.toString()), message);
        assertFalse(message.contains(PASSWORD), message);
    }

    @Test
    void readsOneFileWithEverythingInAnyOrderAndEncoding() throws IOException {
        String[] certificates = Files.readString(ec.certificate()).split("(?=-----BEGIN)", -1);
        String text =
                "Bag Attributes\n" + certificates[1] + Files.readString(ec.key()) + certificates[0];
        for (byte[] saved :
                List.of(
                        text.getBytes(UTF_16),
                        ('\uFEFF' + text.replace("\n", "\r\n")).getBytes(UTF_8),
                        text.indent(4).getBytes(UTF_8),
                        text.replace("\n", "\\n").getBytes(UTF_8))) {
            Path file = Files.write(folder.resolve("all.pem"), saved);

            assertEquals(
                    List.of("CN=ec", "CN=team"),
                    read(file, file, "").chain().stream()
                            .map(it -> it.getSubjectX500Principal().getName())
                            .toList());
        }
    }

    @Test
    void saysWhichFileIsTheWrongOne() throws IOException {
        Path empty = Files.writeString(folder.resolve("empty.pem"), "");

        assertTrue(problem(ec.key(), ec.certificate(), "").endsWith("but a PRIVATE KEY"));
        assertTrue(problem(ec.certificate(), rsa.key(), "").contains("is not the key of"));
        assertTrue(problem(empty, ec.key(), "").endsWith("it is empty"));
        assertTrue(problem(folder, ec.key(), "").contains("can't be read"));
    }

    @Property(tries = 150)
    void aDamagedFileIsReadOrRefusedWithAReason(
            @ForAll boolean inKey, @ForAll @IntRange(max = 400) int place, @ForAll byte value)
            throws GeneralSecurityException {
        Identity whole = Certificates.generate();
        byte[] certificate = whole.certificate().getEncoded();
        byte[] key = whole.key().getEncoded();
        byte[] damaged = inKey ? key : certificate;
        damaged[place % damaged.length] = value;

        try {
            Identity read =
                    Identity.of(
                            new PemFile(
                                    Path.of("a"), TestAuthority.pem("CERTIFICATE", certificate)),
                            new PemFile(Path.of("b"), TestAuthority.pem("PRIVATE KEY", key)),
                            "");
            assertEquals(1, read.chain().size());
        } catch (TlsException e) {
            assertTrue(e.getMessage().matches("'[ab]' .*"), e.getMessage());
        }
    }

    private static Identity read(Path certificate, Path key, String password) {
        return Identity.of(PemFile.read(certificate), PemFile.read(key), password);
    }

    private static String problem(Path certificate, Path key, String password) {
        return assertThrows(TlsException.class, () -> read(certificate, key, password))
                .getMessage();
    }

    private static Path openssl(Path key, String command) throws IOException, InterruptedException {
        Path out = Files.createTempFile(folder, "openssl", ".key");
        var words = new ArrayList<>(List.of(("openssl " + command).split(" ", -1)));
        words.addAll(List.of("-in", key.toString(), "-out", out.toString()));
        words.addAll(List.of("-passout", "pass:" + PASSWORD));
        Process process;
        try {
            process = new ProcessBuilder(words).redirectErrorStream(true).start();
        } catch (IOException e) {
            return abort(NOT_SHOWN + "needs openssl on the PATH");
        }
        String output = new String(process.getInputStream().readAllBytes(), ISO_8859_1);
        assertEquals(0, process.waitFor(), output);
        return out;
    }
}
