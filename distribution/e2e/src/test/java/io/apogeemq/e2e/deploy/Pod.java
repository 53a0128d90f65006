package io.apogeemq.e2e.deploy;

import io.apogeemq.e2e.OsProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A member of a rendered StatefulSet as a process on a loopback address of its own. A hosts file is
 * the cluster's DNS. Confined to the test's thread.
 */
final class Pod {
    /** Only advertised; nothing connects to it. */
    static final String NODE_IP = "192.0.2.7";

    private final Stage stage;
    private final Node container;
    private final int index;
    private final String name;
    private final String hostName;
    private String ip = "";
    private OsProcess process;

    Pod(Stage stage, String namespace, Node statefulSet, Node configMap, int index)
            throws IOException {
        this.stage = stage;
        this.index = index;
        container = statefulSet.at("spec", "template", "spec", "containers").items().get(0);
        name = statefulSet.text("metadata", "name") + "-" + index;
        hostName = name + "." + statefulSet.text("spec", "serviceName") + "." + namespace + ".svc";
        String mount = container.at("volumeMounts").named("settings").text("mountPath");
        for (String file : configMap.at("data").keys()) {
            stage.write(name, mount + "/" + file, configMap.text("data", file));
        }
    }

    /** Starts it, or starts it again on its volume. */
    void start(String address) throws IOException {
        ip = address;
        Map<String, String> environment = stage.imageEnvironment();
        for (Node variable : container.at("env").items()) {
            environment.put(variable.text("name"), valueOf(variable));
        }
        environment.put("APOGEE_BIND_ADDRESS", ip);
        environment.put("APOGEE_METRICS_PROM_EXPORTER_HOST", ip);
        environment.put("JAVA_OPT_EXT", "-Djdk.net.hosts.file=" + publishName().getFileName());
        List<String> command = command();
        command.remove("authenticationEnabled=true"); // it gets no Secret with passwords
        process = stage.start(name, environment, command);
    }

    /** With the values of its variables. */
    List<String> command() {
        List<String> command = new ArrayList<>(container.at("command").texts());
        for (Node variable : container.at("env").items()) {
            command.replaceAll(
                    word -> word.replace("$(" + variable.text("name") + ")", valueOf(variable)));
        }
        return command;
    }

    private String valueOf(Node variable) {
        if (variable.has("value")) {
            return variable.text("value");
        }
        String field = variable.text("valueFrom", "fieldRef", "fieldPath");
        return switch (field) {
            case "status.podIP" -> ip;
            case "status.hostIP" -> NODE_IP;
            case "metadata.labels['apps.kubernetes.io/pod-index']" -> Integer.toString(index);
            default -> throw new AssertionError("unknown field " + field);
        };
    }

    private Path publishName() throws IOException {
        Path hosts = stage.folder().resolve("hosts");
        List<String> lines =
                new ArrayList<>(
                        Files.exists(hosts)
                                ? Files.readAllLines(hosts)
                                : List.of("127.0.0.1 localhost " + stage.run("uname", "-n")));
        lines.removeIf(line -> line.endsWith(" " + hostName));
        lines.add(ip + " " + hostName);
        Path next = Files.write(hosts.resolveSibling("hosts.next"), lines);
        return Files.move(next, hosts, StandardCopyOption.ATOMIC_MOVE);
    }

    void awaitProbes() {
        for (String probe : List.of("livenessProbe", "readinessProbe")) {
            Node get = container.at(probe, "httpGet");
            Stage.awaitOk(process, "http://" + address(get.text("port")) + get.text("path"));
        }
    }

    String ip() {
        return ip;
    }

    String address(String portName) {
        return ip + ":" + container.at("ports").named(portName).text("containerPort");
    }

    List<Integer> ports() {
        return container.at("ports").items().stream()
                .map(port -> Integer.valueOf(port.text("containerPort")))
                .toList();
    }

    void kill() {
        process.kill();
    }
}
