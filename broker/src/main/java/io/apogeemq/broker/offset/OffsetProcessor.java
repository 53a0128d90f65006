package io.apogeemq.broker.offset;

import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.topic.LightTopics;
import io.apogeemq.broker.topic.TopicFeature;
import io.apogeemq.common.concurrent.LogThrottle;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.ClientQuirk;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.offset.GetEarliestMsgStoretimeResponseHeader;
import io.apogeemq.remoting.protocol.offset.GetMaxOffsetRequestHeader;
import io.apogeemq.remoting.protocol.offset.OffsetResponseHeader;
import io.apogeemq.remoting.protocol.offset.QueryConsumerOffsetRequestHeader;
import io.apogeemq.remoting.protocol.offset.QueueHeader;
import io.apogeemq.remoting.protocol.offset.SearchOffsetRequestHeader;
import io.apogeemq.remoting.protocol.offset.UpdateConsumerOffsetRequestHeader;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.transport.Connection;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.read.TimeBoundary;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles consumer offsets (QUERY_CONSUMER_OFFSET 14, UPDATE_CONSUMER_OFFSET 15) and queue offsets
 * (29, 30, 31, 32).
 *
 * <p>Threads: 14, 15, 30 and 31 on io threads, without blocking; 29 and 32 read the log and need an
 * executor.
 */
public final class OffsetProcessor {
    private static final Logger log = LoggerFactory.getLogger(OffsetProcessor.class);
    private static final Duration LOG_INTERVAL = Duration.ofSeconds(10);

    private final ClientOffsets offsets;
    private final LogTruncation truncation;
    private final ReaderRules readers;
    private final FirstOffsets firsts;
    private final ShownOffsets shown;
    private final LightTopics light;
    private final MessageStore store;
    private final Executor executor;
    private final LogThrottle staleCommits;

    OffsetProcessor(FeatureHost host, OffsetFeature feature, TopicFeature topics) {
        this.offsets = feature.clients();
        this.truncation = feature.truncation();
        this.readers = feature.readerRules();
        this.firsts = feature.firstOffsets();
        this.shown = feature.shown();
        this.light = topics.light();
        this.store = host.store();
        this.executor = host.coldRead();
        this.staleCommits = new LogThrottle(LOG_INTERVAL, host.clock());
    }

    /** Handles QUERY_CONSUMER_OFFSET. */
    public void query(RemotingCommand request, Reply reply) {
        var header = request.fields().as(QueryConsumerOffsetRequestHeader.class);
        long committed =
                offsets.query(
                        header.consumerGroup(),
                        header.topic(),
                        header.queueId(),
                        reply.connection());
        if (committed == ConsumerOffsets.NO_OFFSET && isQueue(header.topic(), header.queueId())) {
            firsts.noteQuery(header.consumerGroup(), header.topic(), reply.connection());
        }
        if (committed != ConsumerOffsets.NO_OFFSET) {
            if (!offsets.predecessor().answers(header, committed, reply)) {
                answer(reply, committed);
            }
        } else if (!header.setZeroIfNotFound()
                && !ClientQuirk.ALWAYS_REFUSES_OFFSET_ZERO.appliesTo(
                        request.language(), Integer.toString(request.version()))) {
            reply.fail(
                    ResponseCode.QUERY_NOT_FOUND,
                    "Not found, do not set to zero, maybe this group boot first");
        } else if (store.maxOffset(header.topic(), header.queueId()) == 0
                && isQueue(header.topic(), header.queueId())) {
            answer(reply, 0); // it has never had a message, like most retry queues
        } else if (!reply.handOver(request, executor, (kept, same) -> answerFirst(header, same))) {
            reply.fail(
                    ResponseCode.SYSTEM_BUSY,
                    "[OVERLOAD]system busy: too many queries are queued, try again later");
        }
    }

