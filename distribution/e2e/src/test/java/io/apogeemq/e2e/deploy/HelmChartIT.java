package io.apogeemq.e2e.deploy;

import static io.apogeemq.common.SkipReasons.NOT_SHOWN;
import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.common.error.MqException;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.e2e.OsProcess;
import io.apogeemq.e2e.OurClients;
import io.apogeemq.e2e.Received;
import io.apogeemq.remoting.server.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The chart gives a cluster that keeps its messages while pods die and return at other addresses. */
@Nightly
class HelmChartIT {
    private static final String NAMESPACE = "shop";
    private static final String IMAGE = "--set=image=apogeemq:test";
    private static final String TOPIC = "Orders";

    @AutoClose private static final Stage STAGE = new Stage(HelmChartIT.class);
    private static final String CHART = STAGE.deployFile("helm/apogeemq").toString();

    private final int consolePort = TestPorts.next();
    private int addresses;

    @Test
    void passesTheLinter() {
        STAGE.run("helm", "lint", "--strict", CHART, IMAGE);
    }

    @ParameterizedTest
    @CsvSource({
        "image=, --set image",
        "broker.names={Broker_A}, 'Broker_A'",
        "spreadOverZones=false, required or none",
        "serviceAccount.annotations.role=archivist, serviceAccount.create",
        "apply.file=shop.yaml, --set-file",
        "'console.enabled=true,broker.names={console}', another name",
        "external.type=Ingress, LoadBalancer or NodePort",
        "external.type=LoadBalancer, external.domain",
        "external.type=NodePort, set secrets.env",
        "'external.type=NodePort,secrets.env=access,broker.settings.accessLogOnly=true', accessLogOnly",
        "'external.type=NodePort,external.sourceRanges={192.0.2.0/24}', firewall",
        "'external.type=NodePort,external.firstNodePort=30911', multiple of 100"
    })
    void saysWhatIsWrongWithAValue(String value, String advice) {
        OsProcess helm = STAGE.finish("helm", "template", "mq", CHART, IMAGE, "--set=" + value);

        assertEquals(1, helm.awaitExit(Deadline.LONG));
        assertTrue(String.join("\n", helm.err()).contains(advice), helm::toString);
    }

    @Test
    void givesEachBrokerNameTheSettings() throws IOException {
        Path values =
                Files.writeString(
                        STAGE.folder().resolve("values.yaml"),
                        "broker: {names: [a, b], settings: {maxUnflushedBytes: 1073741824}}");

        List<Node> objects = render("--values=" + values);

        for (String name : List.of("a", "b")) {
            List<String> lines =
                    find(objects, "ConfigMap", name).text("data", "server.conf").lines().toList();
            assertTrue(
                    lines.containsAll(
                            List.of(
                                    "brokerName=" + name,
                                    "maxUnflushedBytes=1073741824",
                                    "minInSyncReplicas=2")),
                    lines::toString);
        }
    }

    @Test
    void putsTheGatewaysOfReadyPodsBehindAService() {
        List<Node> objects = render("--set=broker.grpc=true");

        Node service = find(objects, "Service", "broker-a-grpc").at("spec");
        assertEquals("8081", service.at("ports").named("grpc").text("port"));
        assertEquals(
                find(objects, "Service", "broker-a").at("spec", "selector"),
                service.at("selector"));
        assertFalse(service.has("publishNotReadyAddresses"));
        assertTrue(
                find(objects, "ConfigMap", "broker-a")
                        .text("data", "server.conf")
                        .contains("grpcServerPort=8081"));
    }

    /** Kubernetes ignores {@code minReadySeconds} in a rollout of pods that start in parallel. */
    @Test
    void aNameServerBecomesReadyOnlyWhenBrokersHaveHadTimeToRegister() {
        Node set = find(render("--set=logFormat=text"), "StatefulSet", "namesrv").at("spec");

        Node probe = set.at("template", "spec", "containers").items().get(0).at("readinessProbe");
        int passes = Integer.parseInt(probe.text("successThreshold"));
        assertTrue(Integer.parseInt(probe.text("initialDelaySeconds")) >= 30);
        assertTrue((passes - 1) * Integer.parseInt(probe.text("periodSeconds")) >= 10);
        assertFalse(set.has("minReadySeconds"));
    }

