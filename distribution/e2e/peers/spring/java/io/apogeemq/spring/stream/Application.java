package io.apogeemq.spring.stream;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apogeemq.spring.Traffic;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.rocketmq.client.hook.SendMessageContext;
import org.apache.rocketmq.client.hook.SendMessageHook;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cloud.stream.function.StreamBridge;
import org.springframework.context.annotation.Bean;
import org.springframework.messaging.support.GenericMessage;
import org.springframework.stereotype.Component;
import org.springframework.util.Assert;

/** An application with Spring Cloud Stream. Its bindings are in {@code stream.yaml}. */
@SpringBootApplication(proxyBeanMethods = false)
public class Application {
    public static void main(String[] arguments) {
        StreamBridge bridge = SpringApplication.run(Application.class).getBean(StreamBridge.class);
        for (String flow : List.of("plain", "keyed", "anonymous")) {
            Traffic.keepSending(flow, (topic, key) -> send(bridge, flow + "-out-0", key));
        }
        Traffic.note("started", "-", "");
    }

    private static void send(StreamBridge bridge, String binding, String key) {
        var message = new GenericMessage<>(key, Map.of("customer", Traffic.customerOf(key)));
        Assert.state(bridge.send(binding, message), "the binding has refused it");
    }

    @Bean
    Consumer<String> plain() {
        return Traffic::consumeAtSecondAttempt;
    }

    @Bean
    Consumer<String> keyed() {
        return Traffic::consume;
    }

    @Bean
    Consumer<String> anonymous() {
        return Traffic::consume;
    }

    /** Notes the queues of the partitioned binding. */
    @Component("placements")
    static class Placements implements SendMessageHook {
        @Override
        public String hookName() {
            return "placements";
        }

        @Override
        public void sendMessageBefore(SendMessageContext send) {
            String json = new String(send.getMessage().getBody(), UTF_8);
            Traffic.noteQueue(json.replace("\"", ""), send.getMq());
        }

        /** The binder's own poll comes every 30 s, and would meet an election only by chance. */
        @Override
        public void sendMessageAfter(SendMessageContext send) {
            send.getProducer()
                    .getMqClientFactory()
                    .updateTopicRouteInfoFromNameServer(send.getMq().getTopic());
        }
    }
}
