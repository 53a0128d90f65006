package io.apogeemq.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.ImpatientMqAdmin;
import io.apogeemq.admin.cli.MqAdmin;
import io.apogeemq.admin.cli.all.AllCommands;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.Inspections;
import io.apogeemq.common.Live;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.e2e.Deadline;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.ToIntBiFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.commons.cli.Option;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Walks every command and every action of the console while a replica set has left the routes, and with
 * an option given twice. A new command or action must be put into one of the lists here.
 */
@Live
class ChangeWalkTest {
    /** They fail, name the set, and change nothing. */
    private static final List<String> REFUSING =
            lines(
                    """
            updateTopic -t orders -a +retention=48h
            updateTopic -t fresh
            updateTopicPerm -t orders -p 4
            deleteTopic -t orders
            updateTopicList -f HOME/topics.json
            updateSubGroup -g billing -r 3
            updateSubGroupList -f HOME/groups.json
            deleteSubGroup -c DefaultCluster -g billing
            setConsumeMode -t orders -g billing -m POP
            resetOffsetByTime -g billing -t orders -s 0
            skipAccumulatedMessage -g billing -t orders
            cloneGroupOffset -s billing -d other -t orders
            updateBrokerConfig -k fileReservedTime -v 720
            standbyForget -c DefaultCluster
            createUser -u fresh -p long-enough-secret
            updateUser -u shop -t Super
            updateUser -u shop --rotate -p another-long-secret
            apply -f HOME/shop.yaml
            importMetadata -c DefaultCluster -f HOME/metadata.json
            exportMetadata -f HOME/export
            topicExpand -t orders -q 4 --routeWait 0
            topicExpand -t orders -c DefaultCluster --routeWait 0
            topicDivert -g billing -t orders --toTopic backlog --toGroup helpers -q 4
            """);

    /** They work on the other sets, and then fail and name the set. */
    private static final List<String> GOING_ON =
            lines(
                    """
            updateUser -u leaked -p another-long-secret
            updateUser -u disabled -s disable
            deleteUser -u deleted
            createAcl -s User:ruled -r Topic:secret -a All -d Deny
            updateAcl -s User:ruled -r Topic:narrowed -a Sub -d Allow
            deleteAcl -s User:ruled -r Topic:removed
            updateQuota -t busy --messages 100
            pauseGroup -g paused -t busy
            resumeGroup -g billing -t orders
            dlqRedrive -g billing --all --dryRun
            dlqDismiss -g billing --all
            backup -d HOME/backups
            acknowledgeLoss -c DefaultCluster
            salvage
            freeDisk -g nobody --dropUnconsumed
            deleteExpiredCommitLog
            cleanExpiredCQ
            cleanUnusedTopic
            storeVerify
            topicDivert -g billing -t orders --toTopic backlog --stop
            """);

    /** It compares two sites, and has its own tests for a missing set. */
    private static final String OF_SITES = "standbyPromote";

    /** As path, blank and form. */
    private static final List<String> REFUSING_ACTIONS =
            lines(
                    """
            /topics topic=fresh
            /topics/{topic}/settings readQueueNums=4
            /topics/{topic}/delete confirm=orders
            /groups group=fresh
            /groups/{group}/settings retryMaxTimes=3
            /groups/{group}/delete confirm=billing
            /groups/{group}/pause topic=orders
            /groups/{group}/resume topic=orders
            /groups/{group}/reset topic=orders&plan=broker-a:0:0
            /dlq/{group}/redrives all=true
            /dlq/{group}/dismiss all=true
            /users user=fresh&password=long-enough-secret
            /users/{user} type=super
            """);

    private static final List<String> ACTIONS_GOING_ON =
            lines(
                    """
            /users/disabled2 enabled=false
            /users/deleted2/delete confirm=deleted2
            /users/ruled2/rules resource=Topic:secret&actions=All&decision=deny
            /users/ruled2/rules/delete resource=Topic:removed
            /dlq/{group}/redrives/stop lang=en
            """);

