package io.apogeemq.broker.pop;

import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.pop.NotificationRequestHeader;
import io.apogeemq.remoting.protocol.pop.NotificationResponseHeader;
import io.apogeemq.remoting.protocol.pop.PollingInfoRequestHeader;
import io.apogeemq.remoting.protocol.pop.PollingInfoResponseHeader;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.transport.Connection;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Handles NOTIFICATION (200054) and POLLING_INFO (200055), with which proxies watch a topic without taking messages.
 *
 * <p>Threads: the io thread.
 */
final class NotificationProcessor {
    /** If no pop has followed a notification by then, the next one that waits gets its turn. */
    private static final long TURN_MILLIS = 5;

    private final Poll.Parts parts;
    private final Function<String, Stream<Receipts>> receiptsOfGroup;

    NotificationProcessor(Poll.Parts parts, Function<String, Stream<Receipts>> receiptsOfGroup) {
        this.receiptsOfGroup = receiptsOfGroup;
        this.parts = parts;
    }

    /** A filter only decides what wakes it: no message is read. */
    void notification(RemotingCommand request, Reply reply) {
        var header =
                NotificationRequestHeader.read(
                        request.fields(), parts.gate().readerOf(request, reply));
        if (request.fields().booleanOr(NotificationRequestHeader.MOVING, false)) {
            letMove(header.consumerGroup(), reply.connection());
        }
        Ask ask = parts.gate().ask(header);
        boolean isInTurn = request.fields().booleanOr(NotificationRequestHeader.IN_TURN, false);
        new Notification(parts, ask, header.pollTime(), isInTurn, reply).run(false);
    }

    /** A pop that still waited might take a message just as its connection closes. */
    private void letMove(String group, Connection consumer) {
        parts.popped().longPolls().connectionClosed(consumer);
        long now = parts.clock().millis();
        receiptsOfGroup
                .apply(group)
                .forEach(it -> it.renewHeld(grant -> grant.isHeldFor(consumer), now));
    }

    void pollingInfo(RemotingCommand request, Reply reply) {
        var header = request.fields().as(PollingInfoRequestHeader.class);
        Ask ask = Ask.of(header.consumerGroup(), header.topic(), header.queueId());
        parts.gate().admit(ask, reply);
        PopTopic popped = parts.popped().findOrNull(ask.group(), ask.topic());
        int waiting =
                popped == null
                        ? 0
                        : popped.waiting()
                                .count(
                                        it ->
                                                it.takesMessage()
                                                        && it instanceof Poll pop
                                                        && pop.ask.queueId() == ask.queueId());
        reply.succeed(new PollingInfoResponseHeader(waiting));
    }

    private static final class Notification extends Poll {
        private final boolean isInTurn;

        Notification(Parts parts, Ask ask, long pollMillis, boolean isInTurn, Reply reply) {
            super(parts, ask, QueueChoice.IN_TURN, pollMillis, reply);
            this.isInTurn = isInTurn;
        }

        @Override
        public boolean takesMessage() {
            return isInTurn;
        }

        @Override
        void look(PopTopic topic, TopicConfig config, boolean mayBlock) {
            if (!ask.hasWork(topic, config.readQueueNums(), parts.store())) {
                await(null, false, mayBlock);
            } else if (parts.gate().room(topic) == 0
                    && topic.knownQueues().stream()
                            .noneMatch(it -> it.hasReturned(ask.isOrderly(), ask.attemptId()))) {
                await(
                        parts.gate().atLimit(topic),
                        true,
                        mayBlock); // or its client would pop in vain, again and again
            } else {
                answer(true, false);
                if (isInTurn) {
                    reply().connection()
                            .ioThread()
                            .schedule(this::passOn, TURN_MILLIS, TimeUnit.MILLISECONDS);
                }
            }
        }

        @Override
        void answerNothing(String why, boolean isFull) {
            answer(false, isFull);
        }

        private void answer(boolean hasMessage, boolean isFull) {
            reply().succeed(new NotificationResponseHeader(hasMessage, isFull));
        }
    }
}
