package io.apogeemq.e2e.deploy;

import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.OsProcess;
import io.apogeemq.remoting.server.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.util.Base64;
import java.util.List;
import java.util.UUID;

/**
 * Kubernetes' real API server, controllers and scheduler on loopback. Pods are admitted and placed,
 * but run only with a {@link Kubelet}. The processes end with the stage.
 */
final class ControlPlane {
    private static final String KUBECONFIG =
            """
            apiVersion: v1
            kind: Config
            clusters: [{name: test, cluster: {server: "https://127.0.0.1:%d", certificate-authority: certs/apiserver.crt}}]
            users: [{name: test, user: {token: "%s"}}]
            contexts: [{name: test, context: {cluster: test, user: test}}]
            current-context: test
            """;
    private static final String ETCD =
            """
            etcd --data-dir=etcd --unsafe-no-fsync --log-level=error
            --listen-client-urls=%1$s --advertise-client-urls=%1$s
            --listen-peer-urls=%2$s --initial-advertise-peer-urls=%2$s --initial-cluster=default=%2$s
            """;
    private static final String API_SERVER =
            """
            kube-apiserver --etcd-servers=%s --secure-port=%d --cert-dir=certs --token-auth-file=tokens
            --bind-address=127.0.0.1 --advertise-address=127.0.0.1 --endpoint-reconciler-type=none
            --service-account-issuer=https://localhost --service-cluster-ip-range=192.0.2.0/24
            --service-account-key-file=accounts.key --service-account-signing-key-file=accounts.key
            --disable-admission-plugins=TaintNodesByCondition --authorization-mode=RBAC
            """;
    private static final String ONLY_INSTANCE =
            " --kubeconfig=kubeconfig --leader-elect=false --secure-port=0";
    private static final String CONTROLLERS =
            " --controllers=statefulset,deployment,replicaset,job,cronjob,serviceaccount,persistentvolume-binder"
                    + ",pvc-protection,garbagecollector";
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

    private final Stage stage;
    private final ApiClient api;

    ControlPlane(Stage stage) throws IOException, GeneralSecurityException {
        this.stage = stage;
        String etcd = "http://127.0.0.1:" + TestPorts.next();
        int port = TestPorts.next();
        String token = UUID.randomUUID().toString();
        write("tokens", token + ",admin,1,system:masters");
        write("kubeconfig", KUBECONFIG.formatted(port, token));
        write("accounts.key", newKey());

        start(ETCD.formatted(etcd, "http://127.0.0.1:" + TestPorts.next()));
        OsProcess server = start(API_SERVER.formatted(etcd, port));
        Deadline.awaitServers(
                () -> stage.finish(words("kubectl get --raw=/readyz")).out().contains("ok"),
                server::toString);
        api = new ApiClient(port, token, stage.folder().resolve("certs/apiserver.crt"));
        start("kube-controller-manager" + ONLY_INSTANCE + CONTROLLERS);
        start("kube-scheduler" + ONLY_INSTANCE);
    }

    private static String newKey() throws GeneralSecurityException {
        byte[] key = KeyPairGenerator.getInstance("RSA").genKeyPair().getPrivate().getEncoded();
        return "-----BEGIN PRIVATE KEY-----\n%s\n-----END PRIVATE KEY-----\n"
                .formatted(Base64.getMimeEncoder().encodeToString(key));
    }

    private OsProcess start(String command) {
        return stage.begin(command.strip().split("\\s+"));
    }

    /** Runs a command of helm or kubectl, which must succeed. */
    String run(String command) {
        return stage.run(words(command));
    }

    /** Starts such a command. */
    OsProcess begin(String command) {
        return stage.begin(words(command));
    }

    ApiClient api() {
        return api;
    }

    /** It brings six volumes, and its zone is the first letter of its name. */
    void addMachine(String name) throws IOException {
        create(MACHINE.formatted(name) + VOLUME.repeat(6));
    }

    /** It has the strictest security profile. */
    void addNamespace(String name) {
        run("kubectl create namespace " + name);
        run("kubectl label namespace " + name + " pod-security.kubernetes.io/enforce=restricted");
        run(
                "kubectl create configmap kube-root-ca.crt --from-file=ca.crt=certs/apiserver.crt -n "
                        + name);
    }

    void create(String objects) throws IOException {
        write("objects.yaml", objects);
        run("kubectl create -f objects.yaml");
    }

    List<Node> list(String namespace, String kinds) {
        String yaml = run("kubectl get -o yaml -n " + namespace + " " + kinds);
        return Node.documents(yaml).get(0).at("items").items();
    }

    void write(String file, String text) throws IOException {
        Files.writeString(stage.folder().resolve(file), text);
    }

    /** The option keeps the tools away from a cluster of whoever runs the tests. */
    private static String[] words(String command) {
        return (command + " --kubeconfig=kubeconfig").split(" ");
    }
}
