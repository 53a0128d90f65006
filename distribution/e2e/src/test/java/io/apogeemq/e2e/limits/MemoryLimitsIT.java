package io.apogeemq.e2e.limits;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.GateOnly;
import io.apogeemq.common.TestSeed;
import io.apogeemq.common.access.Action;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.access.Resource;
import io.apogeemq.common.access.Rule;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.e2e.OurServers;
import io.apogeemq.e2e.Peer;
import io.apogeemq.e2e.PeerProcess;
import io.apogeemq.e2e.ServerProcess;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.machine.Machine;
import io.apogeemq.remoting.protocol.user.AclInfo;
import io.apogeemq.remoting.protocol.user.UserInfo;
import io.apogeemq.remoting.server.TestPorts;
import io.apogeemq.remoting.transport.EventLoops;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Users drive a broker with a heap of 256 MiB to their limits, and no request of another user fails
 * meanwhile. {@code -Dlimits.seed} repeats a run.
 */
@GateOnly
class MemoryLimitsIT {
    private static final int CONNECTIONS = 20;
    private static final String NAMES =
            "topic b consumerGroup group groupName producerGroup srcGroup destGroup clientID clientId subscription exp key msgId attemptId namespace value brokerName properties extraInfo";
    private static final String NUMBERS =
            "queueId=0 queueOffset=0 maxMsgNums=32 sysFlag=6 commitOffset=0 suspendTimeoutMillis=1 subVersion=0 offset=0 timestamp=0 invisibleTime=9000 pollTime=1 bornTime=0 initMode=0 ";

    private final EventLoops loops = new EventLoops("test-io", 1, EventLoops.Transport.AUTO);
    private final int metricsPort = TestPorts.next();
    private final List<User> users = new ArrayList<>();
    private final AtomicBoolean isStopped = new AtomicBoolean();
    private final AtomicInteger rounds = new AtomicInteger();
    @TempDir Path folder;
    private OurServers servers;
    private User root;
    private User good;
    private CompletableFuture<Void> behaving;

    @BeforeEach
    void start() {
        servers =
                OurServers.start(
                        Install.shared(),
                        folder,
                        Map.of(
                                "authorizationEnabled", "true",
                                "initAuthenticationUser",
                                        "{\"username\":\"root\",\"password\":\"hush-root\"}",
                                "transactionTimeOut", "3600000",
                                "mappedFileSizeCommitLog", "" + (128 << 20),
                                "metricsPromExporterPort", "" + metricsPort),
                        "-Xmx256m");
        root = connect("root", servers.broker(), 1);
        good = newUser("good", 1);
        behaving =
                CompletableFuture.runAsync(this::behave, work -> new Thread(work, "good").start());
    }

    @AfterEach
    void stop() {
        isStopped.set(true);
        users.forEach(User::close);
        loops.close();
        servers.close();
    }

    private User connect(String name, ServerProcess server, int connections) {
        User user = new User(name, server.address(), Machine.of(loops), connections);
        users.add(user);
        return user;
    }

    /** With all rights on the topics and groups that begin with its name. */
    private User newUser(String name, int connections) {
        return newUser(name, name, connections);
    }

    private User newUser(String name, String prefix, int connections) {
        root.succeeds(
                Requests.request(
                        RequestCode.AUTH_CREATE_USER,
                        "username=" + name,
                        UserInfo.of(name, "hush-" + name, "", "").toJson()));
        List<Rule> rules =
                Stream.of("Topic:", "Group:")
                        .map(it -> Rule.allow(Resource.parse(it + prefix + "*"), Action.values()))
                        .toList();
        root.succeeds(
                Requests.request(
                        RequestCode.AUTH_CREATE_ACL,
                        "subject=User:" + name,
                        AclInfo.of(name, rules).toJson()));
        User user = connect(name, servers.broker(), connections);
        user.succeeds(Requests.createTopic(name, 1));
        user.succeeds(Requests.createTopic(name + "wide", Flood.QUEUES));
        user.succeeds(Requests.sendBatch(name, Flood.MESSAGES));
        user.succeeds(Requests.createTopic(name + "lite", 1, "+message.type=LITE"));
        user.succeeds(
                Requests.json(
                        RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP,
                        "{'groupName':'"
                                + name
                                + "lite','attributes':{'+lite.bind.topic':'"
                                + name
                                + "lite'}}"));
        return user;
    }

