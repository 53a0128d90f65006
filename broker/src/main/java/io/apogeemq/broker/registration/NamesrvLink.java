package io.apogeemq.broker.registration;

import io.apogeemq.broker.config.BrokerIdentity;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.client.Response;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.DataVersion;
import io.apogeemq.remoting.protocol.controller.BrokerNameHeader;
import io.apogeemq.remoting.protocol.namesrv.BrokerMemberGroup;
import io.apogeemq.remoting.protocol.register.QueryDataVersionResponseHeader;
import io.apogeemq.remoting.protocol.register.TopicChanges;
import io.apogeemq.remoting.protocol.route.BrokerData;
import io.apogeemq.remoting.protocol.route.GetRouteInfoRequestHeader;
import io.apogeemq.remoting.protocol.route.TopicRouteData;
import io.apogeemq.remoting.protocol.topic.TopicHeader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this broker registered at one name server.
 *
 * <pre>
 *            ┌──────────── failure: retry after 1, 2, 4, 8, 10, 10 ... s ───┐
 *            ▼                                                              │
 * NEW ──▶ UNKNOWN ──full registration accepted──▶ KNOWN ──change: that topic alone──▶ KNOWN
 *                                                   ├─ every period: are all topics still known? ─┤
 *                                                   └─ not sure, or connection lost: full ────────┘
 * </pre>
 *
 * Our name servers get only the changes, with a digest of all topics. They ask for the whole table if
 * their routes would have another digest. RocketMQ's name servers can't tell whether they still know
 * all topics, so they get the table every period, as from RocketMQ's brokers. There is one request in
 * flight at a time, beside heartbeats.
 *
 * <p>Threads: confined to the scheduler thread, except for volatile fields.
 */
final class NamesrvLink {
    private static final Logger log = LoggerFactory.getLogger(NamesrvLink.class);

    /** A request for a single topic costs as much as this many topics in a full registration. */
    private static final int TOPICS_PER_REQUEST = 16;

    /** A table up to this size is sent without asking whether the name server needs it. */
    private static final int FEW_TOPICS = 100;

    /** More changes might not fit into a frame. */
    private static final int MAX_CHANGES = 10_000;

    private static final Duration HEARTBEAT = Duration.ofSeconds(2);

    /** Name servers before this protocol version, 5.0.0, never answer the request for a single topic. */
    private static final int FIRST_VERSION_WITH_SINGLE_TOPICS = 413;

    /** A former master looks so often whether its successor is in the route, before it gives up the master's place. */
    private static final int SUCCESSOR_LOOKS = 30;

    private static final Duration SUCCESSOR_PAUSE = Duration.ofMillis(100);

    /** What the name server takes as a registration. */
    private enum Form {
        NOT_ASKED,
        TABLE,
        CHANGES
    }

    private final String address;
    private final BrokerIdentity identity;
    private final RegistrationConfig config;
    private final RegistrationBody body;
    private final RegistrationRequests requests;
    private final Caller client;
    private final ScheduledExecutorService scheduler;

    private final NavigableSet<String> changedTopics = new TreeSet<>(); // not sent yet
    private final List<CompletableFuture<Void>> waiting =
            new ArrayList<>(); // until all changes are registered
    private Optional<String> zoneOfRoute = Optional.empty(); // fetched for the next registration
    private int looksForSuccessor;
    private boolean hasBeaten;
    private boolean inFlight;
    private Form form = Form.NOT_ASKED;
    private boolean needsFull = true; // in either form
    private Optional<DataVersion> registeredVersion = Optional.empty(); // of the last registration
    private boolean hasFailed; // since the last success
    private volatile String trouble = ""; // any thread reads
    private volatile int peerVersion; // of the last response; 0: unknown
    private long partialCounter; // counts down, the table's version counts up
    private Duration nextRetry;
    private Future<?> timer;
    private Future<?> heartbeats;
    private volatile boolean registered; // written by: scheduler
    private volatile boolean wasRegistered; // ever; written by: scheduler
    private volatile boolean stopped;

    NamesrvLink(
            String address,
            BrokerIdentity identity,
            RegistrationConfig config,
            RegistrationBody body,
            Caller client,
            ScheduledExecutorService scheduler,
            boolean wasMaster,
            BooleanSupplier relays) {
        this.looksForSuccessor = wasMaster ? SUCCESSOR_LOOKS : 0;
        this.address = address;
        this.identity = identity;
        this.config = config;
        this.nextRetry = config.firstRetry();
        this.body = body;
        this.requests =
                new RegistrationRequests(
                        identity, body.startMillis(), config.externalAddress(), relays);
        this.client = client;
        this.scheduler = scheduler;
    }

