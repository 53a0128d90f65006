package io.apogeemq.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.MqAdmin;
import io.apogeemq.admin.cli.all.AllCommands;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.PushConsumer;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.producer.TransactionProducer;
import io.apogeemq.client.producer.TransactionState;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.message.Message;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.http.Routes.Route;
import io.apogeemq.remoting.server.TestPorts;
import io.apogeemq.remoting.tls.ClientTls;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * The teams pay and ship fill their topics, and then each walks all routes of the console and all commands of mqadmin.
 * The folder has what the manual's page on teams leaves there for each: a password, a context, and a topic and a group in the cluster.
 */
public record TwoTeams(String nameServers, ClientTls tls, Http console, Path folder) {
    /** They ask only the NameServers, as Apache's do. */
    private static final Set<String> SHOW_ALL_NAMES = Set.of("topicList");

    private static final int DEAD_LETTERS = 2;

    /** @param unread how many messages its group has left, which no other figure equals */
    private record Team(String name, Credentials user, int unread, String messageId) {
        String topic() {
            return name + "-orders";
        }

        String group() {
            return name + "-billing";
        }
    }

    private record Printed(int exitCode, String text) {}

    /** For a cluster that the test's own JVM can't reach. It takes the NameServers, the console's URL and the folder. */
    public static void main(String[] args) throws Exception {
        Path authority = Path.of(args[2], "pay", "ca.pem");
        KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
        trusted.load(null, null);
        try (InputStream file = Files.newInputStream(authority)) {
            trusted.setCertificateEntry(
                    "ca", CertificateFactory.getInstance("X.509").generateCertificate(file));
        }
        var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(trusted);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        SSLContext.setDefault(context);
        new TwoTeams(args[0], ClientTls.trusting(authority), new Http(args[1]), Path.of(args[2]))
                .assertNeitherSeesTheOther();
    }

    void assertNeitherSeesTheOther() throws IOException {
        Team pay = work("pay", 137);
        Team ship = work("ship", 211);
        for (Team team : List.of(pay, ship)) {
            Team other = team.equals(pay) ? ship : pay;
            assertSeesItsOwn(team);
            walkTheConsole(team, other);
            walkTheCommands(team, other);
        }
        assertManagesItsOwn(pay);
    }

    /** Leaves dead letters, a lag, a timer and an open transaction. */
    private Team work(String name, int unread) throws IOException {
        var user =
                new Credentials(name, Files.readString(folder.resolve(name + ".secret")).strip());
        var team = new Team(name, user, unread, "");
        Supplier<Message.Builder> order =
                () -> Message.builder(team.topic()).keys("order").body(name + "-body");
        try (AdminClient admin =
                        AdminClient.connect(nameServers, it -> it.credentials(user).tls(tls));
                Producer producer = producer(team).build();
                var undecided =
                        TransactionProducer.builder()
                                .sending(producer(team))
                                .checker(any -> TransactionState.UNKNOWN)
                                .build()) {
            Deadline.await(
                    () -> admin.topics().findRoute(team.topic()).isPresent(), () -> "no route");
            IntStream.range(0, DEAD_LETTERS).forEach(any -> producer.send(order.get().build()));
            try (PushConsumer consumer =
                    PushConsumer.builder()
                            .connections(admin.connections())
                            .group(team.group())
                            .subscribe(team.topic())
                            .consumeFrom(ConsumeFrom.CONSUME_FROM_FIRST_OFFSET)
                            .listener(any -> ConsumeResult.DEAD_LETTER)
                            .build()) {
                await(team, "dlqList --output json", "\"open\":" + DEAD_LETTERS);
                await(
                        team,
                        "consumerProgress --output json -g " + consumer.group(),
                        "\"diffTotal\":0");
            }
            IntStream.range(1, unread).forEach(any -> producer.send(order.get().build()));
            producer.send(order.get().deliverAfter(Duration.ofHours(5)).build());
            undecided.send(order.get().build(), any -> TransactionState.UNKNOWN);
            return new Team(
                    name, user, unread, producer.send(order.get().build()).offsetMessageId());
        }
    }

