package io.apogeemq.client.consumer;

import io.apogeemq.client.error.ClientConfigException;
import io.apogeemq.common.group.ConsumeFrom;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Common settings of a consumer's pops.
 *
 * @param invisibleTime how long the broker keeps a popped message from the other members
 * @param isOrderly whether a queue gives nothing more until its messages are acknowledged
 */
record PopStyle(
        Duration invisibleTime, boolean isOrderly, ConsumeFrom consumeFrom, int maxRetries) {

    /** Brokers refuse larger pops. */
    static final int MAX_MESSAGES = 32;

    static final Duration DEFAULT_INVISIBLE_TIME = Duration.ofSeconds(30);
    static final Duration MAX_INVISIBLE_TIME = Duration.ofHours(12);

    private static final Duration MIN_INVISIBLE_TIME = Duration.ofMillis(100);

    PopStyle {
        PushConsumerConfig.require(
                "invisibleTime in ms",
                TimeUnit.MILLISECONDS.convert(invisibleTime),
                MIN_INVISIBLE_TIME.toMillis(),
                MAX_INVISIBLE_TIME.toMillis());
        if (consumeFrom == ConsumeFrom.CONSUME_FROM_TIMESTAMP) {
            throw new ClientConfigException(
                    "a consumer that pops can't start at a time; set the group's offsets before,"
                            + " with 'mqadmin resetOffsetByTime'");
        }
    }
}
