package io.apogeemq.e2e.deploy;

import static io.apogeemq.common.SkipReasons.NOT_SHOWN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.abort;

import io.apogeemq.common.access.Credentials;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.e2e.OsProcess;
import io.apogeemq.e2e.failover.Application;
import io.apogeemq.e2e.failover.Network;
import io.apogeemq.e2e.failover.ThreeNodes;
import io.apogeemq.e2e.failover.Traffic;
import java.io.IOException;
import java.nio.file.Files;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** The life of a release of the chart apogeemq-nodes, with real controllers and nodes, under Apache's client. */
@Nightly
@Timeout(value = 40, unit = TimeUnit.MINUTES)
class NodesOnKubernetesIT {
    /** On a busy machine, the first handshake of a new JVM can miss its timeout. */
    private static final int ATTEMPTS = 3;

    private static final String DOMAIN = ".shop.svc.cluster.local";
    private static final String INSTALL = "helm install mq ./chart -f values.yaml --timeout=8m";
    private static final String UPGRADE = "helm upgrade mq ./chart --reuse-values --timeout=8m ";
    private static final String VALUES =
            """
            image: apogeemq:1
            settings: {clientRouteInterval: 2000, mappedFileSizeCommitLog: 16777216}
            check: {waitSeconds: 45}
            external: {type: NodePort, host: %s}
            topics:
              orders: {queues: 2}
            users:
              shop:
                rules:
                  - {resource: "Topic:apache5-*", actions: [Pub, Sub]}
                  - {resource: "Group:apache5-*", actions: [Sub]}
            """;

    @AutoClose private final Stage stage = new Stage(NodesOnKubernetesIT.class);
    @AutoClose private final Network network = new Network(stage.folder().resolve("network"));
    @AutoClose private Kubelet kubelet;
    @AutoClose private Traffic traffic;
    private ControlPlane cluster;
    private ServiceProxy proxy;

    @Test
    void losesNothingFromInstallToUninstall() throws IOException, GeneralSecurityException {
        startKubernetes("a1", "a2", "b1", "c1");
        String notes = run(INSTALL);
        startApplication(notes, followNotes(notes));
        List<Node> secrets = secrets();
        mqadmin("doctor");

        upgrade();
        grow();
        loseClaim("mq-3", 4);
        refuseToShrink();
        shrink();
        guardWhileAPodIsDown();
        loseClaim("mq-0", 3);
        step("swap");
        kubelet.swapAddresses();
        awaitWhole(3);
        traffic.awaitSteady();
        traffic.finish(group -> true);
        traffic.close();

        connectFromOutside(notes);
        renewCertificate();
        reinstall();
        assertEquals(secrets, secrets());
        assertContains(mqadmin("printMsg -t late"), "on-the-fourth-set");
    }

    @Test
    void theFirstThreePodsShareAZoneAndLoseTheirClaims()
            throws IOException, GeneralSecurityException {
        startKubernetes("a1", "a2", "a3");
        String install =
                INSTALL
                        + " --set=replicas=5,topics=null,users=null,external.type=,zoneFromNodeLabel=";
        assertContains(
                finish(cluster.begin(install + "rack -n shop"), 1), "no machine has the label");
        run(install + "topology.kubernetes.io/zone");
        awaitWaitingForLaterPods();

        cluster.addMachine("b1");
        cluster.addMachine("c1");
        awaitWhole(5);
        assertContains(mqadmin("spreadZones --dryRun"), "nothing has to move");
        mqadmin("updateTopic -c DefaultCluster -r 1 -w 1 -t kept");
        mqadmin("sendMessage -t kept -b broker-a -i 0 -p before-the-loss");

        List<PodSandbox> before = kubelet.running();
        List.of("mq-3", "mq-4").forEach(kubelet::hold);
        cluster.run("kubectl delete -n shop --wait=false pvc state-mq-0 state-mq-1 state-mq-2");
        cluster.run("kubectl delete -n shop --wait=false pod --all");
        before.forEach(PodSandbox::close);
        kubelet.runUntil(
                () -> Collections.disjoint(before, kubelet.running()), () -> "a pod is left");
        awaitWaitingForLaterPods();

        kubelet.release();
        awaitWhole(5);
        assertContains(mqadmin("printMsg -t kept"), "before-the-loss");
    }