    private Producer.Builder producer(Team team) {
        return Producer.builder()
                .nameServers(nameServers)
                .credentials(team.user)
                .tls(tls)
                .group(team.name + "-shop")
                .sendTimeout(Deadline.LONG);
    }

    /** The totals are exactly its own. */
    private void assertSeesItsOwn(Team team) {
        await(
                team,
                "status --output json",
                "\"lag\":%d,\"openDeadLetters\":%d".formatted(team.unread, DEAD_LETTERS));
        await(
                team,
                "topicList --long --output json",
                "\"messages\":" + (team.unread + DEAD_LETTERS));
        for (String command : List.of("groupList", "consumerProgress", "statsAll", "dlqList")) {
            await(team, command, team.group());
        }
        for (String command : List.of("timerList", "transactionList")) {
            await(team, command, team.topic());
        }
        Http browser = console.signedIn(team.user);
        Deadline.await(
                () -> browser.json("/api/v1/overview").longOr("lag", 0) == team.unread,
                () -> browser.text("/api/v1/overview"));
        for (String page : List.of("/", "/groups", "/dlq", "/search?q=billing")) {
            assertTrue(browser.text(page).contains(team.group()), page);
        }
        for (String page :
                List.of("/topics", "/timers", "/transactions", "/messages?id=" + team.messageId)) {
            assertTrue(browser.text(page).contains(team.topic()), page);
        }
    }

    private void walkTheConsole(Team team, Team other) {
        Http browser = console.signedIn(team.user);
        Set<String> links = new TreeSet<>();
        for (String pattern : readingRoutes()) {
            for (String path : List.of(filled(pattern, team), filled(pattern, other))) {
                HttpResponse<String> answer = browser.get(path);
                assertTrue(answer.statusCode() < 500, () -> path + ": " + answer.body());
                assertFalse(answer.body().contains(other.name + "-body"), path);
                if (path.equals(filled(pattern, team))) {
                    assertFalse(
                            answer.body().contains(other.name + "-"),
                            () -> path + ": " + answer.body());
                    if (answer.statusCode() == 200) {
                        Pattern.compile("<a [^>]*href=\"(/[^\"#]*)")
                                .matcher(answer.body())
                                .results()
                                .forEach(it -> links.add(it.group(1).replace("&amp;", "&")));
                    }
                } else {
                    assertFalse(
                            Pattern.compile(
                                            "[>:](%d|%d)[<,}]"
                                                    .formatted(
                                                            other.unread,
                                                            other.unread + DEAD_LETTERS))
                                    .matcher(answer.body())
                                    .find(),
                            () -> path + ": " + answer.body());
                }
            }
        }
        assertTrue(links.size() > 20, links::toString);
        links.removeIf(it -> browser.get(it).statusCode() != 403);
        assertEquals(Set.of(), links, "links that the team can't open");
    }

    private static List<String> readingRoutes() {
        try (Console idle =
                Console.start(ConsoleConfig.onLoopback(0), "127.0.0.1:" + TestPorts.next())) {
            return idle.site().routes().stream()
                    .filter(it -> it.method().equals("GET"))
                    .map(Route::pattern)
                    .filter(it -> !it.matches("/sign-in|/assets/.*|.*/events"))
                    .toList();
        }
    }

    private static String filled(String pattern, Team team) {
        String query =
                switch (pattern.replace("/api/v1", "")) {
                    case "/groups/{group}/reset" -> "?to=earliest&topic={topic}";
                    case "/groups/{group}/skip" -> "?brokerName={broker}&queueId=0&topic={topic}";
                    case "/messages", "/dlq" -> "?key=order";
                    case "/search" -> "?q=i";
                    default -> "";
                };
        return (pattern + query)
                .replace("{topic}", team.topic())
                .replace("{group}", team.group())
                .replace("{broker}", "broker-a")
                .replace("{user}", team.name)
                .replace("{name}", "chat")
                .replace("{id}", team.messageId);
    }

