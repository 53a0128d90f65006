package io.apogeemq.common.access;

import static java.nio.charset.StandardCharsets.UTF_16;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.Chars;
import net.jqwik.api.constraints.StringLength;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CredentialsTest {
    private static final Credentials ORDERS = new Credentials("orders", "s3cr3t");

    @TempDir Path directory;

    @Test
    void readsYamlAndPropertiesAsPeopleWriteThem() throws IOException {
        for (String text :
                List.of(
                        "# Licensed to ...\n\naccessKey: orders\nsecretKey: s3cr3t\n",
                        "---\naccessKey: \"orders\" # who\r\nsecretKey: 's3cr3t'  \r\n",
                        "\uFEFFaccessKey=orders\nregion=eu\nsecretKey = s3cr3t # new",
                        "  ACCESS_KEY: orders\n  \"secret-key\": s3cr3t")) {
            assertEquals(ORDERS, Credentials.read(file(text)), text);
        }
        Path wide = directory.resolve("wide.yml");
        Files.writeString(wide, "accessKey: orders\nsecretKey: s3cr3t", UTF_16);
        assertEquals(ORDERS, Credentials.read(wide));
        assertEquals(Credentials.NONE, Credentials.readOrNone(file("# accessKey: orders\n")));
        assertEquals(
                new Credentials("a", "b#c", "t"),
                Credentials.read(file("accessKey: a\nsecretKey: b#c\nsecurityToken: t")));
    }

    @Property(tries = 200, seed = "22")
    void singleQuotesKeepAnySecret(
            @ForAll
                    @StringLength(min = 1, max = 12)
                    @Chars({'a', 'u', ' ', '#', '\\', '\'', '"', ':', '=', '/', '密'})
                    String secret)
            throws IOException {
        Path file = Files.createTempFile("credentials", ".yml");
        try {
            Files.writeString(file, "secretKey: '" + secret.replace("'", "''") + "'\naccessKey: a");

            assertEquals(secret, Credentials.read(file).secretKey());
        } finally {
            Files.delete(file);
        }
    }

    @Test
    void aMistakeNamesItsLineAndNeverTheSecret() throws IOException {
        for (String second :
                List.of(
                        "s3cr3t",
                        "  s3cr3t in a second line",
                        "secretKey: s3cr3t\\x",
                        "secretKey: \"s3cr3t",
                        "secretKey: |\n  s3cr3t",
                        "accessKey: s3cr3t")) {
            String message = refusal(file("accessKey: orders\n" + second));

            assertTrue(message.contains("tools.yml', line 2: "), message);
            assertFalse(message.contains("s3cr3t"), message);
        }
        assertTrue(refusal(file("")).contains("neither accessKey nor secretKey"));
        assertTrue(refusal(file("accessKey: orders")).contains("has no secretKey"));
        assertTrue(refusal(directory.resolve("none")).endsWith("none': not found"));
        assertTrue(refusal(file("#".repeat(70_000))).contains("64 KiB"));
    }

    @Test
    void theKeysOfTheEnvironmentComeBeforeItsFile() throws IOException {
        String file = file("accessKey: a\nsecretKey: b").toString();

        assertEquals(Credentials.NONE, Credentials.fromEnvironment(Map.of()));
        assertEquals(
                new Credentials("a", "b"),
                Credentials.fromEnvironment(Map.of("ROCKETMQ_CREDENTIALS_FILE", file)));
        assertEquals(
                ORDERS,
                Credentials.fromEnvironment(
                        Map.of(
                                "ROCKETMQ_CREDENTIALS_FILE", file,
                                "ROCKETMQ_ACCESS_KEY", "orders",
                                "ROCKETMQ_SECRET_KEY", "s3cr3t\n")));
        assertThrows(
                IllegalArgumentException.class,
                () -> Credentials.fromEnvironment(Map.of("ROCKETMQ_ACCESS_KEY", "orders")));
    }

    @Test
    void printsNeitherSecretNorToken() {
        assertEquals("credentials of 'a'", new Credentials("a", "s3cr3t", "token").toString());
    }

    private Path file(String text) throws IOException {
        return Files.writeString(directory.resolve("tools.yml"), text);
    }

    private static String refusal(Path file) {
        return assertThrows(IllegalArgumentException.class, () -> Credentials.read(file))
                .getMessage();
    }
}
