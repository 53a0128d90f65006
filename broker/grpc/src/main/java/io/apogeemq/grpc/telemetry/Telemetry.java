package io.apogeemq.grpc.telemetry;

import apache.rocketmq.v2.ClientType;
import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Settings;
import apache.rocketmq.v2.TelemetryCommand;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Futures;
import io.apogeemq.common.concurrent.LogThrottle;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.grpc.call.Call;
import io.apogeemq.grpc.call.Client;
import io.apogeemq.grpc.call.Responses;
import io.apogeemq.grpc.call.StreamHandler;
import io.apogeemq.grpc.group.Groups;
import io.apogeemq.grpc.group.Registration;
import io.apogeemq.grpc.group.Subscriptions;
import io.apogeemq.grpc.message.Times;
import io.apogeemq.grpc.status.Names;
import io.apogeemq.grpc.status.Refusal;
import io.apogeemq.grpc.status.Statuses;
import io.apogeemq.remoting.command.ClientQuirk;
import io.apogeemq.remoting.protocol.heartbeat.ConsumerData;
import io.apogeemq.remoting.protocol.heartbeat.SubscriptionData;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One telemetry stream. SDKs don't start before their settings are answered, and open the stream again when
 * it ends. It carries the commands of masters only after a broker has accepted its signature.
 */
public final class Telemetry implements StreamHandler<TelemetryCommand>, Client.Commands {
    private static final Logger log = LoggerFactory.getLogger(Telemetry.class);
    private static final LogThrottle TOO_LARGE =
            new LogThrottle(Duration.ofMinutes(1), Clock.SYSTEM);

    /** A starting SDK gives up sooner, but one that has reconnected can still use a late answer. */
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    /** Brokers wait ten seconds for what they have asked. */
    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(9);

    private static final SubscriptionGroupConfig USUAL_GROUP =
            SubscriptionGroupConfig.builder("usual").build();
    private static final int MAX_TOPICS = 4096;
    private static final int BYTES_OF_A_TOPIC = 2048; // while it is asked for

    private final Call stream;
    private final Client client;
    private final Responses<TelemetryCommand> out;
    private final IntSupplier maxMessageBytes;
    private final Runnable end;
    private final Map<String, CompletableFuture<TelemetryCommand>> asked =
            new HashMap<>(); // by nonce
    private Settings unanswered; // the latest; null: none
    private long unansweredBytes;
    private boolean isAnswering;
    private boolean isAccepted;

    public Telemetry(Call stream, Responses<TelemetryCommand> out, IntSupplier maxMessageBytes) {
        this.stream = stream;
        this.client = stream.client();
        this.out = out;
        this.maxMessageBytes = maxMessageBytes;
        this.end = this::endUnlessLeaving;
        client.addWaiting(end);
    }

    /** A client that leaves ends the stream itself. If we did, Node's SDK would keep its process alive. */
    private void endUnlessLeaving() {
        if (!stream.isOver()) {
            out.complete();
        }
    }

    @Override
    public void onRequest(TelemetryCommand command) {
        if (command.hasSettings()) {
            Settings settings = command.getSettings();
            int topics =
                    settings.getPublishing().getTopicsCount()
                            + settings.getSubscription().getSubscriptionsCount();
            if (topics > MAX_TOPICS) {
                throw new Refusal(
                        Code.BAD_REQUEST,
                        "the settings name " + topics + " topics; the limit is " + MAX_TOPICS);
            }
            long bytes = 2L * settings.getSerializedSize() + (long) topics * BYTES_OF_A_TOPIC;
            stream.charge().remove(unansweredBytes);
            unanswered = null;
            unansweredBytes = 0;
            try {
                stream.charge().add(bytes);
            } catch (Refusal noMemory) {
                refuseSettings(noMemory);
                return;
            }
            unanswered = settings;
            unansweredBytes = bytes;
            answerNext();
        } else if (command.hasThreadStackTrace()) {
            replied(command.getThreadStackTrace().getNonce(), command);
        } else if (command.hasVerifyMessageResult()) {
            replied(command.getVerifyMessageResult().getNonce(), command);
        }
    }

