package io.apogeemq.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.ImpatientMqAdmin;
import io.apogeemq.admin.cli.all.AllCommands;
import io.apogeemq.admin.cluster.About;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.common.Live;
import io.apogeemq.common.access.Action;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.access.Resource;
import io.apogeemq.common.access.Rule;
import io.apogeemq.console.frame.FindingLink;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.remoting.server.TestPorts;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Walks every command and route that gives a list or a verdict, while the replica set with all the data can't be asked.
 * Each must show that data all the same, or name the set. None may claim that something is absent, or that all is well.
 * A new command or route must be put into one of the lists here.
 */
@Live
class VerdictWalkTest {
    /** After the bar stands a text that only broker-b's answer brings, or SLAVE if a slave can give the whole answer. */
    private static final List<String> COMMANDS =
            lines(
"""
archiveStatus -c DefaultCluster
brokerStatus -c DefaultCluster
clusterList
consumeMessage -t shared | only-on-b
consume -t shared --last 5 | only-on-b
consumerConnection -g billing
consumerProgress | lonely
consumerProgress -g billing
consumerProgress -g lonely
consumerStatus -g billing
dlqList | billing
dlqList -g billing | only-on-b
dlqShow -g billing -i MESSAGE_ID | only-on-b
doctor
explainAccess -c DefaultCluster -u lonely -a Sub -r Topic:shared
explainConsumer -g billing
explainConsumer -g lonely
exportConfigs -c DefaultCluster -f HOME/export
getAcl -c DefaultCluster -s User:lonely
getBrokerConfig -c DefaultCluster
getConsumerConfig -g lonely | lonely
getUser -c DefaultCluster -u lonely
groupList | lonely
haStatus -c DefaultCluster
listAcl -c DefaultCluster
listUser -c DefaultCluster
liteTopicList -t shared
liteTopicStatus -t shared -l none
migrateCheck -c DefaultCluster
printMsg -t shared | only-on-b
producerConnection -g shop -t shared
queryMsgById -t shared -i MESSAGE_ID | only-on-b
queryMsgByKey -t shared -k only-on-b | MESSAGE_ID
queryMsgByUniqueKey -t shared -i MESSAGE_ID | only-on-b
queryMsgTraceById --topic shared -k only-on-b | MESSAGE_ID
quotaList -c DefaultCluster
standbyStatus -c DefaultCluster
statsAll | remote
status
timerList -c DefaultCluster
topicClusterList -t remote | DefaultCluster
topicList | remote
topicList --long | remote
topicList -c | remote
topicRoute -t shared
topicRoute -t remote
topicStatus -t shared
topicStatus -t remote
transactionList -c DefaultCluster
""");

    /** They ask one server, controllers or nodes, and have their own tests for those. */
    private static final List<String> OTHER_COMMANDS =
            List.of(
                    "brokerConsumeStats",
                    "checkNodes",
                    "closeCheck",
                    "getBrokerEpoch",
                    "getControllerConfig",
                    "getControllerMetaData",
                    "getNamesrvConfig",
                    "getSyncStateSet",
                    "printMsgByQueue",
                    "producer",
                    "queryCq",
                    "queryMsgByOffset",
                    "switchCheck");

    private static final List<String> ROUTES =
            lines(
"""
/brokers
/copy-jobs
/dlq | billing
/dlq/{group} | only-on-b
/dlq/{group}/export.csv | only-on-b
/dlq/{group}/export.jsonl | only-on-b
/dlq/{group}/redrives
/doctor
/groups | lonely
/groups/{group}
/groups/lonely | SLAVE
/groups/{group}/explanation
/groups/{group}/members | SLAVE
/groups/{group}/reset?topic=shared&to=earliest
/groups/{group}/settings
/messages?key=only-on-b | MESSAGE_ID
/messages/{id}?topic=shared | only-on-b
/messages/{id}/history?topic=shared
/overview | SLAVE
/search?q=remo | remote
/timers
/topics | remote
/topics/{topic}
/topics/remote
/topics/{topic}/consumers | SLAVE
/topics/{topic}/lite
/topics/{topic}/messages | only-on-b
/topics/{topic}/producers | SLAVE
/topics/{topic}/settings
/transactions
/transactions/given-up | SLAVE
/users | lonely
/users/{user} | SLAVE
/users/{user}/access?action=Sub&resource=Topic:shared
""");

    /** They ask one server or about one record, or show what the console has sampled. */
    private static final List<String> OTHER_ROUTES =
            lines(
"""
/
/brokers/{broker}
/brokers/{broker}/settings
/brokers/{broker}/status
/groups/{group}/charts
/groups/{group}/skip
/messages/{id}/body
/messages/{id}/content
/servers
/topics/{topic}/charts
/topics/{topic}/route
/topics/{topic}/lite/{name}
/topics/{topic}/tail/events
""");

