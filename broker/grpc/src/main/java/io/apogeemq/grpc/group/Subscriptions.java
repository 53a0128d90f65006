package io.apogeemq.grpc.group;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.FilterExpression;
import apache.rocketmq.v2.FilterType;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.group.ConsumeType;
import io.apogeemq.common.group.MessageModel;
import io.apogeemq.common.message.TagExpression;
import io.apogeemq.grpc.status.Refusal;
import io.apogeemq.remoting.protocol.heartbeat.ConsumerData;
import io.apogeemq.remoting.protocol.heartbeat.SubscriptionData;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Translates the filters of SDKs. */
public final class Subscriptions {
    private static final int MAX_EXPRESSION_CHARS = 64 * 1024;

    private Subscriptions() {}

    /**
     * A subscription as brokers know it. Only they can check SQL.
     *
     * @throws Refusal if the expression is too long, or names no tag
     */
    public static SubscriptionData of(String topic, FilterExpression filter) {
        long version = System.currentTimeMillis();
        if (filter.getType() == FilterType.SQL) {
            return new SubscriptionData(
                    topic,
                    bounded(filter),
                    SubscriptionData.SQL92,
                    version,
                    Set.of(),
                    Set.of(),
                    false);
        }
        TagExpression tags = tags(filter);
        if (tags.matchesAll()) {
            return new SubscriptionData(
                    topic,
                    SubscriptionData.ALL,
                    SubscriptionData.TAG,
                    version,
                    Set.of(),
                    Set.of(),
                    false);
        }
        return new SubscriptionData(
                topic,
                filter.getExpression(),
                SubscriptionData.TAG,
                version,
                new LinkedHashSet<>(tags.tags()),
                Arrays.stream(tags.codes()).boxed().collect(Collectors.toSet()),
                false);
    }

    /** A consumer that pops. */
    public static ConsumerData consumer(String group, List<SubscriptionData> subscriptions) {
        return new ConsumerData(
                group,
                ConsumeType.CONSUME_POP,
                MessageModel.CLUSTERING,
                ConsumeFrom.CONSUME_FROM_LAST_OFFSET,
                subscriptions,
                false);
    }

    private static TagExpression tags(FilterExpression filter) {
        try {
            return TagExpression.parse(bounded(filter));
        } catch (MqException e) {
            throw new Refusal(
                    Code.ILLEGAL_FILTER_EXPRESSION,
                    "filter "
                            + Refusal.quoted(filter.getExpression())
                            + " names no tag: write 'A || B', or '*' for all");
        }
    }

    private static String bounded(FilterExpression filter) {
        if (filter.getExpression().length() > MAX_EXPRESSION_CHARS) {
            throw new Refusal(
                    Code.ILLEGAL_FILTER_EXPRESSION,
                    "the filter has more than " + MAX_EXPRESSION_CHARS + " characters: shorten it");
        }
        return filter.getExpression();
    }
}
