package io.apogeemq.admin.output;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SecretsTest {
    @Test
    void masksCredentialsAmongTheSettingsOfAnyBroker() {
        for (String key :
                List.of(
                        "initAuthenticationUser",
                        "innerClientAuthenticationCredentials",
                        "objectStoreSecretKey",
                        "metricsGrpcExporterHeader")) {
            assertEquals("******", Secrets.masked(key, "abc"), key);
        }
        assertEquals("******", Secrets.masked("target", "https://user:abc@host.test"));
        assertEquals("", Secrets.masked("objectStoreSecretKey", ""));
        assertEquals("10911", Secrets.masked("listenPort", "10911"));
        assertEquals("12", Secrets.masked("minPasswordLength", "12"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "GET https://user:hush@host.test/a failed",
                "https://hush@host.test",
                "https://user:a/b@hush@host.test",
                "target=user:hush@host.test:4317",
                "https://host.test/?a=b&api_key=hush",
                "{\"username\":\"root\",\"password\":\"two hush\"}",
                "{\"message\":\"{\\\"secretKey\\\":\\\"hush\\\"}\"}",
                "  secretKey: hush",
                "-Dtls.server.keyPassword=hush",
                "Authorization: Bearer hush"
            })
    void masksASecretInALineAndKeepsTheNextLine(String line) {
        String masked = Secrets.maskedIn(line + "\nnext");

        assertFalse(masked.contains("hush"), masked);
        assertTrue(masked.endsWith("\nnext"), masked);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "consumer joined clientId=192.0.2.1@4711#1 peer=192.0.2.1:50000",
                "authorizationEnabled=true",
                "too many wrong passwords user=billing",
                "broker-a#0@192.0.2.1:10911",
                "Metrics: http://192.0.2.1:5557/metrics"
            })
    void keepsOrdinaryLines(String line) {
        assertEquals(line, Secrets.maskedIn(line));
    }
}
