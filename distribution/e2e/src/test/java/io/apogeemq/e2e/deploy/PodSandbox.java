package io.apogeemq.e2e.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Host;
import io.apogeemq.e2e.OsProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Runs a pod's container as a kubelet would, with its probes, restarts and hook. Confined to the test's thread.
 */
final class PodSandbox implements AutoCloseable {
    private static final Duration BACK_OFF = Duration.ofSeconds(40);

    private final Stage stage;
    private final PodInputs inputs;
    private final String name;
    private Host host;
    private Container container;
    private OsProcess process;
    private OsProcess preStop; // null: the pod is not deleted
    private Instant started;
    private boolean isSignalled;
    private boolean isReady;
    private int starts;

    PodSandbox(Stage stage, PodInputs inputs) {
        this.stage = stage;
        this.inputs = inputs;
        this.name = inputs.pod().text("metadata", "name");
    }

    void start(Host at) throws IOException {
        host = at;
        for (PodInputs init : inputs.ofInitContainers()) {
            launch(init, Host.LOCAL); // the API server listens only on the test's loopback
            assertEquals(0, process.awaitExit(Deadline.LONG), process::toString);
            container.close();
        }
        launch(inputs, host);
        started = Instant.now();
        starts++;
    }

    private void launch(PodInputs part, Host at) throws IOException {
        Map<String, String> variables = part.variables();
        var user =
                new Container.User(
                        inputs.id("runAsUser"), inputs.id("runAsGroup"), inputs.id("fsGroup"));
        List<String> command =
                part.container().at("command").texts().stream()
                        .map(it -> PodInputs.expand(it, variables))
                        .toList();
        container = new Container(stage, name, user, variables);
        List<String> mounts = new ArrayList<>(part.mounts(stage.folder().resolve("volumes")));
        Path otherRelease = stage.folder().resolve("images").resolve(part.imageTag().orElseThrow());
        if (Files.exists(otherRelease)) {
            mounts.addAll(List.of(otherRelease.toString(), "/opt/apogeemq", "ro"));
        }
        process = container.start(at, mounts, command);
    }

    void refreshVolumes() throws IOException {
        inputs.mounts(stage.folder().resolve("volumes"));
    }

    OsProcess exec(List<String> command) {
        return container.exec(command);
    }

    /** Restarts, probes or stops the container, and returns the pod's phase. */
    String follow(Node pod) throws IOException {
        boolean isDeleted = pod.at("metadata").has("deletionTimestamp");
        isReady =
                process.isAlive()
                        && !isSignalled
                        && passes("readinessProbe")
                        && passes("startupProbe")
                        && passes("livenessProbe");
        if (process.isAlive()) {
            if (isDeleted) {
                assertTrue(
                        Instant.now()
                                .isBefore(Instant.parse(pod.text("metadata", "deletionTimestamp"))),
                        () -> "the grace period has ended for " + process);
                container.firstProcess().ifPresent(this::stop);
            }
        } else if (isDeleted || pod.text("spec", "restartPolicy").equals("Never")) {
            return process.awaitExit(Deadline.LONG) == 0 ? "Succeeded" : "Failed";
        } else if (Instant.now().isAfter(started.plus(BACK_OFF))) {
            start(host);
        }
        return "Running";
    }

    private boolean passes(String probe) throws IOException {
        if (!inputs.container().has(probe)) {
            return true;
        }
        Node get = inputs.container().at(probe, "httpGet");
        String port = inputs.container().at("ports").named(get.text("port")).text("containerPort");
        return Stage.isOk("http://" + host.ip() + ":" + port + get.text("path"));
    }

    private void stop(ProcessHandle first) {
        if (preStop == null && inputs.container().has("lifecycle")) {
            preStop =
                    container.exec(
                            first,
                            inputs.container()
                                    .at("lifecycle", "preStop", "exec", "command")
                                    .texts());
        } else if (!isSignalled && (preStop == null || !preStop.isAlive())) {
            isSignalled = first.destroy();
        }
    }

    /** The output of the present container and its hook. */
    String log() {
        String hook = preStop == null ? "" : textOf(preStop);
        return textOf(process) + hook;
    }

    static String textOf(OsProcess process) {
        return String.join("\n", process.out()) + "\n" + String.join("\n", process.err());
    }

    boolean matches(Node selector) {
        Node labels = inputs.pod().at("metadata", "labels");
        return selector.keys().stream()
                .allMatch(it -> labels.has(it) && labels.text(it).equals(selector.text(it)));
    }

    String name() {
        return name;
    }

    Host host() {
        return host;
    }

    boolean isReady() {
        return isReady;
    }

    boolean isSignalled() {
        return isSignalled;
    }

    int starts() {
        return starts;
    }

    /** Kills all its processes. */
    @Override
    public void close() {
        container.close();
    }

    @Override
    public String toString() {
        return process.toString();
    }
}
