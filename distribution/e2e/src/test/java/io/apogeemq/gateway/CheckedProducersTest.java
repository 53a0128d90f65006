package io.apogeemq.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;

import apache.rocketmq.v2.EndTransactionRequest;
import apache.rocketmq.v2.MessageType;
import apache.rocketmq.v2.TransactionResolution;
import apache.rocketmq.v2.TransactionSource;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.client.producer.TransactionProducer;
import io.apogeemq.client.producer.TransactionState;
import io.apogeemq.common.Live;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.grpc.Gateway;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which producer of a shared group is asked about a transaction. */
@Live
class CheckedProducersTest {
    private GatewayCluster cluster;
    private BrokerServer broker;

    @BeforeEach
    void start(@TempDir Path directory) {
        cluster = new GatewayCluster(directory, Credentials.NONE);
        broker =
                cluster.master(
                        "a",
                        "transactionTimeOut=0",
                        "transactionCheckInterval=100",
                        "transactionCheckMax=10000");
        cluster.topic("Orders", 1, broker);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void anotherApplicationRollsNothingBack() {
        cluster.topic("Bills", 1, broker);
        try (TransactionProducer bills = application("Bills")) {
            leaveOpen(bills, "Bills");
            try (TransactionProducer orders = application("Orders")) {
                for (int i = 0; i < 4; i++) {
                    leaveOpen(orders, "Orders");
                }
                cluster.awaitStored("Orders", 4);
            }

            try (var dying = cluster.servers.transactions(any -> TransactionState.UNKNOWN)) {
                leaveOpen(dying, "Orders");
            }

            giveUpAfterThreeQuestions();
            cluster.awaitStored(TopicName.TRANSACTION_CHECK_EXHAUSTED, 1);
        }
    }

    @Test
    void anSdkIsAskedFirstAlsoIfItsStreamIsAtAnotherGateway() throws InterruptedException {
        giveUpAfterThreeQuestions();
        Gateway first = cluster.gatewayOf(broker);
        try (Stubs other = new Stubs(first);
                Stubs sending = new Stubs(first);
                Stubs listening = new Stubs(cluster.gatewayOf(broker))) {
            sending.headers.removeAll(Stubs.key("x-mq-client-id"));
            sending.headers.put(Stubs.key("x-mq-client-id"), listening.id);
            Stubs.TelemetryStream ofOther = join(other);
            Stubs.TelemetryStream ofSender = join(listening);

            for (String body : List.of("1", "2")) {
                sending.send(
                        Stubs.message(
                                "Orders", body, it -> it.setMessageType(MessageType.TRANSACTION)));

                assertEquals(
                        List.of(body, body, body),
                        List.of(asked(ofSender), asked(ofSender), asked(ofOther)));
            }
        }
    }

    /** Not all SDKs say that they answer a check. That for Rust does, and its checker sees the id. */
    @ParameterizedTest
    @ValueSource(strings = {"JAVA", "RUST"})
    void anIdleSdkCommitsAtOnceButRollsNothingBack(String language) throws InterruptedException {
        cluster.servers.admin(
                "updateBrokerConfig",
                "-b",
                broker.address(),
                "-k",
                "transactionCheckInterval",
                "-v",
                "1000");
        Gateway gateway = cluster.gatewayOf(broker);
        try (Stubs idle = new Stubs(gateway).speaking(language);
                Stubs sender = new Stubs(gateway)) {
            Stubs.TelemetryStream questions = join(idle);
            var sent =
                    sender.send(
                            Stubs.message(
                                    "Orders",
                                    "1",
                                    it -> it.setMessageType(MessageType.TRANSACTION)));
            var question = questions.next().getRecoverOrphanedTransactionCommand();
            var answer =
                    EndTransactionRequest.newBuilder()
                            .setTopic(question.getMessage().getTopic())
                            .setMessageId(
                                    question.getMessage().getSystemProperties().getMessageId())
                            .setTransactionId(question.getTransactionId());
            if (language.equals("RUST")) {
                assertEquals(sent.getTransactionId(), question.getTransactionId());
                answer.setSource(TransactionSource.SOURCE_SERVER_CHECK);
            }

            idle.call()
                    .endTransaction(answer.setResolution(TransactionResolution.ROLLBACK).build());
            idle.call().endTransaction(answer.setResolution(TransactionResolution.COMMIT).build());

            cluster.awaitStored("Orders", 1);
        }
    }

    private void giveUpAfterThreeQuestions() {
        cluster.servers.admin(
                "updateBrokerConfig",
                "-b",
                broker.address(),
                "-k",
                "transactionCheckMax",
                "-v",
                "3");
    }

    private static Stubs.TelemetryStream join(Stubs producer) throws InterruptedException {
        Stubs.TelemetryStream stream = producer.asProducer("Orders");
        stream.next();
        producer.heartbeat();
        return stream;
    }

    private static String asked(Stubs.TelemetryStream stream) throws InterruptedException {
        return stream.next()
                .getRecoverOrphanedTransactionCommand()
                .getMessage()
                .getBody()
                .toStringUtf8();
    }

    private TransactionProducer application(String topic) {
        return cluster.servers.transactions(
                it ->
                        it.topic().equals(topic)
                                ? TransactionState.COMMIT
                                : TransactionState.ROLLBACK);
    }

    private static void leaveOpen(TransactionProducer producer, String topic) {
        producer.send(Message.builder(topic).body("open").build(), id -> TransactionState.UNKNOWN);
    }
}
