package io.apogeemq.e2e.sdk;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.client.admin.Inspections;
import io.apogeemq.client.error.ClientException;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.TestSeed;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.e2e.Peer;
import io.apogeemq.e2e.PeerProcess;
import io.apogeemq.e2e.ServerProcess;
import io.apogeemq.e2e.dedup.ElectedPair;
import io.apogeemq.e2e.sdk.Instance.Release;
import io.apogeemq.remoting.protocol.pop.RequestMode;
import io.apogeemq.remoting.server.TestPorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/**
 * Rolling deployments change a subscription at random, while instances and the master are killed.
 * {@code -Ddeployment.seed} repeats the choices of a run, and {@code -Ddeployment.rounds} sets its length.
 */
@GateOnly
class RollingDeploymentIT {

    private static final Path FOLDER = Install.folderFor(RollingDeploymentIT.class);
    private static final long SEED = Long.getLong("deployment.seed", TestSeed.get());
    private static final int ROUNDS =
            Integer.getInteger("deployment.rounds", Nightly.IS_ON ? 6 : 1);
    private static final List<String> TAGS = List.of("paid", "refunded", "sent", "lost");

    private final Random random = new Random(SEED);
    private final List<Instance> instances = new ArrayList<>();
    private final Set<String> expected = new TreeSet<>();
    private Path folder;
    private ElectedPair pair;
    private ServerProcess master;
    private Producer producer;
    private int gatewayPort; // of the broker that is not killed
    private int sent;

    @BeforeEach
    void startServers(TestInfo test) {
        int first = TestPorts.next();
        int second = TestPorts.next();
        folder = FOLDER.resolve(test.getTestMethod().orElseThrow().getName());
        pair =
                new ElectedPair(
                        folder,
                        Map.of("grpcServerPort", "" + first),
                        Map.of("grpcServerPort", "" + second));
        master = pair.awaitWhole();
        gatewayPort = master.equals(pair.first()) ? second : first;
        Instance.GROUPS.forEach(group -> createTopic(GroupName.retryTopic(group), 1));
        // All messages must arrive without a redrive, with the default settings.
        Instance.GROUPS.forEach(
                group ->
                        pair.admin()
                                .groups()
                                .update(master.address(), SubscriptionGroupConfig.named(group)));
        createTopic(Instance.TOPIC, 4);
        producer = Producer.builder().nameServers(pair.nameServers()).group("shop").build();
    }

    @AfterEach
    void stopAll() {
        instances.forEach(Instance::close);
        producer.close();
        pair.close();
    }

    @Test
    void everyGroupGetsAllThatItsNewReleaseWantsAndNoListenerAnythingElse() {
        System.out.println("-Ddeployment.seed=" + SEED);
        pair.admin()
                .groups()
                .setConsumeMode(
                        master.address(),
                        new RequestMode(Instance.TOPIC, "v5-pop", RequestMode.Mode.POP, 0));
        int roundOfFailover = random.nextInt(ROUNDS);
        Instance old = start(new Release(Set.of(TAGS.get(0)), random.nextBoolean()));

        for (int round = 0; round < ROUNDS; round++) {
            Instance next = start(releaseAfter(old.release, round == 0));
            Instance.GROUPS.forEach(group -> awaitMembers(group, 2));
            send(next.release);
            awaitThatPushConsumersGoOn(old.release, next.release);
            if (round == roundOfFailover) {
                failOver();
            }
            send(next.release);
            if (round == roundOfFailover || random.nextBoolean()) {
                old.close();
            } else {
                old.stop();
            }
            Deadline.await(() -> missing().isEmpty(), () -> "missing: " + missing());
            Instance.GROUPS.forEach(group -> awaitMembers(group, 1));
            old = next;
        }

        for (Instance it : instances) {
            assertEquals(
                    List.of(),
                    it.received().stream()
                            .filter(note -> !it.release.tags().contains(tagOf(note)))
                            .toList(),
                    "not of " + it.release);
        }
        assertEquals(List.of(), master.logged("ERROR"));
    }

    @Test
    @Nightly
    void apachesListenersWithATopicEachGetAllTheirOwnMessagesAndRetries() {
        createTopic("mails", 4);
        try (PeerProcess orders =
                        Instance.witness(
                                Peer.ROCKETMQ_5, folder.resolve("v5"), pair.nameServers());
                PeerProcess mails =
                        Instance.witness(
                                Peer.ROCKETMQ_4, folder.resolve("v4"), pair.nameServers())) {
            Map<String, PeerProcess> listeners = Map.of(Instance.TOPIC, orders, "mails", mails);
            listeners.forEach((topic, it) -> it.say("v5-push " + topic + " *"));
            awaitMembers("v5-push", 2);

            listeners
                    .keySet()
                    .forEach(
                            topic ->
                                    failingOnce(topic)
                                            .forEach(
                                                    body ->
                                                            producer.send(
                                                                    Message.builder(topic)
                                                                            .body(body)
                                                                            .build())));

            listeners.forEach(
                    (topic, it) -> {
                        List<String> own =
                                failingOnce(topic).stream().map(body -> "v5-push " + body).toList();
                        Deadline.await(
                                () -> it.notes(Instance.SCENARIO).containsAll(own), it::toString);
                        assertEquals(Set.copyOf(own), Set.copyOf(it.notes(Instance.SCENARIO)));
                    });
        }
    }

