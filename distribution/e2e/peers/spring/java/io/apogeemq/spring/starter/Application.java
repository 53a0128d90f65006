package io.apogeemq.spring.starter;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apogeemq.spring.Traffic;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.spring.annotation.ConsumeMode;
import org.apache.rocketmq.spring.annotation.RocketMQMessageListener;
import org.apache.rocketmq.spring.annotation.RocketMQTransactionListener;
import org.apache.rocketmq.spring.core.RocketMQListener;
import org.apache.rocketmq.spring.core.RocketMQLocalTransactionListener;
import org.apache.rocketmq.spring.core.RocketMQLocalTransactionState;
import org.apache.rocketmq.spring.core.RocketMQReplyListener;
import org.apache.rocketmq.spring.core.RocketMQTemplate;
import org.apache.rocketmq.spring.support.DefaultRocketMQListenerContainer;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.messaging.Message;
import org.springframework.messaging.support.GenericMessage;
import org.springframework.stereotype.Component;
import org.springframework.util.Assert;

/** An application with {@code rocketmq-spring-boot-starter}. */
@SpringBootApplication(proxyBeanMethods = false)
public class Application {
    private static final String PLAIN = "${PROGRAM}-plain";
    private static final String KEYED = "${PROGRAM}-keyed";
    private static final String TRANSACTION = "${PROGRAM}-transaction";
    private static final String REQUEST = "${PROGRAM}-request";
    private static final String TLS = "${rocketmq.consumer.tls-enable:false}";
    private static final String UNWANTED = "unwanted";

    private final RocketMQTemplate template;

    Application(RocketMQTemplate template) {
        this.template = template;
    }

    public static void main(String[] arguments) {
        var application = SpringApplication.run(Application.class).getBean(Application.class);
        Traffic.keepSending("plain", application::send);
        Traffic.keepSending("keyed", application::sendByCustomer);
        Traffic.keepSending("transaction", application::rollBackAndCommit);
        Traffic.keepSending("request", application::request);
        Traffic.note("started", "-", "");
    }

    private void send(String topic, String key) {
        confirm(template.syncSend(topic, key));
    }

    private void sendByCustomer(String topic, String key) {
        SendResult result = template.syncSendOrderly(topic, key, "" + Traffic.customerOf(key));
        Traffic.noteQueue(key, result.getMessageQueue());
        confirm(result);
    }

    private void rollBackAndCommit(String topic, String key) {
        template.sendMessageInTransaction(topic, new GenericMessage<>(UNWANTED), false);
        boolean awaitsCheck = Traffic.numberOf(key) % 2 == 0;
        confirm(template.sendMessageInTransaction(topic, new GenericMessage<>(key), awaitsCheck));
    }

    private void request(String topic, String key) {
        String reply = template.sendAndReceive(topic, key, String.class);
        Traffic.consume(reply);
    }

    private static void confirm(SendResult result) {
        Assert.state(result.getSendStatus() == SendStatus.SEND_OK, result::toString);
    }

    @Component
    @RocketMQMessageListener(topic = PLAIN, consumerGroup = PLAIN, tlsEnable = TLS)
    static class PlainListener implements RocketMQListener<String> {
        @Override
        public void onMessage(String key) {
            Traffic.consumeAtSecondAttempt(key);
        }
    }

    @Component
    @RocketMQMessageListener(
            topic = KEYED,
            consumerGroup = KEYED,
            tlsEnable = TLS,
            consumeMode = ConsumeMode.ORDERLY)
    static class KeyedListener implements RocketMQListener<String> {
        @Override
        public void onMessage(String key) {
            Traffic.consume(key);
        }
    }

    @Component
    @RocketMQMessageListener(topic = TRANSACTION, consumerGroup = TRANSACTION, tlsEnable = TLS)
    static class CommitListener implements RocketMQListener<String> {
        @Override
        public void onMessage(String key) {
            Traffic.consume(key);
        }
    }

    @Component
    @RocketMQMessageListener(topic = REQUEST, consumerGroup = REQUEST, tlsEnable = TLS)
    static class Echo implements RocketMQReplyListener<String, String> {
        @Override
        public String onMessage(String key) {
            return key;
        }
    }

    @RocketMQTransactionListener
    @SuppressWarnings("rawtypes") // as in the interface
    static class Decisions implements RocketMQLocalTransactionListener {
        @Override
        public RocketMQLocalTransactionState executeLocalTransaction(
                Message half, Object awaitsCheck) {
            return (Boolean) awaitsCheck
                    ? RocketMQLocalTransactionState.UNKNOWN
                    : checkLocalTransaction(half);
        }

        @Override
        public RocketMQLocalTransactionState checkLocalTransaction(Message half) {
            return new String((byte[]) half.getPayload(), UTF_8).equals(UNWANTED)
                    ? RocketMQLocalTransactionState.ROLLBACK
                    : RocketMQLocalTransactionState.COMMIT;
        }
    }

    /** The bean of the manual. */
    @Component
    static class FreshRoutes implements BeanPostProcessor {
        @Override
        public Object postProcessAfterInitialization(Object bean, String name) {
            if (bean instanceof DefaultMQProducer producer) {
                producer.setPollNameServerInterval(1000);
            } else if (bean instanceof DefaultRocketMQListenerContainer listener) {
                listener.getConsumer().setPollNameServerInterval(1000);
            }
            return bean;
        }
    }
}