    @ParameterizedTest
    @CsvSource({
        "'type=NodePort', 192.0.2.7, nodePort",
        "'type=NodePort,external.host=mq.example.com', mq.example.com, nodePort",
        "'type=LoadBalancer,external.domain=example.com', POD.example.com, port"
    })
    void eachBrokerAdvertisesTheServiceOfItsPod(String values, String host, String portField)
            throws IOException {
        List<Node> objects =
                render("--set=broker.names={a,b},secrets.env=access,external." + values);

        Set<String> taken = new HashSet<>();
        for (String group : List.of("a", "b")) {
            List<Pod> pods = pods(objects, group);
            for (int i = 0; i < pods.size(); i++) {
                String pod = "mq-" + group + "-" + i;
                Node service = find(objects, "Service", group + "-" + i + "-external").at("spec");
                int port = Integer.parseInt(service.at("ports").named("broker").text(portField));
                String address = host.replace("POD", pod) + ":" + port;

                assertTrue(pods.get(i).command().contains("externalAddress=" + address), address);
                assertTrue(pods.get(i).command().contains("authenticationEnabled=true"));
                assertTrue(taken.add(address), address);
                assertEquals(pod, service.text("selector", "statefulset.kubernetes.io/pod-name"));
                assertEquals("true", service.text("publishNotReadyAddresses"));
                assertEquals("" + (port - 2), service.at("ports").named("vip").text(portField));
                assertEquals(2, service.at("ports").items().size());
            }
        }
        Node ports = find(objects, "Service", "namesrv-0-external").at("spec", "ports");
        assertEquals(
                List.of("external"),
                ports.items().stream().map(it -> it.text("targetPort")).toList());
    }

    @Test
    void survivesTheLossOfPods() throws IOException {
        List<Node> objects =
                render(
                        "--set=broker.settings.mappedFileSizeCommitLog=16777216,external.type=NodePort"
                                + ",secrets.env=access,console.enabled=true,apply.file=topics: {Orders: {queues: 2}}");
        List<Pod> namesrvs = pods(objects, "namesrv");
        List<Pod> brokers = pods(objects, "broker-a");
        // Brokers first: the names of the others don't resolve yet.
        List<Pod> all = Stream.concat(brokers.stream(), namesrvs.stream()).toList();
        assumeTrue(
                all.stream().flatMap(pod -> pod.ports().stream()).allMatch(TestPorts::isFree),
                NOT_SHOWN + "a server on this machine has one of the chart's ports");
        STAGE.write(
                "apply",
                "/etc/apogeemq/apply.yaml",
                find(objects, "ConfigMap", "apply").text("data", "apply.yaml"));
        OsProcess job = startClient(find(objects, "Job", "apply"));
        startAll(all);
        assertEquals(0, job.awaitExit(Deadline.LONG), job::toString);
        try (OsProcess console = startClient(find(objects, "Deployment", "console"))) {
            Stage.awaitOk(console, "http://127.0.0.1:" + consolePort + "/api/v1/topics/" + TOPIC);
        }
        Set<String> sent = new HashSet<>(send(namesrvs, 0));

        Pod master = awaitMaster(namesrvs, brokers);
        master.kill();
        namesrvs.get(0).kill();
        awaitMaster(namesrvs.subList(1, 3), brokers.stream().filter(it -> it != master).toList());
        sent.addAll(send(namesrvs.subList(1, 3), 10));
        startAll(List.of(namesrvs.get(0), master));

        all.forEach(Pod::kill);
        List<String> used = all.stream().map(Pod::ip).toList();
        for (int i = 0; i < all.size(); i++) {
            all.get(i).start(used.get((i + 1) % all.size())); // each gets another's address
        }
        all.forEach(Pod::awaitProbes);
        int index = brokers.indexOf(awaitMaster(namesrvs, brokers));
        sent.addAll(send(namesrvs, 20));

        Node ports =
                find(objects, "Service", "broker-a-" + index + "-external").at("spec", "ports");
        try (AdminClient outside = AdminClient.connect(namesrvs.get(0).address("external"))) {
            String expected = Pod.NODE_IP + ":" + ports.named("broker").text("nodePort");
            untilItWorks(
                    () -> assertEquals(expected, outside.cluster().master("broker-a").address()));
        }

        try (OurClients clients = new OurClients(addressesOf(namesrvs))) {
            Received received = new Received();
            clients.consumer("billing", TOPIC, received);
            received.awaitAll(sent);
        }
    }

