package io.apogeemq.e2e.deploy;

import static io.apogeemq.e2e.deploy.NodesOnKubernetesIT.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/** Steps in which a user of the laptop's values slips, corrects them, and does only what a refusal says. */
record ChartMistakes(NodesOnKubernetesIT test, ControlPlane cluster, Kubelet kubelet) {
    private static final String CHART =
            " mq ./chart -f chart/values-laptop.yaml --timeout=8m --set=image=apogeemq:1,settings.clientRouteInterval=2000";
    private static final String INSTALL = "helm install" + CHART;
    private static final String UPGRADE = "helm upgrade" + CHART;
    private static final String BAD_SETTING = ",settings.flushDiskType=SYNC";

    void installWithAWrongStorageClass() {
        test.run(INSTALL + ",storage.className=fsat");
        awaitPods(3);
        follow(failureOf(UPGRADE), "no volume yet");
        awaitPods(0);
    }

    /** One pod runs, and must not wait for the others when it is deleted. */
    void askForThreeMachines() {
        test.run(UPGRADE + ",spreadOverNodes=true");
        awaitPods(3);
        kubelet.runUntil(() -> kubelet.running().size() == 1, () -> "no pod runs");
        PodSandbox alone = kubelet.running().get(0);
        kubelet.runUntil(
                () -> Stage.isOk("http://" + alone.host().ip() + ":5557/healthz"), alone::log);

        assertContains(test.refusalOf(UPGRADE), "keeps all data");
        follow(failureOf(UPGRADE + ",storage.size=6Gi"), "has never run");

        awaitPods(0);
        assertFalse(alone.log().contains("must not stop"), alone::log);
        test.run("helm uninstall mq");
    }

    void installAMisspeltImage() {
        test.run(INSTALL + ",image=apogemq:1");
        awaitPods(3);

        follow(test.refusalOf(UPGRADE), "keeps all data");
        test.run(UPGRADE + ",topics.orders.queues=1,users.shop.enabled=true");

        test.awaitWhole(3);
    }

    void upgradeWithWrongValues() throws IOException {
        List<PodSandbox> before = kubelet.running();
        cluster.write("torn.yaml", "topics: {orders: {queues: 1}");
        assertContains(failureOf(UPGRADE + ",image=apogemq:2 --timeout=5s"), "pre-upgrade");

        for (Map.Entry<String, String> slip :
                List.of(
                        Map.entry(BAD_SETTING, "SYNC_FLUSH"),
                        Map.entry(
                                ",extraEnv[0].name=APOGEE_IO_THREADS,extraEnv[0].value=two", "two"),
                        Map.entry(",javaOptions=-Xmx1Gi", "-Xmx1Gi"),
                        Map.entry(",settings.mappedFileSizeCommitLog=1GiB", "Leave it at 64MiB"),
                        Map.entry(",topics.orders.queus=2", "orders: queus"),
                        Map.entry(",users.shop.passwordEnv=UNSET", "UNSET"),
                        Map.entry(" --set-file=apply.file=torn.yaml", "apply.yaml"))) {
            assertContains(
                    test.refusalOf(UPGRADE + ",image=apogeemq:2" + slip.getKey()), slip.getValue());
        }

        assertEquals(before, kubelet.running());
    }

    void growBeyondTheMachine() {
        kubelet.hold("mq-3");
        test.run(UPGRADE + ",replicas=4");
        awaitPods(4);

        test.run(UPGRADE);

        assertContains(kubelet.latest("mq-check").log(), "The cluster is whole");
        test.run("kubectl delete pvc state-mq-3");
    }

    /** Only the last pod restarts. A second rollback would lead to the wrong setting again. */
    void rollBackASettingThatSkippedTheCheck() {
        List<PodSandbox> sound = List.of(kubelet.latest("mq-0"), kubelet.latest("mq-1"));
        test.run(UPGRADE + BAD_SETTING + " --no-hooks");
        kubelet.runUntil(
                () -> kubelet.latest("mq-2").log().contains("'SYNC'"), () -> "mq-2 has not failed");

        test.run("helm rollback mq");

        test.awaitWhole(3);
        assertTrue(kubelet.running().containsAll(sound));
        follow(test.refusalOf("helm rollback mq"), "SYNC_FLUSH");
    }

    /** The correction is new to all pods, so they all restart. */
    void correctResourcesThatNoMachineHas() {
        List<PodSandbox> before = kubelet.running();
        PodSandbox last = kubelet.latest("mq-2");
        test.run(UPGRADE + ",resources.requests.cpu=200");
        kubelet.runUntil(() -> !kubelet.running().contains(last), last::log);

        String notes = test.run(UPGRADE + ",resources.requests.cpu=200m");

        assertContains(notes, "kubectl delete pod -n shop mq-2"); // the remedy for Kubernetes 1.35
        kubelet.runUntil(
                () -> Collections.disjoint(before, kubelet.running()), () -> "a pod is left");
        test.awaitWhole(3);
        before.forEach(it -> assertContains(it.log(), "may stop now"));
    }

    void upgradeWhileTheFirstPodIsDown() {
        kubelet.hold("mq-0");
        test.run("kubectl delete pod mq-0");

        assertContains(test.refusalOf(UPGRADE + ",check.waitSeconds=0"), "not whole");
        test.run(UPGRADE + ",resources.requests.cpu=200m,topics.invoices.queues=1");
    }

    private String failureOf(String command) {
        return test.finish(cluster.begin(command + " -n shop"), 1);
    }

    /** Runs the one command of a refusal. */
    private void follow(String refusal, String reason) {
        assertContains(refusal, reason);
        List<String> commands = refusal.lines().filter(it -> it.startsWith("  kubectl ")).toList();
        assertEquals(1, commands.size(), refusal);
        test.finish(cluster.begin(commands.get(0).strip()), 0);
    }

    private void awaitPods(int count) {
        String nodes = "shop/pods?labelSelector=app.kubernetes.io/component=node";
        kubelet.runUntil(
                () -> cluster.api().list(nodes).size() == count, () -> "not " + count + " pods");
    }
}
