package io.apogeemq.e2e.diagnosis;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.SimpleConsumer;
import io.apogeemq.common.Live;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.console.Console;
import io.apogeemq.console.ConsoleConfig;
import io.apogeemq.console.Http;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.replication.BrokerGroup;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** All tools give a blocked queue the same severity, and the console links to its message. */
@Live
class BlockedQueueTest {
    @TempDir Path directory;
    private BrokerGroup servers;
    private Patient patient;
    private String blocker;

    @BeforeEach
    void start() {
        servers = new BrokerGroup(directory);
        patient = new Patient(servers.nameServers());
        servers.setTime(System.currentTimeMillis());
        servers.start("a");
        patient.createTopic("Orders", 1);
        blocker = patient.send("Orders", "poison").offsetMessageId();
        patient.send("Orders", 2);
    }

    @AfterEach
    void stop() {
        patient.close();
        servers.close();
    }

    @Test
    void anOrderlyListenerThatHangs() {
        var hangs = new AtomicBoolean();
        var release = new CompletableFuture<ConsumeResult>();
        try {
            patient.start(
                    patient.member("G")
                            .subscribe("Orders")
                            .orderly(
                                    message -> {
                                        hangs.set(true);
                                        return release.join();
                                    }));
            Deadline.await(hangs::get, () -> "nothing was delivered");

            assertAllSay("Critical");
        } finally {
            release.complete(ConsumeResult.SUCCESS);
        }
    }

    @Test
    void aPoppedMessageThatIsNotAcknowledged() throws InterruptedException {
        try (SimpleConsumer consumer =
                SimpleConsumer.builder()
                        .nameServers(servers.nameServers())
                        .group("G")
                        .subscribe("Orders")
                        .consumeFrom(ConsumeFrom.CONSUME_FROM_FIRST_OFFSET)
                        .invisibleTime(Duration.ofHours(1))
                        .orderly()
                        .build()) {
            assertEquals(1, consumer.receive(1, Deadline.LONG).size());

            assertAllSay("Warning");
        }
    }

    @Test
    void doctorReadsOneMessageHoweverManyQueuesAreBlocked() {
        patient.createTopic("Mails", 1);
        patient.send("Mails", 1);
        var hanging = new AtomicInteger();
        var release = new CompletableFuture<ConsumeResult>();
        try {
            patient.start(
                    patient.member("G")
                            .subscribe("Orders")
                            .subscribe("Mails")
                            .orderly(
                                    message -> {
                                        hanging.incrementAndGet();
                                        return release.join();
                                    }));
            Deadline.await(() -> hanging.get() == 2, () -> hanging + " queues are blocked");
            awaitStall();
            var read = new AtomicLong();

            // On a busy machine, a run may miss an answer.
            Deadline.await(
                    () -> {
                        long before = delivered();
                        servers.skip(Duration.ofSeconds(1));
                        String out = patient.run("doctor").out();
                        read.set(delivered() - before);
                        return out.contains("waits for the message") && read.get() == 1;
                    },
                    () -> "doctor has read " + read + " messages");
        } finally {
            release.complete(ConsumeResult.SUCCESS);
        }
    }

    private long delivered() {
        var cluster = patient.admin().cluster();
        String address = cluster.brokers().get(0).address();
        return Long.parseLong(cluster.brokerStatus(address).get("msgGetTotalTodayNow"));
    }

    private void awaitStall() {
        // The broker measures a stall from its first look, and a commit starts it anew.
        Deadline.await(
                () -> {
                    servers.skip(Duration.ofSeconds(8));
                    return patient.run("doctor").out().contains("stands still");
                },
                () -> patient.run("doctor").out());
    }

    private void assertAllSay(String severity) {
        awaitStall();
        try (var console = Console.start(ConsoleConfig.onLoopback(0), servers.nameServers())) {
            var http = new Http(console.url());
            for (String path : List.of("/", "/groups/G/explanation")) {
                String finding =
                        "(?s).*data-kind=\"(group-in-trouble|blocked-queue)\"[^/]*>"
                                + severity
                                + "<.*/messages/"
                                + blocker
                                + ".*";
                Deadline.await(
                        Duration.ofMillis(200),
                        () -> http.text(path).matches(finding),
                        () -> http.text(path));
            }
        }
        String headline = "(?is).*" + severity + "[^\n]*(in trouble|blocks a queue).*";
        for (String line : List.of("doctor", "status", "explainConsumer -g G")) {
            Deadline.await(
                    () -> patient.run(line).out().matches(headline), () -> patient.run(line).out());
        }
    }
}