    /**
     * Start of a group without an offset: the end of an empty queue, or its first message if that
     * still exists and is recent, or else the first that it is owed. Otherwise the client decides.
     * If it also did so for an empty queue, it would query the end in a second request and miss messages that arrive in between.
     *
     * <p>A client that begins at a time looks that up itself, except in a retry topic: there it would
     * begin at the end.
     */
    private void answerFirst(QueryConsumerOffsetRequestHeader asked, Reply reply) {
        String topic = asked.topic();
        int queueId = asked.queueId();
        boolean looksUp =
                !TopicName.isRetry(topic)
                        && offsets.beginsAtATime(asked.consumerGroup(), reply.connection());
        long begin = store.minOffset(topic, queueId);
        if (begin != store.maxOffset(topic, queueId) || !isQueue(topic, queueId)) {
            begin = looksUp ? -1 : store.recentStart(topic, queueId);
        }
        if (begin >= 0 || looksUp || TopicName.isRetry(topic) || !isQueue(topic, queueId)) {
            answerStart(reply, begin);
            return;
        }
        firsts.owedSince(asked.consumerGroup(), topic)
                .thenCompose(since -> firstOwed(asked, since, reply.connection()))
                .whenComplete(
                        (offset, failure) -> {
                            if (failure == null) {
                                answerStart(reply, offset);
                            } else {
                                reply.fail(
                                        ResponseCode.SYSTEM_BUSY,
                                        "the group's first offset can't be looked up now, try again later: "
                                                + failure.getMessage());
                            }
                        });
    }

    /** Negative if the client decides. */
    private CompletableFuture<Long> firstOwed(
            QueryConsumerOffsetRequestHeader asked, long since, Connection client) {
        return since == FirstOffsets.NO_TIME
                ? CompletableFuture.completedFuture(ConsumerOffsets.NO_OFFSET)
                : firsts.awaitHeartbeat(asked.consumerGroup(), client)
                        .thenApplyAsync(any -> lookUpOwed(asked, since, client), executor);
    }

    private long lookUpOwed(QueryConsumerOffsetRequestHeader asked, long since, Connection client) {
        long first = FirstOffsets.at(store, asked.topic(), asked.queueId(), since);
        Optional<ConsumeFrom> wish = firsts.wishOf(asked.consumerGroup(), client);
        if (wish.isEmpty()) {
            offsets.firstPulls()
                    .expect(asked.consumerGroup(), asked.topic(), asked.queueId(), first, client);
        } else if (wish.get() == ConsumeFrom.CONSUME_FROM_LAST_OFFSET) {
            truncation.answered(asked.topic(), asked.queueId(), first, client);
            return first;
        }
        return ConsumerOffsets.NO_OFFSET;
    }

    private static void answerStart(Reply reply, long begin) {
        if (begin >= 0) {
            answer(reply, begin);
        } else {
            reply.fail(
                    ResponseCode.QUERY_NOT_FOUND,
                    "Not found, V3_0_6_SNAPSHOT maybe this group consumer boot first");
        }
    }

    private boolean isQueue(String topic, int queueId) {
        return light.find(topic).filter(config -> config.hasQueue(queueId)).isPresent();
    }

    /** Handles UPDATE_CONSUMER_OFFSET. Hot: sent for every queue every five seconds. */
    public void update(RemotingCommand request, Reply reply) {
        var header = UpdateConsumerOffsetRequestHeader.read(request.fields());
        SubscriptionGroupConfig group =
                readers.groupOrNull(header.consumerGroup(), header.topic(), reply);
        if (group == null) {
            reply.fail(
                    ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST,
                    "subscription group [" + header.consumerGroup() + "] does not exist");
            return;
        }
        Optional<TopicConfig> topic = light.find(header.topic());
        if (topic.isEmpty()) {
            reply.fail(ResponseCode.TOPIC_NOT_EXIST, "Topic " + header.topic() + " not exist!");
            return;
        }
        // Consumers commit once more when they give up a queue that was removed from the topic.
        if (!topic.get().hasQueue(header.queueId())
                && !store.hasQueue(header.topic(), header.queueId())) {
            throw noQueue(header.topic(), header.queueId());
        }
        readers.chargeCommit(header.consumerGroup(), topic.get(), reply);
        Connection client = reply.connection();
        answer(
                reply,
                header,
                offsets.commit(shown.meant(header, client), client, reply.isWanted()));
    }