    /** Each round needs a little of every kind of memory. */
    private void behave() {
        for (int round = 0; !isStopped.get(); round = rounds.incrementAndGet()) {
            String name = "good" + round % 20;
            var waiting = good.ask(0, Requests.pull(name, "goodwide", round, "*", 60_000));
            good.succeeds(Requests.send("goodwide", 0));
            assertEquals(ResponseCode.SUCCESS, waiting.join().code(), waiting.join().remark());
            good.succeeds(Requests.send(name, 0));
            good.succeeds(Requests.pop("good", name, 60_000));
            good.succeeds(Requests.consumer(name, 1 + round % 7, i -> "good" + i, 2));
            good.succeeds(Requests.begin("good", round));
            assertTrue(
                    good.succeeds(Requests.lock("good" + round, "good", 1))
                            .body()
                            .contains("queueId"));
            LockSupport.parkNanos(20_000_000);
        }
    }

    @Test
    void usersTakeAllThatTheyGetAndThenSendEveryRequestInflated() {
        long seed = Long.getLong("limits.seed", TestSeed.get());
        System.out.println("seed " + seed);
        Random random = new Random(seed);
        List<User> hogs =
                (Nightly.IS_ON ? Stream.of("hog", "pig") : Stream.of("hog"))
                        .map(it -> newUser(it, CONNECTIONS))
                        .toList();
        List<Flood> floods = new ArrayList<>(List.of(Flood.values()));
        if (!Nightly.IS_ON) { // these take hundreds of thousands of requests
            floods.removeAll(
                    List.of(
                            Flood.TRANSACTIONS,
                            Flood.OFFSETS,
                            Flood.TOPICS_BY_SENDS,
                            Flood.LEASES));
        }
        for (User hog : hogs) {
            Collections.shuffle(floods, random);
            floods.forEach(it -> it.drive(hog, CONNECTIONS));
        }
        List<User> senders = List.of(hogs.get(0), connect("hog", servers.namesrv(), CONNECTIONS));
        for (int code : RequestCode.names().keySet()) {
            int bytes =
                    1
                            << (random.nextInt(Nightly.IS_ON ? 4 : 40) == 0
                                    ? 22
                                    : 12 + random.nextInt(6));
            senders.forEach(it -> sendInflated(it, code, bytes, 1, random));
        }
        sendInflated(hogs.get(0), RequestCode.HEART_BEAT, 4 << 20, 6, random);
        sendInflated(hogs.get(0), RequestCode.UPDATE_AND_CREATE_TOPIC_LIST, 4 << 20, 6, random);

        assertNobodyElseNoticed();
        String refusals = scrape("apogee_memory_refusals_total").collect(Collectors.joining("\n"));
        assertTrue(
                refusals.contains("limit=\"user\",of_all_kinds=\"true\",owner=\"user 'hog'\""),
                refusals);
        assertFalse(refusals.contains("good"), refusals);
    }

    @Nightly
    @Test
    void apachesClientWorksBesideAUserAtTheLimitAndGoesOnAfterItsOwn() {
        newUser("hog", "", 1);
        newUser("other", "", 1);
        try (var witness = PeerProcess.start(Peer.ROCKETMQ_5, folder, servers.nameServers())) {
            witness.administerAs(new Credentials("root", "hush-root"));
            witness.signAs(new Credentials("other", "hush-other"));
            List<User> first = takeAllWaitingPulls();
            witness.play("push-orderly");
            first.forEach(User::close);

            List<User> hogs = takeAllWaitingPulls(); // anew, since pulls wait only for a minute
            double before = refusals();
            witness.signAs(new Credentials("hog", "hush-hog"));
            witness.begin("retry-dead");
            Deadline.await(() -> refusals() > before, () -> "no pull was refused");
            hogs.forEach(User::close);

            witness.end("retry-dead");
        }
        assertNobodyElseNoticed();
    }

