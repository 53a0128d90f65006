package io.apogeemq.console.api;

import static io.apogeemq.console.api.Schemas.object;

import io.apogeemq.remoting.json.JsonBody;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Describes operations in OpenAPI 3.1. */
public final class OpenApi {
    /** What every path of the API starts with. */
    public static final String PREFIX = "/api/v1";

    /** The body of every error: RFC 9457. */
    private record Problem(String title, int status, String detail) {}

    private final Schemas schemas = new Schemas();

    private OpenApi() {}

    /** The document. */
    public static JsonBody describe(List<Operation> operations) {
        var api = new OpenApi();
        Map<String, Map<String, Object>> paths = new TreeMap<>();
        for (Operation operation : operations) {
            paths.computeIfAbsent(operation.path(), path -> new TreeMap<>())
                    .put(operation.method().toLowerCase(Locale.ROOT), api.describe(operation));
        }
        Map<String, Object> problem =
                object(
                        "description",
                        "Refused or failed",
                        "content",
                        content("application/problem+json", api.schemas.of(Problem.class)));
        return RecordJson.of(
                object(
                        "openapi",
                        "3.1.0",
                        "info",
                        object("title", "ApogeeMQ console", "version", "1"),
                        "servers",
                        List.of(object("url", PREFIX)),
                        "security",
                        List.of(object(), object("user", List.of())),
                        "paths",
                        paths,
                        "components",
                        object(
                                "responses",
                                object("Problem", problem),
                                "schemas",
                                api.schemas.named(),
                                "securitySchemes",
                                object("user", object("type", "http", "scheme", "basic")))));
    }

    private Map<String, Object> describe(Operation operation) {
        boolean hasRawBody = Components.takesRawBody(operation.input());
        boolean hasJsonBody = operation.method().equals("POST") && !hasRawBody;
        List<Object> parameters = new ArrayList<>();
        List<RecordComponent> members = new ArrayList<>();
        for (RecordComponent input : Components.flattened(operation.input())) {
            if (input.getType() == byte[].class || input.isAnnotationPresent(PageOnly.class)) {
                continue;
            }
            boolean isInPath = operation.path().contains("{" + input.getName() + "}");
            if (isInPath || !hasJsonBody) {
                parameters.add(parameter(input, isInPath));
            } else {
                members.add(input);
            }
        }
        Map<String, Object> described =
                object("operationId", id(operation), "summary", operation.summary());
        if (!parameters.isEmpty()) {
            described.put("parameters", parameters);
        }
        if (hasRawBody) {
            described.put("requestBody", object("content", content("*/*", object())));
        } else if (!members.isEmpty()) {
            described.put("requestBody", object("content", jsonBody(members)));
        }
        Object answer = operation.output().map(schemas::of).orElse(object("type", "string"));
        described.put(
                "responses",
                object(
                        "200",
                        object(
                                "description",
                                "Done",
                                "content",
                                content(operation.mediaType(), answer)),
                        "default",
                        object("$ref", "#/components/responses/Problem")));
        return described;
    }

    private Map<String, Object> parameter(RecordComponent input, boolean isInPath) {
        return object(
                "name",
                input.getName(),
                "in",
                isInPath ? "path" : "query",
                "required",
                isInPath || input.isAnnotationPresent(Required.class),
                "schema",
                input.getType() == Map.class
                        ? object("type", "array", "items", nameAndValue())
                        : schemas.of(input, Map.of()));
    }

    private static Map<String, Object> nameAndValue() {
        return object("type", "string", "description", "name=value");
    }

    private Map<String, Object> jsonBody(List<RecordComponent> members) {
        List<String> required =
                members.stream()
                        .filter(it -> it.isAnnotationPresent(Required.class))
                        .map(RecordComponent::getName)
                        .toList();
        return content("application/json", schemas.ofMembers(members, required, Map.of()));
    }

    private static Map<String, Object> content(String mediaType, Object schema) {
        return object(mediaType, object("schema", schema));
    }

    /** {@code GET /topics/{topic}/route} is {@code getTopicsByTopicRoute}. */
    private static String id(Operation operation) {
        var id = new StringBuilder(operation.method().toLowerCase(Locale.ROOT));
        for (String word : operation.path().replace("{", "by/").split("\\W+", -1)) {
            if (!word.isEmpty()) {
                id.append(Character.toUpperCase(word.charAt(0))).append(word, 1, word.length());
            }
        }
        return id.toString();
    }
}
