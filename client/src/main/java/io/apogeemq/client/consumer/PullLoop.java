package io.apogeemq.client.consumer;

import static java.util.Objects.requireNonNull;

import io.apogeemq.client.compress.UnpackedMessages;
import io.apogeemq.client.connection.ClientConnections;
import io.apogeemq.client.connection.QueueCalls;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.client.error.ClientException;
import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.message.RecordDecoder;
import io.apogeemq.common.message.TagExpression;
import io.apogeemq.common.topic.LightQueueName;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.pull.PullMessageRequestHeader;
import io.apogeemq.remoting.protocol.pull.PullMessageResponseHeader;
import io.apogeemq.remoting.protocol.pull.PullSysFlag;
import io.apogeemq.remoting.protocol.route.BrokerData;
import io.apogeemq.remoting.protocol.send.SendMessageResponseHeader;
import io.apogeemq.remoting.transport.Connection;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Pulls messages of one queue while there is room, one pull at a time, with long polling.
 *
 * <pre>
 * code  answer                     next
 *    0  messages                   append, pull on
 *   19  nothing yet                pull again
 *   20  nothing that is wanted     pull on at the next offset
 *   21  offset outside the queue   pull on at the given offset if it lies ahead, else start over
 *    2  busy                       pull again after 20 ms
 *   24  subscription not known     heartbeat, pull again after a second
 *   25  subscription too new       same
 *  any other, or none              pull again after a second
 * </pre>
 *
 * <p>The loop has no thread: responses, freed room and the timer trigger the next step. It ends
 * when its queue is retired.
 *
 * <p>Threads: one step at a time, on an io thread, the timer, or the thread that freed room.
 */
final class PullLoop {
    private static final Logger log = LoggerFactory.getLogger(PullLoop.class);

    /** An empty response before this time means that the broker does not support long polling. */
    private static final long UNWAITED_MILLIS = 10;

    private static final Duration UNWAITED_DELAY = Duration.ofMillis(50);

    /** Remark of a response with code 21 after an operator reset the group's offsets. */
    private static final String RESET_REMARK = "OFFSET_RESET";

    /** The owner of the queues. Called by the loop; must not block. */
    interface Owner {
        /** Whether to pull now; otherwise the loop asks again later. */
        boolean mayPull(HeldQueue queue);

        /** Messages were added to the queue. */
        void onPulled(HeldQueue queue);

        /**
         * The broker had lost the consumer, so another member may have consumed the queue. The
         * future completes when the queue has skipped what that member consumed.
         */
        CompletableFuture<Void> onReconnect(HeldQueue queue);

        /** An operator reset the group to this offset; the loop has ended. */
        void onReset(HeldQueue queue, long offset);

        /** The queue's end is below the pulled offset; the loop has ended. */
        void onTruncated(HeldQueue queue, long endOffset);

        /** The broker has no subscription of this consumer, or an outdated one. */
        void onSubscriptionUnknown();
    }

    private final String group;
    private final HeldQueue held;
    private final MessageQueue queue;
    private final Subscriptions subscriptions;
    private final FilterExpression filter;
    private final PullStyle style;
    private final Owner owner;
    private final Health health;
    private final ClientConnections connections;
    private final QueueCalls calls;
    private final ConsumerTimings timings;
    private final Runnable step = this::step;

    private long wantedBrokerId = BrokerData.MASTER_ID; // owned by the step that runs
    private long sentMillis; // owned by the step that runs
    private long roundTripMillis; // owned by the step that runs
    private PulledRecords lastAnswer = PulledRecords.none(); // owned by the step that runs
    private long finishedWhenSent; // owned by the step that runs
    private boolean isFailing; // owned by the step that runs

    /** Until a pull has succeeded none waits, so that the consumer knows soon whether it is ready. Owned by the running step. */
    private boolean isProven;

    /** The connection that the broker associates with this consumer; owned by the running step. */
    private Optional<Connection> session = Optional.empty();

