package io.apogeemq.broker.delay;

import io.apogeemq.broker.ack.AckPolicy;
import io.apogeemq.broker.core.Core;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.send.RecallHandle;
import io.apogeemq.remoting.protocol.send.RecallMessageRequestHeader;
import io.apogeemq.remoting.protocol.send.RecallMessageResponseHeader;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.server.RequestProcessor;
import io.apogeemq.store.MessageAppends;
import io.apogeemq.store.append.AppendReceipt;
import io.apogeemq.store.append.AppendRequest;
import io.apogeemq.store.append.HostAddress;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/**
 * Handles RECALL_MESSAGE (370): a producer no longer wants a message to be delivered. The recall is
 * a message in the timer topic that is due in the same second. The answer says whether it was in
 * time.
 *
 * <p>Threads: stores on the io thread; the thread {@code timer} answers.
 */
public final class RecallProcessor implements RequestProcessor {
    private static final byte[] BODY = {'0'}; // as RocketMQ

    private static final int MAX_KEY_CHARS = 255; // a longer one may not fit twice

    private final MessageAppends store;
    private final AckPolicy ackPolicy;
    private final Timers timers;
    private final String brokerName;
    private final String regionId;
    private final HostAddress host;
    private final Clock clock;

    public RecallProcessor(Core core, Timers timers, String regionId) {
        this.store = core.host().store();
        this.ackPolicy = core.acks();
        this.timers = timers;
        this.brokerName = core.host().identity().brokerName();
        this.regionId = regionId;
        this.host = core.host().identity().storeHost();
        this.clock = core.host().clock();
    }

    @Override
    public void process(RemotingCommand request, Reply reply) {
        RecallMessageRequestHeader asked = request.fields().as(RecallMessageRequestHeader.class);
        RecallHandle message =
                RecallHandle.parse(asked.recallHandle())
                        .orElseThrow(
                                () ->
                                        RequestRefused.illegalOperation(
                                                "recallHandle is no handle of a message"));
        if (!message.topic().equals(asked.topic()) || !message.brokerName().equals(brokerName)) {
            throw RequestRefused.illegalOperation(
                    "recallHandle is for topic '"
                            + message.topic()
                            + "' on broker '"
                            + message.brokerName()
                            + "', not for topic '"
                            + asked.topic()
                            + "' on broker '"
                            + brokerName
                            + "'");
        }
        if (message.dueMillis() - 1 <= clock.millis()) {
            throw tooLate();
        }
        ackPolicy.requireReplicas();
        String key = UUID.randomUUID().toString();
        CompletableFuture<Boolean> takenIn = timers.whenTakenIn(key);
        AppendReceipt receipt = new AppendReceipt();
        store.stage(recall(message, key), receipt);
        if (!receipt.isStored()) { // not ILLEGAL_OPERATION, which applications take for "too late"
            RequestRefused why = RequestRefused.unavailable("not recalled: " + receipt.detail());
            timers.recallFailed(key, why);
            throw why;
        }
        takenIn.whenComplete((inTime, failure) -> reply.send(answer(message, inTime, failure)));
    }

    private AppendRequest recall(RecallHandle message, String key) {
        var indexed = MessageProperties.builder();
        if (message.uniqueKey().length() <= MAX_KEY_CHARS) {
            indexed.put(PropertyKeys.KEYS, message.uniqueKey()); // for DelayStates
        }
        byte[] properties =
                indexed.put(
                                PropertyKeys.TIMER_DELETE_UNIQUE_KEY,
                                message.topic() + '+' + message.uniqueKey())
                        .put(PropertyKeys.TIMER_OUT_MS, Long.toString(message.dueMillis() - 1))
                        .put(PropertyKeys.REAL_TOPIC, message.topic())
                        .put(PropertyKeys.REAL_QUEUE_ID, "0")
                        .put(PropertyKeys.UNIQUE_KEY, key)
                        .build()
                        .encodeToBytes();
        return AppendRequest.internal(
                TopicName.TIMER_WHEEL, host, clock.millis(), BODY, properties);
    }

    private RemotingCommand answer(RecallHandle message, Boolean inTime, Throwable failure) {

        if (failure != null) {
            return RemotingCommand.response(
                    ResponseCode.SYSTEM_ERROR,
                    "the recall is stored, but not known to be in time: try again");
        }
        if (!inTime) {
            return RemotingCommand.response(ResponseCode.ILLEGAL_OPERATION, tooLate().getMessage());
        }
        return RemotingCommand.response(
                ResponseCode.SUCCESS,
                null,
                new RecallMessageResponseHeader(message.uniqueKey(), regionId));
    }

    private static RequestRefused tooLate() {
        return RequestRefused.illegalOperation("too late: the message is already delivered");
    }
}