    @Test
    void correctingTheValuesMendsAMistake() throws IOException, GeneralSecurityException {
        startKubernetes("laptop");
        run(
                "kubectl patch node laptop --subresource=status -p {\"status\":{\"allocatable\":{\"cpu\":1,\"memory\":\"4Gi\"}}}");
        var user = new ChartMistakes(this, cluster, kubelet);

        user.installWithAWrongStorageClass();
        user.askForThreeMachines();
        user.installAMisspeltImage();
        mqadmin("sendMessage -t orders -p before-the-slips");
        user.upgradeWithWrongValues();
        user.growBeyondTheMachine();
        user.rollBackASettingThatSkippedTheCheck();
        user.correctResourcesThatNoMachineHas();
        assertContains(mqadmin("printMsg -t orders"), "before-the-slips");
        user.upgradeWhileTheFirstPodIsDown();
    }

    @Test
    void kubectlApplyReplacesNoKey() throws IOException, GeneralSecurityException {
        startKubernetes("a1", "b1", "c1");
        var release = new RenderedRelease(this, cluster, stage);
        release.bringASecret();
        release.makeSecrets();
        String secrets = release.secrets();
        release.apply("image=apogeemq:1");

        release.makeSecrets();
        release.apply("updateStrategy=OnDelete,image=apogeemq:2,topics.invoices.queues=1");

        assertEquals(secrets, release.secrets());
        assertContains(mqadmin("topicList"), "invoices");
    }

    /** The values still name the old image, so the new scripts must get by with its commands. */
    @Test
    @EnabledIfSystemProperty(named = "upgrade.from", matches = ".+")
    void theLastReleaseUpgradesWithItsValues() throws IOException, GeneralSecurityException {
        startKubernetes("a1", "b1", "c1");
        Files.createDirectories(stage.folder().resolve("images/old"));
        stage.run(
                "tar",
                "-xf",
                System.getProperty("upgrade.from"),
                "-Cimages/old",
                "--strip-components=1");
        run(
                INSTALL.replace("./chart", "images/old/deploy/helm/apogeemq-nodes")
                        + " --set=image=apogeemq:old");
        awaitWhole(3);
        mqadmin("sendMessage -t orders -p before-the-upgrade");
        List<Node> secrets = secrets();

        run(UPGRADE.strip());

        awaitWhole(3);
        assertEquals(secrets, secrets());
        assertContains(mqadmin("printMsg -t orders"), "before-the-upgrade");
    }

    @Test
    void isScrapedBackedUpAndRestored()
            throws IOException, GeneralSecurityException, InterruptedException {
        startKubernetes("a1", "a2", "b1", "c1");
        var scrapes = new ScrapeSteps(stage, cluster, kubelet);
        var backups = new BackupSteps(this, stage, cluster, kubelet);
        scrapes.defineTheOperatorsKinds();
        backups.install();
        scrapes.scrape(BackupSteps.PODS);
        List<String> messages = backups.backUp();
        List<Node> secrets = secrets();

        backups.refuseVolumesWithData();
        backups.refuseOtherKeys();
        backups.restore();

        assertEquals(messages, backups.messages());
        assertEquals(secrets, secrets());
        assertContains(mqadmin("spreadZones --dryRun"), "nothing has to move");
        backups.backUpAgain();
    }

    private void awaitWaitingForLaterPods() {
        String words = "waits for mq-3" + DOMAIN + ", mq-4";
        kubelet.runUntil(
                () ->
                        kubelet.running().stream().filter(it -> it.log().contains(words)).count()
                                == 3,
                () -> "the first pods don't wait for the others");
    }

    private void startKubernetes(String... machines) throws IOException, GeneralSecurityException {
        network.obstacle().ifPresent(why -> abort(NOT_SHOWN + "no network namespaces: " + why));
        cluster = new ControlPlane(stage);
        for (String machine : machines) {
            cluster.addMachine(machine);
        }
        cluster.addNamespace("shop");
        cluster.write("values.yaml", VALUES.formatted(ServiceProxy.MACHINE));
        Files.createSymbolicLink(
                stage.folder().resolve("chart"), stage.deployFile("helm/apogeemq-nodes"));
        proxy = new ServiceProxy(network, stage.folder());
        kubelet = new Kubelet(stage, cluster.api(), proxy, "shop");
    }

