package io.apogeemq.e2e.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.e2e.OsProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Collections;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the chart apogeemq-nodes makes of its values. {@code NodesOnKubernetesIT} runs it. */
@Nightly
class NodesChartIT {
    private static final String NODES = "apogeemq-nodes";
    private static final String SET = "--set=image=apogeemq:test,";

    @AutoClose private static final Stage STAGE = new Stage(NodesChartIT.class);

    @Test
    void standsAloneAndPassesTheLinter() {
        STAGE.run("helm", "lint", "--strict", path(NODES), SET + "users.shop.enabled=true");

        assertFalse(
                Files.isSymbolicLink(STAGE.deployFile("helm/" + NODES + "/templates/_pod.tpl")));
    }

    @ParameterizedTest
    @CsvSource({
        "image=, --set image",
        "replicas=2, replicas",
        "replicas=27, replicas",
        "replicaCount=5, replicaCount",
        "tls.secretName=mine, secretName",
        "tls.mode=disabled, permissive",
        "storage.size=100GB, size",
        "sharedNames={https://mq.example.com}, without a scheme",
        "settings.stateDir=/data, claim",
        "settings.tlsServerMode=permissive, tls.mode",
        "settings.nodeZone=a, zoneFromNodeLabel",
        "zoneFromNodeLabel=rack=a, zoneFromNodeLabel",
        "users.shop.password=open, passwordEnv",
        "users.admin.enabled=false, another name",
        "apply.file=shop.yaml, --set-file",
        "external.type=LoadBalancer, external.domain",
        "'external.type=NodePort,replicas=7', raise external.replicaSets",
        "'external.type=NodePort,external.firstNodePort=32300', 32767"
    })
    void saysWhatIsWrongWithAValue(String value, String advice) {
        OsProcess helm = STAGE.finish("helm", "template", "mq", path(NODES), SET + value);

        assertEquals(1, helm.awaitExit(Deadline.LONG));
        assertTrue(String.join("\n", helm.err()).contains(advice), helm::toString);
    }

    @Test
    void theJobWaitsForTheSetsOfAPrefix() {
        OsProcess helm =
                STAGE.finish(
                        "helm",
                        "template",
                        "mq",
                        path(NODES),
                        SET + "settings.replicaSetPrefix=mq,topics.orders.queues=4");

        String rendered = String.join("\n", helm.out());
        assertTrue(
                rendered.contains("mq-a,mq-b,mq-c") && rendered.contains("replicaSetPrefix=mq"),
                helm::toString);
    }

    /** A full claim leaves such backups. */
    @Test
    void aRestoreRefusesToLeaveOutAReplicaSet() throws IOException {
        String backups = "/var/lib/apogeemq/saved/";
        for (String file : List.of("a/backup-1", "b/backup-1", "c/backup-1", "d/unfinished")) {
            STAGE.write("job", backups + "broker-" + file, "");
        }
        String script =
                Files.readString(STAGE.deployFile("helm/" + NODES + "/scripts/restore.sh"))
                        .replace(" /backups/\"", " " + backups + "\"")
                        .replace("/tmp/", "/var/lib/apogeemq/");
        String variables =
                "RELEASE=mq NAMESPACE=shop NODE_CONF=nodes=a,b,c REPLICAS=4 OLD_CLAIMS=\n";

        OsProcess job = STAGE.finish("sh", "-c", variables + STAGE.on("job", script));

        assertEquals(1, job.awaitExit(Deadline.LONG));
        assertTrue(String.join("\n", job.out()).contains("--set replicas=3"), job::toString);
    }

    /** An upgrade with {@code --reuse-values} lacks the values that are newer than the release. */
    @ParameterizedTest
    @CsvSource({
        "zoneFromNodeLabel=null, true",
        "spreadOverZones=null, true",
        "spreadOverZones=none, false"
    })
    void aPodLearnsItsZoneWithoutRights(String value, boolean hasZone) {
        List<Node> objects = render(NODES, value, "v1");
        Node pod = pods(objects).get(0);

        assertEquals(
                hasZone, pod.text("containers").contains("labels['topology.kubernetes.io/zone']"));
        assertEquals("default", pod.text("serviceAccountName"));
        assertFalse(pod.has("initContainers"));
        assertTrue(objects.stream().noneMatch(it -> it.text("kind").contains("Role")));
    }

