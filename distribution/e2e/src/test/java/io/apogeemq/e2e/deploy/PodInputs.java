package io.apogeemq.e2e.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The variables and volumes of a pod's container. A missing Secret or entry fails the test. */
record PodInputs(ApiClient api, Node pod, Node container) {
    private static final Pattern REFERENCE = Pattern.compile("\\$\\$|\\$\\((\\w+)\\)");
    private static final int SHARED_WITH_GROUP = 02775;

    PodInputs(ApiClient api, Node pod) {
        this(api, pod, pod.at("spec", "containers").items().get(0));
    }

    List<PodInputs> ofInitContainers() {
        return pod.at("spec").all("initContainers").stream()
                .map(it -> new PodInputs(api, pod, it))
                .toList();
    }

    /** Empty if no registry has an image of that name. */
    Optional<String> imageTag() {
        return Stream.of(container.text("image").split("apogeemq:", 2)).skip(1).findFirst();
    }

    int id(String field) {
        return Integer.parseInt(pod.text("spec", "securityContext", field));
    }

    Map<String, String> variables() {
        Map<String, String> variables = new HashMap<>(api.variables());
        for (Node source : container().all("envFrom")) {
            variables.putAll(entries("secrets", source.text("secretRef", "name")));
        }
        for (Node variable : container().all("env")) {
            String literal = variable.has("value") ? variable.text("value") : "";
            variables.put(
                    variable.text("name"),
                    variable.has("valueFrom")
                            ? valueOf(variable.at("valueFrom"))
                            : expand(literal, variables));
        }
        return variables;
    }

    static String expand(String text, Map<String, String> variables) {
        return REFERENCE
                .matcher(text)
                .replaceAll(
                        it ->
                                Matcher.quoteReplacement(
                                        it.group(1) == null
                                                ? "$"
                                                : variables.getOrDefault(it.group(1), it.group())));
    }

    private String valueOf(Node source) {
        if (source.has("secretKeyRef")) {
            Node reference = source.at("secretKeyRef");
            return new Node(entries("secrets", reference.text("name"))).text(reference.text("key"));
        }
        if (source.has("configMapKeyRef")) { // always optional
            Node reference = source.at("configMapKeyRef");
            return api.get(
                            pod.text("metadata", "namespace")
                                    + "/configmaps/"
                                    + reference.text("name"))
                    .map(it -> it.text("data", reference.text("key")))
                    .orElse("");
        }
        String field = source.text("fieldRef", "fieldPath");
        Node labels = pod.at("metadata", "labels");
        String label = field.replaceAll("^metadata.labels\\['|']$", "");
        return switch (field) {
            case "status.hostIP" -> Pod.NODE_IP;
            case "spec.nodeName" -> pod.text("spec", "nodeName");
            default -> labels.has(label) ? labels.text(label) : "";
        };
    }

    /** Writes or refreshes the volumes. Returns a source, a target and a mode for each mount. */
    List<String> mounts(Path folder) throws IOException {
        List<String> words = new ArrayList<>();
        for (Node mount : container().all("volumeMounts")) {
            Node volume = pod.at("spec", "volumes").named(mount.text("name"));
            Node owner =
                    volume.has("persistentVolumeClaim")
                            ? object(
                                    "persistentvolumeclaims",
                                    volume.text("persistentVolumeClaim", "claimName"))
                            : pod;
            Path source =
                    Files.createDirectories(
                            folder.resolve(owner.text("metadata", "uid"))
                                    .resolve(mount.text("name")));
            Files.setAttribute(source, "unix:gid", id("fsGroup"));
            Files.setAttribute(source, "unix:mode", SHARED_WITH_GROUP);
            for (String kind : List.of("projected", "secret", "configMap")) {
                if (volume.has(kind)) {
                    fill(
                            source,
                            kind.equals("projected")
                                    ? volume.at(kind).all("sources")
                                    : List.of(volume),
                            Integer.parseInt(volume.text(kind, "defaultMode")));
                }
            }
            words.addAll(
                    List.of(
                            source.toString(),
                            mount.text("mountPath"),
                            mount.has("readOnly") ? "ro" : "rw"));
        }
        return words;
    }

    private void fill(Path volume, List<Node> sources, int mode) throws IOException {
        for (Node source : sources) {
            for (Map.Entry<String, String> entry : filesOf(source).entrySet()) {
                Path file = volume.resolve(entry.getKey());
                Files.createDirectories(file.getParent());
                Path next = Files.writeString(volume.resolve("..next"), entry.getValue());
                Files.setAttribute(next, "unix:mode", mode);
                Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
            }
        }
    }

    private Map<String, String> filesOf(Node source) {
        if (source.has("configMap")) {
            return entries("configmaps", source.text("configMap", "name"));
        }
        if (source.has("serviceAccountToken")) {
            String path =
                    "%s/serviceaccounts/%s/token"
                            .formatted(
                                    pod.text("metadata", "namespace"),
                                    pod.text("spec", "serviceAccountName"));
            return Map.of(
                    source.text("serviceAccountToken", "path"),
                    api.call("POST", path, "{}").orElseThrow().text("status", "token"));
        }
        Node secret = source.at("secret");
        Node entries =
                new Node(
                        entries(
                                "secrets",
                                secret.text(secret.has("name") ? "name" : "secretName")));
        Map<String, String> files = new HashMap<>();
        secret.at("items")
                .items()
                .forEach(it -> files.put(it.text("path"), entries.text(it.text("key"))));
        return files;
    }

    private Map<String, String> entries(String kind, String name) {
        Node data = object(kind, name).at("data");
        Map<String, String> entries = new HashMap<>();
        for (String key : data.keys()) {
            entries.put(key, kind.equals("secrets") ? decoded(data.text(key)) : data.text(key));
        }
        return entries;
    }

    static String decoded(String base64) {
        return new String(Base64.getDecoder().decode(base64), UTF_8);
    }

    private Node object(String kind, String name) {
        String path = pod.text("metadata", "namespace") + "/" + kind + "/" + name;
        return api.get(path).orElseThrow(() -> new AssertionError("a pod needs " + path));
    }
}
