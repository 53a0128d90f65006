package io.apogeemq.admin.cli;

import static io.apogeemq.common.Deadlines.PATIENCE;

import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.server.StandaloneServer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A NameServer and a broker with access control in this process, and mqadmin for it. */
final class GuardedBroker implements AutoCloseable {
    static final String ROOT = "operator";
    static final String ROOT_SECRET = "hush-operator";

    private final StandaloneServer server;
    private final String address;

    GuardedBroker(Path home, String... settings) {
        this("broker-a", home, settings);
    }

    GuardedBroker(String name, Path home, String... settings) {
        List<String> words =
                new ArrayList<>(
                        List.of(
                                "bindAddress=127.0.0.1",
                                "brokerIP1=127.0.0.1",
                                "listenPort=0",
                                "brokerName=" + name,
                                "mappedFileSizeCommitLog=16777216",
                                "authenticationEnabled=true",
                                "authorizationEnabled=true",
                                "initAuthenticationUser={\"username\":\"%s\",\"password\":\"%s\"}"
                                        .formatted(ROOT, ROOT_SECRET),
                                "innerClientAuthenticationCredentials={\"accessKey\":\"inner\",\"secretKey\":\"hush-inner\"}"));
        words.addAll(List.of(settings));
        server =
                StandaloneServer.start(
                        home,
                        0,
                        BrokerConfigKeys.SCHEMA.resolver().words(words).resolve(),
                        Optional.empty());
        Deadline.awaitServers(
                () -> run("clusterList").out().contains(name),
                () -> "the NameServer does not know the broker");
        try (AdminClient admin =
                AdminClient.connect(
                        nameServer(),
                        it ->
                                it.credentials(new Credentials(ROOT, ROOT_SECRET))
                                        .requestTimeout(PATIENCE))) {
            address = admin.cluster().master(name).address();
        }
    }

    String nameServer() {
        return server.nameServerAddress();
    }

    String address() {
        return address;
    }

    /** Runs a command line of the super user; its words are separated by blanks. */
    CommandLineRun run(String line) {
        return runAs(ROOT, ROOT_SECRET, line);
    }

    CommandLineRun runAs(String user, String secret, String line) {
        return CommandLineRun.in(
                Map.of(
                        "NAMESRV_ADDR",
                        nameServer(),
                        "ROCKETMQ_ACCESS_KEY",
                        user,
                        "ROCKETMQ_SECRET_KEY",
                        secret),
                line.split(" "));
    }

    /** The output of a command that must succeed, with single blanks between its cells. */
    String done(String line) {
        CommandLineRun run = run(line);
        run.assertSucceeded();
        return run.out().replaceAll(" +", " ");
    }

    /** Creates the topic "orders", and waits for its route. */
    void createOrders() {
        done("updateTopic -t orders -c DefaultCluster");
        Deadline.awaitServers(
                () -> run("topicRoute -t orders").exitCode() == 0, () -> "no route of orders");
    }

    /** Whether this user can send to the topic "orders". */
    boolean canSend(String user, String secret) {
        return runAs(user, secret, "sendMessage -t orders -p hello").exitCode() == 0;
    }

    @Override
    public void close() {
        server.close();
    }
}
