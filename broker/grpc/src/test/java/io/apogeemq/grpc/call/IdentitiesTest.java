package io.apogeemq.grpc.call;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.remoting.protocol.Forwarded;
import io.grpc.Metadata;
import java.net.InetAddress;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IdentitiesTest {
    private final Identities identities = new Identities(InetAddress.getLoopbackAddress());

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "MQv2-HMAC-SHA1 Credential=alice, SignedHeaders=x-mq-date-time, Signature=0AF | alice | 0AF",
                "MQv2-HMAC-SHA1 Credential=alice/eu/ons,SignedHeaders=x-mq-date-time,Signature=0af | alice | 0af",
                "MQv2-HMAC-SHA1 Credential=alice | alice | ''",
                "MQv2-HMAC-SHA1 Credential=, Signature=0AF | '' | ''",
                "Bearer token | '' | ''"
            })
    void readsKeyAndSignature(String header, String accessKey, String signature) {
        identities.of(headers("Credential=earlier, Signature=11"));

        Forwarded identity = identities.of(headers(header));

        assertEquals(accessKey, identity.accessKey());
        assertEquals(signature, identity.signature());
    }

    @Test
    void anUnsignedCallInheritsNothingFromItsConnection() {
        identities.of(headers("Credential=alice, Signature=11"));

        assertEquals("", identities.of(new Metadata()).accessKey());
    }

    private static Metadata headers(String authorization) {
        Metadata headers = new Metadata();
        headers.put(
                Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), authorization);
        headers.put(
                Metadata.Key.of("x-mq-date-time", Metadata.ASCII_STRING_MARSHALLER),
                "20260301T120000Z");
        return headers;
    }
}