    @ParameterizedTest
    @CsvSource({"'', mq-node, 1", "mine, mine, 0"})
    void onlyAnInitContainerMayReadTheLabelOfARack(String named, String account, int created) {
        List<Node> objects =
                render(
                        NODES,
                        "zoneFromNodeLabel=example.com/rack,serviceAccount.name=" + named,
                        "v1");
        Node pod = pods(objects).get(0);

        assertEquals(account, pod.text("serviceAccountName"));
        assertEquals(
                created,
                objects.stream().filter(it -> it.text("kind").equals("ServiceAccount")).count());
        assertTrue(pod.text("topologySpreadConstraints").contains("example.com/rack"));
        assertTrue(pod.text("initContainers").contains("zone-account"));
        assertFalse(pod.text("containers").contains("zone-account"));
        assertEquals("false", pod.text("automountServiceAccountToken"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"apogeemq", NODES})
    void withoutAClusterItRendersNoSecretAndChangesNoJob(String chart) {
        List<Node> first = render(chart, "apply.file=topics:", "v1");
        List<Node> next = render(chart, "apply.file=topics:,image=apogeemq:2", "v1");

        assertEquals(List.of(), namesOf("Secret", first));
        assertEquals(first, render(chart, "apply.file=topics:", "v1"));
        assertTrue(Collections.disjoint(namesOf("Job", first), namesOf("Job", next)));
    }

    private static List<String> namesOf(String kind, List<Node> objects) {
        return objects.stream()
                .filter(it -> it.text("kind").equals(kind))
                .map(it -> it.text("metadata", "name"))
                .toList();
    }

    @Test
    void withOwnSecretsItGeneratesNothing() {
        String values =
                "existingSecret=keys,tls.secret=acme,tls.caSecret=root,users.shop.passwordEnv=SHOP";

        List<Node> objects = render(NODES, values, "v1");

        assertEquals(objects, render(NODES, values, "v1"));
        for (Node pod : pods(objects)) {
            assertTrue(pod.text().contains("=root, items=[{key=ca.crt"), pod::text);
            assertFalse(pod.text().matches("(?s).*mq-(secrets|ca|certificate|user).*"), pod::text);
        }
    }

    @Test
    void usersWithSimilarNamesGetSecretsOfTheirOwn() {
        List<Node> objects =
                render(
                        NODES,
                        "users.a-b.enabled=true,users.a_b.enabled=true,users.A-B.enabled=true",
                        "v1");

        assertEquals(
                3,
                Pattern.compile("name=mq-user-[-a-z0-9]+[,}]")
                        .matcher(pods(objects).toString())
                        .results()
                        .map(MatchResult::group)
                        .distinct()
                        .count());
    }

    @ParameterizedTest
    @ValueSource(strings = {"apogeemq", NODES})
    void openShiftOrAValueChoosesTheUser(String chart) {
        List<Node> pods = pods(render(chart, "apply.file=topics:", "security.openshift.io/v1"));

        assertEquals(3, pods.size());
        for (Node pod : pods) {
            assertEquals(
                    List.of("fsGroupChangePolicy", "runAsNonRoot", "seccompProfile"),
                    pod.at("securityContext").keys());
        }
        for (Node pod : pods(render(chart, "podSecurityContext.runAsUser=1000680000", "v1"))) {
            assertEquals("1000680000", pod.text("securityContext", "runAsUser"));
            assertEquals("10001", pod.text("securityContext", "fsGroup"));
        }
    }

    private static List<Node> pods(List<Node> objects) {
        return objects.stream()
                .filter(it -> it.has("spec") && it.at("spec").has("template"))
                .map(it -> it.at("spec", "template", "spec"))
                .toList();
    }

    private static List<Node> render(String chart, String values, String api) {
        return Node.documents(
                STAGE.run(
                        "helm",
                        "template",
                        "mq",
                        path(chart),
                        SET + values,
                        "--api-versions=" + api));
    }

    private static String path(String chart) {
        return STAGE.deployFile("helm/" + chart).toString();
    }
}
