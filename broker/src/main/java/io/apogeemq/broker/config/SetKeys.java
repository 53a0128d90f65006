package io.apogeemq.broker.config;

import io.apogeemq.common.config.ConfigKey;
import java.util.List;
import java.util.stream.Stream;

/**
 * The settings that belong to a replica set. On nodes, the set's journal keeps their changes.
 *
 * <p>All other keys describe a machine or a site, and stay in files: addresses, paths, memory, replication, disk limits,
 * permissions, the standby and the archive.
 */
public final class SetKeys {
    private static final List<ConfigKey> ALL =
            Stream.of(
                            """
                            fileReservedTime deleteWhen cleanFileForciblyEnable
                            flushDiskType flushIntervalCommitLog syncFlushTimeout enabledAppendPropCRC messageIndexEnable
                            autoCreateTopicEnable autoCreateSubscriptionGroup defaultTopicQueueNums
                            clusterTopicEnable brokerTopicEnable traceTopicEnable msgTraceTopicName traceOn
                            notifyConsumerIdsChangedEnable channelExpiredTimeout subscriptionWaitTime
                            flushConsumerOffsetInterval maxMessageSize storeReplyMessageEnable waitTimeMillsInSendQueue
                            longPollingEnable shortPollingTimeMills litePullMessageEnable
                            maxTransferBytesOnMessageInMemory maxTransferCountOnMessageInMemory
                            messageDelayLevel timerMaxDelaySec startDeliverTime
                            transactionTimeOut transactionCheckInterval transactionCheckMax rejectTransactionMessage
                            enableRetryTopicV2 defaultMessageRequestMode defaultPopShareQueueNum
                            priorityOrderAsc popFromRetryProbabilityForPriority
                            maxPopLeasesPerGroup maxPopLeases maxPopLookAhead
                            maxLmqConsumeQueueNum maxLiteSubscriptionCount liteSubscriptionCheckTimeoutMills
                            minLiteTTl liteTtlCheckInterval minPasswordLength
                            """
                                    .strip()
                                    .split("\\s+", -1))
                    .map(name -> BrokerConfigKeys.SCHEMA.key(name).orElseThrow())
                    .toList();

    private SetKeys() {}

    public static List<ConfigKey> all() {
        return ALL;
    }

    /** Whether one of them has this name, or has had it. */
    public static boolean contains(String name) {
        return BrokerConfigKeys.SCHEMA.key(name).filter(ALL::contains).isPresent();
    }
}
