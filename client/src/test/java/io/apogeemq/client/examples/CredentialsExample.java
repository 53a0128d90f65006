package io.apogeemq.client.examples;

import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.access.Credentials;
import java.nio.file.Path;

/** The program of the guide's page on credentials. */
final class CredentialsExample {
    private CredentialsExample() {}

    static Producer signingProducer(String nameServers, Path file) {
        Credentials user = Credentials.read(file);
        return Producer.builder().nameServers(nameServers).group("shop").credentials(user).build();
    }
}
