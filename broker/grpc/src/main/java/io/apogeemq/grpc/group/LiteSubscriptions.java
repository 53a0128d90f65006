package io.apogeemq.grpc.group;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.LiteSubscriptionAction;
import apache.rocketmq.v2.SyncLiteSubscriptionRequest;
import apache.rocketmq.v2.SyncLiteSubscriptionResponse;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.apogeemq.common.concurrent.Futures;
import io.apogeemq.grpc.call.Call;
import io.apogeemq.grpc.call.Request;
import io.apogeemq.grpc.cluster.Destination;
import io.apogeemq.grpc.cluster.Route;
import io.apogeemq.grpc.status.Names;
import io.apogeemq.grpc.status.Refusal;
import io.apogeemq.grpc.status.Statuses;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.protocol.lite.LiteSubscription;
import io.apogeemq.remoting.protocol.lite.OffsetOption;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Passes a client's choice of channels on to all masters of the parent topic. */
public final class LiteSubscriptions {
    /** A master that is slower gets the next whole set. */
    private static final long PATIENCE_MILLIS = 2000;

    private static final int BYTES_OF_A_NAME = 256;

    /**
     * A client need not wait for one answer before its next change, so changes take turns: to begin, at each master,
     * and at the gateway's copy. A master that is down then keeps them from no other.
     */
    private enum Line {
        BEGIN,
        COPY
    }

    private LiteSubscriptions() {}

    /** Handles SyncLiteSubscription. */
    public static CompletableFuture<SyncLiteSubscriptionResponse> sync(
            Call call, SyncLiteSubscriptionRequest request) {
        call.charge().add((long) request.getLiteTopicSetCount() * BYTES_OF_A_NAME);
        request.getLiteTopicSetList().forEach(Names::liteTopic);
        var change =
                new LiteSubscription(
                        action(request.getAction()),
                        call.client().id(),
                        Names.group(request.getGroup()),
                        Names.topic(request.getTopic()),
                        new LinkedHashSet<>(request.getLiteTopicSetList()),
                        offsetOption(request),
                        request.getVersion());
        Supplier<CompletableFuture<Route>> route =
                () -> call.topic(change.topic()).thenCompose(allowed -> call.route(change.topic()));
        return inTurn(call, Line.BEGIN, () -> route.get().thenApply(it -> apply(call, it, change)))
                .thenCompose(applied -> applied)
                .thenApply(
                        done ->
                                SyncLiteSubscriptionResponse.newBuilder()
                                        .setStatus(Statuses.OK)
                                        .build());
    }

    private static CompletableFuture<Void> apply(Call call, Route route, LiteSubscription change) {
        CompletableFuture<Void> accepted = atMasters(call, route, change);
        return inTurn(
                call,
                Line.COPY,
                () -> accepted.thenRun(() -> call.client().liteTopics().apply(change)));
    }

    private static <T> CompletableFuture<T> inTurn(
            Call call, Object line, Supplier<CompletableFuture<T>> step) {
        return call.client().liteTopics().turns().take(line, step);
    }

    /** Sends the client's whole set to a master that has none of it. */
    public static CompletableFuture<Void> repeat(
            Call call, String address, String group, String topic) {
        return inTurn(
                call,
                Line.BEGIN,
                () -> inTurn(call, Line.COPY, () -> sendCopy(call, address, group, topic)));
    }

    private static CompletableFuture<Void> sendCopy(
            Call call, String address, String group, String topic) {
        var all =
                new LiteSubscription(
                        LiteSubscription.Action.COMPLETE_ADD,
                        call.client().id(),
                        group,
                        topic,
                        call.client().liteTopics().names(),
                        Optional.empty(),
                        0);
        return call.ask(
                address,
                request(all),
                answer -> {
                    Statuses.requireSuccess(answer);
                    return null;
                });
    }

    /** A master that is down does not fail the call, unless it would miss an offset option, which nobody repeats. */
    private static CompletableFuture<Void> atMasters(
            Call call, Route route, LiteSubscription change) {
        Request request = request(change);
        boolean needsAll = change.offsetOption().isPresent() || route.offered().size() == 1;
        Call each =
                needsAll
                        ? call
                        : call.aside(
                                Duration.ofMillis(Math.min(PATIENCE_MILLIS, call.millisLeft())));
        List<CompletableFuture<Optional<Refusal>>> outcomes =
                route.offered().stream()
                        .map(holder -> holder.name())
                        .map(
                                name ->
                                        inTurn(
                                                call,
                                                name,
                                                () ->
                                                        atMaster(
                                                                each,
                                                                name,
                                                                change.topic(),
                                                                request)))
                        .toList();
        return Futures.all(outcomes)
                .thenAccept(
                        all -> {
                            if (all.isEmpty()) {
                                throw new Refusal(
                                        Code.TOPIC_NOT_FOUND,
                                        "topic '" + change.topic() + "' has just been deleted");
                            }
                            boolean isTaken = !needsAll && all.stream().anyMatch(Optional::isEmpty);
                            for (Optional<Refusal> outcome : all) {
                                if (outcome.isPresent()
                                        && !(isTaken
                                                && outcome.get().code().getNumber()
                                                        >= Code.INTERNAL_ERROR_VALUE)) {
                                    throw outcome.get();
                                }
                            }
                        });
    }

    private static CompletableFuture<Optional<Refusal>> atMaster(
            Call call, String brokerName, String topic, Request request) {
        return call.forward(
                        topic,
                        new Destination.MasterOf(brokerName, Code.NOT_FOUND),
                        target -> request,
                        (target, answer) -> {
                            Statuses.requireSuccess(answer);
                            return true;
                        })
                .handle((done, failure) -> Optional.ofNullable(failure).map(Statuses::refusal));
    }

    private static Request request(LiteSubscription change) {
        ByteString body = UnsafeByteOperations.unsafeWrap(change.toRequestBody());
        return change.offsetOption().filter(it -> it.type() == OffsetOption.Type.TAIL_N).isPresent()
                ? Request.once(RequestCode.LITE_SUBSCRIPTION_CTL, CommandHeader.EMPTY, body)
                : Request.repeatable(RequestCode.LITE_SUBSCRIPTION_CTL, CommandHeader.EMPTY, body);
    }

    private static LiteSubscription.Action action(LiteSubscriptionAction action) {
        if (action == LiteSubscriptionAction.UNRECOGNIZED) {
            throw new Refusal(Code.BAD_REQUEST, "the action of the subscription is not known");
        }
        return LiteSubscription.Action.valueOf(action.name());
    }

    private static Optional<OffsetOption> offsetOption(SyncLiteSubscriptionRequest request) {
        apache.rocketmq.v2.OffsetOption option = request.getOffsetOption();
        return switch (option.getOffsetTypeCase()) {
            case POLICY ->
                    Optional.of(
                            new OffsetOption(OffsetOption.Type.POLICY, option.getPolicyValue()));
            case OFFSET ->
                    Optional.of(new OffsetOption(OffsetOption.Type.OFFSET, option.getOffset()));
            case TAIL_N ->
                    Optional.of(new OffsetOption(OffsetOption.Type.TAIL_N, option.getTailN()));
            case TIMESTAMP ->
                    Optional.of(
                            new OffsetOption(OffsetOption.Type.TIMESTAMP, option.getTimestamp()));
            case OFFSETTYPE_NOT_SET -> Optional.empty();
        };
    }
}
