package io.apogeemq.e2e.languages;

import io.apogeemq.e2e.OsProcess;
import io.apogeemq.e2e.Peer;
import io.apogeemq.e2e.Programs;
import io.apogeemq.e2e.QuickJvm;
import io.apogeemq.e2e.Recipes;
import io.apogeemq.e2e.failover.ThreeNodes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The applications in {@code peers/spring} and {@code peers/rust}. Each signs in under its name, and both sends and
 * consumes some flows. A flow has the topic and group {@code PROGRAM-FLOW}, and the keys {@code FLOW-NUMBER}.
 *
 * <pre>
 * plain        fails the first delivery of each message
 * keyed        spreads six customers over the queues by the number, and consumes in order
 * transaction  commits at once or when it is asked, and rolls back the key "unwanted"
 * request      takes the reply for the delivery
 * anonymous    consumes without naming a group
 * </pre>
 *
 * The diary has the events sent, failed and consumed. The event placed has a customer and its queue.
 */
enum Program {
    STARTER22("a starter's `sendAndReceive`", "plain", "keyed", "transaction", "request"),
    STARTER23("a starter's `sendAndReceive`", "plain", "keyed", "transaction", "request"),
    STREAM("Spring Cloud Stream", "plain", "keyed", "anonymous"),
    V5("v5 Spring Boot starter", "plain", "transaction"),
    RUST("Rust's `rocketmq` 5.0.0", "plain");

    static final int CUSTOMERS = 6;

    private static final Path SPRING = RealClient.PEERS.resolve("spring");
    private static final Path CRATE = RealClient.PEERS.resolve("rust");

    private final String recipe;
    private final List<String> flows;

    Program(String recipe, String... flows) {
        this.recipe = recipe;
        this.flows = List.of(flows);
    }

    /** The first call takes minutes. */
    static void buildAll() {
        Programs.require("protoc", "protobuf-compiler libprotobuf-dev");
        Toolchains.cargo(CRATE);
        Toolchains.maven(SPRING);
    }

    List<String> flows() {
        return flows;
    }

    String topicOf(String flow) {
        return this + "-" + flow;
    }

    /** Those of any application, and those of its recipe. */
    List<String> rights() throws IOException {
        List<String> rights = new ArrayList<>(Recipes.rightsOf(recipe));
        for (String flow : flows) {
            String topic = topicOf(flow);
            rights.add("Pub, Sub on Topic:" + topic);
            if (flow.equals("anonymous")) {
                Recipes.rightsOf("a Stream binding without a group")
                        .forEach(it -> rights.add(it.replace("TOPIC", topic)));
            } else {
                rights.add("Sub on Group:" + topic);
            }
        }
        return rights;
    }

    ClientProcess start(ThreeNodes nodes) {
        Path home = nodes.folder().resolve(toString());
        List<String> command = new ArrayList<>(nodes.desk().launcher());
        command.addAll(this == RUST ? List.of(CRATE + "/target/debug/witness") : java(nodes, home));
        Map<String, String> variables =
                Map.of(
                        "PROGRAM", toString(),
                        "PASSWORD", ClientsIT.PASSWORD,
                        "NAME_SERVERS", ClientsIT.NAME_SERVERS,
                        "ENDPOINT", ClientsIT.ENDPOINT,
                        "SSL_CERT_FILE", nodes.authority().toString());
        return new ClientProcess(OsProcess.start(toString(), home, variables, command))
                .awaitStart();
    }

    private List<String> java(ThreeNodes nodes, Path home) {
        String application = toString().replaceFirst("starter.*", "starter");
        Path built = SPRING.resolve(this + "/target");
        List<String> command =
                QuickJvm.command(
                        "-Xmx256m",
                        "-Duser.home=" + home,
                        "-Dspring.config.name=" + application,
                        "-Dspring.config.location=file:" + SPRING + "/resources/",
                        "-Dlogging.exception-conversion-word=%ex{1}",
                        "-cp",
                        built + "/classes:" + Peer.classPathIn(built),
                        "io.apogeemq.spring." + application + ".Application");
        command.addAll(1, nodes.optionsOfApachesClient());
        return command;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
