package io.apogeemq.e2e.deploy;

import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.e2e.OsProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** A real API server installs and upgrades the charts, under its strictest security profile. */
@Nightly
class KubernetesIT {
    private static final String EVERYTHING =
            """
            spreadOverZones: required
            serviceAccount: {create: true, annotations: {example.com/role: archivist}}
            secrets: {env: access, files: keys}
            tls: {secret: certificate}
            external: {type: LoadBalancer, domain: example.com}
            console: {enabled: true}
            apply: {file: "topics: {orders: {queues: 8}}", secret: passwords}
            broker:
              names: [broker-a, broker-b]
              grpc: true
              podAnnotations: {example.com/backup: true}
              extraEnv: [{name: AWS_REGION, value: eu-west-1}]
              extraVolumes: [{name: archive, emptyDir: {}}]
              extraVolumeMounts: [{name: archive, mountPath: /archive}]
            """;
    private static final String SUCCEEDED =
            " --subresource=status --type=merge --patch={\"status\":{\"phase\":\"Succeeded\"}}";

    @AutoClose private static final Stage STAGE = new Stage(KubernetesIT.class);
    private static ControlPlane cluster;

    @BeforeAll
    static void start() throws IOException, GeneralSecurityException {
        cluster = new ControlPlane(STAGE);
        // Most are in one zone, where pods would gather by chance.
        for (String machine : List.of("a1", "a2", "a3", "a4", "b1", "c1")) {
            cluster.addMachine(machine);
        }
        cluster.write("everything.yaml", EVERYTHING);
        Files.createSymbolicLink(
                STAGE.folder().resolve("chart"), STAGE.deployFile("helm/apogeemq"));
        Files.createSymbolicLink(
                STAGE.folder().resolve("nodes"), STAGE.deployFile("helm/apogeemq-nodes"));
    }

    @Test
    void anUpgradeSwitchesEverythingOnAndOffAgain() {
        install("shop", "./chart");
        assertEquals(Set.of('a', 'b', 'c'), zonesOf(awaitPlaced("shop", "broker-a", 3)));

        assertRefused(
                "helm upgrade mq ./nodes -n shop --set=image=apogeemq:2",
                "runs the chart apogeemq,");
        upgradeToEverything("shop");

        List<Node> added = awaitPlaced("shop", "broker-b", 3);
        assertEquals(Set.of('a', 'b', 'c'), zonesOf(added));
        Node pod = added.get(0);
        Node server = pod.at("spec", "containers").named("server");
        assertEquals("mq-broker", pod.text("spec", "serviceAccountName"));
        assertEquals("true", pod.text("metadata", "annotations", "example.com/backup"));
        assertEquals("/archive", server.at("volumeMounts").named("archive").text("mountPath"));
        assertEquals("eu-west-1", server.at("env").named("AWS_REGION").text("value"));
        assertTrue(cluster.list("shop", "serviceaccounts").toString().contains("role=archivist"));
        Node console = awaitPlaced("shop", "console", 1).get(0).at("spec");
        assertFalse(console.at("containers").named("console").has("envFrom"), "it needs no secret");

        cluster.run("helm upgrade mq ./chart -n shop --reset-values --set=image=apogeemq:3");

        for (Node set : cluster.list("shop", "statefulsets")) {
            assertEquals("default", set.text("spec", "template", "spec", "serviceAccountName"));
        }
        cluster.run("helm uninstall mq -n shop");
        assertEquals(9, cluster.list("shop", "persistentvolumeclaims").size());
    }

    @Test
    @EnabledIfSystemProperty(named = "upgrade.from", matches = ".+")
    void theChartOfTheLastReleaseIsUpgradedWithItsValues() throws IOException {
        Files.createDirectory(STAGE.folder().resolve("old"));
        STAGE.run(
                "tar", "-xf", System.getProperty("upgrade.from"), "-Cold", "--strip-components=1");
        install("old", "old/deploy/helm/apogeemq");

        cluster.run("helm upgrade mq ./chart -n old --reuse-values --set=image=apogeemq:2");
        upgradeToEverything("old");

        Node server = awaitPlaced("old", "broker-b", 3).get(0).at("spec", "containers");
        assertEquals("apogeemq:2", server.named("server").text("image"));
        awaitPlaced("old", "console", 1);
    }