    @Override
    public void onReady() {
        answerNext();
    }

    /** One at a time, and only the latest: a client that floods the stream or never reads it gains nothing. */
    private void answerNext() {
        if (isAnswering || unanswered == null || !out.isReady()) {
            return;
        }
        Settings settings = unanswered;
        long bytes = unansweredBytes;
        unanswered = null;
        unansweredBytes = 0;
        isAnswering = true;
        Call call = isAccepted ? stream.renewed(PATIENCE) : stream.aside(PATIENCE);
        stream.keepMemoryFor(
                        CompletableFuture.completedFuture(settings)
                                .thenCompose(it -> answer(call, it)))
                .whenComplete(
                        (answer, failure) -> {
                            isAnswering = false;
                            stream.charge().remove(bytes);
                            if (failure != null) {
                                refuseSettings(Statuses.refusal(failure));
                            } else if (!stream.isOver()) {
                                isAccepted = true;
                                client.attach(this);
                                out.send(
                                        TelemetryCommand.newBuilder()
                                                .setStatus(Statuses.OK)
                                                .setSettings(answer)
                                                .build());
                                answerNext();
                            }
                        });
    }

    /** Some SDKs repeat their settings, and never open a second stream. They go on with the last answer. */
    private void refuseSettings(Refusal refusal) {
        if (isAccepted && refusal.mayPass()) {
            answerNext();
        } else {
            out.refuse(refusal);
        }
    }

    private CompletableFuture<Settings> answer(Call call, Settings settings) {
        ClientType type = settings.getClientType();
        client.noteType(type);
        if (type == ClientType.PULL_CONSUMER) {
            throw new Refusal(
                    Code.NOT_IMPLEMENTED,
                    "ApogeeMQ serves no "
                            + type
                            + " over gRPC: use a simple consumer or a push consumer");
        }
        if (settings.hasPublishing()) {
            return answerProducer(call, settings);
        }
        if (settings.hasSubscription()) {
            client.setLite(ClientSettings.isLite(settings));
            if ((type == ClientType.SIMPLE_CONSUMER || type == ClientType.LITE_SIMPLE_CONSUMER)
                    && settings.getSubscription().hasLongPollingTimeout()) {
                client.waitUsually(
                        Times.millis(settings.getSubscription().getLongPollingTimeout()));
            }
            return CompletableFuture.completedFuture(settings)
                    .thenCompose(it -> answerConsumer(call, it))
                    .exceptionallyCompose(failure -> answerWithoutGroup(call, settings, failure));
        }
        throw new Refusal(
                Code.UNRECOGNIZED_CLIENT_TYPE,
                "the settings have neither topics to publish nor a subscription");
    }

    /** A topic that is missing or forbidden is left out: the client hears of that when it asks for the route. */
    private CompletableFuture<Settings> answerProducer(Call call, Settings settings) {
        List<String> topics =
                settings.getPublishing().getTopicsList().stream()
                        .map(Names::topic)
                        .distinct()
                        .toList();
        List<CompletableFuture<Boolean>> known =
                topics.stream()
                        .map(
                                topic ->
                                        call.topic(topic)
                                                .thenRun(() -> client.publish(topic))
                                                .handle((done, failure) -> failure == null))
                        .toList();
        return Futures.all(known)
                .thenCompose(
                        done -> Registration.atMasters(call, client.published(), Optional.empty()))
                .thenApply(
                        accepted ->
                                ClientSettings.ofProducer(settings, maxMessageBytes.getAsInt()));
    }