    /** Runs each command, and returns what the last one prints: the application's password. */
    private String followNotes(String notes) {
        String printed = "";
        for (String line : notes.lines().filter(it -> it.startsWith("  kubectl ")).toList()) {
            if (line.contains(" exec ")) {
                exec(line);
            } else if (line.contains(" port-forward ")) {
                assertContains(line, "service/mq-console 8280");
                for (String host : List.of("localhost", "mq-console" + DOMAIN)) {
                    assertContains(
                            curl(
                                    "-u admin:%s https://%s:8280/api/v1/topics/orders"
                                            .formatted(printed, host)),
                            "broker-c");
                }
            } else {
                printed =
                        finish(stage.begin("sh", "-c", line + " --kubeconfig=kubeconfig"), 0)
                                .strip();
            }
        }
        return printed;
    }

    private void connectFromOutside(String notes) {
        String outside = field(notes, "NameServers from outside");
        assertContains(
                mqadmin("topicRoute -t orders -n " + outside), ServiceProxy.MACHINE + ":30321");
        assertContains(mqadmin("sendMessage -t orders -p hello -n " + outside), "SEND_OK");
    }

    private void startApplication(String notes, String password) throws IOException {
        for (int set = 0; set < 3; set++) {
            createTopic("apache5-broker-" + (char) ('a' + set), set);
        }
        List<String> options =
                ThreeNodes.optionsOfApachesClient(
                        proxy.hostsFile(), stage.folder().resolve("ca.pem"));
        var site =
                new Application.Site(
                        proxy.newHost(),
                        field(notes, "NameServers"),
                        field(notes, "gRPC"),
                        new Credentials("shop", password),
                        options);
        traffic = new Traffic(stage.folder(), List.of(Application.APACHE5));
        traffic.start(site.bySet(), Duration.ofSeconds(2));
    }

    private void createTopic(String topic, int set) {
        mqadmin(
                "updateTopic -r 1 -w 1 -t %s -b mq-%d%s:%d"
                        .formatted(topic, set, DOMAIN, 10911 + 10 * set));
    }

    private void upgrade() {
        step("upgrade");
        List<PodSandbox> before = kubelet.running();

        run(UPGRADE + "--set=image=apogeemq:2,topics.invoices.queues=1");
        awaitWhole(3);

        for (PodSandbox pod : before) {
            assertContains(pod.log(), "may stop now");
            assertEquals(1, pod.starts(), pod::toString);
            assertNotSame(pod, kubelet.latest(pod.name()));
        }
        assertContains(mqadmin("topicList"), "invoices");
    }

    private void grow() {
        step("growth");
        List<PodSandbox> before = kubelet.running();

        run(UPGRADE + "--set=replicas=4");
        awaitWhole(4);

        assertTrue(kubelet.running().containsAll(before), "growth restarts no pod");
        createTopic("late", 3);
        mqadmin("sendMessage -t late -p on-the-fourth-set");
    }

    private void refuseToShrink() {
        step("refusal");
        String advice = "removeNode --node mq-3" + DOMAIN;
        assertContains(refusalOf("helm rollback mq 2"), advice);
        // Helm leaves a refused rollback pending, which blocks upgrades.
        run("helm rollback mq 3 --no-hooks");
        assertContains(refusalOf(UPGRADE + "--set=replicas=3"), advice);
        assertEquals(4, kubelet.running().size());
    }

    /** With the commands of the refusal. */
    private void shrink() {
        step("shrink");
        kubelet.latest("mq-check")
                .log()
                .lines()
                .filter(it -> it.startsWith("  kubectl "))
                .forEach(this::exec);
        PodSandbox removed = kubelet.latest("mq-3");
        kubelet.runUntil(
                () -> removed.log().contains("this machine was removed"),
                () -> "a removed pod must stay out");

        run(UPGRADE + "--set=replicas=3");
        run("kubectl delete pvc state-mq-3");
        awaitWhole(3);
    }

    private void guardWhileAPodIsDown() {
        step("guards");
        kubelet.hold("mq-1");
        run("kubectl delete pod mq-1");
        PodSandbox needed = kubelet.latest("mq-2");

        run("kubectl delete pod mq-2 --wait=false");
        assertContains(refusalOf(UPGRADE + "--set=image=apogeemq:3"), "not whole");
        kubelet.runUntil(() -> needed.log().split("must not stop now", -1).length > 2, needed::log);

        assertFalse(needed.isSignalled());
        traffic.awaitSteady();
        kubelet.release();
        kubelet.runUntil(() -> !kubelet.running().contains(needed), needed::log);
        assertContains(needed.log(), "may stop now");
        awaitWhole(3);
    }