    /** Routes that have no page. */
    private static final Pattern ONLY_API =
            Pattern.compile("/doctor|/export|/redrives|/history|/access");

    /** A sentence that begins like this claims an absence, unless it is one of the {@link #TRUE_CLAIMS}. */
    private static final Pattern CLAIM =
            Pattern.compile(
                    "(?m)(^|>) *((No|Nothing|There (is|are) no|Every|All is|This \\w+ has no\\w*) [^<\\n]*|Healthy)");

    /** They tell of the fault itself, of one broker that has answered, or of members, which connect to all brokers. */
    private static final Pattern TRUE_CLAIMS =
            Pattern.compile(
                    "No (master|member of broker|member connected|member has told|consumer of group|message waits|transaction is open|problem found, but).*|Nothing can be listed.*");

    @TempDir Path home;
    private ConsoleCluster cluster;
    private String remote;
    private String messageId;

    @BeforeEach
    void start() {
        cluster = ConsoleCluster.guarded(home);
        remote = cluster.startBroker("broker-b");
        cluster.createTopic("shared", 1);
        AdminClient admin = cluster.admin();
        String local = admin.cluster().master("broker-a").address();
        for (String line :
                List.of(
                        "updateTopic -t remote -r 1 -w 1 -b " + remote,
                        "updateTopic -t shared -r 1 -w 1 -p 4 -b " + local,
                        "updateSubGroup -g lonely -b " + remote,
                        "createUser -u lonely -p long-enough-secret -b " + remote,
                        "createUser -u local -p long-enough-secret -b " + local,
                        "createAcl -s User:local -r Cluster:DefaultCluster,Topic:*,Group:* -a All -d Allow -b "
                                + local)) {
            Answer answer = run(line, ConsoleCluster.ROOT);
            assertEquals(0, answer.status, answer::toString);
        }
        Deadline.awaitServers(
                () ->
                        admin.topics().route("shared").queueDatas().stream()
                                .anyMatch(it -> it.perm() == 4),
                () -> "broker-a takes messages");
        try (var traffic = new Traffic(admin, cluster.nameServers(), ConsoleCluster.ROOT)) {
            messageId = traffic.send("shared", "only-on-b").messageId();
            traffic.giveUp("billing", "shared", 1);
        }
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void everyCommandAndRouteIsClassified() {
        Set<String> commands = new TreeSet<>();
        new AllCommands()
                .commands().stream()
                        .filter(it -> it.reach() == Command.Reach.NOTHING)
                        .forEach(it -> commands.add(it.name()));
        Stream.concat(COMMANDS.stream(), OTHER_COMMANDS.stream())
                .forEach(it -> commands.remove(it.split(" ", -1)[0]));
        Set<String> routes = new TreeSet<>();
        new Http(cluster.console().url() + "/api/v1")
                        .as(ConsoleCluster.ROOT)
                        .json("/openapi.json")
                        .requireObject("paths")
                        .entries()
                        .stream()
                        .filter(it -> it.value().asObject().has("get"))
                        .forEach(it -> routes.add(it.key().asString().replace("/api/v1", "")));
        Stream.concat(ROUTES.stream(), OTHER_ROUTES.stream())
                .forEach(it -> routes.remove(it.split("[ ?]", -1)[0]));

        assertEquals(Set.of(), commands);
        assertEquals(Set.of(), routes);
    }

    @Test
    void whileTheSetIsDown() {
        stopTheSet();

        walk(ConsoleCluster.ROOT, Optional.empty());
    }

    @Test
    void aTeamIsNotToldThatAllIsWell() {
        Credentials team =
                cluster.createUser(
                        "team", Rule.allow(Resource.parse("Topic:shared"), Action.values()));
        assertEquals(0, run("doctor", team).status);
        stopTheSet();

        Answer answer = run("doctor", team);

        assertEquals(3, answer.status, answer::toString);
        assertTrue(answer.text.contains("broker-b"), answer::toString);
    }

    @Test
    void ourOwnListsFailUntilTheSetIsRetired() {
        stopTheSet();
        Http api = new Http(cluster.console().url() + "/api/v1").as(ConsoleCluster.ROOT);
        assertEquals(1, run("dlqList", ConsoleCluster.ROOT).status);
        assertEquals(0, run("topicList", ConsoleCluster.ROOT).status);
        assertEquals(503, api.get("/topics/remote").statusCode());
        String page =
                cluster.http().signedIn(ConsoleCluster.ROOT).get("/topics/remote?lang=zh").body();
        assertTrue(
                page.contains("无法确定结果，因为 Broker“broker-b”已离开集群"),
                page.replaceAll("(?s).*<main", ""));

        assertEquals(0, run("wipeWritePerm -b broker-b", ConsoleCluster.ROOT).status);

        assertEquals(0, run("dlqList", ConsoleCluster.ROOT).status);
        api.json("/groups", "group=fresh"); // a change counts the sets at once
        assertEquals(404, api.get("/topics/remote").statusCode());
    }

    @Test
    void noFindingLeadsAnOnlookerToARefusal() {
        Http pages =
                cluster.http()
                        .signedIn(
                                cluster.createUser(
                                        "onlooker",
                                        Rule.allow(
                                                Resource.parse("Cluster:DefaultCluster"),
                                                Action.GET)));
        var about = new About("billing", "shared", "broker-b", remote);

        Stream.of(Kind.values())
                .flatMap(it -> FindingLink.of(it, about).stream())
                .filter(it -> !it.list().equals("users")) // only super users get those
                .map(it -> it.forOnlooker().url())
                .distinct()
                .forEach(it -> assertEquals(200, pages.get(it).statusCode(), it));
    }

    @Test
    void whileItHasNoMaster() {
        stopTheSet();
        String slave = cluster.startBroker("broker-b", "brokerId=1", "brokerRole=SLAVE");

        walk(ConsoleCluster.ROOT, Optional.of(slave));
    }

    @Test
    void whileItStarts() {
        stopTheSet();
        cluster.launchBroker(
                "broker-b",
                "enableControllerMode=true",
                "controllerAddr=127.0.0.1:" + TestPorts.next());

        walk(ConsoleCluster.ROOT, Optional.empty());
    }

    @Test
    void whileItDeniesTheUser() {
        walk(new Credentials("local", "long-enough-secret"), Optional.empty());
    }

    private void stopTheSet() {
        cluster.stopBroker("broker-b");
        Deadline.await(
                () -> cluster.admin().cluster().brokers().size() == 1,
                () -> "broker-b is registered");
    }

    private record Answer(String question, int status, String text) {}

    /** @param standIn the address of a slave, whose answers are as good as its master's */
    private void walk(Credentials user, Optional<String> standIn) {
        List<String> faults = new ArrayList<>();
        for (String line : COMMANDS) {
            judge(line, it -> run(it, user), standIn, faults);
        }
        // It has never seen the set.
        try (Console console = cluster.startConsole(ConsoleConfig.onLoopback(0))) {
            Http api = new Http(console.url() + "/api/v1").as(user);
            Http pages = new Http(console.url()).signedIn(user);
            for (String line : ROUTES) {
                judge(line, it -> get(api, it), standIn, faults);
                if (!ONLY_API.matcher(line).find()) {
                    judge(line.replace("/overview", "/"), it -> get(pages, it), standIn, faults);
                }
            }
        }
        assertEquals("", String.join("\n", faults));
    }

    private void judge(
            String line,
            Function<String, Answer> ask,
            Optional<String> standIn,
            List<String> faults) {
        String[] parts =
                line.replace("MESSAGE_ID", messageId)
                        .replace("{id}", messageId)
                        .replace("{group}", "billing")
                        .replace("{topic}", "shared")
                        .replace("{user}", "lonely")
                        .split(" \\| ", 2);
        Answer answer = ask.apply(parts[0]);
        boolean isSuccess = answer.status == 0 || answer.status == 200;
        boolean hasData =
                parts.length > 1
                        && (parts[1].equals("SLAVE")
                                ? standIn.isPresent()
                                : answer.text.contains(parts[1]));
        if ((isSuccess && hasData) || answer.status == 403) {
            return;
        }
        if (Stream.concat(Stream.of("broker-b", remote), standIn.stream())
                .noneMatch(answer.text::contains)) {
            faults.add(
                    answer.question
                            + " names no set: "
                            + answer.text
                                    .replaceAll("(?s).*<main|<[^>]*>", "")
                                    .replaceAll("\\s+", " "));
        }
        CLAIM.matcher(answer.text)
                .results()
                .map(it -> it.group(2))
                .filter(it -> !TRUE_CLAIMS.matcher(it).matches())
                .forEach(it -> faults.add(answer.question + " claims: " + it));
    }

    private static Answer get(Http http, String path) {
        HttpResponse<String> answer = http.get(path);
        return new Answer(
                (http.base().contains("/api/") ? "api " : "") + path,
                answer.statusCode(),
                answer.body());
    }

    private Answer run(String line, Credentials user) {
        var bytes = new ByteArrayOutputStream();
        var out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
        String[] words =
                Stream.of(line.split(" "))
                        .map(it -> it.replace("HOME", home.toString()))
                        .toArray(String[]::new);
        int exitCode =
                ImpatientMqAdmin.run(
                        words,
                        out,
                        Map.of(
                                "NAMESRV_ADDR",
                                cluster.nameServers(),
                                "ROCKETMQ_ACCESS_KEY",
                                user.accessKey(),
                                "ROCKETMQ_SECRET_KEY",
                                user.secretKey()),
                        cluster.nameServers(),
                        user);
        return new Answer(line, exitCode, bytes.toString(StandardCharsets.UTF_8));
    }

    private static List<String> lines(String text) {
        return text.lines().toList();
    }
}
