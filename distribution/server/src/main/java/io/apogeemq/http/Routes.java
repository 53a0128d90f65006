package io.apogeemq.http;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The table of a server's routes: method and path to handler. The first route that matches answers,
 * and one for GET also answers HEAD.
 *
 * <p>Threads: filled before the server starts; then safe for any thread.
 */
public final class Routes implements Handler {
    /**
     * One line of the table.
     *
     * @param pattern a path in which {@code {name}} stands for one segment that is not empty
     */
    public record Route(String method, String pattern, Handler handler) {
        private Optional<Map<String, String>> match(List<String> segments) {
            String[] parts = pattern.substring(1).split("/", -1);
            if (parts.length != segments.size()) {
                return Optional.empty();
            }
            Map<String, String> parameters = new HashMap<>();
            for (int i = 0; i < parts.length; i++) {
                String segment = segments.get(i);
                if (parts[i].startsWith("{") && !segment.isEmpty()) {
                    parameters.put(parts[i].substring(1, parts[i].length() - 1), segment);
                } else if (!parts[i].equals(segment)) {
                    return Optional.empty();
                }
            }
            return Optional.of(parameters);
        }
    }

    private final List<Route> routes = new ArrayList<>();

    /** Adds a route for GET and HEAD. */
    public Routes get(String pattern, Handler handler) {
        return add("GET", pattern, handler);
    }

    /** Adds a route. */
    public Routes add(String method, String pattern, Handler handler) {
        for (Route route : routes) {
            if (route.method().equals(method) && route.pattern().equals(pattern)) {
                throw new IllegalArgumentException(method + " " + pattern + " has two routes");
            }
        }
        routes.add(new Route(method, pattern, handler));
        return this;
    }

    /** All routes, in the order in which they were added. */
    public List<Route> list() {
        return List.copyOf(routes);
    }

    @Override
    public Response handle(Request request) {
        String method = request.method().equals("HEAD") ? "GET" : request.method();
        List<String> segments = request.segments();
        Set<String> otherMethods = new TreeSet<>();
        for (Route route : routes) {
            Optional<Map<String, String>> parameters = route.match(segments);
            if (parameters.isEmpty()) {
                continue;
            }
            if (route.method().equals(method)) {
                return route.handler().handle(request.withPathParameters(parameters.get()));
            }
            otherMethods.add(route.method());
        }
        if (otherMethods.isEmpty()) {
            throw new HttpError(404, "there is nothing at '" + request.path() + "'");
        }
        String allowed = String.join(", ", otherMethods);
        return Response.problem(405, "'" + request.path() + "' takes only " + allowed)
                .withHeader("Allow", allowed);
    }
}