    PullLoop(
            String group,
            HeldQueue held,
            Subscriptions subscriptions,
            PullStyle style,
            Owner owner,
            Health health,
            ClientConnections connections,
            ConsumerTimings timings) {
        this.group = requireNonNull(group, "group");
        this.held = requireNonNull(held, "held");
        this.queue = held.queue();
        this.subscriptions = requireNonNull(subscriptions, "subscriptions");
        this.filter = subscriptions.filter(queue.topic());
        this.style = requireNonNull(style, "style");
        this.health = health;
        this.owner = requireNonNull(owner, "owner");
        this.connections = requireNonNull(connections, "connections");
        this.calls = new QueueCalls(connections);
        this.timings = requireNonNull(timings, "timings");
    }

    /** Starts pulling; called once. */
    void start() {
        health.expect(Health.Part.queue(queue));
        session = openConnection(); // the start offset was requested over this connection
        step();
    }

    /** After a change of the filter, another loop takes over. */
    private boolean isOver() {
        return held.isRetired() || !subscriptions.isCurrent(queue.topic(), filter);
    }

    private void step() {
        if (isOver()) {
            return;
        }
        if (!owner.mayPull(held)) {
            isProven = false;
            health.fail(
                    Health.Part.queue(queue),
                    new ClientException(
                            ErrorCategory.BUSY,
                            "the lock of "
                                    + queue
                                    + " is lost; the queue waits until the broker grants it again"));
            again(timings.pullRetryDelay());
            return;
        }
        if (!held.messages().hasRoomOrCall(step)) {
            return;
        }
        if (style.carriesProgress() && !session.equals(openConnection())) {
            reconnect();
        } else if (lastAnswer.hasNext(connections.clock().nanoTime())) {
            appendNextPart();
        } else {
            pull();
        }
    }

    private void reconnect() {
        lastAnswer = PulledRecords.none(); // another member may have consumed its rest
        owner.onReconnect(held)
                .whenComplete(
                        (done, failure) -> {
                            if (failure != null) {
                                onFailure(failure);
                            } else if (!held.isRetired()) {
                                session = openConnection();
                                pull();
                            }
                        });
    }

    /** The master tracks group members by connection. */
    private Optional<Connection> openConnection() {
        return calls.member(queue).flatMap(master -> connections.openConnection(master.address()));
    }

    private void pull() {
        try {
            request();
        } catch (RuntimeException e) { // such as an invalid address; must not end the loop
            onFailure(e);
        }
    }

    private void request() {
        Optional<QueueCalls.BrokerMember> member = calls.member(queue, wantedBrokerId);
        if (member.isEmpty()) {
            onFailure(QueueCalls.noAddress(queue));
            return;
        }
        long now = connections.clock().millis();
        long finished = held.messages().finished();
        // Read again: the listener may have gone on while this thread waited for the count.
        long tookMillis = connections.clock().millis() - sentMillis;
        int growth = style.growth(finished - finishedWhenSent, tookMillis);
        sentMillis = now;
        finishedWhenSent = finished;
        held.notePull(sentMillis);
        RemotingCommand request =
                RemotingCommand.request(
                        RequestCode.PULL_MESSAGE, header(member.get().isMaster(), growth));
        lastAnswer = PulledRecords.none();
        connections
                .call(member.get().address(), request, timings.pullTimeout())
                .whenComplete(
                        (response, failure) -> {
                            if (failure != null) {
                                onFailure(failure);
                            } else {
                                onAnswer(response);
                            }
                        });
    }

    private PullMessageRequestHeader header(boolean toMaster, int growth) {
        long progress = held.messages().progress();
        boolean carriesProgress = style.carriesProgress() && toMaster && progress > 0;
        int sysFlag = PullSysFlag.PACKED;
        sysFlag |= isProven ? PullSysFlag.SUSPEND : 0;
        sysFlag |= carriesProgress ? PullSysFlag.COMMIT_OFFSET : 0;
        sysFlag |= style.carriesSubscription() ? PullSysFlag.SUBSCRIPTION : 0;
        return new PullMessageRequestHeader(
                group,
                queue.topic(),
                queue.queueId(),
                held.messages().pulledTo(),
                style.messages(growth, lastAnswer.hasBatch()),
                sysFlag,
                carriesProgress ? progress : 0,
                timings.pullSuspend().toMillis(),
                style.carriesSubscription() ? filter.toString() : "",
                style.carriesSubscription() ? 0 : subscriptions.confirmedVersion(queue.topic()),
                filter.type(),
                growth * style.batchBytes(),
                -1,
                "");
    }

