package io.apogeemq.node;

import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.broker.config.GrpcKeys;
import io.apogeemq.broker.config.MetricsKeys;
import io.apogeemq.common.config.ConfigValues;
import io.apogeemq.node.ClusterPlan.ReplicaSet;
import io.apogeemq.remoting.server.ExporterKeys;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.Socket;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Tries a node's addresses at its start, so that each mistake gets one sentence. Threads: may block. */
public final class NodeNetwork {
    private static final int CONNECT_MILLIS = 1000;

    private final NodeSettings node;

    public NodeNetwork(NodeSettings node) {
        this.node = node;
    }

    /**
     * An address that no interface has may be a public one that is mapped to this machine.
     *
     * @throws ConfigException if this machine is another node
     */
    public void checkMachine(Consumer<String> warn) {
        if (node.given().isSet(BrokerConfigKeys.BIND_ADDRESS)) {
            return;
        }
        InetAddress own = new InetSocketAddress(node.name(), 0).getAddress();
        if (own != null && own.isLoopbackAddress() && !node.bindAddress().equals(node.name())) {
            warn.accept(
                    "'%s' is %s on this machine, so the offset ids of its messages lead nowhere; give it the machine's address in /etc/hosts"
                            .formatted(node.name(), own.getHostAddress()));
        }
        if (isThisMachine(node.name())) {
            return;
        }
        Optional<String> other = otherNodeHere();
        if (other.isPresent()) {
            throw node.given()
                    .refusal(
                            NodeKeys.NODE_NAME,
                            "this machine is '"
                                    + other.get()
                                    + "', so start it with the folder of that node");
        }
        warn.accept(
                "'"
                        + node.name()
                        + "' is no address of this machine; if it is mapped to one, set bindAddress=0.0.0.0 to silence this");
    }

    /** The node that this machine is according to DNS, unless that is the right one or can't be told. */
    public Optional<String> otherNodeHere() {
        return node.given().isSet(BrokerConfigKeys.BIND_ADDRESS) || isThisMachine(node.name())
                ? Optional.empty()
                : node.plan().nodes().stream().filter(NodeNetwork::isThisMachine).findFirst();
    }

    private static boolean isThisMachine(String host) {
        try {
            for (InetAddress address : InetAddress.getAllByName(host)) {
                if (address.isLoopbackAddress()
                        || NetworkInterface.getByInetAddress(address) != null) {
                    return true;
                }
            }
            return false;
        } catch (IOException unknown) {
            return false;
        }
    }

    /**
     * A broker listens only when it has its role, which is too late to end the start.
     *
     * @throws UncheckedIOException for the first port that is taken
     */
    public void requireFreePorts() {
        ConfigValues shared = node.shared();
        requireFree(ClusterPlan.NAME_SERVER_PORT, "the NameServer");
        if (node.controller().isPresent()) {
            requireFree(ClusterPlan.CONTROLLER_PORT, "the controller");
        }
        for (ReplicaSet set : node.sets()) {
            requireFree(set.port(), set.brokerName());
            requireFree(set.port() + 1, "the replication of " + set.brokerName());
            requireFree(set.port() - 2, "the VIP channel of " + set.brokerName());
        }
        requireFree(shared.intOf(GrpcKeys.PORT), "the gateway");
        requireFree(node.given().intOf(NodeKeys.CONSOLE_PORT), "the console");
        if (ExporterKeys.isEnabled(shared)) {
            requireFree(
                    ExporterKeys.host(shared),
                    shared.intOf(MetricsKeys.PORT),
                    "the exporter of metrics");
        }
    }

    private void requireFree(int port, String user) {
        requireFree(node.bindAddress(), port, user);
    }

    private static void requireFree(String host, int port, String user) {
        if (port <= 0) {
            return;
        }
        try (var socket = new Socket()) {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(host, port));
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "%s cannot listen on %s:%s (%s); stop the process that uses the port, or give this node its own bindAddress"
                            .formatted(user, host, port, e.getMessage()),
                    e);
        }
    }

    /** A sentence for each other node that can't be reached now. */
    public List<String> unreachablePeers() {
        return node.plan().nodes().parallelStream()
                .filter(peer -> !peer.equals(node.name()))
                .flatMap(peer -> problemWith(peer).stream())
                .toList();
    }

    private static Optional<String> problemWith(String peer) {
        var address = new InetSocketAddress(peer, ClusterPlan.NAME_SERVER_PORT);
        try (var socket = new Socket()) {
            socket.connect(address, CONNECT_MILLIS);
            return Optional.empty();
        } catch (IOException e) {
            String why = address.isUnresolved() ? "DNS does not know the name" : e.getMessage();
            return Optional.of(
                    "node '%s' can't be reached on port %s yet (%s); this node keeps trying"
                            .formatted(peer, address.getPort(), why));
        }
    }
}
