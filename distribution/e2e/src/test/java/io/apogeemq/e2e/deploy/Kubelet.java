package io.apogeemq.e2e.deploy;

import io.apogeemq.e2e.Host;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/**
 * Runs the scheduled pods of a namespace and reports their status, so that the real controllers drive
 * rollouts and Jobs. It ignores the delays and thresholds of probes, which leaves only {@code preStop}
 * to pace a rollout. It works while the test's thread is in {@link #runUntil}.
 */
final class Kubelet implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofMinutes(8);
    private static final String STATUS =
            """
            {"status": {"phase": "%s", "conditions": [{"type": "Ready", "status": "%s"}]}}
            """;
    private static final String DELETION =
            """
            {"gracePeriodSeconds": 0, "preconditions": {"uid": "%s"}}
            """;

    private final Stage stage;
    private final ApiClient api;
    private final ServiceProxy proxy;
    private final String namespace;
    private final Map<String, PodSandbox> running = new LinkedHashMap<>(); // by uid
    private final Map<String, String> reported = new HashMap<>(); // by uid
    private final List<PodSandbox> history = new ArrayList<>();
    private final Set<String> held = new HashSet<>();

    Kubelet(Stage stage, ApiClient api, ServiceProxy proxy, String namespace) {
        this.stage = stage;
        this.api = api;
        this.proxy = proxy;
        this.namespace = namespace;
    }

    void runUntil(Callable<Boolean> condition, Supplier<String> otherwise) {
        try {
            Awaitility.await()
                    .atMost(PATIENCE)
                    .pollInSameThread()
                    .pollInterval(Duration.ofSeconds(1))
                    .until(
                            () -> {
                                turn();
                                return condition.call();
                            });
        } catch (ConditionTimeoutException e) {
            throw new AssertionError(otherwise.get() + "\n" + running.values(), e);
        }
    }

    private void turn() throws IOException {
        for (Node pod : api.list(namespace + "/pods?fieldSelector=spec.nodeName!=")) {
            String uid = pod.text("metadata", "uid");
            String name = pod.text("metadata", "name");
            boolean isDeleted = pod.at("metadata").has("deletionTimestamp");
            var inputs = new PodInputs(api, pod);
            boolean canStart = !held.contains(name) && inputs.imageTag().isPresent();
            if (!reported.containsKey(uid) && !isDeleted && canStart) {
                var sandbox = new PodSandbox(stage, inputs);
                sandbox.start(proxy.newHost());
                running.put(uid, sandbox);
                history.add(sandbox);
            }
            if (running.containsKey(uid)) {
                follow(uid, pod);
            } else if (isDeleted) {
                api.call("DELETE", namespace + "/pods/" + name, DELETION.formatted(uid));
            }
        }
        proxy.follow(api.list(namespace + "/services"), running.values());
    }

    private void follow(String uid, Node pod) throws IOException {
        PodSandbox sandbox = running.get(uid);
        String phase = sandbox.follow(pod);
        String status = STATUS.formatted(phase, sandbox.isReady() ? "True" : "False");
        if (!status.equals(reported.put(uid, status))) {
            System.out.printf(
                    "%tT %s %s ready=%b%n",
                    System.currentTimeMillis(), sandbox.name(), phase, sandbox.isReady());
            api.call("PATCH", namespace + "/pods/" + sandbox.name() + "/status", status);
        }
        if (!phase.equals("Running")) {
            running.remove(uid).close();
        }
    }

    /** The pod that began last among those whose name begins so. It may have ended. */
    PodSandbox latest(String prefix) {
        return history.stream()
                .filter(it -> it.name().startsWith(prefix))
                .reduce((earlier, later) -> later)
                .orElseThrow();
    }

    List<PodSandbox> running() {
        return List.copyOf(running.values());
    }

    /** No new pod of this name starts until {@link #release}. */
    void hold(String name) {
        held.add(name);
    }

    void release() {
        held.clear();
    }

    /** Kills all pods, and starts each at the address of another. */
    void swapAddresses() throws IOException {
        List<PodSandbox> pods = running();
        List<Host> hosts = pods.stream().map(PodSandbox::host).toList();
        pods.forEach(PodSandbox::close);
        for (int i = 0; i < pods.size(); i++) {
            pods.get(i).start(hosts.get((i + 1) % hosts.size()));
        }
    }

    @Override
    public void close() {
        running.values().forEach(PodSandbox::close);
    }
}
