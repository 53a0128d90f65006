package io.apogeemq.console.broker;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class SecretsTest {
    @Test
    void masksCredentialsAmongTheSettingsOfAnyBroker() {
        for (String key :
                List.of(
                        "initAuthenticationUser",
                        "innerClientAuthenticationCredentials",
                        "objectStoreSecretKey",
                        "metricsGrpcExporterHeader")) {
            assertEquals("******", BrokerPages.masked(key, "abc"), key);
        }
        assertEquals("******", BrokerPages.masked("target", "https://user:abc@host.test"));
        assertEquals("", BrokerPages.masked("objectStoreSecretKey", ""));
        assertEquals("10911", BrokerPages.masked("listenPort", "10911"));
    }
}
