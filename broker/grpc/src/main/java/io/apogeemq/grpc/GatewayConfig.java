package io.apogeemq.grpc;

import io.apogeemq.common.access.Credentials;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.Supplier;

/**
 * What a gateway needs to know of the broker in whose process it runs.
 *
 * @param address to listen on; port 0 for any free one
 * @param maxMessageBytes of a body
 * @param advertisedAddress of the broker, as routes have it
 * @param localAddress at which this process reaches the broker, also when the advertised one is a mapped port
 * @param nameServers called from any thread
 * @param credentials with which servers sign their requests to each other
 */
public record GatewayConfig(
        InetSocketAddress address,
        int maxMessageBytes,
        String advertisedAddress,
        String localAddress,
        Supplier<List<String>> nameServers,
        Credentials credentials) {}
