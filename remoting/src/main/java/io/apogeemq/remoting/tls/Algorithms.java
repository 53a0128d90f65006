package io.apogeemq.remoting.tls;

import java.util.List;

/** Versions of TLS and cipher suites, by their names in Java, the preferred ones first. */
record Algorithms(List<String> protocols, List<String> ciphers) {
    /** The old ones may be in files of RocketMQ. The default suites do not work with them. */
    static final List<String> KNOWN_PROTOCOLS = List.of("TLSv1.3", "TLSv1.2", "TLSv1.1", "TLSv1");

    /** Only suites with forward secrecy and authenticated encryption; AES-128 is the cheapest. */
    static final Algorithms DEFAULT =
            new Algorithms(
                    List.of("TLSv1.3", "TLSv1.2"),
                    List.of(
                            "TLS_AES_128_GCM_SHA256",
                            "TLS_AES_256_GCM_SHA384",
                            "TLS_CHACHA20_POLY1305_SHA256",
                            "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
                            "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
                            "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
                            "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384",
                            "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256",
                            "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256"));
}