    String address() {
        return address;
    }

    boolean isRegistered() {
        return registered;
    }

    boolean wasRegistered() {
        return wasRegistered;
    }

    String trouble() {
        return trouble;
    }

    void start() {
        if (heartbeats != null) {
            return;
        }
        registerFully();
        long nanos = HEARTBEAT.toNanos();
        heartbeats =
                scheduler.scheduleWithFixedDelay(
                        this::heartbeat, nanos, nanos, TimeUnit.NANOSECONDS);
    }

    /** One-way: name servers of 4.x never answer it, and a timeout would close the connection. */
    private void heartbeat() {
        if (stopped) {
            heartbeats.cancel(false);
            return;
        }
        hasBeaten = true;
        client.oneway(address, requests.heartbeat());
    }

    /** A heartbeat tells whether this slave relays, so a change need not wait for a registration. */
    void beatNow() {
        if (heartbeats != null) {
            heartbeat();
        }
    }

    /** Stops sending. Any thread. */
    void stop() {
        stopped = true;
    }

    void registerFully() {
        needsFull = true;
        register();
    }

    /** Sends a sign of life; registers again if the name server does not know everything. */
    private void renew() {
        DataVersion version = body.version();
        if (inFlight || stopped || !registeredVersion.equals(Optional.of(version))) {
            registerFully();
            return;
        }
        inFlight = true;
        call(
                requests.query(version),
                (answer, problem) -> renewed(problem.isEmpty() && isUnchanged(answer)));
    }

    private static boolean isUnchanged(Response response) {
        var answer = response.fields().as(QueryDataVersionResponseHeader.class);
        return answer.topicsCompared() && !answer.changed();
    }

    private void renewed(boolean isKnown) {
        inFlight = false;
        if (!isKnown || needsFull) {
            registerFully();
            return;
        }
        setTimer(config.period());
        register();
        releaseWaiting();
    }

    /** Cuts the wait for the next retry short, because a name server has just been reached. */
    void retryNow() {
        if (hasFailed && hasBeaten) { // at most once for each heartbeat, whoever was reached
            hasBeaten = false;
            register();
        }
    }

    /** Registers soon, because the name server may have restarted without its data. */
    void registerSoon() {
        if (!inFlight && !needsFull) {
            needsFull = true;
            setTimer(config.firstRetry());
        }
    }

    void topicsChanged(List<TopicConfig> topics) {
        // A single topic comes without the sender's id, so a slave that is behind would undo its
        // master's change.
        if (identity.brokerId() != BrokerData.MASTER_ID) {
            return;
        }
        for (TopicConfig topic : topics) {
            changedTopics.add(topic.topicName());
        }
        if (!needsFull) { // otherwise the pending full registration includes them
            register();
        }
    }

    void topicDeleted(String topic) {
        if (identity.brokerId() == BrokerData.MASTER_ID) {
            changedTopics.add(topic);
            needsFull |= form != Form.CHANGES;
            register();
        }
    }

    /**
     * Completes the future when all changes are registered, or at once if the name server is down.
     */
    void whenRegistered(CompletableFuture<Void> done) {
        waiting.add(done);
        releaseWaiting();
    }

    private void releaseWaiting() {
        boolean isUpToDate = !inFlight && !needsFull && changedTopics.isEmpty();
        if (isUpToDate || hasFailed || stopped) {
            waiting.forEach(done -> done.complete(null));
            waiting.clear();
        }
    }

    /** Sends the next due request. */
    private void register() {
        if (inFlight || stopped) {
            return;
        }
        try {
            sendNext();
        } catch (RuntimeException
                | OutOfMemoryError e) { // all topics together can take much memory
            inFlight = false;
            failed(e.toString());
        }
    }

    private void sendNext() {
        int most = form == Form.TABLE ? 1 + body.topicCount() / TOPICS_PER_REQUEST : MAX_CHANGES;
        if (changedTopics.size() > most) {
            changedTopics.clear();
            needsFull = true;
        }
        if (needsFull) {
            registerAll();
        } else if (!changedTopics.isEmpty()) {
            if (form == Form.CHANGES) {
                registerByDigest();
            } else if (peerVersion > 0 && peerVersion < FIRST_VERSION_WITH_SINGLE_TOPICS) {
                registerChanged();
            } else {
                registerTopic(changedTopics.pollFirst());
            }
        }
    }

