package io.apogeemq.namesrv.route;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.apogeemq.remoting.protocol.route.BrokerData;
import io.apogeemq.remoting.protocol.route.TopicRouteData;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Encodes a route as {@link TopicRouteData} does, by joining parts that were encoded once for each
 * broker. A cache of whole routes would take most of the heap, and be of no use when it is needed:
 * while a thousand brokers register, each of them changes the largest routes.
 *
 * <p>Threads: stateless.
 */
final class RouteJson {
    private static final Envelope PLAIN = Envelope.of(TopicRouteData.of(List.of(), List.of()));

    /** A route without brokers and queues, and where in it those belong. */
    private record Envelope(byte[] json, int brokersAt, int queuesAt) {

        static Envelope of(TopicRouteData empty) {
            byte[] json = empty.toJson(); // has no integer keys, so it suits both forms
            String text = new String(json, ISO_8859_1);
            return new Envelope(json, inside(text, "brokerDatas"), inside(text, "queueDatas"));
        }

        private static int inside(String text, String emptyArray) {
            String member = '"' + emptyArray + "\":[]";
            return text.indexOf(member) + member.length() - 1;
        }
    }

    private RouteJson() {}

    /**
     * @param isStandard false for clients older than 4.9.4: broker ids without quotes
     */
    static byte[] of(
            TopicPlacement topic, RouteSnapshot snapshot, RouteView view, boolean isStandard) {
        byte[][] brokers = new byte[topic.brokerCount()][];
        byte[][] queues = new byte[brokers.length][];
        Map<String, List<String>> filterServers = new HashMap<>();
        for (int i = 0; i < brokers.length; i++) {
            TopicOnBroker placed = topic.broker(i);
            if (placed.mapping().isPresent()) { // static topics are rare, and have integer keys
                TopicRouteData route = snapshot.route(topic, view);
                return isStandard ? route.toJson() : route.toBareKeyJson();
            }
            EncodedGroup encoded = snapshot.requireEncodedGroup(placed.brokerName());
            BrokerGroup group = encoded.group();
            Optional<BrokerData> acting =
                    view.withSlaveAsMaster(topic.topic(), group, placed, snapshot);
            brokers[i] =
                    acting.isPresent()
                            ? EncodedGroup.encode(acting.get(), isStandard)
                            : encoded.json(isStandard);
            queues[i] = placed.json();
            filterServers.putAll(group.filterServers());
        }
        return join(envelope(view.orderConf(), filterServers), brokers, queues);
    }

    private static Envelope envelope(String orderConf, Map<String, List<String>> filterServers) {
        return orderConf.isEmpty() && filterServers.isEmpty()
                ? PLAIN
                : Envelope.of(
                        new TopicRouteData(
                                orderConf, List.of(), List.of(), filterServers, Map.of()));
    }

    private static byte[] join(Envelope envelope, byte[][] brokers, byte[][] queues) {
        byte[] around = envelope.json();
        ByteBuffer out = ByteBuffer.allocate(around.length + bytes(brokers) + bytes(queues));
        out.put(around, 0, envelope.brokersAt());
        putElements(brokers, out);
        out.put(around, envelope.brokersAt(), envelope.queuesAt() - envelope.brokersAt());
        putElements(queues, out);
        out.put(around, envelope.queuesAt(), around.length - envelope.queuesAt());
        return out.array();
    }

    private static int bytes(byte[][] elements) {
        int bytes = elements.length - 1; // commas
        for (byte[] element : elements) {
            bytes += element.length;
        }
        return bytes;
    }

    private static void putElements(byte[][] elements, ByteBuffer out) {
        out.put(elements[0]);
        for (int i = 1; i < elements.length; i++) {
            out.put((byte) ',').put(elements[i]);
        }
    }
}
