package io.apogeemq.console.frame;

import gg.jte.ContentType;
import gg.jte.TemplateEngine;
import io.apogeemq.client.admin.NotFoundException;
import io.apogeemq.common.budget.Account;
import io.apogeemq.common.budget.Holding;
import io.apogeemq.common.concurrent.BoundedExecutor;
import io.apogeemq.console.api.Index;
import io.apogeemq.console.api.Inputs;
import io.apogeemq.console.api.NoInput;
import io.apogeemq.console.api.OpenApi;
import io.apogeemq.console.api.Operation;
import io.apogeemq.console.api.RecordJson;
import io.apogeemq.http.Handler;
import io.apogeemq.http.HttpError;
import io.apogeemq.http.Request;
import io.apogeemq.http.Response;
import io.apogeemq.http.Routes;
import io.apogeemq.remoting.access.AuditLog;
import io.apogeemq.remoting.json.WireJson;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/**
 * All that the console serves to one user, or to all who have not signed in. Its requests have
 * passed the {@link Guard}. Features declare their parts here:
 *
 * <pre>{@code
 * site.view("/topics", Query.class, Listing.class, this::list)
 *         .page("topic/list.jte")
 *         .api("List topics");
 * }</pre>
 *
 * <p>Threads: filled by one thread before the first request; then safe for any thread.
 */
public final class Site implements Handler, AutoCloseable {
    /** Holds a sign-in with the longest name, password and URL, with every byte escaped. */
    private static final int MAX_SMALL_BODY_BYTES = 64 << 10;

    private static final int PARSED_BYTES_OF_A_BYTE = 12;

    private static final int REFRESH_THREADS = 4;
    private static final int ROW_BYTES = 256;
    private static final int MANY_ROWS = 2_000;

    private final Function<Request, Visitor> visitors;
    private final String nameServers;
    private final Room room;
    private final VisitorAudit audit;
    private final Map<String, Consumer<Call>> guards = new HashMap<>();
    private Supplier<List<String>> missingSets = List::of;
    private final Routes routes = new Routes();
    private final List<Operation> operations = new ArrayList<>();
    private final Texts texts = new Texts();
    private final Assets assets = new Assets();
    private final List<Cached<?>> caches = new ArrayList<>();
    private final Deque<Runnable> closers = new ArrayDeque<>();
    private final BoundedExecutor refreshes =
            new BoundedExecutor("console-refresh", REFRESH_THREADS, 64);
    private final TemplateEngine templates =
            TemplateEngine.createPrecompiled(
                    null,
                    ContentType.Html,
                    Site.class.getClassLoader(),
                    "io.apogeemq.console.templates");

    /** A site with nothing but the frame's own files. */
    public Site(
            String nameServers, Room room, AuditLog audit, Function<Request, Visitor> visitors) {
        this.audit = new VisitorAudit(audit);
        this.room = room;
        this.visitors = visitors;
        this.nameServers = nameServers;
        texts("frame");
        texts("phrase");
        assets.addLibrary("htmx.org", "htmx.min.js");
        assets.addLibrary("uplot", "uPlot.iife.min.js");
        assets.addLibrary("uplot", "uPlot.min.css");
        List.of("logo.svg", "console.css", "console.js").forEach(assets::addOurs);
        routes.get("/assets/{name}", request -> assets.serve(request.pathParameter("name")));
        routes.get(
                OpenApi.PREFIX + "/openapi.json",
                request ->
                        Response.bytes(
                                200,
                                "application/json",
                                openApi().getBytes(StandardCharsets.UTF_8)));
        view("/", NoInput.class, Index.class, (call, none) -> Index.of(operations))
                .api("List the operations of this API");
        routes.get(
                OpenApi.PREFIX,
                request ->
                        Response.bytes(
                                200,
                                "application/json",
                                RecordJson.of(Index.of(operations)).toJson()));
    }

    /** Adds the texts of an area. */
    public void texts(String area) {
        texts.add(area);
    }

    /** Adds a JavaScript module or a stylesheet to every page. */
    public void asset(String name) {
        assets.addOurs(name);
    }

    /** Declares something to look at, with GET. It must change nothing. */
    public <I, O> Endpoint<I, O> view(
            String path, Class<I> input, Class<O> output, BiFunction<Call, I, O> read) {
        return new Endpoint<>(this, "GET", path, input, output, read);
    }

    /** Declares a change, with POST. The policy must allow it; it is logged, and outdates caches. */
    public <I, O> Endpoint<I, O> action(
            String path, Class<I> input, Class<O> output, BiFunction<Call, I, O> change) {
        return new Endpoint<>(
                this,
                "POST",
                path,
                input,
                output,
                (call, given) -> {
                    int status = 500;
                    try {
                        O result = change.apply(call, given);
                        status = 200;
                        return result;
                    } catch (RuntimeException e) {
                        status = Problem.status(e);
                        throw e;
                    } finally {
                        caches.forEach(cached -> cached.amend(same -> same));
                        if (!(given instanceof MayBeDryRun it && it.dryRun())) {
                            audit.logChange(
                                    call,
                                    given instanceof Creating it ? "/" + it.name() : "",
                                    status);
                        }
                    }
                });
    }

    /** The input of an action whose path does not name its subject. */
    public interface Creating {
        String name();
    }

    /** The input of an action that can be asked to change nothing. */
    public interface MayBeDryRun {
        boolean dryRun();
    }

    /** Declares a check that all pages below a path must pass. */
    public void guard(String prefix, Consumer<Call> check) {
        guards.put(prefix, check);
    }

    /** Declares why replica sets can't be asked. While any is missing, no page says that something does not exist. */
    public void doubtAbsence(Supplier<List<String>> reasons) {
        missingSets = reasons;
    }

