package io.apogeemq.sdk;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.ClientConfigurationBuilder;
import org.apache.rocketmq.client.apis.ClientException;
import org.apache.rocketmq.client.apis.ClientServiceProvider;
import org.apache.rocketmq.client.apis.StaticSessionCredentialsProvider;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.consumer.MessageListener;
import org.apache.rocketmq.client.apis.consumer.SimpleConsumer;
import org.apache.rocketmq.client.apis.message.MessageBuilder;
import org.apache.rocketmq.client.apis.message.MessageView;
import org.apache.rocketmq.client.apis.producer.Producer;
import org.apache.rocketmq.client.apis.producer.ProducerBuilder;

/**
 * The settings of one scenario, and the clients that it makes of them: {@code endpoints}, {@code
 * topic} and {@code group}; optionally {@code tls}, {@code accessKey} with {@code secretKey}, and
 * {@code timeoutSeconds} of requests.
 *
 * <p>Threads: safe for any thread.
 */
final class Application {
    /** No message comes again by itself while a scenario runs. */
    static final Duration INVISIBLE = Duration.ofMinutes(10);

    /** Scenarios that expect no message wait this long for it. */
    private static final Duration WAIT = Duration.ofMillis(100);

    private static final int BATCH = 32;

    private final ClientServiceProvider sdk = ClientServiceProvider.loadService();
    private final String id;
    private final Map<String, String> settings;
    private volatile boolean isStopped;

    Application(String id, Map<String, String> settings) {
        this.id = id;
        this.settings = Map.copyOf(settings);
    }

    String setting(String key) {
        return Objects.requireNonNull(settings.get(key), key);
    }

    int number(String key) {
        return Integer.parseInt(setting(key));
    }

    String topic() {
        return setting("topic");
    }

    void note(String what) {
        Witness.say("@note " + id + " " + what);
    }

    void stop() {
        isStopped = true;
    }

    boolean isStopped() {
        return isStopped;
    }

    ClientConfiguration configuration() {
        int timeoutSeconds = Integer.parseInt(settings.getOrDefault("timeoutSeconds", "60"));
        ClientConfigurationBuilder builder =
                ClientConfiguration.newBuilder()
                        .setEndpoints(setting("endpoints"))
                        .enableSsl(Boolean.parseBoolean(settings.get("tls")))
                        .setRequestTimeout(Duration.ofSeconds(timeoutSeconds));
        if (settings.containsKey("accessKey")) {
            builder.setCredentialProvider(
                    new StaticSessionCredentialsProvider(
                            setting("accessKey"), setting("secretKey")));
        }
        return builder.build();
    }

    ProducerBuilder producerBuilder() {
        return sdk.newProducerBuilder().setClientConfiguration(configuration()).setTopics(topic());
    }

    Producer producer() throws ClientException {
        return producerBuilder().build();
    }

    SimpleConsumer consumer() throws ClientException {
        return consumer(setting("group"), FilterExpression.SUB_ALL, WAIT);
    }

    SimpleConsumer consumer(String groupSuffix, FilterExpression filter) throws ClientException {
        return consumer(setting("group") + groupSuffix, filter, WAIT);
    }

    SimpleConsumer consumerOfDeadLetters() throws ClientException {
        String group = setting("group");
        return consumer(group + "-early", "%DLQ%" + group, FilterExpression.SUB_ALL, WAIT);
    }

    SimpleConsumer consumer(String group, FilterExpression filter, Duration wait)
            throws ClientException {
        return consumer(group, topic(), filter, wait);
    }

    private SimpleConsumer consumer(String group, String topic, FilterExpression filter, Duration wait)
            throws ClientException {
        return sdk.newSimpleConsumerBuilder()
                .setClientConfiguration(configuration())
                .setConsumerGroup(group)
                .setSubscriptionExpressions(Map.of(topic, filter))
                .setAwaitDuration(wait)
                .build();
    }

    /** It runs until the witness ends, because closing it waits for its long polls. */
    void startPushConsumer(MessageListener listener) throws ClientException {
        startPushConsumer(4, listener);
    }

    void startPushConsumer(int threads, MessageListener listener) throws ClientException {
        sdk.newPushConsumerBuilder()
                .setClientConfiguration(configuration())
                .setConsumerGroup(setting("group"))
                .setSubscriptionExpressions(Map.of(topic(), FilterExpression.SUB_ALL))
                .setConsumptionThreadCount(threads)
                .setMessageListener(listener)
                .build();
    }

    MessageBuilder message() {
        return sdk.newMessageBuilder().setTopic(topic());
    }

    /** A message whose key is also its body. */
    MessageBuilder message(String key) {
        return message().setKeys(key).setBody(key.getBytes(UTF_8));
    }

    /** Receives and acknowledges until these keys are there, and expects no other and none twice. */
    static List<MessageView> receiveExactly(SimpleConsumer consumer, Collection<String> keys)
            throws Exception {
        List<MessageView> received = new ArrayList<>();
        Expect.soon(
                () -> {
                    for (MessageView message : consumer.receive(BATCH, INVISIBLE)) {
                        consumer.ack(message);
                        received.add(message);
                    }
                    return keysOf(received).containsAll(keys);
                },
                () -> "of " + keys + " only " + keysOf(received));
        Expect.equal(keys.stream().sorted().toList(), keysOf(received), "keys");
        return received;
    }

    private static List<String> keysOf(List<MessageView> messages) {
        return messages.stream().map(Application::key).sorted().toList();
    }

    static String key(MessageView message) {
        return message.getKeys().iterator().next();
    }

    static String text(MessageView message) {
        return UTF_8.decode(message.getBody()).toString();
    }
}