    /**
     * RocketMQ's name server gives a replica set the zone of whichever member registered last. So a
     * slave without a zone repeats the one that is there, or clients in zone mode would lose the master.
     */
    private void fetchZone() {
        var header = new GetRouteInfoRequestHeader(identity.brokerName(), true, "", false);
        client.ask(
                        address,
                        RemotingCommand.request(RequestCode.GET_ROUTEINFO_BY_TOPIC, header),
                        config.timeout())
                .thenApply(it -> it.isSuccess() ? zoneIn(TopicRouteData.fromJson(it.body())) : "")
                .whenComplete((zone, failure) -> onScheduler(() -> zoneFetched(zone, failure)));
    }

    private String zoneIn(TopicRouteData route) {
        return route.brokerDatas().stream()
                .filter(it -> it.brokerName().equals(identity.brokerName()))
                .map(BrokerData::zoneName)
                .findAny()
                .orElse("");
    }

    private void zoneFetched(String zone, Throwable failure) {
        inFlight = false;
        if (failure == null) {
            zoneOfRoute = Optional.of(zone);
            registerFully();
            zoneOfRoute = Optional.empty();
        } else {
            failed(problem(null, failure.getCause()));
        }
        releaseWaiting();
    }

    /** No route must lack a master while the lead moves as planned. */
    private void lookForSuccessor() {
        var header = new BrokerNameHeader(identity.clusterName(), identity.brokerName());
        client.ask(
                        address,
                        RemotingCommand.request(RequestCode.GET_BROKER_MEMBER_GROUP, header),
                        HEARTBEAT) // 4.9 never answers
                .thenApply(
                        answer ->
                                BrokerMemberGroup.fromJson(answer.body())
                                        .brokerAddrs()
                                        .get(BrokerData.MASTER_ID))
                .whenComplete((master, failure) -> onScheduler(() -> found(master)));
    }

    private void found(String masterOrNull) {
        inFlight = false;
        looksForSuccessor = identity.address().equals(masterOrNull) ? looksForSuccessor - 1 : 0;
        setTimer(looksForSuccessor > 0 ? SUCCESSOR_PAUSE : Duration.ZERO);
    }

    private void registerAll() {
        inFlight = true;
        if (looksForSuccessor > 0) {
            lookForSuccessor();
            return;
        }
        if (form == Form.NOT_ASKED && body.topicCount() > FEW_TOPICS) {
            call(requests.query(body.version()), this::formAnswered);
            return;
        }
        if (identity.brokerId() != BrokerData.MASTER_ID
                && config.zone().isEmpty()
                && zoneOfRoute.isEmpty()) {
            fetchZone();
            return;
        }
        if (form == Form.CHANGES) {
            registerByDigest();
            return;
        }
        DataVersion version = body.version(); // before the body, which may be newer but not older
        byte[] bytes = body.full();
        needsFull = false;
        changedTopics.clear();
        call(
                requests.allTopics(bytes, zone()),
                (answer, problem) -> {
                    form = formOf(answer);
                    answered(problem, version);
                });
    }

    private static Form formOf(Response answerOrNull) {
        return has(answerOrNull, TopicChanges.SUPPORTED) ? Form.CHANGES : Form.TABLE;
    }

    private static boolean has(Response answerOrNull, String flag) {
        return answerOrNull != null && answerOrNull.fields().has(flag);
    }

    private void formAnswered(Response answerOrNull, String problem) {
        inFlight = false;
        if (answerOrNull == null) {
            failed(problem);
        } else {
            form = formOf(answerOrNull);
            register();
        }
        releaseWaiting();
    }

    private void registerByDigest() {
        inFlight = true;
        boolean isOnlyChange = !needsFull;
        DataVersion version = body.version();
        List<String> sent = List.copyOf(changedTopics);
        byte[] bytes = body.changes(sent, version);
        needsFull = false;
        changedTopics.clear();
        call(
                requests.changes(bytes, zone()),
                (answer, problem) -> {
                    if (!problem.isEmpty()) {
                        changedTopics.addAll(sent);
                    }
                    if (has(answer, TopicChanges.DIFFERS)
                            || (answer != null && answer.isUnsupported())) {
                        form = Form.TABLE;
                        needsFull = true;
                        changeAnswered(problem);
                    } else if (isOnlyChange && !problem.isEmpty()) {
                        changeAnswered(
                                problem); // somebody waits for the route, so try again at once
                    } else {
                        answered(problem, version);
                    }
                });
    }

