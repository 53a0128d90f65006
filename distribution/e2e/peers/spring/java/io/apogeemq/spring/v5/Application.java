package io.apogeemq.spring.v5;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apogeemq.spring.Traffic;
import java.util.Map;
import org.apache.rocketmq.client.annotation.RocketMQMessageListener;
import org.apache.rocketmq.client.annotation.RocketMQTransactionListener;
import org.apache.rocketmq.client.apis.ClientException;
import org.apache.rocketmq.client.apis.consumer.ConsumeResult;
import org.apache.rocketmq.client.apis.message.MessageView;
import org.apache.rocketmq.client.apis.producer.TransactionResolution;
import org.apache.rocketmq.client.core.RocketMQClientTemplate;
import org.apache.rocketmq.client.core.RocketMQListener;
import org.apache.rocketmq.client.core.RocketMQTransactionChecker;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.messaging.support.GenericMessage;
import org.springframework.stereotype.Component;
import org.springframework.util.Assert;

/** An application with {@code rocketmq-v5-client-spring-boot-starter}, which uses gRPC. */
@SpringBootApplication(proxyBeanMethods = false)
public class Application {
    private static final String UNWANTED = "unwanted";

    /** On a busy machine, the first handshake outlasts the default. */
    private static final int TIMEOUT_SECONDS = 20;

    private final RocketMQClientTemplate template;

    Application(RocketMQClientTemplate template) {
        this.template = template;
    }

    public static void main(String[] arguments) {
        var application = SpringApplication.run(Application.class).getBean(Application.class);
        Traffic.keepSending("plain", application::sendWithKeysHeader);
        Traffic.keepSending("transaction", application::rollBackAndCommit);
        Traffic.note("started", "-", "");
    }

    private void sendWithKeysHeader(String topic, String key) {
        var message = new GenericMessage<>("see the keys", Map.of("KEYS", key));
        Assert.state(
                template.syncSendNormalMessage(topic, message) != null,
                "the starter's log has the cause");
    }

    private void rollBackAndCommit(String topic, String key) throws ClientException {
        template.sendMessageInTransaction(topic, UNWANTED).getTransaction().rollback();
        var transaction = template.sendMessageInTransaction(topic, key).getTransaction();
        if (Traffic.numberOf(key) % 2 == 1) { // the others wait for a check
            transaction.commit();
        }
    }

    private static String bodyOf(MessageView message) {
        return UTF_8.decode(message.getBody()).toString();
    }

    @Component
    @RocketMQMessageListener(
            topic = "v5-plain",
            consumerGroup = "v5-plain",
            tag = "*",
            requestTimeout = TIMEOUT_SECONDS)
    static class PlainListener implements RocketMQListener {
        @Override
        public ConsumeResult consume(MessageView message) {
            Traffic.consumeAtSecondAttempt(String.join(",", message.getKeys()));
            return ConsumeResult.SUCCESS;
        }
    }

    @Component
    @RocketMQMessageListener(
            topic = "v5-transaction",
            consumerGroup = "v5-transaction",
            tag = "*",
            requestTimeout = TIMEOUT_SECONDS)
    static class CommitListener implements RocketMQListener {
        @Override
        public ConsumeResult consume(MessageView message) {
            Traffic.consume(bodyOf(message));
            return ConsumeResult.SUCCESS;
        }
    }

    @RocketMQTransactionListener
    static class Decisions implements RocketMQTransactionChecker {
        @Override
        public TransactionResolution check(MessageView half) {
            return bodyOf(half).equals(UNWANTED)
                    ? TransactionResolution.ROLLBACK
                    : TransactionResolution.COMMIT;
        }
    }
}
