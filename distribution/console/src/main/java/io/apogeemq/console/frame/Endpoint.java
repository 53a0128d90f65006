package io.apogeemq.console.frame;

import io.apogeemq.console.api.Inputs;
import io.apogeemq.console.api.OpenApi;
import io.apogeemq.console.api.Operation;
import io.apogeemq.console.api.RecordJson;
import io.apogeemq.http.Response;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * A view or an action, and the forms in which it is served. Each method adds one route.
 *
 * @param <I> the record that is filled from the request
 * @param <O> the record that is shown
 */
public final class Endpoint<I, O> {
    private static final String JSON = "application/json";
    private static final int MAX_WARNING_CHARS = 800; // proxies limit the size of headers

    private final Site site;
    private final String method;
    private final String path;
    private final Class<I> input;
    private final Class<O> output;
    private final BiFunction<Call, I, O> work;
    private boolean readsMessages;

    Endpoint(
            Site site,
            String method,
            String path,
            Class<I> input,
            Class<O> output,
            BiFunction<Call, I, O> work) {
        this.site = site;
        this.method = method;
        this.path = path;
        this.input = input;
        this.output = output;
        this.work = work;
    }

    /** The routes that are added from now on wait for {@link Room} to read whole messages. */
    public Endpoint<I, O> readingMessages() {
        readsMessages = true;
        return this;
    }

    /** As HTML, by a template that can take {@code ui}, {@code view} and {@code input}. */
    public Endpoint<I, O> page(String template) {
        return page(template, (given, view) -> Optional.empty());
    }

    /** As HTML, unless the function knows a better page. */
    public Endpoint<I, O> page(String template, BiFunction<I, O, Optional<Link>> instead) {
        site.route(
                method,
                path,
                readsMessages,
                call -> {
                    I given = Inputs.read(input, call.request(), false);
                    O view = work.apply(call, given);
                    return instead.apply(given, view)
                            .map(link -> Response.redirect(link.url()))
                            .orElseGet(() -> call.page(200, template, given, view));
                });
        return this;
    }

    /** As the target of a form, after which the browser goes to another page. */
    public Endpoint<I, O> form(BiFunction<I, O, Link> next) {
        return form((call, given, result) -> next.apply(given, result));
    }

    /** Chooses the page that follows an action. */
    public interface Next<I, O> {
        Link after(Call call, I given, O result);
    }

    /** The same, where that page depends on the visitor. */
    public Endpoint<I, O> form(Next<I, O> next) {
        site.route(
                method,
                path,
                readsMessages,
                call -> {
                    I given = Inputs.read(input, call.request(), false);
                    O result = work.apply(call, given);
                    String url = next.after(call, given, result).url();
                    return call.isFromHtmx()
                            ? withWarnings(
                                    Response.empty(200).withHeader("HX-Redirect", url), result)
                            : Response.redirect(url);
                });
        return this;
    }

    /** They are not in the URL, or any link could put words on a page. */
    private static Response withWarnings(Response response, Object result) {
        if (!(result instanceof Warned it) || it.warnings().isEmpty()) {
            return response;
        }
        String text = String.join("; ", it.warnings());
        String shown =
                text.length() > MAX_WARNING_CHARS
                        ? text.substring(0, MAX_WARNING_CHARS) + "…"
                        : text;
        return response.withHeader(
                "Apogee-Warning",
                URLEncoder.encode(shown, StandardCharsets.UTF_8).replace("+", "%20"));
    }

    /** As JSON, at the same path below {@code /api/v1}. */
    public Endpoint<I, O> api(String summary) {
        return api(path, summary);
    }

    /** As JSON, at another path below {@code /api/v1}. */
    public Endpoint<I, O> api(String apiPath, String summary) {
        site.describe(new Operation(method, apiPath, summary, input, Optional.of(output), JSON));
        site.route(
                method,
                OpenApi.PREFIX + apiPath,
                readsMessages,
                call -> {
                    O answer = work.apply(call, Inputs.read(input, call.request(), true));
                    return withTimes(
                            Response.bytes(200, JSON, RecordJson.of(answer).toJson()), call);
                });
        return this;
    }

    private static Response withTimes(Response response, Call call) {
        String times = String.join(", ", call.ui().understoodTimes().values());
        return times.isEmpty() ? response : response.withHeader("Apogee-Times", times);
    }
}