    private CompletableFuture<Settings> answerConsumer(Call call, Settings settings) {
        String group = Names.group(settings.getSubscription().getGroup());
        List<SubscriptionData> subscriptions =
                settings.getSubscription().getSubscriptionsList().stream()
                        .map(it -> Subscriptions.of(Names.topic(it.getTopic()), it.getExpression()))
                        .toList();
        ConsumerData consumer = Subscriptions.consumer(group, subscriptions);
        return Registration.atMasters(call, Set.of(), Optional.of(consumer))
                .thenCompose(
                        accepted -> {
                            client.consume(consumer);
                            return Futures.all(
                                    subscriptions.stream()
                                            .map(it -> call.route(it.topic()))
                                            .toList());
                        })
                .thenCompose(
                        routes ->
                                routes.stream()
                                        .filter(route -> !route.isAbsent())
                                        .findFirst()
                                        .map(route -> Groups.fresh(call, group, route.topic()))
                                        .orElseGet(() -> Groups.atHome(call, group)))
                .thenApply(
                        config -> {
                            client.toldFifo(config.consumeMessageOrderly());
                            return ClientSettings.ofConsumer(settings, config, client.sdk());
                        });
    }

    /**
     * Python's SDK would wait for its settings for ever, so its receives give the reason. Java's start
     * fails, as with Apache's proxy. Other failures get no usual settings: the group may be orderly.
     */
    private CompletableFuture<Settings> answerWithoutGroup(
            Call call, Settings settings, Throwable failure) {
        Refusal refusal = Statuses.refusal(failure);
        boolean hasNoGroup =
                refusal.code() == Code.CONSUMER_GROUP_NOT_FOUND
                        || refusal.code() == Code.ILLEGAL_CONSUMER_GROUP;
        if (!hasNoGroup
                || client.sdk().has(ClientQuirk.SDK_REPORTS_REFUSED_SETTINGS)
                || client.sdk().has(ClientQuirk.SDK_REPORTS_REFUSED_SETTINGS_IF_NEW)) {
            throw refusal;
        }
        return Registration.atMasters(call, Set.of(), Optional.empty())
                .thenApply(
                        accepted -> ClientSettings.ofConsumer(settings, USUAL_GROUP, client.sdk()));
    }

    @Override
    public boolean tell(TelemetryCommand command) {
        if (client.sdk().rejects(command)) { // it would end the stream, and the commands behind it
            TOO_LARGE.warn(
                    log,
                    "a client can't be asked about a transaction, because its SDK takes 4 MiB and"
                            + " the message is larger clientId={} msgId={}",
                    client.id(),
                    command.getRecoverOrphanedTransactionCommand()
                            .getMessage()
                            .getSystemProperties()
                            .getMessageId());
            return false;
        }
        boolean isReady = out.isReady();
        if (isReady) {
            out.send(command);
        }
        return isReady;
    }

    @Override
    public CompletableFuture<TelemetryCommand> ask(String nonce, TelemetryCommand command) {
        if (client.sdk().rejects(command)) {
            return CompletableFuture.failedFuture(silence("takes no message above 4 MiB"));
        }
        if (!tell(command)) {
            return CompletableFuture.failedFuture(silence("does not read its telemetry stream"));
        }
        CompletableFuture<TelemetryCommand> reply = new CompletableFuture<>();
        asked.put(nonce, reply);
        stream.ioThread()
                .schedule(
                        () -> {
                            asked.remove(nonce);
                            reply.completeExceptionally(silence("has not answered in time"));
                        },
                        REPLY_TIMEOUT.toMillis(),
                        TimeUnit.MILLISECONDS);
        return reply;
    }

    private void replied(String nonce, TelemetryCommand command) {
        CompletableFuture<TelemetryCommand> reply = asked.remove(nonce);
        if (reply != null) {
            reply.complete(command);
        }
    }

    @Override
    public void onEnd(boolean isDelivered) {
        client.detach(this);
        client.removeWaiting(end);
        List.copyOf(asked.values())
                .forEach(
                        it -> it.completeExceptionally(silence("has closed its telemetry stream")));
    }

    private Refusal silence(String how) {
        return new Refusal(
                Code.REQUEST_TIMEOUT, "gRPC client " + Refusal.quoted(client.id()) + ' ' + how);
    }
}
