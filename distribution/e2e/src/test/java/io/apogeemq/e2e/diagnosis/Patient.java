package io.apogeemq.e2e.diagnosis;

import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.cli.CommandLineRun;
import io.apogeemq.admin.diagnosis.doctor.Doctor;
import io.apogeemq.admin.diagnosis.explain.ConsumerExplainer;
import io.apogeemq.admin.diagnosis.finding.Diagnosis;
import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.FilterExpression;
import io.apogeemq.client.consumer.PushConsumer;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.producer.SendReceipt;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.remoting.json.WireJson;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** An operator and the applications of a cluster that is examined. Confined to the test's thread. */
final class Patient implements AutoCloseable {
    private static final int BATCH_BYTES = 60_000;
    private static final Duration POLL = Duration.ofMillis(100);

    private final String nameServers;
    private final AdminClient admin;
    private final Producer producer;
    private final List<PushConsumer> consumers = new ArrayList<>();

    Patient(String nameServers) {
        this.nameServers = nameServers;
        this.admin = AdminClient.connect(nameServers);
        this.producer =
                Producer.builder()
                        .connections(admin.connections())
                        .group("P")
                        .sendTimeout(Deadline.LONG)
                        .build();
    }

    AdminClient admin() {
        return admin;
    }

    CommandLineRun run(String line) {
        return CommandLineRun.in(Map.of("NAMESRV_ADDR", nameServers), line.split(" "));
    }

    void operate(String line) {
        CommandLineRun run = run(line);
        run.assertSucceeded();
    }

    /** Runs the command of a remedy, with no NameServer but the one that it names. */
    String paste(Finding finding) {
        CommandLineRun run =
                CommandLineRun.in(Map.of(), finding.arguments().toArray(String[]::new));
        run.assertSucceeded();
        return run.out();
    }

    /** On the first master. */
    void createTopic(String topic, int queues) {
        Deadline.awaitServers(() -> !admin.cluster().masters().isEmpty(), () -> "no master");
        createTopic(topic, queues, admin.cluster().masters().get(0).brokerName());
    }

    void createTopic(String topic, int queues, String brokerName) {
        Deadline.awaitServers(
                () ->
                        admin.cluster().masters().stream()
                                .anyMatch(it -> it.brokerName().equals(brokerName)),
                () -> "no master of " + brokerName);
        admin.topics()
                .update(
                        admin.cluster().master(brokerName).address(),
                        TopicConfig.named(topic).withQueueNums(queues, queues));
        Deadline.awaitServers(
                () -> admin.topics().findRoute(topic).isPresent(), () -> "no route of " + topic);
    }

    void send(String topic, int count) {
        for (int i = 0; i < count; i++) {
            send(topic, "body");
        }
    }

    /** Twenty batches fill more than a log file of {@code BrokerGroup}. */
    void sendBatches(String topic, int batches, int messagesEach) {
        Message message =
                Message.builder(topic)
                        .tags("paid")
                        .body("x".repeat(BATCH_BYTES / messagesEach))
                        .build();
        for (int i = 0; i < batches; i++) {
            producer.send(Collections.nCopies(messagesEach, message));
        }
    }

    SendReceipt send(String topic, String body) {
        return producer.send(Message.builder(topic).tags("paid").body(body).build());
    }

    PushConsumer.Builder member(String group) {
        return PushConsumer.builder()
                .nameServers(nameServers)
                .group(group)
                .consumeFrom(ConsumeFrom.CONSUME_FROM_FIRST_OFFSET)
                .closeTimeout(Duration.ofMillis(100));
    }

    /** A member that consumes all that it gets. */
    PushConsumer consume(String group, String topic, String tags) {
        return start(
                member(group)
                        .subscribe(topic, FilterExpression.tags(tags))
                        .listener(message -> ConsumeResult.SUCCESS));
    }

    PushConsumer start(PushConsumer.Builder member) {
        PushConsumer consumer = member.build();
        consumers.add(consumer);
        return consumer;
    }

    /** Waits until the doctor finds exactly these kinds, having made all checks unless a server is down. */
    Diagnosis examined(Kind... kinds) {
        return await(
                new Doctor(admin)::examine,
                it ->
                        kinds(it).equals(Set.of(kinds))
                                && (kinds.length > 0 || it.unchecked().isEmpty()));
    }

    /** The same for a group, with a patience of one second. */
    Diagnosis explained(String group, Kind... kinds) {
        var explainer = new ConsumerExplainer(admin, Duration.ofSeconds(1));
        return await(() -> explainer.explain(group), it -> kinds(it).equals(Set.of(kinds)));
    }

    Finding found(Kind kind) {
        return examined(kind).findings().get(0);
    }

    Finding found(String group, Kind kind) {
        return explained(group, kind).findings().get(0);
    }

    /** Each diagnosis on the way must have its sentences in both languages. */
    static Diagnosis await(Supplier<Diagnosis> examination, Predicate<Diagnosis> isExpected) {
        var last = new AtomicReference<Diagnosis>();
        Deadline.await(
                POLL,
                () -> {
                    last.set(examination.get());
                    assertNotEquals("", WireJson.text(last.get().json(Locale.SIMPLIFIED_CHINESE)));
                    return isExpected.test(last.get());
                },
                () ->
                        last.get() == null
                                ? "no diagnosis"
                                : WireJson.text(last.get().json(Locale.ENGLISH)));
        last.get()
                .findings()
                .forEach(
                        it ->
                                System.out.println(
                                        it.evidence(Locale.ENGLISH)
                                                + " "
                                                + it.remedy(Locale.ENGLISH)
                                                + " "
                                                + it.command().orElse("")));
        return last.get();
    }

    static Set<Kind> kinds(Diagnosis diagnosis) {
        return diagnosis.findings().stream().map(Finding::kind).collect(Collectors.toSet());
    }

    static Finding of(Diagnosis diagnosis, Kind kind) {
        return diagnosis.findings().stream()
                .filter(it -> it.kind() == kind)
                .findFirst()
                .orElseThrow();
    }

    static void assertSays(Finding finding, String... parts) {
        String evidence = finding.evidence(Locale.ENGLISH);
        for (String part : parts) {
            assertTrue(evidence.contains(part), () -> "no '" + part + "' in: " + evidence);
        }
    }

    void stopConsumers() {
        consumers.forEach(PushConsumer::close);
        consumers.clear();
    }

    @Override
    public void close() {
        stopConsumers();
        producer.close();
        admin.close();
    }
}