    static RequestRefused noQueue(String topic, int queueId) {
        return RequestRefused.invalid(
                "queueId '" + queueId + "' is not a queue of topic '" + topic + "'");
    }

    private void answer(
            Reply reply, UpdateConsumerOffsetRequestHeader header, CommitResult result) {
        switch (result) {
            case STORED -> reply.succeed();
            case STALE -> {
                logStale(header);
                reply.succeedWithRemark("another consumer has committed further");
            }
            case RESET_PENDING -> reply.succeedWithRemark("Offset has been previously reset");
            case REFUSED_WITHOUT_LEASE ->
                    reply.fail(
                            ResponseCode.SERVICE_NOT_AVAILABLE,
                            "this master has no contact to the controller, which may have elected another one; try again");
            case REFUSED_NEGATIVE ->
                    reply.fail(
                            ResponseCode.INVALID_PARAMETER,
                            "commitOffset '" + header.commitOffset() + "' is below zero");
            case REFUSED_BEYOND_END ->
                    reply.fail(
                            ResponseCode.INVALID_PARAMETER,
                            "commitOffset '"
                                    + header.commitOffset()
                                    + "' is beyond the end '"
                                    + store.maxOffset(header.topic(), header.queueId())
                                    + "' of queue '"
                                    + header.queueId()
                                    + "' of topic '"
                                    + header.topic()
                                    + "'");
        }
    }

    private void logStale(UpdateConsumerOffsetRequestHeader header) {
        long suppressed = staleCommits.pass();
        if (suppressed != LogThrottle.SUPPRESSED) {
            log.info(
                    "ignoring a late commit, another consumer has committed further"
                            + " group={} topic={} queueId={} commit={} suppressed={}",
                    header.consumerGroup(),
                    header.topic(),
                    header.queueId(),
                    header.commitOffset(),
                    suppressed);
        }
    }

    /** Handles GET_MAX_OFFSET; an unknown queue ends at 0. */
    public void max(RemotingCommand request, Reply reply) {
        var header = request.fields().as(GetMaxOffsetRequestHeader.class);
        long end =
                header.committed()
                        ? store.maxOffset(header.topic(), header.queueId())
                        : store.nextOffset(header.topic(), header.queueId());
        truncation.answered(header.topic(), header.queueId(), end, reply.connection());
        offsets.firstPulls().toldEnd(header.topic(), header.queueId(), end, reply.connection());
        answer(reply, end);
    }

    /** Handles GET_MIN_OFFSET; an unknown queue begins at 0. */
    public void min(RemotingCommand request, Reply reply) {
        var header = request.fields().as(QueueHeader.class);
        answer(reply, store.minOffset(header.topic(), header.queueId()));
    }

    /** Handles SEARCH_OFFSET_BY_TIMESTAMP. */
    public void search(RemotingCommand request, Reply reply) {
        var header = SearchOffsetRequestHeader.read(request.fields());
        TimeBoundary boundary =
                switch (header.boundary()) {
                    case LOWER -> TimeBoundary.LOWER;
                    case UPPER -> TimeBoundary.UPPER;
                };
        long found =
                Math.max(
                        0,
                        store.offsetByTime(
                                header.topic(), header.queueId(), header.timestamp(), boundary));
        truncation.answered(header.topic(), header.queueId(), found, reply.connection());
        answer(reply, found);
    }

    /** Handles GET_EARLIEST_MSG_STORETIME. */
    public void earliest(RemotingCommand request, Reply reply) {
        var header = request.fields().as(QueueHeader.class);
        long first = store.minOffset(header.topic(), header.queueId());
        reply.succeed(
                new GetEarliestMsgStoretimeResponseHeader(
                        store.storeTimestamp(header.topic(), header.queueId(), first)));
    }

    private static void answer(Reply reply, long offset) {
        reply.succeed(new OffsetResponseHeader(offset));
    }
}
