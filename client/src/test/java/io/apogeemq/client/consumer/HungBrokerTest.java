package io.apogeemq.client.consumer;

import static org.awaitility.Awaitility.await;

import io.apogeemq.client.connection.ClientConnections;
import io.apogeemq.common.Live;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.server.RemotingServer;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.server.ServerConfig;
import io.apogeemq.remoting.transport.EventLoops;
import java.time.Duration;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A broker that does not tell its offsets, beside one that works. */
@Live
class HungBrokerTest {
    private static final Set<String> TOPICS = Set.of("invoices", "orders", "payments");

    private final ScriptedBroker broker = new ScriptedBroker();
    private final EventLoops loops = new EventLoops("hung-io", 1, EventLoops.Transport.AUTO);
    private final Queue<Reply> unanswered = new ConcurrentLinkedQueue<>();
    private volatile boolean hangs = true;
    private final RemotingServer hung =
            new RemotingServer(
                    ServerConfig.onPort(0),
                    loops,
                    ProcessorTable.builder()
                            .on(RequestCode.HEART_BEAT, HungBrokerTest::refuse)
                            .on(RequestCode.QUERY_CONSUMER_OFFSET, this::hang)
                            .build(),
                    ConnectionListener.NONE);

    @AfterEach
    void stop() {
        hung.close();
        loops.close();
        broker.close();
    }

    @Test
    void holdsUpItsOwnQueuesOnly() {
        hung.start();
        broker.addBroker("hung", "127.0.0.1:" + hung.port());
        Set<String> consumed = ConcurrentHashMap.newKeySet();
        try (ClientConnections connections =
                ClientConnections.builder()
                        .nameServers(broker.address())
                        .requestTimeout(Duration.ofMinutes(1)) // so that no wait ends by itself
                        .build()) {
            PushConsumer.Builder builder =
                    PushConsumer.builder()
                            .connections(connections)
                            .group("billing")
                            .consumeFrom(ConsumeFrom.CONSUME_FROM_FIRST_OFFSET)
                            .timings(TestTimings.FAST)
                            .listener(
                                    message -> {
                                        consumed.add(message.topic());
                                        return ConsumeResult.SUCCESS;
                                    });
            for (String topic : TOPICS) {
                broker.addTopic(topic, 1);
                broker.send(topic, 0, 1);
                builder.subscribe(topic);
            }

            PushConsumer consumer = builder.build();

            try {
                await().until(() -> consumed.equals(TOPICS));
            } finally {
                hangs = false;
                unanswered.forEach(reply -> refuse(null, reply));
                consumer.close();
            }
        }
    }

    private void hang(RemotingCommand request, Reply reply) {
        unanswered.add(reply);
        if (!hangs) {
            refuse(request, reply);
        }
    }

    private static void refuse(RemotingCommand request, Reply reply) {
        reply.fail(1, "as scripted");
    }
}