    @Test
    @Nightly
    void apachesConsumersGetAllThatOnesWhichUnsubscribeLeave() {
        List<String> groups = List.of("v5-push", "v5-lite");
        try (PeerProcess busy =
                        Instance.witness(
                                Peer.ROCKETMQ_5, folder.resolve("busy"), pair.nameServers());
                PeerProcess idle =
                        Instance.witness(
                                Peer.ROCKETMQ_5, folder.resolve("idle"), pair.nameServers())) {
            for (String group : groups) {
                Stream.of(idle, busy).forEach(it -> it.say(group + " orders *"));
                awaitMembers(group, 2);
                idle.say(group + " orders -");
            }
            awaitMembers("v5-lite", 1);

            List<String> bodies = failingOnce(Instance.TOPIC);
            bodies.forEach(it -> producer.send(Message.builder(Instance.TOPIC).body(it).build()));

            List<String> all =
                    groups.stream()
                            .flatMap(group -> bodies.stream().map(it -> group + " " + it))
                            .toList();
            Deadline.await(() -> busy.notes(Instance.SCENARIO).containsAll(all), busy::toString);
        }
    }

    private static List<String> failingOnce(String topic) {
        return IntStream.range(0, 20).mapToObj(i -> topic + i + "!").toList();
    }

    /** @param onlyAdds if tags are dropped, queues that take no copies wait 40 s for a killed instance */
    private Release releaseAfter(Release old, boolean onlyAdds) {
        while (true) {
            Set<String> tags =
                    Set.copyOf(TAGS.stream().filter(any -> random.nextBoolean()).toList());
            if (!tags.equals(old.tags())
                    && !Collections.disjoint(tags, old.tags())
                    && (!onlyAdds || tags.containsAll(old.tags()))) {
                return new Release(tags, random.nextBoolean());
            }
        }
    }

    private Instance start(Release release) {
        System.out.println("starting an instance with " + release.filter());
        var instance =
                new Instance(
                        release,
                        folder.resolve("instance-" + instances.size()),
                        pair.nameServers(),
                        gatewayPort);
        instances.add(instance);
        return instance;
    }

    private void failOver() {
        pair.awaitWhole();
        master.kill();
        if (pair.awaitSuccessor(master) && !Nightly.IS_ON) {
            master = pair.partnerOf(master);
        } else {
            master.start();
            master = pair.awaitWhole();
        }
    }

    private void send(Release newest) {
        for (int i = 0; i < 60; i++) {
            String tag = TAGS.get(random.nextInt(TAGS.size()));
            String body = sent++ + ":" + tag;
            Deadline.await(
                    () -> isSent(Message.builder(Instance.TOPIC).tags(tag).body(body).build()),
                    () -> "no send of " + body);
            if (newest.tags().contains(tag)) {
                Instance.GROUPS.forEach(group -> expected.add(group + " " + body));
            }
        }
    }

    private boolean isSent(Message message) {
        try {
            producer.send(message);
            return true;
        } catch (ClientException duringFailover) {
            return false;
        }
    }

    /** Groups that take copies get what both releases want while both are running. */
    private void awaitThatPushConsumersGoOn(Release old, Release next) {
        Deadline.await(
                () ->
                        missing().stream()
                                .noneMatch(
                                        it ->
                                                old.tags().contains(tagOf(it))
                                                        && !it.matches(".*(lite|orderly) .*")),
                () -> "stalled between " + old + " and " + next + ": " + missing());
    }

    private Set<String> missing() {
        Set<String> missing = new TreeSet<>(expected);
        instances.forEach(it -> it.received().forEach(missing::remove));
        return missing;
    }

    private static String tagOf(String note) {
        return note.substring(note.indexOf(':') + 1);
    }

    private void awaitMembers(String group, int count) {
        var inspections = new Inspections(pair.admin().connections(), Deadline.LONG);
        Deadline.await(
                () ->
                        inspections.group(master.address(), group).members().stream()
                                        .filter(it -> !it.subscriptions().isEmpty())
                                        .count()
                                == count,
                () -> group + " has not " + count + " members");
    }

    private void createTopic(String topic, int queues) {
        pair.admin()
                .topics()
                .update(
                        master.address(),
                        TopicConfig.of(topic, queues, queues, QueuePermission.READ_WRITE));
        Deadline.await(
                () -> pair.admin().topics().findRoute(topic).isPresent(),
                () -> "no route of " + topic);
    }
}
