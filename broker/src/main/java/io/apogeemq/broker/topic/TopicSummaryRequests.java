package io.apogeemq.broker.topic;

import io.apogeemq.broker.counters.BrokerStats;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.access.Sight;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.lag.GetLagRequestHeader;
import io.apogeemq.remoting.protocol.topic.TopicSummaries;
import io.apogeemq.remoting.protocol.topic.TopicSummary;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.store.MessageReads;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Answers LIST_TOPIC_SUMMARIES, so that a list of thousands of topics needs no request for each.
 *
 * <p>Threads: the admin executor.
 */
final class TopicSummaryRequests {
    private static final int TOPICS_PER_PAGE = 8_000;

    private final TopicConfigs topics;
    private final MessageReads store;
    private final BrokerStats stats;
    private final MessageSizes sizes;

    TopicSummaryRequests(TopicConfigs topics, MessageReads store, BrokerStats stats) {
        this.topics = topics;
        this.store = store;
        this.stats = stats;
        this.sizes = new MessageSizes(topics, store, stats);
    }

    /** Handles the request. */
    void list(RemotingCommand request, Reply reply) {
        reply.succeedWith(
                page(
                        request.fields().as(GetLagRequestHeader.class).afterTopic(),
                        reply.rights().sight()));
    }

    private TopicSummaries page(String afterTopic, Sight sight) {
        List<TopicConfig> remaining =
                topics.names()
                        .filter(name -> name.compareTo(afterTopic) > 0 && sight.hasTopic(name))
                        .sorted()
                        .flatMap(name -> topics.find(name).stream())
                        .toList();
        Map<String, Integer> queueCounts = store.queueCounts();
        MessageSizes.Round estimates = sizes.forOneList();
        List<TopicSummary> rows = new ArrayList<>();
        for (TopicConfig topic :
                remaining.subList(0, Math.min(TOPICS_PER_PAGE, remaining.size()))) {
            String name = topic.topicName();
            long messages = 0;
            int queues = queueCounts.getOrDefault(name, 0);
            for (int queueId = 0; queueId < queues; queueId++) {
                messages +=
                        Math.max(
                                0, store.maxOffset(name, queueId) - store.minOffset(name, queueId));
            }
            long bytes = estimates.bytesOf(name, queues, messages);
            rows.add(
                    TopicSummary.of(topic, messages, stats.sendRate(name))
                            .withBytes(bytes, stats.sendByteRate(name)));
        }
        return new TopicSummaries(rows, rows.size() == remaining.size());
    }
}
