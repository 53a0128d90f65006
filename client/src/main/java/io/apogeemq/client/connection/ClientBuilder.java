package io.apogeemq.client.connection;

import static java.util.Objects.requireNonNull;

import io.apogeemq.common.access.Credentials;
import io.apogeemq.remoting.tls.ClientTls;
import java.util.Optional;

/**
 * The settings that producers and consumers share: their group, and how they reach the servers.
 *
 * <p>Each builder overrides the setters that it had in earlier releases, because compiled programs name their result type.
 *
 * <p>Threads: confined to its creator.
 *
 * @param <B> the builder itself
 */
public abstract class ClientBuilder<B extends ClientBuilder<B>> {
    private final ClientConnections.Builder own = ClientConnections.builder();
    private Optional<ClientConnections> shared = Optional.empty();
    private String group = "";

    protected ClientBuilder() {}

    /** Addresses of the NameServers, {@code host:port;host:port}; see {@link ClientConnections.Builder#nameServers}. */
    public B nameServers(String addresses) {
        own.nameServers(addresses);
        return self();
    }

    /** See {@link ClientConnections.Builder#credentials(Credentials)}. */
    public B credentials(Credentials credentials) {
        own.credentials(credentials);
        return self();
    }

    /** See {@link ClientConnections.Builder#tls}. */
    public B tls(ClientTls settings) {
        own.tls(settings);
        return self();
    }

    /** Connections shared with other consumers and producers; the application closes them last. */
    public B connections(ClientConnections connections) {
        shared = Optional.of(connections);
        return self();
    }

    /** The producer group or consumer group: one name for all instances of the application. */
    public B group(String name) {
        group = requireNonNull(name, "name");
        return self();
    }

    protected final String groupName() {
        return group;
    }

    /** The shared connections, or new ones whose threads have this name. */
    protected final ClientConnections connect(String name) {
        return own.name(name).buildUnless(shared);
    }

    protected final boolean ownsConnections() {
        return shared.isEmpty();
    }

    @SuppressWarnings("unchecked") // B is the subclass
    protected final B self() {
        return (B) this;
    }
}