    /** Each command runs without options. Those that need some end at once. */
    private void walkTheCommands(Team team, Team other) {
        for (Command command : new AllCommands().commands()) {
            if (!command.isOffline() && !SHOW_ALL_NAMES.contains(command.name())) {
                String text = run(team, command.name()).text;
                assertFalse(text.contains(other.name + "-"), () -> command.name() + ": " + text);
            }
        }
        for (String command : List.of("topicList --long", "topicList -c")) {
            Printed printed = run(team, command);
            assertTrue(
                    printed.exitCode == 0 && !printed.text.contains(other.name + "-"),
                    printed::toString);
        }
        for (String command :
                List.of(
                        "topicStatus -t " + other.topic(),
                        "printMsg -t " + other.topic(),
                        "queryMsgById -i " + other.messageId,
                        "timerList -t " + other.topic(),
                        "consumerProgress -g " + other.group(),
                        "explainConsumer -g " + other.group(),
                        "dlqList -g " + other.group())) {
            Printed printed = run(team, command);
            assertNotEquals(0, printed.exitCode, () -> command + ": " + printed.text);
            assertFalse(printed.text.contains(other.name + "-body"), command);
        }
    }

    private void assertManagesItsOwn(Team team) {
        String commands =
                """
                explainConsumer -g GROUP
                queryMsgByKey -t TOPIC -k order
                queryMsgById -i ID
                queryMsgTraceById -i ID
                printMsg -t TOPIC
                consume -t TOPIC --count 1
                updateQuota -t TOPIC --messages 9000
                quotaList
                topicStatus -t TOPIC
                getConsumerConfig -g GROUP
                updateTopic -t TOPIC -a +retention=48h
                updateSubGroup -g GROUP -r 3
                pauseGroup -g GROUP -t TOPIC
                resumeGroup -g GROUP -t TOPIC
                setConsumeMode -g GROUP -t TOPIC -m PULL
                dlqList -g GROUP
                dlqRedrive -g GROUP --all
                resetOffsetByTime -g GROUP -t TOPIC -s now
                skipAccumulatedMessage -g GROUP -t TOPIC
                updateTopic -t TOPIC2
                updateSubGroup -g GROUP2
                deleteTopic -t TOPIC2 --dryRun
                deleteTopic -t TOPIC2 --dropUnconsumed
                deleteSubGroup -g GROUP2 -c DefaultCluster
                """;
        List<String> failed = new ArrayList<>();
        for (String command :
                commands.replace("TOPIC", team.topic())
                        .replace("GROUP", team.group())
                        .replace("ID", team.messageId)
                        .split("\n")) {
            Printed printed = run(team, command);
            // An explanation tells its verdict in the exit code.
            boolean isDone =
                    printed.exitCode == 0
                            || (command.startsWith("explain") && printed.exitCode > 2);
            if (!isDone || printed.text.contains("not authorized")) {
                failed.add(command + ": " + printed);
            }
        }
        assertEquals(List.of(), failed);
    }

    private void await(Team team, String command, String text) {
        Deadline.await(
                () -> run(team, command).text.contains(text),
                () -> command + " lacks " + text + ": " + run(team, command).text);
    }

    private Printed run(Team team, String command) {
        var bytes = new ByteArrayOutputStream();
        var out = new PrintStream(bytes, true, UTF_8);
        int exitCode =
                MqAdmin.run(
                        command.split(" "),
                        out,
                        out,
                        Map.of("APOGEE_CONTEXT", folder.resolve(team.name).toString()));
        return new Printed(exitCode, bytes.toString(UTF_8));
    }
}
