package io.apogeemq.console.session;

import io.apogeemq.admin.cluster.Fanout;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.access.IpAddress;
import io.apogeemq.common.budget.Account;
import io.apogeemq.common.budget.Holding;
import io.apogeemq.common.concurrent.BoundedExecutor;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Daemons;
import io.apogeemq.console.frame.Guard;
import io.apogeemq.console.frame.Link;
import io.apogeemq.console.frame.Policy;
import io.apogeemq.console.frame.Room;
import io.apogeemq.console.frame.Site;
import io.apogeemq.console.frame.Visitor;
import io.apogeemq.console.roster.Roster;
import io.apogeemq.http.Handler;
import io.apogeemq.http.HttpError;
import io.apogeemq.http.Request;
import io.apogeemq.http.Response;
import io.apogeemq.remoting.access.AuditLog;
import io.apogeemq.remoting.access.PasswordTurns;
import io.apogeemq.remoting.access.PasswordTurns.Lane;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Leads each request to the site of its user. While a broker enforces access control, whoever has
 * not signed in gets only the form for that. Until it is known whether one does, every request gets 503.
 *
 * <p>Threads: safe for any thread. Its own asks the brokers about every user, and closes desks.
 */
public final class Entrance implements Handler, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Entrance.class);
    private static final Duration REVIEW_INTERVAL = Duration.ofSeconds(2);
    private static final int MAX_CREDENTIAL_CHARS = 1024;

    /** Slower than a broker's, since each check opens connections to all brokers. */
    private static final Duration PAUSE_AFTER_WRONG = Duration.ofMillis(500);

    private static final int LANES_PER_ADDRESS = 8;

    /** Texts, files, charts and connections. The number of users is limited, so none is refused. */
    private static final int SITE_BYTES = 1 << 20;

    /** Declares all pages on a site, which act through this client. */
    public interface Features {
        void declare(Site site, AdminClient admin, Roster roster, Account payer);
    }

    private final Guard guard;
    private final Policy usersPolicy;
    private final Function<Credentials, AdminClient> connect;
    private final Features features;
    private final Room room;
    private final SessionCookie cookie;
    private final Fanout fanout = new Fanout();
    private final Sessions<Desk> sessions = new Sessions<>(Clock.SYSTEM);
    private final PasswordTurns turns =
            new PasswordTurns(PAUSE_AFTER_WRONG, LANES_PER_ADDRESS, Clock.SYSTEM);
    private final AuditLog audit;
    private final Desk anonymous;
    private final Site lobby;
    private final CompletableFuture<Void> firstReview = new CompletableFuture<>();
    private volatile boolean knowsWhoMayEnter; // written by: console-review
    private final ScheduledExecutorService reviews =
            Executors.newSingleThreadScheduledExecutor(Daemons.named("console-review"));

    /**
     * Starts asking the cluster whether it wants a sign-in.
     *
     * @param usersPolicy of users whom all brokers hold to their rules, wherever they come from
     * @param port on which the console listens
     */
    @SuppressWarnings("FutureReturnValueIgnored") // the task catches its failures
    public Entrance(
            Guard guard,
            Policy usersPolicy,
            int port,
            Room room,
            Function<Credentials, AdminClient> connect,
            Features features) {
        this.guard = guard;
        this.usersPolicy = usersPolicy;
        this.room = room;
        this.connect = connect;
        this.features = features;
        this.cookie = new SessionCookie(port);
        this.audit =
                new AuditLog(
                        "console:" + port,
                        true,
                        Clock.SYSTEM,
                        queued -> new BoundedExecutor("console-audit", 1, queued));
        this.anonymous = desk(Credentials.NONE);
        this.lobby =
                new Site(
                        "",
                        room,
                        audit,
                        request -> new Visitor("", Policy.PUBLIC, true, () -> false));
        new SignInPages(lobby, this, cookie);
        reviews.scheduleWithFixedDelay(
                this::review, 0, REVIEW_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** The site of those who have not signed in. Every user's has the same routes. */
    public Site anonymousSite() {
        return anonymous.site();
    }

    @Override
    public Response handle(Request request) {
        return confined(
                request,
                () -> {
                    guard.check(request);
                    firstReview.join();
                    if (!knowsWhoMayEnter) {
                        throw new HttpError(
                                503,
                                "the cluster is starting or down: no NameServer answered, or no broker has said who may sign in; try again, or run 'mqadmin doctor'");
                    }
                    if (!anonymous.standing().knowsUsers()) {
                        guard.requireClientAddress(request);
                    }
                    Optional<String> authorization = authorization(request);
                    return authorization.isPresent()
                            ? asProgram(request, BasicAuthorization.read(authorization.get()))
                            : deskOf(request)
                                    .map(desk -> desk.handle(request))
                                    .orElseGet(() -> inLobby(request));
                });
    }

    private Response confined(Request request, Supplier<Response> answer) {
        try {
            return Guard.confined(answer.get());
        } catch (HttpError refusal) {
            // No page, as even its frame tells about the cluster.
            return Guard.confined(refusal(request, refusal));
        }
    }

    @Override
    public void close() {
        reviews.shutdownNow();
        firstReview.complete(null);
        anonymous.close();
        sessions.users().forEach(sessions::endAll);
        sessions.takeEnded().forEach(Desk::close);
        lobby.close();
        audit.close();
    }

    /** Empty unless both parts are there, and of a length that a user can have. */
    static Optional<Credentials> credentials(String name, String password) {
        return Stream.of(name, password)
                        .allMatch(it -> !it.isEmpty() && it.length() <= MAX_CREDENTIAL_CHARS)
                ? Optional.of(new Credentials(name, password))
                : Optional.empty();
    }

    /**
     * Opens a session with this token, unless it is open. After too many wrong passwords, the check
     * waits for its turn, also that of a right one.
     *
     * @param refused gets 401 unless a broker knows the credentials, or 503 if no broker answers
     */
    Response admit(
            Request request,
            Optional<Credentials> given,
            String token,
            Function<Desk, Response> admitted,
            Function<HttpError, Response> refused) {
        InetAddress peer = request.peer().getAddress();
        String name = given.map(Credentials::accessKey).orElse("");
        Function<Runnable, Response> check =
                endTurn -> {
                    Desk desk;
                    try {
                        desk = sessions.use(token).orElseGet(() -> open(peer, given, token));
                    } catch (HttpError refusal) {
                        // Also 503, which tells that no open session has this password.
                        turns.countWrong(name, sessions.hasUser(name), IpAddress.of(peer));
                        return refused.apply(refusal);
                    }
                    endTurn.run();
                    // Programs with the same password share a session, also from other addresses.
                    audit.note("sign-in", name, IpAddress.of(peer), "console", "");
                    return admitted.apply(desk);
                };
        Lane lane = turns.slowed(name, IpAddress.of(peer));
        return lane == null
                ? check.apply(() -> {})
                : Response.after(
                        lane.awaitTurn(false), end -> confined(request, () -> check.apply(end)));
    }

    void end(String token) {
        sessions.end(token);
    }

    private Desk open(InetAddress peer, Optional<Credentials> given, String token) {
        if (given.isPresent()) {
            Desk newcomer = desk(given.get());
            Standing standing = newcomer.review();
            if (standing.admitsUser(anonymous.standing())) {
                log.info(
                        "console sign-in user={} peer={}",
                        given.get().accessKey(),
                        peer.getHostAddress());

                return sessions.open(token, given.get(), newcomer);
            }
            newcomer.close();
            if (!standing.isKnown()) {
                throw new HttpError(503, "no broker answers, so no password can be checked");
            }
        }
        // Without the name, which may be a password in the wrong field.
        log.warn("console sign-in refused peer={}", peer.getHostAddress());
        audit.note("sign-in-refused", "", IpAddress.of(peer), "console", "");
        throw new HttpError(401, "the name or the password is wrong, or the user is disabled");
    }

    private Response asProgram(Request request, Optional<Credentials> given) {
        return admit(
                request,
                given,
                given.map(BasicAuthorization::token).orElse(""),
                desk -> desk.handle(request),
                refused -> refusal(request, refused));
    }

    private Optional<Desk> deskOf(Request request) {
        return cookie.read(request)
                .flatMap(sessions::use)
                .or(() -> Optional.of(anonymous).filter(it -> !it.standing().requiresSignIn()));
    }

    /** Without users in the cluster, the header is meant for a proxy in front of the console. */
    private Optional<String> authorization(Request request) {
        return request.header("Authorization")
                .filter(
                        it ->
                                isApi(request)
                                        && cookie.read(request).isEmpty()
                                        && anonymous.standing().knowsUsers());
    }

    private Response inLobby(Request request) {
        String path = request.path();
        if (path.equals(SignInPages.PATH)
                || path.equals("/sign-out")
                || path.startsWith("/assets/")) {
            return lobby.handle(request);
        }
        if (isApi(request)
                || !request.method().equals("GET")
                || request.header("HX-Request").isPresent()) {
            throw new HttpError(
                    401,
                    "this cluster has access control: sign in, or send your name and password as curl -u NAME does");
        }
        String next = Link.of(request).url();
        return Response.redirect(
                Link.to("sign-in").with("next", next.equals("/") ? "" : next).url());
    }

    private Response refusal(Request request, HttpError error) {
        Response problem = Response.problem(error.status(), error.getMessage());
        if (error.status() != 401) {
            return problem;
        }
        // A browser would answer a challenge with a dialog of its own, and keep the password.
        return isApi(request) && request.header("Cookie").isEmpty()
                ? problem.withHeader("WWW-Authenticate", BasicAuthorization.CHALLENGE)
                : problem.withHeader("HX-Refresh", "true");
    }

    private static boolean isApi(Request request) {
        return request.path().startsWith("/api/");
    }

    private Desk desk(Credentials credentials) {
        return new Desk(credentials, connect.apply(credentials), fanout, this::site);
    }

    private Site site(Desk desk) {
        var site =
                new Site(
                        desk.admin().connections().nameServers().addresses(),
                        room,
                        audit,
                        request -> visitor(desk, request));
        new SignInPages(site, this, cookie);
        Account payer =
                desk.credentials().isPresent()
                        ? room.budget().ofUser(desk.credentials().accessKey())
                        : room.budget().own();
        site.onClose(payer.chargeAnyway(Holding.SESSIONS, SITE_BYTES)::release);
        features.declare(site, desk.admin(), desk.roster(), payer);
        return site;
    }

    private Visitor visitor(Desk desk, Request request) {
        boolean maySignIn = anonymous.standing().knowsUsers();
        if (!desk.credentials().isPresent()) {
            return new Visitor(
                    "", guard.policy(request), maySignIn, () -> !desk.standing().requiresSignIn());
        }
        String token =
                cookie.read(request).orElseGet(() -> BasicAuthorization.token(desk.credentials()));
        return new Visitor(
                desk.credentials().accessKey(),
                desk.standing().isHeldToRules() ? usersPolicy : guard.policy(request),
                maySignIn,
                desk.standing().reach(),
                () -> sessions.use(token).isPresent());
    }

    private void review() {
        try {
            anonymous.review();
            knowsWhoMayEnter =
                    anonymous.standing().isKnown()
                            || Standing.isOpenWithoutBrokers(anonymous.admin(), fanout);
            firstReview.complete(null);
            if (anonymous.standing().requiresSignIn()) {
                anonymous.clear();
            } else {
                anonymous.site(); // its charts begin without a visitor
            }
            fanout.each(sessions.users(), this::review);
            sessions.takeEnded().forEach(Desk::close);
        } catch (RuntimeException e) { // the boundary of this thread
            firstReview.complete(null);
            if (!reviews.isShutdown()) {
                log.warn("the console could not ask the brokers about its users", e);
            }
        }
    }

    private Standing review(Desk desk) {
        Standing now = desk.review();
        if (now.isKnown() && !now.admitsUser(anonymous.standing())) {
            log.info(
                    "console sessions ended, no broker accepts user={}",
                    desk.credentials().accessKey());
            sessions.endAll(desk);
        }
        return now;
    }
}