    /** Each connection takes two thirds of what is left, so that no room remains for a new one. */
    private List<User> takeAllWaitingPulls() {
        List<User> hogs =
                Stream.generate(() -> connect("hog", servers.broker(), 1)).limit(14).toList();
        hogs.forEach(it -> Flood.PULLS.drive(it, 1));
        return hogs;
    }

    private double refusals() {
        return scrape("apogee_memory_refusals_total").mapToDouble(MemoryLimitsIT::value).sum();
    }

    /** Three bytes of this JSON become eighty on the heap. */
    private static void sendInflated(User user, int code, int bytes, int atOnce, Random random) {
        String body = "{\"a\":[" + "[],".repeat(bytes / 3 - 1000) + "[]]}";
        String longName = "=hog" + "x".repeat(bytes / 16);
        String plain =
                Stream.of(NAMES.split(" ", -1))
                        .map(it -> it + "=hog")
                        .collect(Collectors.joining(" ", NUMBERS, ""));
        String inflated =
                Stream.of(NAMES.split(" ", -1))
                        .map(it -> it + (random.nextInt(3) == 0 ? longName : "=hog"))
                        .collect(Collectors.joining(" ", NUMBERS, ""));
        List<CompletableFuture<?>> answers = new ArrayList<>();
        for (int i = 0; i < atOnce; i++) {
            answers.add(user.ask(random.nextInt(CONNECTIONS), Requests.request(code, plain, body)));
            answers.add(
                    user.ask(random.nextInt(CONNECTIONS), Requests.request(code, inflated, "{}")));
        }
        answers.forEach(CompletableFuture::join);
    }

    /** The charges are estimates, so each kind is also compared with the heap that it really takes. */
    @Nightly
    @ParameterizedTest
    @EnumSource
    void whatOneKindKeepsIsChargedInFull(Flood flood) throws Exception {
        User hog = newUser("hog", CONNECTIONS);
        double before = liveBytes();

        flood.drive(hog, CONNECTIONS);

        double kept = liveBytes() - before;
        double charged =
                scrape("apogee_memory_held_bytes").mapToDouble(MemoryLimitsIT::value).sum();
        System.out.printf(
                "%s keeps %.0f MiB, and is charged %.0f%n",
                flood, kept / (1 << 20), charged / (1 << 20));
        assertTrue(
                kept < 1.25 * charged + (8 << 20),
                flood + " keeps " + kept + " bytes for " + charged);
        assertTrue(
                scrape("apogee_memory_refusals_total")
                        .anyMatch(it -> it.contains("owner=\"user 'hog'\"")));
        assertNobodyElseNoticed();
    }

    private void assertNobodyElseNoticed() {
        int before = rounds.get();
        Deadline.await(
                () -> rounds.get() > before + 20 || behaving.isDone(), () -> "the good user hangs");
        isStopped.set(true);
        behaving.join();
        good.succeeds(Requests.createTopic("goodNew", 8));
        for (ServerProcess server : List.of(servers.namesrv(), servers.broker())) {
            assertTrue(server.process().isAlive(), () -> server.process().toString());
            assertEquals(List.of(), server.logged("ERROR"));
        }
    }

    private double liveBytes() throws IOException, InterruptedException {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        var collection = new ProcessBuilder(jcmd, "" + servers.broker().process().pid(), "GC.run");
        assertEquals(
                0, collection.redirectOutput(ProcessBuilder.Redirect.DISCARD).start().waitFor());
        return scrape("jvm_memory_pool_collection_used_bytes")
                .mapToDouble(MemoryLimitsIT::value)
                .sum();
    }

    private static double value(String line) {
        return Double.parseDouble(line.substring(line.lastIndexOf(' ')));
    }

    private Stream<String> scrape(String prefix) {
        URI page = URI.create("http://127.0.0.1:" + metricsPort + "/metrics");
        try (var in =
                new BufferedReader(
                        new InputStreamReader(page.toURL().openStream(), StandardCharsets.UTF_8))) {
            return in.lines().filter(it -> it.startsWith(prefix)).toList().stream();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
