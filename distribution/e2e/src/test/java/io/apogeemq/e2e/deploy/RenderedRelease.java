package io.apogeemq.e2e.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;

/** Steps of a user who gives the output of {@code helm template} to kubectl. */
record RenderedRelease(NodesOnKubernetesIT test, ControlPlane cluster, Stage stage) {
    private static final String RENDER = "helm template mq ./chart -f values.yaml -n shop";
    private static final String SELECTOR = " -l app.kubernetes.io/instance=mq";
    private static final String OWN_SECRET =
            """
            apiVersion: v1
            kind: Secret
            metadata: {name: mq-user-shop, labels: {app.kubernetes.io/instance: mq}}
            stringData: {ROCKETMQ_ACCESS_KEY: shop, ROCKETMQ_SECRET_KEY: chosen-by-the-user}
            """;

    /** It is applied and labelled like those of an older chart, so it needs the command of the upgrade notes. */
    void bringASecret() throws IOException {
        cluster.write("own.yaml", OWN_SECRET);
        test.run("kubectl apply -f own.yaml");
        test.run(
                "kubectl annotate secret"
                        + SELECTOR
                        + " kubectl.kubernetes.io/last-applied-configuration-");
    }

    /** With the command that the output names. */
    void makeSecrets() {
        String comment =
                cluster.run(RENDER)
                        .lines()
                        .filter(it -> it.startsWith("#   helm "))
                        .findFirst()
                        .orElseThrow();
        shell(comment.substring(1).replace("CHART", "./chart").replace("VALUES", "values.yaml"));
    }

    void apply(String values) {
        shell(RENDER + " --set=" + values + " | kubectl apply -n shop -f - --prune" + SELECTOR);
        test.run("kubectl wait job --for=condition=complete --timeout=8m" + SELECTOR);
        Node own = cluster.api().get("shop/secrets/mq-user-shop").orElseThrow();
        assertEquals(
                "chosen-by-the-user", PodInputs.decoded(own.text("data", "ROCKETMQ_SECRET_KEY")));
    }

    String secrets() {
        return test.run("kubectl get secrets -o jsonpath={..data}");
    }

    private void shell(String line) {
        test.finish(stage.begin("env", "KUBECONFIG=kubeconfig", "sh", "-c", line), 0);
    }
}