    private void onAnswer(RemotingCommand response) {
        try {
            if (subscriptions.isCurrent(queue.topic(), filter)) {
                act(response);
            }
        } catch (RuntimeException e) { // an invalid response must not end the loop
            onFailure(e);
        } finally {
            response.release();
        }
    }

    private void act(RemotingCommand response) {
        switch (response.code()) {
            case ResponseCode.SUCCESS -> onMessages(response);
            case ResponseCode.PULL_NOT_FOUND, ResponseCode.PULL_RETRY_IMMEDIATELY ->
                    onNothing(response);
            case ResponseCode.PULL_OFFSET_MOVED -> onOffsetMoved(response);
            case ResponseCode.SYSTEM_BUSY -> again(timings.busyRetryDelay());
            case ResponseCode.SUBSCRIPTION_NOT_EXIST, ResponseCode.SUBSCRIPTION_NOT_LATEST -> {
                owner.onSubscriptionUnknown();
                if (isFailing) {
                    onRefusal(response);
                } else { // usual after a restart, and the heartbeat cures it
                    logFailure(refusal(response));
                    again(timings.pullRetryDelay());
                }
            }
            default -> onRefusal(response);
        }
    }

    private void onMessages(RemotingCommand response) {
        PullMessageResponseHeader header = followSuggestion(response);
        boolean isOurs = response.fields().booleanOr(SendMessageResponseHeader.PACKED, false);
        ByteBuffer body = response.body().nioBuffer();
        List<MessageExt> records = RecordDecoder.decodePulled(body, queue, isOurs);
        if (LightQueueName.isLight(queue.topic())) {
            records.replaceAll(this::inLightQueue);
        }
        roundTripMillis = connections.clock().millis() - sentMillis;
        lastAnswer =
                new PulledRecords(
                        records, header.nextBeginOffset(), connections.clock().nanoTime());
        if (!isOurs && lastAnswer.hasBatch()) {
            held.noteForeignBatches();
        }
        appendNextPart();
    }

    private void appendNextPart() {
        long before = held.messages().pulledTo();
        try {
            if (!append(lastAnswer.next(before, style.batchMessages()))) {
                return;
            }
        } catch (Throwable t) { // no memory: must end neither the loop nor the caller's delivery
            lastAnswer = PulledRecords.none();
            onFailure(t);
            return;
        }
        if (held.messages().pulledTo() > before) {
            step();
        } else {
            again(timings.pullRetryDelay()); // no progress: avoid a busy loop
        }
    }

    /** Returns false if the loop is over. */
    private boolean append(UnpackedMessages pulled) {
        List<MessageExt> wanted = wanted(pulled.messages());
        if (!subscriptions.isCurrent(queue.topic(), filter)
                || !held.messages().append(wanted, pulled.nextOffset())) {
            return false;
        }
        onSuccess();
        held.rates().pulled(wanted.size(), roundTripMillis);
        if (!wanted.isEmpty()) {
            owner.onPulled(held);
        }
        return true;
    }

    private void onNothing(RemotingCommand response) {
        PullMessageResponseHeader header = followSuggestion(response);
        long before = held.messages().pulledTo();
        held.messages().append(List.of(), header.nextBeginOffset());
        boolean isUnwaited =
                isProven
                        && held.messages().pulledTo() == before
                        && connections.clock().millis() - sentMillis < UNWAITED_MILLIS;
        onSuccess();
        if (isUnwaited) {
            again(UNWAITED_DELAY); // no long polling: avoid a busy loop
        } else {
            step();
        }
    }

