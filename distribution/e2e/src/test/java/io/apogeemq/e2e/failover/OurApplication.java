package io.apogeemq.e2e.failover;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apogeemq.client.connection.ClientConnections;
import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.MessageListener;
import io.apogeemq.client.consumer.PullConsumer;
import io.apogeemq.client.consumer.PushConsumer;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.producer.SendOptions;
import io.apogeemq.client.producer.SendReceipt;
import io.apogeemq.client.producer.SendStatus;
import io.apogeemq.client.producer.TransactionProducer;
import io.apogeemq.client.producer.TransactionState;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.diary.Diary;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Every {@link Way} of our client, in a JVM of its own. It only writes a {@link Diary}.
 *
 * <pre>
 * arguments      NameServers, prefix of topics and groups, path of the diary, and optionally the
 *                milliseconds between routes and heartbeats
 * standard in    a line ends the sends, and its end the program
 * standard out   stopped
 * </pre>
 */
final class OurApplication {
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(3);

    private final String[] arguments;
    final String prefix;
    final Diary diary;
    private final ClientConnections ofProducers;
    final Producer producer;

    private OurApplication(String[] arguments) throws IOException {
        this.arguments = arguments;
        prefix = arguments[1];
        diary = new Diary(arguments[2]);
        ofProducers = connections("producer");
        producer = producer("producers").build();
    }

    public static void main(String[] arguments) throws IOException, InterruptedException {
        var application = new OurApplication(arguments);
        List<PushConsumer> leaving = List.of();
        if (Boolean.getBoolean("traffic.bySet")) {
            application.startBySet();
        } else if (Boolean.getBoolean("traffic.guest")) {
            leaving = application.startPushing(application.connections("member3"), 3);
        } else if (Boolean.getBoolean("traffic.ordered")) {
            application.startOrderlyPop(application.ofProducers, 1);
            application.sendByKey();
        } else {
            application.startConsumers(1);
            application.startConsumers(2);
            application.startSenders();
            if (Boolean.getBoolean("traffic.allKinds")) {
                new OurOtherKinds(application).start();
            }
        }
        System.in.read();
        application.diary.stopSending();
        leaving.forEach(PushConsumer::close);
        System.out.println("stopped");
        System.in.readAllBytes();
        System.exit(0);
    }

    ClientConnections connections(String instance) {
        var builder =
                ClientConnections.builder()
                        .nameServers(arguments[0])
                        .instanceName(prefix + instance);
        if (arguments.length > 3) {
            Duration interval = Duration.ofMillis(Long.parseLong(arguments[3]));
            builder.routeRefreshInterval(interval).heartbeatInterval(interval);
        }
        return builder.build();
    }

    Producer.Builder producer(String group) {
        return Producer.builder().connections(ofProducers).group(prefix + group);
    }

    Path folder() {
        return Path.of(arguments[2]).getParent();
    }

    private void startBySet() {
        consumer(ofProducers, Way.ALL_SETS).listener(noting(Way.ALL_SETS, 1)).build();
        for (String set : Way.ALL_SETS.topics()) {
            diary.repeat(set, (body, key) -> checked(producer.send(message(set, body))));
        }
    }

    private void startSenders() {
        diary.repeat("sync", (body, key) -> checked(producer.send(message("spread", body))));
        diary.repeat(
                "async",
                (body, key) ->
                        producer.sendAsync(message("spread", body))
                                .thenAccept(OurApplication::checked));
        diary.repeat(
                "oneWay",
                (body, key) -> {
                    producer.sendOneway(message("spread", body));
                    return Diary.DONE;
                });
        sendByKey();
        diary.repeat("oneSet", (body, key) -> checked(producer.send(message("single", body))));
        diary.repeat(
                "delayed",
                (body, key) ->
                        checked(
                                producer.send(
                                        Message.builder(prefix + "delayed")
                                                .body(body)
                                                .deliverAfter(Duration.ofSeconds(1))
                                                .build())));
        TransactionProducer transactions =
                TransactionProducer.builder()
                        .sending(producer("transactions"))
                        .checker(message -> TransactionState.COMMIT)
                        .build();
        diary.repeat(
                "transactional",
                (body, key) -> {
                    transactions.send(message("halves", body), message -> TransactionState.COMMIT);
                    return Diary.DONE;
                });
        diary.repeat(
                "request",
                (body, key) -> {
                    producer.request(message("requests", body), REQUEST_TIMEOUT);
                    return Diary.DONE;
                });
    }