    private void loseClaim(String pod, int pods) {
        step("claim-" + pod);
        String uid = "kubectl get -o jsonpath={.metadata.uid} pvc/state-" + pod;
        String lost = run(uid);
        cluster.run("kubectl delete -n shop --wait=false pvc/state-" + pod + " pod/" + pod);
        kubelet.latest(pod).close();

        awaitWhole(pods);

        assertFalse(run(uid).contains(lost));
    }

    private void renewCertificate() throws IOException {
        run("kubectl create secret generic stranger --from-file=ca.crt=certs/apiserver.crt");
        assertContains(refusalOf(UPGRADE + "--set=tls.caSecret=stranger"), "don't trust");

        String name = "mq-0.example.com";
        run(UPGRADE + "--no-hooks --set=external.domain=example.com");
        kubelet.latest("mq-0").refreshVolumes();

        curl(
                "--retry 20 --retry-all-errors --retry-delay 1 --resolve %1$s:5557:127.0.0.1 https://%1$s:5557/healthz"
                        .formatted(name));
    }

    /** One pod is down, so the others would wait for it if they did not notice the uninstall. */
    private void reinstall() {
        kubelet.hold("mq-1");
        run("kubectl delete pod mq-1");
        Instant limit = Instant.now().plusSeconds(200);
        run("helm uninstall mq");
        kubelet.runUntil(
                () ->
                        cluster.api()
                                .list("shop/pods?labelSelector=app.kubernetes.io/component=node")
                                .isEmpty(),
                () -> "pods outlive the release");
        assertTrue(Instant.now().isBefore(limit), "preStop has delayed the uninstall");

        List.of("mq-0", "mq-2").forEach(kubelet::hold);
        run(INSTALL + " --no-hooks");
        OsProcess helm = cluster.begin(UPGRADE + "-n shop");
        kubelet.runUntil(
                () -> kubelet.latest("mq-check").log().contains("No node runs"), helm::toString);
        kubelet.release();
        finish(helm, 0);
        awaitWhole(3);
    }

    private List<Node> secrets() {
        return Stream.of("secrets", "ca", "user-shop")
                .map(it -> cluster.api().get("shop/secrets/mq-" + it).orElseThrow().at("data"))
                .toList();
    }

    private void step(String name) {
        traffic.awaitSteady();
        traffic.step(name);
    }

    void awaitWhole(int pods) {
        kubelet.runUntil(
                () ->
                        kubelet.running().size() == pods
                                && kubelet.running().stream().allMatch(PodSandbox::isReady),
                () -> "not " + pods + " ready pods");
        run("kubectl rollout status statefulset/mq");
        mqadmin("checkNodes --wait 400");
    }

    String refusalOf(String command) {
        assertContains(finish(cluster.begin(command + " -n shop"), 1), "mq-check");
        return kubelet.latest("mq-check").log();
    }

    String run(String command) {
        return finish(cluster.begin(command + " -n shop"), 0);
    }

    String mqadmin(String arguments) {
        return exec("kubectl exec -n shop mq-0 -- mqadmin " + arguments);
    }

    String curl(String arguments) {
        return exec("kubectl exec -n shop mq-0 -- curl -sSf --cacert tls/ca.pem " + arguments);
    }

    private String exec(String line) {
        List<String> words = List.of(line.strip().split(" "));
        assertEquals(
                List.of("kubectl", "exec", "-n", "shop", words.get(4), "--"), words.subList(0, 6));
        for (int attempt = 1; ; attempt++) {
            OsProcess command = kubelet.latest(words.get(4)).exec(words.subList(6, words.size()));
            if (exitCodeOf(command) == 0 || attempt == ATTEMPTS) {
                return finish(command, 0);
            }
            System.out.println("repeating " + command);
        }
    }

    String finish(OsProcess process, int exitCode) {
        assertEquals(exitCode, exitCodeOf(process), process::toString);
        return PodSandbox.textOf(process);
    }

    private int exitCodeOf(OsProcess process) {
        kubelet.runUntil(() -> !process.isAlive(), process::toString);
        return process.awaitExit(Deadline.LONG);
    }

    private static String field(String notes, String name) {
        String start = "  " + name + ":";
        return notes.lines()
                .filter(it -> it.startsWith(start))
                .findFirst()
                .orElseThrow()
                .substring(start.length())
                .strip();
    }

    static void assertContains(String text, String part) {
        assertTrue(text.contains(part), () -> "no '" + part + "' in " + text);
    }
}
