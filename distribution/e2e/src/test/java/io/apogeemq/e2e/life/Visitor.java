package io.apogeemq.e2e.life;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.apogeemq.admin.cli.MqAdmin;
import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.MessageListener;
import io.apogeemq.client.consumer.PushConsumer;
import io.apogeemq.client.error.ClientException;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.producer.SendStatus;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.message.Message;
import io.apogeemq.e2e.failover.Stutter;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/**
 * Brings a topic, a group, a user and its clients, uses them once, and removes them again. Each name
 * serves two visits, so that what was deleted would show if it came back. It is a process, since only
 * those know the nodes' names. It ends with an error when a promise is broken.
 *
 * <pre>
 * argument       the NameServers
 * standard in    a number of visits, or "roam" for visits until the next line
 * standard out   "done VISITS" after each number
 * </pre>
 */
final class Visitor {
    static final int KINDS_OF_CONSUMERS = 3;

    private static final int MESSAGES = 12;
    private static final Duration PAUSE = Duration.ofSeconds(5);

    private final String nameServers;
    private final int number;
    private final String name;
    private final Credentials user;

    private Visitor(String nameServers, int number) {
        this.nameServers = nameServers;
        this.number = number;
        name = "visit-" + number / 2;
        user = new Credentials(name, "password-of-visit-" + number);
    }

    public static void main(String[] arguments) throws IOException {
        Thread.currentThread()
                .setUncaughtExceptionHandler(
                        (thread, failure) -> {
                            failure.printStackTrace();
                            System.err.println(failure);
                            System.exit(1);
                        });
        var orders = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        int visits = 0;
        for (String order = orders.readLine(); order != null; order = orders.readLine()) {
            if (order.equals("roam")) {
                while (!orders.ready()) {
                    new Visitor(arguments[0], visits++).visit();
                    Stutter.pause(PAUSE);
                }
            } else {
                for (int left = Integer.parseInt(order); left > 0; left--) {
                    new Visitor(arguments[0], visits++).visit();
                }
                System.out.println("done " + visits);
            }
        }
    }

    private void visit() throws IOException {
        arrive();
        try (Producer producer = producer()) {
            Set<String> sent = new TreeSet<>();
            for (int i = 0; i < MESSAGES; i++) {
                Message message = Message.builder(name).body(number + "-" + i).build();
                patiently("a send")
                        .until(() -> producer.send(message).status() == SendStatus.SEND_OK);
                sent.add(number + "-" + i);
            }
            assertEquals(sent, consume(sent), "what the group of " + name + " got");
            mqadmin("deleteUser -c DefaultCluster -u " + name);
            assertThrows(
                    ClientException.class,
                    () -> producer.send(Message.builder(name).body("of a deleted user").build()));
        }
        mqadmin("deleteSubGroup -c DefaultCluster --dropUnconsumed -g " + name);
        mqadmin("deleteTopic --dropUnconsumed -c DefaultCluster -t " + name);
    }

    private void arrive() throws IOException {
        Files.writeString(Path.of("visit.secret"), user.secretKey());
        Files.writeString(
                Path.of("visit.yaml"),
                """
                topics:
                  %1$s: {queues: 2}
                groups:
                  %1$s: {retryMaxTimes: 16}
                users:
                  %1$s:
                    passwordFile: visit.secret
                    rules:
                      - {resource: "Topic:%1$s", actions: [Pub, Sub]}
                      - {resource: "Group:%1$s", actions: [Sub]}
                """
                        .formatted(name));
        mqadmin("apply -f visit.yaml");
    }

    private Producer producer() {
        return Producer.builder().nameServers(nameServers).credentials(user).group(name).build();
    }

    private Set<String> consume(Set<String> wanted) {
        Set<String> got = new ConcurrentSkipListSet<>();
        MessageListener listener =
                message -> {
                    got.add(new String(message.body(), UTF_8));
                    return ConsumeResult.SUCCESS;
                };
        PushConsumer.Builder builder =
                PushConsumer.builder()
                        .nameServers(nameServers)
                        .credentials(user)
                        .group(name)
                        .subscribe(name)
                        .consumeFrom(ConsumeFrom.CONSUME_FROM_FIRST_OFFSET);
        switch (number % KINDS_OF_CONSUMERS) {
            case 0 -> builder.listener(listener);
            case 1 -> builder.orderly(listener);
            default -> builder.pop().listener(listener);
        }
        try (PushConsumer consumer = patiently("a start").until(builder::build, any -> true)) {
            patiently(consumer.group() + " gets " + wanted)
                    .until(() -> got, it -> it.containsAll(wanted));
        }
        return got;
    }

    /** Repeats a command until it succeeds. */
    private static void mqadmin(String command) {
        patiently(command)
                .until(
                        () -> {
                            var said = new ByteArrayOutputStream();
                            var out = new PrintStream(said, true, UTF_8);
                            String[] words = ("--context cluster/admin " + command).split(" ", -1);
                            return MqAdmin.run(words, out, out, Map.of())
                                    + " "
                                    + said.toString(UTF_8);
                        },
                        it -> it.startsWith("0 "));
    }

    private static ConditionFactory patiently(String what) {
        return Awaitility.await(what)
                .atMost(LifeIT.RETENTION)
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(500))
                .ignoreExceptionsInstanceOf(ClientException.class);
    }
}