    /**
     * Tells a name server of 4.x only the changed topics. It ignores a registration with the version
     * that it has, so each gets one that no other has, partial or full.
     */
    private void registerChanged() {
        inFlight = true;
        DataVersion now = body.version();
        var own = new DataVersion(now.stateVersion(), now.timestamp(), --partialCounter);
        byte[] bytes = body.some(changedTopics, own);
        changedTopics.clear();
        call(requests.someTopics(bytes, zone()), (answer, problem) -> changeAnswered(problem));
    }

    private String zone() {
        return zoneOfRoute.orElse(config.zone());
    }

    /**
     * Adds a single topic. A partial registration would delete all others if a name server of 5.x has
     * deleteTopicWithBrokerRegistration=true.
     */
    private void registerTopic(String topic) {
        inFlight = true;
        RemotingCommand request =
                RemotingCommand.request(
                        RequestCode.REGISTER_TOPIC_IN_NAMESRV,
                        new TopicHeader(topic),
                        body.topic(topic));
        call(request, (answer, problem) -> changeAnswered(problem));
    }

    private void changeAnswered(String problem) {
        inFlight = false;
        needsFull |= !problem.isEmpty();
        register();
        releaseWaiting();
    }

    /** Sends a request and passes on to the scheduler thread the answer or null, and the error or "". */
    private void call(RemotingCommand request, BiConsumer<Response, String> answered) {
        client.call(address, request, config.timeout())
                .whenComplete(
                        (response, failure) -> {
                            String problem = problem(response, failure);
                            if (response != null) {
                                peerVersion = response.version();
                            }
                            Response answer = response == null ? null : Response.take(response);
                            onScheduler(() -> answered.accept(answer, problem));
                        });
    }

    private void onScheduler(Runnable work) {
        try {
            scheduler.execute(work);
        } catch (RejectedExecutionException e) {
            log.debug("the broker is closing, dropping a response nameServer={}", address);
        }
    }

    private static String problem(RemotingCommand response, Throwable failure) {
        if (failure != null) {
            return failure.getMessage() == null ? failure.toString() : failure.getMessage();
        }
        return response.code() == ResponseCode.SUCCESS
                ? ""
                : "answer " + response.code() + ": " + response.remark();
    }

    private void answered(String problem, DataVersion version) {
        inFlight = false;
        if (problem.isEmpty()) {
            registeredVersion = Optional.of(version);
            accepted();
        } else {
            failed(problem);
        }
        releaseWaiting();
    }

    private void accepted() {
        if (!registered || hasFailed) {
            log.info(
                    "registered nameServer={} broker={} address={}",
                    address,
                    identity.brokerName(),
                    identity.address());
        }
        registered = true;
        wasRegistered = true;

        hasFailed = false;
        trouble = "";
        nextRetry = config.firstRetry();
        setTimer(config.period());
        register();
    }

    private void failed(String problem) {
        if (!hasFailed && !stopped) {
            log.warn(
                    "can't register, clients of this name server may not find the broker;"
                            + " retrying nameServer={} cause={}",
                    address,
                    problem);
        }
        registered = false;
        hasFailed = true;
        trouble = "name server '" + address + "': " + problem;
        needsFull = true;
        form = Form.NOT_ASKED; // another release may answer next
        registeredVersion = Optional.empty();
        setTimer(nextRetry);
        Duration doubled = nextRetry.multipliedBy(2);
        nextRetry = doubled.compareTo(config.lastRetry()) > 0 ? config.lastRetry() : doubled;
    }

    private void setTimer(Duration delay) {
        if (timer != null) {
            timer.cancel(false);
        }
        if (!stopped) {
            try {
                timer =
                        scheduler.schedule(
                                needsFull ? this::registerFully : this::renew,
                                delay.toNanos(),
                                TimeUnit.NANOSECONDS);
            } catch (RejectedExecutionException e) {
                log.debug("the broker is closing, no further registration nameServer={}", address);
            }
        }
    }
}
