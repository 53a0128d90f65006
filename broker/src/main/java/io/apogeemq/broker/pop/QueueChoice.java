package io.apogeemq.broker.pop;

import io.apogeemq.broker.pull.WaitList;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.pop.TopicMark;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.store.MessageReads;

/**
 * Which queue a pop looks at next, and where it waits. The defaults take the queues of its topic in turn. {@link Ranking}
 * and {@link ChannelReader} choose otherwise. What a queue then gives depends on the {@link Order}.
 */
interface QueueChoice {
    QueueChoice IN_TURN = new QueueChoice() {};

    /** Called before each look; throws if the pop is refused. */
    default void admit(Reply reply) {}

    default Ask inOrder(Ask sent, PopTopic popped, PopGate gate) {
        return gate.inOrderOfGroup(sent, popped);
    }

    /** Every second pop serves retries first, so neither they nor new messages can starve the other. */
    default void fill(Round round, PopTopic popped, TopicConfig config, boolean isRepeat) {
        Turns turns = popped.turns();
        boolean retriesFirst = turns.retriesFirst().next(2, isRepeat) == 0;
        int queueCount = config.readQueueNums();
        round.repeatLostAnswer(popped);
        if (retriesFirst) {
            round.visitAll(popped.retryQueues());
        }
        if (round.ask().queueId() >= 0) {
            round.visit(popped.queue(TopicMark.ORIGINAL, round.ask().queueId()));
        } else if (queueCount > 0) {
            int first = round.hasRoom() ? turns.queue().next(queueCount, isRepeat) : 0;
            for (int i = 0; i < queueCount; i++) {
                round.visit(popped.queue(TopicMark.ORIGINAL, (first + i) % queueCount));
            }
        }
        if (!retriesFirst) {
            round.visitAll(popped.retryQueues());
        }
    }

    default RemotingCommand answer(PoppedRecords records, String brokerName, long rest) {
        return records.toResponse(brokerName, rest);
    }

    default WaitList waiting(PopTopic popped) {
        return popped.waiting();
    }

    default boolean hasNews(Ask ask, PopTopic popped, int queueCount, MessageReads store) {
        return ask.hasWork(popped, queueCount, store);
    }

    /** Wakes other pops for what this one leaves. */
    default void passOn(Ask ask, PopTopic popped, MessageReads store) {
        for (PopQueue queue : popped.knownQueues()) {
            if (ask.hasWork(queue, store)) {
                queue.offer();
            }
        }
    }
}
