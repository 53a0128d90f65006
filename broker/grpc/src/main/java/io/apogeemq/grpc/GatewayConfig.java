package io.apogeemq.grpc;

import io.apogeemq.common.access.Credentials;
import io.apogeemq.grpc.cluster.BrokerTrust.Demand;
import io.apogeemq.remoting.access.ClientAddresses;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * What a gateway needs to know of its process and its cluster.
 *
 * @param address to listen on; port 0 for any free one
 * @param sharedAddress where it serves gRPC too, and gives routes to remoting clients
 * @param maxMessageBytes of a body, at the moment; called from io threads
 * @param broker in this process, if there is one
 * @param cluster whose brokers it prefers for a call that names no topic, if it has no broker
 * @param nameServers called from any thread
 * @param credentials with which servers sign their requests to each other
 * @param demand what a broker must check before it gets the requests of clients
 * @param clients whose requests also go to a broker without access control
 */
public record GatewayConfig(
        InetSocketAddress address,
        Optional<InetSocketAddress> sharedAddress,
        IntSupplier maxMessageBytes,
        Optional<Broker> broker,
        String cluster,
        Supplier<List<String>> nameServers,
        Credentials credentials,
        Demand demand,
        ClientAddresses clients) {
    /**
     * @param isListedAs whether an address of a route means this broker
     * @param localAddress at which this process reaches it, also when the advertised one is a mapped port
     */
    public record Broker(Predicate<String> isListedAs, String localAddress) {
        public Broker(String advertisedAddress, String localAddress) {
            this(advertisedAddress::equals, localAddress);
        }
    }

    /** Of a gateway in the process of a broker. */
    public GatewayConfig(
            InetSocketAddress address,
            IntSupplier maxMessageBytes,
            Broker broker,
            Supplier<List<String>> nameServers,
            Credentials credentials,
            ClientAddresses clients) {
        this(
                address,
                Optional.empty(),
                maxMessageBytes,
                Optional.of(broker),
                "",
                nameServers,
                credentials,
                Demand.NOTHING,
                clients);
    }

    /** The address to connect to for an address of a route. */
    String dialled(String listed) {
        return broker.isPresent() && broker.get().isListedAs().test(listed)
                ? broker.get().localAddress()
                : listed;
    }
}