    private void sendByKey() {
        diary.repeat(
                "selector",
                (body, key) -> checked(producer.send(message("keyed", body), byKey(key))));
    }

    private static SendOptions byKey(int key) {
        return SendOptions.DEFAULT.withSelector(
                (queues, message) -> queues.get(key % queues.size()));
    }

    Message message(String topic, byte[] body) {
        return Message.of(prefix + topic, body);
    }

    static CompletionStage<?> checked(SendReceipt receipt) {
        if (receipt.status() != SendStatus.SEND_OK) {
            throw new IllegalStateException("status " + receipt.status());
        }
        return Diary.DONE;
    }

    private List<PushConsumer> startPushing(ClientConnections shared, int member) {
        return List.of(
                consumer(shared, Way.PUSH).listener(noting(Way.PUSH, member)).build(),
                consumer(shared, Way.ORDERLY).orderly(noting(Way.ORDERLY, member)).build(),
                consumer(shared, Way.POP).pop().listener(noting(Way.POP, member)).build(),
                startOrderlyPop(shared, member));
    }

    private PushConsumer startOrderlyPop(ClientConnections shared, int member) {
        return consumer(shared, Way.ORDERLY_POP)
                .pop()
                .orderly(noting(Way.ORDERLY_POP, member))
                .build();
    }

    private void startConsumers(int member) {
        ClientConnections shared = connections("member" + member);
        startPushing(shared, member);
        PullConsumer pulling =
                PullConsumer.builder()
                        .connections(shared)
                        .group(prefix + Way.PULL)
                        .subscribe(prefix + "spread")
                        .consumeFrom(ConsumeFrom.CONSUME_FROM_FIRST_OFFSET)
                        .build();
        new Thread(() -> poll(pulling, member), "poll-" + member).start();
        if (member == 1) {
            consumer(shared, Way.REPLIER).listener(this::reply).build();
            consumer(shared, Way.SEND_BACK).retryLevel(1).listener(this::takeSecondAttempt).build();
        }
    }

    PushConsumer.Builder consumer(ClientConnections shared, Way group) {
        PushConsumer.Builder builder =
                PushConsumer.builder()
                        .connections(shared)
                        .group(prefix + group)
                        .consumeFrom(ConsumeFrom.CONSUME_FROM_FIRST_OFFSET);
        group.topics().forEach(topic -> builder.subscribe(prefix + topic));
        return builder;
    }

    private void poll(PullConsumer consumer, int member) {
        while (true) {
            try {
                consumer.poll(Duration.ofSeconds(1)).forEach(it -> got(it, Way.PULL, member));
                consumer.commit();
            } catch (MqException e) { // it shows as a pause or a repeat
                System.err.println(System.currentTimeMillis() + " pull: " + e);
            } catch (InterruptedException e) {
                return;
            }
        }
    }

    private ConsumeResult reply(MessageExt request) {
        try {
            producer.reply(request, request.body());
        } catch (MqException e) { // the request times out, and that is counted
            System.err.println(System.currentTimeMillis() + " no reply: " + e);
        }
        return got(request, Way.REPLIER, 1);
    }

    private ConsumeResult takeSecondAttempt(MessageExt message) {
        return message.reconsumeTimes() == 0
                ? ConsumeResult.RETRY_LATER
                : got(message, Way.SEND_BACK, 1);
    }

    MessageListener noting(Way group, int member) {
        return message -> got(message, group, member);
    }

    private ConsumeResult got(MessageExt message, Way group, int member) {
        boolean isInPlace =
                group != Way.LITE
                        && (group.keepsOrder() || (message.reconsumeTimes() == 0 && !group.pops()));
        String place =
                message.queue()
                        .filter(it -> isInPlace)
                        .map(
                                it ->
                                        it.brokerName()
                                                + "/"
                                                + it.queueId()
                                                + "@"
                                                + message.queueOffset())
                        .orElse("-");
        diary.got(new String(message.body(), UTF_8), group.toString(), member, place);
        return ConsumeResult.SUCCESS;
    }
}
