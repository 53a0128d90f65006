package io.apogeemq.console.frame;

import io.apogeemq.console.api.DotSegments;
import io.apogeemq.console.api.OpenApi;
import io.apogeemq.http.HttpError;
import io.apogeemq.http.Request;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;

/** A URL of the console, built so that no name can change its meaning. Immutable. */
public final class Link {
    /** The parameter with the key of a text that confirms an action. */
    static final String DONE = "done";

    private final String path;
    private final Map<String, List<String>> query;

    private Link(String path, Map<String, List<String>> query) {
        this.path = path;
        this.query = query;
    }

    /** The path with these segments. */
    public static Link to(String... segments) {
        Link link = new Link("", Map.of());
        for (String segment : segments) {
            link = link.slash(segment);
        }
        return link;
    }

    public static Link topic(String topic) {
        return to("topics", topic);
    }

    public static Link group(String group) {
        return to("groups", group);
    }

    public static Link broker(String brokerName) {
        return to("brokers", brokerName);
    }

    /** The messages of one queue. */
    public static Link queue(String topic, String brokerName, int queueId) {
        return topic(topic).slash("messages").with("queue", brokerName + "/" + queueId);
    }

    /** The URL of a request, without what applies to it only once. */
    public static Link of(Request request) {
        Map<String, List<String>> query = new LinkedHashMap<>();
        try {
            query.putAll(request.query().asMap());
        } catch (HttpError malformed) {
            // The page that says so needs links too.
        }
        query.remove(DONE);
        query.remove("lang");
        // A browser would take "//name" and "/\name" for another host.
        return new Link(request.path().replaceFirst("^[/\\\\]+", "/"), query);
    }

    /** With one more segment. */
    public Link slash(String segment) {
        return new Link(
                (path.equals("/") ? "" : path) + "/" + escaped(DotSegments.segmentOf(segment)),
                query);
    }

    /** With this value of a parameter; without the parameter if the value is empty. */
    public Link with(String name, Object value) {
        Map<String, List<String>> changed = new LinkedHashMap<>(query);
        String text = value.toString();
        if (text.isEmpty()) {
            changed.remove(name);
        } else {
            changed.put(name, List.of(text));
        }
        return new Link(path, changed);
    }

    /** The page there confirms an action with the text {@code done.KEY}. */
    public Link done(String key) {
        return with(DONE, key);
    }

    /** The first value of a parameter, or nothing. */
    public String parameter(String name) {
        return query.getOrDefault(name, List.of("")).get(0);
    }

    /** The path alone. */
    public String path() {
        return path.isEmpty() ? "/" : path;
    }

    /** Path and query. */
    public String url() {
        StringJoiner parameters = new StringJoiner("&", "?", "").setEmptyValue("");
        query.forEach(
                (name, values) ->
                        values.forEach(it -> parameters.add(escaped(name) + "=" + escaped(it))));
        return path() + parameters;
    }

    /** The same in the API. */
    public String api() {
        return OpenApi.PREFIX + url();
    }

    @Override
    public String toString() {
        return url();
    }

    private static String escaped(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }
}