    @Test
    void aNewInstallLeavesNoNodeOfTheFormerOneOut() {
        String install = "helm install mq ./nodes -n again --set=image=apogeemq:1";
        cluster.addNamespace("again");
        cluster.run(install + ",replicas=4");
        awaitPlaced("again", "node", 4);
        cluster.run("helm uninstall mq -n again");

        assertRefused(install, "state-mq-3 is left from a larger cluster");
    }

    @Test
    void aNewInstallTakesNoClaimOfAMisspeltClass() {
        String install = "helm install mq ./nodes -n class --set=image=apogeemq:1";
        cluster.run(install + ",storage.className=fsat --create-namespace");
        cluster.run("kubectl get -n class secret mq-secrets");
        Deadline.await(() -> cluster.list("class", "pvc").size() == 3, () -> "not three claims");
        cluster.run("helm uninstall mq -n class");

        assertRefused(
                install, "kubectl delete -n class pvc/state-mq-0 pvc/state-mq-1 pvc/state-mq-2");
    }

    @Test
    void aReleaseOfNodesKeepsWhatItsDataDependsOn() {
        String upgrade = "helm upgrade mq ./nodes -n nodes --no-hooks --set=image=apogeemq:2";
        String secrets =
                "kubectl get -n nodes -o jsonpath={..data} secret mq-secrets mq-ca mq-certificate";
        cluster.addNamespace("nodes");
        cluster.run("helm install mq ./nodes -n nodes --set=image=apogeemq:1");
        assertEquals(Set.of('a', 'b', 'c'), zonesOf(awaitPlaced("nodes", "node", 3)));
        cluster.run(
                "kubectl patch -n nodes secret mq-secrets -p {\"stringData\":{\"admin-password\":\"changed\"}}");
        String before = cluster.run(secrets);

        cluster.run(upgrade);
        cluster.run("helm rollback mq 1 -n nodes --no-hooks");

        assertEquals(before, cluster.run(secrets));
        cluster.run(
                upgrade
                        + ",external.type=LoadBalancer,external.domain=example.com,serviceAccount.create=true");
        assertRefused(upgrade.replace("./nodes", "./chart"), "runs the chart apogeemq-nodes");
        assertRefused(upgrade + ",clusterDomain=example.com", "keep 'cluster.local'");
        assertRefused(upgrade + ",tls.secret=mq-certificate", "tls.caSecret");
        assertRefused(upgrade + ",existingSecret=mq-ca", "has no admin-password");
        assertRefused(upgrade + ",storage.size=200Gi", "enlarge the claims");
        cluster.run("kubectl delete -n nodes statefulset mq --cascade=orphan");
        cluster.run(upgrade + ",storage.size=200Gi");
        for (String secret : List.of("mq-ca", "mq-secrets")) {
            cluster.run("kubectl delete -n nodes secret " + secret);
            assertRefused(upgrade + ",storage.size=200Gi", "'" + secret + "' is missing");
        }
    }

    private static void assertRefused(String command, String advice) {
        OsProcess helm = cluster.begin(command);
        assertEquals(1, helm.awaitExit(Deadline.LONG), helm::toString);
        assertTrue(String.join("\n", helm.err()).contains(advice), helm::toString);
    }

    private static void install(String namespace, String chart) {
        cluster.addNamespace(namespace);
        cluster.run("helm install mq %s -n %s --set=image=apogeemq:1".formatted(chart, namespace));
        awaitPlaced(namespace, "namesrv", 3);
    }

    /** Helm waits for the Job, whose end the test reports in place of a kubelet. */
    private static void upgradeToEverything(String namespace) {
        OsProcess helm =
                cluster.begin(
                        "helm upgrade mq ./chart --reuse-values -f everything.yaml -n "
                                + namespace);
        String job = awaitPlaced(namespace, "apply", 1).get(0).text("metadata", "name");
        assertTrue(helm.isAlive(), helm::toString);
        cluster.run("kubectl patch pod " + job + " -n " + namespace + SUCCEEDED);
        assertEquals(0, helm.awaitExit(Deadline.LONG), helm::toString);
    }

    private static List<Node> awaitPlaced(String namespace, String component, int count) {
        String placed =
                "pods --field-selector=spec.nodeName!= -l app.kubernetes.io/component=" + component;
        Deadline.await(
                () -> cluster.list(namespace, placed).size() == count,
                () -> "no " + component + ": " + cluster.run("kubectl events -n " + namespace));
        return cluster.list(namespace, placed);
    }

    private static Set<Character> zonesOf(List<Node> pods) {
        return pods.stream().map(pod -> pod.text("spec", "nodeName").charAt(0)).collect(toSet());
    }
}
