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

/** A real API server installs and upgrades the chart, under its strictest security profile. */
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
    private static final String MACHINE =
            """
            ---
            apiVersion: v1
            kind: Node
            metadata: {name: %1$s, labels: {kubernetes.io/hostname: %1$s, topology.kubernetes.io/zone: %1$.1s}}
            status: {allocatable: {cpu: 64, memory: 512Gi, pods: 100}}
            """;
    private static final String VOLUME =
            """
            ---
            apiVersion: v1
            kind: PersistentVolume
            metadata: {generateName: disk-}
            spec: {capacity: {storage: 100Gi}, accessModes: [ReadWriteOnce], hostPath: {path: /unused}}
            """;
    private static final String SUCCEEDED =
            " --subresource=status --type=merge --patch={\"status\":{\"phase\":\"Succeeded\"}}";

    @AutoClose private static final Stage STAGE = new Stage(KubernetesIT.class);
    private static ControlPlane cluster;

    @BeforeAll
    static void start() throws IOException, GeneralSecurityException {
        cluster = new ControlPlane(STAGE);
        // A machine's zone is its letter. Most are in one zone, where pods would gather by chance.
        for (String machine : List.of("a1", "a2", "a3", "a4", "b1", "c1")) {
            cluster.create(MACHINE.formatted(machine) + VOLUME.repeat(3));
        }
        cluster.write("everything.yaml", EVERYTHING);
        Files.createSymbolicLink(
                STAGE.folder().resolve("chart"), STAGE.deployFile("helm/apogeemq"));
    }

    @Test
    void anUpgradeSwitchesEverythingOnAndOffAgain() {
        install("shop", "./chart");
        assertEquals(Set.of('a', 'b', 'c'), zonesOf(awaitPlaced("shop", "broker-a", 3)));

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

    private static void install(String namespace, String chart) {
        cluster.run("kubectl create namespace " + namespace);
        cluster.run(
                "kubectl label namespace %s pod-security.kubernetes.io/enforce=restricted"
                        .formatted(namespace));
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
