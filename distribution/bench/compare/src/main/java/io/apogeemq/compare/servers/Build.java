package io.apogeemq.compare.servers;

import io.apogeemq.compare.client.Library;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Where the programs are.
 *
 * @param checkout a source tree that Maven has built, which has the rivals' class paths
 * @param distribution an unpacked distribution of ours
 * @param topicAttributes that all its topics get
 */
public record Build(Path checkout, Path distribution, Map<String, String> topicAttributes) {

    public Build(Path checkout, Path distribution) {
        this(checkout, distribution, Map.of());
    }

    /** With the versions of libraries that Apache's own build chooses, BoringSSL included. */
    List<String> apache() throws IOException {
        return classPath("e2e/peers/proxy");
    }

    List<String> own() {
        return List.of(System.getProperty("java.class.path").split(":"));
    }

    /** The class path of a load. */
    public List<String> with(Library library) throws IOException {
        List<String> first =
                switch (library) {
                    case APACHE -> apache();
                    case SDK -> classPath("e2e/peers/sdk");
                    case OURS, OURS_SINGLY -> ourClient();
                    default -> List.of();
                };
        // Apache's client brings another version of Netty.
        Stream<String> rest =
                own().stream().filter(jar -> library != Library.APACHE || !jar.contains("/netty-"));
        return Stream.concat(first.stream(), rest).toList();
    }

    private List<String> ourClient() throws IOException {
        try (Stream<Path> jars = Files.list(distribution.resolve("lib"))) {
            return jars.map(Path::toString)
                    .filter(jar -> jar.matches(".*/apogeemq-(client|remoting|common)-[^/]*"))
                    .toList();
        }
    }

    private List<String> classPath(String module) throws IOException {
        return List.of(
                Files.readString(
                                checkout.resolve(
                                        "distribution/" + module + "/target/classpath.txt"))
                        .strip()
                        .split(":"));
    }

    String script(String name) throws IOException {
        Path script = distribution.resolve("bin").resolve(name);
        if (!Files.exists(script)) {
            throw new IOException(
                    "this scenario needs " + script + "; choose another scenario or distribution");
        }
        return script.toString();
    }

    static String version(List<String> classPath, String artifact) throws IOException {
        return classPath.stream()
                .map(jar -> Path.of(jar).getFileName().toString())
                .filter(name -> name.startsWith(artifact + "-"))
                .map(name -> name.substring(artifact.length() + 1, name.length() - ".jar".length()))
                .findFirst()
                .orElseThrow(
                        () ->
                                new IOException(
                                        artifact
                                                + " is missing; run 'mvn -Pkafka -DskipTests package'"));
    }
}