    private void onOffsetMoved(RemotingCommand response) {
        long offset = followSuggestion(response).nextBeginOffset();
        long pulledTo = held.messages().pulledTo();
        log.info(
                "offset corrected by the broker group={} queue={} from={} to={} reason={}",
                group,
                queue,
                pulledTo,
                offset,
                response.remark());
        if (RESET_REMARK.equals(response.remark())) {
            owner.onReset(held, offset);
        } else if (offset <= pulledTo) {
            owner.onTruncated(held, offset);
        } else { // the broker lost messages that were already pulled
            held.messages().append(List.of(), offset);
            step();
        }
    }

    /** The record has the offset in the parent, and names those in its light queues. */
    private MessageExt inLightQueue(MessageExt record) {
        MessageProperties properties = record.properties();
        int index =
                List.of(properties.getOr(PropertyKeys.INNER_MULTI_DISPATCH, "").split(",", -1))
                        .indexOf(queue.topic());
        String[] offsets =
                properties.getOr(PropertyKeys.INNER_MULTI_QUEUE_OFFSET, "").split(",", -1);
        if (index < 0 || index >= offsets.length) {
            throw new ClientException(
                    ErrorCategory.FAULT,
                    "message '" + record.msgId() + "' names no offset in " + queue);
        }
        return record.withQueueOffset(Long.parseLong(offsets[index]));
    }

    /** The broker only compares hashes, which may collide, and does not look into packed batches. */
    private List<MessageExt> wanted(List<MessageExt> pulled) {
        TagExpression tags = filter.tagExpression();
        if (tags.matchesAll()) {
            return pulled;
        }
        List<MessageExt> wanted = new ArrayList<>(pulled.size());
        for (MessageExt message : pulled) {
            Optional<String> tag = message.tags();
            if (message.isPacked() || (tag.isPresent() && tags.matchesTag(tag.get()))) {
                wanted.add(message);
            }
        }
        return wanted;
    }

    private PullMessageResponseHeader followSuggestion(RemotingCommand response) {
        PullMessageResponseHeader header = PullMessageResponseHeader.read(response.fields());
        wantedBrokerId = header.suggestWhichBrokerId();
        return header;
    }

    private void onSuccess() {
        if (!isProven && !held.isRetired()) {
            isProven = true;
            health.clear(Health.Part.queue(queue));
        }
        if (isFailing) {
            isFailing = false;
            log.info("pull succeeded again group={} queue={}", group, queue);
        }
    }

    private void onRefusal(RemotingCommand response) {
        report(refusal(response));
        again(timings.pullRetryDelay());
    }

    private BrokerRefusedException refusal(RemotingCommand response) {
        String address =
                calls.member(queue, wantedBrokerId)
                        .map(QueueCalls.BrokerMember::address)
                        .orElse(queue.brokerName());
        return new BrokerRefusedException(
                "pull of topic '" + queue.topic() + "'",
                address,
                response.code(),
                response.remark());
    }

    private void onFailure(Throwable failure) {
        if (held.isRetired() || connections.isClosed()) {
            return;
        }
        wantedBrokerId = BrokerData.MASTER_ID;
        report(failure);
        // The broker's address may have changed.
        connections.routes().refresh(connections.routes().topicLeadingTo(queue));
        again(timings.pullRetryDelay());
    }

    private void report(Throwable failure) {
        isProven = false;
        if (!isOver()) {
            health.fail(Health.Part.queue(queue), failure);
        }
        logFailure(failure);
    }

    private void logFailure(Throwable failure) {
        String reason = failure.toString();
        if (isFailing) {
            log.debug("pull failed again group={} queue={} reason={}", group, queue, reason);
        } else {
            isFailing = true;
            log.warn(
                    "pull failed, retrying every {} ms group={} queue={}" + " reason={}",
                    timings.pullRetryDelay().toMillis(),
                    group,
                    queue,
                    reason);
        }
    }

    private void again(Duration delay) {
        connections.timer().after(delay, step);
    }
}