    private void startAll(List<Pod> pods) throws IOException {
        // The process id keeps test runs on one machine apart.
        long pid = ProcessHandle.current().pid();
        for (Pod pod : pods) {
            pod.start("127.%d.%d.%d".formatted(1 + (pid >> 8) % 250, pid & 255, ++addresses));
        }
        pods.forEach(Pod::awaitProbes);
    }

    /** Starts the pod of a Job or a Deployment, which needs no name in DNS. */
    private OsProcess startClient(Node owner) throws IOException {
        Node container = owner.at("spec", "template", "spec", "containers").items().get(0);
        Map<String, String> environment = STAGE.imageEnvironment();
        for (Node variable : container.at("env").items()) {
            environment.put(variable.text("name"), variable.text("value"));
        }
        environment.put("JAVA_OPT_EXT", "-Djdk.net.hosts.file=hosts");
        List<String> command = new ArrayList<>(container.at("command").texts());
        command.replaceAll(word -> word.replace("=8280", "=" + consolePort));
        return STAGE.start(container.text("name"), environment, command);
    }

    /** Sends ten messages, as soon as the master has a slave in sync, and returns their keys. */
    private static Set<String> send(List<Pod> namesrvs, int first) {
        Set<String> keys = new HashSet<>();
        untilItWorks(
                () -> {
                    try (OurClients clients = new OurClients(addressesOf(namesrvs))) {
                        keys.addAll(
                                OurClients.send(clients.producer(), TOPIC, first, first + 10)
                                        .keySet());
                    }
                });
        return keys;
    }

    private static Pod awaitMaster(List<Pod> namesrvs, List<Pod> candidates) {
        List<Pod> found = new ArrayList<>();
        try (AdminClient admin = AdminClient.connect(addressesOf(namesrvs))) {
            Deadline.await(
                    () -> {
                        List<String> masters =
                                admin.cluster().brokers().stream()
                                        .filter(BrokerNode::isMaster)
                                        .map(BrokerNode::address)
                                        .toList();
                        candidates.stream()
                                .filter(pod -> masters.contains(pod.address("broker")))
                                .forEach(found::add);
                        return !found.isEmpty();
                    },
                    () -> "no master among the running pods: " + admin.cluster().brokers());
        }
        return found.get(0);
    }

    private static void untilItWorks(Runnable request) {
        List<MqException> refusals = new ArrayList<>();
        Deadline.await(
                () -> {
                    try {
                        request.run();
                        return true;
                    } catch (MqException refused) {
                        refusals.add(0, refused);
                        return false;
                    }
                },
                () -> "still refused: " + refusals.get(0));
    }

    private static String addressesOf(List<Pod> namesrvs) {
        return namesrvs.stream().map(pod -> pod.address("namesrv")).collect(joining(";"));
    }

    private static List<Node> render(String option) {
        return Node.documents(
                STAGE.run("helm", "template", "mq", CHART, "-n", NAMESPACE, IMAGE, option));
    }

    private static List<Pod> pods(List<Node> objects, String group) throws IOException {
        Node set = find(objects, "StatefulSet", group);
        List<Pod> pods = new ArrayList<>();
        for (int i = 0; i < Integer.parseInt(set.text("spec", "replicas")); i++) {
            pods.add(new Pod(STAGE, NAMESPACE, set, find(objects, "ConfigMap", group), i));
        }
        return pods;
    }

    private static Node find(List<Node> objects, String kind, String group) {
        String name = "mq-" + group + (kind.equals("Job") ? "-[0-9a-f]{6}" : "");
        return objects.stream()
                .filter(object -> object.text("kind").equals(kind))
                .filter(object -> object.text("metadata", "name").matches(name))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no " + kind + " for " + group));
    }
}