    /** Declares a step of signing in or out, which every policy allows. */
    public void door(String method, String path, Function<Call, Response> answer) {
        routes.add(
                method,
                path,
                request -> {
                    requireSmallBody(request);
                    return answer.apply(call(request, ""));
                });
    }

    /** Declares a download or a stream of events, with GET, below {@code /api/v1}. */
    public <I> void stream(
            String path,
            Class<I> input,
            String mediaType,
            String summary,
            BiFunction<Call, I, Response> open) {
        describe(new Operation("GET", path, summary, input, Optional.empty(), mediaType));
        route(
                "GET",
                OpenApi.PREFIX + path,
                false,
                call ->
                        audit.logRead(
                                        call,
                                        path,
                                        open.apply(call, Inputs.read(input, call.request(), true)))
                                .withStreamErrors(failure -> Problem.of(failure).toError()));
    }

    /** Declares a value that all visitors of this site share. */
    public <T> Cached<T> cached(Duration maxAge, Supplier<T> read) {
        return cached(maxAge, read, any -> false);
    }

    /** The same for a value that may be expensive to read. */
    public <T> Cached<T> cached(Duration maxAge, Supplier<T> read, Predicate<T> isLarge) {
        var cached = new Cached<>(maxAge, read, isLarge, refreshes);
        caches.add(cached);
        return cached;
    }

    /** The same for a list that grows with the cluster. Its payer is refused one that it has no room for. */
    public <T> Cached<T> cached(
            Duration maxAge, Supplier<T> read, ToIntFunction<T> rows, Account payer) {
        var paid = new AtomicLong(); // negative once the site is closed
        onClose(() -> payer.giveBack(Holding.SESSIONS, Math.max(0, paid.getAndSet(-1))));
        return cached(
                maxAge,
                () -> {
                    T list = read.get();
                    long bytes = (long) rows.applyAsInt(list) * ROW_BYTES;
                    long before = paid.get();
                    if (before >= 0 && bytes > before) {
                        payer.requireRoom(Holding.SESSIONS, bytes - before);
                    }
                    if (before >= 0 && paid.compareAndSet(before, bytes)) {
                        payer.add(Holding.SESSIONS, bytes - before);
                    }
                    return list;
                },
                list -> rows.applyAsInt(list) > MANY_ROWS);
    }

    /** Runs this when the console closes, in the reverse order of the calls. */
    public void onClose(Runnable closer) {
        closers.push(closer);
    }

    /** Every route. */
    public List<Routes.Route> routes() {
        return routes.list();
    }

    /** The OpenAPI document. */
    public String openApi() {
        return WireJson.indented(OpenApi.describe(operations)) + "\n";
    }

    @Override
    public Response handle(Request request) {
        Response response;
        try {
            response = routes.handle(request);
        } catch (RuntimeException e) {
            response = failed(request, Problem.of(e));
        }
        return Preferences.keepChoice(request, response);
    }

    @Override
    public void close() {
        closers.forEach(Runnable::run);
        refreshes.close();
    }

    void route(
            String method, String pattern, boolean readsMessages, Function<Call, Response> answer) {
        routes.add(
                method,
                pattern,
                doubting(
                        request -> {
                            Call call = call(request, request.query().first(Link.DONE).orElse(""));
                            if (method.equals("GET")) {
                                requireSmallBody(request);
                                guards.forEach(
                                        (prefix, check) -> {
                                            if (pattern.startsWith(prefix)) {
                                                check.accept(call);
                                            }
                                        });
                            } else {
                                call.policy().requireChange();
                            }
                            long bodyBytes = request.body().length;
                            long bytes =
                                    (bodyBytes > MAX_SMALL_BODY_BYTES
                                                    ? bodyBytes * PARSED_BYTES_OF_A_BYTE
                                                    : 0)
                                            + (readsMessages ? Room.MESSAGES_BYTES : 0);
                            Response response = room.with(bytes, request, () -> answer.apply(call));
                            return readsMessages && method.equals("GET")
                                    ? audit.logRead(call, pattern, response)
                                    : response;
                        }));
    }

    private Handler doubting(Handler page) {
        return request -> {
            try {
                return page.handle(request);
            } catch (HttpError | NotFoundException e) {
                List<String> missing = Problem.status(e) == 404 ? missingSets.get() : List.of();
                throw missing.isEmpty()
                        ? e
                        : new HttpError(
                                503,
                                "the answer is not known, because "
                                        + String.join("; ", missing)
                                        + ". Without it: "
                                        + e.getMessage());
            }
        };
    }

    /** A parsed body takes many times its size, so only a visitor who may change things sends a large one. */
    private static void requireSmallBody(Request request) {
        if (request.body().length > MAX_SMALL_BODY_BYTES) {
            throw new HttpError(
                    413, "the body of this request can have " + MAX_SMALL_BODY_BYTES + " bytes");
        }
    }

    void describe(Operation operation) {
        operations.add(operation);
    }

    Texts texts() {
        return texts;
    }

    Assets assets() {
        return assets;
    }

    String nameServers() {
        return nameServers;
    }

    private Response failed(Request request, Problem problem) {
        Call call = call(request, "");
        if (request.path().startsWith("/api/")) {
            return Response.problem(problem.status(), problem.detail());
        }
        return call.isFromHtmx()
                ? Response.problem(problem.status(), call.ui().reason(problem.detail()))
                : call.page(problem.status(), "problem.jte", new NoInput(), problem);
    }

    private Call call(Request request, String doneKey) {

        var ui =
                new Ui(
                        this,
                        Preferences.of(request),
                        visitors.apply(request),
                        Link.of(request),
                        doneKey);
        return new Call(templates, room, request, ui);
    }
}
