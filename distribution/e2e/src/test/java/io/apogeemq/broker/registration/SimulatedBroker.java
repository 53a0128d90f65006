package io.apogeemq.broker.registration;

import io.apogeemq.broker.config.BrokerIdentity;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.client.ClientConfig;
import io.apogeemq.remoting.client.RemotingClient;
import io.apogeemq.remoting.protocol.DataVersion;
import io.apogeemq.remoting.protocol.register.RegisterBrokerBody;
import io.apogeemq.remoting.protocol.register.TopicChanges;
import io.apogeemq.remoting.protocol.route.QueueData;
import io.apogeemq.remoting.protocol.route.TopicRouteData;
import io.apogeemq.remoting.protocol.topic.TopicConfigTable;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.transport.Connection;
import io.apogeemq.remoting.transport.EventLoops;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;

/**
 * A master as a NameServer sees it: a broker's own {@link NamesrvLink}, with its requests, timers and
 * retries, on a connection of its own. It has topics but no store, and nothing listens at its address.
 *
 * <p>Threads: safe for any thread; its state is confined to the scheduler.
 */
public final class SimulatedBroker implements AutoCloseable {
    private static final int FIRST_PORT = 20_000;
    private static final Duration PERIOD = Duration.ofSeconds(30);
    private static final Duration TIMEOUT = Duration.ofSeconds(24);

    private final String name;
    private final ScheduledExecutorService scheduler;
    private final Topics topics;
    private final RemotingClient client;
    private final NamesrvLink link;
    private volatile boolean isClosed;

    /** A broker that is not started. The scheduler has one thread. */
    public SimulatedBroker(
            int number,
            List<TopicConfig> initialTopics,
            String nameServer,
            EventLoops loops,
            ScheduledExecutorService scheduler) {
        this.name = "broker-" + number;
        this.scheduler = scheduler;
        this.topics = new Topics(initialTopics);
        this.client =
                new RemotingClient(
                        ClientConfig.DEFAULT, loops, ProcessorTable.NONE, new LostConnections());
        int port = FIRST_PORT + 2 * number;
        this.link =
                new NamesrvLink(
                        nameServer,
                        new BrokerIdentity(
                                "DefaultCluster",
                                name,
                                0,
                                "127.0.0.1",
                                port,
                                "127.0.0.1",
                                port + 1),
                        RegistrationConfig.of(List.of(nameServer), PERIOD, TIMEOUT),
                        topics,
                        client,
                        scheduler,
                        false,
                        () -> false);
    }

    public void start() {
        scheduler.execute(link::start);
    }

    /** Creates or changes a topic. */
    public void put(TopicConfig topic) {
        scheduler.execute(
                () -> {
                    topics.put(topic);
                    link.topicsChanged(List.of(topic));
                });
    }

    public boolean isRegistered() {
        return link.isRegistered();
    }

    /** Why its last registration failed; empty if it did not. */
    public String trouble() {
        return link.trouble();
    }

    /** Ends like a killed process, without unregistering. */
    @Override
    public void close() {
        isClosed = true;
        link.stop();
        client.close();
    }

    private final class LostConnections implements ConnectionListener {
        @Override
        public void onOpen(Connection connection) {}

        @Override
        public void onClose(Connection connection) {
            if (!isClosed) {
                scheduler.execute(link::registerSoon);
            }
        }
    }

    /** Keeps its encoded form, so that a thousand brokers on one thread can register at once. */
    private final class Topics extends RegistrationBody {
        private final Map<String, TopicConfig> byName = new HashMap<>();
        private DataVersion version = new DataVersion(0, System.currentTimeMillis(), 1);
        private byte[] encoded; // null after a change

        Topics(List<TopicConfig> initial) {
            super(name, null, null, System.currentTimeMillis()); // their users are overridden
            initial.forEach(topic -> byName.put(topic.topicName(), topic));
            encoded = encode();
        }

        void put(TopicConfig topic) {
            byName.put(topic.topicName(), topic);
            version = version.next(0, System.currentTimeMillis());
            encoded = null;
        }

        private byte[] encode() {
            return RegisterBrokerBody.of(TopicConfigTable.of(version, List.copyOf(byName.values())))
                    .toJson();
        }

        @Override
        DataVersion version() {
            return version;
        }

        @Override
        int topicCount() {
            return byName.size();
        }

        @Override
        byte[] full() {
            if (encoded == null) {
                encoded = encode();
            }
            return encoded;
        }

        @Override
        byte[] changes(Collection<String> names, DataVersion now) {
            long digest =
                    byName.values().stream()
                            .mapToLong(
                                    it ->
                                            TopicChanges.digestOf(
                                                    it.topicName(), QueueData.of(name, it)))
                            .sum();
            var changed = TopicConfigTable.of(now, names.stream().map(byName::get).toList());
            return new TopicChanges(changed, List.of(), digest).toJson();
        }

        @Override
        byte[] topic(String topicName) {
            TopicConfig topic = byName.get(topicName);
            var queues =
                    new QueueData(
                            name, topic.readQueueNums(), topic.writeQueueNums(), topic.perm(), 0);
            return TopicRouteData.of(List.of(queues), List.of()).toJson();
        }
    }
}