    private static final List<String> ACTIONS_OF_NAMED_SERVERS =
            lines(
                    """
            /groups/{group}/skip offset=0
            /brokers/{broker}/settings key=a
            /timers/recall recallHandle=a
            /transactions/resume offsetMsgId=a
            /copy-jobs/stop name=a
            /copy-jobs/release name=a
            /topics/{topic}/messages?tag=a
            """);

    @TempDir static Path home;
    private static ConsoleCluster cluster;
    private static String master;

    private record Run(String line, int exitCode, String text) {}

    @BeforeAll
    static void start() throws IOException {
        cluster = ConsoleCluster.guarded(home);
        cluster.startBroker("broker-b");
        master = cluster.admin().cluster().master("broker-a").address();
        cluster.createTopic("orders", 1);
        cluster.createTopic("busy", 1);
        try (var traffic =
                new Traffic(cluster.admin(), cluster.nameServers(), ConsoleCluster.ROOT)) {
            IntStream.range(0, 4).forEach(i -> traffic.send("orders", "key"));
            traffic.giveUp("billing", "orders", 4);
        }
        Stream.of(
                        "shop",
                        "leaked",
                        "disabled",
                        "deleted",
                        "ruled",
                        "disabled2",
                        "deleted2",
                        "ruled2")
                .forEach(cluster::createUser);
        Files.writeString(
                home.resolve("context.conf"),
                "clusterName=DefaultCluster\nnamesrvAddr=" + cluster.nameServers());
        Files.writeString(home.resolve("topics.json"), "[{\"topicName\": \"fresh\"}]");
        Files.writeString(home.resolve("groups.json"), "[{\"groupName\": \"fresh\"}]");
        Files.writeString(home.resolve("shop.yaml"), "topics: {fresh: }");
        Files.writeString(
                home.resolve("metadata.json"),
                "{\"topicConfigTable\": {\"fresh\": {\"topicName\": \"fresh\"}}}");
        for (String line :
                List.of(
                        "updateSubGroup -g paused",
                        "createAcl -s User:ruled -r Topic:removed,Topic:narrowed -a All -d Allow",
                        "createAcl -s User:ruled2 -r Topic:removed -a All -d Allow")) {
            assertEquals(0, run(line).exitCode, line);
        }
        cluster.stopBroker("broker-b");
        Deadline.await(
                () -> cluster.admin().cluster().brokers().size() == 1,
                () -> "broker-b is registered");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void everyCommandIsClassified() {
        Set<String> classified = new TreeSet<>(List.of(OF_SITES));
        Stream.concat(REFUSING.stream(), GOING_ON.stream())
                .forEach(it -> classified.add(it.split(" ", -1)[0]));
        Set<String> all = new TreeSet<>();
        new AllCommands()
                .commands().stream()
                        .filter(it -> it.reach() == Command.Reach.ALL_SETS)
                        .forEach(it -> all.add(it.name()));

        assertEquals(
                Set.of(),
                without(all, classified),
                "say what these do while a replica set is missing, or declare that they change less");
        assertEquals(Set.of(), without(classified, all));
    }

    @Test
    void everyActionIsClassified() {
        Set<String> classified = new TreeSet<>();
        actions()
                .forEach(
                        it ->
                                classified.add(
                                        it.split("[ ?]", -1)[0].replaceFirst("/\\w+2", "/{user}")));
        Set<String> all = new TreeSet<>();
        api(cluster.console()).json("/openapi.json").requireObject("paths").entries().stream()
                .filter(it -> it.value().asObject().has("post"))
                .forEach(it -> all.add(it.key().asString().replace("/api/v1", "")));

        assertEquals(all, classified);
    }

    @Test
    void aChangeThatMissesASetIsNotMade() {
        String before = state();

        REFUSING.forEach(line -> assertNamesTheSet(runWithoutWaiting(line)));
        atOnce(REFUSING_ACTIONS, ChangeWalkTest::postToANewConsole)
                .forEach(
                        it -> {
                            assertEquals(503, it.statusCode(), () -> it + it.body());
                            assertTrue(it.body().contains("'broker-b'"), () -> it + it.body());
                        });

        assertEquals(before, state());
        assertFalse(Files.exists(home.resolve("export")));
    }

    @Test
    void whatMustNotWaitIsMadeOnTheOtherSets() {
        GOING_ON.forEach(line -> assertNamesTheSet(runWithoutWaiting(line)));
        atOnce(ACTIONS_GOING_ON, ChangeWalkTest::postToANewConsole)
                .forEach(
                        it -> {
                            assertEquals(502, it.statusCode(), () -> it + it.body());
                            assertTrue(it.body().contains("'broker-b'"), () -> it + it.body());
                        });

        String users = run("listUser -b " + master).text.replaceAll(" +", " ");
        assertFalse(users.contains("deleted"), users);
        assertEquals(
                2,
                users.lines().filter(it -> it.matches("disabled2? .*disable\\b.*")).count(),
                users);
        String rules = run("listAcl -b " + master).text;
        assertFalse(rules.contains("Topic:removed"), rules);
        assertEquals(2, rules.lines().filter(it -> it.contains("Topic:secret")).count(), rules);
        try (var leaked =
                AdminClient.connect(
                        cluster.nameServers(), new Credentials("leaked", "another-long-secret"))) {
            var inspections = new Inspections(leaked.connections(), AdminClient.DEFAULT_TIMEOUT);
            assertEquals("leaked", inspections.identity(master).user());
        }
        assertTrue(run("quotaList -b " + master).text.contains("busy"));
        assertTrue(cluster.admin().flowControl().pausedTopics(master, "paused").contains("busy"));
        assertTrue(Files.isDirectory(home.resolve("backups/broker-a")));
    }

    @Test
    void noCommandDropsASecondValue() {
        Set<String> repeatable = new TreeSet<>();
        for (Command command : new AllCommands().commands()) {
            for (Option option : command.options().getOptions()) {
                String name = "--" + option.getLongOpt();
                if (option.hasArgs()) {
                    repeatable.add(command.name() + " " + name);
                } else if (option.hasArg()) {
                    Run run = run("%s %s=1 %2$s=2".formatted(command.name(), name));
                    assertEquals(2, run.exitCode, run::toString);
                    assertTrue(run.text.contains(name + " can be given only once"), run::toString);
                }
            }
        }

        assertEquals(
                Set.of(
                        "apply --filename",
                        "brokerDrain --ignoreGroup",
                        "brokerDrain --ignoreTopic",
                        "initCluster --sharedName",
                        "produce --key",
                        "produce --property",
                        "renewCertificates --sharedName",
                        "switchCheck --ignoreGroup",
                        "switchCheck --ignoreMaster",
                        "switchCheck --ignoreTopic",
                        "topicSwitch --ignoreMaster",
                        "switchFinish --ignoreGroup",
                        "switchFinish --ignoreMaster",
                        "switchFinish --ignoreTopic",
                        "topicExpand --brokerName",
                        "topicExpand --ignoreGroup",
                        "topicSwitch --ignoreGroup"),
                repeatable,
                "each of these must read all its values");
    }

    @Test
    void noActionDropsASecondValue() {
        Http api = api(cluster.console());
        actions()
                .forEach(
                        action -> {
                            String[] parts = filled(action).split("[ ?]", 2);
                            String name = parts[1].split("=", -1)[0];
                            String inQuery = parts[0] + "?" + name + "=other";
                            List<HttpResponse<String>> answers =
                                    new ArrayList<>(
                                            List.of(api.post(inQuery + "&" + parts[1], "")));
                            if (action.contains(" ")) {
                                answers.add(api.post(inQuery, parts[1]));
                                answers.add(
                                        api.post(
                                                parts[0],
                                                "{\"%s\": \"one\", \"%1$s\": \"other\"}"
                                                        .formatted(name)));
                            }
                            for (HttpResponse<String> answer : answers) {
                                assertEquals(
                                        400, answer.statusCode(), () -> action + answer.body());
                                assertTrue(
                                        answer.body().contains("only once"),
                                        () -> action + answer.body());
                            }
                        });
    }

    private static void assertNamesTheSet(Run run) {
        assertEquals(1, run.exitCode, run::toString);
        assertTrue(run.text.contains("broker-b"), run::toString);
    }

    /** What the refused changes would have changed on the set that runs. */
    private static String state() {
        AdminClient admin = cluster.admin();
        var broker = admin.cluster().contents(master);
        return List.of(
                        broker.topics(),
                        broker.groups(),
                        broker.consumerOffsets(),
                        admin.growth().settings(master),
                        admin.growth().plans(master),
                        admin.cluster().brokerConfig(master),
                        admin.users().list(master, ""),
                        admin.deadLetters().redrives(master, "billing"))
                .toString();
    }

    private static Run run(String line) {
        return run(line, (words, out) -> MqAdmin.run(words, out, out, environment()));
    }

    private static Run runWithoutWaiting(String line) {
        return run(
                line,
                (words, out) ->
                        ImpatientMqAdmin.run(
                                words,
                                out,
                                environment(),
                                cluster.nameServers(),
                                ConsoleCluster.ROOT));
    }

    private static Run run(String line, ToIntBiFunction<String[], PrintStream> program) {
        var bytes = new ByteArrayOutputStream();
        var out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
        String[] words =
                Stream.of(line.split(" "))
                        .map(it -> it.replace("HOME", home.toString()))
                        .toArray(String[]::new);
        int exitCode = program.applyAsInt(words, out);
        return new Run(line, exitCode, bytes.toString(StandardCharsets.UTF_8));
    }

    private static Map<String, String> environment() {
        return Map.of(
                "APOGEE_CONTEXT",
                home.toString(),
                "ROCKETMQ_ACCESS_KEY",
                ConsoleCluster.ROOT.accessKey(),
                "ROCKETMQ_SECRET_KEY",
                ConsoleCluster.ROOT.secretKey());
    }

    /** It has never seen the set, and no other action has told it. */
    private static HttpResponse<String> postToANewConsole(String action) {
        try (Console console = cluster.startConsole(ConsoleConfig.onLoopback(0))) {
            String[] parts = filled(action).split(" ", 2);
            return api(console).post(parts[0], parts[1]);
        }
    }

    private static Http api(Console console) {
        return new Http(console.url() + "/api/v1").as(ConsoleCluster.ROOT);
    }

    private static String filled(String action) {
        return action.replace("{topic}", "orders")
                .replace("{broker}", "broker-a")
                .replace("{group}", "billing")
                .replace("{user}", "shop");
    }

    private static Stream<String> actions() {
        return Stream.of(REFUSING_ACTIONS, ACTIONS_GOING_ON, ACTIONS_OF_NAMED_SERVERS)
                .flatMap(List::stream);
    }

    /** Each waits for the set, so they wait together. */
    private static <T> List<T> atOnce(List<String> lines, Function<String, T> step) {
        return lines.stream()
                .map(
                        it ->
                                CompletableFuture.supplyAsync(
                                        () -> step.apply(it), task -> new Thread(task).start()))
                .toList()
                .stream()
                .map(CompletableFuture::join)
                .toList();
    }

    private static Set<String> without(Set<String> all, Set<String> some) {
        Set<String> rest = new TreeSet<>(all);
        rest.removeAll(some);
        return rest;
    }

    private static List<String> lines(String text) {
        return text.lines().toList();
    }
}
