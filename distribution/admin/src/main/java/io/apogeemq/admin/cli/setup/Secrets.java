package io.apogeemq.admin.cli.setup;

import io.apogeemq.common.access.Credentials;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Collection;
import java.util.HexFormat;

/**
 * What all nodes of a cluster keep secret.
 *
 * @param passwordKey encrypts the passwords that brokers store; in Base64
 */
record Secrets(Credentials admin, Credentials servers, String passwordKey) {
    private static final SecureRandom RANDOM = new SecureRandom();

    /** @param taken the names of users that the cluster will get */
    static Secrets generate(Collection<String> taken) {
        return new Secrets(
                new Credentials(unused("admin", taken), password()),
                new Credentials(unused("servers", taken), password()),
                Base64.getEncoder().encodeToString(random(32)));
    }

    private static String unused(String name, Collection<String> taken) {
        return taken.contains(name) ? unused("nodes-" + name, taken) : name;
    }

    static String password() {
        return HexFormat.of().formatHex(random(24));
    }

    private static byte[] random(int count) {
        byte[] bytes = new byte[count];
        RANDOM.nextBytes(bytes);
        return bytes;
    }

    @Override
    public String toString() {
        return "the secrets of a cluster";
    }
}
