package io.apogeemq.console.frame;

import io.apogeemq.common.io.Crc;
import io.apogeemq.http.HttpError;
import io.apogeemq.http.Response;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The scripts, stylesheets and images of the console. Only declared files are served. A URL holds
 * the checksum of its file, so browsers can keep it for ever.
 *
 * <p>Threads: filled before the first request; then safe for any thread.
 */
final class Assets {
    private static final Map<String, String> TYPES =
            Map.of(
                    "css", "text/css; charset=utf-8",
                    "js", "text/javascript; charset=utf-8",
                    "svg", "image/svg+xml");

    private record Asset(String url, Response response, boolean isOurs) {}

    private final Map<String, Asset> byName = new LinkedHashMap<>();

    /** The bytes of a file on the class path. */
    static byte[] resource(String path) {
        try (InputStream in = Assets.class.getResourceAsStream(path)) {
            if (in == null) {
                throw new IllegalStateException("'" + path + "' is not on the class path");
            }
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void addOurs(String name) {
        add(name, resource("/io/apogeemq/console/assets/" + name), true);
    }

    /** Adds a file of a WebJar, whose path holds the version that the build chose. */
    void addLibrary(String artifact, String name) {
        String pom =
                new String(
                        resource("/META-INF/maven/org.webjars.npm/" + artifact + "/pom.properties"),
                        StandardCharsets.ISO_8859_1);
        String version = pom.replaceFirst("(?s).*\\bversion=(\\S+).*", "$1");
        String folder = "/META-INF/resources/webjars/" + artifact + "/" + version + "/dist/";
        add(name, resource(folder + name), false);
    }

    private void add(String name, byte[] bytes, boolean isOurs) {

        String type = TYPES.get(name.substring(name.lastIndexOf('.') + 1));
        byName.put(
                name,
                new Asset(
                        "/assets/" + name + "?v=" + Integer.toHexString(Crc.of(bytes)),
                        Response.bytes(200, type, bytes)
                                .withHeader("Cache-Control", "max-age=31536000, immutable"),
                        isOurs));
    }

    Response serve(String name) {
        Asset asset = byName.get(name);
        if (asset == null) {
            throw new HttpError(404, "the console has no file '" + name + "'");
        }
        return asset.response();
    }

    String url(String name) {
        return byName.get(name).url();
    }

    /** The URLs of our own files with this ending. */
    List<String> ours(String ending) {
        return byName.entrySet().stream()
                .filter(it -> it.getKey().endsWith(ending) && it.getValue().isOurs())
                .map(it -> it.getValue().url())
                .toList();
    }
}
