package io.apogeemq.e2e.deploy;

import static io.apogeemq.e2e.deploy.NodesOnKubernetesIT.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.e2e.failover.Procedures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Backs up a release that has more than three pods, and restores it with the commands of the manual. */
record BackupSteps(NodesOnKubernetesIT test, Stage stage, ControlPlane cluster, Kubelet kubelet) {
    static final int PODS = 4;
    private static final int MESSAGES_OF_A_BACKUP = 100;
    private static final String RESTORE = "restore-release";

    /** The test decides when the schedule is due. */
    private static final String VALUES =
            """
            image: apogeemq:1
            replicas: 4
            zoneFromNodeLabel: topology.kubernetes.io/zone
            settings: {clientRouteInterval: 2000, mappedFileSizeCommitLog: 16777216}
            topics:
              orders: {queues: 2}
            users:
              shop:
                rules: [{resource: "Topic:orders", actions: [Pub, Sub]}]
            monitoring: {enabled: true}
            backup: {enabled: true, keep: 1, className: late, schedule: "0 0 29 2 *"}
            """;

    private static final String VOLUME =
            """
            apiVersion: v1
            kind: PersistentVolume
            metadata: {name: late}
            spec: {storageClassName: late, capacity: {storage: 100Gi}, accessModes: [ReadWriteOnce], hostPath: {path: /unused}}
            """;

    /** As in a cloud, the backups' claim is not bound while Helm waits. */
    void install() throws IOException {
        cluster.write("mq.yaml", VALUES);
        Files.createSymbolicLink(stage.folder().resolve("deploy"), stage.deployFile(""));
        cluster.run("kubectl config set-context --current --namespace=shop");
        test.run("helm install mq ./chart -f mq.yaml --wait --timeout=8m");
        cluster.create(VOLUME);
        test.awaitWhole(PODS);
    }

    /** Once by the schedule, and once by hand while a pod is down. Returns the messages. */
    List<String> backUp() throws IOException {
        send("first");
        shell("kubectl patch cronjob mq-backup -p '{\"spec\": {\"schedule\": \"* * * * *\"}}'", 0);
        test.run(
                "kubectl wait cronjob/mq-backup --for=jsonpath={.status.lastSuccessfulTime} --timeout=8m");
        test.run("kubectl patch cronjob mq-backup -p {\"spec\":{\"suspend\":true}}");
        kubelet.runUntil(
                () -> !cluster.list("shop", "cronjobs").get(0).at("status").has("active"),
                () -> "a further run does not end");

        send("second");
        List<String> messages = messages();
        assertTrue(messages.size() >= 2 * MESSAGES_OF_A_BACKUP, messages::toString);
        assertContains(messages.toString(), "brokerName=broker-d");
        kubelet.hold("mq-1");
        test.run("kubectl delete pod mq-1");
        follow("back-up-release", 0);

        String claim = test.run("kubectl get pvc mq-backups -o jsonpath={.metadata.uid}").strip();
        try (Stream<Path> files = Files.walk(stage.folder().resolve("volumes").resolve(claim))) {
            assertEquals(
                    PODS,
                    files.filter(it -> it.getFileName().toString().startsWith("backup-")).count());
        }
        return messages;
    }

    /** Ends with all of the nodes' claims deleted. */
    void refuseVolumesWithData() throws IOException {
        assertContains(
                shell("helm upgrade mq ./chart --reuse-values --set restore.enabled=true", 1),
                "only an install restores");
        follow(RESTORE, 1);
        kubelet.release();
        String verdict = kubelet.latest("mq-restore").log();
        assertContains(verdict, "verified broker-d");
        assertContains(verdict, "pvc/state-mq-0 pvc/state-mq-1 pvc/state-mq-2 pvc/state-mq-3");

        test.run("kubectl delete pvc state-mq-1 state-mq-2 state-mq-3");
        follow(RESTORE, 1);
        String log = kubelet.latest("mq-restore").log();
        assertContains(log, "The backups can be restored.");
        shell(log.substring(log.indexOf("kubectl delete")), 0);
    }

    /** Ends with the Secrets deleted. */
    void refuseOtherKeys() throws IOException {
        test.run(
                "kubectl patch secret mq-secrets -p {\"stringData\":{\"password.key\":\"%s\"}}"
                        .formatted("another".repeat(6)));
        follow(RESTORE, 1);
        assertContains(kubelet.latest("mq-restore").log(), "opens no password");
        test.run("kubectl delete secret mq-secrets mq-ca mq-user-shop");
    }

    void restore() throws IOException {
        follow(RESTORE, 0);
        test.awaitWhole(PODS);
    }

    /** The restored cluster takes messages, and continues its backups. */
    void backUpAgain() throws IOException {
        send("third");
        follow("back-up-release", 0);
    }

    List<String> messages() {
        return test.mqadmin("printMsg -t orders")
                .lines()
                .filter(it -> it.startsWith("MSGID"))
                .sorted()
                .toList();
    }

    private void send(String body) {
        Node secret = cluster.api().get("shop/secrets/mq-secrets").orElseThrow();
        test.curl(
                "--fail-early -u admin:%s -H Content-Type:application/json -d %s https://localhost:8280/api/v1/topics/orders/messages?keys=[1-%d]"
                        .formatted(
                                PodInputs.decoded(secret.text("data", "admin-password")),
                                body,
                                MESSAGES_OF_A_BACKUP));
    }

    /** Only the test's kubelet can run a command in a pod. Such a command is the last of its block. */
    private String follow(String procedure, int exitCode) throws IOException {
        String[] parts =
                Procedures.byName().get(procedure).get(0).split("kubectl exec mq-0 -- mqadmin ", 2);
        String output = shell(parts[0], exitCode);
        return exitCode == 0 && parts.length > 1 ? test.mqadmin(parts[1]) : output;
    }

    private String shell(String script, int exitCode) {
        return test.finish(
                stage.begin("env", "KUBECONFIG=kubeconfig", "sh", "-c", script), exitCode);
    }
}
