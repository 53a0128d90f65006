package io.apogeemq.e2e.access;

import io.apogeemq.common.access.Credentials;
import io.apogeemq.remoting.tls.KeyFiles;
import io.apogeemq.remoting.tls.TestAuthority;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Settings of a server, built from parts. Immutable. */
record Settings(Map<String, String> values) {
    static final Credentials ADMIN =
            new Credentials("administrator", "secret-of-the-administrator");
    static final Credentials INNER = new Credentials("servers", "secret-of-the-servers");
    static final Credentials APP = new Credentials("application", "secret-of-the-application");

    static final Settings NONE = new Settings(Map.of());

    /** Access control with the users of 5.x, in the words of RocketMQ. */
    static final Settings USERS =
            NONE.with("authenticationEnabled", "true")
                    .with("authorizationEnabled", "true")
                    .with(
                            "initAuthenticationUser",
                            "{\"username\":\"%s\",\"password\":\"%s\"}"
                                    .formatted(ADMIN.accessKey(), ADMIN.secretKey()))
                    .signingAs(INNER);

    /** What Apache's broker needs beside that. */
    static final Settings APACHE_USERS =
            USERS.with(
                            "authenticationMetadataProvider",
                            "org.apache.rocketmq.auth.authentication.provider.LocalAuthenticationMetadataProvider")
                    .with(
                            "authorizationMetadataProvider",
                            "org.apache.rocketmq.auth.authorization.provider.LocalAuthorizationMetadataProvider");

    /** A busy machine must not cause an election, or drop a slave. */
    static final Settings PATIENT =
            NONE.with("controllerHeartBeatTimeoutMills", "60000")
                    .with("haMaxTimeSlaveNotCatchup", "1m");

    Settings with(String key, String value) {
        return and(Map.of(key, value));
    }

    Settings and(Settings more) {
        return and(more.values);
    }

    Settings and(Map<String, String> more) {
        Map<String, String> all = new TreeMap<>(values);
        all.putAll(more);
        return new Settings(all);
    }

    Settings signingAs(Credentials inner) {
        return with("innerClientAuthenticationCredentials", json(inner));
    }

    Settings enforcingTls(TestAuthority authority, KeyFiles own) {
        return and(authority.settings(own)).with("tls.server.mode", "enforcing");
    }

    /** Options for the JVM of Apache's client, with which it verifies servers. */
    static List<String> tlsOfApache(TestAuthority authority) {
        return List.of(
                // It runs on our Netty here, which unlike its own wants a host name that it never
                // gives.
                "-Dio.netty.handler.ssl.defaultEndpointVerificationAlgorithm=NONE",
                "-Dtls.enable=true",
                "-Dtls.test.mode.enable=false",
                "-Dtls.client.authServer=true",
                "-Dtls.client.trustCertPath=" + authority.certificate());
    }

    static String json(Credentials credentials) {
        return "{\"accessKey\":\"%s\",\"secretKey\":\"%s\"}"
                .formatted(credentials.accessKey(), credentials.secretKey());
    }

    List<String> words() {
        return values.entrySet().stream().map(it -> it.getKey() + '=' + it.getValue()).toList();
    }
}
