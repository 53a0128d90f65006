package io.apogeemq.http;

import io.netty.handler.codec.http.QueryStringDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The names and values of a query or a form, in their order. Immutable. */
public final class Parameters {
    private static final int MAX_COUNT = 2048;

    private final Map<String, List<String>> values;

    private Parameters(Map<String, List<String>> values) {
        this.values = Collections.unmodifiableMap(values);
    }

    /**
     * Reads {@code a=1&b=2}.
     *
     * @throws HttpError 400 for a bad escape or too many parameters
     */
    public static Parameters parse(String encoded) {
        Map<String, List<String>> values;
        try {
            values =
                    new QueryStringDecoder(
                                    encoded, StandardCharsets.UTF_8, false, MAX_COUNT + 1, true)
                            .parameters();
        } catch (IllegalArgumentException e) {
            throw new HttpError(400, "a parameter has a bad escape; write '%' as %25");
        }
        if (values.values().stream().mapToInt(List::size).sum() > MAX_COUNT) {
            throw new HttpError(400, "a request can have at most " + MAX_COUNT + " parameters");
        }
        return new Parameters(values);
    }

    /** The first value of this name. */
    public Optional<String> first(String name) {
        return all(name).stream().findFirst();
    }

    /** All values of this name. */
    public List<String> all(String name) {
        return List.copyOf(values.getOrDefault(name, List.of()));
    }

    /** All names with their values. */
    public Map<String, List<String>> asMap() {
        return values;
    }
}
